"""Steps for meetings, their files and calendars."""
from . import sandbox
from .actor import Actor
from .charities import OWNED

BOARD = "/v1/meetings/${saved.board}"
RSVP = "/v1/rsvps/${saved.rsvp}"
GUEST = "jo-${run}@example.org"
# The first occurrence is over when cluster time begins, so it takes feedback.
FIRST, SECOND, THIRD = "2079-12-29T10:00", "2080-01-05T10:00", "2080-01-12T10:00"
MAIL = {"headers": {"Content-Type": "message/rfc822"}, "signed": sandbox.AS_MAIL_SERVER}


def steps(story):
    mia, noa = Actor(story, "mia"), Actor(story, "noa")
    series(mia)
    answers(story, mia, noa)
    calendars(story, noa)
    single(mia)
    mia.reads(BOARD, BOARD + "/occurrences", f"{BOARD}/occurrences/{SECOND}", BOARD + "/attendees",
              BOARD + "/feedback", "/v1/meetings?organizationId=${saved.charity}", "/v1/meetings?q=budget")
    noa.reads("/v1/meetings", BOARD + "/rsvp", "/v1/attachments/${agenda}")


def upload(user, name):
    user("a file", f"POST /v1/attachments?name={name}.txt", f"Grüße: {name}", name, save=name,
         headers={"Content-Type": "text/plain"})


def series(mia):
    upload(mia, "agenda")
    upload(mia, "unattached")
    mia.reads("/v1/attachments/${unattached}")
    board = {
        "name": "Board", "start": FIRST, "timeZone": "Asia/Tokyo", "recurrence": "FREQ=WEEKLY;COUNT=4",
        "durationMinutes": 45, "link": "https://meet.example.org/board", "attachmentIds": ["${agenda}"], **OWNED,
    }
    mia("a series", "POST /v1/meetings", board, "board", save="saved.board")
    mia("an unknown zone", "POST /v1/meetings", {**board, "timeZone": "Mars/Base"}, refused=True)
    mia.edits("its place", BOARD, {"location": "Back room", "agenda": "1. News"})
    mia.edits("one date moves", f"{BOARD}/occurrences/{SECOND}", {"start": "2080-01-06T14:00", "agenda": "Budget"})
    mia.edits("one is cancelled", f"{BOARD}/occurrences/{THIRD}", {"cancelled": True})


def answers(story, mia, noa):
    anybody, invite = Actor(story), f"POST {BOARD}/attendees"
    # The response wrongly names a user who has not answered yet.
    mia("a user is invited", invite, {"attendees": [{"username": "noa-${run}"}]}, omit=["/body/items/*/name"])
    mia("a guest is invited", invite, {"attendees": [{"email": GUEST, "name": "Jo"}]}, "invite-jo")
    mia("an address that bounces", invite, {"attendees": [{"email": "bounce.jo-${run}@example.org"}]},
        keep={"attendee": "/items/0/id"})
    story.receives("its invitation", "mail", to="bounce.jo-${run}@example.org")
    mia("it is removed", f"DELETE {BOARD}/attendees/${{attendee}}")
    noa("an answer", f"PUT {BOARD}/rsvp", {"answer": "accepted"})
    noa("one for a date", f"PUT {BOARD}/rsvp", {"answer": "maybe", "occurrence": SECOND})
    noa("feedback", f"PUT {BOARD}/feedback", {"rating": 4, "comment": "Short.", "occurrence": FIRST})
    story.receives("the guest's invitation", "mail", to=GUEST, contains=["/rsvps/"],
                   find={"saved.rsvp": r"/rsvps/([\w-]+)"})
    anybody("the guest answers", "PUT " + RSVP, {"answer": "accepted"})
    anybody("the same feedback", f"PUT {RSVP}/feedback", {"rating": 4, "comment": "Short.", "occurrence": FIRST})


def calendars(story, noa):
    anybody = Actor(story)
    anybody("the guest's file", f"GET {RSVP}/calendar.ics",
            find={"organizer": r"mailto:(gala\+[^@]+@example\.org)", "sequence": r"SEQUENCE:(\d+)"})
    reply = [
        f"From: {GUEST}", "To: ${organizer}", "Subject: Tentative", "Message-ID: <reply-${run}@example.org>",
        "Content-Type: text/calendar; method=REPLY", "", "BEGIN:VCALENDAR", "VERSION:2.0", "METHOD:REPLY",
        "BEGIN:VEVENT", "UID:meeting-${saved.board}@gala", "SEQUENCE:${sequence}", "DTSTAMP:20800101T000000Z",
        "ORGANIZER:mailto:${organizer}", f"ATTENDEE;PARTSTAT=TENTATIVE:mailto:{GUEST}",
        "END:VEVENT", "END:VCALENDAR", "",
    ]
    anybody("a calendar's reply", "POST /v1/inbound", "\r\n".join(reply), **MAIL)
    noa("no feed", "DELETE /v1/users/me/calendar")
    noa("a feed", "POST /v1/users/me/calendar", find={"calendar": r"/v1/calendars/([\w.-]+)"})
    noa.reads("/v1/users/me/calendar", BOARD + "/calendar.ics")
    anybody.reads(RSVP, "/v1/calendars/${calendar}")


def single(mia):
    outing = {"name": "Outing", "start": "2080-06-01T09:00", "timeZone": "UTC", "capacity": 8, **OWNED}
    mia("a single meeting", "POST /v1/meetings", outing, save="outing")
    for step in ("cancel", "archive"):
        mia(step, "POST /v1/meetings/${outing}/" + step)
