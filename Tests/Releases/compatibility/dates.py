"""Checks that a series keeps the state of its single dates when it moves: one was held, moved or cancelled."""
import json

RELEASE = "22e23611"
HELD, MOVED = "2080-01-09T19:00", "2080-03-12T19:00"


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
