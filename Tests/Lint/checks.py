#!/usr/bin/env python3
"""Every check of `galactl doctor` must declare in CheckCatalog whether a lasting problem is an incident."""

import pathlib
import re
import sys

SOURCES = pathlib.Path(__file__).resolve().parents[2] / "Sources"
CATALOG = SOURCES / "API/SharedServices/Health/CheckCatalog.swift"
CHECK = re.compile(r'\b(SetupCheck|ReadinessCheck|PeriodicWork|check)\(\s*"([a-z-]+)",')


def main() -> int:
    declared = set(re.findall(r'"([a-z-]+)"', CATALOG.read_text()))
    missing = 0
    for path in sorted([*SOURCES.glob("API/**/*.swift"), *SOURCES.glob("Programs/Server/**/*.swift")]):
        text = path.read_text()
        if not any(name in text for name in ("SetupCheck", "ReadinessCheck", "PeriodicWork")):
            continue
        for function, name in CHECK.findall(text):
            entry = f"ready-{name}" if function == "ReadinessCheck" else name
            if entry not in declared:
                print(f"{path.relative_to(SOURCES.parent)}: list the check {entry} in {CATALOG.name}")
                missing += 1
    return 1 if missing else 0


if __name__ == "__main__":
    sys.exit(main())
