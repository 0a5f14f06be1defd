"""Checks that `galactl doctor` notices faults with which a cluster goes on working.

A running node's certificate comes close to its expiry, expires, and is renewed. A node listens at an address that its
peers do not know. There is no backup, and then there is one.
"""

import re
import time

import pytest
from harness import (
    Cluster,
    check,
    eventually,
    reserve_port,
)


@pytest.fixture(scope="module")
def cluster(host):
    cluster = Cluster(host).configure({"store": {"partitions": 2}}, certificates=True, defaults=None).bootstrap()
    eventually(lambda: has_stable_leaders(cluster), "the new cluster has balanced its leaders")
    eventually(lambda: passes(cluster), "doctor passes")
    return cluster


def has_stable_leaders(cluster):
    """During a transfer a partition has no leader, which doctor reports."""

    def leaders():
        return [partition.get("leader") for partition in cluster.operator.must("GET", "/v1/cluster")["partitions"]]

    before = leaders()
    time.sleep(5)
    return all(before) and leaders() == before


def passes(cluster):
    return cluster.galactl("doctor", code=None).code == 0


def marks(cluster, name, code=0):
    """Returns the marks of doctor's findings with this name."""
    return sorted(re.findall(rf"^(\S+) +\S+ +{name}:", cluster.galactl("doctor", code=code).output, re.MULTILINE))


def sign_again(cluster, node, days):
    def x509(options, given=None):
        command = f"openssl x509 -copy_extensions copyall {options}"
        return cluster.host.run(command, input=given, directory=cluster.security).stdout

    unsigned = x509(f"-x509toreq -in node-{node}.pem -key node-{node}.key")
    signed = x509(f"-req -CA ca.pem -CAkey ca.key -days {days}", unsigned)
    (cluster.security / f"node-{node}.pem").write_text(signed)


def test_an_expiring_certificate_warns_and_an_expired_one_fails(cluster):
    for days, code, expected in [(31, 0, ["ok"] * 3), (29, 0, ["ok", "ok", "warn"]), (-1, 1, ["!!", "ok", "ok"])]:
        sign_again(cluster, 2, days)
        assert marks(cluster, "node-certificate", code) == expected, f"with {days} days left"
    output = cluster.galactl("doctor", node=1, code=None).output
    check(re.search(r"^warn +node 2 .*not checked", output, re.MULTILINE), "a node that is left out is named", output)
    cluster.issue_certificate(cluster[2])
    eventually(lambda: passes(cluster), "after the renewal, doctor passes")


def test_a_missing_backup_warns(cluster):
    assert marks(cluster, "backup") == ["warn"]
    cluster.galactl("backup", "create", cluster.directory / "backup")
    assert marks(cluster, "backup") == ["warn"], "it is on the data's disk"
    cluster.galactl("backup", "create", cluster.host.second_disk() / "backup")
    assert marks(cluster, "backup") == ["ok"]


def test_an_unreachable_node_fails(cluster):
    def is_noticed():
        result = cluster.galactl("doctor", node=1, code=None)
        return (
            result.code == 1 and "node 1 cannot reach node 3" in result.output and "reported down" not in result.output
        )

    cluster[3].stop()
    cluster[3].launch("--node-listen", f"127.0.0.1:{reserve_port()}")
    # For a moment, a node that has just stopped looks the same.
    cluster[3].wait_until_ready("/livez")
    eventually(is_noticed, "through node 1, doctor fails for a node that is heard but cannot be reached")
    cluster[3].restart()
    eventually(lambda: passes(cluster), "at its old address, doctor passes")
