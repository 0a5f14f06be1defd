"""Sells 50 places to 200 buyers on a real three-node cluster, while two of its nodes are killed in turn.

Every buyer reserves a place and pays with a card that may be declined, or whose result may arrive late, twice or never.
Some top up their wallets first. Some never pay, and their places are released when the hold expires. Some holds expire
while the card is being charged. `gala sandbox` is the payment gateway. Requests go to any node, and are retried with
the same idempotency key if there is no response. Then two doors scan every ticket concurrently, through different
nodes. The trial checks that:

  - each place is sold to one buyer or available again, and no hold outlives its expiry;
  - every buyer whose payment was confirmed has a ticket, every ticket is paid, and all other money is in the wallet or
    on the card;
  - exactly one of two scans of a ticket is valid, and a retried scan gets the same response;
  - the gateway's balance matches the ledger, and hledger balances the accounts;
  - `galactl verify` finds no violation.
"""

import collections
import concurrent.futures
import random
import re
import time

import pytest
from harness import (
    Client,
    Cluster,
    Failed,
    Sandbox,
    say,
)

PRICE = 1_000
CARDS = ["tok_ok"] * 3 + [
    "tok_declined",
    "tok_late",
    "tok_late_declined",
    "tok_timeout",
    "tok_twice",
    "tok_early",
    "tok_reordered",
]


class User:
    """Asks any node, also a killed one, until one of them can tell."""

    def __init__(self, cluster, name):
        self.name = name
        self.random = random.Random(name)
        self.client = Client(cluster).sign_up(name)

    def ask(self, method, path, body=None, key=None):
        response = self.client.ask(method, path, body, key=key, nodes=self.client.cluster.nodes, timeout=10)
        return response.status, response.json or {}


class Buyer(User):
    """Wants one place, and may have trouble with his card."""

    def __init__(self, cluster, number, sale):
        super().__init__(cluster, f"buyer-{number}")
        self.sale = sale
        self.money = 0
        self.topped_up = 0
        self.told = set()
        self.end = "sold out"

    def run(self, deadline):
        attempt = 0
        pay = self.random.choice([self.pay_by_card, self.pay_by_card, self.pay_from_wallet])
        while time.monotonic() < deadline:
            attempt += 1
            body = {
                "eventId": self.sale.event,
                "items": [{"ticketTypeId": self.sale.type, "quantity": 1}],
                "holdSeconds": self.random.randint(1, 8),
            }
            status, answer = self.ask("POST", "/v1/reservations", body, f"reserve-{attempt}")
            if status == 201:
                if self.random.random() < 0.3:
                    self.end = "never paid"
                    return
                if pay(answer["id"], attempt):
                    self.end = "paid by card" if pay == self.pay_by_card else "paid from the wallet"
                    return
            elif answer["code"] != "sold-out":
                raise Failed(f"a reservation of {self.name} returned {status} {answer}")
            time.sleep(self.random.uniform(0.2, 1.5))

    def pay_by_card(self, reservation, attempt):
        """Pays with one card after the other; false where that was too late."""
        path = f"/v1/reservations/{reservation}"
        for number in range(10):
            body = {"source": {"type": "card", "token": self.random.choice(CARDS)}}
            status, answer = self.ask("POST", f"{path}/payment", body, f"card-{attempt}-{number}")
            # As long as the payment is under way. Its hold may end before.
            for _ in range(240):
                if answer.get("status") != "processing":
                    break
                time.sleep(0.25)
                status, answer = self.ask("GET", path)
            if answer.get("status") == "paid":
                self.told |= {ticket["id"] for ticket in answer["tickets"]}
                return True
            if answer.get("code") == "hold-expired" or answer.get("status") == "expired":
                return False
            assert answer.get("code") == "payment-declined" or answer.get("status") == "held", (
                f"a payment of {self.name} returned {status} {answer}"
            )
        return False

    def pay_from_wallet(self, reservation, attempt):
        """Takes money from a card where there is none yet, and pays with it; false where that was too late."""
        for number in range(10):
            if self.money < PRICE:
                self.top_up(f"top-up-{attempt}-{number}")
            body = {"source": {"type": "wallet"}}
            path = f"/v1/reservations/{reservation}/payment"
            status, answer = self.ask("POST", path, body, f"pay-{attempt}-{number}")
            if status == 200:
                self.told |= {ticket["id"] for ticket in answer["tickets"]}
                self.money -= PRICE
                return True
            if answer["code"] == "hold-expired":
                return False
            if answer["code"] != "insufficient-funds":
                raise Failed(f"a payment of {self.name} returned {status} {answer}")
            time.sleep(0.5)
        return False

    def top_up(self, key):
        body = {"amount": PRICE, "currency": "USD", "source": self.random.choice(CARDS)}
        status, answer = self.ask("POST", "/v1/wallet/top-ups", body, key)
        for _ in range(40):
            if status == 402 or answer.get("status") == "declined":
                return
            if answer.get("status") == "succeeded":
                self.money += PRICE
                self.topped_up += PRICE
                return
            time.sleep(0.25)
            status, answer = self.ask("GET", f"/v1/wallet/top-ups/{answer['id']}")
        raise Failed(f"a top-up of {self.name} did not complete: {status} {answer}")

    def spent(self):
        """What all tickets have cost: from the wallet, and from cards without what went back to them."""
        balances = self.ask("GET", "/v1/wallet")[1]["balances"]
        payments = self.ask("GET", "/v1/users/me/payments?limit=1000")[1]["items"]
        assert all(payment["status"] != "processing" for payment in payments), (
            f"a payment of {self.name} did not complete"
        )
        charged = sum(
            payment["amount"] - payment["refunded"]
            for payment in payments
            if payment["status"] == "succeeded" and payment["purpose"]["type"] == "reservation"
        )
        return self.topped_up - (balances[0]["amount"] if balances else 0) + charged


class Sale(User):
    """The organizer, and what he sells."""

    def __init__(self, cluster, places):
        super().__init__(cluster, "organizer")
        event = {"name": "Run for the well", "currency": "USD", "capacity": places}
        self.event = self.ask("POST", "/v1/events", event, "event")[1]["id"]
        ticket = {"name": "Runner", "price": PRICE}
        self.type = self.ask("POST", f"/v1/events/{self.event}/ticket-types", ticket, "type")[1]["id"]

    def places(self):
        return self.ask("GET", f"/v1/events/{self.event}/availability")[1]["capacity"]

    def scan(self, code, gate, nonce):
        return self.ask("POST", "/v1/check-ins", {"code": code, "gate": gate, "nonce": nonce})[1]


@pytest.fixture(scope="module")
def cluster(host):
    settings = {"tickets": {"paymentSeconds": 1}}
    return Cluster(host).configure(settings, sandbox=Sandbox(host), certificates=True).bootstrap()


def kill_two(cluster):
    """Kills two nodes, one after the other: both at once would leave no majority."""
    for node in random.sample(list(cluster), 2):
        time.sleep(4)
        node.kill()
        say(f"node {node.id} was killed")
        time.sleep(3)
        node.start()
        say(f"node {node.id} is back")


def sell(cluster, options):
    sale = Sale(cluster, options.places)
    # Passwords take much time on purpose: with many at once, requests time out and are refused, and nobody gets in.
    with concurrent.futures.ThreadPoolExecutor(4) as pool:
        buyers = list(pool.map(lambda number: Buyer(cluster, number, sale), range(options.buyers)))
    say(f"{len(buyers)} buyers have signed up for {options.places} places")
    deadline = time.monotonic() + options.seconds
    with concurrent.futures.ThreadPoolExecutor(options.buyers) as pool:
        buying = [pool.submit(buyer.run, deadline) for buyer in buyers]
        kill_two(cluster)
        for future in buying:
            future.result()
    ends = collections.Counter(buyer.end for buyer in buyers)
    say("buyers: " + ", ".join(f"{count} {end}" for end, count in ends.most_common()))
    return sale, buyers


def judge(sale, buyers, places):
    # The longest hold lasts 8 s, 1 s more during a payment, and its place is free 5 s later. Then late results of the
    # gateway arrive.
    time.sleep(20)
    left = sale.places()
    say(f"places: {left}")
    assert left["held"] == 0, f"{left['held']} places are still held after expiry"
    assert left["sold"] + left["available"] == places, f"the counts {left} do not add up to {places} places"
    sold = []
    for buyer in buyers:
        own = buyer.ask("GET", "/v1/users/me/tickets")[1]["items"]
        assert buyer.told <= {ticket["id"] for ticket in own}, f"{buyer.name} was promised {buyer.told}, but has {own}"
        assert all(ticket["status"] == "valid" for ticket in own), f"{buyer.name} has {own}"
        spent = buyer.spent()
        assert spent == len(own) * PRICE, f"{buyer.name} has paid {spent}, and has {len(own)} tickets"
        sold += own
    assert left["sold"] == len(sold), f"{left['sold']} places are sold, and buyers have {len(sold)} tickets"
    late = len(sold) - sum(len(buyer.told) for buyer in buyers)
    say(f"each of {len(sold)} tickets is paid, {late} of them after the hold; nobody has paid for anything else")

    def enter(number):
        code = sold[number]["code"]
        with concurrent.futures.ThreadPoolExecutor(2) as doors:
            scans = [doors.submit(sale.scan, code, gate, f"{gate}-{number}") for gate in ("North", "South")]
            results = [scan.result() for scan in scans]
        again = [sale.scan(code, gate, f"{gate}-{number}") for gate in ("North", "South")]
        assert again == results, f"scans of one ticket returned {results}, and then {again}"
        return sorted(result["result"] for result in results)

    with concurrent.futures.ThreadPoolExecutor(8) as pool:
        for result in pool.map(enter, range(len(sold))):
            assert result == ["already-redeemed", "valid"], f"two doors got {result}"
    say(f"{len(sold)} tickets were scanned at two doors at once, and let one person in each")


def audit(cluster, gateway):
    """Compares the accounts with the gateway, and has hledger balance them."""
    balances = cluster.operator.call("GET", "/v1/ledger/balances")["items"]
    clearing = sum(balance["amount"] for balance in balances if balance["account"] == "gateway-clearing")
    assert -clearing == gateway.balance(), f"the gateway has {gateway.balance()}, the ledger has {-clearing}"
    say(f"the gateway has {gateway.balance()} minor units, as the accounts say")
    journal = cluster.galactl("ledger", "export").stdout
    command = "hledger -f - balance --cleared -O csv gateway-clearing"
    result = cluster.host.run(command, input=journal, environment={"LANG": "C.UTF-8"})
    total = re.search(r'"assets:gateway-clearing","([0-9.]+) USD"', result.stdout)
    assert total, f"unexpected hledger output: {result.stdout}"
    amount = round(float(total[1]) * 100)
    assert amount == gateway.balance(), f"the gateway has {gateway.balance()}, hledger reports {amount}"
    say(f"hledger balances {journal.count('; id:')} transfers, and comes to the same amount")


def test_each_place_is_sold_and_paid_once_while_nodes_are_killed(cluster, options):
    sale, buyers = sell(cluster, options)
    judge(sale, buyers, options.places)
    cluster.galactl("verify")
    audit(cluster, cluster.sandbox)
