#!/usr/bin/env python3
"""Runs end-to-end tests against built programs, after installing the packages that they need.

usage: run.py NAME... [--programs DIR] [--short] [--keep DIR] [options of the trials or of pytest]
       run.py NAME --help
       run.py --list

NAME is `smoke`, one trial, or `trials` for all but smoke, conformance and those in Package.
Exit codes: 0, passed; 1, a trial failed; 2, wrong usage.
"""

import itertools
import os
import shlex
import signal
import subprocess
import sys
import time

from harness import catalog, dependencies

ONLY_BY_NAME = (
    "smoke",
    "conformance",
    "package",
    "setup",
    "s3",
    "s3-cost",
    "failover",
    "settings",
    "containers",
    "logs",
)


def refuse(reason):
    print(f"run.py: {reason}", file=sys.stderr)
    sys.exit(2)


def select(names, trials):
    selected = []
    for name in names:
        if name == "trials":
            selected += [each for each in trials if each not in ONLY_BY_NAME]
        elif name in trials:
            selected += [name, *trials[name].includes]
        else:
            refuse(f"there is no trial {name!r}; choose from trials, {', '.join(trials)}")
    return [trials[name] for name in dict.fromkeys(selected)]


def validate(trial, names, arguments):
    if trial.name in names and (missing := trial.missing_options(arguments)):
        refuse(f"{trial.name} needs {' and '.join(missing)}; see run.py {trial.name} --help")
    programs = trial.parse(arguments)[0].programs
    if not all(os.access(programs / name, os.X_OK) for name in ("gala", "galactl")):
        refuse(f"--programs must be a directory with gala and galactl, but {programs} is not; run `make programs`")


def run(trial, arguments, pytest_arguments):
    """Runs a trial in a pytest process of its own, and returns the verdict."""
    if missing := trial.missing_options(arguments):
        return f"skipped: needs {' and '.join(missing)}"
    print(f"\n{trial.name}: {trial.summary}", flush=True)
    try:
        python = dependencies.install(trial)
    except subprocess.CalledProcessError:
        return "FAILED to install its packages"
    tests = [trial.folder / test for test in trial.tests]
    command = [python, "-m", "pytest", "-c", catalog.SUITE / "pytest.ini", *tests, *pytest_arguments]
    environment = os.environ | {catalog.VARIABLE: shlex.join([trial.name, *arguments])}
    began = time.monotonic()
    # In a session of its own, pytest gets exactly one signal, so that no second one interrupts its teardown.
    process = subprocess.Popen(["setpriv", "--pdeathsig", "TERM", *command], env=environment, start_new_session=True)
    try:
        code = process.wait()
    finally:
        process.terminate()
        process.wait()
    return f"{'FAILED' if code else 'passed'} in {time.monotonic() - began:.0f} s"


def main(arguments):
    trials = catalog.trials()
    names = list(itertools.takewhile(lambda argument: not argument.startswith("-"), arguments))
    selected, arguments = select(names, trials), arguments[len(names) :]
    if "--list" in arguments:
        print("\n".join(f"{trial.name:16} {trial.summary}" for trial in trials.values()))
        return 0
    if "--help" in arguments or "-h" in arguments:
        print("\n".join(trial.parser().format_help() for trial in selected) or __doc__, end="")
        return 0
    if not selected:
        refuse("the first argument must name a trial; see --list")
    pytest_arguments = arguments
    for trial in selected:
        validate(trial, names, arguments)
        pytest_arguments = trial.parse(pytest_arguments)[1]
    verdicts = {trial.name: run(trial, arguments, pytest_arguments) for trial in selected}
    print("", *(f"{name:16} {verdict}" for name, verdict in verdicts.items()), sep="\n")
    return int(any(verdict.startswith("FAILED") for verdict in verdicts.values()))


if __name__ == "__main__":
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    try:
        sys.exit(main(sys.argv[1:]))
    except KeyboardInterrupt:
        sys.exit(130)
