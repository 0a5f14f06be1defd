"""A dead holder loses its lease although the nodes keep restarting, and a live one notices that its lock is gone."""

import itertools
import json
import time

import pytest
from harness import Cluster, faketime, say, wait_for

from Namespaces.application import Application

TTL_SECONDS = 20
UPTIME_SECONDS = 4
# Half the TTL for the first restart, its margin and the grace. Each restart may add more, besides its outage.
MAX_SECONDS = TTL_SECONDS * (1 + 1 / 2 + 1 / 16) + 5
SECONDS_PER_RESTART = 2


@pytest.mark.parametrize("shifts", [["+0h"], ["+1h", "-1h"]], ids=["right-clocks", "wrong-clocks"])
@pytest.mark.parametrize("size", [1, 3])
def test_restarts_keep_no_lease_alive(own_host, size, shifts):
    cluster = Cluster(own_host, size=size).configure().bootstrap()
    app = Application.create(cluster, "shop")
    sent = time.monotonic()
    lease = app.lease(TTL_SECONDS)

    def has_ended():
        return app.ask("GET", f"/leases/{lease}").expect(200, 404).status == 404

    allowed, restarts = MAX_SECONDS, 0
    for node, shift in zip(itertools.cycle(cluster), itertools.cycle(shifts)):
        end = time.monotonic() + UPTIME_SECONDS
        while time.monotonic() < end and not has_ended():
            time.sleep(0.1)
        seconds = time.monotonic() - sent
        if has_ended():
            break
        assert seconds < allowed, f"the lease has outlasted {restarts} restarts"
        stopped = time.monotonic()
        node.prefix = faketime(own_host, shift)
        node.restart()
        allowed += time.monotonic() - stopped + SECONDS_PER_RESTART
        restarts += 1
    say(f"a lease of {TTL_SECONDS} s has ended after {seconds:.1f} s and {restarts} restarts")
    assert seconds >= TTL_SECONDS


def test_a_holder_that_may_not_read_notices_a_release(own_host):
    cluster = Cluster(own_host, size=1).configure().bootstrap()
    app = Application.create(cluster, "shop")
    key = {"name": "writer", "namespace": "shop", "scopes": ["write"]}
    secret = cluster.operator.must("POST", "/v1/api-keys", key)["secret"]
    with cluster.spawn(f"GALA_TOKEN={secret} exec galactl lock job -n shop --ttl 6 -- sleep 40") as holder:
        token = wait_for(lambda: app.ask("GET", "/locks/job").json.get("token"), "the lock to be taken")
        time.sleep(3)
        assert holder.poll() is None
        app.must("DELETE", f"/locks/job?token={token}")
        assert holder.wait(6) == 76


def test_the_last_node_stops_without_waiting_for_leaders(own_host):
    cluster = Cluster(own_host).configure().bootstrap()
    Application.create(cluster, "shop").lease(TTL_SECONDS)
    for node in (cluster[1], cluster[2]):
        node.stop()
    # Its background work now waits for a leader.
    time.sleep(2)
    began = time.monotonic()
    cluster[3].stop()
    say(f"the last node has stopped after {time.monotonic() - began:.1f} s")
    lines = [json.loads(line)["message"] for line in cluster[3].log.read_text().splitlines()]
    assert lines[-1] == "The node shut down cleanly."
