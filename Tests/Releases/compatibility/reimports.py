"""Checks that an upgrade mails nobody, and that the stored imports can then be repeated and undone."""
import collections
import json

from harness import wait_for

from .books import Books
from .treasury import DECEMBER

RELEASES = ("a25f5083", "acea2bb1")
# The file of the stored import `saved.import`.
HEADER = "Transaction ID,Name,Email,Amount,Date,Method,Status,Refund Amount"
EXPORT = (
    "TX-000001,Zoë Roth,zoe@example.org,50.00,2079-12-03,Bank transfer,Paid,",
    "TX-000002,Ivo Berg,ivo@example.org,80.00,2079-12-04,Bank transfer,Paid,30.00",
    "TX-000003,Al Noor,al@example.org,9.00,2079-12-05,Bank transfer,Failed,",
    ",Eva Stone,eva@example.org,21.00,2079-12-06,Bank transfer,Paid,",
    ",Tom Reed,,120.00,2079-12-09,Bank transfer,Paid,",
)
# The jobs between a change and the mail server.
MAIL_JOBS = (
    "receipts-update", "ticket-receipt", "receipt-mail", "invoice-mail", "meeting-fact", "meeting-fan-out",
    "meeting-notice", "order-fact", "engagement-notification", "dispatch-event", "mail-admission", "report",
)


class Treasurer:
    def __init__(self, player):
        self.player, self.books = player, Books(player)
        self.trust = "/v1/organizations/" + player.variables["saved.trust"]

    def send(self, method, path, body=None):
        headers = {"Authorization": "Bearer " + self.player.variables["tess.token"]}
        if isinstance(body, dict):
            headers["Content-Type"], body = "application/json", json.dumps(body)
        return self.player.send(1, {"method": method, "path": path}, headers, body and body.encode()).expect().json

    def finish(self, upload, verb, status):
        path = "/v1/imports/" + upload
        self.send("POST", f"{path}/{verb}")
        wait_for(lambda: self.send("GET", path)["status"] == status, "the import is " + status)

    def gifts(self):
        """Returns the net amounts of December's gifts."""
        return sorted(gift["net"] for gift in self.books.items("tess", f"{self.trust}/gifts{DECEMBER}") if gift["net"])

    def deliveries(self):
        """Includes those that are not sent yet."""
        def is_idle():
            return not any(job["kind"] in MAIL_JOBS for job in self.books.items("root", "/v1/jobs?limit=1000"))

        wait_for(is_idle, "the documents' jobs have run")
        return {each["id"]: each["kind"] for each in self.books.items("root", "/v1/deliveries?limit=1000")}


def repeat_and_undo(tess):
    """Yields each step with what it has left, and what it should have."""
    variables, stored = tess.player.variables, tess.gifts()
    # The release has answered Tom's row, and could find that answer only under his name.
    tess.send("PATCH", f"{tess.trust}/donors/{variables['saved.recordedDonor']}", {"name": "Thomas Hale"})
    again = tess.send("POST", f"{tess.trust}/imports?eventId={variables['saved.roof']}", "\n".join([HEADER, *EXPORT]))
    yield "the questions of a repeated file", again["questions"] + again["plan"]["warnings"], []
    tess.finish(again["id"], "confirm", "done")
    yield "a repeated file", tess.gifts(), stored
    tess.finish(variables["saved.import"], "undo", "undone")
    yield "an undo of what the repeated file has too", tess.gifts(), stored
    tess.finish(again["id"], "undo", "undone")
    for name in ("receipted", "separate", "correction", "overlap"):
        tess.finish(variables["saved." + name], "undo", "undone")
    yield "an undo of all imports", tess.gifts(), [12000]


def breaks(player, before):
    """Yields for the upgrade. Returns what is wrong, and a description of what was compared."""
    yield
    tess, known = Treasurer(player), collections.Counter(before["deliveries"])
    found = [("the upgrade", kind, "is sent") for kind in collections.Counter(tess.deliveries().values()) - known]
    for step, result, expected in repeat_and_undo(tess):
        if result != expected:
            found.append((step, "result", f"{result} instead of {expected}"))
    if not tess.books.send("root", "/v1/verify", "POST").expect().json["holds"]:
        found.append(("POST /v1/verify", "/holds", "is false"))
    return found, f"{known.total()} deliveries, and the stored imports"
