"""Lists the targets in `Sources/` as SwiftPM reports them, with their purposes from targets.toml."""
import functools
import json
import os
import shlex
import subprocess
import tempfile
import tomllib
from pathlib import Path

from sources import ROOT, DeclarationError, table


def package(**environment: str) -> dict:
    """Evaluates Package.swift, with further environment variables."""
    # A running build locks the default scratch directory.
    with tempfile.TemporaryDirectory() as scratch:
        command = [*shlex.split(os.environ.get("SWIFT", "swift")), "package", "--scratch-path", scratch, "dump-package"]
        return json.loads(subprocess.check_output(command, cwd=ROOT, env=os.environ | environment))


def manifest() -> tuple[dict[str, str], dict[str, set[str]]]:
    """Returns the folder of each product target, and the dependencies of all targets within the package."""
    folders, dependencies = {}, {}
    for target in package()["targets"]:
        name = target["name"]
        local = [edge.get("byName") or edge.get("target") for edge in target["dependencies"]]
        dependencies[name] = {edge[0] for edge in local if edge}
        folder = target.get("path") or f"Sources/{name}"
        if target["type"] not in ("test", "plugin") and folder.startswith("Sources/"):
            folders[name] = folder
    return folders, dependencies


def page() -> str:
    folders, dependencies = manifest()
    bindings = {name for name, folder in folders.items() if folder.startswith("Sources/Adapters/Bindings/")}
    purposes = tomllib.loads(Path(__file__).with_suffix(".toml").read_text())
    if mismatches := purposes.keys() ^ (folders.keys() - bindings):
        raise DeclarationError(f"Tests/Docs/targets.toml and Package.swift differ in {', '.join(sorted(mismatches))}")

    @functools.cache
    def reachable(name: str) -> set[str]:
        return dependencies[name].union(*map(reachable, dependencies[name]))

    def direct(name: str) -> list[str]:
        return sorted(dependencies[name].difference(bindings, *map(reachable, dependencies[name])))

    def own_bindings(name: str) -> list[str]:
        """Package.swift repeats the bindings that are regular targets in every target above them."""
        return sorted((dependencies[name] & bindings).difference(*map(reachable, dependencies[name] - bindings)))

    shown = set(purposes).union(*map(reachable, purposes))
    edges = "\n".join(f"    {name} --> {' & '.join(direct(name))}" for name in sorted(shown) if direct(name))
    rows = [
        [f"[`{name}`](../{folders[name]})", purpose, ", ".join(own_bindings(name))]
        for name, purpose in purposes.items()
    ]
    return f"""# Targets

The targets of [Package.swift](../Package.swift) in `Sources/`. The bindings to C are in `Sources/Adapters/Bindings`; a
target's row omits those that its dependencies already have. The domain also has generated lists of its
[tables](Domain/key-space.md), [job kinds](Domain/job-kinds.md) and [extension points](Domain/extension-points.md).

{table(["target", "purpose", "bindings"], rows)}

## Dependencies

Transitive edges, bindings and third-party packages are omitted. `galasim` also needs libraries from `Tests/Support`.

```mermaid
flowchart TD
{edges}
```
"""
