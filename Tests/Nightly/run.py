#!/usr/bin/env python3
"""Runs the tests that take too long for `make test`. A failure does not stop the remaining commands."""

import argparse
import dataclasses
import os
import pathlib
import subprocess
import sys
import time

ROOT = pathlib.Path(__file__).resolve().parents[2]
LOGS = ROOT / ".build/nightly"


@dataclasses.dataclass(frozen=True)
class Part:
    """Shell commands for each setting."""

    summary: str
    long: list[str]
    short: list[str]


# The upgrade trial needs the previous release, and those of levels 2, 4 and 7. Each is built only once.
TRIALS = (
    "build=Tests/Nightly/previous-release.sh && old=${OLD:-$($build)} && "
    "level2=$($build f683285) && level4=$($build f016da67) && level7=$($build 22e23611) && "
    'make trial NAME=trials OLD="$old" EARLIER="$level2 $level4 $level7"'
)
LONG_TESTS = "GALA_LONG_TESTS=1 make test"
RELEASES = ["make programs test-programs", "make releases"]
BUILDS = ["make tools", "make bench-build", "make example", "make example-client"]
PARTS = {
    "trials": Part("all trials with real nodes, but the next two", [TRIALS], [f"{TRIALS} SHORT=1"]),
    "conformance": Part(
        "responses against the OpenAPI document",
        ["make trial NAME=conformance"],
        ["make trial NAME=conformance SHORT=1"],
    ),
    "package": Part(
        "the package on Debian 12 and 13",
        ["make trial NAME=package", "Tests/EndToEnd/run.py setup failover settings containers logs s3 s3-cost"],
        [
            "COMPRESSION=1 make trial NAME=package SHORT=1",
            "Tests/EndToEnd/run.py setup failover containers logs s3 --short",
        ],
    ),
    "chaos": Part("process, network and clock faults", ["make chaos-all TIME=1800"], ["make chaos-all TIME=60"]),
    "crash": Part("kills and power loss", ["make crash"], ["make crash OPTIONS='--kills 10 --cuts 10'"]),
    "seeds": Part(
        "simulations of Raft and of each workload",
        ["make harness", "make sim", "make explore"],
        ["make harness SEEDS=1..2000", "make sim SIM_SEEDS=1..50"],
    ),
    "long": Part("make test with all seeds and the largest data", [LONG_TESTS], [LONG_TESTS]),
    "releases": Part("the data and the backups of all earlier releases", RELEASES, RELEASES),
    "mutations": Part(
        "a random sample of seeded defects",
        ["make mutants OPTIONS='--sample 5'"],
        ["make mutants OPTIONS='--sample 3 --set raft --set payments'"],
    ),
    "fuzz": Part("each decoder under libFuzzer", ["make fuzz TIME=600"], ["make fuzz TIME=10"]),
    "builds": Part("the packages in Benchmarks and Examples; fuzz builds Fuzz", BUILDS, BUILDS),
}


def run(name: str, commands: list[str], environment: dict[str, str]) -> bool:
    """Returns whether all commands succeeded. Their output also goes to the part's log."""
    log = LOGS / f"{name}.log"
    log.write_text("")
    statuses = []
    for command in commands:
        print(f"\n== {name}: {command}", flush=True)
        shell = ["bash", "-o", "pipefail", "-c", f'{{ {command}; }} 2>&1 | tee -a "$0"', str(log)]
        statuses.append(subprocess.call(shell, cwd=ROOT, env=environment))
    return not any(statuses)


def main() -> int:
    parts = "\n".join(f"  {name:12} {part.summary}" for name, part in PARTS.items())
    parser = argparse.ArgumentParser(
        description=__doc__,
        formatter_class=argparse.RawDescriptionHelpFormatter,
        epilog=f"parts:\n{parts}\n\nexample: run.py --short seeds fuzz",
    )
    parser.add_argument("parts", nargs="*", metavar="PART", help="default: all")
    parser.add_argument("--short", action="store_true", help="fewer seeds, less data and shorter runs")
    parser.add_argument("--old", type=os.path.abspath, help="the previous release's programs; default: build them")
    options = parser.parse_args()
    if unknown := [name for name in options.parts if name not in PARTS]:
        parser.error(f"there is no part {unknown[0]!r}; choose from {', '.join(PARTS)}")

    # The variables of the calling make would override those of the commands.
    environment = {name: value for name, value in os.environ.items() if name not in ("MAKEFLAGS", "OPTIONS", "SHORT")}
    environment["OLD"] = options.old or ""
    LOGS.mkdir(parents=True, exist_ok=True)
    results = []
    for name in options.parts or PARTS:
        start = time.monotonic()
        passed = run(name, PARTS[name].short if options.short else PARTS[name].long, environment)
        results.append((name, passed, time.monotonic() - start))
    print()
    for name, passed, seconds in results:
        print(f"{name:12} {'passed' if passed else 'FAILED'} {seconds:6.0f} s  {LOGS.relative_to(ROOT)}/{name}.log")
    return 0 if all(passed for _, passed, _ in results) else 1


if __name__ == "__main__":
    try:
        sys.exit(main())
    except KeyboardInterrupt:
        sys.exit(130)
