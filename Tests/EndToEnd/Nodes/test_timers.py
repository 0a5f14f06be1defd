"""Checks that timers fire within seconds after an outage of two hours.

Nodes whose clocks are two hours behind store the timers. They are killed and then start with the true clock, so the
processes under test run without libfaketime. That library breaks `Task.sleep` unless `harness.faketime` loads it.
"""

import datetime
import time

import pytest
from harness import Client, Cluster, eventually, faketime

EVENTS = 3
# Overdue jobs wait five seconds after a start, in case one of them has caused a crash. The rest is for busy machines.
TIMEOUT_SECONDS = 30


def hold_a_place(user, number):
    """Returns the id of a new event, one of whose places is held for five minutes."""
    event = user.must("POST", "/v1/events", {"name": "A run", "currency": "USD", "capacity": 1}, key=f"event-{number}")
    path = f"/v1/events/{event['id']}/ticket-types"
    ticket_type = user.must("POST", path, {"name": "Runner", "price": 1_000}, key=f"type-{number}")
    items = [{"ticketTypeId": ticket_type["id"], "quantity": 1}]
    body = {"eventId": event["id"], "items": items, "holdSeconds": 300}
    reservation = user.must("POST", "/v1/reservations", body, key=f"reservation-{number}")
    expiry = datetime.datetime.fromisoformat(reservation["expiresAt"]).timestamp()
    assert time.time() - expiry > 6_000, "the stored timer is not overdue by the true clock"
    return event["id"]


@pytest.mark.parametrize("size", [1, 3])
def test_overdue_timers_fire_after_a_restart(own_host, size):
    cluster = Cluster(own_host, size=size).configure()
    for node in cluster:
        node.prefix = faketime(own_host, "-2h")
    guest = Client(cluster.bootstrap())
    user = guest.sign_up("ada")
    events = [hold_a_place(user, number) for number in range(EVENTS)]

    def held():
        return sum(guest.must("GET", f"/v1/events/{event}/availability")["capacity"]["held"] for event in events)

    assert held() == EVENTS
    cluster.kill()
    for node in cluster:
        node.prefix = []
    cluster.start()
    eventually(lambda: held() == 0, "the expired holds are released", TIMEOUT_SECONDS)
    cluster.run("galactl verify")
