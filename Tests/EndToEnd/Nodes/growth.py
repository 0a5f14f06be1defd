#!/usr/bin/env python3
"""Follows "Grow a cluster" of docs/SCALING.md on real processes, under donations, ticket sales and a live feed.

Partitions split as data is written, and three nodes grow into six, until each holds about half of it. The busiest
partition is split, merged and moved by order. A node is then killed for good, and its replicas must come back on the
others.
"""

import base64
import concurrent.futures
import http.client
import json
import os
import threading
import time

from harness import Load, expect, main, manual, wait_for

VALUE_BYTES = 48 << 10


def view(cluster):
    return json.loads(cluster.must("galactl status --output json"))


def data_partitions(cluster):
    return [partition for partition in view(cluster)["partitions"] if partition["id"] != "1"]


def shares(cluster):
    partitions = data_partitions(cluster)
    total = sum(partition.get("bytes", 0) for partition in partitions) or 1
    return {
        node: sum(partition.get("bytes", 0) for partition in partitions if str(node) in partition["replicas"]) / total
        for node in sorted(cluster.supervised)
    }


def fill(cluster, mebibytes):
    """Writes incompressible values under operator keys, which begin with all digits and letters."""
    headers = {"Authorization": f"Bearer {cluster.token}", "Content-Type": "application/octet-stream"}
    prefixes = "001122334456789abcdefghijklmnopqrstuvwxyz"

    def put(number):
        path = f"/v1/kv/{prefixes[number % len(prefixes)]}{base64.b32encode(os.urandom(10)).decode().lower()}"
        value = os.urandom(VALUE_BYTES)
        port = cluster.port + 1 + number % 3
        wait_for("a write", lambda: cluster.ask(port, "PUT", path, value, headers)[0] // 100 == 2)

    with concurrent.futures.ThreadPoolExecutor(4) as pool:
        list(pool.map(put, range((mebibytes << 20) // VALUE_BYTES)))


class Feed(threading.Thread):
    """Follows the cause's live page through one node, and counts its updates."""

    def __init__(self, port, cause):
        super().__init__(daemon=True)
        self.port, self.cause, self.updates = port, cause, 0
        self.start()

    def run(self):
        while True:
            try:
                connection = http.client.HTTPConnection("127.0.0.1", self.port, timeout=30)
                connection.request("GET", f"/causes/{self.cause}/live")
                for line in connection.getresponse():
                    self.updates += line.startswith(b"data:")
            except (OSError, http.client.HTTPException):
                pass
            time.sleep(1)

    def expect_updates(self):
        before = self.updates
        wait_for(f"updates of the feed at port {self.port}", lambda: self.updates > before + 1, seconds=30)


def await_calm(cluster):
    """Waits until nothing has been under way for longer than the interval at which leaders check sizes."""
    since = time.monotonic()

    def is_calm():
        nonlocal since
        if view(cluster).get("underWay"):
            since = time.monotonic()
        time.sleep(0.8)
        return time.monotonic() - since > 13

    wait_for("the moves to end", is_calm, seconds=900)


def busiest(cluster):
    return max(data_partitions(cluster), key=lambda each: each.get("requestsPerSecond", 0))


def split_and_merge(cluster):
    before = busiest(cluster)
    cluster.must(f"galactl partition split {before['id']}", words="is split")
    await_calm(cluster)
    cluster.must(f"galactl partition merge {before['id']}")
    await_calm(cluster)
    after = next(each for each in data_partitions(cluster) if each["id"] == before["id"])
    expect(after["keys"]["upper"] == before["keys"]["upper"], f"{before} has become {after}")


def move_by_order(cluster):
    partition = busiest(cluster)
    source = partition["leader"]
    target = next(node for node in sorted(cluster.supervised) if str(node) not in partition["replicas"])
    order = {"move 6 --from 1 --to 4": f"move {partition['id']} --from {source} --to {target}"}
    cluster.follow(manual("Move a replica", order, "docs/SCALING.md"))
    await_calm(cluster)
    replicas = next(each["replicas"] for each in data_partitions(cluster) if each["id"] == partition["id"])
    expect(str(target) in replicas and len(replicas) == 3, f"partition {partition['id']} is on {replicas}")


def is_rebuilt(cluster, node):
    return all(len(each["replicas"]) == 3 and node not in each["replicas"] for each in data_partitions(cluster))


def trial(cluster, options, _):
    placement = {"deadSeconds": 10, "splitBytes": (options.mebibytes << 20) // 12}
    cluster.configure_three(store={"partitions": options.partitions}, placement=placement)
    cluster.start(1, 2, 3, options=["--bootstrap"])
    load = Load(cluster)
    feeds = [Feed(cluster.port + 1, load.cause)]
    with load.step("no change"):
        time.sleep(options.seconds)
    with load.step("data is written, and partitions split"):
        fill(cluster, options.mebibytes)
        await_calm(cluster)
    count = len(data_partitions(cluster))
    expect(count > options.partitions, "no partition was split")
    print(f"{options.partitions} partitions have become {count}", flush=True)
    with load.step("three nodes grow into six"):
        for node in (4, 5, 6):
            cluster.join(node)
        feeds.append(Feed(cluster.port + 6, load.cause))
        await_calm(cluster)
    print(cluster.must("galactl top"), flush=True)
    found = shares(cluster)
    expect(all(0.38 <= share <= 0.62 for share in found.values()), f"the nodes hold these shares: {found}")
    with load.step("a partition is split and merged by order"):
        split_and_merge(cluster)
    with load.step("a replica is moved by order"):
        move_by_order(cluster)
    with load.step("a node is killed for good"):
        cluster.stop(2, kill=True)
        wait_for("node 2's replicas to come back elsewhere", lambda: is_rebuilt(cluster, "2"), seconds=600)
        cluster.must("galactl node decommission 2")
        await_calm(cluster)
    print(cluster.must("galactl top"), flush=True)
    for feed in feeds:
        feed.expect_updates()
    load.finish()


def add_options(parser):
    parser.add_argument("--seconds", type=int, default=15, help="duration of the load before the first change")
    parser.add_argument("--mebibytes", type=int, default=400, help="size of the data in one copy")
    parser.add_argument("--partitions", type=int, default=12, help="number of partitions at the start")


if __name__ == "__main__":
    main(__doc__, trial, add_options)
