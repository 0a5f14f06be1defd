"""Reads declarations from formatted Swift sources, and writes Markdown tables."""
import re
from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]


class DeclarationError(Exception):
    """A declaration lacks something that its reference page needs."""


@dataclass(frozen=True)
class Source:
    path: str
    text: str

    def link(self, name: str) -> str:
        return f"[`{name}`](../../{self.path})"

    def summary(self, offset: int) -> str:
        """Returns the first paragraph of the doc comment above the line that contains an offset."""
        lines = [line.strip() for line in self.text[:offset].split("\n")[:-1]]
        comment: list[str] = []
        while lines and lines[-1].startswith("///"):
            comment.insert(0, lines.pop()[3:].strip())
        return "\n".join(comment).split("\n\n")[0].replace("\n", " ").replace("``", "`")


def read(folder: str) -> list[Source]:
    return [Source(str(path.relative_to(ROOT)), path.read_text()) for path in sorted((ROOT / folder).rglob("*.swift"))]


def table(head: Sequence[str], rows: Iterable[Sequence[object]]) -> str:
    lines = [head, ["---"] * len(head), *rows]
    return "\n".join("| " + " | ".join(str(cell).replace("|", r"\|") for cell in line) + " |" for line in lines)


def first_sentence(text: str) -> str:
    return re.split(r"(?<=\.) (?=[A-Z`])", text)[0]
