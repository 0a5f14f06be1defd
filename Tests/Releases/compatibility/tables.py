"""Counts the rows of each domain table."""
import collections
import re
import subprocess

from harness import ROOT

DOMAIN_SPACE = 0x10
COUNTER = 2


def declared(commit):
    """Returns the names of a commit's tables, by number."""
    search = ["git", "grep", "-hF", "= Table(0x", commit, "--", "Sources"]
    sources = subprocess.check_output(search, cwd=ROOT, text=True)
    return {int(number, 16): name for name, number in re.findall(r"(\w+) = Table\((0x\w+)\)", sources)}


def count(player, names):
    """Returns the number of rows in each table, such as {"0x10 users": 17}."""
    counts = collections.Counter(key[3] for key in keys(player) if key[0] == DOMAIN_SPACE)
    return {f"0x{number:02X} {names[number]}": counts[number] for number in sorted(names.keys() | counts.keys())}


def keys(player):
    """Yields all keys. Sources/Shared/BackupFormat/BackupRow.swift has the layout of a page."""
    def get(path):
        headers = {"Authorization": "Bearer " + player.variables["root.token"]}
        return player.deployment.send(1, "GET", path, headers=headers).expect()

    timestamp, start = get("/v1/backup").json["timestamp"], bytes([DOMAIN_SPACE])
    while start:
        start, rest = prefixed(memoryview(get(f"/v1/backup/rows?at={timestamp}&from={start.hex()}").content), 2)
        while rest:
            key, rest = prefixed(rest, 2)
            yield key
            kind, rest = rest[0], rest[9:]
            rest = rest[8:] if kind == COUNTER else prefixed(rest, 4)[1]


def prefixed(content, width):
    """Splits off a field that begins with its length."""
    end = width + int.from_bytes(content[:width], "big")
    return content[width:end], content[end:]
