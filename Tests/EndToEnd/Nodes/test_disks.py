"""Gives one node of three each kind of disk fault in turn, under donations and ticket sales.

No request may need more than one retry, and nothing may be lost. The node must heal without an operator, other than
after a failed sync. The full disk is a tmpfs, and is skipped without root.
"""

import itertools
import os
import shutil
import time

import pytest
from harness import manual, wait_for
from harness.supervisor import Supervisor
from Nodes.load import Load
from Nodes.procedures import (
    await_health,
    configure_three,
    mount_tmpfs,
    preload_faulty_disk,
)

SECTOR = 4096


def segment(node):
    """Returns the newest segment that has entries, and the length that is in use."""
    for file in sorted((node.data / "log").glob("*.segment"), reverse=True):
        if (used := len(file.read_bytes().rstrip(b"\0"))) > 16 * SECTOR:
            return file, used
    raise AssertionError("the log is empty")


def table(node):
    return max((node.data / "engine").glob("*.sst"), key=lambda file: file.stat().st_size)


def overwrite(file, offset, change):
    with file.open("r+b") as stream:
        content = os.pread(stream.fileno(), SECTOR, offset)
        os.pwrite(stream.fileno(), change(content), offset)


def flip(content):
    return bytes([content[0] ^ 1])


def damage_log(change):
    def damage(node):
        file, used = segment(node)
        overwrite(file, (used // SECTOR - 8) * SECTOR + (100 if change is flip else 0), change)

    return damage


def misdirect(node):
    file, _ = segment(node)
    other = file.read_bytes()[4 * SECTOR : 5 * SECTOR]
    damage_log(lambda _: other)(node)


def truncate(node):
    file, used = segment(node)
    os.truncate(file, used - 6 * SECTOR - 100)


def flip_each(pattern):
    def damage(node):
        files = list(node.data.glob(pattern))
        assert files, f"there is no {pattern}"
        for file in files:
            overwrite(file, 20, flip)

    return damage


def flip_in_table(node):
    file = table(node)
    for tenth in range(1, 8):
        overwrite(file, file.stat().st_size * tenth // 10, flip)


# Applied while the node is down. It was killed, unless the tables must hold its data.
DAMAGE = {
    "a flipped bit in the log": damage_log(flip),
    "a lost write in the log": damage_log(lambda _: bytes(SECTOR)),
    "a misdirected write in the log": misdirect,
    "a log segment cut short": truncate,
    "a missing log segment": lambda node: segment(node)[0].unlink(),
    "a damaged log header": lambda node: overwrite(segment(node)[0], 20, flip),
    "a damaged log manifest": flip_each("log/*.ledger"),
    "a damaged member file": flip_each("log/members"),
    "flipped bits in a table": flip_in_table,
    "a missing table": lambda node: table(node).unlink(),
    "a damaged table manifest": flip_each("engine/MANIFEST-*"),
    "all tables missing": lambda node: shutil.rmtree(node.data / "engine"),
}


def heal(node):
    """Has all data read, as the daily comparison does, until the replicas are equal."""
    cluster = node.cluster

    def is_sound():
        await_health(cluster)
        # The load may split a partition meanwhile.
        partitions = len(cluster.run("galactl partition list").stdout.splitlines()) - 1
        return cluster.run(manual("Repair a damaged disk")[0], code=None).stdout.count("nodes 1, 2, 3") == partitions

    wait_for(is_sound, "the replicas to be equal")
    wait_for(lambda: not (node.data / "engine.damaged").exists(), "damaged tables to be deleted")
    assert all(each.should_run for each in cluster), f"a node needs an operator: {cluster.supervisor.exits}"


def fail_reads(node):
    node.restart()
    link = node.directory / "fail-read"
    # A symbolic link would also break a rebuilt table that gets the same name.
    link.hardlink_to(table(node))
    node.cluster.run("galactl partition compare", code=None)
    wait_for(lambda: (node.id, 75) in node.cluster.supervisor.exits, "the node to exit")
    link.unlink()


def fail_sync(node):
    (node.directory / "fail-sync").touch()
    wait_for(lambda: (node.id, 70) in node.cluster.supervisor.exits, "the node to exit")
    (node.directory / "fail-sync").unlink()
    node.start()


def stall(node):
    (node.directory / "stall-sync").touch()
    time.sleep(15)
    (node.directory / "stall-sync").unlink()


def fill(node):
    if not node.data.is_mount():
        pytest.skip("mounting a tmpfs needs root")
    ballast = node.data / "ballast"
    node.host.run(["dd", "if=/dev/zero", f"of={ballast}", "bs=1M"], code=1, words="No space left")
    time.sleep(10)
    ballast.unlink()


# Applied while the node runs.
FAILURES = {
    "an unreadable table": fail_reads,
    "a failed sync": fail_sync,
    "a disk that stalls for 15 s": stall,
    "a disk at 0 bytes for 10 s": fill,
}


@pytest.fixture(scope="module")
def cluster(host):
    cluster = configure_three(host)
    cluster.supervisor = Supervisor(cluster)
    preload_faulty_disk(cluster)
    mount_tmpfs(cluster[3], 900)
    return cluster.bootstrap()


@pytest.fixture(scope="module")
def load(cluster):
    load = Load(cluster)
    yield load
    load.finish()


@pytest.fixture(autouse=True)
def new_entries(cluster, load):
    time.sleep(2)
    cluster.supervisor.exits.clear()


@pytest.mark.parametrize(("name", "id"), list(zip(DAMAGE, itertools.cycle((1, 2, 3)))))
def test_a_node_repairs(cluster, load, name, id):
    node = cluster[id]
    with load.step(name):
        if "table" in name:
            node.stop()
        else:
            node.kill()
        DAMAGE[name](node)
        node.start()
        heal(node)


@pytest.mark.parametrize(("name", "id"), list(zip(FAILURES, (1, 2, 3, 3), strict=True)))
def test_the_cluster_serves_through(cluster, load, name, id):
    with load.step(name):
        FAILURES[name](cluster[id])
        heal(cluster[id])
