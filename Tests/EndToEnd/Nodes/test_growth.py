"""Follows "Grow a cluster" of docs/operating/scaling.md on real nodes, under donations, ticket sales and a live feed.

Partitions split as data is written, and three nodes grow into six, until each holds about half of it. The busiest
partition is split, merged and moved by order. A node is then killed for good, and its replicas must come back on the
others.
"""

import base64
import concurrent.futures
import contextlib
import os
import threading
import time

from harness import Cluster, say, wait_for
from Nodes.load import Load
from Nodes.procedures import (
    await_calm,
    busiest,
    configure_three,
    data_partitions,
    join,
    move_by_order,
)

VALUE_BYTES = 48 << 10


def shares(cluster):
    partitions = data_partitions(cluster)
    total = sum(partition.get("bytes", 0) for partition in partitions) or 1
    return {
        node: sum(partition.get("bytes", 0) for partition in partitions if str(node) in partition["replicas"]) / total
        for node in cluster.serving()
    }


def fill(cluster, mebibytes):
    """Writes incompressible values under operator keys, which begin with all digits and letters."""
    headers = {"Content-Type": "application/octet-stream"}
    prefixes = "001122334456789abcdefghijklmnopqrstuvwxyz"

    def put(number):
        path = f"/v1/kv/{prefixes[number % len(prefixes)]}{base64.b32encode(os.urandom(10)).decode().lower()}"
        value = os.urandom(VALUE_BYTES)
        cluster.operator.must("PUT", path, value, headers=headers)

    with concurrent.futures.ThreadPoolExecutor(4) as pool:
        list(pool.map(put, range((mebibytes << 20) // VALUE_BYTES)))


class Feed(threading.Thread):
    """Follows the cause's live page through one node, and counts its updates."""

    def __init__(self, node, cause):
        super().__init__(daemon=True)
        self.node, self.cause, self.updates = node, cause, 0
        self.start()

    def run(self):
        while self.node.should_run:
            with contextlib.suppress(OSError), self.node.events(f"/causes/{self.cause}/live", timeout=30) as events:
                for _ in events:
                    self.updates += 1
            time.sleep(1)

    def expect_updates(self):
        before = self.updates
        wait_for(lambda: self.updates > before + 1, f"updates of the feed of node {self.node.id}", seconds=30)


def split_and_merge(cluster):
    before = busiest(cluster)
    cluster.run(f"galactl partition split {before['id']}", words="is split")
    await_calm(cluster)
    cluster.run(f"galactl partition merge {before['id']}")
    await_calm(cluster)
    after = next(each for each in data_partitions(cluster) if each["id"] == before["id"])
    assert after["keys"]["upper"] == before["keys"]["upper"], f"{before} has become {after}"


def is_rebuilt(cluster, node):
    return all(len(each["replicas"]) == 3 and node not in each["replicas"] for each in data_partitions(cluster))


def test_three_nodes_grow_into_six_under_load(host, options):
    placement = {"deadSeconds": 10, "splitBytes": (options.mebibytes << 20) // 12}
    cluster = configure_three(host, {"store": {"partitions": options.partitions}, "placement": placement})
    cluster.bootstrap()
    load = Load(cluster)
    feeds = [Feed(cluster[1], load.cause)]
    with load.step("no change"):
        time.sleep(options.seconds)
    with load.step("data is written, and partitions split"):
        fill(cluster, options.mebibytes)
        await_calm(cluster)
    count = len(data_partitions(cluster))
    assert count > options.partitions, "no partition was split"
    say(f"{options.partitions} partitions have become {count}")
    with load.step("three nodes grow into six"):
        for node in (4, 5, 6):
            join(cluster, node)
        feeds.append(Feed(cluster[6], load.cause))
        await_calm(cluster)
    say(cluster.run("galactl top").stdout)
    found = shares(cluster)
    assert all(0.38 <= share <= 0.62 for share in found.values()), f"the nodes hold these shares: {found}"
    with load.step("a partition is split and merged by order"):
        split_and_merge(cluster)
    with load.step("a replica is moved by order"):
        move_by_order(cluster)
    with load.step("a node is killed for good"):
        cluster[2].kill()
        wait_for(lambda: is_rebuilt(cluster, "2"), "node 2's replicas to come back elsewhere", seconds=600)
        cluster.run("galactl node decommission 2 --yes")
        await_calm(cluster)
    say(cluster.run("galactl top").stdout)
    for feed in feeds:
        feed.expect_updates()
    load.finish()


def upper_bounds(cluster):
    return {each["id"]: each["keys"]["upper"] for each in data_partitions(cluster)}


def test_a_merge_is_abandoned(host):
    """A merge copies at most 512 KiB in a tick, so this one lasts for more than a second."""
    cluster = Cluster(host, "abandoning", 1).configure().bootstrap()
    cluster.run("""galactl partition split 2 --at '01"0"'""")
    fill(cluster, 56)
    cluster.run("galactl kv put kept 1")
    before = upper_bounds(cluster)
    cluster.operator.must("POST", "/v1/cluster/partitions/2/merge")
    cluster.run("galactl partition abandon 2", words="is abandoned")
    assert upper_bounds(cluster) == before
    cluster.run("galactl partition abandon 2", code=1, words="No split or merge")
    cluster.run("galactl kv put added 2 && galactl partition merge 2", words="is merged")
    assert [cluster.operator.send("GET", f"/v1/kv/{key}").text for key in ("kept", "added")] == ["1", "2"]
