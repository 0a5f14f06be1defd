"""Follows docs/operating/upgrade.md and then "Grow a cluster" of docs/operating/scaling.md, under load.

Three nodes of level 2 take donations, ticket sales and operator keys. They migrate their data, and grow into five. The
partitions that level 2 wrote are then split, a replica is moved, and every acknowledged donation, ticket and key is
read through every node.
"""

from harness import say, wait_for
from Nodes.load import Load
from Nodes.procedures import (
    await_calm,
    configure_three,
    data_partitions,
    join,
    move_by_order,
)
from Upgrade.steps import migrate, programs_of

FOUNDERS, NEWCOMERS = (1, 2, 3), (4, 5)
KEYS = [f"old-{number:02}" for number in range(40)]


def write_keys(cluster):
    for key in KEYS:
        cluster.operator.must(
            "PUT", f"/v1/kv/{key}", key.encode(), headers={"Content-Type": "application/octet-stream"}
        )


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
    old = programs_of(2, own_host, options)
    cluster = configure_three(own_host, {"store": {"partitions": options.partitions}}, old).bootstrap()
    write_keys(cluster)
    load = Load(cluster)
    load.await_more(options.count)
    with load.step("the data is migrated"), load.paused():
        migrate(cluster)
    load.await_more(options.count)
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
