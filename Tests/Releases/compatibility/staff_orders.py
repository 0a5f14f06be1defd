"""Steps for orders that staff enter, and for payouts that are approved but not yet sent.

The release reports such an order as complimentary, with a total of 0. So only its sale is recorded.
"""
from .actor import Actor, at_gateway
from .money import gift
from .payments import DONATE, card
from .treasury import OWNED, TRUST

DINNER = "/v1/events/${saved.dinner}"
BANK_ACCOUNT = "GB82 WEST 1234 5698 7654 32"
UNREAD = {"omit": ["/body"]}
TABLE_PRICE = 250000


def order(name):
    return f"/v1/reservations/${{saved.{name}}}"


def enter(tess, name, payment, **more):
    body = {"ticketTypeId": "${saved.table}", "name": name, "email": name.lower() + "@example.org", "payment": payment}
    tess("a staff order", f"POST {DINNER}/staff-orders", body | more, name, save="saved." + name, **UNREAD)


def pay(tess, name, amount, date="2080-01-19"):
    body = {"amount": amount, "method": "transfer", "date": date, "reference": f"{name} {amount}"}
    tess("a payment arrives", f"POST {order(name)}/offline-payment", body, f"{name}-{amount}", **UNREAD)


def december(story):
    tess = Actor(story, "tess")
    dinner = {"name": "Dinner", "currency": "GBP", "startsAt": "2081-03-01T18:00:00Z", "capacity": 60, **OWNED}
    tess("an event", "POST /v1/events", dinner, save="saved.dinner")
    tess("its tables", f"POST {DINNER}/ticket-types", {"name": "Table", "price": TABLE_PRICE}, save="saved.table")
    enter(tess, "byCheque", "cheque", amount=TABLE_PRICE, date="2079-12-20", reference="104")
    enter(tess, "free", "free")
    enter(tess, "partlyPaid", "invoice", company="Mill Ltd", address="2 Quay\nBristol", payBy="2080-02-15T12:00:00Z")
    pay(tess, "partlyPaid", 100000, "2079-12-22")


def january(story):
    tess = Actor(story, "tess")
    enter(tess, "invoiced", "invoice", company="Forge Ltd", address="3 Quay\nBristol", payBy="2080-02-20T12:00:00Z")
    enter(tess, "byLink", "link")
    enter(tess, "bounced", "cheque", amount=TABLE_PRICE, date="2080-01-10", reference="105")
    tess("its cheque", f"GET {order('bounced')}/sale", keep={"cheque": "/offlinePayments/0/id"})
    tess("it bounces", f"POST {TRUST}/offline-payments/${{cheque}}/bounce", {"date": "2080-01-15"})
    tess.reads(*(order(name) + "/sale" for name in ("byCheque", "free", "partlyPaid", "invoiced", "byLink", "bounced")))
    payouts(story)


def payouts(story):
    tess, root = Actor(story, "tess"), Actor(story, "root")
    root("the bank account", f"PUT {TRUST}/bank-account", {"bankAccount": BANK_ACCOUNT})
    for name in ("approved", "requested", "voided"):
        tess("a cause", "POST /v1/events", {"name": name, "currency": "GBP", **OWNED}, save="cause")
        Actor(story, "max")("a gift", DONATE, gift(40000, "${cause}", "GBP", source=card("tok_ok")), name)
        tess.waits("its fee is known", "/v1/events/${cause}/balance", {"/gifts/awaitingFees": 0}, **UNREAD)
        request = {"from": "gifts", "amount": 39000, "bankAccount": BANK_ACCOUNT}
        tess("a payout", "POST /v1/events/${cause}/payouts", request, name, save=f"saved.{name}Payout")
        if name != "requested":
            root("it is approved", f"POST /v1/payouts/${{saved.{name}Payout}}/approve")
    # The release wrongly voids the last one. It is stored, but not read.
    at_gateway(story, "its charge", "GET /v1/payment_intents?limit=1", keep={"intent": "/data/0/id"})
    at_gateway(story, "the bank withdraws a part", "POST /dashboard/dispute", "intent=${intent}&amount=2000")
    tess.waits("the payout is void", "/v1/payouts/${saved.voidedPayout}", {"/voided": True}, **UNREAD)
    tess.reads("/v1/payouts/${saved.approvedPayout}", "/v1/payouts/${saved.requestedPayout}")


def resume(story):
    tess, root = Actor(story, "tess"), Actor(story, "root")
    payments = {"partlyPaid": 150000, "invoiced": 50000, "byLink": TABLE_PRICE, "bounced": TABLE_PRICE}
    for name, amount in payments.items():
        pay(tess, name, amount)
        tess("what is due", f"GET {order(name)}/sale")
    root("an approved payout is sent", "POST /v1/payouts/${saved.approvedPayout}/pay", {"bankReference": "B-20"})
    root("a requested one is approved", "POST /v1/payouts/${saved.requestedPayout}/approve")
