#!/usr/bin/env python3
"""Type-checks the benchmarks, fuzzers and examples against the modules that `make test-programs` has built.

They are separate packages, so building them would compile Gala again.
"""

import json
import subprocess
import sys
import tempfile
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
BUILD = ROOT / ".build/release"
PACKAGES = ("Benchmarks", "Fuzz", "Examples/Library", "Examples/Client")
# The Swift targets that others import.
LIBRARIES = ("BenchmarkSupport", "FuzzSupport")
INHERITED_OPTIONS = ("-Xcc", "-module-cache-path", "-swift-version")


def options(arguments: list[str], *names: str) -> list[str]:
    return [word for pair in zip(arguments, arguments[1:], strict=False) if pair[0] in names for word in pair]


def main() -> int:
    commands = json.loads((BUILD / "description.json").read_text())["swiftCommands"].values()
    # This target depends on every C module.
    model = next(command for command in commands if command["moduleName"] == "OutboundTests")
    arguments = model["otherArguments"]
    compiler = [model["executable"], "-warnings-as-errors", "-whole-module-optimization", f"-I{BUILD}/Modules"]
    compiler += options(arguments, *INHERITED_OPTIONS)
    compiler += [word for before, word in zip(arguments, arguments[1:], strict=False) if is_include(before, word)]
    targets = sorted(
        (target for package in PACKAGES for target in (ROOT / package / "Sources").iterdir()),
        key=lambda target: (target.name not in LIBRARIES, target),
    )
    failed = []
    with tempfile.TemporaryDirectory() as modules:
        c_targets = [target for target in targets if (target / "include").is_dir()]
        module_map = [f'module {target.name} {{ umbrella "{target}/include" export * }}' for target in c_targets]
        Path(modules, "module.modulemap").write_text("\n".join(module_map))
        for target in targets:
            sources = sorted(target.rglob("*.swift"))
            if not sources:
                continue
            command = [*compiler, f"-I{modules}", "-module-name", target.name, *sources]
            if not target.is_relative_to(ROOT / "Examples"):
                command += options(arguments, "-enable-upcoming-feature", "-package-name")
            if all(source.name != "main.swift" for source in sources):
                command.append("-parse-as-library")
            if target.name in LIBRARIES:
                command += ["-emit-module", "-o", f"{modules}/{target.name}.swiftmodule"]
            else:
                command.append("-typecheck")
            if subprocess.run(command, check=False).returncode:
                failed.append(target.relative_to(ROOT))
    for target in failed:
        print(f"{target} does not compile", file=sys.stderr)
    return 1 if failed else 0


def is_include(before: str, word: str) -> bool:
    """Whether an argument is one of the search paths that pkg-config gives."""
    return before != "-Xcc" and word.startswith("-I/")


if __name__ == "__main__":
    sys.exit(main())
