#!/usr/bin/env python3
"""Reports Swift code that packs several statements into one, and imports that repeat the default access level.

Destructuring a tuple that a function returns is one statement, and is allowed.
"""

import re
import sys
from collections.abc import Iterator
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
FOLDERS = ("Sources", "Tests", "Fuzz/Sources")
RELEASES = ROOT / "Tests/Releases"

STRING_OR_COMMENT = re.compile(r'""".*?"""|#"[^\n]*?"#|"(?:\\.|[^"\\\n])*"|//[^\n]*', re.DOTALL)
# Leaves out the pattern of `if case` and the type of a variable, which both look like the left side of an assignment.
TUPLE_ASSIGNMENT = re.compile(
    r"^(?! *(?:if|guard) case| *(?:\w+ )*(?:let|var) \w+: )[^\n]*\) =\s+(?:try |await )*\(", re.MULTILINE
)
SCHEMA_MEMBERS = re.compile(r'^ *\[?\.\w+\(""[^\n]*\$0[^\n]*\}, \.\w+\(""', re.MULTILINE)
INTERNAL_IMPORT = re.compile(r"\binternal import ")


def without_texts(source: str) -> str:
    """Removes comments and the contents of string literals, and keeps the line numbers."""

    def emptied(text: re.Match[str]) -> str:
        return "" if text[0].startswith("//") else '""' + "\n" * text[0].count("\n")

    return STRING_OR_COMMENT.sub(emptied, source)


def is_tuple_literal(code: str, start: int) -> bool:
    """Returns whether the parenthesis that opens before `start` holds several values, and ends its statement."""
    depth = 1
    has_comma = False
    for index in range(start, len(code)):
        depth += (code[index] in "([{") - (code[index] in ")]}")
        has_comma |= code[index] == "," and depth == 1
        if depth == 0:
            return has_comma and code[index + 1 : index + 3].startswith(("\n", " \n", " }"))
    return False


def violations(source: str) -> Iterator[tuple[int, str]]:
    """Yields the line number and the advice for each violation."""
    code = without_texts(source)
    rules = [
        (TUPLE_ASSIGNMENT, "assign each value in a statement of its own"),
        (SCHEMA_MEMBERS, "put each member of a schema on a line of its own"),
        (INTERNAL_IMPORT, "leave out `internal`, which is the default"),
    ]
    for pattern, advice in rules:
        for match in pattern.finditer(code):
            if pattern is not TUPLE_ASSIGNMENT or is_tuple_literal(code, match.end()):
                yield code.count("\n", 0, match.start()) + 1, advice


def main() -> None:
    paths = sorted(path for folder in FOLDERS for path in (ROOT / folder).rglob("*.swift"))
    problems = [
        f"{path.relative_to(ROOT)}:{line}: {advice}"
        for path in paths
        if not path.is_relative_to(RELEASES)
        for line, advice in violations(path.read_text())
    ]
    if problems:
        sys.exit("\n".join(problems))


if __name__ == "__main__":
    main()
