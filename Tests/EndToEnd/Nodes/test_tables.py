"""Flips one bit in a table of stopped nodes.

A single node must refuse lists and backups instead of shortening them, and say what to do. In a cluster, nodes must
find the damage although nobody reads it, and rebuild their data without taking the majority away.
"""

import os
import time

import pytest
from harness import Cluster, manual, wait_for
from harness.supervisor import Supervisor
from Nodes.procedures import await_health, configure_three

FULL_TABLE_BYTES = 64 << 20
ADVICE = "restore a backup"


def put_values(cluster, keys, count):
    for _ in range(count):
        keys.append(f"key-{len(keys):05}")
        headers = {"Content-Type": "application/octet-stream"}
        cluster.operator.ask("PUT", f"/v1/kv/{keys[-1]}", os.urandom(50_000), headers=headers).expect()


def list_keys(node):
    """Reads the node's own replicas."""
    keys, cursor = [], ""
    while cursor is not None:
        path = "/v1/kv?consistency=stale&limit=100" + (cursor and f"&cursor={cursor}")
        page = node.cluster.operator.call("GET", path, node=node.id)
        keys += [item["key"] for item in page["items"]]
        cursor = page["nextCursor"]
    return keys


def table_sizes(node):
    """Waits until no compaction changes them."""
    previous = None
    while True:
        try:
            sizes = {file: file.stat().st_size for file in sorted(node.data.glob("engine/*.sst"))}
        except FileNotFoundError:
            continue
        if sizes == previous:
            return sizes
        previous = sizes
        time.sleep(3)


def flip_bit(file, offset):
    with file.open("r+b") as stream:
        (byte,) = os.pread(stream.fileno(), 1, offset)
        os.pwrite(stream.fileno(), bytes([byte ^ 1]), offset)


def await_finding(node):
    wait_for(lambda: "a table is damaged" in node.log.read_text(), f"node {node.id} to find the damage")


@pytest.fixture(scope="module")
def damaged_node(host):
    """A single node whose damage is in the first block of a level's second table, where RocksDB drops the error."""
    cluster = Cluster(host, "single", size=1).configure().bootstrap()
    node, keys, full = cluster[1], [], []
    while len(full) < 2:
        put_values(cluster, keys, 380)
        # Each stop writes a table, and eight of them are compacted.
        node.restart()
        full = [file for file, size in table_sizes(node).items() if size >= FULL_TABLE_BYTES]
    node.stop()
    flip_bit(full[1], 100)
    return node


@pytest.fixture
def single(damaged_node):
    damaged_node.start()
    yield damaged_node
    damaged_node.kill()


def test_a_single_node_finds_the_damage_and_keeps_serving(single):
    await_finding(single)
    assert ADVICE in single.log.read_text()
    single.cluster.run("galactl doctor", code=1, words="node 1 has damaged tables")
    assert "gala_engine_damaged_tables 1" in single.cluster.operator.send("GET", "/metrics").text
    single.cluster.operator.send("GET", "/v1/kv/key-00000").expect()


def test_a_single_node_gives_no_short_list(single):
    single.retire()
    with pytest.raises((OSError, AssertionError)):
        print(len(list_keys(single)), "keys were listed")
    single.expect_exit(70, ADVICE)


def test_a_single_node_gives_no_short_backup(single):
    single.retire()
    backup = single.cluster.spawn("galactl backup create backup")
    single.expect_exit(70, ADVICE)
    # It would wait two minutes for the node.
    backup.kill()
    assert single.cluster.run("galactl backup verify backup", code=None).code != 0


def test_two_of_three_nodes_repair_themselves_in_turn(host):
    cluster, keys = configure_three(host).bootstrap(), []
    put_values(cluster, keys, 100)
    await_health(cluster)
    cluster.stop()
    cluster.supervisor = Supervisor(cluster)
    damaged = [cluster[1], cluster[2]]
    for node in damaged:
        file, size = max(table_sizes(node).items(), key=lambda table: table[1])
        flip_bit(file, size // 2)
        node.launch()
    for node in damaged:
        await_finding(node)
        node.wait_until_ready()

    # The damaged nodes lead all partitions, and ask for a rebuild every second.
    time.sleep(5)
    put_values(cluster, keys, 1)
    assert cluster.supervisor.exits == [], "a node gave up its data while the third was down"

    cluster[3].start()
    wait_for(lambda: sorted(cluster.supervisor.exits) == [(1, 75), (2, 75)], "both nodes to begin a rebuild", 240)
    wait_for(lambda: not any((node.data / "engine.damaged").exists() for node in damaged), "the rebuilds to end")
    await_health(cluster)
    cluster.run("galactl doctor", words="all tables are intact")
    for command in manual("Check existing data and backups"):
        cluster.run(command)
    for node in cluster:
        assert list_keys(node) == keys
