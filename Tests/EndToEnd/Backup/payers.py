"""Card gifts, ticket sales and renewals, and the check that each charge is accounted for.

Each gift and each recurring gift has an amount of its own, by which its charges are recognized.
"""

import collections
import contextlib
import itertools
import json
import threading
import time
from datetime import UTC, datetime, timedelta

from Backup.test_backup import CARD
from harness import Client, check, eventually, gift, manual

PRICE = 700
FIRST_GIFT = 1_000
RECURRING = range(800, 812)


class Payer:
    def __init__(self, cluster):
        self.cluster, self.user = cluster, Client(cluster).sign_up("ada")
        self.numbers = itertools.count()
        # The time and the id of each acknowledged gift.
        self.gifts = []
        self.cause = self.create("/v1/events", {"name": "A well", "currency": "USD"})
        run = self.create("/v1/events", {"name": "A run", "currency": "USD", "capacity": 100})
        kind = self.create(f"/v1/events/{run}/ticket-types", {"name": "Runner", "price": PRICE, "maxPerUser": 100})
        self.order = {"eventId": run, "items": [{"ticketTypeId": kind, "quantity": 1}]}

    def post(self, path, body):
        return self.user.send("POST", path, body, key=f"key-{next(self.numbers)}")

    def create(self, path, body):
        return self.post(path, body).expect(201).json["id"]

    def give(self):
        response = self.post("/v1/donations", gift(self.cause, FIRST_GIFT + next(self.numbers), CARD))
        if response.expect(201, 202).status == 201:
            self.gifts.append((time.time(), response.json["id"]))

    def buy(self):
        self.post(f"/v1/reservations/{self.create('/v1/reservations', self.order)}/payment", {"source": CARD}).expect()

    def schedule_renewals(self, seconds):
        """Begins monthly gifts, of which one is due again in each second from then on."""
        bodies = [gift(self.cause, amount, CARD) | {"interval": "monthly"} for amount in RECURRING]
        paths = [f"/v1/recurring-gifts/{self.create('/v1/recurring-gifts', body)}" for body in bodies]
        for delay, path in enumerate(paths, start=seconds):
            date = (datetime.now(UTC) + timedelta(seconds=delay)).isoformat()
            self.user.call("PATCH", path, {"nextAt": date}, version=self.user.send("GET", path).headers["ETag"])

    @contextlib.contextmanager
    def paying(self):
        """Gives and buys until the node is lost or the block ends."""
        stop = threading.Event()

        def repeat(action, pause):
            with contextlib.suppress(OSError):
                while not stop.wait(pause):
                    action()

        threads = [threading.Thread(target=repeat, args=pair) for pair in ((self.give, 0.2), (self.buy, 1))]
        for thread in threads:
            thread.start()
        try:
            yield
        finally:
            stop.set()
            for thread in threads:
                thread.join()

    def items(self, name):
        return self.user.must("GET", f"/v1/users/me/{name}?limit=1000")["items"]

    def charges(self):
        """Counts the gateway's successful charges by amount."""
        found, cursor = collections.Counter(), ""
        while intents := self.cluster.sandbox.call("GET", f"/v1/payment_intents?limit=100{cursor}")["data"]:
            found.update(intent["amount"] for intent in intents if intent["status"] == "succeeded")
            cursor = f"&starting_after={intents[-1]['id']}"
        return found

    def purchases(self):
        """Counts the cluster's gifts and tickets by amount."""
        given = [item["amount"] for item in self.items("donations") if item["status"] == "succeeded"]
        return collections.Counter(given + [PRICE] * len(self.items("tickets")))

    def settle_gap(self):
        """Follows the last steps of "Restore a lost cluster"."""
        cluster = self.cluster
        *_, reconcile, _, release, _ = manual("Restore a lost cluster")
        report = json.loads(cluster.run(f"{reconcile} --output json", code=None).stdout)
        cases = [each for each in report["differences"] if each["kind"] == "unmatched"]
        rebuilt = report["gap"]["rebuiltPayments"]
        check(rebuilt > 0, f"{rebuilt} payments are rebuilt, and {len(cases)} are listed", report)
        for case in cases:
            cluster.run(f"galactl ledger refund {case['id']} --yes")
        cluster.run(release)
        listed = collections.Counter(case["amount"] for case in cases)

        def is_settled():
            charges = self.charges()
            return all(charges[amount] >= 2 for amount in RECURRING) and charges == self.purchases() + listed

        eventually(is_settled, "all renewals are made, and every charge is a gift, a ticket or a listed case")
        eventually(lambda: cluster.run(reconcile, code=None).code == 0, "reconciliation finds no difference")
        charges = self.charges()
        twice = [each for each, count in charges.items() if each != PRICE and count > (2 if each in RECURRING else 1)]
        check(not twice, f"none of {charges.total()} charges repeats another", twice)
