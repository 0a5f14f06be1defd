"""Steps for the inbox, mail, password resets, webhooks and live feeds."""
from . import accounts, sandbox
from .money import gift

SETTINGS = "/v1/users/me/notification-settings"
RESET_TOKEN = r"#token=([\w-]+)"
UNSUBSCRIBE_TOKEN = r"/v1/unsubscribe/([\w-]+)"
ALL_CHANNELS = {"phone": "+49 30 901820", "topics": {"receipts": ["inbox", "email", "sms", "push"]}}


def steps(story):
    inbox(story)
    settings(story)
    mail(story)
    password_reset(story)
    webhooks(story)
    feeds(story)


def inbox(story):
    story.ask("notifications of one kind", "GET /v1/notifications?kind=places-offered", who="cleo",
              until={"/items/0/kind": "places-offered"}, keep={"notification": "/items/0/id"})
    story.ask("it is marked as read", "PUT /v1/notifications/read", {"upTo": "${notification}"}, "cleo")
    story.ask("it is not unread", "GET /v1/notifications?kind=places-offered&unread=true", who="cleo")


def settings(story):
    story.ask("the default settings", "GET " + SETTINGS, who="ben", keep={"version": "ETag"})
    seen = {"If-Match": "${version}"}
    story.ask("they are changed", "PATCH " + SETTINGS, {"language": "de", **ALL_CHANNELS}, "ben", seen)
    story.ask("a stale version", "PATCH " + SETTINGS, {"language": "fr"}, "ben", seen)
    story.ask("a device", "POST /v1/users/me/devices", {"token": "old-phone"}, "ben", keep={"device": "/id"})
    story.ask("it is removed", "DELETE /v1/users/me/devices/${device}", who="ben")


def mail(story):
    story.receives("a mail with an unsubscribe link", "mail", to="cleo-${run}@example.org",
                   contains=["/v1/unsubscribe/"], find={"saved.unsubscribe": UNSUBSCRIBE_TOKEN})
    story.ask("the link's page", "GET /v1/unsubscribe/${saved.unsubscribe}")
    story.ask("cleo unsubscribes", "POST /v1/unsubscribe/${saved.unsubscribe}")
    story.ask("her settings show it", "GET " + SETTINGS, who="cleo")
    story.ask("a user whose mail bounces", "POST /v1/users", accounts.person("bounce"), keep={"bounce": "/id"})
    story.log_in("bounce")
    story.ask("the address has bounced", "GET " + SETTINGS, who="bounce", until={"/emailStatus": "bounced"})
    story.ask("an administrator ends the sessions", "DELETE /v1/users/${bounce}/sessions", who="root")
    message, headers = "Subject: Hello\n\nThis is no report.", {"Content-Type": "message/rfc822"}
    story.ask("an inbound mail", "POST /v1/inbound", message, headers=headers, signed=sandbox.AS_MAIL_SERVER)
    story.ask("one without a signature", "POST /v1/inbound", message, headers=headers)


def password_reset(story):
    story.ask("dora signs up", "POST /v1/users", accounts.person("dora"), keep={"dora": "/id"})
    story.ask("the welcome mail", "GET /v1/deliveries?userId=${dora}&channel=email&status=delivered", who="root",
              until={"/items/0/kind": "welcome"}, keep={"delivery": "/items/0/id"})
    story.ask("it is sent again", "POST /v1/deliveries/${delivery}/redeliver", who="root")
    story.ask("she requests a reset", "POST /v1/password-resets", {"username": "dora-${run}"})
    story.receives("the mail with the link", "mail", to="dora-${run}@example.org", contains=["#token="],
                   find={"reset": RESET_TOKEN})
    completion = {"token": "${reset}", "password": "another long password"}
    story.ask("she sets a password", "POST /v1/password-resets/complete", completion)
    story.ask("the link works once", "POST /v1/password-resets/complete", completion)


def webhooks(story):
    add, one = "POST /v1/organizations/${ada}/webhooks", "/v1/webhooks/${webhook}"
    draft = {"url": "http://${sandbox}/hooks/${run}", "events": ["donation.received", "event.updated"]}
    story.ask("a webhook", add, draft, "ada", keep={"webhook": "/id"})
    story.ask("only managers add one", add, draft, "ben")
    story.ask("a new secret", f"POST {one}/secret", who="ada", keep={"secret": "/secret"})
    signed = {"path": "/hooks/${run}", "secret": "${secret}"}
    story.ask("a test", f"POST {one}/test", who="ada", keep={"delivery": "/id"})
    story.receives("the test arrives", "hook", contains=["webhook.test"], **signed)
    story.ask("its delivery", f"GET {one}/deliveries?status=delivered", who="ada",
              until={"/items/0/status": "delivered"})
    story.ask("it is sent again", f"POST {one}/deliveries/${{delivery}}/redeliver", who="ada")
    story.ask("a cursor for the feeds", "GET /v1/events/${school}/feed", who="ben", events=1,
              keep={"feed": "/0/id"}, form=["/body"])
    story.once("a donation", "POST /v1/donations", "hooked", gift(111, "${school}"), who="ben")
    story.receives("the donation arrives", "hook", contains=["donation.received", ":111,"], **signed)
    story.ask("nothing is left to send", f"GET {one}/deliveries?status=waiting", who="ada", until={"/items": []})
    story.ask("one webhook", "GET " + one, who="ada", keep={"version": "ETag"})
    # An enabled webhook would outlive this sandbox, whose port is in its URL.
    change = {"status": "disabled", "events": None}
    story.ask("it is disabled", "PATCH " + one, change, "ada", {"If-Match": "${version}"})
    story.ask("another webhook", add, draft, "ada", keep={"webhook": "/id", "version": "ETag"})
    story.ask("it is removed", "DELETE " + one, who="ada", headers={"If-Match": "${version}"})
    story.ask("the remaining webhooks", "GET /v1/organizations/${ada}/webhooks", who="ada")


def feeds(story):
    resumed = {"headers": {"Last-Event-ID": "${feed}"}, "who": "ben"}
    story.ask("totals, then the missed donation", "GET /v1/events/${school}/feed", events=2, **resumed,
              form=["/body/0/id", "/body/1/id", "/body/0/data/at"])
    story.ask("a missed notification", "GET /v1/notifications/feed", events=1, form=["/body"], **resumed)
    story.ask("an invalid event id", "GET /v1/notifications/feed", who="ben", headers={"Last-Event-ID": "x"})
