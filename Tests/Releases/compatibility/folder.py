"""The folder of a release. ../README.md lists its files."""
import contextlib
import copy
import fnmatch
import functools
import json
import lzma
import pathlib
import secrets
import tarfile

from . import migration, texts
from .books import is_login
from .comparison import WITH
from .deployment import SANDBOX, deployed
from .player import Player

# The recordings were made with these defaults. As the changelog says, a site that wants to keep them must set them.
FORMER_DEFAULTS = {"GALA_EVENTS_LISTING": "all", "GALA_PAYMENTS_FEES_BORNE_BY": "platform"}


class Folder:
    def __init__(self, path):
        self.path = pathlib.Path(path)

    @property
    def start(self):
        return self.read("start.json")

    @property
    def nodes(self):
        """The recorded command lines, with the former defaults."""
        nodes = self.start["nodes"]
        for name in nodes.keys() - {SANDBOX}:
            nodes[name]["environment"] = FORMER_DEFAULTS | nodes[name].get("environment", {})
        return nodes

    @property
    def has_additions(self):
        """Whether it records only what earlier releases lack, on one node."""
        return self.start.get("additions", False)

    @property
    def unmigrated(self):
        """What release 4c69735c has read from this data at its original level."""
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
        recorded = [json.loads(line) for line in (self.path / f"{part}.jsonl").read_text().splitlines()]
        return [each for step in recorded for each in (*self.preparations(step), self.amended(step))]

    def preparations(self, step):
        """Returns the requests that a client must now send before a step. They have the step's header fields."""
        return [
            {"name": each["why"], "request": {**step["request"], **each["first"]}, "expected": {"status": 200}}
            for each in self.corrections if "first" in each and fnmatch.fnmatchcase(label(step), each["what"])
        ]

    def amended(self, step):
        """Applies the corrections that change a request, as a client must change it after the upgrade."""
        for each in self.corrections:
            if "sends" in each and fnmatch.fnmatchcase(label(step), each["what"]):
                for part, members in each["sends"].items():
                    step["request"][part] = step["request"].get(part, {}) | members
            if "finds" in each and fnmatch.fnmatchcase(label(step), each["what"]):
                step |= each["finds"]
        return step

    def write(self, part, steps):
        lines = [json.dumps(step, ensure_ascii=False) + "\n" for step in steps]
        (self.path / f"{part}.jsonl").write_text("".join(lines))

    @functools.cached_property
    def corrections(self):
        return self.read("corrections.json") if self.has("corrections.json") else []

    def is_corrected(self, label, pointer):
        """Whether a difference is deliberate."""
        patterns = (each["what"] for each in self.corrections if not each.keys() & {"first", "grows", "loses", "sends"})
        return any(fnmatch.fnmatchcase(f"{label} {pointer}", pattern) for pattern in patterns)

    def expected(self, step):
        """Returns the recorded response, in which the lists that corrections name may gain or lose elements."""
        expected = copy.deepcopy(step["expected"])
        for each in self.corrections:
            if "grows" in each and fnmatch.fnmatchcase(label(step), each["what"]):
                path, _, name = each["grows"].rpartition("/")
                if name in (parent := texts.at(expected, path) or {}):
                    parent[name] = {WITH: parent[name]}
            if "loses" in each and fnmatch.fnmatchcase(label(step), each["what"]):
                items = expected["body"]["items"]
                items[WITH] = [item for item in items[WITH] if item["name"] not in each["loses"]]
        return expected

    def unpack(self, name, directory):
        with tarfile.open(next(self.path.glob(name + ".tar.*"))) as archive:
            archive.extractall(directory)

    @property
    def needs_migration(self):
        return self.path.name in migration.RELEASES

    def parts(self, *names):
        """Returns each step with its part. The first release had no jobs, and so has no pending steps."""
        return [(part, step) for part in names if self.has(part + ".jsonl") for step in self.steps(part)]

    @contextlib.contextmanager
    def opened(self, programs, archive="data", migrate=migration.confirm):
        """Starts the programs on the stored data, and migrates it if it is old. Yields a player."""
        with deployed(programs, self.nodes) as deployment:
            self.unpack(archive, deployment.directory)
            if "restore" in self.start:
                self.unpack("backup", deployment.directory)
            if self.needs_migration and migrate:
                migrate(deployment, self.start["variables"])
            else:
                deployment.start()
            # `run` is part of every new name, so that none collides with a stored one.
            yield Player(deployment, {**self.start["variables"], "run": "r" + secrets.token_hex(4)})

    @contextlib.contextmanager
    def upgraded(self, programs):
        """Yields a player on the stored data, and all steps."""
        with self.opened(programs) as player:
            yield player, self.parts("stored", "pending", "routes", "commands")

    @contextlib.contextmanager
    def interrupted(self, programs):
        """Like `upgraded`, for nodes that an earlier program left in their backfills. They need no confirmation."""
        with self.opened(programs, archive="interrupted", migrate=None) as player:
            yield player, self.parts("stored", "pending")

    @contextlib.contextmanager
    def signed_in(self, programs):
        """Yields a player that has the stored users' tokens."""
        with self.opened(programs) as player:
            for step in filter(is_login, self.steps("stored")):
                player.play(step)
            yield player

    @contextlib.contextmanager
    def restored(self, programs, kills=None):
        """Starts an empty node beside the backup. Yields a player, and the steps that restore and read it."""
        restore = self.start["restore"]
        with deployed(programs, restore["nodes"]) as deployment:
            self.unpack("backup", deployment.directory)
            preload = [migration.slow_sync(deployment)] if kills else []
            deployment.start("--bootstrap", "--restore", clock=restore["clock"], preload=preload, probe="/livez")
            steps = [("restore", step) for step in self.steps("restore")]
            steps += [("restored", {**step, "node": 1}) for step in self.steps("stored") if step.get("restored")]
            with kills.beside_restore(deployment, self.start["variables"]) if kills else contextlib.nullcontext():
                yield Player(deployment, self.start["variables"]), steps


def label(step):
    """Names a step in a line."""
    if "outbox" in step:
        return f"outbox {step['outbox']['kind']}: {step['name']}"
    what = " ".join(step["run"][:3]) if "run" in step else f"{step['request']['method']} {step['request']['path']}"
    return f"{what}: {step['name']}"
