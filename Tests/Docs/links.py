#!/usr/bin/env python3
"""Checks the links in Markdown files, the manual's paths in all other files, and that no page is unlisted.

External URLs are not fetched.
"""
import functools
import os
import re
import sys
from collections.abc import Iterator
from pathlib import Path
from urllib.parse import unquote

# Build products, local data, the recordings of releases, and this check's own broken examples.
SKIPPED = re.compile(r"(^|/)(\.(?!github)[^/]+|var|__pycache__)$|^Tests/(Releases/[0-9a-f]{7}|Docs/test_docs\.py)$")
LINK = re.compile(r"\]\(([^)\s]+)(?: \"[^\"]*\")?\)|^\[[^\]]+\]: +(\S+)", re.MULTILINE)
MENTION = re.compile(r"(?:(?<![\w./-])docs|/usr/share/doc/gala)/([\w/-]+\.md(?:#[\w-]+)?|decisions/\d{4}\b)")


def files(root: Path) -> Iterator[Path]:
    for folder, folders, names in os.walk(root):
        relative = Path(folder).relative_to(root)
        for entries in (folders, names):
            entries[:] = sorted(name for name in entries if not SKIPPED.search(str(relative / name)))
        yield from (path for name in names if (path := Path(folder, name)).is_file())


def blanked(pattern: str, text: str) -> str:
    """Removes the matches, and keeps the line numbers."""
    return re.sub(pattern, lambda match: "\n" * match[0].count("\n"), text, flags=re.DOTALL | re.MULTILINE)


def prose(text: str) -> str:
    return blanked(r"^ *```.*?^ *```", text)


@functools.cache
def anchors(page: Path) -> set[str]:
    """Returns the anchors that GitHub gives to the headings."""
    found: set[str] = set()
    for heading in re.findall(r"^#+ (.*)", prose(page.read_text()), re.MULTILINE):
        base = re.sub(r"[^\w -]", "", LINK.sub("", heading).lower()).replace(" ", "-")
        anchor, repeats = base, 0
        while anchor in found:
            repeats += 1
            anchor = f"{base}-{repeats}"
        found.add(anchor)
    return found


def references(root: Path, file: Path) -> Iterator[tuple[int, Path, str]]:
    """Yields the line, target and anchor of each reference."""
    text = file.read_text(errors="replace")
    if "docs/" in text or "doc/gala/" in text:
        for match in MENTION.finditer(text):
            path, _, anchor = match[1].partition("#")
            # A decision may be named by its number alone.
            target = next(root.glob(f"docs/{path}-*.md"), root / "docs" / path)
            yield text.count("\n", 0, match.start()) + 1, target, anchor
    if file.suffix == ".md":
        text = blanked(r"`[^`]*`", prose(text))
        for match in LINK.finditer(text):
            path, _, anchor = unquote(match[1] or match[2]).partition("#")
            if not re.match(r"[a-z]+:", path):
                yield text.count("\n", 0, match.start()) + 1, (file.parent / path).resolve() if path else file, anchor


def errors(root: Path) -> Iterator[str]:
    listed = {root / "docs/README.md"}
    for file in files(root):
        for line, target, anchor in references(root, file):
            prefix = f"{file.relative_to(root)}:{line}: {os.path.relpath(target, root)}"
            if not target.exists():
                yield f"{prefix} does not exist"
            elif anchor and target.suffix == ".md" and anchor not in anchors(target):
                yield f"{prefix} has no heading #{anchor}"
            if file.name == "README.md" and file.is_relative_to(root / "docs"):
                listed.add(target)
    for page in sorted(set(root.glob("docs/**/*.md")) - listed):
        yield f"{page.relative_to(root)}: no README.md of the manual links to it"


if __name__ == "__main__":
    sys.exit("\n".join(dict.fromkeys(errors(Path(__file__).resolve().parents[2]))) or None)
