"""Checks that the two stored parts of a series act as one after the upgrade, and lose nothing by it."""
import json

RELEASE = "acea2bb1"
# A coming date of each part, and the later one after its move to another weekday.
NEXT = "2080-01-23T10:00"
LATER = "2080-02-06T10:00"
MOVED = "2080-02-07T10:00"


def results(player):
    """Yields each result with what was found, and what was expected."""
    def send(user, method, path, body=None, **headers):
        if user:
            headers["Authorization"] = "Bearer " + player.variables[user + ".token"]
        if body:
            headers["Content-Type"] = "application/json"
        return player.send(1, {"method": method, "path": path}, headers, body and json.dumps(body).encode()).expect()

    def read(path):
        return send("tess", "GET", path).json

    def kept():
        """Returns the files, answers and calendar ids of both parts."""
        return [(
            [send("dora", "GET", "/v1/attachments/" + file).text for file in read(part)["attachmentIds"]],
            [each["answer"] for each in read(part + "/attendees")["items"]],
            {line for line in send("dora", "GET", part + "/calendar.ics").text.splitlines() if line.startswith("UID:")},
        ) for part in (first, later)]

    first, later = ("/v1/meetings/" + player.variables["saved." + name] for name in ("board", "continuation"))
    yield "a date's answer", read(f"{later}/attendees?occurrence={LATER}")["items"][0]["answer"], "rejected"
    for link, expected in (("rsvp", True), ("laterRsvp", False)):
        page = send(None, "GET", f"/rsvps/{player.variables['saved.' + link]}/dates").text
        shown = [f"/dates/2080-{day}" in page for day in ("01-23", "02-06")]
        yield f"the parts on the page of {link}", shown, [expected, True]

    before, version = kept(), {"If-Match": send("tess", "GET", first).headers["etag"]}
    following = f"{first}/occurrences/{NEXT}/following?scope=series"
    send("tess", "PATCH", following, {"start": "2080-01-24T10:00"}, **version)
    yield "what a new weekday keeps", kept(), before
    yield "the minutes", read(first + "/occurrences")["items"][0]["minutes"], "The roof is approved."
    moved = read(f"{later}/occurrences/{MOVED}")
    yield "a date of the later part", (moved["agenda"], moved["location"]), ("Budget", "Library")
    send("tess", "POST", first + "/cancel?scope=series")
    yield "the later part after a cancellation", read(later)["status"], "cancelled"
