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
def app(own_host):
    """A namespace whose values are in node 2's tables, and not in its memory."""
    cluster = Cluster(own_host).configure()
    preload_faulty_disk(cluster)
    app = Application.create(cluster.bootstrap(), "slow")
    write_all(app, VALUE_BYTES)
    app.must("PUT", "/kv/cached", b"value")
    wait_for(lambda: not is_behind(cluster[2]), "node 2 to apply the values")
    cluster[2].stop()
    return app


def test_a_node_leads_only_after_it_has_applied_what_it_missed(app):
    cluster = app.cluster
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


def test_a_leader_whose_reads_hang_makes_way(app):
    cluster = app.cluster
    cluster[2].start()
    # Only node 2 may lead, so that the balancer leaves the partition there.
    for id in (1, 3):
        wait_for(lambda id=id: cluster.run(f"galactl node drain {id}", code=None).code == 0, f"node {id} to drain")
    app.ask("GET", "/kv/cached").expect()
    with fault(cluster[2], "stall-read"):
        start = time.monotonic()
        with concurrent.futures.ThreadPoolExecutor() as executor:
            # The first block of each table is cached at the start, and this key is in none of them.
            response = executor.submit(app.ask, "GET", f"/kv/{KEYS[1234]}", nodes=[1])
            time.sleep(STALL_SECONDS / 2)
            cluster.run("galactl node undrain 1")
        seconds = time.monotonic() - start
        assert len(response.result().expect().content) == VALUE_BYTES
        check(STALL_SECONDS <= seconds <= STALL_SECONDS + MAX_PAUSE_SECONDS, f"an uncached key takes {seconds:.2f} s")


def test_doctor_names_a_slow_disk(own_host):
    cluster = Cluster(own_host).configure()
    preload_faulty_disk(cluster)
    app = Application.create(cluster.bootstrap(), "slow")

    def findings():
        for _ in range(5):
            app.must("PUT", "/kv/key", b"value")
            time.sleep(1)
        return [line for line in cluster.run("galactl doctor", code=None).output.splitlines() if "disk is slow" in line]

    with fault(cluster[2], "slow-sync"):
        (finding,) = eventually(findings, "doctor finds a slow disk")
    check("node 2" in finding, finding)
