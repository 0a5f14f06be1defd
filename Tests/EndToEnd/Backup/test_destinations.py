"""A disk that is unmounted or full, and two destinations side by side."""

import json
import pathlib
import secrets
import time

import pytest
from Backup.following import windows
from Backup.watched import Destination, single_node, ticking
from harness import check

UNMOUNTED_SECONDS = 10


@pytest.fixture
def cluster(own_host):
    with ticking(single_node(own_host)) as cluster:
        yield cluster


class Disk:
    """A small tmpfs on a destination's folder, in a mount namespace that ends with the host."""

    def __init__(self, cluster, name):
        self.host = cluster.host
        holder = self.host.spawn(["unshare", "--mount", "sh", "-c", "echo ready; exec sleep infinity"])
        assert holder.stdout.readline(), f"a mount namespace needs root: {holder.stderr.read()}"
        self.prefix = f"nsenter --target {holder.pid} --mount --wd={cluster.directory}"
        self.destination = Destination(cluster, name, prefix=self.prefix)
        # A tmpfs keeps its files only while it is mounted somewhere.
        self.device = cluster.directory / f"{name}-device"
        self.device.mkdir()
        self.files = pathlib.Path(f"/proc/{holder.pid}/root{self.device}")
        self.host.run(f"{self.prefix} mount -t tmpfs -o size=16m none {self.device}")
        self.mount()

    def mount(self):
        self.host.run(f"{self.prefix} mount --bind {self.device} {self.destination.folder}")

    def unmount(self):
        self.host.run(f"{self.prefix} umount --lazy {self.destination.folder}")

    def fill(self):
        self.host.run(f"cat /dev/zero > {self.files}/ballast", code=1, words="No space")


def test_an_unmounted_disk_leaves_no_hole(cluster):
    disk = Disk(cluster, "nas")
    nas = disk.destination.follow()
    nas.await_doctor("can be restored")
    disk.unmount()
    mounting = time.monotonic() + UNMOUNTED_SECONDS
    check("is unverified" in nas.await_doctor("mount its disk"), "doctor names the unmounted disk")
    time.sleep(max(0, mounting - time.monotonic()))
    check(not list(nas.folder.iterdir()), "nothing is written under the mount point")
    disk.mount()
    claim = nas.await_read_back()
    periods = json.loads(nas.run("list", "--output json").stdout)
    check(nas.verified(f"--at {claim}") == claim and len(periods) == 1, "the history goes on without a gap", periods)


def test_a_restart_with_fewer_backups_frees_a_full_disk(cluster):
    for number in range(10):
        cluster.operator.must("PUT", f"/v1/kv/large-{number}", secrets.token_hex(50_000))
    disk = Disk(cluster, "nas")
    nas = disk.destination.follow()
    nas.await_doctor("can be restored")
    for _ in range(2):
        nas.make_full()
    disk.fill()
    check("is unverified" in nas.await_doctor("No space left"), "doctor names the full disk")
    nas.backup.stop()
    disk.fill()
    claim = nas.follow("--keep 1").await_read_back()
    kept = list(disk.files.glob("*/full/*"))
    check(len(kept) == 1 and nas.verified(f"--at {claim}") == claim, "--keep 1 frees it, and the backup goes on", kept)


def states(cluster, code):
    entries = json.loads(cluster.run("galactl backup status --output json", code=code).stdout)
    return {pathlib.Path(entry["destination"].split()[0]).name: entry["state"] for entry in entries}


def test_two_destinations_are_expected_side_by_side(cluster):
    cluster.run("galactl backup status", code=1, words="expects no continuous backup")
    nas, offsite = Destination(cluster, "nas"), Destination(cluster, "offsite", is_encrypted=True)
    both = [nas.follow(), offsite.follow()]
    for destination in both:
        claim = destination.await_read_back()
        assert destination.verified(f"--at {claim}") == claim
    check(states(cluster, code=0) == {"nas": "verified", "offsite": "verified"}, "both are verified")

    cluster.run("galactl backup full")
    nas.make_full()
    counts = [len(list(destination.history.glob("full/*"))) for destination in both]
    check(counts == [3, 2], "`full` asks both continuous backups, or one", counts)

    nas.run("prune", "--keep 1 --dry-run", words="would remove 2 full backups")
    before = windows(cluster, nas.folder)[0]["from"]
    nas.run("prune", "--keep 1 --yes", words="Removed 2 full backups")
    claim = nas.await_read_back()
    is_intact = nas.verified(f"--at {claim}") == claim and not nas.has_reported_damage()
    check(is_intact and windows(cluster, nas.folder)[0]["from"] > before, "`prune` works beside a continuous backup")

    nas.backup.process.kill()
    nas.await_doctor("is unverified")
    check(states(cluster, code=1) == {"nas": "unverified", "offsite": "verified"}, "a killed backup is missed")
    cluster.run(f"galactl backup unfollow {nas.folder}")
    check(states(cluster, code=0) == {"offsite": "verified"}, "`unfollow` ends one expectation")

    everything = f"--keep 0 --history {nas.history_id}"
    nas.run("prune", everything, code=2, words="--yes")
    nas.run("prune", f"{everything} --yes")
    check(not list(nas.folder.iterdir()), "`prune --keep 0` removes a history")
