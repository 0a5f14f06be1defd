"""The pages of dispatch in each of their states, and a fixture that sets those up through the API."""

import base64
import contextlib
import datetime
import hmac
import json
import time

from harness import Client, random_key, wait_for

from .sample import HOSTILE, LONG, Person, moment
from .steps import PHONE

SOCIAL_KEY = random_key()
PRICES = {"currency": "USD", "minuteFee": 40, "cancelFee": 500, "taxBasisPoints": 800, "minimumMinutes": 60}


@contextlib.contextmanager
def step(number, name):
    try:
        yield
    except Exception as error:
        error.add_note(f"in step {number}: {name}")
        raise


def appears(visitor, text):
    """Waits for a text without touching the page."""
    visitor.page.locator("main").get_by_text(text).locator("visible=true").first.wait_for()


def fill(visitor, fields):
    for label, text in fields.items():
        visitor.page.get_by_label(label, exact=True).fill(text)


def phone(scene, person, latitude):
    place = {"latitude": latitude, "longitude": 8.5, "accuracy": 8}
    return scene.visitor(person, width=PHONE, geolocation=place, permissions=["geolocation"])


def lose_signal(visitor):
    visitor.expects_outage = True
    visitor.context.set_offline(True)


def social_post(cluster, post_id, text):
    """Sends a post as a social network's adapter does, with a Standard Webhooks signature."""
    body = json.dumps({"network": "mastodon", "postId": post_id, "text": text, "author": "@ada"}).encode()
    now = str(int(time.time()))
    digest = hmac.digest(base64.b64decode(SOCIAL_KEY), f"{post_id}.{now}.".encode() + body, "sha256")
    fields = {
        "Content-Type": "application/json",
        "webhook-id": post_id,
        "webhook-timestamp": now,
        "webhook-signature": "v1," + base64.b64encode(digest).decode(),
    }
    Client(cluster).ask("POST", "/v1/social/posts", body, headers=fields).expect(200)


class Agency:
    """An organization with one service. Each agency has its own latitude, so that none takes another's requests."""

    def __init__(self, cluster, key, latitude, name="Carry and lift", employer=None, **terms):
        """`employer` is a manager and the id of their organization. By default, both are new."""
        self.cluster, self.key, self.count = cluster, key, 0
        self.place = {"latitude": latitude, "longitude": 8.5}
        self.manager = employer[0] if employer else Person(cluster, key + "manager", "Mia")
        self.id = employer[1] if employer else self.manager.post("/v1/organizations", {"name": "Helping Hands"})["id"]
        service = {"name": name, "zones": [{"name": "Town", **self.place, "radiusMeters": 5_000}], **PRICES, **terms}
        self.service = self.manager.post(f"/v1/organizations/{self.id}/services", service)["id"]

    def helper(self, name="Ivo"):
        """Engages a new user, who is offline."""
        self.count += 1
        person = Person(self.cluster, f"{self.key}helper{self.count}", name, 5_000)
        self.manager.must("PUT", f"/v1/organizations/{self.id}/associates/{person.id}", {"skills": []})
        return person

    def ask(self, requester, **details):
        return requester.post("/v1/dispatch/requests", {"serviceId": self.service, "place": self.place, **details})

    def offer(self, helper, requester, **details):
        now = datetime.datetime.now(datetime.UTC).isoformat(timespec="milliseconds")
        position = {"latitude": self.place["latitude"] + 0.003, "longitude": 8.503, "accuracyMeters": 5, "at": now}
        helper.must("PUT", "/v1/users/me/position", position)
        helper.must("PUT", "/v1/associates/me/shift", {"online": True})
        self.ask(requester, **details)
        wait_for(lambda: helper.get("/v1/associates/me")["offer"], "an offer")
        return helper.get("/v1/associates/me")["offer"]["id"]

    def order(self, helper, requester, steps=("arrive", "start", "stop"), **details):
        """Returns the page of a new order on which the helper has taken these steps. The helper goes offline."""
        order = helper.post(f"/v1/offers/{self.offer(helper, requester, **details)}/accept", {})["id"]
        helper.must("PUT", "/v1/associates/me/shift", {"online": False})
        code = {"code": requester.get(f"/v1/orders/{order}")["code"]}
        for step in steps:
            helper.post(f"/v1/orders/{order}/{step}", code if step in ("arrive", "start") else {})
        return f"/orders/{order}"


def pages(sample):
    """The rows for `looks.pages`. Most texts are hostile."""
    cluster, eve, hana = sample.cluster, sample.eve, sample.hana
    agency = Agency(cluster, "looks", 10, HOSTILE[:200], searchSeconds=86_400, paymentSeconds=86_400)
    manager, desk = agency.manager, f"/dispatch/{agency.id}"
    details = {"address": HOSTILE, "note": HOSTILE, "recipient": LONG, "minutes": 90}
    driver, waiter, worker, creditor, debtor, earner = (agency.helper(HOSTILE[:100]) for _ in range(6))
    underway = agency.order(driver, eve, [], **details)
    arrived = agency.order(waiter, eve, ["arrive"])
    started = agency.order(worker, eve, ["arrive", "start"])
    unpaid = agency.order(creditor, eve)
    cash = agency.order(debtor, eve)
    debtor.post(f"/v1{cash}/cash", {"received": True})
    disputed = agency.order(debtor, eve)
    debtor.post(f"/v1{disputed}/cash", {"received": False})
    closed = agency.order(earner, eve, **details)
    invoice = eve.post(f"/v1{closed}/payment", {"source": {"type": "wallet"}, "tip": 400})["invoiceId"]
    earner.post(f"/v1{closed}/feedback", {"rating": 4, "comment": HOSTILE})
    manager.post(f"/v1{closed}/refunds", {"amount": 100, "reason": HOSTILE})
    earner.post("/v1/associates/me/payouts", {"amount": 500, "currency": "USD", "bankAccount": LONG})
    searching, later = agency.ask(eve, **details)["id"], agency.ask(eve, startsAt=moment(3, 9))["id"]
    manager.must("PUT", f"/v1/dispatch/requests/{later}/assignment", {"associateId": driver.id})
    social_post(cluster, "looks", HOSTILE)
    promo = {"code": LONG[:40], "currency": "USD", "amountOff": 300, "budget": 9_000, "endsAt": moment(30, 0)}
    hana.post("/v1/dispatch/promo-codes", promo | {"organizationId": agency.id})
    return [
        ("dispatch-find", None, "/helpers"),
        ("dispatch-found", eve, "/helpers?place=10,8.5"),
        ("dispatch-ask", sample.fay, f"/helpers/services/{agency.service}?place=10,8.5&when=later&skills=piano"),
        ("dispatch-searching", eve, f"/helpers/requests/{searching}"),
        ("dispatch-booked", eve, f"/helpers/requests/{later}"),
        ("dispatch-cancel", eve, f"/helpers/requests/{later}/cancel"),
        ("dispatch-underway", eve, underway),
        ("dispatch-underway-helper", driver, underway),
        ("dispatch-arrived-helper", waiter, arrived),
        ("dispatch-started", eve, started),
        ("dispatch-bill", eve, unpaid),
        ("dispatch-bill-helper", creditor, unpaid),
        ("dispatch-disputed", manager, disputed),
        ("dispatch-closed", eve, closed),
        ("dispatch-closed-manager", manager, closed),
        ("dispatch-history", manager, f"{closed}/history"),
        ("dispatch-invoice", eve, f"/invoices/{invoice}"),
        ("dispatch-own-orders", eve, "/me/orders"),
        ("dispatch-outsider", eve, "/associate"),
        ("dispatch-shift", driver, "/associate"),
        ("dispatch-payout", earner, "/associate/money"),
        ("dispatch-debt", debtor, "/associate/money"),
        ("dispatch-services", manager, f"{desk}/services"),
        ("dispatch-service", manager, f"{desk}/services/{agency.service}"),
        ("dispatch-helpers", manager, f"{desk}/helpers"),
        ("dispatch-helper", manager, f"{desk}/helpers/new"),
        ("dispatch-board", manager, f"{desk}/board"),
        ("dispatch-assign", manager, f"{desk}/requests/{searching}"),
        ("dispatch-caller", manager, f"{desk}/requests/new"),
        ("dispatch-requests", manager, f"{desk}/board?list=requests"),
        ("dispatch-orders", manager, f"{desk}/board?list=recent"),
        ("dispatch-invoices", manager, f"{desk}/invoices"),
        ("dispatch-tax", manager, f"{desk}/tax"),
        ("dispatch-all-tax", hana, "/console/dispatch/tax"),
        ("dispatch-codes", hana, "/console/dispatch"),
        ("dispatch-all-services", hana, "/console/dispatch/services"),
        ("dispatch-unpaid", hana, f"/console/dispatch/orders?user={eve.username}"),
        ("dispatch-reassign", manager, started),
        ("dispatch-invitation", agency.helper(), "/me/invitations"),
        ("dispatch-posts", hana, "/console/dispatch/posts"),
    ]
