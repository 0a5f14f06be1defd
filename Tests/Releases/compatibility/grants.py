"""Steps for what an account sets up and leaves standing, for bounce marks, and for mail that is still waiting."""
from . import administration
from .accounts import person
from .actor import Actor
from .guests import visit
from .money import gift
from .notifications import SETTINGS
from .payments import DONATE, card
from .treasury import OWNED, TRUST

RELEASE = "4c69735c"
INVITE = f"POST {TRUST}/invitations"
WEBHOOKS = {"chosen": {"events": ["donation.received", "donation.refunded"]}, "default": {}}
KEYS = {
    "organization": ("tess", {"scopes": ["gifts:read"], **OWNED}, TRUST + "/offline-gifts/${saved.first}"),
    "namespace": ("root", {"scopes": ["read", "write"], "namespace": "shop"}, "/v1/namespaces/shop/kv/greeting"),
    "cluster": ("root", {"scopes": ["cluster"]}, "/v1/cluster/backfills"),
}
UNREAD = {"omit": ["/body"]}


def webhook(name):
    return f"/v1/webhooks/${{saved.{name}Hook}}"


def december(story):
    tess, root = Actor(story, "tess"), Actor(story, "root")
    root("a namespace", "POST /v1/namespaces", {"name": "shop"})
    root("a key", "PUT /v1/namespaces/shop/kv/greeting", "hello", headers={"Content-Type": "application/octet-stream"})
    for name, (who, key, _) in KEYS.items():
        Actor(story, who)("an API key", "POST /v1/api-keys", {"name": name, **key},
                          keep={f"saved.{name}Key.token": "/secret"})
    for name, events in WEBHOOKS.items():
        tess("a webhook", f"POST {TRUST}/webhooks", {"url": f"http://${{sandbox}}/hooks/{name}", **events},
             save=f"saved.{name}Hook", keep={f"saved.{name}Secret": "/secret"})
    tess("a calendar feed", "POST /v1/users/me/calendar", find={"saved.calendar": r"/v1/calendars/([\w.-]+)"})
    tess("a device", "POST /v1/users/me/devices", {"token": "tess-phone"})
    tess.edits("its messages", SETTINGS, {"topics": {"receipts": ["inbox", "email", "push"]}})


def january(story):
    tess = Actor(story, "tess")
    for who, role in (("max", "owner"), ("abe", "member")):
        tess("an invitation", INVITE, {"email": Actor(story, who).email, "role": role},
             keep={f"saved.{who}Invitation": "/token"})
    tess("a user is added", f"PUT {TRUST}/members/${{saved.dora}}", {"role": "member"})
    Actor(story, "dora").reads("/v1/users/me/invitations")
    meeting = {"name": "Board", "start": "2080-06-01T09:00", "timeZone": "UTC", **OWNED}
    tess("a meeting", "POST /v1/meetings", meeting, save="board")
    tess("a guest", "POST /v1/meetings/${board}/attendees", {"attendees": [{"email": "jo@example.org", "name": "Jo"}]})
    story.receives("the invitation", "mail", to="jo@example.org", find={"saved.rsvp": r"/rsvps/([\w-]+)"})
    story.log_in("saved.session", "dora-${run}")
    marks(story)
    tess.reads(SETTINGS, *map(webhook, WEBHOOKS))


def marks(story):
    """The sandbox bounces mail to addresses that begin with `bounce`."""
    tess, user = Actor(story, "tess"), Actor(story, "bounce")
    Actor(story)("a user", "POST /v1/users", person("bounce"))
    story.log_in("bounce")
    user.waits("the address has bounced", SETTINGS, {"/emailStatus": "bounced"})
    user.reads(SETTINGS)
    guest = visit(story, "bounce.guest")
    monthly = gift(900, "${saved.roof}", "GBP", source=card("tok_ok"), interval="monthly")
    guest("a guest's monthly gift", "POST /v1/recurring-gifts", monthly, "bounce", save="saved.bouncedGift")
    tess("an invitation", INVITE, {"email": "bounce.team@example.org", "role": "member"})
    for address in (guest.email, "bounce.team@example.org"):
        story.receives("its mail", "mail", to=address)
    tess("another", INVITE, {"email": "tom@example.org", "role": "member"})
    story.receives("its mail", "mail", to="tom@example.org", find={"link": r"/v1/unsubscribe/([\w.-]*[\w-])"})
    Actor(story)("the address unsubscribes", "POST /v1/unsubscribe/${link}")


def hold_calls(story):
    Actor(story, "root").edits("calls are held", "/v1/config/effects", {"value": "hold"}, "PUT")


def leave_calls(story):
    """Leaves mail to a user and to an address, and requests to the webhooks."""
    Actor(story, "tess")("an invitation", INVITE, {"email": "una@example.org", "role": "member"})
    Actor(story, "abe")("a gift", DONATE, gift(4321, "${saved.roof}", "GBP", source=card("tok_ok")), "unsent")
    Actor(story, "tess").waits("its request waits", webhook("chosen") + "/deliveries?status=waiting", {"/items": True})


def release_calls(story):
    """The stored URLs have the port of the recording's sandbox."""
    for name in WEBHOOKS:
        Actor(story, "tess").edits("a webhook moves", webhook(name), {"url": f"http://${{sandbox}}/hooks/{name}"})
    administration.run_effects(story)


def resume(story):
    release_calls(story)
    story.receives("the waiting invitation is sent", "mail", to="una@example.org")
    story.receives("the waiting receipt is sent", "mail", to="abe-stored@example.org", contains=["43.21"])
    for name in WEBHOOKS:
        story.receives("the gift is reported", "hook", path="/hooks/" + name, secret=f"${{saved.{name}Secret}}",
                       contains=["donation.received", ":4321,"])
    for name, (_, _, path) in KEYS.items():
        Actor(story, f"saved.{name}Key")(f"the {name}'s key works", "GET " + path, **UNREAD)
    for who in ("max", "abe"):
        Actor(story, who)("an invitation works", "POST /v1/users/me/memberships",
                          {"token": f"${{saved.{who}Invitation}}"})
    Actor(story)("the calendar feed works", "GET /v1/calendars/${saved.calendar}")
    Actor(story)("a guest answers", "PUT /v1/rsvps/${saved.rsvp}", {"answer": "accepted"})
    story.refresh("saved.session")
    Actor(story, "bounce")("the mark is cleared", "DELETE /v1/users/me/bounce")
    Actor(story, "bounce")("it is gone", "GET " + SETTINGS)
