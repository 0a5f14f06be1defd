"""Steps for an organization's profile and team, publishing, pledges and statements.

They create the users and the organization that the later topics use: mia owns it, noa is a donor, and hal helps.
"""
import base64
import struct
import zlib

from .actor import CHECKOUT, CHECKOUT_SESSION, Actor, enter_card
from .money import SUCCEEDED, gift
from .payments import DONATE, card

CHARITY = "/v1/organizations/${saved.charity}"
OWNED = {"organizationId": "${saved.charity}"}
ROOF = "/v1/events/${roof}"
IBAN = "DE89 3704 0044 0532 0130 00"


def steps(story):
    mia, noa, hal = (Actor(story, who) for who in ("mia", "noa", "hal"))
    for user in (mia, noa, hal):
        user.signs_up()
        user.gets_link("link", "/confirm-email")
        user("the address is confirmed", "POST /v1/users/me/email/confirm", {"token": "${link}"})
    noa.tops_up(90000, "noa")
    profile(story, mia)
    team(mia, noa, hal)
    publishing(story, mia)
    pledges(mia, noa)
    checkout(story, noa)
    statements(story, mia, noa)


def picture():
    """The options of a request that uploads a grey PNG file."""
    width, height = 640, 400
    chunks = (
        b"IHDR" + struct.pack(">IIBBBBB", width, height, 8, 0, 0, 0, 0),
        b"IDAT" + zlib.compress((b"\0" + b"\x80" * width) * height),
        b"IEND",
    )
    png = b"\x89PNG\r\n\x1a\n" + b"".join(
        struct.pack(">I", len(chunk) - 4) + chunk + struct.pack(">I", zlib.crc32(chunk)) for chunk in chunks
    )
    return {"base64": base64.b64encode(png).decode(), "headers": {"Content-Type": "image/png"}}


def profile(story, mia):
    mia("a charity", "POST /v1/organizations", {"name": "Village Hall"}, save="saved.charity")
    root = Actor(story, "root")
    root("it is approved", f"POST {CHARITY}/approve")
    mia("its profile", f"PUT {CHARITY}/profile", {
        "slug": "hall-${run}", "legalName": "Village Hall e. V.", "address": "Mühlenweg 14\nKöln",
        "registrationNumber": "VR 1234", "contactEmail": "hall@example.org", "timeZone": "Asia/Tokyo",
        "taxYearStart": "01-01", "privacyNotice": "We keep your address for receipts.", "terms": "https://example.org/t",
    })
    # An owner would need a second factor that is a day old.
    root("its bank account", f"PUT {CHARITY}/bank-account", {"bankAccount": IBAN})
    root("a mistyped IBAN", f"PUT {CHARITY}/bank-account", {"bankAccount": IBAN[:-1] + "1"}, refused=True)
    mia("no logo", f"DELETE {CHARITY}/logo")
    mia("a logo", f"PUT {CHARITY}/logo", **picture())
    mia("a daily digest", f"PUT {CHARITY}/notification-settings", {"frequency": "daily"})
    mia.reads(*(f"{CHARITY}/{part}" for part in ("profile", "logo", "bank-account", "notification-settings")))
    Actor(story).reads("/o/hall-${run}")


def team(mia, noa, hal):
    invite = f"POST {CHARITY}/invitations"
    mia("an invitation", invite, {"email": hal.email, "role": "manager"}, "invite", keep={"link": "/token"})
    hal("it is accepted", "POST /v1/users/me/memberships", {"token": "${link}"}, "join")
    mia("another", invite, {"email": "typo@example.org", "role": "member"}, save="typo", keep={"link": "/token"})
    mia("it is withdrawn", f"DELETE {CHARITY}/invitations/${{typo}}")
    noa("it has ended", "POST /v1/users/me/memberships", {"token": "${link}"}, refused=True)
    mia("one stays open", invite, {"email": noa.email, "role": "member"}, keep={"saved.invitation": "/token"})
    mia.reads(CHARITY + "/invitations", CHARITY + "/activity")


def publishing(story, mia):
    draft = {"name": "Roof ${run}", "currency": "USD", "goal": 750000, "draft": True, **OWNED}
    mia("a draft", "POST /v1/events", draft, save="roof")
    Actor(story)("it is not public", "GET " + ROOF, refused=True)
    mia.edits("its story", ROOF, {
        "story": "## Why\n\n**Eleven** buckets.", "suggestedAmounts": [1000, 2500], "thankYou": "Thank you!",
        "slug": "roof-${run}",
    })
    mia("no picture", f"DELETE {ROOF}/picture")
    mia("a picture", f"PUT {ROOF}/picture", **picture())
    mia("it is published", f"POST {ROOF}/publish")
    mia("one stays a draft", "POST /v1/events", {**draft, "name": "Playground"})
    mia.reads(CHARITY + "/drafts", ROOF + "/listing", ROOF + "/qr")
    Actor(story).reads(ROOF, ROOF + "/picture", "/c/roof-${run}", "/v1/events?search=roof+${run}",
                       "/v1/events?organizationId=${saved.charity}&status=open")


def pledges(mia, noa):
    one = ROOF + "/pledges/${pledge}"
    mia("a pledge", f"POST {ROOF}/pledges", {"sponsor": "The bakery", "limit": 2000}, "pledge", save="pledge")
    options = gift(2500, "${roof}", source=card("tok_ok"), showName=True, allowContact=True, inHonorOf="Rosa")
    noa("a dedicated gift", DONATE, options, "dedicated", save="dedicated")
    mia.waits("it is matched", one, {"/matched": 2000})
    mia("another pledge", f"POST {ROOF}/pledges", {"sponsor": "The mill", "limit": 100}, save="pledge")
    mia("it is ended", "DELETE " + one)
    mia.reads(ROOF + "/pledges", ROOF + "/supporters")
    noa.reads("/v1/donations/${dedicated}")


def checkout(story, noa):
    noa("a gift on the card page", DONATE, gift(900, "${roof}", source=CHECKOUT), "abandoned")
    noa("its payment", "GET /v1/users/me/payments?limit=1", keep={"payment": "/items/0/id"})
    noa("it is abandoned", "POST /v1/payments/${payment}/cancel")
    noa("a monthly gift", "POST /v1/recurring-gifts", gift(600, "${roof}", interval="monthly"), "noa", save="monthly")
    one = "/v1/recurring-gifts/${monthly}"
    noa("a card for it", f"POST {one}/card", {"source": CHECKOUT}, find=CHECKOUT_SESSION)
    enter_card(story)
    noa.waits("the card is saved", one, {"/cardChange": "succeeded"})
    noa.reads(one)
    noa("another gift on the card page", DONATE, gift(800, "${roof}", source=CHECKOUT), "checkout", save="paid",
        find=CHECKOUT_SESSION)
    enter_card(story)
    noa.waits("it is paid", "/v1/donations/${paid}", SUCCEEDED)


def statements(story, mia, noa):
    noa.reads("/v1/users/me/statements", "/v1/users/me/statements/${saved.charity}?year=2080")
    mia("statements are mailed", f"POST {CHARITY}/statement-mailings", {"year": 2080}, "statements")
    mia.waits("all are sent", CHARITY + "/statement-mailings", {"/items/0/status": "finished"})
    mia.reads(CHARITY + "/statement-mailings")
    message = {"audience": "donors", "subject": "The roof is on", "text": "Come and see it."}
    one = CHARITY + "/messages/${message}"
    mia("a message to donors", f"POST {CHARITY}/messages", message, "message", save="message")
    story.receives("it arrives", "mail", to=noa.email, contains=["Come and see it."])
    mia.waits("it is sent", one, {"/status": "sent"})
    mia("nothing is left to stop", "DELETE " + one)
    mia.reads(CHARITY + "/messages")
