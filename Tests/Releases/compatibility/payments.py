"""Steps for card payments, refunds, disputes, payouts and recurring donations."""
from . import sandbox
from .money import SUCCEEDED, gift

DONATE = "POST /v1/donations"


def card(token, **more):
    """A card as the source of a payment."""
    return {"type": "card", "token": token, **more}


def by_card(amount, token, event="${school}", **more):
    """The body of a donation from a card."""
    return gift(amount, event, source=card(token, **more))


def steps(story):
    school = {"name": "School", "currency": "USD"}
    story.ask("a cause for card payments", "POST /v1/events", school, "ada", keep={"school": "/id"})
    # The sandbox opens a dispute after two seconds and closes it after four. Other steps run meanwhile.
    for result in ("won", "lost"):
        body = by_card(3000, f"tok_dispute_{result}", "${event}")
        story.once(f"a payment whose dispute is {result}", DONATE, result, body, who="cleo", keep={result: "/id"})
    cards(story)
    refunds(story)
    payouts(story)
    recurring(story)
    disputes(story)


def cards(story):
    keep = {"cardGift": "/id", "cardTransaction": "/transactions/0/id"}
    story.once("a donation by card", DONATE, "card", by_card(20000, "tok_ok"), who="ben", keep=keep)
    story.once("the same again", DONATE, "card", by_card(20000, "tok_ok"), who="ben")
    story.ask("the last payment", "GET /v1/users/me/payments?limit=1", who="ben", keep={"payment": "/items/0/id"})
    story.ask("a payment", "GET /v1/payments/${payment}", who="ben")
    story.ask("another user's payment", "GET /v1/payments/${payment}", who="cleo")
    story.once("a declined card", DONATE, "card-declined", by_card(100, "tok_declined"), who="ben")
    story.once(
        "a card that needs confirmation", DONATE, "action",
        by_card(400, "tok_action", returnUrl="https://example.org/thanks"), who="ben",
        keep={"action": "/id"}, find={"intent": r"/pay/(\w+)"},
    )
    story.ask("no receipt before the payment", "GET /v1/donations/${action}/receipt", who="ben")
    story.ask("the payer confirms", "GET /pay/${intent}", node="sandbox", form=["/headers"])
    story.ask("the donation succeeds", "GET /v1/donations/${action}", who="ben", until=SUCCEEDED)
    story.ask("a receipt", "GET /v1/donations/${cardGift}/receipt?size=a4", who="ben")
    story.ask("the yearly statement", "GET /v1/users/me/donations/statement?year=2080&size=letter", who="ben")
    callback = {"type": "customer.created", "data": {"object": {"id": "cus_1"}}}
    story.ask("a callback", "POST /v1/gateway/callbacks", callback, signed=sandbox.AS_GATEWAY)
    story.ask("a callback without a signature", "POST /v1/gateway/callbacks", callback)


def refunds(story):
    path = "POST /v1/donations/${cardGift}/refunds"
    part = {"allocations": [{"eventId": "${school}", "amount": 500}], "reason": "Too generous"}
    story.once("a partial refund to a card", path, "refund", part, who="ada", keep={"refund": "/id"})
    story.once("the same again", path, "refund", part, who="ada")
    story.once("the donor cannot refund", path, "own-refund", {}, who="ben")
    share = "POST /v1/transactions/${cardTransaction}/refunds"
    story.once("a refund of one share", share, "share", {"amount": 250, "reason": "A mistake"}, who="ada")
    story.once("more than was paid", share, "excess", {"amount": 10**6}, who="ada")
    story.once("a refund to a wallet", "POST /v1/transactions/${hiddenTransaction}/refunds", "wallet", {}, who="ada")
    story.ask("a refund", "GET /v1/refunds/${refund}", who="ben")
    story.ask("another user's refund", "GET /v1/refunds/${refund}", who="cleo")
    story.ask("the event's refunds", "GET /v1/events/${school}/refunds", who="ada")
    story.ask("the event's balance", "GET /v1/events/${school}/balance", who="ada")
    story.ask("only organizers see it", "GET /v1/events/${school}/balance", who="ben")
    body = by_card(600, "tok_refund_fails", "${event}")
    story.once("a card that returns refunds", DONATE, "returns", body, who="cleo", keep={"returns": "/id"})
    story.once(
        "its refund", "POST /v1/donations/${returns}/refunds", "returned", {}, who="ada", keep={"returned": "/id"}
    )


def payouts(story):
    path = "POST /v1/events/${school}/payouts"
    request = {"from": "gifts", "amount": 1000, "bankAccount": "DE02 1203 0000 0000 2020 51"}
    reason = {"reason": "Wrong account"}
    histories = {
        "paid": [("approve", None, "root"), ("pay", {"bankReference": "B-17"}, "root")],
        "failed": [("approve", None, "root"), ("fail", reason, "root")],
        "rejected": [("reject", reason, "root")],
        "cancelled": [("cancel", None, "ada")],
    }
    for name, decisions in histories.items():
        story.once(f"a payout that will be {name}", path, "payout-" + name, request, who="ada", keep={"payout": "/id"})
        for verb, body, who in decisions:
            story.ask(f"{name}: {verb}", "POST /v1/payouts/${payout}/" + verb, body, who)
    story.ask("a cancelled payout cannot be approved", "POST /v1/payouts/${payout}/approve", who="root")
    story.once("more than the event has", path, "payout-excess", {**request, "amount": 10**7}, who="ada")
    story.once("sales before the event ends", path, "payout-early", {**request, "from": "sales"}, who="ada")
    story.ask("a payout", "GET /v1/payouts/${payout}", who="ada")
    story.ask("the event's payouts", "GET /v1/events/${school}/payouts", who="ada")
    story.ask("the latest payouts", "GET /v1/payouts?limit=2", who="root")


def recurring(story):
    path, one = "POST /v1/recurring-gifts", "/v1/recurring-gifts/${recurring}"
    monthly = gift(300, "${school}", interval="monthly", message="Every month", anonymous=True)
    story.once("monthly from the wallet", path, "monthly", monthly, who="ben", keep={"recurring": "/id"})
    story.once("the same again", path, "monthly", monthly, who="ben")
    story.ask("a recurring donation", "GET " + one, who="ben", keep={"version": "ETag"})
    story.ask("another user's", "GET " + one, who="cleo")
    seen = {"If-Match": "${version}"}
    story.ask("it is paused", "PATCH " + one, {"status": "paused"}, "ben", seen)
    story.ask("a stale version", "PATCH " + one, {"status": "active"}, "ben", seen)
    yearly = {**by_card(900, "tok_ok"), "interval": "yearly"}
    story.once("yearly from a card", path, "yearly", yearly, who="ben")
    declined = {**by_card(900, "tok_declined"), "interval": "weekly"}
    story.once("a declined first payment", path, "weekly-declined", declined, who="ben")
    weekly = {**yearly, "interval": "weekly"}
    story.once("weekly from a card", path, "weekly", weekly, who="ben", keep={"recurring": "/id"})
    story.ask("it is ended", "DELETE " + one, who="ben")
    story.ask("ben's recurring donations", "GET /v1/users/me/recurring-gifts", who="ben")


def disputes(story):
    story.ask("the returned refund goes to the wallet", "GET /v1/refunds/${returned}", who="cleo",
              until={"/to": "wallet", **SUCCEEDED})
    # Newest first: the card that returns refunds, the lost dispute, the won dispute.
    story.ask("one dispute is lost and one is won", "GET /v1/users/me/payments?limit=3", who="cleo",
              until={"/items/1/disputed": 3000, "/items/2/disputed": 0})
    story.once("a disputed payment cannot be refunded", "POST /v1/donations/${lost}/refunds", "disputed", {}, who="ada")
