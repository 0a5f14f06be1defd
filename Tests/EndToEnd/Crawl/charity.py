"""A charity that uses every capability, so that each of its pages has something to link to."""

import datetime

from harness import wait_for
from harness.transport import request
from Pages import photos
from Pages.dispatch import Agency
from Pages.sample import Person, moment

ZONE = "Europe/Berlin"
CARD = {"type": "card", "token": "tok_ok"}
HOME = {"firstName": "Dora", "lastName": "Giver", "street": "1 Mill Lane", "town": "Bath", "postalCode": "BA1 1AA"}
PROFILE = {
    "slug": "helping-hands",
    "legalName": "Helping Hands Trust",
    "address": "1 Quay Street\nBristol",
    "registrationNumber": "Registered charity 1123456",
    "contactEmail": "hello@hands.example",
    "timeZone": ZONE,
    "privacyNotice": "We keep your name for our accounts.",
    "terms": "Gifts go to the cause that you choose.",
    "refundPolicy": "Ask us within 14 days.",
}
COLOR = "#c2185b"
GUEST = "gus@example.org"
OPERATOR = {"slug": "giving-together", "legalName": "Giving Together Ltd", "contactEmail": "help@together.example"}
IBAN = "DE89370400440532013000"


class Charity:
    """It begins as a tenant of a platform, whose operator is the admin's organization."""

    def __init__(self, cluster, admin):
        self.cluster, self.admin, self.today = cluster, admin, str(datetime.datetime.now(datetime.UTC).date())
        operator = admin.post("/v1/organizations", {"name": "Giving Together"})["id"]
        admin.must("PUT", f"/v1/organizations/{operator}/profile", PROFILE | OPERATOR)
        self.configure("site.operator", operator)
        self.agency = Agency(cluster, "crawl", 10, searchSeconds=86_400)
        cluster.operator.must("POST", f"/v1/organizations/{self.agency.id}/approve")
        self.id, self.owner, self.api = self.agency.id, self.agency.manager, f"/v1/organizations/{self.agency.id}"
        self.donor, self.staff = Person(cluster, "dora", "Dora Giver", 50_000), Person(cluster, "sam", "Sam Steward")
        self.helper = self.agency.helper()
        self.set_up()
        self.take_gifts()
        self.sell_tickets()
        self.send_helpers()
        self.keep_books()
        self.meet()
        self.run_into_debt()
        self.run_an_application()
        unnamed = self.add_unnamed_people()
        self.donor.post("/v1/support/cases", {"subject": "A new address", "text": "I have moved."})
        self.owner.post(f"{self.api}/webhooks", {"url": cluster.sandbox.url + "/hooks/crawl"})
        people = [admin, self.owner, self.donor, self.staff, self.helper, *unnamed]
        self.addresses = [f"{person.username}@example.org" for person in people] + ["grace@example.org", GUEST]
        self.ids = [person.id for person in people] + [self.cause, self.dinner, self.fair]

    def configure(self, name, value):
        path, operator = f"/v1/config/{name}", self.cluster.operator
        operator.must("PUT", path, {"value": value}, version=operator.ask("GET", path).headers["ETag"])

    def wait_for_start_page(self, text):
        for node in self.cluster:
            wait_for(lambda node=node: text in request("GET", node.url).text, f"the start page has {text}")

    def take_over_the_site(self):
        self.configure("site.operator", "")
        self.configure("site.organization", self.id)
        self.wait_for_start_page("Helping Hands</h1>")

    def paint(self, color):
        self.owner.must("PUT", f"{self.api}/profile", PROFILE | {"color": color})

    def set_up(self):
        self.paint(COLOR)
        logo = photos.portrait(size=(200, 200))
        self.owner.must("PUT", f"{self.api}/logo", logo, headers={"Content-Type": "image/jpeg"})
        self.owner.must("PUT", f"{self.api}/receipt-settings", {"country": "GB"})
        self.cluster.operator.must("POST", f"{self.api}/approve")
        invitation = self.owner.post(f"{self.api}/invitations", {"email": "sam@example.org", "role": "member"})
        self.staff.post("/v1/users/me/memberships", {"token": invitation["token"]})

    def event(self, name, currency, **details):
        event = {"name": name, "currency": currency, "organizationId": self.id}
        return self.owner.post("/v1/events", event | details)["id"]

    def take_gifts(self):
        story = "Forty roofs, finished by October.\n\nThe builders start as soon as the money is there."
        self.cause = self.event("Roofs before the rain", "GBP", goal=900_000, description=story, slug="roofs")
        gift = {"allocations": [{"eventId": self.cause, "amount": 10_000}], "currency": "GBP", "source": CARD}
        made = self.donor.post("/v1/donations", gift | {"allowContact": True})["id"]
        self.owner.post(f"/v1/donations/{made}/refunds", {"allocations": [{"eventId": self.cause, "amount": 1_000}]})
        self.donor.post("/v1/recurring-gifts", gift | {"interval": "monthly"})

    def sell_tickets(self):
        self.dinner = self.event("Harvest dinner", "USD", startsAt=moment(30, 18), timeZone=ZONE, location="Town hall")
        api = f"/v1/events/{self.dinner}"
        seat = {"name": "Seat", "price": 3_500, "quantity": 3, "refundableUntil": moment(28, 18)}
        seat = self.owner.post(f"{api}/ticket-types", seat)["id"]
        self.owner.post(f"{api}/promo-codes", {"code": "EARLY", "percentOff": 10})
        self.donor.buy(self.dinner, {seat: 3})
        self.owner.must("PUT", f"{api}/ticket-questions", {"questions": [{"label": "Meal"}]})
        self.donor.hold(self.dinner, {self.owner.post(f"{api}/ticket-types", {"name": "Child", "price": 900})["id"]: 1})
        table = self.owner.post(f"{api}/ticket-types", {"name": "Table for two", "price": 0, "admits": 2})["id"]
        self.donor.buy(self.dinner, {table: 1})
        order = {"ticketTypeId": self.owner.post(f"{api}/ticket-types", {"name": "Box", "price": 9_000})["id"]}
        self.owner.post(f"{api}/staff-orders", order | {"name": "Gus", "email": GUEST, "payment": "link"})
        self.owner.post(f"{api}/staff-orders", order | {"name": "Gus", "email": GUEST, "payment": "invoice"})
        self.owner.post(f"{api}/paddles", {})
        self.owner.post(f"{api}/commitments", {"paddle": 101, "amount": 10_000})
        self.donor.give(self.dinner, 5_000)
        self.owner.post(f"{api}/payouts", {"from": "gifts", "amount": 1_000, "bankAccount": IBAN})

    def keep_books(self):
        post, own = self.owner.post, {"organizationId": self.id}
        cheque = {"eventId": self.cause, "amount": 25_000, "date": self.today, "method": "cheque"}
        cheque["donor"] = {"name": "Grace Okafor", "email": "grace@example.org"}
        deposited, _ = (post(f"{self.api}/offline-gifts", cheque)["id"] for _ in range(2))
        post(f"{self.api}/deposits", {"date": self.today, "giftIds": [deposited]})
        file, csv = b"name,amount,date\nBo Birch,10,2020-01-01\n", {"Content-Type": "text/csv"}
        self.owner.must("POST", f"{self.api}/imports?eventId={self.cause}", file, key="import", headers=csv)
        statement = b"name,amount,date,balance\nCy Cedar,5,2025-01-02,5\n"
        self.import_with_decisions("statement", statement, {"bank": True})
        unticked = {"lines": [{"line": 2, "include": False}]}
        self.import_with_decisions("list", b"name,amount,date\nDi Dunn,6,2025-01-03\nEd Elm,7,2025-01-04\n", unticked)
        declaration = {"donorId": self.donor.id, "details": HOME, "madeOn": self.today, "from": self.today}
        post(f"{self.api}/gift-aid/declarations", declaration)
        post(f"{self.api}/gift-aid/claims", {})
        saved = post("/v1/report-definitions", own | {"name": "Our donors", "query": "select donor from gifts"})["id"]
        timing = {"start": moment(7, 8)[:16], "timeZone": ZONE, "recurrence": "FREQ=WEEKLY", "period": "week"}
        post("/v1/report-schedules", own | timing | {"report": saved, "format": "pdf", "recipients": [self.owner.id]})
        for name in ("donations", "sales", "attendance", "refunds", "statement", "orders"):
            path = "/v1/reports/" + post("/v1/reports", own | {"report": name, "format": "pdf"})["id"]
            wait_for(lambda path=path: self.owner.get(path)["status"] == "ready", f"the report {name}")

    def import_with_decisions(self, key, file, answers):
        """A statement and a list of gifts show their decisions on different pages. A list has none without answers."""
        csv = {"Content-Type": "text/csv"}
        made = self.owner.must("POST", f"{self.api}/imports?eventId={self.cause}", file, key=key, headers=csv)
        path = f"/v1/imports/{made['id']}"
        self.owner.must("PATCH", path, answers)
        self.owner.post(f"{path}/confirm", None)
        wait_for(lambda: self.owner.get(path)["status"] == "done", f"the {key} is booked")

    def meet(self):
        meeting = {"name": "Trustees", "start": moment(-2, 10)[:16], "timeZone": ZONE, "recurrence": "FREQ=WEEKLY"}
        api = "/v1/meetings/" + self.owner.post("/v1/meetings", meeting | {"organizationId": self.id})["id"]
        people = [{"username": person.username} for person in (self.owner, self.donor)]
        self.owner.post(f"{api}/attendees", {"attendees": [*people, {"email": "grace@example.org", "name": "Grace"}]})
        self.owner.must("PUT", f"{api}/rsvp", {"answer": "accepted"})
        cancelled = self.owner.post("/v1/meetings", meeting | {"name": "Volunteers", "organizationId": self.id})["id"]
        self.owner.post(f"/v1/meetings/{cancelled}/cancel", None)

    def send_helpers(self):
        order = self.agency.order(self.helper, self.donor)
        self.donor.post(f"/v1{order}/payment", {"source": {"type": "wallet"}})
        self.agency.ask(self.donor, startsAt=moment(3, 9))
        call = self.agency.ask(self.agency.manager, startsAt=moment(4, 9), callerName="Edna")["id"]
        self.agency.manager.post(f"/v1/dispatch/requests/{call}/cancel", None)
        self.agency.order(self.helper, self.donor, steps=())

    def run_into_debt(self):
        """Cancels an event after its payout. The dinner's payout then has a warning about it."""
        self.fair = self.event("Spring fair", "USD", startsAt=moment(40, 10), timeZone=ZONE)
        api, operator = f"/v1/events/{self.fair}", self.cluster.operator
        self.donor.buy(self.fair, {self.owner.post(f"{api}/ticket-types", {"name": "Stall", "price": 2_000})["id"]: 1})
        self.owner.post(f"{api}/close", None)
        payout = self.owner.post(f"{api}/payouts", {"from": "sales", "amount": 2_000, "bankAccount": IBAN})["id"]
        operator.must("POST", f"/v1/payouts/{payout}/approve", {"override": True})
        operator.must("POST", f"/v1/payouts/{payout}/pay", {"bankReference": "Fair"})
        self.owner.post(f"{api}/cancel", None)
        wait_for(lambda: self.owner.get(f"{api}/balance")["debt"], "the fair has a debt")

    def run_an_application(self):
        self.admin.must("POST", "/v1/namespaces", {"name": "till"})
        self.admin.must("POST", "/v1/api-keys", {"name": "Till", "namespace": "till", "scopes": ["read"]})
        lease = self.admin.must("POST", "/v1/namespaces/till/leases", {"ttlSeconds": 3_600})["id"]
        self.admin.must("POST", "/v1/namespaces/till/locks/leader", {"lease": lease})

    def add_unnamed_people(self):
        """Returns a user who has not accepted the charity's invitations, and a donor who is blocked."""
        invited, blocked = self.agency.helper("Ina Invited"), Person(self.cluster, "bert", "Bert Blocked", 1_000)
        self.owner.must("PUT", f"{self.api}/members/{invited.id}", {"role": "member"})
        blocked.give(self.dinner, 1_000)
        self.cluster.operator.must("POST", f"/v1/users/{blocked.id}/block")
        return invited, blocked
