"""Checks that a release's closed months and issued documents stay the same, whatever a later one lets staff change."""
import json

from . import documents
from .books import Books
from .treasury import DECEMBER, NOVEMBER

FILE = "closed-month.json"


def contents(books, paths):
    """Of a PDF file only the text counts, because its bytes depend on the host's fonts."""
    files = {path: books.send("tess", path).expect().content for path in paths}
    return {
        path: " ".join(documents.text(file).split()) if file.startswith(b"%PDF-") else file.decode()
        for path, file in files.items()
    }


def record(folder, programs):
    with folder.signed_in(programs) as player:
        books = Books(player)
        trust = "/v1/organizations/" + player.variables["saved.trust"]
        exports = [f"{trust}/books{suffix}" for suffix in ("", ".csv", ".journal")]
        paths = [export + month for month in (NOVEMBER, DECEMBER) for export in exports]
        paths += [f"/v1/invoices/{each['id']}/paper" for each in books.items("tess", trust + "/invoices?year=2079")]
        folder.save(FILE, contents(books, paths))


def change_the_past(books):
    variables = books.player.variables
    trust = "/v1/organizations/" + variables["saved.trust"]

    def send(method, path, body):
        headers = {"Authorization": "Bearer " + variables["tess.token"], "Content-Type": "application/json"}
        return books.player.send(1, {"method": method, "path": path}, headers, json.dumps(body).encode()).expect().json

    cause = send("POST", "/v1/events", {"name": "Wells", "currency": "GBP", "organizationId": variables["saved.trust"]})
    gift = f"{trust}/offline-gifts/{variables['saved.third']}"
    send("POST", gift + "/cause", {"eventId": cause["id"]})
    send("POST", gift + "/refunds", {"amount": 500, "date": "2079-11-28"})
    send("PUT", trust + "/books/first-day", {"firstDay": "2079-11-15"})


def breaks(folder, player):
    """Yields for the upgrade. Returns what has changed, and a description of what was compared."""
    books, recorded = Books(player), folder.read(FILE)
    recorded |= folder.unmigrated.get("closed", {})

    def changes(stage):
        current = contents(books, recorded)
        return [(path, stage, "has changed") for path in recorded if current[path] != recorded[path]]

    found = changes("before finalizing")
    yield
    found += changes("after finalizing")
    change_the_past(books)
    return found + changes("after corrections"), f"{len(recorded)} files at 3 stages"
