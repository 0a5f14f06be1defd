#!/usr/bin/env python3
"""Checks a cluster's handling of wrong clocks and of full disks. Needs root, for tmpfs, and libfaketime.

All nodes start once with clocks two years ahead. Then 300 MiB are written and deleted, the disks are filled, and two of
the three are left without a single byte.
"""

import datetime
import json
import os
import pathlib
import subprocess
import time

from harness import PASSWORD, Load, expect, main, manual, wait_for

NODES = (1, 2, 3)
MEBIBYTE = 1 << 20


def restart(cluster, days):
    library = next(pathlib.Path("/usr/lib").glob("*/faketime/libfaketimeMT.so.1"))
    faked = {"LD_PRELOAD": str(library), "FAKETIME": f"+{days}d", "FAKETIME_DONT_FAKE_MONOTONIC": "1"}
    for node in NODES:
        cluster.stop(node)
    cluster.environments = dict.fromkeys(NODES, faked if days else {})
    cluster.start(*NODES)
    credentials = json.loads((cluster.root / "admin.json").read_text())
    login = {name: credentials[name] for name in ("username", "password")}
    cluster.token = cluster.post("/v1/sessions", login)[0]["accessToken"]


def check_clocks(cluster, load):
    def give(key):
        login = {"username": "user0", "password": PASSWORD}
        headers = {"Authorization": f"Bearer {cluster.post('/v1/sessions', login)[0]['accessToken']}"}
        gift = {"allocations": [{"eventId": load.cause, "amount": 1}], "currency": "USD", "source": {"type": "wallet"}}
        path = "/v1/donations/" + cluster.post("/v1/donations", gift, {**headers, "Idempotency-Key": key})[0]["id"]
        return json.loads(cluster.ask(cluster.ports[1], "GET", path, headers=headers)[1])

    def days_ahead(gift):
        created = datetime.datetime.fromisoformat(gift["createdAt"].replace("Z", "+00:00"))
        return round((created.timestamp() - time.time()) / 86_400)

    first = give("before the jump")
    restart(cluster, days=730)
    wait_for("doctor to notice the clocks", lambda: "galactl clock confirm" in cluster.run("galactl doctor").stdout)
    cluster.must("galactl doctor", code=1)
    expect(b"gala_clock_unconfirmed 1" in cluster.ask(cluster.ports[1], "GET", "/metrics")[1], "the metric is not 1")
    today = datetime.datetime.now(datetime.UTC).date()
    cluster.must(manual("Clocks", {"2027-01-04": today})[0], code=1, words="another date")
    expect(give("before the jump")["id"] == first["id"], "a repeated request has donated again")
    expect(days_ahead(give("during the jump")) == 0, "cluster time has followed the clocks")
    restart(cluster, days=0)
    cluster.await_health()
    expect(days_ahead(give("after the jump")) == 0, "cluster time has stayed ahead")
    print("clocks two years ahead: doctor fails, and cluster time and idempotency keys are unaffected", flush=True)

    restart(cluster, days=3)
    wait_for("doctor to notice the clocks", lambda: "galactl clock confirm" in cluster.run("galactl doctor").stdout)
    cluster.follow(manual("Clocks", {"2027-01-04": today + datetime.timedelta(days=3)}))
    cluster.await_health()
    expect(days_ahead(give("after the confirmation")) == 3, "cluster time has not followed the confirmation")
    print("three days off: cluster time follows after the confirmation", flush=True)


def space(cluster, node):
    """Returns the used and the free MiB."""
    figures = os.statvfs(cluster.data(node))
    return tuple(
        blocks * figures.f_frsize // MEBIBYTE for blocks in (figures.f_blocks - figures.f_bfree, figures.f_bavail)
    )


def operate(cluster, method, key, body=None, node=1):
    headers = {"Authorization": f"Bearer {cluster.token}", "Content-Type": "application/octet-stream"}
    return cluster.ask(cluster.http_port(node), method, f"/v1/kv/{key}", body, headers)


def write(cluster, keys):
    for key in keys:
        wait_for("a write", lambda key=key: operate(cluster, "PUT", key, os.urandom(MEBIBYTE // 2))[0] < 300, 20)


def delete(cluster, keys):
    for key in keys:
        wait_for("a delete", lambda key=key: operate(cluster, "DELETE", key)[0] in (200, 204, 404))


def check_reclaiming(cluster):
    before, keys = space(cluster, 1)[0], [f"big{number}" for number in range(600)]
    write(cluster, keys)
    written, began = space(cluster, 1)[0], time.monotonic()
    delete(cluster, keys)
    wait_for("the space to return", lambda: all(space(cluster, node)[0] < before + 130 for node in NODES), 400)
    print(
        f"300 MiB written and deleted: a node uses {before}, {written} and, {time.monotonic() - began:.0f} s later, "
        f"{space(cluster, 1)[0]} MiB",
        flush=True,
    )


def leave_free(cluster, node, mebibytes):
    with open(cluster.data(node) / "ballast", "ab", buffering=0) as ballast:
        try:
            while not mebibytes or space(cluster, node)[1] > mebibytes:
                ballast.write(bytes(MEBIBYTE))
        except OSError:
            pass


def check_full_disks(cluster):
    keys = [f"kept{number}" for number in range(20)]
    write(cluster, keys)
    options = "--name Treasurer --email treasurer@example.org"
    (cluster.root / "password").write_text(PASSWORD)
    cluster.must(f"galactl user create-admin treasurer {options} < password")
    for node in NODES:
        leave_free(cluster, node, 240)
    wait_for("writes to be refused", lambda: b"disk-full" in operate(cluster, "PUT", "small", b"1")[1])
    login = cluster.ask(cluster.http_port(1), "POST", "/v1/sessions", {"username": "treasurer", "password": PASSWORD})
    expect(login[0] == 201, f"an admin cannot log in: {login}")
    statuses = {operate(cluster, "DELETE", key)[0] for key in keys}
    expect(statuses <= {200, 204}, f"deletes on a full cluster returned {statuses}")
    print("full disks: writes are refused; deletes and an admin's login succeed", flush=True)

    (cluster.data(1) / "ballast").unlink()
    for node in (2, 3):
        leave_free(cluster, node, 0)
    time.sleep(4)
    slowest = 0
    for node in NODES:
        began = time.monotonic()
        status, body = operate(cluster, "PUT", "small", b"1", node)
        slowest = max(slowest, time.monotonic() - began)
        expect(status == 503 and b"disk-full" in body and slowest < 1, f"node {node}, {slowest:.1f} s: {status} {body}")
    print(f"two disks at 0 bytes: 503 disk-full from every node, within {slowest * 1000:.0f} ms", flush=True)
    for node in (2, 3):
        (cluster.data(node) / "ballast").unlink()
    write(cluster, ["again"])
    cluster.await_health()
    cluster.must("galactl verify")


def trial(cluster, options, cleanup):
    cluster.configure_three(store={"retentionSeconds": 30})
    for node in NODES:
        subprocess.run(["mount", "-t", "tmpfs", "-o", "size=2500m", "none", cluster.data(node)], check=True)
        cleanup.callback(subprocess.run, ["umount", cluster.data(node)])
    cluster.start(*NODES, options=["--bootstrap"])
    load = Load(cluster)
    time.sleep(1)
    load.finish()
    checks = {
        "space": lambda: check_reclaiming(cluster),
        "full": lambda: check_full_disks(cluster),
        "clocks": lambda: check_clocks(cluster, load),
    }
    for name in options.only or checks:
        checks[name]()


def add_options(parser):
    parser.add_argument("--only", action="append", choices=["space", "full", "clocks"], help="run only this part")


if __name__ == "__main__":
    main(__doc__, trial, add_options)
