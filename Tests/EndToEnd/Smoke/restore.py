"""A backup, and its restore into a new node in the background."""

import json

from harness import Client, Cluster
from Pages.sample import Person, moment

KEY = "/v1/kv/smoke"
OWN_RECORDS = ["/v1/users/me/donations", "/v1/users/me/tickets", "/v1/wallet/entries", "/v1/meetings"]


def add_records(cluster):
    """Returns a user who has one of each of OWN_RECORDS, and their event."""
    user = Person(cluster, "archivist", "Archie", 10_000)
    event = user.post("/v1/events", {"name": "An open day", "currency": "USD", "startsAt": moment(300, 18)})["id"]
    user.give(event, 1_250, "For the archive")
    user.buy(event, {user.post(f"/v1/events/{event}/ticket-types", {"name": "Tour", "price": 500})["id"]: 1})
    user.post("/v1/meetings", {"name": "Planning", "start": moment(9, 10)[:16], "timeZone": "Europe/Berlin"})
    cluster.operator.must("PUT", KEY, b"before the backup")
    return user, event


def contents(cluster, user, *at):
    """Returns the data to compare, by name. Jobs may move money, so the books are read at a timestamp."""
    report = json.loads(cluster.galactl("verify", "--output", "json", *at).stdout)
    return {
        "the ledger": cluster.galactl("ledger", "export", "--format", "csv", *at).stdout,
        "the balances": report["currencies"],
        "the counts": {name: report["counts"][name] for name in ("accounts", "entries", "donations")},
        KEY: cluster.operator.ask("GET", KEY).content,
        **{path: cluster.operator.must("GET", path)["items"] for path in ("/v1/users", "/v1/events")},
        **{path: user.must("GET", path)["items"] for path in OWN_RECORDS},
    }


class Restore:
    def __init__(self, source):
        self.user, event = add_records(source)
        self.folder = source.host.directory / "backup"
        self.backup = json.loads(source.galactl("backup", "create", self.folder, "--output", "json").stdout)
        self.target = Cluster(source.host, "restored", size=1).configure()
        self.target.start("--bootstrap", "--restore", probe="/livez")
        self.process = self.target.spawn(f"exec galactl backup restore '{self.folder}'")
        self.expected = contents(source, self.user, "--at", self.backup["timestamp"])
        assert all(self.expected.values()), f"there is nothing to compare in {self.expected}"
        self.user.give(event, 100, "After the backup")

    def finish(self):
        """Waits for the restore, and returns the new cluster's contents."""
        _, errors = self.process.communicate(timeout=300)
        assert self.process.returncode == 0, f"galactl backup restore failed: {errors}"
        self.target[1].wait_until_ready()
        return contents(self.target, Client(self.target).sign_in(self.user.username))
