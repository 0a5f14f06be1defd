#!/usr/bin/env python3
"""Follows "Upgrade" of docs/OPERATIONS.md and then "Grow a cluster" of docs/SCALING.md, under load.

Three nodes of an older release take donations, ticket sales and operator keys. They are upgraded to each later release
in turn, and grow into five. The partitions that the oldest release wrote are then split, a replica is moved, and every
acknowledged donation, ticket and key is read through every node. Tickets are sold from feature level 2 on.
"""

import json
import pathlib

from growth import await_calm, data_partitions, move_by_order, view
from harness import Load, expect, main, wait_for
from upgrades import switch

FOUNDERS, NEWCOMERS = (1, 2, 3), (4, 5)
KEYS = [f"old-{number:02}" for number in range(40)]
TICKETS_LEVEL = 2


def level(cluster):
    """The first release predates levels, and reports none."""
    return view(cluster).get("level", 1)


def admin(cluster):
    return {"Authorization": f"Bearer {cluster.token}"}


def write_keys(cluster):
    headers = {**admin(cluster), "Content-Type": "application/octet-stream"}
    for key in KEYS:
        request = (cluster.ports[1], "PUT", f"/v1/kv/{key}", key.encode(), headers)
        wait_for("a write", lambda request=request: cluster.ask(*request)[0] == 204)


def count_tickets(load):
    return sum(map(len, list(load.tickets.values())))


def take_load(cluster, load, count):
    """Waits until the running release has written its share of the data."""
    current = level(cluster)
    load.sells_tickets = current >= TICKETS_LEVEL
    gifts, tickets = len(load.gifts) + count, count_tickets(load) + count * load.sells_tickets
    wait_for("donations and sales", lambda: load.errors or len(load.gifts) >= gifts and count_tickets(load) >= tickets)
    expect(not load.errors, str(load.errors))
    print(f"at feature level {current}: {len(load.gifts)} donations and {count_tickets(load)} tickets", flush=True)


def can_finalize(cluster, programs):
    available = json.loads(cluster.must("galactl upgrade status --output json", programs=programs)).get("upgrade")
    return available and not available["obstacles"]


def upgrade(cluster, programs):
    before = level(cluster)
    for node in FOUNDERS:
        switch(cluster, node, programs)
    wait_for("a newer level", lambda: can_finalize(cluster, programs))
    cluster.must("galactl upgrade finalize", programs=programs)
    wait_for("the new level", lambda: level(cluster) > before)


def holder(cluster, key):
    """Returns the partition of a key in hexadecimal."""
    return next(each for each in data_partitions(cluster) if each["keys"]["lower"] <= key < each["keys"]["upper"])


def split(cluster, partition, options=""):
    def is_split():
        result = cluster.run(f"galactl partition split {partition['id']} {options}")
        # The cluster evens out its nodes after a split, and refuses to split a partition that is moving.
        expect(result.returncode == 0 or "Try again" in result.stderr, f"the split failed: {result.stderr}")
        return result.returncode == 0

    wait_for(f"the split of partition {partition['id']}", is_split)


def split_old_partitions(cluster):
    """Cuts between the operator keys, and every partition of application keys: hashes decide which have old data."""
    before = data_partitions(cluster)
    cut = "01" + KEYS[len(KEYS) // 2].encode().hex()
    split(cluster, holder(cluster, cut), f"--at {cut}")
    application = [each for each in before if each["keys"]["upper"] > "10"]
    for partition in application:
        split(cluster, partition)
    await_calm(cluster)
    count = len(data_partitions(cluster))
    expect(application and count == len(before) + len(application) + 1, f"{len(before)} partitions are now {count}")
    print(f"{len(before)} partitions have become {count}", flush=True)


def expect_spread(cluster):
    replicas = {each["id"]: each["replicas"] for each in data_partitions(cluster)}
    expect(all(len(nodes) == 3 for nodes in replicas.values()), f"the replicas are {replicas}")
    counts = {node: sum(str(node) in nodes for nodes in replicas.values()) for node in FOUNDERS + NEWCOMERS}
    expect(all(counts.values()), f"the nodes hold these numbers of replicas: {counts}")
    print(f"replicas by node: {counts}", flush=True)


def listed(cluster, port, path, users):
    """Returns the sorted IDs in the users' lists."""
    ids = []
    for user in users:
        query = "?limit=1000"
        while query:
            status, body = cluster.ask(port, "GET", path + query, headers=user)
            expect(status == 200, f"{path} returned {status}: {body!r}")
            page = json.loads(body)
            ids += [item["id"] for item in page["items"]]
            query = page["nextCursor"] and f"?limit=1000&cursor={page['nextCursor']}"
    return sorted(ids)


def expect_all_data(cluster, load):
    tickets = [ticket for sold in load.tickets.values() for ticket in sold]
    for node, port in cluster.ports.items():
        for name, acknowledged in (("donations", load.gifts), ("tickets", tickets)):
            found = listed(cluster, port, f"/v1/users/me/{name}", load.users)
            difference = sorted(set(found) ^ set(acknowledged))[:10]
            expect(found == sorted(acknowledged), f"node {node} lists {len(found)} {name}, and differs in {difference}")
        for key in KEYS:
            response = cluster.ask(port, "GET", f"/v1/kv/{key}", headers=admin(cluster))
            expect(response == (200, key.encode()), f"node {node} returns {response} for {key}")
    cluster.must("galactl verify")
    print("every node lists each acknowledged donation, ticket and key", flush=True)


def trial(cluster, options, _):
    oldest, *later = [path.resolve() for path in options.old]
    cluster.configure_three(oldest, store={"partitions": options.partitions})
    cluster.releases = dict.fromkeys(FOUNDERS, oldest)
    cluster.start(*FOUNDERS, options=["--bootstrap"])
    write_keys(cluster)
    load = Load(cluster, sells_tickets=False)
    take_load(cluster, load, options.count)
    for programs in [*later, cluster.programs]:
        with load.step(f"all nodes are upgraded to {programs}, and finalized"):
            upgrade(cluster, programs)
        take_load(cluster, load, options.count)
    with load.step("three nodes grow into five"):
        for node in NEWCOMERS:
            cluster.join(node)
        await_calm(cluster)
    expect_spread(cluster)
    with load.step("the old partitions are split"):
        split_old_partitions(cluster)
    with load.step("a replica is moved by order"):
        move_by_order(cluster)
    expect_spread(cluster)
    load.finish()
    expect_all_data(cluster, load)


def add_options(parser):
    parser.add_argument(
        "--old",
        type=pathlib.Path,
        nargs="+",
        required=True,
        help="directories with gala and galactl of older releases, oldest first",
    )
    parser.add_argument("--count", type=int, default=150, help="donations, and tickets, that each release takes")
    parser.add_argument("--partitions", type=int, default=8, help="number of partitions at the start")


if __name__ == "__main__":
    main(__doc__, trial, add_options)
