"""Steps about events, wallets and donations."""

WALLET = {"type": "wallet"}
SUCCEEDED = {"/status": "succeeded"}


def gift(amount, event="${event}", currency="USD", **more):
    return {"allocations": [{"eventId": event, "amount": amount}], "currency": currency, "source": WALLET, **more}


def steps(story):
    events(story)
    top_ups(story)
    donations(story)
    looking_at_gifts(story)
    endings(story)
    outcomes(story)
    verification(story)


def events(story):
    well = {
        "name": "A well for the village", "description": "Forty metres deep.\nWith a pump.", "currency": "USD",
        "goal": 500000, "startsAt": "2027-05-01T10:00:00+02:00", "endsAt": "2027-05-02T10:00:00Z",
        "timeZone": "Europe/Paris", "location": "Under the old tree", "capacity": 120,
    }
    keep = {"event": "/id", "version": "ETag"}
    story.once("ada makes an event", "POST /v1/events", "event", well, who="ada", keep=keep)
    story.once("the same once more", "POST /v1/events", "event", well, who="ada")
    story.once("the key with another body", "POST /v1/events", "event", {**well, "name": "A mill"}, who="ada")
    party = {"name": "Garden party", "currency": "USD", "organizationId": "${organization}"}
    story.ask("one of an organization", "POST /v1/events", party, "ada", keep={"party": "/id"})
    lamps = {"name": "Lamps", "currency": "JPY", "goal": {"amount": 90000, "currency": "JPY"}}
    story.ask("one in another currency", "POST /v1/events", lamps, "ada", keep={"lamps": "/id"})
    story.ask("one of others' organization", "POST /v1/events", party, "ben")
    story.ask("a currency that there is not", "POST /v1/events", {**party, "currency": "XYZ"}, "ada")
    story.ask("a time zone that there is not", "POST /v1/events", {**party, "timeZone": "Mars/Base"}, "ada")
    story.ask("an end before the start", "POST /v1/events", {**well, "endsAt": "2027-04-01T10:00:00Z"}, "ada")
    story.ask("a goal in another currency", "POST /v1/events", {**lamps, "currency": "USD"}, "ada")
    story.ask("an unknown member", "POST /v1/events", {**party, "colour": "red"}, "ada")
    story.ask("all events", "GET /v1/events?limit=2", keep={"cursor": "/nextCursor"})
    story.ask("more events", "GET /v1/events?limit=1&cursor=${cursor}")
    story.ask("a cursor that is none", "GET /v1/events?cursor=abc")
    story.ask("an event", "GET /v1/events/${event}")
    story.ask("nothing has changed", "GET /v1/events/${event}", headers={"If-None-Match": "${version}"})
    story.ask("an event that there is not", "GET /v1/events/7")
    seen = {"If-Match": "${version}"}
    change = {"name": "A deep well", "goal": None, "capacity": 150}
    story.ask("ada changes the event", "PATCH /v1/events/${event}", change, "ada", seen, keep={"next": "ETag"})
    story.ask("a version that has passed", "PATCH /v1/events/${event}", change, "ada", seen)
    story.ask("no version", "PATCH /v1/events/${event}", change, "ada")
    story.ask("another user may not", "PATCH /v1/events/${event}", change, "ben", seen)
    now = {"If-Match": "${next}"}
    story.ask("capacity below one", "PATCH /v1/events/${event}", {"capacity": 0}, "ada", now)


def top_ups(story):
    money = {"amount": 50000, "currency": "USD", "source": "tok_ok"}
    path = "POST /v1/wallet/top-ups"
    story.ask("an empty wallet", "GET /v1/wallet", who="ben")
    story.once("ben tops up", path, "top-up", money, who="ben", keep={"topUp": "/id"})
    story.once("the same once more", path, "top-up", money, who="ben")
    story.once("the key with another body", path, "top-up", {**money, "amount": 1}, who="ben")
    story.ask("no key", path, money, "ben")
    story.once("a card that is declined", path, "declined", {**money, "source": "tok_declined"}, who="ben")
    story.once("declined once more", path, "declined", {**money, "source": "tok_declined"}, who="ben")
    story.once("a source that there is not", path, "source", {**money, "source": "tok_gold"}, who="ben")
    story.once("an amount of nothing", path, "nothing", {**money, "amount": 0}, who="ben")
    late = {"amount": 700, "currency": "EUR", "source": "tok_late"}
    story.once("a payment whose result comes later", path, "late", late, who="cleo", keep={"late": "/id"})
    story.ask("its result", "GET /v1/wallet/top-ups/${late}", who="cleo", until=SUCCEEDED)
    story.ask("a top-up", "GET /v1/wallet/top-ups/${topUp}", who="ben")
    story.ask("another user does not see it", "GET /v1/wallet/top-ups/${topUp}", who="ada")
    story.ask("cleo's wallet", "GET /v1/wallet", who="cleo")


def donations(story):
    path = "POST /v1/donations"
    two = gift(1250, message="For clear water\nto drink")
    two["allocations"].append({"eventId": "${party}", "amount": 750})
    keep = {"gift": "/id", "transaction": "/transactions/0/id"}
    story.once("ben gives to two events", path, "gift", two, who="ben", keep=keep)
    story.once("the same once more", path, "gift", two, who="ben")
    story.once("the key with another body", path, "gift", gift(1), who="ben")
    hidden = {"hidden": "/id", "hiddenTransaction": "/transactions/0/id"}
    story.once("ben gives anonymously", path, "hidden", gift(99, anonymous=True), who="ben", keep=hidden)
    story.ask("no key", path, gift(1), "ben")
    story.once("more than the wallet holds", path, "rich", gift(10**9), who="ben")
    story.once("more than the wallet holds, once more", path, "rich", gift(10**9), who="ben")
    story.once("an event that there is not", path, "nowhere", gift(1, event="7"), who="ben")
    story.once("another currency than the event's", path, "yen", gift(1, event="${lamps}"), who="ben")
    story.once("an amount of nothing", path, "nothing", gift(0), who="ben")
    story.once("nothing to give to", path, "nobody", {**gift(1), "allocations": []}, who="ben")
    story.once("a source that there is not", path, "barter", {**gift(1), "source": {"type": "barter"}}, who="ben")


def looking_at_gifts(story):
    story.ask("a donation", "GET /v1/donations/${gift}", who="ben")
    story.ask("for operators, too", "GET /v1/donations/${gift}", who="root")
    story.ask("another user does not see it", "GET /v1/donations/${gift}", who="cleo")
    for who in ("ben", "ada", "root"):
        story.ask(f"a movement as {who} sees it", "GET /v1/transactions/${transaction}", who=who)
    story.ask("an anonymous donor is not named", "GET /v1/transactions/${hiddenTransaction}", who="ada")
    story.ask("a top-up's movement", "GET /v1/transactions/${topUp}", who="ben")
    story.ask("another user does not see it", "GET /v1/transactions/${transaction}", who="cleo")
    story.ask("what ben has given", "GET /v1/users/me/donations", who="ben")
    story.ask("the last of it", "GET /v1/users/me/donations?limit=1", who="ben", keep={"cursor": "/nextCursor"})
    story.ask("and before", "GET /v1/users/me/donations?limit=1&cursor=${cursor}", who="ben")
    for who in ("ada", "cleo"):
        story.ask(f"what the event was given, as {who} sees it", "GET /v1/events/${event}/donations", who=who)
    story.ask("no history without a token", "GET /v1/events/${event}/donations")
    moment = {"form": ["/body/at"]}
    story.ask("the event's totals", "GET /v1/events/${event}/totals", keep={"moment": "/at"}, **moment)
    story.ask("totals of a moment", "GET /v1/events/${event}/totals?at=${moment}", **moment)
    story.ask("totals of nothing", "GET /v1/events/7/totals")
    story.ask("totals of the future", "GET /v1/events/${event}/totals?at=3999-01-01T00:00:00Z")
    story.ask("a moment that is none", "GET /v1/events/${event}/totals?at=yesterday")
    story.ask("ben's wallet", "GET /v1/wallet", who="ben")
    story.ask("ben's wallet at a moment", "GET /v1/wallet?at=${moment}", who="ben")
    # The parts of a donation to several events have no order of their own.
    story.ask("how it came to that", "GET /v1/wallet/entries", who="ben", form=["/body/items"])
    story.ask("the last entry", "GET /v1/wallet/entries?limit=1", who="ben", keep={"cursor": "/nextCursor"})
    story.ask("the entry before", "GET /v1/wallet/entries?limit=1&cursor=${cursor}", who="ben", form=["/body/items"])


def endings(story):
    place = "/v1/events/${party}"
    story.ask("another user may not", "POST " + place + "/close", who="ben")
    story.once("the event is closed", "POST " + place + "/close", "close", who="ada")
    story.once("the same once more", "POST " + place + "/close", "close", who="ada")
    story.ask("it cannot close again", "POST " + place + "/close", who="ada")
    story.once("a donation to a closed event", "POST /v1/donations", "closed", gift(1, event="${party}"), who="ben")
    story.ask("another user may not cancel it", "POST " + place + "/cancel", who="ben")
    story.once("the event is cancelled", "POST " + place + "/cancel", "cancel", who="ada")
    story.ask("it cannot be cancelled again", "POST " + place + "/cancel", who="ada")
    story.ask("an event that there is not", "POST /v1/events/7/close", who="ada")
    story.ask("an event that there is not", "POST /v1/events/7/cancel", who="ada")


def outcomes(story):
    for key, what in (("gift", "a gift"), ("rich", "a gift that was refused"), ("never", "an unknown request")):
        address = "GET /v1/outcomes/${outcome POST /v1/donations|" + key + "-${run}}"
        story.ask(f"the outcome of {what}", address, who="ben")
    story.ask("an outcome of what is no request", "GET /v1/outcomes/abc", who="ben")


def verification(story):
    sums = ["/body/counts", "/body/currencies", "/body/at"]
    story.ask("the accounts add up", "POST /v1/verify", who="root", form=sums)
    story.ask("at a past moment", "POST /v1/verify?at=${moment}", who="root", form=sums)
