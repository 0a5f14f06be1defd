"""Pays many orders of one seller at the same moment, through three nodes. All compete for the next invoice number."""

import concurrent.futures
import time

from Dispatch.parties import Associate, Manager, Requester
from harness import Cluster, say, wait_for

ASSOCIATES = 5
REQUESTERS = 4
ORDERS_EACH = 25


def next_offer(associates):
    for associate in associates:
        associate.report()
        if offer := associate.call("GET", "/v1/associates/me")["offer"]:
            return associate, offer
    return None


def work(associates, requesters):
    """Serves the next request, and returns its requester and the path of its unpaid order."""
    associate, offer = wait_for(lambda: next_offer(associates), "an offer", interval=0.05)
    order = associate.call("POST", f"/v1/offers/{offer['id']}/accept")
    requester = next(each for each in requesters if each.id == order["requester"]["userId"])
    path = f"/v1/orders/{order['id']}"
    for step in ("arrive", "start"):
        associate.call("POST", f"{path}/{step}", {"code": requester.call("GET", path)["code"]})
    associate.call("POST", f"{path}/stop")
    return requester, path


def pay(requester, path):
    response = requester.ask("POST", f"{path}/payment", {"source": {"type": "wallet"}})
    assert response.expect().json["status"] == "closed"
    return response.failures


def test_a_burst_of_payments_needs_no_retry(own_host):
    cluster = Cluster(own_host).configure(certificates=True).bootstrap()
    manager = Manager(cluster)
    service = manager.service(paymentSeconds=0, searchSeconds=600)
    requesters = [Requester(cluster, number) for number in range(REQUESTERS)] * ORDERS_EACH
    associates = [Associate(cluster, number, manager) for number in range(ASSOCIATES)]
    for requester in requesters:
        requester.request(service)
    for associate in associates:
        associate.report()
        associate.shift(True)
    payers, paths = zip(*(work(associates, requesters) for _ in requesters), strict=True)

    start = time.monotonic()
    with concurrent.futures.ThreadPoolExecutor(len(paths)) as pool:
        failures = [failure for found in pool.map(pay, payers, paths) for failure in found]
    say(f"{len(paths)} payments took {time.monotonic() - start:.1f} s, with {len(failures)} retries")
    assert not failures, failures[0]
    numbers = [int(invoice["number"].split("-")[1]) for invoice in manager.items(f"{manager.path}/invoices")]
    assert sorted(numbers) == list(range(1, len(paths) + 1))
