#!/usr/bin/env python3
"""Measures the processor time of the support queue, its search and the door's search as their records grow.

One node gets as many open support cases as ticket holders. One signed-in user then requests each page again and again.
The time is that of the whole process, divided by the number of requests. Every response is checked for its records and
their order.

With --donors, it imports one gift from each donor instead, and measures their list and its search. Each of 200 first
names and of 2,000 surnames is equally common.

Exit codes: 0, measured; 2, the measurement could not run, or a page had a wrong result.
"""

import argparse
import concurrent.futures
import hmac
import http.client
import http.cookiejar
import json
import pathlib
import re
import secrets
import time
import urllib.parse
import urllib.request
from collections.abc import Callable
from typing import Any

import donations
import pages
import peers

# These modules have no type annotations.
untyped_peers: Any = peers
untyped_donations: Any = donations

LOGIN = {"username": "olga", "password": "a long password for a benchmark"}
PAGE_SIZE = 100
PLACES_PER_RESERVATION = 50
DONOR_PAGE_SIZE = 50


def holder(number: int) -> str:
    """Returns a common first name, and a surname that no other holder has."""
    base = len(pages.SYLLABLES)
    return "Ada " + "".join(pages.SYLLABLES[number // base**digit % base] for digit in range(4)).title()


class Node(pages.Node):
    COLUMNS = ["queue", "search: 1 result", "a full page", "no result", "door: last holder"]

    def __init__(self, binaries: str, port: int) -> None:
        super().__init__(binaries, port)
        self.secret = secrets.token_hex(32)
        self.event = ""
        self.ticket_type = ""
        self.cookie = ""

    def configuration(self, node: int, security: pathlib.Path) -> dict[str, Any]:
        file = security / "inbound.json"
        file.touch(mode=0o600)
        file.write_text(json.dumps({"secrets": [self.secret]}))
        return super().configuration(node, security) | {"inbound": {"secrets": str(file)}}

    def send(self, method: str, path: str, body: Any, token: str, more: dict[str, str] | None = None) -> Any:
        headers = {"Content-Type": "application/json"} | (more or {})
        if token:
            headers |= {"Authorization": f"Bearer {token}", "Idempotency-Key": secrets.token_hex(16)}
        status, response = self.ask(1, method, path, None if body is None else json.dumps(body), headers, timeout=60)
        if status >= 300:
            raise peers.Trouble(f"{method} {path}: {status} {response[:300]!r}")
        return json.loads(response) if response else None

    def replace(self, path: str, body: Any, part: str = "") -> None:
        with self.browse(path, {"Authorization": f"Bearer {self.token}"}) as response:
            version = {"If-Match": response.headers["ETag"]}
        self.send("PUT", path + part, body, self.token, version)

    def seed(self) -> None:
        user = self.post("/v1/users", LOGIN | {"name": "Olga", "email": "olga@example.org"})["id"]
        self.replace(f"/v1/users/{user}", {"roles": ["donor", "agent"]}, part="/roles")
        self.organizer = self.post("/v1/sessions", LOGIN)["accessToken"]
        self.event = self.post("/v1/events", {"name": "Marathon", "currency": "USD"})["id"]
        kind = {"name": "Runner", "price": 1_000, "quantity": 1_000_000, "maxPerUser": 100}
        self.ticket_type = self.send("POST", f"/v1/events/{self.event}/ticket-types", kind, self.organizer)["id"]
        self.wait_for("the backfills", self.is_backfilled)

    def browse(
        self, path: str, headers: dict[str, str], form: bytes | None = None, jar: http.cookiejar.CookieJar | None = None
    ) -> Any:
        opener = urllib.request.build_opener(urllib.request.ProxyHandler({}), urllib.request.HTTPCookieProcessor(jar))
        return opener.open(urllib.request.Request(f"http://127.0.0.1:{self.port(1)}{path}", form, headers), timeout=60)

    def sign_in(self) -> None:
        jar = http.cookiejar.CookieJar()
        with self.browse("/sign-in", {}, jar=jar) as response:
            hidden = dict(re.findall(r'name="(token|attempt)" value="([^"]*)"', response.read().decode()))
        self.browse("/sign-in", {}, urllib.parse.urlencode(hidden | LOGIN).encode(), jar).close()
        self.cookie = "; ".join(f"{cookie.name}={cookie.value}" for cookie in jar)

    def open_case(self, number: int) -> None:
        """Sends a chat message, which needs no account and has no daily limit."""
        text = f"{self.words(4)} receipt" + (" zyxwick" if number == 0 else "")
        body = {"id": str(number), "from": "@ada", "subject": f"Q{number}", "text": text}
        now = int(time.time())
        digest = hmac.new(self.secret.encode(), f"{now}.{json.dumps(body)}".encode(), "sha256").hexdigest()
        self.send("POST", "/v1/inbound", body, "", {"Gala-Signature": f"t={now},v1={digest}"})

    def name_ticket(self, number: int, ticket: dict[str, Any]) -> None:
        self.send("PUT", f"/v1/tickets/{ticket['id']}/attendee", {"name": holder(number)}, self.organizer)

    def grow(self, size: int) -> None:
        numbers = range(self.count, size)
        with concurrent.futures.ThreadPoolExecutor(4) as pool:
            # The oldest and the newest page are written one at a time, so that their order is known.
            for number in numbers[:PAGE_SIZE]:
                self.open_case(number)
            list(pool.map(self.open_case, numbers[PAGE_SIZE:-PAGE_SIZE]))
            for number in numbers[PAGE_SIZE:][-PAGE_SIZE:]:
                self.open_case(number)
            for first in numbers[::PLACES_PER_RESERVATION]:
                items = [{"ticketTypeId": self.ticket_type, "quantity": min(PLACES_PER_RESERVATION, size - first)}]
                reservation = {"eventId": self.event, "items": items, "complimentary": True}
                tickets = self.send("POST", "/v1/reservations", reservation, self.organizer)["tickets"]
                list(pool.map(self.name_ticket, range(first, size), tickets))
        self.count = size
        self.wait_for("the jobs", self.has_no_due_job)
        self.wait_for("an idle node", self.is_idle)

    def wait_for(self, subject: str, is_done: Callable[[], bool]) -> None:
        end = time.monotonic() + 900
        while not is_done():
            if time.monotonic() > end:
                raise peers.Trouble(f"timed out waiting for {subject}")
            time.sleep(2)

    def is_backfilled(self) -> bool:
        headers = {"Authorization": f"Bearer {self.token}"}
        status, body = self.ask(1, "GET", "/v1/cluster/backfills", headers=headers, timeout=60)
        # Earlier releases have no such route.
        if status == 404:
            return True
        return status == 200 and all(item["state"] == "readable" for item in json.loads(body)["items"])

    def has_no_due_job(self) -> bool:
        now, query = pages.in_days(0), ""
        while True:
            page = self.send("GET", f"/v1/jobs?limit=1000{query}", None, self.token)
            if any(job["dueAt"] <= now for job in page["items"]):
                return False
            if not page.get("nextCursor"):
                return True
            query = f"&cursor={page['nextCursor']}"

    def is_idle(self) -> bool:
        before = self.processor_seconds()
        time.sleep(5)
        return self.processor_seconds() - before < 5 * pages.IDLE_CORES

    def measure_list(self, path: str, pattern: str, expected: list[str], seconds: float) -> str:
        """Returns the milliseconds of processor time for one request."""
        connection = http.client.HTTPConnection("127.0.0.1", self.port(1), timeout=60)

        def is_correct() -> bool:
            connection.request("GET", path, headers={"Cookie": self.cookie})
            response = connection.getresponse()
            page = response.read().decode()
            if response.status != 200:
                raise peers.Trouble(f"GET {path}: {response.status}")
            return list(dict.fromkeys(re.findall(pattern, page))) == expected

        count, was_correct = 0, is_correct()
        before, end = self.processor_seconds(), time.monotonic() + seconds
        while count == 0 or time.monotonic() < end:
            was_correct &= is_correct()
            count += 1
        used = self.processor_seconds() - before
        connection.close()
        return f"{used * 1000 / count:.2f}" + ("" if was_correct else " (wrong)")

    def measure_pages(self, seconds: float) -> list[str]:
        self.sign_in()
        subject, subjects = r"<bdi>(Q\d+)</bdi>", [f"Q{number}" for number in range(self.count)]
        last = holder(self.count - 1)
        # In lowercase, so that the page's copy of the search does not pass for a result.
        door = f"/events/{self.event}/door/guests?q={urllib.parse.quote(last.lower())}"
        lists = [
            ("/support", subject, subjects[:PAGE_SIZE]),
            ("/support?q=zyxwick", subject, subjects[:1]),
            ("/support?q=receipt", subject, subjects[::-1][:PAGE_SIZE]),
            ("/support?q=quayside", subject + "|More cases", []),
            (door, r"Ada [A-Z]\w+", [last]),
        ]
        return [self.measure_list(path, pattern, expected, seconds) for path, pattern, expected in lists]


def donor(number: int) -> str:
    """Returns a name. Neither of its words is a part of another name."""
    first, last = (number + number // 2_000) % 200, number % 2_000
    return f"A{first:03}a O{last:04}o".translate(str.maketrans("0123456789", "bdfklmnrst"))


class DonorNode(Node):
    COLUMNS = ["list", "search: address", "full name", "surname", "first name", "no result"]

    @property
    def root(self) -> str:
        return "/organizations/" + str(self.send("GET", "/v1/users/me", None, self.organizer)["id"])

    def import_rows(self, rows: list[str]) -> None:
        """Books lines of a name, an address, an amount and a date."""
        headers = {"Authorization": f"Bearer {self.organizer}", "Content-Type": "text/csv"}
        file = "".join(["Name,Email,Amount,Date\n", *rows]).encode()
        with self.browse(f"/v1{self.root}/imports?eventId={self.event}", headers, file) as response:
            path = "/v1/imports/" + json.load(response)["id"]
        self.send("PATCH", path, {"otherAnswers": {"probablyKnown": "book"}}, self.organizer)
        self.send("POST", path + "/confirm", {}, self.organizer)
        self.wait_for("the import", lambda: self.send("GET", path, None, self.organizer)["status"] == "done")

    def grow(self, size: int) -> None:
        self.organizer = self.post("/v1/sessions", LOGIN)["accessToken"]
        numbers = range(self.count, size)
        self.import_rows([f"{donor(number)},d{number}@example.org,25,2024-01-31\n" for number in numbers])
        self.count = size
        self.wait_for("an idle node", self.is_idle)

    def measure_pages(self, seconds: float) -> list[str]:
        self.sign_in()
        path, names = self.root + "/donors?q=", [donor(number) for number in reversed(range(self.count))]
        first, last = donor(1).split()
        results = []
        for query in ["", "d1@example.org", donor(1), last, first, "nobody@example.org"]:
            found = [donor(1)] if query.startswith("d1@") else [name for name in names if query in name]
            address = path + urllib.parse.quote(query)
            results.append(self.measure_list(address, r"<bdi>(A\w+ O\w+)</bdi>", found[:DONOR_PAGE_SIZE], seconds))
        return results


def main() -> None:
    parser = argparse.ArgumentParser(
        description=__doc__,
        formatter_class=argparse.RawDescriptionHelpFormatter,
        epilog="examples:\n  lists.py\n  lists.py --sizes 2000 --binaries .build/release --binaries ../earlier/bin",
    )
    parser.add_argument("--binaries", action="append", help="directory with gala and galactl; repeat it to compare")
    parser.add_argument("--sizes", type=donations.numbers, help="default: 2000,20000, or 10000,100000 donors")
    parser.add_argument("--donors", action="store_true", help="measure the list of donors")
    parser.add_argument("--seconds", type=float, default=4, help="duration of each measurement")
    parser.add_argument("--port", type=int, default=27000, help="base port; the next 11 are used")
    options = parser.parse_args()
    kind, sizes = (DonorNode, [10_000, 100_000]) if options.donors else (Node, [2_000, 20_000])
    untyped_peers.NODES = (1,)
    print(untyped_peers.describe_machine(), flush=True)
    rows = []
    try:
        for binaries in options.binaries or [str(peers.ROOT / ".build/release")]:
            node = kind(binaries, options.port)
            node.start()
            try:
                node.seed()
                for size in sorted(options.sizes or sizes):
                    node.grow(size)
                    rows.append([binaries, f"{size:,}", *node.measure_pages(options.seconds)])
                node.stop()
            finally:
                node.end()
    finally:
        print("Milliseconds of processor time for each request")
        untyped_donations.table(["programs", "records", *kind.COLUMNS], rows, texts={"programs"})
    if any(cell.endswith("(wrong)") for row in rows for cell in row):
        raise peers.Trouble("a page had a wrong result")


if __name__ == "__main__":
    untyped_peers.run(main)
