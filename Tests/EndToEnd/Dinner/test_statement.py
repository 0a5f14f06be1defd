"""After the dinner of the organizers' guide, the treasurer reconciles the bank's statement and corrects a cheque."""

import datetime
import pathlib

import pytest
from harness import Client, check, wait_for
from Pages.sample import Person, moment
from Pages.steps import PHONE

STATEMENT = pathlib.Path(__file__).with_name("bank-after-dinner.csv")
WIDTHS = (PHONE, 1280)
CARD = {"source": {"type": "card", "token": "tok_ok"}}


def address(name, width):
    """The trial's tests share an outbox, so no other one may use this domain."""
    return name.split()[0].lower() + f"@otter{width}.example"


class GuideDinner:
    """The state that "Check the figures" in docs/organizers/dinner.md describes, made through the API."""

    def __init__(self, cluster, width):
        self.width = width
        self.cluster, self.owner = cluster, Person(cluster, f"tilda{width}", "Tilda")
        self.today = datetime.datetime.now(datetime.UTC).date().isoformat()
        organization = self.owner.post("/v1/organizations", {"name": "Otter Valley Friends"})["id"]
        details = {"name": "Hospice dinner", "currency": "GBP", "startsAt": moment(1, 18)}
        self.id = self.owner.post("/v1/events", details | {"organizationId": organization})["id"]
        self.api, self.home = f"/v1/events/{self.id}", f"/organizations/{organization}"
        seat, table, gold = (
            self.owner.post(f"{self.api}/ticket-types", {"name": name, "price": price, "admits": admits})["id"]
            for name, price, admits in (("Seat", 8_000, 1), ("Table", 80_000, 10), ("Gold sponsor", 250_000, 10))
        )
        for paddle, (name, kind) in enumerate((("Sonia Bell", table), ("Colin Cox", seat), ("Dana Dunn", seat)), 101):
            self.buy_and_give(name, kind, paddle)
        self.add_guest("Hugh Dalton", table, payment="cheque", date=self.today)
        billing = {"company": "Acme Ltd", "address": "1 Mill Lane\nExeter EX1 1AA", "email": address("Priya", width)}
        priya = self.add_guest("Priya Nair", gold, payment="invoice", **billing)
        first = {"amount": 100_000, "date": self.today}
        self.owner.post(f"/v1/reservations/{priya}/offline-payment", first | {"method": "transfer"})
        self.promise(priya, 113, 500_000)
        cheque = first | {"method": "cheque", "promiserId": priya, "keepRestDue": True}
        self.owner.post(f"{self.api}/commitment-payments", cheque)

    def add_guest(self, name, kind, **more):
        return self.owner.post(f"{self.api}/staff-orders", {"name": name, "ticketTypeId": kind, **more})["id"]

    def promise(self, party, paddle, amount):
        self.owner.must("PUT", f"{self.api}/parties/{party}/paddle", {"paddle": paddle})
        self.owner.post(f"{self.api}/commitments", {"paddle": paddle, "amount": amount})

    def buy_and_give(self, name, kind, paddle):
        guest = Client(self.cluster)
        email = address(name, self.width)
        guest.token = guest.must("POST", "/v1/guests", {"name": name, "email": email})["accessToken"]
        order = {"eventId": self.id, "items": [{"ticketTypeId": kind, "quantity": 1}]}
        party = guest.must("POST", "/v1/reservations", order, key="hold")["id"]
        path = f"/v1/reservations/{party}"
        guest.must("POST", f"{path}/payment", CARD, key="pay")
        wait_for(lambda: guest.must("GET", path)["status"] == "paid", f"{name} has tickets")
        self.promise(party, paddle, 100_000)
        guest.must("POST", f"{path}/commitments/payment", CARD | {"amount": 100_000}, key="give")
        wait_for(lambda: guest.must("GET", f"{path}/commitments")["due"]["amount"] == 0, f"{name} has given")

    def records(self):
        paths = (f"/v1{self.home}/gifts?source=offline", f"{self.api}/offline-sales")
        return [(item["id"], item["amount"], item["void"]) for path in paths for item in self.owner.get(path)["items"]]


def upload(visitor, home, text, check_columns=None):
    """`check_columns` is called on the page of columns, which only a new layout shows."""
    visitor.go(f"{home}/bank")
    visitor.unfold(visitor.page.locator(".add:not([open]) > summary"))
    visitor.page.set_input_files("#file", {"name": "statement.csv", "mimeType": "text/csv", "buffer": text.encode()})
    visitor.press("Upload")
    if check_columns:
        check_columns()
        visitor.press("Show its lines")
    visitor.sees("We have read the statement")


def check_figures(dinner, tilda):
    tilda.go(f"/causes/{dinner.id}/screen")
    tilda.sees("£8,000")
    tilda.go(f"/organize/{dinner.id}")
    tilda.sees("Raised £8,000", "Tickets £4,260")
    check(dinner.owner.get(f"{dinner.api}/sales?unpaid=true")["items"] == [], "no order is due")
    check(dinner.owner.get(f"{dinner.api}/paddle-raise")["promised"] == 0, "no promise is due")
    check_books(dinner, tilda, bank="£6,500")


def check_books(dinner, tilda, bank):
    tilda.go(f"{dinner.home}/books?from={dinner.today}&to={dinner.today}")
    for account, expected in (("Your bank", bank), ("Cheques and cash in hand", "£1,800")):
        found = tilda.page.locator(f'h2:text-is("{account}") + dl dd.sum').inner_text()
        check(found == expected + ".00", f"{account} has {found} for {expected}")


def correct_a_deposited_cheque(scene, dinner, tilda):
    cheque = {"eventId": dinner.id, "amount": 52_000, "date": dinner.today, "method": "cheque"}
    gift = dinner.owner.post(f"/v1{dinner.home}/offline-gifts", cheque | {"donor": {"name": "Ada Alder"}})["id"]
    dinner.owner.post(f"/v1{dinner.home}/deposits", {"date": dinner.today, "giftIds": [gift]})
    tilda.go(f"{dinner.home}/offline-gifts/{gift}")
    tilda.follow("Correct", exact=True)
    tilda.fill("Amount", "250")
    scene.inspect(tilda, "statement-correct")
    tilda.press("Show the effect")
    tilda.sees("Your bank", "−£270")
    scene.inspect(tilda, "statement-effect")
    tilda.press("Save the correction")
    tilda.follow("Its deposit")
    tilda.sees("£250")
    check("£520" not in tilda.text(), "the deposit has only the right amount")
    check_books(dinner, tilda, bank="£6,750")


@pytest.mark.parametrize("width", WIDTHS)
def test_a_bank_statement_pays_the_invoice_and_the_promise_once(scene, cluster, width):
    dinner = GuideDinner(cluster, width)
    statement = STATEMENT.read_text().replace("2027-01-01", dinner.today)
    with scene.visitor(dinner.owner, width=width) as tilda:
        tilda.go(f"/organize/{dinner.id}")
        tilda.sees("Tickets £2,760", "Unpaid orders £1,500", "Raised £4,000", "Promised £4,000")
        upload(tilda, dinner.home, statement, lambda: scene.inspect(tilda, f"statement-columns-{width}"))
        tilda.sees("INV-000001", "Paddle 113", "In the books already £1,000.00", "that was due £5,500.00")
        scene.inspect(tilda, f"statement-table-{width}")
        tilda.press("Confirm these decisions")
        tilda.sees("Confirmed: 3 lines")
        scene.inspect(tilda, f"statement-done-{width}")
        check_figures(dinner, tilda)

        before = dinner.records()
        upload(tilda, dinner.home, statement)
        tilda.sees("No line waits for a decision")
        check(dinner.records() == before, "the same file changes nothing")
        check_figures(dinner, tilda)

        correct_a_deposited_cheque(scene, dinner, tilda)
    cluster.run("galactl verify")
