"""Steps for ticket sales that are disputed or refunded in the gateway's dashboard, and for offers to a waitlist.

The release ends all tickets after a dispute of a part, and divides a refund of exactly their price with the gift. Later
releases decide both differently, but must keep what was booked. So only the amounts of these sales are recorded.
"""
from .actor import Actor, at_gateway
from .contents import play_all
from .debts import RECONCILIATION
from .payments import card
from .story import Story
from .tickets import RESERVE, order
from .treasury import OWNED

RELEASE = "22e23611"
DINNER = "/v1/events/${saved.dinner}"
SEAT_PRICE = 2500
# These follow from the state of the tickets.
BALANCE = {"omit": ["/body/debtIfCancelled", "/body/*/payable"]}
AMOUNTS = {"omit": ["/body/status", "/body/tickets"]}
BY_CARD = {"source": card("tok_ok")}


def reservation(name):
    return f"/v1/reservations/${{saved.{name}}}"


def payment(name):
    return f"/v1/payments/${{saved.{name}Payment}}"


def buy(dora, name, seats, gift=None):
    """Keeps the reservation in `saved.NAME`, and its charge in `saved.NAMEPayment` and `saved.NAMEIntent`."""
    dora("seats", RESERVE, order("saved.seat", seats, "saved.dinner"), name, save="saved." + name)
    if gift:
        dora("a gift in the same charge", f"PUT {reservation(name)}/gift", {"amount": gift, "samePayment": True})
    dora("they are paid", f"POST {reservation(name)}/payment", BY_CARD, "pay-" + name,
         keep={f"saved.{name}Payment": "/payment/id"})
    at_gateway(dora.story, "its charge", "GET /v1/payment_intents?limit=1", keep={f"saved.{name}Intent": "/data/0/id"})


def dispute(dora, name, amount):
    form = f"intent=${{saved.{name}Intent}}&amount={amount}"
    at_gateway(dora.story, "the bank withdraws money", "POST /dashboard/dispute", form, save=f"saved.{name}Dispute")
    dora.waits("the dispute is booked", payment(name), {"/disputed": amount})


def close_dispute(story, name, outcome):
    form = f"dispute=${{saved.{name}Dispute}}&outcome={outcome}"
    at_gateway(story, "the dispute is " + outcome, "POST /dashboard/close-dispute", form)


def refund_at_gateway(dora, name, amount, total):
    form = f"intent=${{saved.{name}Intent}}&amount={amount}"
    at_gateway(dora.story, "staff refund in the dashboard", "POST /dashboard/refund", form)
    dora.waits("the refund is booked", payment(name), {"/refunded": total})


def reconcile(story):
    Actor(story, "root")("a reconciliation", "POST " + RECONCILIATION, until={"/differences": []}, omit=["/body"])


def read_amounts(tess, dora):
    for name in ("lostPart", "refundedPrice"):
        dora.reads(payment(name))
        dora.reads(reservation(name), **AMOUNTS)
    tess.reads(DINNER + "/balance", **BALANCE)


def december(story):
    tess, dora = Actor(story, "tess"), Actor(story, "dora")
    dinner = {"name": "Dinner", "currency": "GBP", "startsAt": "2081-03-01T18:00:00Z", "capacity": 60, **OWNED}
    tess("an event", "POST /v1/events", dinner, save="saved.dinner")
    seat = {"name": "Seat", "price": SEAT_PRICE, "maxPerUser": 20}
    tess("its seats", f"POST {DINNER}/ticket-types", seat, save="saved.seat")
    buy(dora, "lostPart", 4)
    dispute(dora, "lostPart", SEAT_PRICE)
    close_dispute(story, "lostPart", "lost")
    dora.waits("the release ends the tickets", reservation("lostPart"), {"/tickets/0/status": "cancelled"})
    buy(dora, "refundedPrice", 2, gift=1000)
    refund_at_gateway(dora, "refundedPrice", 2 * SEAT_PRICE, total=2 * SEAT_PRICE)
    buy(dora, "refundedHalf", 2)
    refund_at_gateway(dora, "refundedHalf", SEAT_PRICE, total=SEAT_PRICE)


def january(story):
    tess, dora = Actor(story, "tess"), Actor(story, "dora")
    for name in ("toWin", "toLose"):
        buy(dora, name, 1)
        dispute(dora, name, SEAT_PRICE)
    for name in ("toWin", "toLose", "refundedHalf"):
        dora.reads(payment(name), reservation(name))
    buy(dora, "openPart", 2)
    dispute(dora, "openPart", SEAT_PRICE)
    dora.reads(payment("openPart"))
    tess.waits("the fees are known", DINNER + "/balance", {"/sales/awaitingFees": 0})
    read_amounts(tess, dora)
    tess.reads(DINNER + "/refunds")
    waitlist(story)


def waitlist(story):
    """Leaves offers to abe and vic. eli is next."""
    tess, dora = Actor(story, "tess"), Actor(story, "dora")
    tess("two boxes", f"POST {DINNER}/ticket-types", {"name": "Box", "price": 6000, "quantity": 2}, save="box")
    dora("both are held", RESERVE, order("box", 2, "saved.dinner"), "boxes", save="saved.boxes")
    for who in ("abe", "vic", "eli"):
        Actor(story, who)("a user waits", f"POST {DINNER}/waitlist", {"ticketTypeId": "${box}", "quantity": 1}, "wait")
    dora("they are released", "DELETE " + reservation("boxes"))
    for who in ("abe", "vic"):
        await_offer(Actor(story, who))
        Actor(story, who).reads("/v1/users/me/waitlist", reservation(who + "Offer"))
    tess.reads(DINNER + "/waitlist")


def await_offer(user):
    user.waits("an offer", "/v1/users/me/waitlist", {"/items/0/status": "offered"},
               keep={f"saved.{user.who}Offer": "/items/0/reservationId"})


def resume(story):
    tess, dora = Actor(story, "tess"), Actor(story, "dora")
    # It reads each charge from the gateway again, and must book none of them anew.
    reconcile(story)
    read_amounts(tess, dora)
    for name, outcome, status in (("toWin", "won", "valid"), ("toLose", "lost", "cancelled")):
        close_dispute(story, name, outcome)
        dora.waits("the ticket is " + status, reservation(name), {"/tickets/0/status": status})
    close_dispute(story, "openPart", "won")
    dora.waits("a part is returned", payment("openPart"), {"/disputed": 0})
    refund_at_gateway(dora, "refundedHalf", SEAT_PRICE, total=2 * SEAT_PRICE)
    dora.waits("nothing of the price remains", reservation("refundedHalf"), {"/status": "refunded"})
    Actor(story, "abe")("an offer is paid", f"POST {reservation('abeOffer')}/payment", BY_CARD, "pay-offer")
    Actor(story, "vic")("the other is released", "DELETE " + reservation("vicOffer"))
    await_offer(Actor(story, "eli"))


def continue_sales(story):
    """Keeps each result in a variable, because the release has recorded none to compare it with."""
    tess, dora = Actor(story, "tess"), Actor(story, "dora")

    def refund(name, body, result, **more):
        tess("a refund", f"POST {reservation(name)}/refunds", body, result, **more)

    refund("lostPart", {"amount": 3 * SEAT_PRICE + 1}, "tooMuch", refused=True, keep={"tooMuch": "/code"})
    refund("lostPart", {"amount": 3 * SEAT_PRICE}, "rest", keep={"rest": "/amount"})
    refund("refundedPrice", {}, "divided", keep={"divided": "/amount"})
    close_dispute(story, "openPart", "lost")
    dora.waits("the suspended tickets are valid again", reservation("openPart"), {"/tickets/0/status": "valid"},
               keep={"first": "/tickets/0/id"})
    refund("openPart", {"ticketIds": ["${first}"]}, "disputed", keep={"disputed": "/amount"})
    refund("openPart", {}, "undisputed", keep={"undisputed": "/amount"})
    Actor(story, "root")("the accounts add up", "POST /v1/verify", keep={"holds": "/holds"})


def breaks(player):
    """Yields for the upgrade. Returns what is wrong, and a description of what was compared."""
    yield
    story = Story()
    continue_sales(story)
    play_all(player, story)
    # The release has booked 4,167 of the refund of 5,000 to the tickets, and the rest to the gift.
    wanted = {"tooMuch": "refund-too-large", "rest": 3 * SEAT_PRICE, "divided": 833, "disputed": 0,
              "undisputed": SEAT_PRICE, "holds": True}
    found = {name: player.variables[name] for name in wanted}
    wrong = [(name, "result", f"{found[name]} instead of {value}") for name, value in wanted.items()
             if str(found[name]) != str(value)]
    return wrong, "the refunds of three stored sales"
