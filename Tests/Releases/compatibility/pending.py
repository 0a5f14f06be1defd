"""Leaves work pending in the recorded data, and lists the steps that show that a later release finishes it.

Outbound calls stay pending because the setting `effects` is `hold` in the recorded data. Timers cannot be held, so
they are set just before the kill, and belong to a user and an event that no other step reads.

Variables whose names begin with `saved.` are written to start.json.
"""
import time

from harness import Failed, wait_for

from . import accounts, sandbox, unfinished
from .contents import RUN, play_all, single
from .money import SUCCEEDED, WALLET, gift
from .notifications import ALL_CHANNELS, RESET_TOKEN, SETTINGS
from .payments import DONATE, by_card, card
from .story import Story
from .tickets import RESERVE, order

CAUSE = "${saved.cause}"
WEBHOOK = "/v1/webhooks/${saved.webhook}"
TIMER_SECONDS = 12


def divert_callbacks(deployment):
    """Has the sandbox send callbacks to its own outbox, so that only the nodes' jobs can settle payments.

    It also stops taking mail.
    """
    deployment.restart_sandbox("--callbacks", "http://${sandbox}/hooks/missed", "--smtp", "${unused}")


def hold_calls(player):
    """Leaves a dispute open and holds back calls. Returns steps that repeat the idempotent requests."""
    repeated = play_all(player, preparation())
    divert_callbacks(player.deployment)
    play_all(player, unfinished.without_mail_server())
    play_all(player, holding())
    return repeated


def leave_calls(player):
    """Leaves payments, refunds and deliveries unfinished. Returns steps that repeat the idempotent requests.

    The nodes must have restarted since `hold_calls`, so that none of them remembers that calls were allowed.
    """
    play_all(player, unfinished.without_calls())
    repeated = play_all(player, calls())
    # Lets the sandbox decide its late payments and refunds.
    time.sleep(5)
    jobs = wait_for(lambda: jobs_at_rest(player), "the jobs that make no calls have run")
    wanted = {"mail", "sms", "push", "webhook", "payment", "refund", "recurring-gift-by-card", "forgotten-card"}
    missing = wanted - {job["kind"] for job in jobs if job.get("held")}
    if missing:
        raise Failed(f"no job of these kinds is pending: {sorted(missing)}")
    return repeated


def jobs_at_rest(player):
    """Returns all jobs, unless one of them could run now."""
    now = player.play(single("GET /v1/events/${saved.show}/availability"))["body"]["at"]
    jobs = player.play(single("GET /v1/jobs?limit=1000"))["body"]["items"]
    return all(job.get("held") or job["status"] == "dead" or job["dueAt"] > now for job in jobs) and jobs


def sign_up(story, who):
    story.ask(f"{who} signs up", "POST /v1/users", accounts.person(who), keep={who: "/id"})
    story.log_in(who)


def buy(story, name, source, **more):
    """Reserves a place at the show as `saved.NAME`, and pays for it."""
    story.once(name, RESERVE, name, order("saved.entry", event="saved.show"), who="pat", keep={"saved." + name: "/id"})
    if source:
        payment = f"POST /v1/reservations/${{saved.{name}}}/payment"
        story.once(name + ": payment", payment, "pay-" + name, {"source": source}, who="pat", **more)


def reschedule(story, name, who, seconds):
    """Makes the recurring donation `saved.NAME` due in some seconds."""
    one = f"/v1/recurring-gifts/${{saved.{name}}}"
    story.ask("its version", "GET " + one, who=who, keep={"version": "ETag"})
    story.ask("the cluster's time", "GET /v1/events/${saved.show}/availability", keep={"now": "/at"})
    change = {"nextAt": f"${{later {seconds}|${{now}}}}"}
    story.ask("it is rescheduled", "PATCH " + one, change, who, {"If-Match": "${version}"}, until={"status": 200})


def preparation():
    story = Story()
    for who in ("olga", "pat"):
        sign_up(story, who)
    for name in ("cause", "show"):
        story.ask(name, "POST /v1/events", {"name": name, "currency": "USD"}, "olga", keep={"saved." + name: "/id"})
    story.ask("a ticket type", "POST /v1/events/${saved.show}/ticket-types", {"name": "Entry", "price": 800}, "olga",
              keep={"saved.entry": "/id"})
    story.ask("a promo code", "POST /v1/events/${saved.show}/promo-codes", {"code": "Größe", "percentOff": 50}, "olga")
    money = {"amount": 9000, "currency": "USD", "source": "tok_ok"}
    story.once("a top-up", "POST /v1/wallet/top-ups", "pat", money, who="pat")
    for name in ("renewed", "ended"):
        weekly = {**by_card(700, "tok_ok", CAUSE), "interval": "weekly"}
        story.once(name, "POST /v1/recurring-gifts", name, weekly, who="pat", keep={"saved." + name: "/id"})
    story.once("a donation to refund", DONATE, "slow", by_card(2000, "tok_refund_late", CAUSE), who="pat",
               keep={"saved.refunded": "/id"})
    buy(story, "unused", WALLET, keep={"saved.code": "/tickets/0/code"})
    story.ask("a reset", "POST /v1/password-resets", {"username": "pat-${run}"})
    story.receives("its link", "mail", to="pat-${run}@example.org", contains=["#token="],
                   find={"saved.reset": RESET_TOKEN})
    buy(story, "disputed", card("tok_dispute_won"), keep={"saved.ticket": "/tickets/0/id"})
    story.ask("the dispute is open", "GET /v1/tickets/${saved.ticket}", who="pat", until={"/status": "suspended"})
    return story


def holding():
    story = Story()
    story.ask("a webhook that fails", "POST /v1/organizations/${olga}/webhooks", {"url": "http://${sandbox}/nothing"},
              "olga", keep={"saved.webhook": "/id", "saved.secret": "/secret"})
    story.ask("a test", f"POST {WEBHOOK}/test", who="olga")
    story.ask("an attempt fails", f"GET {WEBHOOK}/deliveries", who="olga", until={"/items/0/tries/0/error": True})
    story.ask("the setting", "GET /v1/config/effects", who="root", keep={"version": "ETag"})
    story.ask("calls are held", "PUT /v1/config/effects", {"value": "hold", "comment": "Recorded"}, "root",
              {"If-Match": "${version}"})
    story.receives("the missed callback", "hook", path="/hooks/missed", contains=["charge.dispute.closed"],
                   find={"saved.dispute": r"(dp_\w+)"})
    return story


def calls():
    story = Story()
    story.ask("pat's settings", "GET " + SETTINGS, who="pat", keep={"version": "ETag"})
    story.ask("all channels", "PATCH " + SETTINGS, ALL_CHANNELS, "pat", {"If-Match": "${version}"})
    story.ask("a device", "POST /v1/users/me/devices", {"token": "pats-phone"}, "pat")
    story.once("a donation", DONATE, "unsent", gift(4321, CAUSE), who="pat")
    for name in ("late", "late_declined"):
        body = by_card(500, "tok_" + name, CAUSE)
        story.once(name, DONATE, name, body, who="pat", keep={"saved." + name: "/id"}, until={"status": 202})
    body = by_card(600, "tok_action", CAUSE, returnUrl="https://example.org/thanks")
    story.once("a payment to confirm", DONATE, "unconfirmed", body, who="pat", keep={"saved.unconfirmed": "/id"},
               find={"saved.intent": r"/pay/(\w+)"})
    buy(story, "processing", card("tok_late"), until={"status": 202})
    buy(story, "held", None)
    story.once("a refund", "POST /v1/donations/${saved.refunded}/refunds", "slow-refund", {}, who="olga",
               keep={"saved.refund": "/id"}, until={"status": 202})
    reschedule(story, "renewed", "pat", 4)
    story.ask("a card to forget", "DELETE /v1/recurring-gifts/${saved.ended}", who="pat")
    for name in ("requested", "approved"):
        payout = {"from": "gifts", "amount": 100, "bankAccount": "Olga's"}
        story.once(name, f"POST /v1/events/{CAUSE}/payouts", name, payout, who="olga", keep={"saved." + name: "/id"})
    story.ask("one is approved", "POST /v1/payouts/${saved.approved}/approve", who="root")
    story.ask("the dispute is still open", "GET /v1/tickets/${saved.ticket}", who="pat", until={"/status": "suspended"})
    return story


def leave_timers(player):
    """Sets two timers that become due just after the kill: a hold for which a user waits, and a recurring donation."""
    story = Story()
    sign_up(story, "tim")
    money = {"amount": 1000, "currency": "USD", "source": "tok_ok"}
    story.once("a top-up", "POST /v1/wallet/top-ups", "tim", money, who="tim")
    workshop = {"name": "Workshop", "currency": "USD"}
    story.ask("an event", "POST /v1/events", workshop, "tim", keep={"saved.workshop": "/id"})
    story.ask("one place", "POST /v1/events/${saved.workshop}/ticket-types",
              {"name": "Bench", "price": 100, "quantity": 1}, "tim", keep={"bench": "/id"})
    monthly = gift(250, "${saved.workshop}", interval="monthly")
    story.once("a recurring donation", "POST /v1/recurring-gifts", "tim", monthly, who="tim", keep={"saved.due": "/id"})
    reschedule(story, "due", "tim", TIMER_SECONDS)
    hold = order("bench", event="saved.workshop", holdSeconds=TIMER_SECONDS)
    story.once("a short hold", RESERVE, "short", hold, who="tim", keep={"saved.expiring": "/id"})
    wish = {"ticketTypeId": "${bench}", "quantity": 1}
    story.ask("a user waits", "POST /v1/events/${saved.workshop}/waitlist", wish, "busy")
    play_all(player, story)


def confirm_timers(player):
    """Fails if a timer has fired already. The recurring donation is the earlier one."""
    story = Story()
    story.ask("tim's donations", "GET /v1/users/me/donations", who="tim")
    if len(player.play(story.steps[0])["body"]["items"]) != 1:
        raise Failed("a timer fired before the nodes were killed: the machine is too busy")


def steps(repeated):
    """The steps of pending.jsonl. `repeated` are the steps that `leave_calls` has returned."""
    story = Story()
    unfinished.before_calls(story)
    release_calls(story)
    timers(story)
    payments(story)
    story.steps += repeated
    deliveries(story)
    continuation(story)
    unfinished.steps(story)
    story.ask("no job has failed", "GET /v1/jobs?status=dead", who="root")
    story.ask("the accounts add up", "POST /v1/verify", who="root", form=["/body/counts", "/body/currencies"])
    return story.steps


def release_calls(story):
    story.ask("the webhook", "GET " + WEBHOOK, who="olga", keep={"version": "ETag"})
    story.ask("it moves to this sandbox", "PATCH " + WEBHOOK, {"url": "http://${sandbox}/hooks/olga"}, "olga",
              {"If-Match": "${version}"})
    story.ask("calls are still held", "GET /v1/config/effects", who="root", keep={"version": "ETag"})
    story.ask("they are released", "PUT /v1/config/effects", {"value": "run"}, "root", {"If-Match": "${version}"})


def timers(story):
    story.log_in("tim", "tim-" + RUN)
    story.ask("the hold expires", "GET /v1/reservations/${saved.expiring}", who="tim", until={"/status": "expired"})
    story.ask("its place is offered", "GET /v1/users/me/waitlist", who="busy", until={"/items/0/status": "offered"})
    story.ask("the recurring donation is made once more", "GET /v1/users/me/donations", who="tim",
              until={"/items/1/status": "succeeded"})
    story.ask("the wallet has paid twice", "GET /v1/wallet", who="tim")


def payments(story):
    # Reading a single payment would settle it without its job, so these two steps wait on lists. Newest first: the
    # recurring donation, the ticket, the payment to confirm, the late decline, the late success.
    statuses = ("succeeded", "succeeded", "processing", "declined", "succeeded")
    settled = {f"/items/{index}/status": status for index, status in enumerate(statuses)}
    story.ask("jobs settle the payments", "GET /v1/users/me/payments?limit=5", who="pat", until=settled)
    story.ask("a job settles the refund", "GET /v1/jobs?kind=refund", who="root", until={"/items": []})
    story.ask("a late payment has succeeded", "GET /v1/donations/${saved.late}", who="pat")
    story.ask("another was declined", "GET /v1/donations/${saved.late_declined}", who="pat")
    story.ask("tickets are paid", "GET /v1/reservations/${saved.processing}", who="pat")
    story.ask("the refund has succeeded", "GET /v1/refunds/${saved.refund}", who="pat")
    story.ask("the saved card was charged", "GET /v1/users/me/donations?limit=1", who="pat")
    story.ask("the payer confirms", "GET /pay/${saved.intent}", node="sandbox", form=["/headers"])
    story.ask("that payment succeeds", "GET /v1/donations/${saved.unconfirmed}", who="pat", until=SUCCEEDED)
    callback = {"type": "charge.dispute.closed", "data": {"object": {"id": "${saved.dispute}"}}}
    story.ask("the dispute is won", "POST /v1/gateway/callbacks", callback, signed=sandbox.AS_GATEWAY)
    story.ask("its ticket is valid again", "GET /v1/tickets/${saved.ticket}", who="pat", until={"/status": "valid"})


def deliveries(story):
    story.receives("the receipt is sent", "mail", to=f"pat-{RUN}@example.org", contains=["43.21"])
    story.receives("the welcome mail is sent", "mail", to=f"tim-{RUN}@example.org")
    for kind in ("sms", "push"):
        story.receives("the receipt is sent", kind, contains=["43.21"], secret="whsec_" + sandbox.KEY)
    signed = {"path": "/hooks/olga", "secret": "${saved.secret}"}
    story.receives("the failed request is retried", "hook", contains=["webhook.test"], **signed)
    story.receives("the donation is reported", "hook", contains=["donation.received", ":4321,"], **signed)
    for kind in ("forgotten-card", "donation-settled", "mail", "webhook"):
        story.ask(f"no {kind} job is left", "GET /v1/jobs?kind=" + kind, who="root", until={"/items": []})


def continuation(story):
    """Uses what the release has handed out: holds, promo codes, ticket codes, payouts and links."""
    story.ask("a hold is paid", "POST /v1/reservations/${saved.held}/payment", {"source": WALLET}, "pat",
              {"Idempotency-Key": "after-upgrade"})
    story.ask("a promo code is used", RESERVE, order("saved.entry", event="saved.show", promoCode="gRÖßE"), "pat",
              {"Idempotency-Key": "promo-after-upgrade"})
    scan = {"code": "${saved.code}", "gate": "South", "nonce": "after-upgrade"}
    story.ask("a ticket is scanned", "POST /v1/check-ins", scan, "olga")
    signed = {"path": "/hooks/olga", "secret": "${saved.secret}"}
    story.receives("the scan is reported", "hook", contains=["ticket.checked_in"], **signed)
    story.receives("the sale is reported", "hook", contains=["reservation.paid", "${saved.held}"], **signed)
    story.ask("a payout is approved", "POST /v1/payouts/${saved.requested}/approve", who="root")
    story.ask("a payout is paid", "POST /v1/payouts/${saved.approved}/pay", {"bankReference": "B-18"}, "root")
    for name in ("cause", "show"):
        story.ask("all money is counted once", f"GET /v1/events/${{saved.{name}}}/balance", who="olga")
    story.ask("an unsubscribe link works", "POST /v1/unsubscribe/${saved.unsubscribe}")
    story.ask("a reset link works", "POST /v1/password-resets/complete",
              {"token": "${saved.reset}", "password": "another long password"})
