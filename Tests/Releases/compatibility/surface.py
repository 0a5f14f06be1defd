"""Lists the commands and options of the programs, from their help."""
import functools
import json
import pathlib
import subprocess

# Each has it, and nothing follows from it.
COMMON = {"--help", "-h", "--version", "--generate-completion-script"}


@functools.cache
def commands(programs):
    """Returns the options of each command, as in {"galactl verify": [["--at"], ["--output", "-o"]]}."""
    found = {}
    for program in ("gala", "galactl"):
        help_text = subprocess.check_output([pathlib.Path(programs) / program, "--experimental-dump-help"])
        found |= of_command(json.loads(help_text)["command"], program)
    return found


def of_command(command, words):
    spellings = [
        sorted(("--" if name["kind"] == "long" else "-") + name["name"] for name in argument.get("names", []))
        for argument in command.get("arguments", []) if argument["shouldDisplay"]
    ]
    found = {words: [names for names in spellings if names and COMMON.isdisjoint(names)]}
    for below in command.get("subcommands", []):
        if below["commandName"] != "help":
            found |= of_command(below, f"{words} {below['commandName']}")
    return found


def breaks(recorded, current):
    for command, options in recorded.items():
        if command not in current:
            yield command, "command", "is removed"
            continue
        kept = {name for names in current[command] for name in names}
        yield from ((command, name, "is removed") for names in options for name in names if name not in kept)
