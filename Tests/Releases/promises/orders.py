"""Steps for orders that the charity of treasury.py sells on its own site. The associate is abe.

The books with orders, a refunded order's earnings, and what an associate sees of a client are not recorded, because the
release gets them wrong.
"""
from . import dispatch
from .actor import Actor
from .charities import IBAN
from .debts import RECONCILIATION
from .dispatch import ME, ORDER
from .payments import card
from .treasury import TRUST

SITE = "/v1/config/site.organization"


def steps(story):
    """Runs in December."""
    tess, dora, abe, root = (Actor(story, who) for who in ("tess", "dora", "abe", "root"))
    root.edits("the site is the charity's", SITE, {"value": "${saved.trust}"}, "PUT")
    dispatch.services(tess, dora, abe)
    for name in ("cardOrder", "refundedOrder", "cashOrder"):
        dispatch.accept(dora, abe, name)
        dispatch.work(abe)
        keep = {"saved." + name: "/id", "invoice": "/invoiceId"}
        if name == "cashOrder":
            abe("cash is received", f"POST {ORDER}/cash", {"received": True, "tip": 100}, name, keep=keep)
        else:
            dora("paid by card", f"POST {ORDER}/payment", {"source": card("tok_ok"), "tip": 200}, name, keep=keep)
        dora.reads("/v1/invoices/${invoice}")
    refunds = "/v1/orders/${saved.refundedOrder}/refunds"
    tess("a refund", "POST " + refunds, {"amount": 333, "reason": "A scratch"}, "scratch")
    tess.waits("it succeeds", refunds, {"/items/0/status": "succeeded"})
    abe("a payout", f"POST {ME}/payouts", {"amount": 500, "currency": "USD", "bankAccount": IBAN}, "earnings")
    root("the books get the gateway's balance", "POST " + RECONCILIATION, until={"/differences": []})
    tess.reads("/v1/orders/${saved.cardOrder}", "/v1/orders/${saved.cashOrder}", refunds)
    tess.reads("/v1/orders/${saved.cardOrder}/history", TRUST + "/invoices?year=2079")
    abe.reads(ME + "/payouts")


def close_month(story):
    Actor(story, "tess")("the orders' month is closed", f"POST {TRUST}/closed-months", {"month": "2079-12"})


def leave_open(story):
    """Leaves an order at work, and a booking."""
    dora, abe = Actor(story, "dora"), Actor(story, "abe")
    dispatch.accept(dora, abe, "open-order")
    for step in ("arrive", "start"):
        abe(step, f"POST {ORDER}/{step}", dispatch.CODE)
    dispatch.request(Actor(story, "vic"), "booking", startsAt="2080-01-25T09:00:00Z")


def resume(story):
    dora = Actor(story, "dora")
    dora("the open order is paid", f"POST {ORDER}/payment", {"source": card("tok_ok")}, "open-order",
         keep={"invoice": "/invoiceId"})
    dora("its invoice", "GET /v1/invoices/${invoice}")
    Actor(story, "vic")("the booking is cancelled", f"POST {dispatch.REQUEST}/cancel", omit=["/body/search*"])


def become_platform(story):
    """Lets later steps create another charity."""
    Actor(story, "root").edits("the site becomes a platform", SITE, None, "DELETE", omit=["/body"])
