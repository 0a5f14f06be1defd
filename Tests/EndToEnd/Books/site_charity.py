"""A charity that owns the site and its gateway account, with every kind of money that reaches a bank."""

import csv
import io
import re
import subprocess
from datetime import UTC, datetime, timedelta

from harness import Client, check, gift, say, wait_for

NODE_SETTINGS = {"gateway": {"answerSeconds": 20}, "payments": {"feesBorneBy": "recipient"}}
CARD = {"type": "card", "token": "tok_ok"}


def cents(text):
    return int(re.sub(r"[^\d-]", "", text.replace("−", "-")))


def hledger(journal):
    """Returns the balance of each account, or None if hledger refuses the journal."""
    command = ["/usr/bin/hledger", "-f", "-", "balance", "--no-total", "-O", "csv"]
    result = subprocess.run(command, input=journal, stdout=subprocess.PIPE, encoding="utf-8", env={"LANG": "C.UTF-8"})
    if result.returncode:
        return None
    return {row["account"]: cents(row["balance"]) for row in csv.DictReader(io.StringIO(result.stdout))}


class SiteCharity:
    def __init__(self, cluster):
        self.cluster, self.sandbox, self.today = cluster, cluster.sandbox, datetime.now(UTC).date()
        self.owner, self.donor = (Client(cluster).sign_up(name) for name in ("olga", "dora"))
        self.requests = 0
        # Deposits and transfers, less their refunds.
        self.paid_in = 0
        self.id = self.post("/v1/organizations", {"name": "River Homes"})["id"]
        self.api = f"/v1/organizations/{self.id}"
        self.cause = self.post("/v1/events", {"name": "Roofs", "currency": "USD", "organizationId": self.id})["id"]
        self.month = self.today.replace(day=1)
        self.next_month = (self.month + timedelta(days=31)).replace(day=1)

    def post(self, path, body, user=None):
        self.requests += 1
        return (user or self.owner).must("POST", path, body, key=f"request-{self.requests}")

    def own_site(self):
        self.cluster.galactl("config", "set", "site.organization", self.id)

    def reconcile(self):
        wait_for(lambda: not self.cluster.operator.must("POST", "/v1/ledger/reconciliation")["hasMore"], "a full run")

    def give(self, amount):
        before = self.sandbox.balance()
        donation = self.post("/v1/donations", gift(self.cause, amount, CARD), self.donor)["id"]
        wait_for(lambda: self.sandbox.balance() > before, "the charge")
        return donation

    def record(self, amount, method):
        entry = {"eventId": self.cause, "amount": amount, "date": str(self.today), "method": method}
        return self.post(f"{self.api}/offline-gifts", entry)["id"]

    def record_payout_by_hand(self, amount):
        request = {"from": "gifts", "amount": amount, "bankAccount": "Our own"}
        payout = "/v1/payouts/" + self.post(f"/v1/events/{self.cause}/payouts", request)["id"]
        self.post(payout + "/approve", {"override": True}, self.cluster.operator)
        self.post(payout + "/pay", {"bankReference": "as by Stripe"}, self.cluster.operator)

    def take_money(self, by_hand):
        """Three kinds of payout, other income, a reserve, a fee, a refund, a transfer and a deposit."""
        donation = self.give(100_000)
        before = self.sandbox.balance()
        self.post(f"/v1/donations/{donation}/refunds", {"allocations": [{"eventId": self.cause, "amount": 2_500}]})
        wait_for(lambda: self.sandbox.balance() < before, "the refund")
        self.sandbox.dashboard("fee", currency="usd", amount=200)
        self.sandbox.dashboard("other-income", currency="usd", amount=40_000)
        self.sandbox.dashboard("reserve", currency="usd", amount=1_500)
        self.sandbox.dashboard("automatic-payout", currency="usd")
        self.give(30_033)
        self.sandbox.dashboard("payout", currency="usd", amount=10_000)
        self.sandbox.dashboard("fail-payout", payout=self.sandbox.dashboard("payout", currency="usd", amount=777)["id"])
        self.reconcile()
        self.record_payout_by_hand(by_hand)
        self.record(4_200, "transfer")
        self.record(864, "cash")
        self.post(f"{self.api}/deposits", {"date": str(self.today), "giftIds": [self.record(25_000, "cheque")]})
        self.paid_in += 29_200

    def export(self, suffix, first, last):
        return self.owner.send("GET", f"{self.api}/books{suffix}?from={first}&to={last}").expect(200).content

    def closed_files(self):
        return [self.export(suffix, self.month, self.next_month - timedelta(days=1)) for suffix in (".journal", ".csv")]

    def close_month(self):
        """The nodes' clocks are real, so the running month is closed early. Returns its exports."""
        self.post(f"{self.api}/closed-months", {"month": f"{self.month:%Y-%m}", "early": True})
        return self.closed_files()

    def expect_bank_to_agree(self, closed):
        self.reconcile()
        check(self.closed_files() == closed, "the closed month has kept its bytes")
        later = self.export(".journal", self.next_month, self.next_month + timedelta(days=60))
        check(later.count(b"* payout  ; reference:Adjustment for closed months") == 1, "one line adjusts its payouts")
        balances = hledger((closed[0] + later).decode())
        listed = self.sandbox.call("GET", "/v1/balance_transactions?limit=100")["data"]
        charges = [index for index, each in enumerate(listed) if each["type"] == "charge"]
        # The list has the newest first.
        payouts = -sum(each["amount"] for each in listed[: charges[-1]] if each["type"].startswith("payout"))
        say(f"hledger: {balances}; payouts: {payouts}; deposits and transfers: {self.paid_in}")
        check(balances["assets:bank"] == payouts + self.paid_in, "the bank has the payouts, deposits and transfers")
        check(balances["assets:online"] == self.sandbox.balance(), "and the gateway the rest")
