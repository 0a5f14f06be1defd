"""Reads an unencrypted history as docs/internals/backup-files.md describes it, without galactl."""

import json
import subprocess


def rows(data):
    """Yields each key and its encoded version and content; None for a deletion."""
    at = 0
    while at < len(data):
        start = at + 2 + int.from_bytes(data[at : at + 2], "big")
        size = (0, 4 + int.from_bytes(data[start + 9 : start + 13], "big"), 8)[data[start]]
        yield data[at + 2 : start], data[start : start + 9 + size] if data[start] else None
        at = start + 9 + size


def decompress(frame):
    return subprocess.run(["lz4", "-dc"], input=frame, capture_output=True, check=True).stdout


def checkpoints(history):
    """Returns the predecessor and the files of each checkpoint, by timestamp."""
    found = {}
    for file in history.glob("log/*.log"):
        through, after, parts = file.stem.split("-")[:3]
        found[int(through)] = int(after), [*(file.with_name(f"{through}-{n}.part") for n in range(1, int(parts))), file]
    return found


def keys_at(history, timestamp):
    known, files = checkpoints(history), []
    while not (full := history / f"full/{timestamp:020}").exists():
        timestamp, own = known[timestamp]
        files[:0] = own
    keys = {}
    for file in json.loads((full / "manifest.json").read_text())["files"]:
        keys.update(rows(decompress((full / file["name"]).read_bytes())))
    for file in files:
        keys.update(rows(decompress(file.read_bytes().split(b"\n", 1)[1]).split(b"\0", 1)[1][1:]))
    return {key: row for key, row in keys.items() if row}


def source_keys_at(cluster, timestamp):
    keys, start = {}, b"\x01"
    while start:
        page = cluster.operator.ask("GET", f"/v1/backup/rows?at={timestamp}&from={start.hex()}").expect(200).content
        end = 2 + int.from_bytes(page[:2], "big")
        start = page[2:end]
        keys.update(rows(page[end:]))
    return keys
