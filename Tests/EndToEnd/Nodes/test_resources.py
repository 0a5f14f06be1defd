"""Checks a cluster's handling of wrong clocks and of full disks. Needs root, for tmpfs.

All nodes start once with clocks two years ahead. Then 300 MiB are written and deleted, the disks are filled, and two of
the three are left without a single byte.
"""

import datetime
import os
import time

import pytest
from harness import PASSWORD, Client, faketime, gift, manual, say, wait_for
from harness.supervisor import Supervisor
from Nodes.load import Load
from Nodes.procedures import (
    await_health,
    configure_three,
    follow,
    mount_tmpfs,
)

NODES = (1, 2, 3)
MEBIBYTE = 1 << 20
BINARY = {"Content-Type": "application/octet-stream"}


@pytest.fixture
def cluster(own_host):
    cluster = configure_three(own_host, {"store": {"retentionSeconds": 30}})
    cluster.supervisor = Supervisor(cluster)
    return cluster


def start(cluster):
    """Returns the load that has written some data."""
    load = Load(cluster.bootstrap())
    time.sleep(1)
    load.finish()
    return load


def start_on_small_disks(cluster):
    assert all(mount_tmpfs(node, 2500) for node in cluster), "mounting a tmpfs needs root"
    start(cluster)


def restart(cluster, days):
    for node in cluster:
        node.stop()
        node.prefix = faketime(cluster.host, f"+{days}d") if days else []
    cluster.start()
    cluster.sign_in_operator()


def test_cluster_time_follows_a_jump_of_all_clocks_only_after_confirmation(cluster):
    cause = start(cluster).cause

    def give(key):
        user = Client(cluster).sign_in("user0")
        return user.call("GET", "/v1/donations/" + user.must("POST", "/v1/donations", gift(cause, 1), key=key)["id"])

    def days_ahead(record):
        created = datetime.datetime.fromisoformat(record["createdAt"])
        return round((created.timestamp() - time.time()) / 86_400)

    first = give("before the jump")
    restart(cluster, days=730)
    wait_for(
        lambda: "galactl clock confirm" in cluster.run("galactl doctor", code=None).stdout,
        "doctor to notice the clocks",
    )
    cluster.run("galactl doctor", code=1)
    assert "gala_clock_unconfirmed 1" in cluster[1].metrics(), "the metric is not 1"
    today = datetime.datetime.now(datetime.UTC).date()
    cluster.run(manual("Clocks", {"2027-01-04": today})[0], code=1, words="another date")
    assert give("before the jump")["id"] == first["id"], "a repeated request has donated again"
    user = Client(cluster).sign_in("user0")
    refusal = user.send("POST", "/v1/donations", gift(cause, 1), key="during the jump").expect(503)
    assert refusal.json["code"] == "date-unconfirmed", "a payment does not wait for the date"
    case = user.must("POST", "/v1/support/cases", {"subject": "My gift", "text": "Why does it wait?"}, key="case")
    assert days_ahead(case) == 0, "cluster time has followed the clocks"
    restart(cluster, days=0)
    await_health(cluster)
    assert days_ahead(give("after the jump")) == 0, "cluster time has stayed ahead"
    say("clocks two years ahead: doctor fails, and cluster time and idempotency keys are unaffected")

    restart(cluster, days=3)
    wait_for(
        lambda: "galactl clock confirm" in cluster.run("galactl doctor", code=None).stdout,
        "doctor to notice the clocks",
    )
    follow(cluster, manual("Clocks", {"2027-01-04": today + datetime.timedelta(days=3)}))
    await_health(cluster)
    assert days_ahead(give("after the confirmation")) == 3, "cluster time has not followed the confirmation"
    say("three days off: cluster time follows after the confirmation")


def space(cluster, node):
    """Returns the used and the free MiB."""
    figures = os.statvfs(cluster[node].data)
    return tuple(
        blocks * figures.f_frsize // MEBIBYTE for blocks in (figures.f_blocks - figures.f_bfree, figures.f_bavail)
    )


def operate(cluster, method, key, body=None, node=1):
    return cluster.operator.send(method, f"/v1/kv/{key}", body, headers=BINARY, node=node)


def write(cluster, keys):
    for key in keys:
        wait_for(lambda key=key: operate(cluster, "PUT", key, os.urandom(MEBIBYTE // 2)).status < 300, "a write", 20)


def delete(cluster, keys):
    for key in keys:
        cluster.operator.ask("DELETE", f"/v1/kv/{key}").expect(200, 204, 404)


def test_deleted_data_frees_its_space(cluster):
    start_on_small_disks(cluster)
    before, keys = space(cluster, 1)[0], [f"big{number}" for number in range(600)]
    write(cluster, keys)
    written, began = space(cluster, 1)[0], time.monotonic()
    delete(cluster, keys)
    wait_for(lambda: all(space(cluster, node)[0] < before + 130 for node in NODES), "the space to return", 400)
    say(
        f"300 MiB written and deleted: a node uses {before}, {written} and, {time.monotonic() - began:.0f} s later, "
        f"{space(cluster, 1)[0]} MiB"
    )


def leave_free(cluster, node, mebibytes):
    with open(cluster[node].data / "ballast", "ab", buffering=0) as ballast:
        try:
            while not mebibytes or space(cluster, node)[1] > mebibytes:
                ballast.write(bytes(MEBIBYTE))
        except OSError:
            pass


def test_full_disks_refuse_writes_and_allow_deletes(cluster):
    start_on_small_disks(cluster)
    keys = [f"kept{number}" for number in range(20)]
    write(cluster, keys)
    options = "--name Treasurer --email treasurer@example.org"
    (cluster.directory / "password").write_text(PASSWORD)
    cluster.run(f"galactl user create-admin treasurer {options} < password")
    for node in NODES:
        leave_free(cluster, node, 240)
    wait_for(lambda: b"disk-full" in operate(cluster, "PUT", "small", b"1").content, "writes to be refused")
    Client(cluster).send("POST", "/v1/sessions", {"username": "treasurer", "password": PASSWORD}).expect(201)
    statuses = {operate(cluster, "DELETE", key).status for key in keys}
    assert statuses <= {200, 204}, f"deletes on a full cluster returned {statuses}"
    say("full disks: writes are refused; deletes and an admin's login succeed")

    (cluster[1].data / "ballast").unlink()
    for node in (2, 3):
        leave_free(cluster, node, 0)
    time.sleep(4)
    slowest = 0
    for node in NODES:
        began = time.monotonic()
        response = operate(cluster, "PUT", "small", b"1", node).expect(503)
        slowest = max(slowest, time.monotonic() - began)
        assert "disk-full" in response.text and slowest < 1, f"node {node}, {slowest:.1f} s: {response}"
    say(f"two disks at 0 bytes: 503 disk-full from every node, within {slowest * 1000:.0f} ms")
    for node in (2, 3):
        (cluster[node].data / "ballast").unlink()
    write(cluster, ["again"])
    await_health(cluster)
    cluster.run("galactl verify")
