"""One node with one charity's data, which is loaded once and copied for each measurement.

Of N gifts, nine tenths are imported from a file that is sorted by date and covers the two years before this one. Their
N/3 donors give in a random order. The others are the first payments of recurring gifts from wallets. The node also has
N/50 tickets and N/10 keys in a namespace.
"""

import concurrent.futures
import datetime
import json
import pathlib
import shutil
import subprocess
import sys
import time
from typing import Any

import lists
import peers

# This module has no type annotations.
untyped_peers: Any = peers

NAMESPACE = "shop"
LAST_YEAR = datetime.date.today().year - 1
GIFTS_PER_WALLET = 100


class Charity(lists.DonorNode):
    name = "gala-charity"

    def configuration(self, node: int, security: pathlib.Path) -> dict[str, Any]:
        # The reports exceed the quota of a new account.
        return super().configuration(node, security) | {"quotas": {"unconfirmedStorageMiB": 100_000}}

    def processor_seconds(self) -> float:
        """Reads the process's clock, which is finer than the ticks in /proc. See clock_getcpuclockid(3)."""
        return time.clock_gettime(~self.processes[1].pid << 3 | 2)

    def is_idle(self) -> bool:
        before = self.processor_seconds()
        time.sleep(1)
        return self.processor_seconds() - before < 0.05

    def galactl(self, *arguments: str) -> bytes:
        """Runs a command in the node's directory, and returns its output."""
        credentials = self.directory / "var/admin.json"
        credentials.parent.mkdir(mode=0o700, exist_ok=True)
        credentials.write_text(json.dumps({"token": self.token, "endpoint": f"http://127.0.0.1:{self.port(1)}"}))
        result = subprocess.run(
            [self.binaries.resolve() / "galactl", *arguments], cwd=self.directory, capture_output=True,
            env=untyped_peers.environment() | {"GALA_NAMESPACE": NAMESPACE}, stdin=subprocess.DEVNULL,
        )
        if result.returncode:
            raise peers.Trouble(f"galactl {' '.join(arguments)}: {(result.stdout + result.stderr)[-600:].decode()}")
        return result.stdout

    # Loading

    def load(self, gifts: int, kept: pathlib.Path) -> None:
        """Creates the data, and moves it to `kept`."""
        print(f"loading {gifts:,} gifts into {kept}", file=sys.stderr, flush=True)
        self.start()
        try:
            self.seed()
            self.import_gifts(gifts - gifts // 10, donors=gifts // 3)
            with concurrent.futures.ThreadPoolExecutor(4) as pool:
                list(pool.map(self.give_monthly, range(gifts // 10 // GIFTS_PER_WALLET)))
            self.issue_tickets(gifts // 50)
            self.write_keys(gifts // 10)
            self.wait_for("an idle node", self.is_idle)
            (self.directory / "event").write_text(self.event)
        finally:
            self.end()
        kept.parent.mkdir(parents=True, exist_ok=True)
        shutil.move(self.directory, kept)

    def import_gifts(self, count: int, donors: int) -> None:
        rows = []
        for number in range(count):
            donor = self.random.randrange(donors)
            day = datetime.date(LAST_YEAR - 1, 1, 1) + datetime.timedelta(days=number * 730 // count)
            rows.append(f"{lists.donor(donor)},d{donor}@example.org,{self.random.randint(5, 500)},{day}\n")
        self.import_rows(rows)

    def give_monthly(self, number: int) -> None:
        login = {"username": f"donor{number}", "password": lists.LOGIN["password"]}
        self.post("/v1/users", login | {"name": lists.holder(number), "email": f"donor{number}@example.org"})
        token = self.post("/v1/sessions", login)["accessToken"]
        self.send("POST", "/v1/wallet/top-ups", {"amount": 10**8, "currency": "USD", "source": "tok_ok"}, token)
        shares = [{"eventId": self.event, "amount": 1_000}]
        gift = {"currency": "USD", "allocations": shares, "source": {"type": "wallet"}, "interval": "monthly"}
        for _ in range(GIFTS_PER_WALLET):
            self.send("POST", "/v1/recurring-gifts", gift, token)

    def issue_tickets(self, count: int) -> None:
        items = [{"ticketTypeId": self.ticket_type, "quantity": lists.PLACES_PER_RESERVATION}]
        reservation = {"eventId": self.event, "items": items, "complimentary": True}
        for _ in range(count // lists.PLACES_PER_RESERVATION):
            self.send("POST", "/v1/reservations", reservation, self.organizer)

    def write_keys(self, count: int) -> None:
        self.galactl("namespace", "create", NAMESPACE)
        for first in range(0, count, 100):
            writes = [{"key": f"item/{number}", "value": "x" * 100} for number in range(first, first + 100)]
            self.send("POST", f"/v1/namespaces/{NAMESPACE}/transactions", {"writes": writes}, self.token)

    # Reusing

    def start_from(self, kept: pathlib.Path) -> None:
        """Starts on a copy of the data, and upgrades the copy if an earlier release has loaded it."""
        shutil.rmtree(self.directory, ignore_errors=True)
        shutil.copytree(kept, self.directory)
        self.event = (self.directory / "event").read_text()
        self.start_node(1)
        self.wait_until_ready()
        admin = json.loads((self.directory / "admin.json").read_text())
        self.token = self.post("/v1/sessions", {name: admin[name] for name in lists.LOGIN})["accessToken"]
        self.galactl("clock", "confirm", datetime.datetime.now(datetime.UTC).date().isoformat())
        self.organizer = self.post("/v1/sessions", lists.LOGIN)["accessToken"]
        self.galactl("upgrade", "finalize", "--yes")
        self.wait_for("the backfills", self.is_backfilled)
        self.wait_for("an idle node", self.is_idle)
