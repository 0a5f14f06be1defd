"""Steps for single dates of a series: one was held, one is cancelled, and one has moved.

The recorded steps keep its weekday, because later releases carry the dates differently if that changes.
`results` moves it.
"""
import json

from .actor import Actor
from .meetings import BOARD, upload
from .treasury import OWNED

RELEASE = "22e23611"
HELD, PLAIN, MOVED, CANCELLED = (f"2080-{day}T19:00" for day in ("01-09", "02-13", "03-12", "04-09"))


def date(occurrence):
    return f"{BOARD}/occurrences/{occurrence}"


def january(story):
    tess, dora = Actor(story, "tess"), Actor(story, "dora")
    tess("a series", "POST /v1/meetings", {
        "name": "Board", "start": HELD, "timeZone": "Europe/London", "recurrence": "FREQ=MONTHLY;BYDAY=2TU;COUNT=6",
        "location": "Back room", "agenda": "1. News", **OWNED,
    }, "board", save="saved.board")
    tess("a user is invited", f"POST {BOARD}/attendees", {"attendees": [{"username": "dora-${run}"}]})
    dora("the user accepts", f"PUT {BOARD}/rsvp", {"answer": "accepted"})
    dora("except for one date", f"PUT {BOARD}/rsvp", {"answer": "rejected", "occurrence": MOVED})
    tess.edits("a date's minutes", date(HELD), {"minutes": "The roof is approved."})
    upload(tess, "budget")
    tess.edits("a date moves", date(MOVED), {
        "start": "2080-03-16T10:00", "location": "Town hall", "agenda": "Budget", "attachmentIds": ["${budget}"],
    })
    tess.edits("a date is cancelled", date(CANCELLED), {"cancelled": True, "cancelReason": "Holidays"})
    tess.edits("the held date keeps its room", BOARD, {"location": "Library"})
    tess.reads(BOARD, BOARD + "/occurrences")
    tess.reads(f"{BOARD}/attendees?occurrence={MOVED}", omit=["/body/items/*/mail"])
    dora.reads(date(MOVED), f"{BOARD}/rsvp?occurrence={MOVED}")
    dora.reads(BOARD + "/calendar.ics", "/v1/attachments/${budget}")


def resume(story):
    tess, dora = Actor(story, "tess"), Actor(story, "dora")
    dora("the moved date is answered again", f"PUT {BOARD}/rsvp", {"answer": "accepted", "occurrence": MOVED})
    tess.edits("the series gets another agenda", BOARD + "?scope=series", {"agenda": "1. Accounts"})
    tess("the dates keep their own state", f"GET {BOARD}/occurrences")
    tess.edits("the cancelled date is restored", date(CANCELLED), {"cancelled": False})
    tess.edits("another date moves", date(PLAIN), {"start": "2080-02-14T19:00"})
    tess("the dates", f"GET {BOARD}/occurrences")


def results(player):
    """Moves the stored series from March on. Yields each result with what was found, and what was expected."""
    def send(method, path, body=None, **headers):
        headers |= {"Authorization": "Bearer " + player.variables["tess.token"], "Content-Type": "application/json"}
        return player.send(1, {"method": method, "path": path}, headers, body and json.dumps(body).encode())

    def move(start):
        version = {"If-Match": send("GET", board).expect().headers["etag"]}
        change = {"start": start, "recurrence": "FREQ=MONTHLY;BYDAY=3TU;COUNT=4"}
        return send("PATCH", f"{board}/occurrences/{MOVED}/following?scope=series", change, **version)

    board = "/v1/meetings/" + player.variables["saved.board"]
    refused = move("2080-04-16T19:00")
    yield "a move by a month", (refused.status, "12 March 2080" in refused.text), (409, True)
    later = move("2080-03-19T19:00").expect().json["id"]
    march, april, *rest = send("GET", f"/v1/meetings/{later}/occurrences").expect().json["items"]
    own = (march["start"], march["location"], march["agenda"], len(march["attachmentIds"]))
    yield "the moved date", own, ("2080-03-16T10:00", "Town hall", "Budget", 1)
    cancellation = (april["start"], april["cancelled"], april.get("cancelReason"))
    yield "the cancelled date", cancellation, ("2080-04-16T19:00", True, "Holidays")
    yield "the other dates", [each["start"] for each in rest], ["2080-05-21T19:00", "2080-06-18T19:00"]
    yield "the minutes", send("GET", f"{board}/occurrences/{HELD}").expect().json["minutes"], "The roof is approved."
