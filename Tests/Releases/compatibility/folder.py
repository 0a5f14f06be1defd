"""The folder of a release. ../README.md lists its files."""
import contextlib
import fnmatch
import json
import lzma
import pathlib
import secrets
import tarfile

from .books import Books, is_login
from .deployment import deployed
from .player import Player


class Folder:
    def __init__(self, path):
        self.path = pathlib.Path(path)

    @property
    def start(self):
        return self.read("start.json")

    @property
    def has_additions(self):
        """Whether it records only what earlier releases lack, on one node."""
        return self.start.get("additions", False)

    @property
    def unmigrated(self):
        """What release 4c69735c has read from this data before it finalized the upgrade."""
        return self.read("unmigrated.json") if self.has("unmigrated.json") else {}

    def has(self, name):
        return (self.path / name).exists()

    def read(self, name):
        content = (self.path / name).read_bytes()
        return json.loads(lzma.decompress(content) if name.endswith(".xz") else content)

    def save(self, name, value):
        content = (json.dumps(value, indent=2, ensure_ascii=False) + "\n").encode()
        (self.path / name).write_bytes(lzma.compress(content) if name.endswith(".xz") else content)

    def steps(self, part):
        return [json.loads(line) for line in (self.path / f"{part}.jsonl").read_text().splitlines()]

    def write(self, part, steps):
        lines = [json.dumps(step, ensure_ascii=False) + "\n" for step in steps]
        (self.path / f"{part}.jsonl").write_text("".join(lines))

    def is_corrected(self, label, pointer):
        """Whether a difference is deliberate."""
        corrections = self.read("corrections.json") if self.has("corrections.json") else []
        return any(fnmatch.fnmatchcase(f"{label} {pointer}", each["what"]) for each in corrections)

    def unpack(self, name, directory):
        with tarfile.open(next(self.path.glob(name + ".tar.*"))) as archive:
            archive.extractall(directory)

    @contextlib.contextmanager
    def upgraded(self, programs, *flags, archive="data"):
        """Starts the programs on the stored data. Yields a player, and each step with its part."""
        nodes = self.start["nodes"]
        # The first release had no jobs.
        parts = ["stored", *(["pending"] if "sandbox" in nodes else []), "routes", "commands"]
        with deployed(programs, nodes) as deployment:
            self.unpack(archive, deployment.directory)
            if "restore" in self.start:
                self.unpack("backup", deployment.directory)
            deployment.start(*flags)
            # `run` is part of every new name, so that none collides with a stored one.
            variables = {**self.start["variables"], "run": "r" + secrets.token_hex(4)}
            yield Player(deployment, variables), [(part, step) for part in parts for step in self.steps(part)]

    @contextlib.contextmanager
    def signed_in(self, programs, archive="data"):
        """Starts the programs on the stored data. Yields a player that has the stored users' tokens."""
        with self.upgraded(programs, archive=archive) as (player, _):
            for step in filter(is_login, self.steps("stored")):
                player.play(step)
            yield player

    @contextlib.contextmanager
    def finalized(self, programs):
        """Finalizes the upgrade. Yields a player, and the steps that read and continue the stored data."""
        with self.signed_in(programs) as player:
            Books(player).upgrade()
            yield player, [("finalized", step) for step in self.steps("stored") + self.steps("pending")]

    @contextlib.contextmanager
    def interrupted(self, programs):
        """Like `finalized`, for the data of nodes that were killed during the backfills."""
        with self.signed_in(programs, "interrupted") as player:
            Books(player).await_backfills()
            yield player, [("interrupted", step) for step in self.steps("stored") + self.steps("pending")]

    @contextlib.contextmanager
    def restored(self, programs):
        """Starts an empty node beside the backup. Yields a player, and the steps that restore and read it."""
        restore = self.start["restore"]
        with deployed(programs, restore["nodes"]) as deployment:
            self.unpack("backup", deployment.directory)
            deployment.start("--bootstrap", "--restore", clock=restore["clock"], probe="/livez")
            steps = [("restore", step) for step in self.steps("restore")]
            steps += [("restored", {**step, "node": 1}) for step in self.steps("stored") if step.get("restored")]
            yield Player(deployment, self.start["variables"]), steps


def label(step):
    """Names a step in a line."""
    if "outbox" in step:
        return f"outbox {step['outbox']['kind']}: {step['name']}"
    what = " ".join(step["run"][:3]) if "run" in step else f"{step['request']['method']} {step['request']['path']}"
    return f"{what}: {step['name']}"
