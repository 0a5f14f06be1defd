"""Steps for a series of meetings that was split by "this and following".

No date moves after it was answered, no text changes after it was held, no part is cancelled, and the numbers of answers
are not recorded: later releases treat those differently.
"""
from .actor import Actor
from .charities import OWNED
from .meetings import BOARD, GUEST, RSVP, upload

CONTINUATION = "/v1/meetings/${saved.continuation}"
HELD, NEXT, SPLIT, LATER = (f"2080-{day}T10:00" for day in ("01-16", "01-23", "01-30", "02-06"))


def steps(story):
    tess, dora, guest = Actor(story, "tess"), Actor(story, "dora"), Actor(story)
    upload(tess, "accounts")
    tess("a series", "POST /v1/meetings", {
        "name": "Board", "start": HELD, "timeZone": "Europe/London", "recurrence": "FREQ=WEEKLY;COUNT=6",
        "location": "Back room", "agenda": "1. News", "attachmentIds": ["${accounts}"], **OWNED,
    }, save="saved.board")
    tess.edits("a date's minutes", f"{BOARD}/occurrences/{HELD}", {"minutes": "The roof is approved."})
    tess.edits("a date's agenda", f"{BOARD}/occurrences/{LATER}", {"agenda": "Budget"})
    tess("a user is invited", f"POST {BOARD}/attendees", {"attendees": [{"username": "dora-${run}"}]})
    tess("so is a guest", f"POST {BOARD}/attendees", {"attendees": [{"email": GUEST, "name": "Jo"}]})
    story.receives("the invitation", "mail", to=GUEST, contains=["/rsvps/"], find={"saved.rsvp": r"/rsvps/([\w-]+)"})
    guest("the guest answers", "PUT " + RSVP, {"answer": "maybe"})
    dora("the user accepts", f"PUT {BOARD}/rsvp", {"answer": "accepted"})
    for date in (NEXT, LATER):
        dora("except for one date", f"PUT {BOARD}/rsvp", {"answer": "rejected", "occurrence": date})
    split(tess)
    for part, date in ((BOARD, NEXT), (CONTINUATION, LATER)):
        tess.reads(part, part + "/occurrences")
        tess.reads(part + "/attendees", omit=["/body/items/*/mail"])
        dora.reads(part + "/rsvp", f"{part}/rsvp?occurrence={date}", part + "/calendar.ics")
    dora.reads(f"{BOARD}/occurrences/{HELD}", f"{CONTINUATION}/occurrences/{LATER}")
    dora.reads("/v1/attachments/${accounts}", "/v1/attachments/${budget}")
    guest.reads(RSVP, RSVP + "/calendar.ics")


def split(tess):
    tess("its version", "GET " + BOARD, keep={"version": "ETag"}, omit=["/body"])
    tess("another room from one date on", f"PATCH {BOARD}/occurrences/{SPLIT}/following", {"location": "Library"},
         headers={"If-Match": "${version}"}, save="saved.continuation")
    tess.waits("the attendees follow", CONTINUATION + "/attendees", {"/items/1": True}, omit=["/body"])
    upload(tess, "budget")
    tess.edits("the later part gets a file", CONTINUATION, {"attachmentIds": ["${budget}"]})
    tess("and its own guest", f"POST {CONTINUATION}/attendees", {"attendees": [{"email": "kim-${run}@example.org"}]})
    tess.story.receives("that invitation", "mail", to="kim-${run}@example.org", contains=["/rsvps/"],
                        find={"saved.laterRsvp": r"/rsvps/([\w-]+)"})
    Actor(tess.story).reads("/v1/rsvps/${saved.laterRsvp}")


def resume(story):
    dora = Actor(story, "dora")
    Actor(story)("a stored link answers", "PUT " + RSVP, {"answer": "accepted"})
    dora("a date's answer changes", f"PUT {CONTINUATION}/rsvp", {"answer": "maybe", "occurrence": LATER})
    dora("the other date's stays", f"GET {BOARD}/rsvp?occurrence={NEXT}")
