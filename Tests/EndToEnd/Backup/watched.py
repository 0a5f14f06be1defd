"""A cluster that keeps changing, and continuous backups whose checks are seconds apart instead of hours."""

import contextlib
import itertools
import json
import re
import secrets
import threading

from Backup.following import ContinuousBackup
from harness import Cluster, wait_for

FAST = "--interval-milliseconds 300 --list-every-seconds 2 --verify-every-seconds 4"
TICK_KEY = "tick"


def single_node(host, name="trial"):
    return Cluster(host, name, 1).configure().bootstrap()


@contextlib.contextmanager
def ticking(cluster):
    """Writes a key ten times a second, so that each checkpoint differs from the previous one."""
    is_over = threading.Event()

    def write():
        for number in itertools.takewhile(lambda _: not is_over.wait(0.1), itertools.count()):
            cluster.operator.must("PUT", f"/v1/kv/{TICK_KEY}", number)

    thread = threading.Thread(target=write)
    thread.start()
    try:
        yield cluster
    finally:
        is_over.set()
        thread.join()


class Destination:
    """A folder and its continuous backup. An encrypted one includes settings."""

    def __init__(self, cluster, name, is_encrypted=False, prefix=""):
        self.cluster, self.name, self.prefix = cluster, name, prefix
        self.folder, self.settings = cluster.directory / name, cluster.directory / f"{name}-settings"
        self.folder.mkdir(exist_ok=True)
        self.key = self.backup = None
        if is_encrypted:
            self.key = cluster.directory / f"{name}.key"
            self.key.write_text(secrets.token_hex(32))
            self.settings.mkdir()
            (self.settings / "node.json").write_text("{}")

    @property
    def history(self):
        """The one that was last extended."""
        return max(self.folder.iterdir(), key=lambda folder: max((p.name for p in folder.glob("log/*")), default=""))

    @property
    def history_id(self):
        return self.history.name.removeprefix("history-")

    def command(self, verb, options=""):
        key = f"--key-file {self.key}" if self.key else ""
        return f"{self.prefix} galactl backup {verb} {self.folder} {key} {options}"

    def run(self, verb, options="", **expectations):
        return self.cluster.run(self.command(verb, options), **expectations)

    def follow(self, options=""):
        settings = f"--settings {self.settings}" if self.key else ""
        self.backup = ContinuousBackup(self.cluster, self.command("follow", f"{FAST} {settings} {options}"), self.name)
        return self

    def unfollow(self):
        self.backup.stop()
        self.cluster.run(f"galactl backup unfollow {self.folder}", words="no longer expects")

    def make_full(self):
        self.cluster.run(f"galactl backup full {self.folder}", words="has a full backup")

    def set_secret(self, secret):
        """Returns once the continuous backup has stored the new settings."""
        versions = set(self.history.glob("settings/*.enc"))
        (self.settings.parent / "secret").write_text(secret)
        (self.settings.parent / "secret").rename(self.settings / "secret")
        wait_for(lambda: set(self.history.glob("settings/*.enc")) - versions, "the settings are stored")

    def restore_secret(self, options=""):
        """Returns None if the settings cannot be restored."""
        folder = self.cluster.directory / f"unpacked-{secrets.token_hex(4)}"
        self.run("restore-settings", f"--to {folder} --history {self.history_id} {options}", code=None)
        return (folder / "secret").read_text() if (folder / "secret").exists() else None

    def doctor(self):
        """Returns the line of `galactl doctor` about this destination."""
        lines = self.cluster.run("galactl doctor", code=None).stdout.splitlines()
        return next((line for line in lines if f"continuous-backup: the backup to {self.folder} " in line), "")

    def await_doctor(self, words, seconds=60):
        return wait_for(lambda: words in (line := self.doctor()) and line, f"doctor says {words!r}", seconds)

    def await_read_back(self, seconds=60):
        """Waits for a read-back that begins after the call. Returns the later timestamp that doctor then names."""
        now = self.cluster.operator.must("GET", "/v1/backup")

        def claim():
            found = re.search(r"^ok .* read back at (\S+), .* \(timestamp (\d+)\)", self.doctor())
            return found and found[1] > now["time"] and int(found[2]) > int(now["timestamp"]) and int(found[2])

        return wait_for(claim, f"{self.name} is read back", seconds)

    def verified(self, options="", **expectations):
        """Returns the timestamp that `galactl backup verify` reaches."""
        return int(json.loads(self.run("verify", f"--output json {options}", **expectations).stdout)["timestamp"])

    def has_reported_damage(self):
        return "is damaged" in self.backup.log.read_text()
