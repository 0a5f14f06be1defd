#!/usr/bin/env python3
"""Follows "Recover from the loss of a majority" of docs/OPERATIONS.md on real processes.

After donations and ticket sales, one node of three is stopped and misses a write. The other two are then lost. The
survivor starts without a majority, is killed during the recovery, completes it, and grows into three nodes again.
"""

import json
import threading
import time

from harness import Load, expect, main, manual, wait_for

HEADING = "Recover from the loss of a majority"
EXAMPLE_CODE = "5f0c21d7"


def work(cluster, seconds):
    load = Load(cluster)
    time.sleep(seconds)
    load.finish()
    cluster.must("galactl kv put kept before")
    # A job that is half replicated when the survivor stops would be half committed afterwards.
    time.sleep(5)
    return load


def lose_majority(cluster):
    cluster.stop(1)
    cluster.post("/v1/kv/transactions", {"writes": [{"key": "lost", "value": "eA=="}]}, authorization(cluster))
    cluster.must("galactl kv get lost", words="x")
    cluster.stop(2, kill=True)
    cluster.stop(3, kill=True)


def authorization(cluster):
    return {"Authorization": f"Bearer {cluster.token}"}


def start_survivor(cluster):
    """Starts node 1, which may not become ready, and signs in as the operator."""
    cluster.launch(1)
    port = cluster.ports[1] = cluster.http_port(1)

    def is_serving():
        expect(cluster.processes[1].poll() is None, f"the survivor has ended: {cluster.log(1)[-1500:]}")
        return cluster.ask(port, "GET", "/livez", timeout=2)[0] == 200

    wait_for("the survivor to serve HTTP", is_serving, 30)
    account = json.loads((cluster.root / "admin.json").read_text())
    status, body = cluster.ask(port, "POST", "/v1/sessions", {name: account[name] for name in ("username", "password")})
    expect(status == 201, f"the operator cannot sign in: {status} {body!r}")
    cluster.token = json.loads(body)["accessToken"]


def get_report(cluster, command):
    """Returns the report's code, after checking that no other request has changed it."""
    text = cluster.must(command, words="BEST SURVIVOR")
    print(text, flush=True)
    status, _ = cluster.ask(cluster.ports[1], "POST", "/v1/cluster/recovery", {"lost": [2, 3]})
    expect(status == 401, f"a request without a token returned {status}")
    cluster.must("galactl partition recover --lost 2", code=1, words="Node 3 does not respond")
    cluster.must(f"{command} --confirm wrong", code=1, words="not that of the present report")
    report = json.loads(cluster.must(f"{command} --output json"))
    expect(report["state"] == "planned" and f"--confirm {report['code']}" in text, f"the report changed: {report}")
    expect({partition["node"] for partition in report["partitions"]} == {"1"}, f"wrong survivors: {report}")
    return report["code"]


def crash_during_recovery(cluster, code):
    """The recovery takes about a second, most of it for the election. It must continue wherever the kill falls."""
    body = {"lost": [2, 3], "confirm": code}
    arguments = (cluster.ports[1], "POST", "/v1/cluster/recovery", body, authorization(cluster))
    request = threading.Thread(target=cluster.ask, args=arguments)
    request.start()
    time.sleep(0.4)
    cluster.stop(1, kill=True)
    request.join()
    start_survivor(cluster)


def check_survivor(cluster, load):
    cluster.must("galactl kv get kept", words="before")
    cluster.must("galactl kv get lost", code=1)
    expect_effects(cluster, "hold")
    newest = max(map(int, load.gifts))
    load.give(load.organizer)
    expect(int(load.gifts[-1]) > newest, f"the id {load.gifts[-1]} is not above {newest}")
    cluster.launch(2)
    cluster.expect_exit(2, 2, "is gone")


def expect_effects(cluster, mode):
    status, body = cluster.ask(cluster.ports[1], "GET", "/v1/config/effects", headers=authorization(cluster))
    expect(status == 200 and json.loads(body)["value"] == mode, f"effects should be {mode}: {status} {body!r}")


def trial(cluster, options, _):
    report, confirm, verify, release = manual(HEADING)
    cluster.configure_three()
    cluster.start(1, 2, 3, options=["--bootstrap"])
    load = work(cluster, options.seconds)
    cluster.must(report, code=1, words="is running")
    lose_majority(cluster)
    start_survivor(cluster)
    code = get_report(cluster, report)
    crash_during_recovery(cluster, code)
    confirm, began = confirm.replace(EXAMPLE_CODE, code), time.monotonic()
    cluster.must(confirm, words="recovered")
    print(f"the interrupted recovery was completed in {time.monotonic() - began:.1f} s", flush=True)
    cluster.stop(1)
    cluster.start(1)
    check_survivor(cluster, load)
    cluster.join(4)
    cluster.join(5)
    cluster.must(verify)
    cluster.must(release)
    # A late repetition must not hold the effects again.
    cluster.must(confirm, words="recovered")
    expect_effects(cluster, "run")
    cluster.await_health()
    load.finish()
    cluster.stop(1, kill=True)
    load.give(load.organizer)
    print("the two new nodes serve without the survivor")


def add_options(parser):
    parser.add_argument("--seconds", type=int, default=5, help="duration of the load before the loss")


if __name__ == "__main__":
    main(__doc__, trial, add_options)
