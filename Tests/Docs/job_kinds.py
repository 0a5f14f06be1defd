"""Lists the declared job kinds. `ReferenceTests` compares the page with the handlers of a node."""
import re
from collections.abc import Iterator

from sources import Source, first_sentence, table


def kinds(source: Source) -> Iterator[tuple[int, str, str, str]]:
    for match in re.finditer(r'JobKind\((\d+), "([\w-]+)"\)', source.text):
        # A kind without a comment has that of the top-level declaration around it.
        *_, enclosing = re.finditer(r"^\w", source.text[: match.start()], re.MULTILINE)
        constant = source.text.rfind("let ", 0, match.start())
        summary = source.summary(constant) or source.summary(enclosing.start())
        yield int(match[1]), source.link(match[2]), source.path.split("/")[2], first_sentence(summary)


def page(sources: list[Source]) -> str:
    rows = sorted(row for source in sources for row in kinds(source))
    return f"""# Job kinds

[`galactl jobs`](../../docs/operating/everyday-tasks.md#jobs) shows these names. The numbers are stored, so they
never change and are never reused.

{table(["number", "kind", "capability", "description"], rows)}
"""
