"""Checks that a release's data gets donor records, and keeps its receipts."""
import re
import urllib.parse

from . import documents


def is_login(step):
    return any(name.endswith(".token") for name in step.get("keep", {}))


class Books:
    """Reads a deployment as each of the users who are logged in."""

    def __init__(self, player):
        self.player = player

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

    def is_indexed(self, user, path, donor, name):
        """A search finds only stored records."""
        merged = self.send(user, f"{path}/{donor}").expect().json["donor"]["id"]
        hits = self.items(user, f"{path}?prefix=true&q={urllib.parse.quote(name)}")
        return any(row["donor"]["id"] == merged for row in hits)

    def facts(self, user, path):
        """Returns the numbers, the amounts and the donor's name that a receipt shows."""
        text = documents.text(self.send(user, path).expect().content)
        name = self.send(user, "/v1/users/me").expect().json["name"]
        return set(re.findall(r"\d{15,}|\d+[.,]\d\d\b|" + re.escape(name), text))


def breaches(player):
    verdict = Books(player).send("root", "/v1/verify", "POST").expect().json
    return [] if verdict["holds"] else [("POST /v1/verify", "/holds", f"is false: {verdict['breaches'][:3]}")]


def breaks(player, before):
    """Returns what was lost, and a description of what was compared."""
    books, donors, receipts = Books(player), before["donors"], before["receipts"]
    found = [(each[1], each[2], "has no record") for each in donors if not books.is_indexed(*each)]
    for user, path, facts in receipts:
        found += [(path, fact, "is no longer shown") for fact in sorted(set(facts) - books.facts(user, path))]
    return found, f"{len(donors)} donors, {len(receipts)} receipts"
