"""Follows docs/operating/upgrade.md and then "Grow a cluster" of docs/operating/scaling.md, under load.

Three nodes of an older release take donations, ticket sales and operator keys. They are upgraded to each later release
in turn, and grow into five. The partitions that the oldest release wrote are then split, a replica is moved, and every
acknowledged donation, ticket and key is read through every node. Tickets are sold from feature level 2 on.
"""

import json

from harness import say, wait_for
from Nodes.load import Load
from Nodes.procedures import (
    await_calm,
    configure_three,
    data_partitions,
    join,
    move_by_order,
    view,
)

FOUNDERS, NEWCOMERS = (1, 2, 3), (4, 5)
KEYS = [f"old-{number:02}" for number in range(40)]
TICKETS_LEVEL = 2


def level(cluster):
    """The first release predates levels, and reports none."""
    return view(cluster).get("level", 1)


def write_keys(cluster):
    for key in KEYS:
        cluster.operator.must(
            "PUT", f"/v1/kv/{key}", key.encode(), headers={"Content-Type": "application/octet-stream"}
        )


def count_tickets(load):
    return sum(map(len, list(load.tickets.values())))


def take_load(cluster, load, count):
    """Waits until the running release has written its share of the data."""
    current = level(cluster)
    load.sells_tickets = current >= TICKETS_LEVEL
    gifts, tickets = len(load.gifts) + count, count_tickets(load) + count * load.sells_tickets
    wait_for(lambda: load.errors or len(load.gifts) >= gifts and count_tickets(load) >= tickets, "donations and sales")
    assert not load.errors, str(load.errors)
    say(f"at feature level {current}: {len(load.gifts)} donations and {count_tickets(load)} tickets")


def can_finalize(cluster, programs):
    status = cluster.galactl("upgrade", "status", "--output", "json", programs=programs)
    available = json.loads(status.stdout).get("upgrade")
    return available and not available["obstacles"]


def upgrade(cluster, programs):
    before = level(cluster)
    for node in FOUNDERS:
        cluster[node].restart(programs)
    wait_for(lambda: can_finalize(cluster, programs), "a newer level")
    cluster.galactl("upgrade", "finalize", programs=programs)
    wait_for(lambda: level(cluster) > before, "the new level")


def holder(cluster, key):
    """Returns the partition of a key in hexadecimal."""
    return next(each for each in data_partitions(cluster) if each["keys"]["lower"] <= key < each["keys"]["upper"])


def split(cluster, partition, options=""):
    def is_split():
        result = cluster.run(f"galactl partition split {partition['id']} {options}", code=None)
        # The cluster evens out its nodes after a split, and refuses to split a partition that is moving.
        assert result.code == 0 or "Try again" in result.stderr, f"the split failed: {result.stderr}"
        return result.code == 0

    wait_for(is_split, f"the split of partition {partition['id']}")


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
    assert application and count == len(before) + len(application) + 1, f"{len(before)} partitions are now {count}"
    say(f"{len(before)} partitions have become {count}")


def expect_spread(cluster):
    replicas = {each["id"]: each["replicas"] for each in data_partitions(cluster)}
    assert all(len(nodes) == 3 for nodes in replicas.values()), f"the replicas are {replicas}"
    counts = {node: sum(str(node) in nodes for nodes in replicas.values()) for node in FOUNDERS + NEWCOMERS}
    assert all(counts.values()), f"the nodes hold these numbers of replicas: {counts}"
    say(f"replicas by node: {counts}")


def listed(node, path, users):
    """Returns the sorted IDs in the users' lists."""
    ids = []
    for user in users:
        query = "?limit=1000"
        while query:
            page = user.call("GET", path + query, node=node)
            ids += [item["id"] for item in page["items"]]
            query = page["nextCursor"] and f"?limit=1000&cursor={page['nextCursor']}"
    return sorted(ids)


def expect_all_data(cluster, load):
    tickets = [ticket for sold in load.tickets.values() for ticket in sold]
    for node in cluster.serving():
        for name, acknowledged in (("donations", load.gifts), ("tickets", tickets)):
            found = listed(node, f"/v1/users/me/{name}", load.users)
            difference = sorted(set(found) ^ set(acknowledged))[:10]
            assert found == sorted(acknowledged), f"node {node} lists {len(found)} {name}, and differs in {difference}"
        for key in KEYS:
            assert cluster.operator.send("GET", f"/v1/kv/{key}", node=node).expect(200).text == key
    cluster.run("galactl verify")
    say("every node lists each acknowledged donation, ticket and key")


def test_an_upgraded_cluster_grows_and_splits_its_old_partitions(own_host, options):
    cluster = configure_three(own_host, {"store": {"partitions": options.partitions}}, options.old).bootstrap()
    write_keys(cluster)
    load = Load(cluster, sells_tickets=False)
    take_load(cluster, load, options.count)
    for programs in [*options.via, options.programs]:
        with load.step(f"all nodes are upgraded to {programs}, and finalized"):
            upgrade(cluster, programs)
        take_load(cluster, load, options.count)
    with load.step("three nodes grow into five"):
        for node in NEWCOMERS:
            join(cluster, node)
        await_calm(cluster)
    expect_spread(cluster)
    with load.step("the old partitions are split"):
        split_old_partitions(cluster)
    with load.step("a replica is moved by order"):
        move_by_order(cluster)
    expect_spread(cluster)
    load.finish()
    expect_all_data(cluster, load)
