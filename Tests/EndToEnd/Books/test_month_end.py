"""A manager without admin rights does the month end on a phone.

The payout's page must have the amounts that the gateway lists for it. hledger must accept the export, and find in it
the sums that the trial has paid. The nodes' clocks are real, so the API closes the running month early.
"""

import csv
import io
from datetime import UTC, datetime, timedelta

from Books.site_charity import CARD, cents, hledger
from harness import check, eventually, wait_for
from Pages.sample import Person
from Pages.steps import PHONE

# The sandbox keeps 1 % of each charge, and 15.00 for a dispute.
BALANCES = {
    "assets:bank": 25_000, "assets:online": 16_818, "assets:undeposited": 864, "expenses:fees": 1_715,
    "income:chargebacks": 2_000, "income:gifts": -42_897, "income:refunds": 1_000, "income:tickets": -4_500,
}


class Charity:
    """A month of gifts, tickets and cheques, with a refund and a lost dispute, which the gateway has paid out."""

    def __init__(self, cluster):
        self.cluster, self.today = cluster, datetime.now(UTC).date()
        self.owner, self.treasurer, self.donor = (Person(cluster, n.lower(), n) for n in ("Olga", "Tess", "Dora"))
        self.id = self.owner.post("/v1/organizations", {"name": "River Homes"})["id"]
        self.api = f"/v1/organizations/{self.id}"
        self.owner.must("PUT", f"{self.api}/members/{self.treasurer.id}", {"role": "manager"})
        cause = {"name": "Roofs for Zoë", "currency": "USD", "organizationId": self.id}
        self.cause = self.treasurer.post("/v1/events", cause)["id"]
        self.record(25_000, "cheque", "Margaret Okafor")
        self.cash = self.record(864, "cash", "Summer fair")
        self.take_cards(cluster.sandbox)
        self.payout = cluster.sandbox.dashboard("automatic-payout", currency="usd")
        wait_for(self.is_itemized, "the payout is itemized", 300)
        eventually(lambda: self.balance("online") == BALANCES["assets:online"], "fees and returns are booked")

    def record(self, amount, method, name):
        gift = {"eventId": self.cause, "amount": amount, "date": str(self.today), "method": method}
        return self.owner.post(f"{self.api}/offline-gifts", gift | {"donor": {"name": name}})["id"]

    def take_cards(self, sandbox):
        gift = self.donor.give(self.cause, 10_033, card="tok_ok")["id"]
        self.owner.post(f"/v1/donations/{gift}/refunds", {"allocations": [{"eventId": self.cause, "amount": 1_000}]})
        self.donor.give(self.cause, 5_000, card="tok_ok", anonymous=True)
        self.donor.give(self.cause, 2_000, card="tok_ok")
        seat = self.owner.post(f"/v1/events/{self.cause}/ticket-types", {"name": "Seat", "price": 4_500})["id"]
        self.donor.post(f"/v1/reservations/{self.donor.hold(self.cause, {seat: 1})['id']}/payment", {"source": CARD})
        wait_for(lambda: sandbox.balance() == 20_318, "the gateway has the charges and the refund")
        self.intents = {amount: intent for intent, amount in sandbox.charges().items()}
        dispute = sandbox.dashboard("dispute", intent=self.intents[2_000])["id"]
        sandbox.dashboard("close-dispute", dispute=dispute, outcome="lost")
        sandbox.dashboard("fee", currency="usd", amount=7)

    def is_itemized(self):
        # Otherwise, the next run may be five minutes away.
        self.cluster.operator.ask("POST", "/v1/ledger/reconciliation")
        return self.treasurer.get(f"{self.api}/gateway-payouts")["items"]

    def balance(self, name):
        accounts = self.owner.get(f"{self.api}/books")["accounts"]
        return sum(each["closing"] for each in accounts if each["account"] == name)


def download(visitor, button):
    visitor.unfold(visitor.page.locator(".overflow:not([open]) > summary"))
    with visitor.page.expect_download() as started:
        visitor.page.get_by_role("button", name=button).click()
    return started.value.path().read_text(encoding="utf-8-sig")


def explain_payout(scene, tess, charity):
    tess.navigate("Payouts")
    scene.inspect(tess, "books-payouts")
    tess.activate(tess.page.locator(f'main a[href$="{charity.payout["id"]}"]'))
    tess.sees("Sent to the bank", "Dora", charity.intents[10_033])
    scene.inspect(tess, "books-payout")

    rows = tess.page.locator("main tbody tr").all()
    lines = [[cents(cell) for cell in row.locator("td.num").all_inner_texts()] for row in rows]
    listed = scene.cluster.sandbox.call("GET", f"/v1/balance_transactions?limit=100&payout={charity.payout['id']}")
    payments = [each for each in reversed(listed["data"]) if each["type"] not in ("payout", "stripe_fee")]
    check(lines == [[each["amount"], -each["fee"], each["net"]] for each in payments], "each line is as at the gateway")
    labels, amounts = (tess.page.locator(f"main {tag}").all_inner_texts() for tag in ("dt", "dd"))
    figures = dict(zip(labels, map(cents, amounts), strict=True))
    explained = sum(line[2] for line in lines) + figures["Stripe’s account fees"]
    check(explained == figures["Sent to the bank"] == charity.payout["amount"], f"they explain all {explained} cents")
    check(charity.intents[5_000] not in tess.text(), "the anonymous gift has no gateway id")


def record_deposit(scene, tess):
    tess.navigate("Deposits")
    scene.inspect(tess, "books-deposits")
    tess.tick("Select all")
    check(tess.page.locator("[data-row]:checked").count() == 2, "all that is in hand is selected")
    tess.field("Summer fair").uncheck()
    tess.fill("Reference", "Slip 7")
    tess.press("Record the deposit")
    tess.sees("Deposit of", "Slip 7", "$250.00")
    scene.inspect(tess, "books-deposit")


def close_month(scene, tess, charity):
    tess.navigate("Account codes")
    tess.fill("Gifts", "4000")
    tess.press("Save the codes")
    tess.sees("The codes are saved")
    scene.inspect(tess, "books-codes")
    tess.navigate("Books")
    tess.follow(f"{charity.today.replace(day=1) - timedelta(days=1):%B %Y}")
    tess.follow("Close ")
    scene.inspect(tess, "books-close")
    tess.press("Close the month")
    tess.sees("Closed")
    charity.treasurer.post(f"{charity.api}/closed-months", {"month": f"{charity.today:%Y-%m}", "early": True})
    tess.go(f"/organizations/{charity.id}/books")
    tess.sees("Closed", "Net income $426.82", "Roofs for Zoë Gifts $428.97 · Tickets $45.00")
    scene.inspect(tess, "books")


def correct_deposited_cheque(scene, tess, charity):
    deposit = charity.treasurer.get(f"{charity.api}/deposits")["items"][0]["id"]
    tess.go(f"/organizations/{charity.id}/books/deposits/{deposit}")
    tess.follow("Margaret Okafor")
    tess.follow("Correct")
    tess.fill("Amount", "205")
    tess.press("Show the effect")
    tess.sees("Your bank", "changes from $250.00 to $205.00")
    scene.inspect(tess, "offline-payment-effect")
    tess.press("Save the correction")
    tess.follow("Its deposit")
    tess.sees("Deposit of", "$205.00")


def correct_gift(scene, tess, charity, gift):
    cause = {"name": "Wells", "currency": "USD", "organizationId": charity.id}
    wells = charity.treasurer.post("/v1/events", cause)["id"]
    tess.go(f"/organizations/{charity.id}/offline-gifts/{gift}")
    tess.choose_action("Refund")
    scene.inspect(tess, "offline-payment-refund")
    tess.fill("Amount refunded", "2.50")
    tess.press("Show the effect")
    tess.press("Record the refund")
    tess.follow("Correct")
    scene.inspect(tess, "offline-payment-correct")
    tess.page.get_by_label("Purpose").select_option(f"gift-{wells}")
    tess.press("Show the effect")
    tess.press("Save the correction")
    tess.sees("for Wells", "Refunded", "$2.50")
    scene.inspect(tess, "offline-gift-changed")
    tess.go(f"/organizations/{charity.id}/books/first-day")
    tess.fill("First day", "2020-01-01")
    tess.press("Save the first day")
    tess.sees("The first day is saved")
    scene.inspect(tess, "books-first-day")


def check_exports(journal, table):
    check(hledger(journal) == BALANCES, "hledger balances the export")
    check(hledger(journal.replace("100.33", "100.34")) is None, "and refuses it with one cent more")
    sums = dict.fromkeys((name.split(":")[1] for name in BALANCES), 0)
    for row in csv.DictReader(io.StringIO(table)):
        if not row["Kind"].endswith("balance"):
            sums[row["Debit"]] += cents(row["Amount"])
            sums[row["Credit"]] -= cents(row["Amount"])
    check(list(sums.values()) == list(BALANCES.values()) and ",gifts,4000," in table, "the CSV file has the same sums")


def test_a_treasurer_explains_a_payout_closes_the_month_and_exports_it(scene, cluster):
    charity = Charity(cluster)
    check(charity.treasurer.send("GET", "/v1/ledger/reconciliation").status == 403, "the treasurer is no admin")
    with scene.visitor(charity.treasurer, width=PHONE) as tess:
        tess.go(f"/organizations/{charity.id}")
        tess.navigate("Money")
        explain_payout(scene, tess, charity)
        record_deposit(scene, tess)
        close_month(scene, tess, charity)
        buttons = ("Export for hledger", "Export as CSV")
        files = [download(tess, button) for button in buttons]
        check_exports(*files)

        ledger = cluster.galactl("ledger", "export", "--from", str(charity.today)).stdout
        owed = sum(amount for name, amount in hledger(ledger).items() if name.endswith(":Roofs for Zoë"))
        check(-owed == BALANCES["assets:online"] and charity.payout["id"] in ledger, "the operator's ledger agrees")

        charity.owner.post(f"{charity.api}/offline-gifts/{charity.cash}/void", {})
        late = charity.record(1_200, "cheque", "Leo Late")
        charity.donor.give(charity.cause, 3_000, card="tok_ok")
        check([download(tess, button) for button in buttons] == files, "later changes leave the closed month alone")
        tess.activate(tess.page.locator('main a[href*="?from="]').last)
        tess.sees("Gift, reversed", "Leo Late", "$30.00")
        both = hledger(files[0] + download(tess, buttons[0]))
        check(both["income:gifts"] == BALANCES["income:gifts"] + 864 - 1_200 - 3_000, "they are in the next month")
        correct_deposited_cheque(scene, tess, charity)
        correct_gift(scene, tess, charity, late)
    cluster.run("galactl verify")
