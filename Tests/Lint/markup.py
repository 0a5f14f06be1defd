#!/usr/bin/env python3
"""Checks the line lengths of the page templates, and their markup with HTML Tidy, without a build.

Each template is expanded once with every section shown, and once for each condition that is false instead. The browser
trial checks the pages as they are served.
"""

import re
import sys
from pathlib import Path

from translations import template_source

ROOT = Path(__file__).resolve().parents[2]
sys.path.append(str(ROOT / "Tests/EndToEnd"))

from Pages.markup import problems  # noqa: E402

MAX_LINE_LENGTH = 200
SECTION = re.compile(r"\{\{([#^])([^}]+)\}\}(.*?)\{\{/\2\}\}", re.S)
PARTIAL = re.compile(r"\{\{>([\w-]+)\}\}")
DOCUMENT = '<!doctype html><html lang="en"><head><title>x</title></head><body><main>\n{}\n</main></body></html>'
# Sections that exclude each other in a view are shown together here, and variables have no meaningful value.
ARTIFACTS = re.compile(r"already defined|has invalid value|dropping value|joining values|lacks value")


def expand(source, templates, false):
    """Returns a template's markup with the condition `false` false, and all others true."""

    def section(found):
        is_shown = (found[2].lstrip(".") != false) == (found[1] == "#")
        return expand(found[3], templates, false) if is_shown else ""

    text = SECTION.sub(section, source)
    text = PARTIAL.sub(lambda found: expand(templates[found[1]], templates, false), text)
    return re.sub(r"\{\{\{.*?\}\}\}|\{\{>\*.*?\}\}|\[\[|\]\]", "", text)


def line_faults(path):
    lines = path.read_text().splitlines()
    for number, line in enumerate(lines, 1):
        if len(line) > MAX_LINE_LENGTH:
            yield f"{path.name}:{number}: over {MAX_LINE_LENGTH} characters; continue the line with a backslash"
        has_next = number < len(lines) and lines[number].strip()
        if line.rstrip().endswith("\\") and not (line.endswith("\\") and has_next):
            yield f"{path.name}:{number}: a backslash must end its line, and the next line must not be empty"


def main():
    paths = sorted(ROOT.glob("Sources/API/**/Templates/*.mustache"))
    templates = {path.stem: template_source(path) for path in paths}
    partials = {name for source in templates.values() for name in PARTIAL.findall(source)}
    faults = [f"there is no template {name}" for name in sorted(partials - set(templates))]
    faults += [fault for path in paths for fault in line_faults(path)]
    if faults:
        sys.exit("\n".join(faults))
    for name, source in templates.items():
        if name in partials:
            continue
        conditions = [None, *re.findall(r"\{\{\^\.?([^}]+)\}\}", source)]
        for text in dict.fromkeys(expand(source, templates, false) for false in conditions):
            html = re.sub(r"\{\{.*?\}\}", "x", text)
            if re.match(r"\s*<li\b", html):
                html = f"<ul>{html}</ul>"
            found = problems(html if html.startswith("<!doctype") else DOCUMENT.format(html))
            faults += [f"{name}: {problem}" for problem in found if not ARTIFACTS.search(problem)]
    sys.exit("\n".join(dict.fromkeys(faults)) or None)


if __name__ == "__main__":
    main()
