"""The users of a dispatch service, and their random behavior."""

import collections
import contextlib
import datetime
import itertools
import json
import random
import time

from harness import (
    Client,
    Failed,
)

PLACE = {"latitude": 47, "longitude": 8}
# Each of three failovers can move cluster time ahead of the wall clock, by the 3 s that the oracle has reserved.
MAX_CLOCK_LEAD = 9


def seconds(text):
    return datetime.datetime.fromisoformat(text).timestamp()


class User:
    """Sends requests to `node`, or else to any node, also a killed one."""

    def __init__(self, cluster, name, node=None):
        self.cluster, self.name, self.node = cluster, name, node
        self.client = Client(cluster).sign_up(name)
        self.id = self.client.id
        self.headers = {"Authorization": f"Bearer {self.client.token}"}
        self.random = random.Random(name)
        self.keys = itertools.count()

    def ask(self, method, path, body=None):
        key = f"k{next(self.keys)}" if method == "POST" else None
        nodes = [self.node] if self.node else self.cluster.nodes
        return self.client.ask(method, path, body, key=key, nodes=nodes, timeout=30 if self.node else 10)

    def call(self, method, path, body=None, races=False):
        """Returns the response's JSON. If `races`, another party may have been faster, and the result is then None."""
        response = self.ask(method, path, body)
        if races and response.status == 409 and response.json["code"] == "illegal-transition":
            return None
        return response.expect().json

    def items(self, path):
        page = self.call("GET", path + "?limit=1000")
        assert not page.get("nextCursor"), f"{path} has more than one page"
        return page["items"]


class Manager(User):
    def __init__(self, cluster):
        super().__init__(cluster, "manager")
        self.path = "/v1/organizations/" + self.call("POST", "/v1/organizations", {"name": "Helping Hands"})["id"]
        cluster.operator.must("POST", f"{self.path}/approve")

    def service(self, **members):
        zone = {"name": "City", **PLACE, "radiusMeters": 1_000}
        body = {"name": "Cheer", "currency": "USD", "zones": [zone], "baseFee": 1_000, "searchMeters": 100_000}
        return self.call("POST", f"{self.path}/services", {**body, "taxBasisPoints": 810, **members})["id"]


class Associate(User):
    def __init__(self, cluster, number, manager):
        super().__init__(cluster, f"associate-{number}")
        # Each is in a distance band of their own.
        self.point = {**PLACE, "latitude": round(47 + (125 + 250 * number) / 111_195, 6)}
        self.reported = 0
        self.accepted = set()
        self.did = collections.Counter()
        manager.call("PUT", f"{manager.path}/associates/{self.id}", {"skills": []})

    def report(self):
        if time.monotonic() - self.reported > 5:
            self.reported = time.monotonic()
            at = datetime.datetime.now(datetime.UTC).isoformat()
            self.call("PUT", "/v1/users/me/position", {**self.point, "accuracyMeters": 5, "at": at})

    def shift(self, online):
        self.call("PUT", "/v1/associates/me/shift", {"online": online})

    @contextlib.contextmanager
    def feed(self):
        """Yields the states in the associate's feed on some node, after the first."""
        node = self.random.choice(list(self.cluster))
        with node.events("/v1/associates/me/feed", self.headers, timeout=8) as events:
            states = (json.loads(event["data"]) for event in events)
            assert next(states)["offer"] is None, f"{self.name} was asked too early"
            try:
                yield states
            except TimeoutError:
                raise Failed(f"the feed of {self.name} showed no offer") from None

    def run(self, codes, is_over):
        ignored = None
        while not is_over.wait(0.4):
            self.report()
            me = self.call("GET", "/v1/associates/me")
            assert not (me["offer"] and me["order"]), f"{self.name} has an offer and an order: {me}"
            if me["order"]:
                self.work(me["order"], codes)
            elif not me["online"]:
                self.shift(True)
            elif me["offer"] and me["offer"]["id"] != ignored:
                ignored = me["offer"]["id"]
                self.answer(f"/v1/offers/{ignored}")

    def answer(self, offer):
        choice = self.random.choices(["accept", "decline", "expire", "go offline"], [10, 6, 2, 2])[0]
        self.did[choice] += 1
        if choice == "accept":
            if order := self.call("POST", f"{offer}/accept", races=True):
                self.accepted.add(order["id"])
                again = self.call("POST", f"{offer}/accept")
                assert again["id"] == order["id"], f"{offer} became the orders {order['id']} and {again['id']}"
        elif choice == "decline":
            self.call("POST", f"{offer}/decline", races=True)
        elif choice == "go offline":
            self.shift(False)
            assert not self.call("POST", f"{offer}/accept", races=True), f"{offer} was accepted while offline"

    def work(self, order, codes):
        path, status, code = f"/v1/orders/{order['id']}", order["status"], codes.get(order["id"])
        if status in ("accepted", "arrived") and code:
            if self.random.random() < 0.1:
                self.did["cancel"] += 1
                self.call("POST", f"{path}/cancel", races=True)
            else:
                self.call("POST", f"{path}/{'arrive' if status == 'accepted' else 'start'}", {"code": code}, races=True)
        elif status == "started":
            self.call("POST", f"{path}/stop")
        elif status == "unpaid" and (order["payment"] or {}).get("status") == "awaiting-cash":
            self.call("POST", f"{path}/cash", {"received": True})


class Requester(User):
    def __init__(self, cluster, number):
        super().__init__(cluster, f"requester-{number}")
        self.call("POST", "/v1/wallet/top-ups", {"amount": 1_000_000, "currency": "USD", "source": "tok_ok"})

    def request(self, service, **members):
        made = self.call("POST", "/v1/dispatch/requests", {"serviceId": service, "place": PLACE, **members})
        return f"/v1/dispatch/requests/{made['id']}"

    def run(self, service, delay, codes):
        """Follows one request to its end, and returns it and its closed order as they were last seen."""
        time.sleep(delay)
        skills = ["juggling"] if self.random.random() < 0.08 else []
        path = self.request(service, skills=skills)
        cancel_at = time.monotonic() + self.random.uniform(0, 3) if self.random.random() < 0.2 else None
        deadline, has_paid = time.monotonic() + 240, False
        while time.monotonic() < deadline:
            if cancel_at and time.monotonic() > cancel_at:
                cancel_at = None
                if cancelled := self.call("POST", f"{path}/cancel", races=True):
                    return cancelled, None
            request = self.call("GET", path)
            assert not (skills and request["offers"]), f"{path} was offered to somebody without its skills"
            if request["status"] == "no-associate":
                earliest = seconds(request["searchUntil"]) - MAX_CLOCK_LEAD
                assert time.time() > earliest, f"{path} ended early: {request}"
                return request, None
            if request["status"] == "matched":
                order = self.call("GET", f"/v1/orders/{request['orderId']}")
                codes[order["id"]] = order["code"]
                if order["status"] == "closed":
                    return request, order
                if order["status"] == "unpaid" and not has_paid:
                    source = {"type": self.random.choice(["wallet", "wallet", "cash"])}
                    has_paid = self.call("POST", f"/v1/orders/{order['id']}/payment", {"source": source})
            time.sleep(0.5)
        raise Failed(f"{path} did not end: {request}")
