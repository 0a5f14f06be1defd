#!/usr/bin/env python3
"""Measures the processor time of public pages as the number of events grows.

One node serves one visitor, who is not signed in and requests a page again and again. The time is that of the whole
process, divided by the number of requests. The node caches some pages for a second; their rows include the refreshes.
Every response is checked for the event that it must show, and a row says if it did not.

Exit codes: 0, measured; 2, the measurement could not run.
"""

import argparse
import concurrent.futures
import datetime
import http.client
import json
import os
import pathlib
import random
import time
from typing import Any

import donations
import peers

# These modules have no type annotations.
untyped_peers: Any = peers
untyped_donations: Any = donations
Gala: Any = peers.Gala

SYLLABLES = [consonant + vowel for consonant in "bdfgklmnprst" for vowel in "aeiou"]
COMMON_WORDS = ["village", "school", "garden", "library", "shelter", "choir", "river", "kitchen"]
OLDEST = "Zyxwick lifeboat"
TOMORROW = "Quayside supper"
IDLE_CORES = 0.05


class Node(Gala):  # type: ignore[misc]
    def __init__(self, binaries: str, port: int) -> None:
        super().__init__(binaries)
        self.first_port = port
        self.organizer = ""
        self.cause = ""
        self.count = 0
        self.random = random.Random(1)

    def configuration(self, node: int, security: pathlib.Path) -> dict[str, Any]:
        settings: dict[str, Any] = super().configuration(node, security)
        address = f"127.0.0.1:{self.first_port + 10 + node}"
        settings["cluster"]["peers"] = {str(node): address}
        settings["node"]["listen"] = address
        settings["security"]["tokenSeconds"] = 86_400
        return settings

    def post(self, path: str, body: dict[str, Any]) -> Any:
        headers = {"Content-Type": "application/json"}
        if self.organizer:
            headers["Authorization"] = f"Bearer {self.organizer}"
        for _ in range(100):
            status, response = self.ask(1, "POST", path, json.dumps(body), headers, timeout=60)
            if status < 300:
                return json.loads(response)
            if status not in (429, 503):
                break
            time.sleep(0.2)
        raise peers.Trouble(f"POST {path}: {status} {response[:300]!r}")

    def seed(self) -> None:
        """Creates the two oldest events, which must stay visible among all later ones."""
        login = {"username": "olga", "password": "a long password for a benchmark"}
        self.post("/v1/users", login | {"name": "Olga", "email": "olga@example.org"})
        self.organizer = self.post("/v1/sessions", login)["accessToken"]
        cause = {"name": OLDEST, "description": self.words(60), "currency": "USD", "goal": 500_000}
        self.cause = self.post("/v1/events", cause)["id"]
        self.post("/v1/events", {"name": TOMORROW, "currency": "USD", "startsAt": in_days(1)})
        self.count = 2

    def words(self, count: int) -> str:
        return " ".join("".join(self.random.choices(SYLLABLES, k=self.random.randint(2, 4))) for _ in range(count))

    def grow(self, size: int) -> None:
        self.add_events(size)
        self.await_rest()

    def add_events(self, size: int) -> None:
        events = []
        for number in range(self.count, size):
            name = f"{self.words(2).title()} {self.random.choice(COMMON_WORDS)}"
            event = {"name": name, "description": self.words(30), "location": self.words(1), "currency": "USD"}
            events.append(event | ({"startsAt": in_days(2 + number % 300)} if number % 4 == 0 else {}))
        with concurrent.futures.ThreadPoolExecutor(8) as pool:
            list(pool.map(lambda event: self.post("/v1/events", event), events))
        self.count = max(self.count, size)

    def await_rest(self) -> None:
        # The first rounds of maintenance complete the indexes of a new cluster.
        time.sleep(13)
        while True:
            before = self.processor_seconds()
            time.sleep(7)
            if self.processor_seconds() - before < 7 * IDLE_CORES:
                return

    def processor_seconds(self) -> float:
        fields = pathlib.Path(f"/proc/{self.processes[1].pid}/stat").read_text().split()
        return (int(fields[13]) + int(fields[14])) / os.sysconf("SC_CLK_TCK")

    def measure(self, path: str, expected: str, seconds: float) -> str:
        """Returns the milliseconds of processor time for one request."""
        connection = http.client.HTTPConnection("127.0.0.1", self.port(1), timeout=60)

        def shows_event() -> bool:
            connection.request("GET", path)
            response = connection.getresponse()
            page = response.read()
            if response.status != 200:
                raise peers.Trouble(f"GET {path}: {response.status}")
            return expected.encode() in page

        shows_event()
        count, is_shown = 0, True
        before, end = self.processor_seconds(), time.monotonic() + seconds
        while time.monotonic() < end:
            is_shown &= shows_event()
            count += 1
        used = self.processor_seconds() - before
        connection.close()
        return f"{used * 1000 / count:.2f}" + ("" if is_shown else " (event missing)")

    def measure_pages(self, seconds: float) -> list[str]:
        pages = [
            (f"/causes/{self.cause}", OLDEST),
            (f"/causes/{self.cause}?utm_source=card", OLDEST),
            ("/", TOMORROW),
        ]
        return [self.measure(path, expected, seconds) for path, expected in pages]


def in_days(days: int) -> str:
    return (datetime.datetime.now(datetime.UTC) + datetime.timedelta(days=days)).strftime("%Y-%m-%dT%H:%M:%SZ")


def main() -> None:
    parser = argparse.ArgumentParser(
        description=__doc__,
        formatter_class=argparse.RawDescriptionHelpFormatter,
        epilog="examples:\n  pages.py\n  pages.py --sizes 1000 --binaries .build/release --binaries ../earlier/bin",
    )
    parser.add_argument("--binaries", action="append", help="directory with gala and galactl; repeat it to compare")
    parser.add_argument("--sizes", type=donations.numbers, default="1000,10000", help="numbers of events")
    parser.add_argument("--seconds", type=float, default=4, help="duration of each measurement")
    parser.add_argument("--port", type=int, default=27000, help="base port; the next 11 are used")
    options = parser.parse_args()
    untyped_peers.NODES = (1,)
    print(untyped_peers.describe_machine(), flush=True)
    rows = []
    try:
        for binaries in options.binaries or [str(peers.ROOT / ".build/release")]:
            node = Node(binaries, options.port)
            node.start()
            try:
                node.seed()
                for size in sorted(options.sizes):
                    node.grow(size)
                    rows.append([binaries, f"{size:,}", *node.measure_pages(options.seconds)])
                node.stop()
            finally:
                node.end()
    finally:
        print("Milliseconds of processor time for each request")
        names = ["programs", "events", "cause page", "with ?utm_source=", "start page"]
        untyped_donations.table(names, rows, texts={"programs"})


if __name__ == "__main__":
    untyped_peers.run(main)
