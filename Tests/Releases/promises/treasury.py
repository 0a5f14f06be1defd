"""Steps for a British charity's books: donor records, receipts, deposits and a closed month.

They create the users of the other added topics too: tess is the treasurer, dora a client, abe an associate, and
vic an admin.
"""
from .actor import Actor

TRUST = "/v1/organizations/${saved.trust}"
NOVEMBER = "?from=2079-11-01&to=2079-11-30"
DECEMBER = "?from=2079-12-01&to=2079-12-31"
USERS = ("tess", "dora", "abe", "vic")
# Later releases suggest further pairs.
PROFILE = {"omit": ["/body/duplicates"]}
# The gateway reports a fee in its own time, and jobs number receipts in any order.
GIFTS = {"omit": ["/body/items/*/fee", "/body/items/*/gatewayId", "/body/items/*/receiptNumber"]}


def found_charity(story):
    tess = Actor(story, "tess")
    for who in USERS:
        user = Actor(story, who)
        user.signs_up()
        user.gets_link("link", "/confirm-email")
        user("the address is confirmed", "POST /v1/users/me/email/confirm", {"token": "${link}"})
    charity(tess, "saved.trust", "Otter Valley Trust")
    tess("tax receipts", f"PUT {TRUST}/receipt-settings", {"country": "GB", "legalText": "Thank you."})
    cause = {"name": "Roof", "currency": "GBP", "organizationId": "${saved.trust}"}
    tess("its cause", "POST /v1/events", cause, save="saved.roof")


def steps(story):
    tess = Actor(story, "tess")
    found_charity(story)
    donors(tess)
    receipts(tess)
    corrections(tess)
    month_end(tess)
    tess.reads(TRUST + "/receipt-settings", TRUST + "/donors?prefix=true&q=oka")


def charity(owner, variable, name, **profile):
    path = f"/v1/organizations/${{{variable}}}"
    owner("a charity", "POST /v1/organizations", {"name": name}, save=variable, keep={"saved.charity": "/id"})
    Actor(owner.story, "root")("it is approved", f"POST {path}/approve")
    owner("its profile", f"PUT {path}/profile", {
        "slug": variable.removeprefix("saved.") + "-${run}", "address": "1 Mill Lane\nBath", "country": "GB",
        "registrationNumber": "1234567", "timeZone": "Europe/London", "currency": "GBP", "color": "#163f4b", **profile,
    })
    owner.reads(path + "/profile")


def record_gift(tess, name, amount, date, **more):
    """Keeps the gift in `saved.NAME`, its donor in `saved.NAMEDonor`, and its receipt in `saved.NAMEReceipt`."""
    body = {"eventId": "${saved.roof}", "amount": amount, "date": date, "method": "cheque", "reference": name, **more}
    tess("an offline gift", f"POST {TRUST}/offline-gifts", body, name, save="saved." + name,
         keep={f"saved.{name}Donor": "/contactId"})
    # Jobs number the receipts of corrections in any order.
    tess("its receipt", f"GET {TRUST}/gifts/${{saved.{name}}}/receipt", keep={f"saved.{name}Receipt": "/number"},
         form=["/body/number"])


def donors(tess):
    margaret = {"name": "Margaret Okafor", "firstName": "Margaret", "lastName": "Okafor", "email": "m@example.org"}
    record_gift(tess, "first", 20000, "2079-11-05", donor=margaret)
    record_gift(tess, "second", 4000, "2079-11-12", donor={"name": "Peggy Hale", "address": "2 Hill\nBath"})
    record_gift(tess, "third", 75000, "2079-11-20", donor={"name": "Sample Tools Ltd", "company": True})
    donor = TRUST + "/donors/${saved.firstDonor}"
    tess("a donor is corrected", "PATCH " + donor, {"address": "2 Hill\nBath BA1 1AA", "allowContact": True}, **PROFILE)
    tess("two records are one person", f"POST {donor}/merge", {"donorId": "${saved.secondDonor}"}, **PROFILE)
    tess.reads(donor + "/profile", **PROFILE)
    tess.reads(TRUST + "/donors/${saved.secondDonor}", TRUST + "/offline-gifts/${saved.third}")


def receipts(tess):
    receipt = TRUST + "/receipts/${saved.thirdReceipt}"
    correction = {"name": "Sample Tools Limited", "address": "9 Quay\nBristol", "company": True}
    tess("a receipt is corrected", f"POST {receipt}/replace", correction, "replace")
    tess("one is mailed", f"POST {TRUST}/receipts/${{saved.firstReceipt}}/resend", None, "resend")
    tess.story.receives("it arrives", "mail", to="m@example.org", contains=["Otter Valley Trust"])
    tess.reads(receipt, receipt + "/paper", TRUST + "/gifts/${saved.third}/receipt")


def corrections(tess):
    tess("the first day of the books", f"PUT {TRUST}/books/first-day", {"firstDay": "2079-11-01"})
    record_gift(tess, "history", 2500, "2079-10-10", donor={"name": "Owen Price"})
    record_gift(tess, "refunded", 9000, "2079-11-21", method="transfer", contactId="${saved.historyDonor}")
    refunded = TRUST + "/offline-gifts/${saved.refunded}"
    tess("a part is paid back", f"POST {refunded}/refunds", {"amount": 1000, "date": "2079-12-02"}, "refund")
    tess.reads(TRUST + "/gifts/${saved.refunded}/receipt", refunded, TRUST + "/offline-gifts/${saved.history}")
    tess.reads(TRUST + "/books/first-day")


def month_end(tess):
    tess("account codes", f"PUT {TRUST}/account-codes", {"bank": "1200", "gifts": "4000"})
    deposit = {"date": "2079-11-25", "reference": "Slip 7", "giftIds": ["${saved.first}", "${saved.third}"]}
    tess("a deposit", f"POST {TRUST}/deposits", deposit, "deposit", save="saved.deposit")
    tess("the month is closed", f"POST {TRUST}/closed-months", {"month": "2079-11"})
    tess.reads(*(f"{TRUST}/{part}" for part in ("account-codes", "closed-months", "deposits", "undeposited-gifts")))
    tess.reads(TRUST + "/deposits/${saved.deposit}")
    closed_month(tess)


def closed_month(tess):
    tess.reads(*(f"{TRUST}/books{suffix}{NOVEMBER}" for suffix in ("", ".csv", ".journal")))


def resume(story):
    """Continues the stored books."""
    tess = Actor(story, "tess")
    record_gift(tess, "late", 1500, "2079-11-28", contactId="${saved.firstDonor}")
    closed_month(tess)
    tess("a refund is removed", f"POST {TRUST}/offline-gifts/${{saved.refunded}}/remove-refund", {}, "unrefund")
