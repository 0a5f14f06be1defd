"""A weekly meeting with answers and feedback, and a single meeting with few places."""
import datetime
import urllib.parse

from sampling import JSON, TIME_ZONE, Demo

SERIES = "Volunteers' weekly call"
SINGLE = "Visit to the new well"


def local(days: int, hour: int) -> str:
    """Returns the local time on the day that is `days` from today."""
    return f"{datetime.datetime.now(datetime.UTC).date() + datetime.timedelta(days=days)}T{hour:02}:00"


def find(demo: Demo, name: str) -> str | None:
    query = urllib.parse.urlencode({"organizationId": demo.organization, "status": "scheduled", "q": name})
    return next((str(meeting["id"]) for meeting in demo.organizer.items(f"/v1/meetings?{query}")), None)


def schedule(demo: Demo, details: JSON) -> str:
    """Creates a meeting, invites the donors, and lets all but the last of them answer."""
    body = {"organizationId": demo.organization, "timeZone": TIME_ZONE, **details}
    meeting = str(demo.organizer.post("/v1/meetings", body)["id"])
    people = [{"username": donor.username} for donor in demo.donors]
    demo.organizer.post(f"/v1/meetings/{meeting}/attendees", {"attendees": people})
    for donor, answer in zip(demo.donors[:-1], ["accepted", "accepted", "maybe", "rejected"], strict=False):
        donor.ask("PUT", f"/v1/meetings/{meeting}/rsvp", {"answer": answer})
    return meeting


def create(demo: Demo) -> dict[str, str]:
    if find(demo, SINGLE) is None:
        schedule(demo, {"name": SINGLE, "start": local(12, 9), "durationMinutes": 240, "capacity": 8,
                        "location": "At the bus stop by the office"})
    series = find(demo, SERIES)
    if series is None:
        first = local(-3, 18)
        series = schedule(demo, {"name": SERIES, "start": first, "recurrence": "FREQ=WEEKLY", "durationMinutes": 45,
                                 "link": "https://meet.example.org/volunteers",
                                 "agenda": "1. News from the projects\n2. Who helps at the next event\n3. Questions"})
        ratings = [(5, "Short and to the point."), (4, "Please send the figures beforehand.")]
        for donor, (rating, comment) in zip(demo.donors[:-1], ratings, strict=False):
            feedback = {"rating": rating, "comment": comment, "occurrence": first}
            donor.ask("PUT", f"/v1/meetings/{series}/feedback", feedback)
    # The tour changes the organizer's own answer.
    if demo.organizer.ask("GET", f"/v1/meetings/{series}/rsvp")[0] != 200:
        demo.organizer.post(f"/v1/meetings/{series}/attendees", {"attendees": [{"username": demo.organizer.username}]})
    return {"meeting": f"/meetings/{series}"}
