"""Lists the protocols that refine `Capability` or are found by a cast, with their conforming types."""
import re
from collections import defaultdict

from sources import DeclarationError, Source, first_sentence, table

DECLARATION = re.compile(
    r"^ *(?:[a-z@]\w* )*(protocol|extension|enum|struct|class|actor) ([\w.]+)(?:<[^>]*>)?(?::([^{]*))?\s*\{",
    re.MULTILINE,
)
CAST = re.compile(r"(?:as[?!]|\bis|\blet \w+ as) \(?any (\w+)")


def page(sources: list[Source]) -> str:
    protocols: dict[str, tuple[str, str]] = {}
    children: dict[str, set[str]] = defaultdict(set)
    for source in sources:
        for match in DECLARATION.finditer(source.text):
            if match[1] == "protocol":
                protocols[match[2]] = source.link(match[2]), first_sentence(source.summary(match.start()))
            for parent in re.findall(r"\w+", re.split(r"\bwhere\b", match[3] or "")[0]):
                children[parent].add(match[2])

    def descendants(name: str) -> set[str]:
        return children[name].union(*(descendants(child) for child in children[name] & protocols.keys()))

    def conformers(name: str) -> set[str]:
        return descendants(name) - protocols.keys()

    def row(name: str) -> list[str]:
        link, purpose = protocols[name]
        if not purpose:
            raise DeclarationError(f"the extension point {name} needs a doc comment")
        if not conformers(name):
            raise DeclarationError(f"no type conforms to the extension point {name}")
        return [link, purpose, ", ".join(sorted(found.removesuffix("Capability") for found in conformers(name)))]

    cast = {name for source in sources if "any " in source.text for name in CAST.findall(source.text)}
    points = sorted((descendants("Capability") | cast) & protocols.keys())
    of_capabilities = [name for name in points if conformers(name) <= conformers("Capability")]
    return f"""# Extension points

These protocols are found by casts at run time, so a missing conformance does nothing. The compiler requires only
`CarryOverProvider`, `PersonalDataProvider` and `RightsProvider` of every capability. `make lint` fails if a protocol or
a conformance differs from this page.

## Capabilities

A capability calls those in its `uses` list directly. For everything else, its enum conforms to a protocol, whose owner
finds it in `Capabilities.all`. See [Add a capability](../../CONTRIBUTING.md#add-a-capability).

{table(["protocol", "purpose", "capabilities"], map(row, of_capabilities))}

## Other types

Types in `Tests/Support` are included.

{table(["protocol", "purpose", "types"], (row(name) for name in points if name not in of_capabilities))}
"""
