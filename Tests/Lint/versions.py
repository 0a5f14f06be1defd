#!/usr/bin/env python3
"""Checks that the Makefile's builds pin every Swift package, and that packages that depend on Gala get ranges."""
import sys
from collections.abc import Iterator
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "Docs"))

import targets


def violations() -> Iterator[str]:
    for pins, expected in (("1", "exact"), ("", "range")):
        for dependency in targets.package(PIN_GALA_PACKAGES=pins)["dependencies"]:
            (source,) = dependency["sourceControl"]
            if expected not in source["requirement"]:
                yield f"With PIN_GALA_PACKAGES={pins}, {source['identity']} requires {source['requirement']}"


if __name__ == "__main__":
    if found := list(violations()):
        sys.exit("\n".join([*found, "Declare packages with `.github` in Package.swift."]))
