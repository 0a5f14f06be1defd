"""Gives one node of three a disk that is slow or hangs, while the other two are healthy.

The node must not lead a partition that it cannot serve, and `doctor` must name its disk.
"""

import base64
import concurrent.futures
import contextlib
import random
import threading
import time

import pytest
from harness import Cluster, check, eventually, wait_for
from Namespaces.application import Application
from Nodes.procedures import preload_faulty_disk

KEYS = [f"key-{number:04}" for number in range(2500)]
# Each value fills a block of a table, so overwriting it takes one disk read.
VALUE_BYTES = 8 << 10
MAX_PAUSE_SECONDS = 2
STALL_SECONDS = 3


def write_all(app, value_bytes):
    for start in range(0, len(KEYS), 50):
        values = {key: base64.b64encode(random.randbytes(value_bytes)).decode() for key in KEYS[start : start + 50]}
        app.must("POST", "/transactions", {"writes": [{"key": key, "value": value} for key, value in values.items()]})


def partition(node):
    """Returns the partition of the namespaces, as a node sees it."""
    partitions = node.cluster.operator.call("GET", "/v1/cluster", node=node.id)["partitions"]
    return next(each for each in partitions if (keys := each.get("keys")) and keys["lower"] <= "04" < keys["upper"])


def is_behind(node):
    found = partition(node)
    return int(found["appliedIndex"]) < int(found["committedIndex"])


def is_balanced(cluster):
    leaders = [each.get("leader") for each in cluster.operator.must("GET", "/v1/cluster")["partitions"]]
    counts = [leaders.count(str(node.id)) for node in cluster]
    return None not in leaders and max(counts) - min(counts) <= 1


def transfer(cluster, target, **options):
    return cluster.run(f"galactl leader transfer {partition(cluster[1])['id']} --to {target}", **options)


@contextlib.contextmanager
def fault(node, name):
    (node.directory / name).touch()
    try:
        yield
    finally:
        (node.directory / name).unlink()


@contextlib.contextmanager
def no_long_pause(app, step):
    """Writes and reads one cached key through node 1, during a step and for three seconds afterwards."""
    is_over = threading.Event()

    def measure():
        longest = 0
        while not is_over.wait(0.05):
            start = time.monotonic()
            app.must("PUT", "/kv/cached", b"value", nodes=[1])
            app.ask("GET", "/kv/cached", nodes=[1]).expect()
            longest = max(longest, time.monotonic() - start)
        return longest

    with concurrent.futures.ThreadPoolExecutor() as executor:
        pause = executor.submit(measure)
        try:
            yield
            time.sleep(3)
        finally:
            is_over.set()
    check(pause.result() <= MAX_PAUSE_SECONDS, f"{step}: the longest pause is {pause.result():.2f} s")


@pytest.fixture
def cluster(own_host):
    cluster = Cluster(own_host).configure()
    preload_faulty_disk(cluster)
    return cluster.bootstrap()


def stop_with_tables(node):
    """Stops a node once it has all values. After its next start, they are in its tables and not in its memory."""
    committed = max(int(partition(other)["committedIndex"]) for other in node.cluster)
    wait_for(lambda: int(partition(node)["appliedIndex"]) >= committed, f"node {node.id} to apply the values")
    node.stop()


def test_a_node_leads_only_after_it_has_applied_what_it_missed(cluster):
    app = Application.create(cluster, "slow")
    write_all(app, VALUE_BYTES)
    stop_with_tables(cluster[2])
    write_all(app, 16)
    cluster.run("galactl node drain 3")
    with fault(cluster[2], "slow-read"):
        with no_long_pause(app, "node 2 restarts while node 1 leads all partitions"):
            cluster[2].start()
            time.sleep(5)
        with no_long_pause(app, "an operator transfers the leadership to node 2"):
            transfer(cluster, 2, code=1, words="catching up")
        with no_long_pause(app, "node 1 is drained"):
            cluster.run("galactl node undrain 3")
            cluster.run("galactl node drain 1")
        cluster.run("galactl node undrain 1")
        with no_long_pause(app, "node 3 is killed"):
            cluster[3].kill()
        check(is_behind(cluster[2]), "node 2 has been behind throughout")
    eventually(lambda: transfer(cluster, 2, code=None).code == 0, "node 2 leads once it has caught up")
    assert len(app.ask("GET", f"/kv/{KEYS[-1]}").expect().content) == 16


def test_a_leader_whose_reads_hang_makes_way(cluster):
    # A write that waited for a read would show the stall by itself, and a namespace's usage is written periodically.
    for key in KEYS[:20]:
        cluster.operator.must("PUT", f"/v1/kv/{key}", random.randbytes(VALUE_BYTES))
    for node in cluster:
        stop_with_tables(node)
        node.start()
    # The balancer must not be the one that moves the partition.
    wait_for(lambda: is_balanced(cluster), "the leaderships to be balanced")
    time.sleep(STALL_SECONDS)
    leader = cluster[int(partition(cluster[1])["leader"])]
    with fault(leader, "stall-read"):
        start = time.monotonic()
        response = cluster.operator.ask("GET", f"/v1/kv/{KEYS[10]}", nodes=[leader.id % 3 + 1])
        seconds = time.monotonic() - start
    assert len(response.expect().content) == VALUE_BYTES
    check(STALL_SECONDS <= seconds <= STALL_SECONDS + MAX_PAUSE_SECONDS, f"an uncached key takes {seconds:.2f} s")


def test_doctor_names_a_slow_disk(cluster):
    def findings():
        for _ in range(5):
            cluster.operator.must("PUT", "/v1/kv/key", b"value")
            time.sleep(1)
        return [line for line in cluster.run("galactl doctor", code=None).output.splitlines() if "disk is slow" in line]

    with fault(cluster[2], "slow-sync"):
        (finding,) = eventually(findings, "doctor finds a slow disk")
    check(cluster[2].url in finding, finding)
