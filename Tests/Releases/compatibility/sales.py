"""Checks that a release's disputed ticket sales, and those refunded in the gateway's dashboard, can be continued.

The release has ended all tickets after a dispute of a part, and divided a refund of exactly their price with the gift.
Later releases decide both differently, but must keep what was booked.
"""
from .actor import Actor, at_gateway
from .contents import play_all
from .story import Story

RELEASE = "22e23611"
SEAT_PRICE = 2500


def reservation(name):
    return f"/v1/reservations/${{saved.{name}}}"


def close_dispute(story, name, outcome):
    form = f"dispute=${{saved.{name}Dispute}}&outcome={outcome}"
    at_gateway(story, "the dispute is " + outcome, "POST /dashboard/close-dispute", form)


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
