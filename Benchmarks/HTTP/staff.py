#!/usr/bin/env python3
"""Compares two builds: the processor time of an import, and of every page that staff reach by links.

Each build runs one node with the same data: imported gifts, ticket holders and support cases. One user, who is an
owner, an agent and an admin, follows all links. Each kind of page is then requested from both nodes in turn. The table
shows the median of the rounds, for the pages that slowed most. An import's time includes its preview and its
jobs. It is measured in a young organization, and again once that has ten times as many gifts as a file has rows.

Exit codes: 0, measured; 2, the measurement could not run.
"""

import argparse
import contextlib
import ctypes
import html
import json
import re
import statistics
import time
import urllib.error
from typing import Any

import lists
import pages
import peers

untyped_peers: Any = peers
STARTS = ["/me", "/organize", "/support", "/console", "/meetings", "/reports"]
# Downloads, streams and public pages.
SKIPPED = re.compile(r"^/(v1|assets|docs|causes|sign-|metrics)|\.\w+$|/(feed|export)")
REQUESTS = 5
HISTORY = 10


class Node(lists.Node):
    def processor_seconds(self) -> float:
        """Reads the process's CPU clock, because the ticks of /proc are longer than a request."""
        clock = ctypes.c_int()
        ctypes.CDLL(None).clock_getcpuclockid(self.processes[1].pid, ctypes.byref(clock))
        return time.clock_gettime(clock.value)

    def seed(self) -> None:
        super().seed()
        user = self.send("GET", "/v1/users/me", None, self.organizer)["id"]
        self.replace(f"/v1/users/{user}", {"roles": ["donor", "agent", "admin"]}, part="/roles")
        self.organizer = self.post("/v1/sessions", lists.LOGIN)["accessToken"]
        self.organization = self.send("POST", "/v1/organizations", {"name": "Village Wells"}, self.organizer)["id"]
        event = {"name": "Dinner", "currency": "USD", "organizationId": self.organization, "startsAt": pages.in_days(9)}
        self.event = self.post("/v1/events", event)["id"]
        kind = {"name": "Seat", "price": 1_000, "quantity": 1_000, "maxPerUser": 100}
        self.ticket_type = self.send("POST", f"/v1/events/{self.event}/ticket-types", kind, self.organizer)["id"]
        self.grow(200)
        self.sign_in()

    def import_gifts(self, first: int, count: int, days_ago: int = 0) -> float:
        """Returns the milliseconds of processor time for a row. Each donor has three."""
        day = pages.in_days(-days_ago)[:10]
        rows = [f"{lists.donor(n // 3)},d{n // 3}@example.org,25,{day},{n}\n" for n in range(first, first + count)]
        headers = {"Authorization": f"Bearer {self.organizer}", "Content-Type": "text/csv"}
        file = "".join(["Name,Email,Amount,Date,Reference\n", *rows]).encode()
        before = self.processor_seconds()
        with self.browse(f"/v1/organizations/{self.organization}/imports?eventId={self.event}", headers, file) as sent:
            path = "/v1/imports/" + json.load(sent)["id"]
        self.send("POST", path + "/confirm", {}, self.organizer)
        self.wait_for("the import", lambda: self.send("GET", path, None, self.organizer)["status"] == "done")
        self.wait_for("the jobs", self.has_no_due_job)
        return (self.processor_seconds() - before) * 1000 / count

    def page(self, path: str) -> str:
        with self.browse(path, {"Cookie": self.cookie}) as response:
            return str(response.read().decode()) if response.headers.get_content_type() == "text/html" else ""

    def crawl(self) -> dict[str, str]:
        """Returns one path for each kind of page."""
        found: dict[str, str] = {}
        seen, queue = set(), list(STARTS)
        for path in queue:
            kind = re.sub(r"\d{6,}", "{id}", path)
            if kind in seen or SKIPPED.search(path):
                continue
            seen.add(kind)
            with contextlib.suppress(urllib.error.HTTPError):
                if text := self.page(path):
                    found[kind] = path
                    queue += map(html.unescape, re.findall(r'<a [^>]*href="(/[^"?#]+)["?#]', text))
        return found

    def milliseconds(self, path: str) -> float:
        before = self.processor_seconds()
        for _ in range(REQUESTS):
            self.page(path)
        return (self.processor_seconds() - before) * 1000 / REQUESTS


def measure_imports(nodes: list[Node], rounds: int, rows: int) -> dict[str, list[list[float]]]:
    """Returns the time for a row on each node, in each round."""

    def run(first: int, count: int = rows, days_ago: int = 0) -> list[float]:
        return [node.import_gifts(first * rows, count, days_ago) for node in nodes]

    young = [run(n) for n in range(rounds)]
    history = max(HISTORY, rounds)
    if history > rounds:
        run(rounds, (history - rounds) * rows)
    return {
        "an imported row": young,
        f"the same after {history} files, from new donors": [run(history + n) for n in range(rounds)],
        f"the same after {history} files, from known donors": [run(n, days_ago=30) for n in range(rounds)],
    }


def main() -> None:
    parser = argparse.ArgumentParser(
        description=__doc__,
        formatter_class=argparse.RawDescriptionHelpFormatter,
        epilog="example:\n  staff.py --old ../earlier/bin",
    )
    parser.add_argument("--old", required=True, help="directory with the gala and galactl to compare with")
    parser.add_argument("--binaries", default=str(peers.ROOT / ".build/release"), help="directory with the new ones")
    parser.add_argument("--rounds", type=int, default=5, help="measurements of each page, and imports")
    parser.add_argument("--rows", type=int, default=3_000, help="rows of each import")
    parser.add_argument("--only-imports", action="store_true", help="measure no pages")
    parser.add_argument("--top", type=int, default=10, help="number of pages to show")
    parser.add_argument("--port", type=int, default=27000, help="base port; the next 31 are used")
    options = parser.parse_args()
    untyped_peers.NODES = (1,)
    print(untyped_peers.describe_machine(), flush=True)
    nodes = [Node(options.old, options.port), Node(options.binaries, options.port + 20)]
    with contextlib.ExitStack() as stack:
        for number, node in enumerate(nodes):
            node.directory = node.directory.with_name(f"staff-{number}")
            node.start()
            stack.callback(node.end)
            node.seed()
        rounds = range(options.rounds)
        imports = measure_imports(nodes, options.rounds, options.rows)
        paths = [{} if options.only_imports else node.crawl() for node in nodes]
        samples = {
            kind: [[node.milliseconds(found[kind]) for node, found in zip(nodes, paths, strict=True)] for _ in rounds]
            for kind in sorted(paths[0].keys() & paths[1].keys())
        }

    def medians(pairs: list[list[float]]) -> tuple[float, float]:
        return statistics.median(pair[0] for pair in pairs), statistics.median(pair[1] for pair in pairs)

    times = {kind: medians(pairs) for kind, pairs in samples.items()}
    slowest = sorted(times.items(), key=lambda item: item[1][0] - item[1][1])[: options.top]
    print(f"Milliseconds of processor time, {len(times)} kinds of pages")
    rows = [
        [name, f"{old:.3f}", f"{new:.3f}", f"{new - old:+.3f}", f"{new / old - 1:+.0%}"]
        for name, (old, new) in [*((name, medians(pairs)) for name, pairs in imports.items()), *slowest]
    ]
    lists.untyped_donations.table(["work", "old", "new", "change", "relative"], rows, texts={"work"})
    for kind in sorted(paths[0].keys() ^ paths[1].keys()):
        print(f"Only one build links to {kind}")


if __name__ == "__main__":
    untyped_peers.run(main)
