"""Steps for recurring gifts that are active, failing, or paused for each of the reasons.

The release pauses too much when a cause closes, and too little during a dispute. Those gifts are stored, but not read.
"""
from .actor import Actor, read_clock
from .guests import open_link, visit
from .money import gift
from .payments import card
from .treasury import OWNED

BEGIN = "POST /v1/recurring-gifts"
UNREAD = {"omit": ["/body"]}
# The card of each gift whose renewal is declined.
DECLINING = {
    "failing": "tok_chargeCustomerFail", "refused": "tok_do_not_try_again",
    "unconfirmed": "tok_authentication_required",
}


def one(name):
    return f"/v1/recurring-gifts/${{saved.{name}}}"


def begin(donor, name, amount, token="tok_ok", **more):
    body = gift(amount, "${saved.roof}", "GBP", source=card(token), interval="monthly") | more
    donor("a recurring gift", BEGIN, body, name, save="saved." + name, keep={"first": "/donationId"})


def renew(donor, name):
    """Makes the gift due in a moment."""
    read_clock(donor.story)
    donor.edits("its next date", one(name), {"nextAt": "${later 3|${now}}"}, **UNREAD)


def await_payment(donor, amount, status):
    latest = {"/items/0/amount": amount, "/items/0/status": status}
    donor.waits("the renewal is " + status, "/v1/users/me/payments?limit=1", latest, **UNREAD)


def december(story):
    dora = Actor(story, "dora")
    begin(dora, "paused", 1100)
    dora.edits("the donor pauses it", one("paused"), {"status": "paused"})
    begin(dora, "active", 1200, message="Every month")
    for index, (name, token) in enumerate(DECLINING.items()):
        begin(dora, name, 1300 + index, token)
    begin(dora, "ended", 1400)
    dora("the donor ends it", "DELETE " + one("ended"))
    for name, amount, anonymous in (("gus", 1600, False), ("ann", 3000, True)):
        guest = visit(story, name)
        begin(guest, name + "Gift", amount, anonymous=anonymous)


def january(story):
    dora = Actor(story, "dora")
    for index, name in enumerate(DECLINING):
        renew(dora, name)
        await_payment(dora, 1300 + index, "declined")
    for name in ("refused", "unconfirmed"):
        dora.waits("the bank's answer pauses it", one(name), {"/status": "paused"}, **UNREAD)
    dora.reads(*map(one, ("paused", "active", *DECLINING)))
    guest = visit(story, "gil")
    begin(guest, "gilGift", 1700)
    guest.gets_link("saved.guestLink", "/guest/open")
    unread(story)


def unread(story):
    tess, abe = Actor(story, "tess"), Actor(story, "abe")
    for name in ("closedCause", "hiddenCause"):
        tess("an appeal", "POST /v1/events", {"name": "Appeal", "currency": "GBP", **OWNED}, save="saved." + name)
        shares = [{"eventId": "${saved.roof}", "amount": 1100}, {"eventId": f"${{saved.{name}}}", "amount": 600}]
        begin(abe, name + "Gift", 0, allocations=shares)
    tess("one is closed", "POST /v1/events/${saved.closedCause}/close", **UNREAD)
    abe.waits("the release pauses the whole gift", one("closedCauseGift"), {"/status": "paused"}, **UNREAD)
    Actor(story, "root")("one is hidden", "POST /v1/events/${saved.hiddenCause}/hide", **UNREAD)
    begin(abe, "chargedBackGift", 1800, "tok_dispute_lost")
    abe.waits("a lost dispute pauses it", one("chargedBackGift"), {"/status": "paused"}, **UNREAD)


def resume(story):
    dora = Actor(story, "dora")
    dora.edits("the donor resumes a gift", one("paused"), {"status": "active"})
    renew(dora, "active")
    await_payment(dora, 1200, "succeeded")
    dora("it goes on", "GET " + one("active"))
    dora("a failing gift is ended", "DELETE " + one("failing"))
    open_link(story, "saved.guestLink")("a guest's link opens the gift", "GET " + one("gilGift"))
