"""Steady donations and ticket sales, and the checks that they came through a change of the cluster."""

import contextlib
import itertools
import threading
import time

from harness import Client, Failed, gift, say, wait_for
from Nodes.procedures import await_health

PLACES = 100


class Load:
    """Two donors and two ticket buyers, who each send a request every 20 ms."""

    def __init__(self, cluster):
        self.cluster = cluster
        self.is_over = threading.Event()
        cluster.host.cleanup.callback(self.is_over.set)
        self.keys = itertools.count()
        self.samples, self.gifts, self.errors = [], [], []
        # The tickets that were sold, by event.
        self.tickets = {}
        self.users = users = [self.sign_up(f"user{number}") for number in range(4)]
        self.cause = self.send(users[0], "/v1/events", {"name": "A well", "currency": "USD"})["id"]
        self.organizer, self.sales = users[0], {}
        # Each user holds theirs during a request.
        self.locks = {user.name: threading.Lock() for user in users}
        actions = zip([self.give, self.give, self.buy, self.buy], users, strict=True)
        self.threads = [threading.Thread(target=self.repeat, args=pair, daemon=True) for pair in actions]
        for thread in self.threads:
            thread.start()

    def sign_up(self, name):
        user = Client(self.cluster).sign_up(name)
        self.send(user, "/v1/wallet/top-ups", {"amount": 90_000_000, "currency": "USD", "source": "tok_ok"})
        return user

    def send(self, user, path, body):
        began = time.monotonic()
        response = user.ask("POST", path, body, key=f"key-{next(self.keys)}", timeout=10).expect(200, 201)
        self.samples.append((time.monotonic() - began, response.failures))
        return response.json

    def give(self, user):
        self.gifts.append(self.send(user, "/v1/donations", gift(self.cause, 1))["id"])

    def open_sale(self):
        details = {"name": "A run", "currency": "USD", "capacity": PLACES}
        event = self.send(self.organizer, "/v1/events", details)["id"]
        self.tickets[event] = []
        ticket = {"name": "Runner", "price": 100, "maxPerUser": PLACES}
        kind = self.send(self.organizer, f"/v1/events/{event}/ticket-types", ticket)["id"]
        return {"eventId": event, "items": [{"ticketTypeId": kind, "quantity": 1}]}

    def buy(self, user):
        order = self.sales.get(user.name)
        if not order or len(self.tickets[order["eventId"]]) == PLACES:
            order = self.sales[user.name] = self.open_sale()
        path = f"/v1/reservations/{self.send(user, '/v1/reservations', order)['id']}/payment"
        paid = self.send(user, path, {"source": {"type": "wallet"}})
        self.tickets[order["eventId"]] += [ticket["id"] for ticket in paid["tickets"]]

    def repeat(self, action, user):
        try:
            while not self.is_over.wait(0.02):
                with self.locks[user.name]:
                    action(user)
        except Failed as failure:
            self.errors.append(str(failure))

    def await_more(self, count):
        """Waits for that many further donations, and as many tickets."""

        def counts():
            return len(self.gifts), sum(map(len, list(self.tickets.values())))

        gifts, tickets = (each + count for each in counts())
        wait_for(lambda: self.errors or counts()[0] >= gifts and counts()[1] >= tickets, "donations and sales", 300)
        assert not self.errors, str(self.errors)

    @contextlib.contextmanager
    def paused(self):
        """Sends nothing during the block, in which the cluster may be down."""
        with contextlib.ExitStack() as held:
            for lock in self.locks.values():
                held.enter_context(lock)
            yield

    @contextlib.contextmanager
    def step(self, name, retries=1):
        """Waits until the cluster is healthy again, checks it, and prints what the clients saw meanwhile."""
        began, first = time.monotonic(), len(self.samples)
        yield
        await_health(self.cluster)
        took = time.monotonic() - began
        wait_for(lambda: len(self.samples) > first or self.errors, "a request to complete")
        samples = self.samples[first:]
        self.cluster.run("galactl verify")
        assert not self.errors, str(self.errors)
        times, worst = sorted(seconds for seconds, _ in samples), max((failures for _, failures in samples), key=len)
        say(
            f"{name}: {took:.1f} s; {len(times)} requests, p99 {times[len(times) * 99 // 100] * 1000:.0f} ms, "
            f"slowest {times[-1]:.2f} s, {sum(bool(failures) for _, failures in samples)} retried"
        )
        assert retries is None or len(worst) <= retries, f"a request failed {len(worst)} times: {worst}"

    def finish(self):
        self.is_over.set()
        for thread in self.threads:
            thread.join(60)
        assert not self.errors, str(self.errors)
        for node in self.cluster.serving():
            totals = Client(self.cluster).call("GET", f"/v1/events/{self.cause}/totals", node=node)
            assert totals["count"] == len(set(self.gifts)), f"node {node} shows {totals} for {len(self.gifts)} gifts"
            for event, tickets in self.tickets.items():
                places = Client(self.cluster).call("GET", f"/v1/events/{event}/availability", node=node)["capacity"]
                assert places["sold"] == len(set(tickets)), f"node {node} shows {places} for {len(tickets)} tickets"
        self.cluster.run("galactl partition compare")
        sold = sum(map(len, self.tickets.values()))
        say(f"{len(self.gifts)} donations and {sold} tickets count once, and the replicas are equal")
