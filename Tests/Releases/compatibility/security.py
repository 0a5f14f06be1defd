"""Steps for confirmed addresses, second factors, Web Push, moderation and erasure."""
from .accounts import PASSWORD
from .actor import BY_FORM, BY_SECTIONS, Actor, read_clock
from .notifications import SETTINGS

ME = "/v1/users/me"
WITH_PASSWORD = {"password": PASSWORD}


def steps(story):
    sam, root = Actor(story, "sam"), Actor(story, "root")
    sam.signs_up()
    second_factor(story, sam, root)
    push(story, sam)
    phone(story, Actor(story, "hal"))
    addresses(story, sam, root)
    moderation(Actor(story, "mia"), root)
    erasure(Actor(story, "eli"), root)


def add_second_factor(story, user):
    user("a secret", f"POST {ME}/second-factor", WITH_PASSWORD, keep={"saved.totp": "/secret"}, **BY_FORM)
    read_clock(story)
    user("it is activated", f"POST {ME}/second-factor/activate", {"code": "${totp ${saved.totp}|${now}}"},
         keep={"saved.recovery": "/recoveryCodes/0"}, **BY_FORM)


def second_factor(story, sam, root):
    add_second_factor(story, sam)
    sam("new recovery codes", f"POST {ME}/second-factor/recovery-codes", WITH_PASSWORD, **BY_FORM)
    sam("its state", f"GET {ME}/second-factor")
    root("as an admin sees it", "GET /v1/users/${sam}/second-factor")
    sam("it is removed", f"POST {ME}/second-factor/remove", WITH_PASSWORD)


def subscribe(story, user):
    keep = {"endpoint": "/endpoint", "p256dh": "/keys/p256dh", "auth": "/keys/auth"}
    Actor(story)("a browser", f"GET /web-push/{user.who}", node="sandbox", keep=keep, omit=["/headers", "/body"])
    subscription = {"endpoint": "${endpoint}", "keys": {"p256dh": "${p256dh}", "auth": "${auth}"}}
    user("it subscribes", f"POST {ME}/push-subscriptions", subscription, save="subscription")


def push(story, sam):
    Actor(story, "mia").reads("/v1/push-key")
    subscribe(story, sam)
    sam("all subscriptions", f"GET {ME}/push-subscriptions")
    for method in ("GET", "DELETE"):
        sam("one subscription", f"{method} {ME}/push-subscriptions/${{subscription}}")


def phone(story, hal):
    hal.edits("a number", SETTINGS, {"phone": "+4930901821"})
    story.receives("its code", "sms", contains=["+4930901821"], find={"code": r"(?<![\w+/-])(\d{6}) "})
    hal("it is confirmed", f"POST {ME}/phone/confirm", {"code": "${code}"})
    hal.reads(SETTINGS, ME)
    abe = Actor(story, "abe")
    abe.edits("a number that stays unconfirmed", SETTINGS, {"phone": "+4930901822"})
    abe("another code", f"POST {ME}/phone/confirmation")
    abe("another link", f"POST {ME}/email/confirmation")


def addresses(story, sam, root):
    anybody = Actor(story)
    sam.gets_link("link", "/confirm-email")
    anybody("confirmed without a session", "POST /v1/email-confirmations", {"token": "${link}", **WITH_PASSWORD})
    sam("no bounce mark", f"DELETE {ME}/bounce")
    sam.edits("another address", ME, {"email": "other-${run}@example.org"})
    sam.gets_link("link", "/restore-email")
    anybody("the change is undone", "POST /v1/email-changes/undo", {"token": "${link}"})
    root("no bounce mark", "DELETE /v1/users/${sam}/bounce")
    root("no second factor", "DELETE /v1/users/${sam}/second-factor")
    root("a test mail", "POST /v1/mail/test", {"address": "test@example.org"}, **BY_FORM)


def moderation(mia, root):
    mia("an event", "POST /v1/events", {"name": "Dubious", "currency": "USD"}, save="dubious")
    for step in ("hide", "show", "hide"):
        root(step, "POST /v1/events/${dubious}/" + step)
    for step in ("approve", "unapprove"):
        root(step, "POST /v1/organizations/${choir}/" + step)
    for step in ("block", "unblock", "block"):
        root(step, "POST /v1/users/${sam}/" + step)
    for name in ("events?listing=hidden", "approved-organizers", "blocked-users"):
        root.reads("/v1/moderation/" + name)


def erasure(eli, root):
    eli.signs_up()
    eli("the user's data", f"GET {ME}/export", **BY_SECTIONS)
    root("as an admin gets it", "GET /v1/users/${eli}/export", **BY_SECTIONS)
    eli("the account is deleted", "DELETE " + ME, WITH_PASSWORD)
    root("once more", "DELETE /v1/users/${eli}", **BY_FORM)
    root.reads("/v1/users/${eli}/erasure", **BY_FORM)
