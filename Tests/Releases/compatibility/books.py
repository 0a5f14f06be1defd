"""Checks that a release's data gets donor records, and keeps its receipts, contacts and balances."""
import re
import urllib.parse

from harness import Failed, wait_for

from . import documents

# The recorded reads that must give the release's own responses once the backfills are complete.
KEPT = re.compile(r"/(balance|totals|wallet|donors|contacts|offline-gifts|statements)\b(?!/entries|/feed)")
RECEIPTS_PER_USER = 3


def is_login(step):
    return any(name.endswith(".token") for name in step.get("keep", {}))


def is_kept(step):
    request = step.get("request", {})
    return request.get("method") == "GET" and bool(KEPT.search(request["path"]))


class Books:
    """Reads a deployment as each of the users who are logged in."""

    def __init__(self, player):
        self.player = player
        # The recorded `saved.NAME.token` are not sessions of users.
        logins = (re.fullmatch(r"(\w+)\.token", name) for name in player.variables)
        self.users = sorted({login[1] for login in logins if login} - {"root"})

    def send(self, user, path, method="GET", body=None):
        headers = {"Authorization": "Bearer " + self.player.variables[user + ".token"]}
        return self.player.send(1, {"method": method, "path": path}, headers, body)

    def items(self, user, path):
        query = ""
        while True:
            page = self.send(user, path + query).expect().json
            yield from page["items"]
            if not page.get("nextCursor"):
                return
            query = ("&" if "?" in path else "?") + "cursor=" + page["nextCursor"]

    def upgrade(self):
        wait_for(lambda: self.send("root", "/v1/cluster/upgrade/finalize", "POST").status == 204, "the upgrade")
        self.await_backfills()

    def await_backfills(self):
        wait_for(
            lambda: all(each["state"] == "readable" for each in self.items("root", "/v1/cluster/backfills")),
            "the backfills",
            600,
        )

    def donors(self):
        """Returns each named donor with a manager and the list's path."""
        events = self.items("root", "/v1/events?limit=1000")
        personal = {self.send(user, "/v1/users/me").expect().json["id"] for user in self.users}
        found = []
        for organization in sorted(personal | {event.get("organizationId") for event in events} - {None}):
            path = f"/v1/organizations/{organization}/donors"
            if user := next((each for each in self.users if self.send(each, path + "?limit=1").status == 200), None):
                found += [(user, path, row["donor"]) for row in self.items(user, path) if row["donor"]["name"]]
        if not found:
            raise Failed("the data has no donor")
        return found

    def is_indexed(self, user, path, donor, name):
        """After the backfill, a search finds only stored records."""
        merged = self.send(user, f"{path}/{donor}").expect().json["donor"]["id"]
        hits = self.items(user, f"{path}?prefix=true&q={urllib.parse.quote(name)}")
        return any(row["donor"]["id"] == merged for row in hits)

    def receipts(self):
        """Returns a donor and a path for some receipts of each user."""
        found = []
        for user in self.users:
            page = self.send(user, "/v1/users/me/donations").expect().json["items"]
            paid = [each for each in page if each["status"] == "succeeded"][-RECEIPTS_PER_USER:]
            found += [(user, f"/v1/donations/{each['id']}/receipt") for each in paid]
        return found

    def facts(self, user, path):
        """Returns the numbers, the amounts and the donor's name that a receipt shows."""
        text = documents.text(self.send(user, path).expect().content)
        name = self.send(user, "/v1/users/me").expect().json["name"]
        return set(re.findall(r"\d{15,}|\d+[.,]\d\d\b|" + re.escape(name), text))


def breaks(player, before):
    """Yields for the upgrade. Returns what was lost, and a description of what was compared."""
    yield
    books, donors, receipts = Books(player), before["donors"], before["receipts"]
    found = [(each[1], each[2], "has no record") for each in donors if not books.is_indexed(*each)]
    for user, path, facts in receipts:
        found += [(path, fact, "is no longer shown") for fact in sorted(set(facts) - books.facts(user, path))]
    return found, f"{len(donors)} donors, {len(receipts)} receipts"
