"""Lists the declared metrics. `make deployment` requires a row for each one that a real node exports."""
import re
from collections.abc import Iterator

from sources import DeclarationError, Source, table

FAMILY = re.compile(r'MetricFamily\(\s*"(gala_[^"]*)"( \+ name)?,\s*\.(\w+),\s*help:\s*(?:"(.*?)",)?')
INTERPOLATION = re.compile(r"\\\([^)]*\)")


def families(source: Source) -> Iterator[tuple[str, str, str]]:
    for match in FAMILY.finditer(source.text):
        name, kind = INTERPOLATION.sub("{}", match[1]) + ("{}" if match[2] else ""), match[3]
        if "{}" in name:
            # The file passes pairs of a name and a help text to one initializer.
            found = re.findall(r'\(\s*"([a-z_]+)",\s*"([^"]+\.)",', source.text)
        elif match[4]:
            found = [("", match[4])]
        else:
            found = [("", text) for text in re.findall(r'let help =\s*"(.*)"', source.text[: match.start()])[-1:]]
        if not found:
            raise DeclarationError(f"{source.path}: the help text of {name} must be a string literal")
        for part, text in found:
            yield name.format(part), kind, INTERPOLATION.sub("*n*", text)


def page(sources: list[Source]) -> str:
    declared = sorted(family for source in sources for family in families(source))
    rows = [(f"`{name}`", kind, text) for name, kind, text in declared]
    return f"""# Metrics

Each node serves these at `GET /metrics`, except those of services that it is not configured for.
The route needs an admin's token, or an API key with the scope `metrics`.
[Monitoring](../operating/monitoring.md) explains which to watch.

{table(["metric", "type", "meaning"], rows)}
"""
