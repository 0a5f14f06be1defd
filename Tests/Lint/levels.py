#!/usr/bin/env python3
"""Finds code that serves below `FeatureLevel.oldest`, which no node does: see docs/internals/feature-levels.md.

Gates and backfills of later levels are allowed. The patterns catch oversights, not evasion.
"""

import re
import sys
from collections.abc import Iterable, Iterator
from pathlib import Path

from statements import without_texts

ROOT = Path(__file__).resolve().parents[2]
FEATURE_LEVEL = Path("Sources/KVStore/Placement/FeatureLevel.swift")
# `Topology.level` is compared with the level of a log or of the cluster's record, which is lower until the operator
# confirms the migration. `BuildInfo` repeats the newest level.
LEVEL_MACHINERY = {FEATURE_LEVEL.name, "Topology.swift", "BuildInfo.swift"}

CONSTANT = re.compile(
    r"(?:: (?:FeatureLevel|Self) = |\bFeatureLevel\(|: FeatureLevel \{ "
    r"|\blet (?:\w+Level|levelOf\w+)(?:: \w+)? = )(\d+)\b"
)
COMPARISON = re.compile(r"\b(?:level|clusterLevel|featureLevel)(?:\.rawValue)?\s+([<>]=?|[=!]=) (\d+|\.first)\b")
# Nodes and pages have methods named `state(of:)` too, so that call counts only with a backfill's state or receiver.
STATE_READ = re.compile(
    r"\b(?:maintains|isReadable)\(\s*([\w.]+)"
    r"|\b(?:snapshot|txn|snapshot\(\))\.state\(of: ([\w.]+)"
    r"|\bstate\(of: ([\w.]+)\)\s+[=!]= \.(?:readable|writeOnly|disabled)\b"
    r"|([\w.]+)\.stateKey\b"
)
DECLARATION = re.compile(r"\bstatic (?:let|var) (\w+)(.*?)(?=\bstatic |\Z)", re.DOTALL)
INDEX_BACKFILL = re.compile(r"\bbackfill: [\w.]*?(\w+)[,\n]")


def later_backfills(codes: Iterable[str], oldest: int) -> set[str]:
    """Returns the names of the constants that hold a backfill of a later level, or an index with such a backfill."""
    declarations = [found for code in codes for found in DECLARATION.findall(code)]
    names = {
        name
        for name, body in declarations
        if any(int(level) > oldest for level in re.findall(r'\bBackfill\(\s*"",\s*since: (\d+)', body))
    }
    return names | {name for name, body in declarations if names.intersection(INDEX_BACKFILL.findall(body))}


def violations(path: Path, code: str, oldest: int, later: set[str]) -> Iterator[tuple[int, str]]:
    """Yields the offset and the advice for each violation."""
    if path.name not in LEVEL_MACHINERY:
        for match in CONSTANT.finditer(code):
            if int(match[1]) <= oldest:
                yield match.start(), f"delete this constant, because every node serves at level {oldest} or above"
        for match in COMPARISON.finditer(code):
            level = 1 if match[2] == ".first" else int(match[2])
            if level < oldest or (level == oldest and match[1] in (">=", "<")):
                yield match.start(), f"delete this check, because every node serves at level {oldest} or above"
    if "Migrations" not in path.parts and not path.is_relative_to("Sources/Domain/Core"):
        for match in STATE_READ.finditer(code):
            if match[match.lastindex].rpartition(".")[2] not in later:
                yield match.start(), "migrations are complete before a node serves: read their state only in Migrations"


def check_patterns() -> Iterator[str]:
    """Tries the patterns on lines that a new capability might have."""
    declarations = """
        static let draws = Backfill("draws", since: 9)
        static let sums = Backfill("sums", since: 8)
        static let byPrize = TableIndex<Raffle>(.extended(1), backfill: .draws, entries: entries)
        static let byDate = TableIndex<Raffle>(.extended(2), backfill: Backfill.sums, entries: entries)
    """
    later = later_backfills([without_texts(declarations)], 8)
    examples = {
        "static let raffles: FeatureLevel = 8": True,
        "static let raffles = FeatureLevel(4)": True,
        "private static let drawLevel = 3": True,
        "static let raffles: FeatureLevel = 9": False,
        "guard txn.level >= 8 else { return }": True,
        "if database.level > .first {": True,
        "if status.level == 5 {": True,
        "if txn.level > 8, txn.level >= 9, txn.level >= .raffles {": False,
        "// below level 5, level < 5": False,
        "try await txn.maintains(.sums)": True,
        "try await snapshot.isReadable(Raffle.byDate)": True,
        "try await state(of: .sums) == .readable": True,
        "switch try await snapshot.state(of: .sums) {": True,
        "expect([Backfill.sums.stateKey])": True,
        "try await txn.maintains(.draws)": False,
        "try await snapshot.isReadable(Raffle.byPrize)": False,
        "try await snapshot.state(of: .draws) == .readable": False,
        "expect([Backfill.draws.stateKey])": False,
        "let text = Self.state(of: request)": False,
    }
    for line, is_violation in examples.items():
        if any(violations(Path("Sources/Domain/Raffles/Draw.swift"), without_texts(line), 8, later)) != is_violation:
            yield f"the patterns must {'report' if is_violation else 'allow'}: {line}"


def main() -> None:
    paths = sorted((ROOT / "Sources").rglob("*.swift"))
    sources = {path.relative_to(ROOT): without_texts(path.read_text()) for path in paths}
    (oldest,) = map(int, re.findall(r"let oldest: FeatureLevel = (\d+)", sources[FEATURE_LEVEL]))
    later = later_backfills(sources.values(), oldest)
    problems = list(check_patterns())
    for path, code in sources.items():
        for offset, advice in violations(path, code, oldest, later):
            line = code.count("\n", 0, offset) + 1
            problems.append(f"{path}:{line}: {advice}")
    if problems:
        sys.exit("\n".join(problems))


if __name__ == "__main__":
    main()
