"""Settings, secrets, and the commands in the manual."""

import base64
import json
import os
import pathlib
import re
import tempfile

from .checks import Failed

ROOT = pathlib.Path(__file__).resolve().parents[3]


def write_json(path, content):
    """Replaces a file atomically, and returns its path as a string. Its mode is 0600, as Gala demands for secrets."""
    with tempfile.NamedTemporaryFile("w", dir=path.parent, delete=False) as file:
        json.dump(content, file, indent=2, default=os.fspath)
    os.replace(file.name, path)
    return str(path)


def random_key():
    return base64.b64encode(os.urandom(32)).decode()


def merged(*layers):
    """Combines a node's settings section by section. Later layers win."""
    settings = {}
    for layer in filter(None, layers):
        for section, members in layer.items():
            settings.setdefault(section, {}).update(members)
    return settings


def manual(heading, replacements=None, prefixes=("galactl ", "mkdir ", "cd ", "(umask ")):
    """Returns the commands under a heading that begin with one of `prefixes`, with the example's names replaced.

    By default, those are the commands that need no installed package.
    """
    pattern = re.compile(rf"\n#+ {re.escape(heading)}\n")
    candidates = [*(ROOT / "docs/operating").glob("*.md"), ROOT / "CHANGELOG.md"]
    pages = [page for page in candidates if pattern.search(page.read_text())]
    if len(pages) != 1:
        raise Failed(f"{len(pages)} pages of docs/operating and the changelog have the heading {heading!r}, not one")
    document = pages[0].relative_to(ROOT)
    parts = pattern.split(pages[0].read_text())
    blocks = re.findall(r"```\n(.*?)```", re.split(r"\n#+ ", parts[1])[0], re.DOTALL)
    lines = [line.split("  #")[0].strip() for block in blocks for line in block.splitlines()]
    commands = [line for line in lines if line.startswith(prefixes)]
    for old, new in (replacements or {}).items():
        if not any(old in command for command in commands):
            raise Failed(f"no command under {heading!r} in {document} has {old!r}")
        commands = [command.replace(old, str(new)) for command in commands]
    return commands
