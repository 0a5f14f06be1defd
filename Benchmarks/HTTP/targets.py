#!/usr/bin/env python3
"""Measures the performance targets beside the peers, and prints one Markdown table.

The systems alternate, each alone on the machine and on a new cluster in each round. The table shows medians. Only the
parts night, rush, users and mail include PDFs and mail, because the peers have neither. Each run's figures go to
standard error at once. A run that fails is listed below the table, and the others go on.

Exit codes: 0, measured, whether or not the targets are met; 2, a run failed.
"""

import argparse
import collections
import dataclasses
import functools
import pathlib
import statistics
import subprocess
import sys
import time
from collections.abc import Callable, Iterator

import clusters
import peers
import workloads
from clusters import untyped_donations, untyped_peers
from workloads import Figures, Size

SIZES = {
    "full": Size(),
    "short": Size(seconds=3, guests=500, import_rows=20_000),
    "tiny": Size(seconds=1, guests=20, users=30, import_rows=300),
}


@dataclasses.dataclass(frozen=True)
class Target:
    """Bounds a figure of the new build, or its ratio to that of the system `base`."""

    relation: str
    bound: float
    base: str | None = None

    def __str__(self) -> str:
        return f"{self.relation} {self.bound:.3g}" + (f" × {self.base}" if self.base else "")

    def verdict(self, values: dict[str, float]) -> str:
        if "new" not in values or (self.base and self.base not in values):
            return "not measured"
        limit = self.bound * (values[self.base] if self.base else 1)
        return "met" if (values["new"] <= limit if self.relation == "≤" else values["new"] >= limit) else "**missed**"


@dataclasses.dataclass(frozen=True)
class Part:
    title: str
    measure: Callable[[str, Size], Figures]
    # The figures to show.
    targets: dict[str, Target | None]
    measure_peer: Callable[[Size], Figures] | None = None


def parts(size: Size, binaries: str) -> dict[str, Part]:
    return {
        "night": Part(
            f"{size.guests:,} guests give by card, 1,000 a minute",
            workloads.the_night,
            {
                "gateway calls per gift": Target("≤", 2.2),
                "log entries per gift": Target("≤", 8),
                "timestamps per gift": None,
                "peer messages per gift": None,
                "rows written per gift": None,
                "processor ms per gift": None,
                "p99 ms to the form": None,
                "p99 ms to the card page": Target("≤", 600),
                "p99 ms to the thanks": None,
                "p99 ms to the receipt": None,
                "failed checks": Target("≤", 0),
            },
        ),
        "rush": Part(
            f"{size.users:,} users at one node, after a burst of gifts",
            workloads.users_at_one_node,
            {
                "requests served a second": Target("≥", 0.99 * size.users),
                "p50 ms": None,
                "p99 ms": Target("≤", 200),
                "failed requests": Target("≤", 0),
                "receipts a second meanwhile": None,
                "receipts a second afterwards": None,
            },
        ),
        "users": Part(
            f"{size.users:,} users with mail; peer: the new build without",
            workloads.users,
            {
                "p99 ms, steady": Target("≤", 200),
                "p99 ms, failover": Target("≤", 200),
                "receipts a second, steady": None,
                "failed requests": Target("≤", 0),
            },
            lambda size: workloads.users(binaries, size, "--no-mail"),
        ),
        "mail": Part(
            f"a wallet gift with PDF and mail, {workloads.MAILED_GIFTS_PER_SECOND} a second",
            workloads.mailed_gifts,
            {
                "processor ms, without idle work": None,
                "with ÷ without a continuous backup": Target("≤", 1.1),
            },
        ),
        "gifts": Part(
            f"wallet gifts to {size.users:,} events, 64 clients; peer: PostgreSQL, with the same jobs",
            workloads.gifts,
            {
                "first gifts a second, peak": None,
                "first gifts a second, with their jobs": Target("≥", 1, "peer"),
                "processor ms per first gift": None,
                "repeated gifts a second, peak": None,
                "repeated gifts a second, with their jobs": Target("≥", 1.5, "peer"),
                "processor ms per repeated gift": None,
            },
            workloads.postgresql_gifts,
        ),
        "import": Part(
            f"an import of {size.import_rows:,} gifts",
            workloads.imported_gifts,
            {"imported gifts a second": None},
        ),
        "tickets": Part(
            "ticket sales, 64 clients; peer: PostgreSQL's function",
            workloads.sales,
            {"sales a second, peak": None, "sales a second, with their jobs": None},
            workloads.postgresql_sales,
        ),
        "commit": Part(
            "a transaction in two partitions, one client",
            workloads.two_partitions,
            {"log entries": Target("≤", 3), "rows written": None},
        ),
        "home": Part(
            "a home that is split into eight",
            workloads.split_home,
            {"gifts a second, whole": None, "gifts a second, split": None, "split ÷ whole": Target("≥", 2 / 3)},
        ),
    }


def number(value: float) -> str:
    return f"{value:,.0f}" if value >= 100 else f"{value:.3g}"


def alternate(name: str, part: Part, options: argparse.Namespace, failures: list[str]) -> dict[str, list[Figures]]:
    builds = {"new": options.binaries, "old": options.old}
    systems: list[tuple[str, Callable[[Size], Figures]]]
    systems = [(system, functools.partial(part.measure, binaries)) for system, binaries in builds.items() if binaries]
    systems += [("peer", part.measure_peer)] if part.measure_peer else []
    runs = collections.defaultdict(list)
    for turn in range(options.rounds):
        for system, measure in systems[:: -1 if turn % 2 else 1]:
            began = time.monotonic()
            try:
                runs[system].append(figures := measure(SIZES[options.size]))
                outcome = "; ".join(f"{figure} {number(value)}" for figure, value in figures.items())
            except (peers.Trouble, OSError, subprocess.SubprocessError) as error:
                outcome = str(error)
                failures.append(f"{name}, {system}: {error}")
            print(f"{name}, {system}, {time.monotonic() - began:.0f} s: {outcome}", file=sys.stderr, flush=True)
    return runs


def rows(part: Part, runs: dict[str, list[Figures]]) -> Iterator[list[str]]:
    for index, (figure, target) in enumerate(part.targets.items()):
        samples = {system: [run[figure] for run in own if figure in run] for system, own in runs.items()}
        values = {system: statistics.median(found) for system, found in samples.items() if found}
        row = ["" if index else part.title, figure]
        row += [number(values[system]) if system in values else "" for system in ("new", "old", "peer")]
        for base in ("old", "peer"):
            row.append(f"{values['new'] / values[base]:.2f}" if "new" in values and values.get(base) else "")
        yield row + ([str(target), target.verdict(values)] if target else ["", ""])


def parse_options() -> argparse.Namespace:
    parser = argparse.ArgumentParser(
        description=__doc__,
        formatter_class=argparse.RawDescriptionHelpFormatter,
        epilog="examples:\n  targets.py --short\n  targets.py --old DIR --only gifts tickets --rounds 5",
    )
    parser.add_argument(
        "--binaries", default=str(peers.ROOT / ".build/release"), help="directory with gala, galactl and bench-users"
    )
    parser.add_argument("--old", help="directory with gala and galactl of another build, to show its figures too")
    parser.add_argument("--only", nargs="+", choices=list(parts(Size(), "")), help="measure only these parts")
    parser.add_argument("--rounds", type=int, help="runs of each system; 3, or 1 with --short or --tiny")
    parser.add_argument("--short", dest="size", action="store_const", const="short", help="shorter runs, same rates")
    parser.add_argument("--tiny", dest="size", action="store_const", const="tiny", help="only check that all parts run")
    parser.set_defaults(size="full")
    options = parser.parse_args()
    if options.rounds is None:
        options.rounds = 3 if options.size == "full" else 1
    if options.rounds < 1:
        parser.error("--rounds must be at least 1")
    needed = [pathlib.Path(options.binaries, name) for name in ("gala", "galactl", "bench-users")]
    for program in needed + [pathlib.Path(options.old, name) for name in ("gala", "galactl") if options.old]:
        if not program.exists():
            parser.error(f"{program} not found")
    return options


def main() -> None:
    options = parse_options()
    clusters.Cluster.spare_bench_users = pathlib.Path(options.binaries, "bench-users").resolve()
    print(untyped_peers.describe_machine())
    print(f"new: {options.binaries}; old: {options.old}; size: {options.size}; rounds: {options.rounds}", flush=True)
    table: list[list[str]] = []
    failures: list[str] = []
    try:
        for name, part in parts(SIZES[options.size], options.binaries).items():
            if name in (options.only or [name]):
                table += rows(part, alternate(name, part, options, failures))
    finally:
        names = ["work", "figure", "new", "old", "peer", "÷ old", "÷ peer", "target", "result"]
        untyped_donations.table(names, table, {"work", "figure", "target", "result"})
    if failures:
        raise peers.Trouble("\n  ".join(["", *failures]))


if __name__ == "__main__":
    untyped_peers.run(main)
