"""Checks that gifts to a release's events cost one opening for each event, and then no more than gifts to new events.

All gifts go through a drained node. It takes no jobs, so its counters show little else.
"""
import collections
import json
import re
import typing
import uuid

from harness import gift, wait_for
from harness.cluster import bucket

from .books import Books

# The release that opened its events in other homes than the current code chooses (decision 32).
RELEASE = "f683285"
NODE = 1
CURRENCY = "USD"


class Cost(typing.NamedTuple):
    refusals: int
    two_phase_commits: int

    def __str__(self):
        return f"{self.refusals} refusals and {self.two_phase_commits} two-phase commits"


class Donors(Books):
    @property
    def users(self):
        """The recorded `saved.NAME.token` are not sessions of users."""
        logins = (re.fullmatch(r"(\w+)\.token", name) for name in self.player.variables)
        return sorted({login[1] for login in logins if login} - {"root"})

    def post(self, user, path, body):
        headers = {
            "Authorization": "Bearer " + self.player.variables[user + ".token"],
            "Content-Type": "application/json",
            "Idempotency-Key": str(uuid.uuid4()),
        }
        response = self.player.send(NODE, {"method": "POST", "path": path}, headers, json.dumps(body).encode())
        return response.expect().json

    def partitions(self):
        return self.send("root", "/v1/cluster").expect().json["partitions"]

    def drain(self):
        wait_for(lambda: self.send("root", f"/v1/cluster/nodes/{NODE}/drain", "POST").status < 300, "the drain")
        wait_for(lambda: all(each.get("leader") not in (None, str(NODE)) for each in self.partitions()), "new leaders")

    def one_per_partition(self):
        """Returns a user of each partition that has any."""
        starts = [each["keys"]["lower"] for each in self.partitions() if each["keys"]]
        found = {}
        for user in self.users:
            key = f"10{bucket(int(self.send(user, '/v1/users/me').expect().json['id'])):04x}"
            found[max(start for start in starts if start <= key)] = user
        return list(found.values())

    def counters(self):
        text = self.send("root", "/metrics").expect().text
        found = re.findall(r"^gala_transactions_(\w+)_total (\S+)$", text, re.MULTILINE)
        return collections.Counter({name: int(float(value)) for name, value in found})

    def give(self, users, event):
        """Gives once as each user. Returns the cost, or None if other work or a retry distorted it."""
        before = self.counters()
        for user in users:
            self.post(user, "/v1/donations", gift(event, 100))
        rise = self.counters() - before
        # Each gift commits, and so does the opening after each refusal. The node also renews its lease for ids.
        if rise["committed"] != len(users) + rise["refused"] or rise["attempts"] != rise["committed"] + rise["refused"]:
            return None
        return Cost(rise["refused"], rise["attempts"] - rise["one_round"])


def breaks(player):
    """Changes balances. Returns the unexpected costs, and a description of all."""
    donors = Donors(player)
    donors.drain()
    users = donors.one_per_partition()
    for user in users:
        donors.post(user, "/v1/wallet/top-ups", {"amount": 50_000, "currency": CURRENCY, "source": "tok_ok"})
    events = donors.items("root", "/v1/events?limit=1000")
    stored = [each["id"] for each in events if each["status"] == "open" and each["currency"] == CURRENCY]
    new = [donors.post(users[0], "/v1/events", {"name": "New", "currency": CURRENCY})["id"] for _ in stored]
    plain, opening = Cost(0, 0), Cost(1, 1)
    # The first cost is the usual one. A stored job may have opened an event before its first gift.
    rounds = {
        "first gifts": (stored, [opening, plain]),
        "the same again": (stored, [plain]),
        "new events": (new, [plain]),
    }
    found, totals = [], []
    for name, (events, allowed) in rounds.items():
        costs = {event: cost for event in events if (cost := donors.give(users, event)) is not None}
        found += [(f"/v1/events/{event}", name, f"cost {cost}") for event, cost in costs.items() if cost not in allowed]
        if allowed[0] not in costs.values():
            found.append(("/v1/events", name, f"no event cost {allowed[0]}"))
        total = Cost(*(sum(column) for column in zip(plain, *costs.values(), strict=True)))
        totals.append(f"{name}: {total} in {len(costs) * len(users)} gifts to {len(costs)} events")
    return found, "; ".join(totals)
