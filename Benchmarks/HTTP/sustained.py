#!/usr/bin/env python3
"""Sends donations at full rate for a long time, and checks that garbage collection keeps up.

A cluster of three nodes runs with a short store.retentionSeconds. After each interval, a row shows the rate, the
garbage-collection backlog of all nodes, the resident memory of the largest node, and the size of one node's engine
files per donation so far. At the end, the highest value of the last third of the run is compared with that of the
middle third. The exit code is 1 if one of them has grown by more than the tolerance.

Donations and their idempotency records are kept, so the files grow; their size per donation must not. A run of less
than ten times the retention says little, because a pass starts only a minute after the previous one.
"""

import argparse
import dataclasses
import pathlib
import re
import shutil
import time
from typing import Any

import donations
import peers


@dataclasses.dataclass
class Sample:
    seconds: float
    rate: float
    p99: float
    failures: int
    backlog: float
    memory: float
    size: float


def backlog(gala: Any) -> float:
    total = 0.0
    for node in peers.NODES:
        found = re.search(r"^gala_gc_backlog_versions (\S+)$", gala.metrics(node), re.MULTILINE)
        if not found:
            raise peers.Trouble(f"node {node} reports no gala_gc_backlog_versions")
        total += float(found[1])
    return total


def resident_mebibytes(process: int) -> float:
    status = pathlib.Path(f"/proc/{process}/status").read_text()
    return sum(int(size) for size in re.findall(r"^VmRSS:\s+(\d+)", status, re.MULTILINE)) / 1024


def engine_bytes(directory: pathlib.Path) -> int:
    total = 0
    for file in directory.rglob("*.sst"):
        try:
            total += file.stat().st_size
        except FileNotFoundError:
            # A compaction has just replaced it.
            continue
    return total


def measure(gala: Any, options: argparse.Namespace) -> list[Sample]:
    print("| seconds | donations/s | p99 ms | failed | backlog | memory MiB | bytes per donation |")
    print("| ---: | ---: | ---: | ---: | ---: | ---: | ---: |")
    samples: list[Sample] = []
    start = time.monotonic()
    for _ in range(options.seconds // options.interval):
        figures = gala.give(options.events, options.clients, options.interval)
        sample = Sample(
            time.monotonic() - start,
            figures.rate,
            figures.p99,
            figures.failures,
            backlog(gala),
            max(resident_mebibytes(process.pid) for process in gala.processes.values()),
            engine_bytes(gala.directory / "data1") / max(1, gala.answered),
        )
        samples.append(sample)
        print("| " + " | ".join(f"{value:,.0f}" for value in dataclasses.astuple(sample)) + " |", flush=True)
    return samples


def growing(samples: list[Sample], tolerance: float) -> list[str]:
    """Prints how each figure has changed, and returns the names of those that have not levelled off."""
    third = len(samples) // 3
    names = []
    print()
    for name, field in (("backlog", "backlog"), ("memory", "memory"), ("bytes per donation", "size")):
        middle = max(getattr(sample, field) for sample in samples[-2 * third : -third])
        last = max(getattr(sample, field) for sample in samples[-third:])
        print(f"{name}: at most {middle:,.0f} in the middle third, {last:,.0f} in the last")
        if last > middle * (1 + tolerance / 100):
            names.append(name)
    return names


def main() -> None:
    parser = argparse.ArgumentParser(
        description=__doc__,
        formatter_class=argparse.RawDescriptionHelpFormatter,
        epilog="examples:\n  sustained.py\n  sustained.py --seconds 600 --events 1",
    )
    parser.add_argument("--binaries", default=str(peers.ROOT / ".build/release"), help="directory with the programs")
    parser.add_argument("--seconds", type=int, default=1200, help="duration of the run")
    parser.add_argument("--interval", type=int, default=20, help="seconds between two rows")
    parser.add_argument("--retention", type=int, default=60, help="store.retentionSeconds")
    parser.add_argument("--clients", type=int, default=64, help="number of connections")
    parser.add_argument("--events", type=int, default=1000, help="number of events that receive donations")
    parser.add_argument("--donors", type=int, default=50, help="number of donors")
    parser.add_argument("--tolerance", type=float, default=25, help="growth that counts as level, in percent")
    options = parser.parse_args()
    if options.interval < 1 or options.seconds < 3 * options.interval:
        parser.error("--seconds must be at least three times --interval, which must be positive")
    if not shutil.which("wrk"):
        raise peers.Trouble("wrk is not installed: apt-get install wrk")

    harness: Any = donations
    gala = harness.GivingGala(options.binaries, options.donors, options.events, retention=options.retention)
    # A larger cache would still be filling at the end.
    gala.memory = "1GiB"
    print(harness.peers.describe_machine())
    gala.start()
    try:
        samples = measure(gala, options)
    finally:
        gala.end()
    gala.stop()
    if names := growing(samples, options.tolerance):
        raise SystemExit("not level: " + ", ".join(names))


if __name__ == "__main__":
    run: Any = peers.run
    run(main)
