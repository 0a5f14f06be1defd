"""Checks that the exports of a release's closed month keep their bytes, whatever a later release lets staff change."""
import json

from .books import Books, is_login
from .treasury import NOVEMBER

FILE = "closed-month.json"


def sign_in(folder, player):
    for step in filter(is_login, folder.steps("stored")):
        player.play(step)
    return Books(player), "/v1/organizations/" + player.variables["saved.trust"]


def exports(books, trust):
    paths = [f"{trust}/books{suffix}{NOVEMBER}" for suffix in ("", ".csv", ".journal")]
    return {path: books.send("tess", path).expect().content.decode() for path in paths}


def record(folder, programs):
    with folder.upgraded(programs) as (player, _):
        folder.save(FILE, exports(*sign_in(folder, player)))


def change_the_past(books, trust):
    variables = books.player.variables

    def send(method, path, body):
        headers = {"Authorization": "Bearer " + variables["tess.token"], "Content-Type": "application/json"}
        return books.player.send(1, {"method": method, "path": path}, headers, json.dumps(body).encode()).expect().json

    cause = send("POST", "/v1/events", {"name": "Wells", "currency": "GBP", "organizationId": variables["saved.trust"]})
    gift = f"{trust}/offline-gifts/{variables['saved.third']}"
    send("POST", gift + "/cause", {"eventId": cause["id"]})
    send("POST", gift + "/refunds", {"amount": 500, "date": "2079-11-28"})
    send("PUT", trust + "/books/first-day", {"firstDay": "2079-11-15"})


def breaks(folder, player):
    """Finalizes the upgrade. Returns what has changed, and a description of what was compared."""
    (books, trust), recorded = sign_in(folder, player), folder.read(FILE)
    stages = {
        "before finalizing": lambda: None,
        "after finalizing": books.upgrade,
        "after corrections": lambda: change_the_past(books, trust),
    }
    found = []
    for stage, reach in stages.items():
        reach()
        current = exports(books, trust)
        found += [(path, stage, "has other bytes") for path in recorded if current[path] != recorded[path]]
    return found, f"{len(recorded)} files at {len(stages)} stages"
