"""Steps for services, offers, orders, their money and their feedback. The associate is abe."""
from . import sandbox
from .actor import Actor
from .charities import CHARITY, IBAN, OWNED
from .money import WALLET
from .payments import card

PLACE = {"latitude": 47.3769, "longitude": 8.5417}
ORDER = "/v1/orders/${saved.order}"
REQUEST = "/v1/dispatch/requests/${saved.request}"
CODE = {"code": "${saved.orderCode}"}
ME = "/v1/associates/me"


def steps(story):
    mia, noa, abe, root = (Actor(story, who) for who in ("mia", "noa", "abe", "root"))
    services(mia, noa, abe)
    paid_in_cash(noa, abe)
    paid_by_card(mia, noa, abe, root)
    feedback(noa, abe, root)
    unserved(mia, noa, abe)
    abe("the shift ends", f"PUT {ME}/shift", {"online": False})
    abe.reads(ME, ME + "/payouts", "/v1/orders?list=completed")
    noa.reads("/v1/orders", "/v1/dispatch/requests")
    mia.reads(CHARITY + "/orders", CHARITY + "/invoices?year=2080", CHARITY + "/associates")


def services(mia, noa, abe):
    service, engagement = CHARITY + "/services/${service}", CHARITY + "/associates/${abe}"
    # Minimum minutes and time limits are long, so that a slow host gets the same bills.
    mia("a service", f"POST {CHARITY}/services", {
        "name": "Carry", "currency": "USD", "skills": ["lifting"], "baseFee": 1000, "minuteFee": 10, "cancelFee": 300,
        "taxBasisPoints": 810, "minimumMinutes": 120, "offerSeconds": 60, "searchSeconds": 86400, "noShowSeconds": 0,
        "paymentSeconds": 86400, "zones": [{"name": "Zürich", **PLACE, "radiusMeters": 3000, "surcharge": 200}],
    }, "service", save="service")
    mia.edits("it is renamed", service, {"name": "Carry and lift"})
    mia.reads(service, CHARITY + "/services")
    mia("an engagement", "PUT " + engagement, {"skills": []})
    abe("the associate leaves", "DELETE " + engagement)
    mia("it cannot be renewed", "PUT " + engagement, {"skills": []}, refused=True)
    abe("until they allow it", f"DELETE {ME}/refusals/${{saved.charity}}")
    mia("it is renewed", "PUT " + engagement, {"skills": ["lifting"], "zones": ["Zürich"]})
    noa("services at a place", "GET /v1/services?latitude=47.3769&longitude=8.5417&minutes=30", form=["/body"])
    abe("the associate's feed", f"GET {ME}/feed", events=1)


def request(noa, key, **more):
    body = {"serviceId": "${service}", "place": PLACE, "address": "9 Mill Lane", "note": "Tables", **more}
    noa("a request", "POST /v1/dispatch/requests", body, key, save="saved.request")


def go_online(abe):
    # A node takes one position a second.
    abe("a position", "PUT /v1/users/me/position", {**PLACE, "accuracyMeters": 10, "at": "${clock}"},
        until={"status": 204})
    abe("on shift", f"PUT {ME}/shift", {"online": True}, omit=["/body/offer"])


def await_offer(abe):
    go_online(abe)
    abe.waits("an offer", ME, {"/offer/id": True}, keep={"offer": "/offer/id"})


def accept(noa, abe, key, **more):
    request(noa, key, **more)
    await_offer(abe)
    abe("it is accepted", "POST /v1/offers/${offer}/accept", save="saved.order")
    noa("the order", "GET " + ORDER, keep={"saved.orderCode": "/code"})


def work(abe):
    for step, body in (("arrive", CODE), ("start", CODE), ("stop", None)):
        abe(step, f"POST {ORDER}/{step}", body)


def paid_in_cash(noa, abe):
    accept(noa, abe, "cash-order")
    noa("tracking", f"GET {ORDER}/feed", events=1)
    work(abe)
    noa("cash is announced", f"POST {ORDER}/payment", {"source": {"type": "cash"}}, "announce")
    abe("and received", f"POST {ORDER}/cash", {"received": True, "tip": 100}, "received")
    abe.tops_up(1000, "abe")
    abe("commission is repaid", f"POST {ME}/repayments", {"amount": 100, "currency": "USD"}, "commission")


def paid_by_card(mia, noa, abe, root):
    promo = {"code": "P${service}", "currency": "USD", "percentOff": 10, "maxDiscount": 500, "budget": 5000, **OWNED}
    root("a promo code", "POST /v1/dispatch/promo-codes", promo)
    accept(noa, abe, "card-order", promoCode="P${service}")
    work(abe)
    noa("paid by card", f"POST {ORDER}/payment", {"source": card("tok_ok"), "tip": 200}, "pay-order",
        keep={"invoice": "/invoiceId"})
    noa("it is paid already", f"POST {ORDER}/payment", {"source": WALLET}, "pay-order-twice", refused=True)
    mia("a refund", f"POST {ORDER}/refunds", {"amount": 333, "reason": "A scratch"}, "scratch")
    abe("a payout", f"POST {ME}/payouts", {"amount": 500, "currency": "USD", "bankAccount": IBAN}, "earnings")
    root("the code ends", "POST /v1/dispatch/promo-codes/end", {"code": "P${service}"})
    root.reads("/v1/dispatch/promo-codes", form=["/body"])
    noa.reads(REQUEST, "/v1/invoices/${invoice}", "/v1/invoices/${invoice}/paper")
    mia.reads(ORDER, ORDER + "/history", ORDER + "/refunds")


def feedback(noa, abe, root):
    noa("a rating", f"POST {ORDER}/feedback", {"rating": 5, "comment": "Careful."}, "rate-order")
    abe("one in return", f"POST {ORDER}/feedback", {"rating": 4})
    for name in ("attached", "quarantined"):
        post = {"network": "mastodon", "postId": name + "-${run}", "text": "Thank you!", "author": "@noa"}
        Actor(noa.story)("a post", "POST /v1/social/posts", post, signed=sandbox.AS_NETWORK, save=name)
    root("one is attached", "PUT /v1/social/posts/${attached}", {"orderId": "${saved.order}"})
    root.reads("/v1/social/posts?status=quarantined")
    noa.reads(ORDER + "/feedback")


def unserved(mia, noa, abe):
    accept(noa, abe, "no-show")
    abe("arrive", f"POST {ORDER}/arrive", CODE)
    abe("the requester has left", f"POST {ORDER}/no-show")
    mia("the fee is waived", f"POST {ORDER}/waive", {"reason": "First time"})
    accept(noa, abe, "dropped")
    abe("the associate cancels", f"POST {ORDER}/cancel")
    noa("so does the requester", f"POST {REQUEST}/cancel")
    request(noa, "declined-offer")
    await_offer(abe)
    abe("it is declined", "POST /v1/offers/${offer}/decline")
    noa("the request is cancelled", f"POST {REQUEST}/cancel")
