"""Steps for the books of a British charity that owns the site, up to a closed month with a bounced cheque.

They create the users of the other added topics too: tess is the treasurer, and the others are donors.
"""
from .actor import Actor

TRUST = "/v1/organizations/${saved.trust}"
OWNED = {"organizationId": "${saved.trust}"}
NOVEMBER = "?from=2079-11-01&to=2079-11-30"
DECEMBER = "?from=2079-12-01&to=2079-12-31"
USERS = ("tess", "dora", "max", "abe")


def steps(story):
    tess = Actor(story, "tess")
    sign_up(story)
    found_charity(tess, Actor(story, "root"))
    record_gift(tess, "first", 20000, "2079-11-05", donor={"name": "Margaret Okafor"})
    record_gift(tess, "second", 4000, "2079-11-12", donor={"name": "Peggy Hale"})
    record_gift(tess, "third", 75000, "2079-11-20", donor={"name": "Sample Tools Ltd", "company": True})
    deposit = {"date": "2079-11-25", "reference": "Slip 7", "giftIds": ["${saved.second}", "${saved.third}"]}
    tess("a deposit", f"POST {TRUST}/deposits", deposit, "deposit", save="saved.deposit")
    tess("a cheque bounces", f"POST {TRUST}/offline-payments/${{saved.second}}/bounce", {"date": "2079-11-29"})
    tess.reads(TRUST + "/deposits/${saved.deposit}")
    close_month(tess, "2079-11", NOVEMBER)


def sign_up(story):
    for who in USERS:
        user = Actor(story, who)
        user.signs_up()
        user.gets_link("link", "/confirm-email")
        user("the address is confirmed", "POST /v1/users/me/email/confirm", {"token": "${link}"})
        user("their id", "GET /v1/users/me", save="saved." + who)


def found_charity(tess, root):
    tess("a charity", "POST /v1/organizations", {"name": "Otter Valley Trust"}, save="saved.trust")
    root("it is approved", f"POST {TRUST}/approve")
    tess("its profile", f"PUT {TRUST}/profile", {
        "slug": "trust", "address": "1 Mill Lane\nBath", "country": "GB", "registrationNumber": "1234567",
        "timeZone": "Europe/London", "currency": "GBP",
    })
    tess("tax receipts", f"PUT {TRUST}/receipt-settings", {"country": "GB", "legalText": "Thank you."})
    tess("its cause", "POST /v1/events", {"name": "Roof", "currency": "GBP", **OWNED}, save="saved.roof")
    root.edits("the site is the charity's", "/v1/config/site.organization", {"value": "${saved.trust}"}, "PUT")


def record_gift(manager, name, amount, date, **more):
    """Keeps the gift in `saved.NAME`."""
    body = {"eventId": "${saved.roof}", "amount": amount, "date": date, "method": "cheque", "reference": name, **more}
    manager("an offline gift", f"POST {TRUST}/offline-gifts", body, name, save="saved." + name)


def close_month(tess, month, period):
    tess("the month is closed", f"POST {TRUST}/closed-months", {"month": month})
    tess.reads(TRUST + "/closed-months")
    read_month(tess, period)


def read_month(tess, period):
    tess.reads(f"{TRUST}/books{period}", f"{TRUST}/books.csv{period}", f"{TRUST}/books.journal{period}")


def resume(story):
    """Follows the other topics, none of which may have changed a closed month."""
    tess = Actor(story, "tess")
    record_gift(tess, "late", 1500, "2079-12-28", donor={"name": "Owen Price"})
    for period in (NOVEMBER, DECEMBER):
        read_month(tess, period)
