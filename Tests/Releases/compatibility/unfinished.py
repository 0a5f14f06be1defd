"""Leaves rows that exist only while something is under way, or after days, and lists the steps that finish them.

pending.py does the same for payments, deliveries and timers.
"""
from . import dispatch, guests, meetings, reports, security, support
from .accounts import PASSWORD
from .actor import BY_FORM, CHECKOUT, Actor, at_gateway, read_clock
from .debts import RECONCILIATION
from .money import WALLET, gift
from .payments import DONATE, by_card
from .story import Story

# Analytics store their counters once an account has this many entries.
COUNTED_ENTRIES = 100


def week_before():
    """Runs without a mail server. A week later, the guest is deleted, the mail is given up, and the report is due."""
    story = Story()
    guests.visit(story, "unused")
    eda = Actor(story, "eda")
    eda.signs_up()
    schedule = {"report": "sales", "format": "csv", "start": "2079-12-30T08:00", "timeZone": "UTC", "period": "all"}
    eda("a schedule", "POST /v1/report-schedules", {**schedule, "recipients": ["${eda}"]})
    eda("a meeting", "POST /v1/meetings", {"name": "Tea", "start": "2080-07-01T16:00", "timeZone": "UTC"}, save="tea")
    eda("a guest", "POST /v1/meetings/${tea}/attendees", {"attendees": [{"email": "lee@example.org"}]})
    story.log_in("root", "${admin.username}", "${admin.password}")
    Actor(story, "root").waits("an attempt fails", "/v1/jobs?kind=address-mail", {"/items/0/lastError": True})
    return story


def week_later():
    story = Story()
    story.log_in("root", "${admin.username}", "${admin.password}")
    Actor(story, "root").waits("a mail is given up", "/v1/jobs?status=dead", {"/items/0/id": True})
    return story


def with_calls():
    """Runs before outbound calls are held."""
    story = Story()
    eda, noa, abe, root = (Actor(story, who) for who in ("eda", "noa", "abe", "root"))
    story.log_in("eda")
    Actor(story)("a reset by address", "POST /v1/password-resets", {"email": eda.email})
    eda.reads("/v1/reports", "/v1/report-schedules")
    eda.tops_up(1000, "eda")
    eda("a cause", "POST /v1/events", {"name": "Pennies", "currency": "USD"}, save="pennies")
    for number in range(COUNTED_ENTRIES):
        eda("a gift", DONATE, gift(1, "${pennies}"), f"penny{number}", repeat=False)
    eda.reads("/v1/events/${pennies}/analytics")

    tia = Actor(story, "tia")
    tia.signs_up()
    tia.gets_link("saved.confirmation", "/confirm-email")
    security.add_second_factor(story, tia)

    dispatch.accept(noa, abe, "open-order")
    abe("arrive", f"POST {dispatch.ORDER}/arrive", dispatch.CODE)
    abe("a wrong code", f"POST {dispatch.ORDER}/start", {"code": "0000"}, refused=True)
    dispatch.request(Actor(story, "hal"), "searching")

    # The card page expires on the gateway's clock, so no step reads this recurring gift.
    eda("a yearly gift", "POST /v1/recurring-gifts", gift(100, "${pennies}", interval="yearly"), "eda", save="yearly")
    eda("an open card page", "POST /v1/recurring-gifts/${yearly}/card", {"source": CHECKOUT})
    eda("a recent decline", DONATE, by_card(100, "tok_declined", "${pennies}"), "decline", refused=True)
    charge = "amount=5001&currency=usd&payment_method=tok_ok"
    at_gateway(story, "a charge without a payment", "POST /v1/payment_intents",
               charge + "&metadata[gala_ledger]=${ledger}&metadata[gala_payment]=7", save="saved.unmatched")
    at_gateway(story, "it is confirmed", "POST /v1/payment_intents/${saved.unmatched}/confirm", "")
    root("it is found", "POST " + RECONCILIATION, until={"/differences/0/kind": "unmatched"})
    eda("a gift", DONATE, by_card(100, "tok_refund_late", "${pennies}"), "slow", save="slow")
    eda("a slow refund", "POST /v1/donations/${slow}/refunds", {}, "slow", save="slow", repeat=False)
    root("its balance transaction waits", "POST " + RECONCILIATION)
    eda.waits("the refund succeeds", "/v1/refunds/${slow}", {"/status": "succeeded"})
    return story


def without_mail_server():
    story = Story()
    Actor(story, "eda")("a mail", "POST /v1/users/me/email/confirmation")
    Actor(story, "root").waits("an attempt fails", "/v1/deliveries?status=waiting&userId=${eda}",
                               {"/items/0/tries/0/error": True})
    return story


def without_calls():
    story = Story()
    report = {"report": "${saved.definition}", "format": "json", **reports.SCOPE}
    Actor(story, "mia")("a queued report", "POST /v1/reports", report, save="saved.report")
    security.subscribe(story, Actor(story, "tia"))
    return story


def steps(story):
    office(story)
    orders(story)
    links(story)
    money(story)


def office(story):
    mia, anybody = Actor(story, "mia"), Actor(story)
    mia.waits("the queued report runs", "/v1/reports/${saved.report}", {"/status": "ready"})
    mia("its file", "GET /v1/reports/${saved.report}/file")
    mia("the preview is confirmed", "POST /v1/imports/${saved.import}/confirm")
    mia.waits("its stored file is booked", "/v1/imports/${saved.import}", {"/status": "done"})
    Actor(story, "noa")("the requester answers", f"POST {support.CASE}/messages", {"text": "No longer."})
    Actor(story, "abe")("the case is open again", "GET " + support.CASE)
    reply = support.mail("stored", "second", "In-Reply-To: <first-stored@example.org>")
    anybody("a reply joins its case", "POST /v1/inbound", reply, **meetings.MAIL)
    anybody("a guest changes their answer", "PUT " + meetings.RSVP, {"answer": "rejected"})


def orders(story):
    noa, abe = Actor(story, "noa"), Actor(story, "abe")
    abe("the open order starts", f"POST {dispatch.ORDER}/start", dispatch.CODE)
    abe("it stops", f"POST {dispatch.ORDER}/stop")
    noa("it is paid", f"POST {dispatch.ORDER}/payment", {"source": WALLET}, headers={"Idempotency-Key": "order"},
        keep={"invoice": "/invoiceId"})
    noa("invoice numbers continue", "GET /v1/invoices/${invoice}")
    dispatch.await_offer(abe)
    Actor(story, "hal")("the stored search is cancelled", f"POST {dispatch.REQUEST}/cancel")
    abe("the shift ends", f"PUT {dispatch.ME}/shift", {"online": False})


def links(story):
    Actor(story, "noa")("an invitation works", "POST /v1/users/me/memberships", {"token": "${saved.invitation}"})
    for link in ("saved.guestLink", "saved.guestSignIn"):
        guests.open_link(story, link)("it opens the gift", "GET /v1/donations/${saved.guestGift}")


def before_calls(story):
    """Removes the push subscription while calls are held, because it names the port of the recording's sandbox."""
    anybody, tia = Actor(story), Actor(story, "tia")
    login = {"username": "tia-stored", "password": PASSWORD}
    anybody("a second factor is needed", "POST /v1/sessions", login, refused=True)
    read_clock(story)
    anybody("the app's next code", "POST /v1/sessions", {**login, "code": "${totp ${saved.totp}|${later 30|${now}}}"},
            keep={"tia.token": "/accessToken"})
    tia("the stored subscription", "GET /v1/users/me/push-subscriptions", keep={"subscription": "/items/0/id"})
    tia("it is removed", "DELETE /v1/users/me/push-subscriptions/${subscription}")
    anybody("a recovery code", "POST /v1/sessions", {**login, "code": "${saved.recovery}"})
    tia("a confirmation link works", "POST /v1/users/me/email/confirm", {"token": "${saved.confirmation}"})


def money(story):
    root = Actor(story, "root")
    root("a guest is repaid", "POST /v1/guest-liabilities/${saved.gil}/repayments", {"amount": 500, "currency": "USD"},
         headers={"Idempotency-Key": "rest"})
    root("a payout is still flagged", "POST /v1/payouts/${saved.flaggedPayout}/approve", refused=True)
    root("an unmatched charge is accepted", f"POST {RECONCILIATION}/accept", {"id": "${saved.unmatched}"}, **BY_FORM)
    root("the ledger agrees with the gateway", "POST " + RECONCILIATION, until={"/differences": []}, **BY_FORM)
    root("the mail that was given up", "GET /v1/jobs?status=dead", keep={"job": "/items/0/id"})
    root("it is replayed", "POST /v1/jobs/${job}/replay")
