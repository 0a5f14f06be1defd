"""The trials. Each is declared by a file FOLDER/NAME.trial.toml, whose members are the fields of `Trial`:

    summary = "grow three nodes into six"
    tests = ["test_growth.py"]
    debian = ["faketime"]

    [options]
    mebibytes = { default = 400, short = 60, help = "size of the data" }
    old = { type = "path", required = true, help = "directory with older programs" }
    only = { action = "append", help = "run only this part" }

An option has the arguments of argparse's `add_argument`, and `short`, which is its default under --short.
"""

import argparse
import dataclasses
import functools
import os
import pathlib
import shlex
import tomllib

from .files import ROOT

SUITE = ROOT / "Tests/EndToEnd"
# How run.py tells pytest the trial's name and options.
VARIABLE = "TRIAL_COMMAND"
TYPES = {"int": int, "float": float, "str": str, "path": lambda text: pathlib.Path(text).resolve()}
COMMON_OPTIONS = {
    "programs": {"type": "path", "default": ROOT / ".build/release", "help": "directory with gala and galactl"},
    "short": {"action": "store_true", "help": "use less data and shorter durations"},
    "keep": {"type": "path", "help": "put data and logs into this directory, and leave them"},
}


@dataclasses.dataclass
class Trial:
    name: str
    folder: pathlib.Path
    summary: str
    # Relative to the folder, as is the file of pip requirements.
    tests: list[str] = dataclasses.field(default_factory=lambda: ["."])
    requirements: str | None = None
    # With "chromium", the fixtures of browser.py are available.
    debian: list[str] = dataclasses.field(default_factory=list)
    # Gets its own virtual environment, because its requirements conflict with another trial's.
    isolated: bool = False
    # Other trials that run whenever this one is named.
    includes: list[str] = dataclasses.field(default_factory=list)
    options: dict[str, dict] = dataclasses.field(default_factory=dict)

    def parser(self, short=False):
        parser = argparse.ArgumentParser(
            f"run.py {self.name}", description=self.summary, add_help=False, allow_abbrev=False
        )
        for name, declared in (COMMON_OPTIONS | self.options).items():
            option = {key: value for key, value in declared.items() if key not in ("short", "required")}
            if short and "short" in declared:
                option["default"] = declared["short"]
            if kind := TYPES.get(option.get("type", type(option.get("default")).__name__)):
                option["type"] = kind
            if values := "; ".join(f"{key}: {declared[key]}" for key in ("default", "short") if declared.get(key)):
                option["help"] = f"{option.get('help', '')} ({values})"
            parser.add_argument(f"--{name}", **option)
        return parser

    def parse(self, arguments):
        """Returns the options and the unknown arguments. Whatever follows `--` is the option `extra`."""
        end = arguments.index("--") if "--" in arguments else len(arguments)
        options, unknown = self.parser("--short" in arguments[:end]).parse_known_args(arguments[:end])
        options.extra = arguments[end + 1 :]
        return options, unknown

    def missing_options(self, arguments):
        given = vars(self.parse(arguments)[0])
        required = [name for name, option in self.options.items() if option.get("required")]
        return [f"--{name}" for name in required if given[name.replace("-", "_")] is None]


def trials():
    files = {file.name.removesuffix(".trial.toml"): file for file in SUITE.glob("*/*.trial.toml")}
    return {name: Trial(name, file.parent, **tomllib.loads(file.read_text())) for name, file in sorted(files.items())}


@functools.cache
def current():
    """Returns the trial that this pytest process runs, and its options."""
    if VARIABLE not in os.environ:
        raise SystemExit("start these tests with Tests/EndToEnd/run.py NAME, which passes other options on to pytest")
    name, *arguments = shlex.split(os.environ[VARIABLE])
    trial = trials()[name]
    return trial, trial.parse(arguments)[0]
