#!/usr/bin/env python3
"""Checks that the key-value service's web targets, and all targets below them, know nothing of the site.

Imports are checked too, because SwiftPM lets a target import any module that happens to be built before it.
"""
import re
import sys
from collections.abc import Iterator
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "Docs"))

import sources
import targets

SERVICE = {"APIStore", "EtcdGateway"}
ALLOWED = {"DomainCore", "DomainAccounts", "DomainAPIKeys", "DomainConfiguration", "DomainBackup"}
IMPORT = re.compile(r"^ *(?:[@\w()]+ )*import (?:[a-z]+ )?(\w+)", re.MULTILINE)


def violations() -> Iterator[str]:
    # Package.swift makes every transitive dependency a direct one.
    folders, dependencies = targets.manifest()
    site = {name for name, folder in folders.items() if folder.startswith("Sources/Domain/")} - ALLOWED
    below = SERVICE.union(*(dependencies[name] for name in SERVICE))
    for name in sorted((below - site) & folders.keys()):
        if forbidden := dependencies[name] & site:
            yield f"Package.swift: {name} depends on {', '.join(sorted(forbidden))}"
        for source in sources.read(folders[name]):
            for module in IMPORT.findall(source.text):
                if module in dependencies and module not in dependencies[name]:
                    yield f"{source.path}: imports {module}, which is not a dependency of {name}"


if __name__ == "__main__":
    if found := list(violations()):
        sys.exit("\n".join([*found, "The service must stay below the site: see docs/internals/architecture.md."]))
