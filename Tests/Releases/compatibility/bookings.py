"""Steps for bookings that managers assign, for callers, and for corrected bills.

No two bookings of an associate overlap, no timer ends an order, and a caller's number is not recorded once their
order has ended: later releases treat those differently.
"""
from . import dispatch
from .actor import Actor
from .dispatch import ME, PLACE
from .payments import card
from .treasury import TRUST

SERVICE = TRUST + "/services/${saved.service}"
CALLER = {"callerName": "Edith Marsh", "contactPhone": "+441225000001"}
WITHOUT_PHONE = {"omit": ["/body/contactPhone"]}
# The order of a booking is created 30 minutes before its start. The kill must come before that.
DUE_BOOKING_SECONDS = 30 * 60 + 10


def request(name):
    return f"/v1/dispatch/requests/${{saved.{name}}}"


def order(name):
    return f"/v1/orders/${{saved.{name}Order}}"


def assignment(name):
    return f"{ME}/assignments/${{saved.{name}}}"


def book(user, name, **more):
    """Keeps the request in `saved.NAME`."""
    body = {"serviceId": "${saved.service}", "place": PLACE, "address": "9 Mill Lane", "note": "Side door", **more}
    user("a request", "POST /v1/dispatch/requests", body, name, save="saved." + name, **WITHOUT_PHONE)


def assign(tess, name, who):
    tess("it is assigned", f"PUT {request(name)}/assignment", {"associateId": f"${{saved.{who}}}"})


def accept(associate, name):
    associate("it is accepted", f"POST {assignment(name)}/accept", keep={f"saved.{name}Order": "/orderId"})


def arrive(client, associate, name, **more):
    """Makes a request for now. Keeps its order in `saved.NAMEOrder`, and the client's code in `saved.NAMECode`."""
    book(client, name, **more)
    assign(Actor(client.story, "tess"), name, associate.who)
    accept(associate, name)
    client("the order", "GET " + order(name), keep={f"saved.{name}Code": "/code"})
    take_step(associate, name, "arrive")


def take_step(associate, name, step):
    associate(step, f"POST {order(name)}/{step}", {"code": f"${{saved.{name}Code}}"}, f"{step}-{name}")


def work(associate, name, **more):
    take_step(associate, name, "start")
    associate("stop", f"POST {order(name)}/stop", None, "stop-" + name, **more)


def correct(tess, name):
    tess("the bill is lowered", f"POST {order(name)}/correct", {"price": 3000, "reason": "Agreed"}, "correct-" + name)


def pay(dora, name):
    dora("paid by card", f"POST {order(name)}/payment", {"source": card("tok_ok"), "tip": 200}, "pay-" + name)


def serve_caller(tess, associate, name):
    arrive(tess, associate, name, **CALLER)
    finish_for_caller(tess, associate, name)


def finish_for_caller(tess, associate, name):
    work(associate, name, **WITHOUT_PHONE)
    tess("cash is received", f"POST {order(name)}/cash", {"received": True}, "cash-" + name, **WITHOUT_PHONE)


def december(story):
    tess, dora, abe = (Actor(story, who) for who in ("tess", "dora", "abe"))
    # Minimum minutes and time limits are long, so that a slow host gets the same bills.
    tess("a service", f"POST {TRUST}/services", {
        "name": "Visit", "currency": "GBP", "baseFee": 0, "minuteFee": 50, "cancelFee": 1500, "taxBasisPoints": 2000,
        "minimumMinutes": 120, "searchSeconds": 86400, "paymentSeconds": 86400,
        "zones": [{"name": "Town", **PLACE, "radiusMeters": 3000}],
    }, save="saved.service")
    for who in ("abe", "eli", "vic"):
        tess("an engagement", f"PUT {TRUST}/associates/${{saved.{who}}}", {"skills": []})
        # A shift accepts the engagement. Offline, the associate gets only what a manager assigns.
        dispatch.go_online(Actor(story, who))
        Actor(story, who)("the shift ends", f"PUT {ME}/shift", {"online": False})
    serve_caller(tess, abe, "cash")
    arrive(dora, abe, "card")
    work(abe, "card")
    correct(tess, "card")
    pay(dora, "card")
    tess.reads(order("cash"), **WITHOUT_PHONE)
    tess.reads(order("card"), order("card") + "/history", TRUST + "/invoices?year=2079", TRUST + "/order-tax?year=2079")
    abe.reads(ME + "/entries")


def january(story):
    """Leaves a bill unpaid, an associate at a caller's door, and a booking in each state."""
    tess, dora, abe, vic = (Actor(story, who) for who in ("tess", "dora", "abe", "vic"))
    arrive(dora, abe, "unpaid")
    work(abe, "unpaid")
    correct(tess, "unpaid")
    arrive(tess, vic, "arrived", **CALLER)
    tess.reads(order("unpaid"), order("arrived"))
    book(dora, "confirmed", startsAt="2080-01-25T09:00:00Z", minutes=120)
    assign(tess, "confirmed", "abe")
    accept(abe, "confirmed")
    book(tess, "assigned", startsAt="2080-01-26T09:00:00Z", **CALLER)
    assign(tess, "assigned", "abe")
    book(dora, "unassigned", startsAt="2080-01-27T09:00:00Z")
    tess.reads(request("confirmed"), request("assigned"), request("unassigned"))
    dora.reads(request("confirmed"))
    abe.reads(ME)


def leave_due(story):
    """Leaves an accepted booking whose order is due just after the kill. It needs the variable `now`."""
    book(Actor(story, "dora"), "due", startsAt=f"${{later {DUE_BOOKING_SECONDS}|${{now}}}}")
    assign(Actor(story, "tess"), "due", "eli")
    Actor(story, "eli")("it is accepted ahead", f"POST {assignment('due')}/accept", until={"/orderId": None})


def resume(story):
    tess, dora, abe, vic = (Actor(story, who) for who in ("tess", "dora", "abe", "vic"))
    pay(dora, "unpaid")
    finish_for_caller(tess, vic, "arrived")
    accept(abe, "assigned")
    abe("the associate withdraws from a booking", "DELETE " + assignment("confirmed"))
    assign(tess, "confirmed", "vic")
    dora("a booking is cancelled", f"POST {request('unassigned')}/cancel")
    dora.waits("a booking becomes an order", request("due"), {"/orderId": True}, keep={"saved.dueOrder": "/orderId"})
    tess("it is the assigned associate's", "GET " + order("due"))


def routes(story):
    tess, dora, vic = (Actor(story, who) for who in ("tess", "dora", "vic"))
    book(tess, "revoked", startsAt="2080-02-01T09:00:00Z", **CALLER)
    assign(tess, "revoked", "vic")
    tess("it is taken back", f"DELETE {request('revoked')}/assignment")
    vic("it can no longer be accepted", f"POST {assignment('revoked')}/accept", refused=True)
    tess("it is cancelled", f"POST {request('revoked')}/cancel", **WITHOUT_PHONE)
    tess("the caller is erased", f"DELETE {request('revoked')}/caller")
    arrive(dora, vic, "new")
    work(vic, "new")
    correct(tess, "new")
    pay(dora, "new")
    Actor(story, "root")("the tax of all sellers", "GET /v1/dispatch/order-tax?year=2079")
    tess.edits("the service is paused", SERVICE, {"paused": True})
    dora("it takes no request", "POST /v1/dispatch/requests", {"serviceId": "${saved.service}", "place": PLACE},
         "paused", refused=True)
