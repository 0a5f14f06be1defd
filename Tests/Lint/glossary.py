#!/usr/bin/env python3
"""Reports templates, translated texts and organizers' guides that use a word from the glossary's column "not"."""

import re
import sys
from pathlib import Path

from translations import PAGES, source_texts, template_source

ROOT = Path(__file__).resolve().parents[2]
GLOSSARY = ROOT / "docs/internals/glossary.md"
GUIDE = ROOT / "docs/organizers"


def read_glossary() -> dict[str, str]:
    """Maps each word to avoid to its replacement."""
    rows = [line.split("|") for line in GLOSSARY.read_text().splitlines() if line.startswith("|")]
    column = rows[0].index(" not ")
    return {word.strip(): row[1].strip() for row in rows[2:] for word in row[column].split(",") if word.strip()}


# Terms for operators, and those of HMRC.
EXEMPT = re.compile("mail server|built-in gateway|earliest donation date|Small Donations Scheme|charity voucher")
REPLACEMENTS = read_glossary()
AVOIDED = re.compile(rf"\b({'|'.join(map(re.escape, REPLACEMENTS))})(?:s|ed)?\b")


def avoided(text: str) -> list[str]:
    """Returns the words to avoid in a text, outside of its placeholders and tags."""
    return AVOIDED.findall(re.sub(r"\{\{.*?\}\}|<[^>]*>", " ", text).lower())


def prose(page: Path) -> str:
    """Returns a Markdown page on one line, without its code and the targets of its links."""
    return " ".join(re.sub(r"```.*?```|`[^`]*`|\]\([^)]*\)", " ", page.read_text(), flags=re.DOTALL).split())


def main() -> None:
    problems: list[str] = []
    for forms, paths in source_texts(problems).items():
        for word in dict.fromkeys(avoided("\n".join(forms))):
            problems.append(f'{paths[0].relative_to(PAGES)}: say "{REPLACEMENTS[word]}", not "{word}": {forms[-1]}')
    for path in sorted(PAGES.rglob("*.mustache")):
        untranslated = re.sub(r"\[\[.*?\]\]|\{\{.*?\}\}", " ", template_source(path))
        for word in dict.fromkeys(avoided(EXEMPT.sub(" ", untranslated))):
            problems.append(f'{path.relative_to(PAGES)}: say "{REPLACEMENTS[word]}", not "{word}"')
    for path in sorted(GUIDE.glob("*.md")):
        for word in dict.fromkeys(avoided(EXEMPT.sub(" ", prose(path)))):
            problems.append(f'{path.relative_to(ROOT)}: say "{REPLACEMENTS[word]}", not "{word}"')
    if problems:
        sys.exit("\n".join(problems))


if __name__ == "__main__":
    main()
