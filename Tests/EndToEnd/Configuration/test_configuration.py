"""Changes settings on a real three-node cluster, and measures how long it takes until every node applies them.

A node counts as having applied a change when its responses show the new rate limit, which differs from the one in its
file. The trial also kills each node in turn, restarts one and all of them, and uses every `galactl config` command.
"""

import itertools
import json
import random
import re
import statistics
import time

import pytest
from harness import (
    Failed,
    say,
)

LIMIT = "http.userRequestsPerSecond"
BOUND_SECONDS = 2
NODES = (1, 2, 3)
QUOTAS = itertools.count(10_001)


@pytest.fixture(scope="session")
def settings():
    return {"store": {"partitions": 8}, "log": {"level": "notice"}}


def report(what, seconds):
    median = statistics.median(seconds)
    say(f"{what}: median {median:.2f} s, longest {max(seconds):.2f} s, of {len(seconds)}")


def get(cluster, node, path):
    return cluster.operator.send("GET", path, node=node)


def quota_of(cluster, node, path="/v1/cluster"):
    """Returns the rate limit with which a node serves a request, or None if it does not serve it."""
    response = get(cluster, node, path)
    return int(re.search(r"q=(\d+)", response.headers["RateLimit-Policy"])[1]) if response.status < 500 else None


def versions(cluster, node):
    return [each["configVersion"] for each in get(cluster, node, "/v1/cluster").json["nodes"]]


def put(cluster, name, value):
    """Returns the new version. A retry after an unknown outcome can be refused as stale, and then starts again."""
    while True:
        tag = cluster.operator.ask("GET", f"/v1/config/{name}").headers["ETag"]
        response = cluster.operator.ask("PUT", f"/v1/config/{name}", {"value": value}, version=tag)
        if response.status != 412:
            return response.expect(200).json["version"]


def wait(since, what, holds):
    while not holds():
        assert time.monotonic() - since < 15, f"{what} did not happen within 15 seconds"
        time.sleep(0.01)
    return time.monotonic() - since


def change(cluster, nodes):
    """Returns the version, the quota, and the seconds from the response until `nodes` apply it."""
    quota = next(QUOTAS)
    version = put(cluster, LIMIT, quota)
    seconds = wait(time.monotonic(), f"version {version}", lambda: all(quota_of(cluster, n) == quota for n in nodes))
    assert seconds <= BOUND_SECONDS, f"version {version} took {seconds:.2f} s to apply"
    return version, quota, seconds


def config(cluster, *arguments, code=0):
    return cluster.galactl("config", *arguments, code=code).output


def first_quota(cluster, node):
    """Returns the rate limit of the first request that a starting node serves."""
    end = time.monotonic() + 60
    while time.monotonic() < end:
        try:
            quota = quota_of(cluster, node, "/v1/config/effects")
        except OSError:
            quota = None
        if quota:
            return quota
        time.sleep(0.002)
    raise Failed(f"node {node} does not serve")


def test_changes_apply_in_time(cluster, options):
    applied, shown = [], []
    for _ in range(options.changes):
        # Otherwise every change would come at the same point of the nodes' polling interval.
        time.sleep(random.random() / 2)
        version, _, seconds = change(cluster, NODES)
        applied.append(seconds)
        wanted = [version] * len(NODES)
        since = time.monotonic() - seconds
        shown.append(wait(since, "the reports", lambda w=wanted: all(versions(cluster, n) == w for n in NODES)))
    report("applied on all nodes", applied)
    report("shown for all nodes in every node's /v1/cluster", shown)


def test_a_restarted_node_serves_with_what_it_missed(cluster):
    applied = []
    for node in NODES:
        cluster[node].kill()
        _, quota, seconds = change(cluster, [other for other in NODES if other != node])
        applied.append(seconds)
        cluster[node].launch()
        first = first_quota(cluster, node)
        assert first == quota, f"node {node} served with the limit {first} after its restart, not {quota}"
        cluster[node].wait_until_ready()
    report("applied on the other nodes after one was killed", applied)


def test_values_survive_a_power_cut(cluster):
    _, quota, _ = change(cluster, NODES)
    cluster.kill()
    cluster[1].launch()
    cluster[1].wait_until_ready("/livez")
    assert get(cluster, 1, "/v1/cluster").status == 200, "a node without a quorum does not show the cluster"
    assert get(cluster, 1, "/v1/config").status == 503, "a node serves before it has read the configuration"
    for node in NODES[1:]:
        cluster[node].launch()
    firsts = [first_quota(cluster, node) for node in NODES]
    assert firsts == [quota] * len(NODES), f"after a restart of all nodes, they served with {firsts}, not {quota}"
    for node in cluster:
        node.wait_until_ready()


def test_the_log_level_changes(cluster):
    def is_logged(node):
        request = get(cluster, node, "/v1/kv/absent").headers["X-Request-Id"]
        time.sleep(0.3)
        return request in cluster[node].log.read_text()

    assert not any(is_logged(node) for node in NODES), "requests are logged at the level notice"
    config(cluster, "set", "log.level", "debug")
    time.sleep(BOUND_SECONDS)
    assert all(is_logged(node) for node in NODES), "requests are not logged at the level debug"
    assert re.search(r"notice\s+node", config(cluster, "unset", "log.level")), "the node's own level is not back"
    time.sleep(BOUND_SECONDS)
    assert not any(is_logged(node) for node in NODES), "requests are still logged"


def test_galactl_works_under_the_lowest_limit(cluster):
    hours = {"timeZone": "Europe/Berlin", "days": "MO-FR", "from": "08:00", "to": "18:00"}
    before = json.loads(config(cluster, "set", "support.hours", json.dumps(hours), "--output", "json"))[0]["version"]
    config(cluster, "set", LIMIT, "1", "--comment", "Too low")
    config(cluster, "set", "effects", "hold")
    config(cluster, "set", "support.visitorCases", "7")
    assert "from 1 to 1000000" in config(cluster, "set", LIMIT, "0", code=1), "the refusal does not give the rule"
    assert "not-dynamic" in config(cluster, "set", "http.listen", "127.0.0.1:1", code=1), "http.listen is not refused"
    assert "Too low" in config(cluster, "history", LIMIT), "the history lacks the comment"
    config(cluster, "rollback", str(before))
    values = {item["name"]: item["value"] for item in json.loads(config(cluster, "get", "--all", "--output", "json"))}
    assert values["support.hours"] == hours and values[LIMIT] > 1, f"the rollback left {values}"
    assert values["effects"] == "hold" and values["support.visitorCases"] == 200, f"the rollback left {values}"
    config(cluster, "set", "effects", "run")
    config(cluster, "rollback", "0")
    own = {1_000_000}
    wait(time.monotonic(), "the rollback", lambda: {quota_of(cluster, node, "/v1/config") for node in NODES} == own)
    cluster.galactl("verify")
