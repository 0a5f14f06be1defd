"""Dispatches 100 requests to 40 associates on a real three-node cluster, while each node is killed in turn.

First, on a healthy cluster, all associates decline a request one after the other. That checks the order in which they
are asked, and measures the time from a decline until the next associate's feed has the offer.

Then associates accept, decline, let offers expire, go offline and cancel orders, and requesters cancel or pay. Calls
go to any node, and are retried with the same idempotency key. The trial checks that:

  - nobody, and no request, has two offers or orders at a time;
  - each request ends as its requester was told: with one closed order, cancelled, or without an associate;
  - at least half of the requests are served;
  - each order releases its associate once;
  - invoice numbers have no gaps;
  - `galactl verify` finds no violation, after each restart and at the end.
"""

import collections
import concurrent.futures
import itertools
import statistics
import threading
import time

from Dispatch.parties import Associate, Manager, Requester, seconds
from harness import Cluster, say

REQUESTERS = 20
OFFER_SECONDS = 5
SEARCH_SECONDS = 30
# An order's events that end it or its work. Only these release the associate.
RELEASES = {"cancelled", "request-cancelled", "paid"}


def measure(manager, requester, associates):
    service, samples = manager.service(), []
    for _ in range(3):
        for associate in associates:
            associate.report()
        path = requester.request(service)
        offer = associates[0].call("GET", "/v1/associates/me")["offer"]
        assert offer, "the nearest associate got no offer"
        for associate, following in itertools.pairwise(associates):
            with following.feed() as states:
                start = time.monotonic()
                associate.call("POST", f"/v1/offers/{offer['id']}/decline")
                offer = next(state["offer"] for state in states if state["offer"])
                samples.append(1_000 * (time.monotonic() - start))
        requester.call("POST", f"{path}/cancel")
    median, high = statistics.median(samples), statistics.quantiles(samples, n=20)[-1]
    say(f"{len(samples)} declines to next offers: median {median:.0f}, p95 {high:.0f}, max {max(samples):.0f} ms")
    assert high < 1_000, "the next offer must follow a decline within a second"


def kill_each(cluster):
    for node in cluster:
        time.sleep(5)
        node.kill()
        say(f"node {node.id} was killed")
        time.sleep(4)
        node.start()
        say(f"node {node.id} is back")
        cluster.galactl("verify")


def dispatch(cluster, manager, requesters, associates, options):
    service = manager.service(offerSeconds=OFFER_SECONDS, searchSeconds=SEARCH_SECONDS)
    codes, is_over = {}, threading.Event()
    with concurrent.futures.ThreadPoolExecutor(len(associates) + options.requests + 1) as pool:
        others = [pool.submit(associate.run, codes, is_over) for associate in associates]
        killer = pool.submit(kill_each, cluster)
        runs = [
            pool.submit(requester.run, service, options.seconds * number / options.requests, codes)
            for number, requester in zip(range(options.requests), itertools.cycle(requesters))
        ]
        try:
            concurrent.futures.wait([*runs, killer])
        finally:
            is_over.set()
        for future in [*others, killer]:
            future.result()
        say(f"associates chose to {dict(sum((associate.did for associate in associates), collections.Counter()))}")
        return [run.result() for run in runs]


def expect_disjoint(spans, owner):
    for (_, end, earlier), (start, _, later) in itertools.pairwise(sorted(spans)):
        assert end <= start, f"{owner} had {earlier} and {later} at the same time"


def judge_requests(manager, ends, orders):
    for told, closed in ends:
        request = manager.call("GET", f"/v1/dispatch/requests/{told['id']}")
        same = all(request[name] == told[name] for name in ("status", "orderId", "offers"))
        assert same, f"a requester was told {told}, but the request is {request}"
        own = [order for order in orders.values() if order["requestId"] == request["id"]]
        spans = [(seconds(order["acceptedAt"]), seconds(order["releasedAt"]), order["id"]) for order in own]
        expect_disjoint(spans, f"request {request['id']}")
        assert len({order["associate"]["userId"] for order in own}) == len(own), f"somebody was asked again: {own}"
        completed = [order["id"] for order in own if order["outcome"] == "completed"]
        assert completed == ([closed["id"]] if closed else []), f"request {request} has the orders {own}"
        if closed:
            assert orders[closed["id"]]["releasedAt"] == closed["releasedAt"], f"the release of {closed} has moved"
    say(f"requests ended as {dict(collections.Counter(told['status'] for told, _ in ends))}")
    # About a quarter are cancelled, or need a skill that nobody has.
    assert sum(closed is not None for _, closed in ends) >= len(ends) / 2, "fewer than half of the requests were served"


def judge_associates(manager, associates, orders):
    offer_count = 0
    for associate in associates:
        me = associate.call("GET", "/v1/associates/me")
        assert not me["offer"] and not me["order"], f"{associate.name} is still busy: {me}"
        offers = associate.call("GET", "/v1/users/me/export")["dispatchOffers"]
        accepted = {offer["orderId"] for offer in offers if offer["orderId"]}
        own = {order["id"] for order in orders.values() if order["associate"]["userId"] == associate.id}
        assert accepted == own == associate.accepted, f"{associate.name} accepted {associate.accepted}, and has {own}"
        spans = []
        for offer in offers:
            start = seconds(offer["createdAt"])
            # The end of a declined or withdrawn offer is not recorded.
            end = start + OFFER_SECONDS - 0.001 if offer["status"] == "expired" else start
            if offer["orderId"]:
                end = seconds(orders[offer["orderId"]]["releasedAt"])
            spans.append((start, end, f"offer {offer['id']}"))
        expect_disjoint(spans, associate.name)
        offer_count += len(offers)
    counted = sum(request["offers"] for request in manager.items("/v1/dispatch/requests"))
    assert counted == offer_count, f"requests count {counted} offers, and associates have {offer_count}"
    say(f"{offer_count} offers and {len(orders)} orders: nobody had two at a time")


def judge(cluster, manager, associates, ends):
    orders = {order["id"]: order for order in manager.items(f"{manager.path}/orders")}
    for order in orders.values():
        assert order["status"] in ("closed", "cancelled") and order["releasedAt"], f"an order has not ended: {order}"
        events = [entry["event"] for entry in manager.items(f"/v1/orders/{order['id']}/history")]
        assert sum(event in RELEASES for event in events) == 1, f"order {order['id']} has the history {events}"
    judge_requests(manager, ends, orders)
    judge_associates(manager, associates, orders)
    invoices = manager.items(f"{manager.path}/invoices")
    numbers = sorted(int(invoice["number"].split("-")[1]) for invoice in invoices)
    assert numbers == list(range(1, len(numbers) + 1)), f"invoice numbers have a gap or repeat: {numbers}"
    closed = sorted(order["id"] for order in orders.values() if order["status"] == "closed")
    assert closed and closed == sorted(each["orderId"] for each in invoices), "closed orders and invoices differ"
    say(f"{len(numbers)} invoices, numbered without gaps")
    cluster.galactl("verify")


def test_nobody_has_two_offers_or_orders_while_nodes_are_killed(own_host, options):
    cluster = Cluster(own_host).configure(certificates=True).bootstrap()
    manager = Manager(cluster)
    # Hashing passwords is slow on purpose.
    with concurrent.futures.ThreadPoolExecutor(3) as pool:
        associates = list(pool.map(lambda number: Associate(cluster, number, manager), range(options.associates)))
        requesters = list(pool.map(lambda number: Requester(cluster, number), range(REQUESTERS)))
    say(f"{len(associates)} associates and {len(requesters)} requesters have signed up")
    for associate in associates:
        associate.report()
        associate.shift(True)
    # Positions count on every node within two seconds.
    time.sleep(2)
    measure(manager, requesters[0], associates)
    ends = dispatch(cluster, manager, requesters, associates, options)
    judge(cluster, manager, associates, ends)
