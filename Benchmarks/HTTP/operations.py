#!/usr/bin/env python3
"""Times every default report, the exports and galactl's commands on one node, as a charity's gifts grow.

charity.py describes the data. It is loaded once, with the programs of --old if they are given, and kept in --data. Each
build then starts on a copy. A short operation is repeated for a quarter of a second. The tables show its median time,
and the mean processor time of the node and galactl together.

With --old, four operations are also timed with those programs, at the largest size. Both builds must return the same
results for them.

These commands are not timed: those that wait for changes or input, such as `watch` and `setup`; those that need a
second cluster, further nodes, a continuous backup, a gateway, a mail server, a payout or a debt; and those that cannot
be repeated, such as `user erase`.

Exit codes: 0, measured; 1, the builds returned different results; 2, the measurement could not run.
"""

import argparse
import dataclasses
import datetime
import functools
import json
import pathlib
import re
import resource
import secrets
import statistics
import sys
import time
from collections.abc import Callable
from typing import Any

import charity
import donations
import lists
import peers

# These modules have no type annotations.
untyped_peers: Any = peers
untyped_donations: Any = donations

Operation = Callable[[], bytes]
MIN_SECONDS = 0.25
COMPARED = ["query: one month", "donor search", "gifts.csv", "galactl verify"]
MONTH = {"from": f"{charity.LAST_YEAR}-03-01T00:00:00Z", "to": f"{charity.LAST_YEAR}-04-01T00:00:00Z"}
# {new} differs in each run. A command may rely on the commands before it.
COMMANDS = """
    --version | status | top --once | doctor | verify | upgrade status | node list | partition list | partition show 1
    partition compare | kv put greeting hello | kv get greeting | kv scan item/ | kv export | kv import keys.jsonl
    kv revert --at {now} --preview | kv delete greeting | lease grant --ttl 60 | lease list | lock job -- true
    locks list | namespace list | namespace show shop | namespace set shop --max-lease-seconds 600
    namespace create n{new} | api-key create k{new} --namespace shop --scopes read | api-key list --namespace shop
    user list | user show olga | user second-factor show olga | user blocked | user export donor0 | user sign-out donor0
    user block donor0 | user unblock donor0 | jobs list | config get --all | config history | security-log
    cert list --directory security | ledger export | ledger export --format csv | ledger export --time-zone UTC
    payout list | debt list | event list | event hide {event} | event show {event} | organizer list | organizer hidden
    organizer approve olga | backup create backups/{new} | backup list backups | backup verify {backup}
"""


@dataclasses.dataclass(frozen=True)
class Timing:
    seconds: float
    processor_seconds: float
    result: bytes


class Node(charity.Charity):
    def get(self, path: str) -> bytes:
        with self.browse(path, {"Authorization": f"Bearer {self.organizer}"}) as response:
            return bytes(response.read())

    def show_page(self, path: str) -> bytes:
        with self.browse(path, {"Cookie": self.cookie}) as response:
            return bytes(response.read())

    def query(self, text: str, period: dict[str, str]) -> bytes:
        return json.dumps(self.send("POST", "/v1/queries", {"query": text} | period, self.organizer)["rows"]).encode()

    def search(self, path: str) -> bytes:
        """Returns the ids of all donors that match."""
        page = json.loads(self.get(path))
        items = page["items"]
        while page.get("nextCursor"):
            page = json.loads(self.get(f"{path}&cursor={page['nextCursor']}"))
            items += page["items"]
        return json.dumps(sorted(item["donor"]["id"] for item in items)).encode()

    def report(self, request: dict[str, str]) -> bytes:
        report = self.send("POST", "/v1/reports", request, self.organizer)
        path = f"/v1/reports/{report['id']}"
        began = time.monotonic()
        while report["status"] in ("queued", "running"):
            # Each poll costs the node processor time, so a long report is polled less often.
            time.sleep(max(0.02, (time.monotonic() - began) / 20))
            report = json.loads(self.get(path))
        if report["status"] != "ready":
            raise peers.Trouble(f"the report ended as {report}")
        return self.get(path + "/file")

    def run_command(self, line: str) -> bytes:
        now = datetime.datetime.now(datetime.UTC).strftime("%Y-%m-%dT%H:%M:%SZ")
        backup = next(self.directory.glob("backups/*"), None)
        output = self.galactl(*line.format(new=secrets.token_hex(4), now=now, event=self.event, backup=backup).split())
        if line == "kv export":
            (self.directory / "keys.jsonl").write_bytes(output)
        return output

    def reports(self) -> dict[str, Operation]:
        """A CSV file covers all gifts. A PDF file covers one month, because its pages are limited."""
        operations: dict[str, Operation] = {}
        for definition in json.loads(self.get("/v1/report-definitions"))["items"]:
            request = {"report": definition["id"], "format": "csv"}
            operations[f"report {definition['id']}"] = functools.partial(self.report, request)
        request = {"report": "donations", "format": "pdf"} | MONTH
        return operations | {"report donations: one month as PDF": functools.partial(self.report, request)}

    def queries(self) -> dict[str, Operation]:
        month = "select currency, sum(amount) from all_gifts where at >= :from and at < :to group by currency"
        months = "select month(at), currency, sum(amount) from all_gifts group by month(at), currency"
        surname = lists.donor(1).split()[1]
        return {
            "query: one month": functools.partial(self.query, month, MONTH),
            "query: sums by month": functools.partial(self.query, months, {}),
            "donor search": functools.partial(self.search, f"/v1{self.root}/donors?q={surname}"),
        }

    def exports(self) -> dict[str, Operation]:
        root, event, year = f"/v1{self.root}", f"/v1/events/{self.event}", charity.LAST_YEAR
        period = f"from={year}-01-01&to={year}-12-31"
        donor = json.loads(self.get(f"{root}/donors?limit=1"))["items"][0]["donor"]["id"]
        paths = {
            "gifts.csv": f"{root}/gifts.csv",
            "gifts.csv: one month": f"{root}/gifts.csv?from={year}-03-01&to={year}-03-31",
            "donors.csv": f"{root}/donors.csv",
            "receipts.csv": f"{root}/receipts.csv",
            "books.csv: one year": f"{root}/books.csv?{period}",
            "books.csv: one year, with donors": f"{root}/books.csv?{period}&donors=true",
            "books.journal: one year": f"{root}/books.journal?{period}",
            "guests": f"{event}/guests/export",
            "promises": f"{event}/commitments/export",
            "a donor's data": f"{root}/donors/{donor}/export",
            "the organizer's data": "/v1/users/me/export",
        }
        return {name: functools.partial(self.get, path) for name, path in paths.items()}

    def operations(self) -> dict[str, Operation]:
        self.sign_in()
        recurring = {"page of recurring gifts": functools.partial(self.show_page, self.root + "/recurring-gifts")}
        lines = [line.strip() for line in re.split(r"[|\n]", COMMANDS.strip())]
        commands = {f"galactl {line}": functools.partial(self.run_command, line) for line in lines}
        return {**self.queries(), **recurring, **self.exports(), **self.reports(), **commands}

    def time(self, operation: Operation) -> Timing:
        def used() -> float:
            children = resource.getrusage(resource.RUSAGE_CHILDREN)
            return self.processor_seconds() + children.ru_utime + children.ru_stime

        before, result = used(), b""
        times: list[float] = []
        while sum(times) < MIN_SECONDS:
            began = time.monotonic()
            result = operation()
            times.append(time.monotonic() - began)
        return Timing(statistics.median(times), (used() - before) / len(times), result)


def measure(node: Node, kept: pathlib.Path, only: str) -> dict[str, Timing]:
    """Times the operations whose names match the pattern `only`."""
    try:
        node.start_from(kept)
        return {name: node.time(run) for name, run in node.operations().items() if re.search(only, name)}
    finally:
        node.stop()


def milliseconds(seconds: float) -> str:
    return f"{seconds * 1000:,.{1 if seconds < 0.01 else 0}f}"


def show_sizes(timings: dict[int, dict[str, Timing]]) -> None:
    names = [f"{size:,} gifts: {unit}" for size in timings for unit in ("ms", "processor ms")]
    rows = []
    for name, largest in timings[max(timings)].items():
        times = [(found[name].seconds, found[name].processor_seconds) for found in timings.values()]
        rows.append([name, *(milliseconds(each) for pair in times for each in pair), f"{len(largest.result):,}"])
    untyped_donations.table(["operation", *names, "bytes of the largest result"], rows, texts={"operation"})


def show_ratios(new: dict[str, Timing], old: dict[str, Timing], size: int) -> None:
    rows = []
    for name in old:
        row = [name]
        for after, before in [(new[name].seconds, old[name].seconds),
                              (new[name].processor_seconds, old[name].processor_seconds)]:
            row += [milliseconds(before), milliseconds(after), f"{after / before:.3f}"]
        rows.append(row)
    subject = f"{size:,} gifts"
    names = [subject, "old ms", "new ms", "ratio", "old processor ms", "new processor ms", "processor ratio"]
    untyped_donations.table(names, rows, texts={subject})


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter,
        epilog="examples:\n  operations.py --old ../earlier/bin\n  operations.py --sizes 10000 --only 'csv|verify'",
    )
    parser.add_argument("--programs", "--binaries", default=str(peers.ROOT / ".build/release"), metavar="DIRECTORY",
                        help="directory with gala and galactl")
    parser.add_argument("--old", metavar="DIRECTORY", help="directory with the programs of an earlier release")
    parser.add_argument("--sizes", type=donations.numbers, default="10000,100000", help="numbers of gifts")
    parser.add_argument("--only", default="", metavar="PATTERN", help="time only the operations whose names match")
    parser.add_argument("--data", type=pathlib.Path, default=untyped_peers.place() / "charities", metavar="DIRECTORY",
                        help="keep the data here, and reuse that of an earlier run with this --port and GALA_BENCH_DIR")
    parser.add_argument("--port", type=int, default=27000, help="base port; the next 11 are used")
    options = parser.parse_args()
    options.sizes.sort()
    if any(size % 1_000 for size in options.sizes):
        parser.error("--sizes: each size must be a multiple of 1000")
    return options


def main() -> None:
    options = parse_arguments()
    untyped_peers.NODES = (1,)
    loader = options.old or options.programs
    # An earlier release cannot open the data of a later one.
    kept = {size: options.data / f"{size}-{'old' if options.old else 'new'}" for size in options.sizes}
    for size, directory in kept.items():
        if not directory.exists():
            Node(loader, options.port).load(size, directory)
    print(untyped_peers.describe_machine(), flush=True)
    timings = {size: measure(Node(options.programs, options.port), kept[size], options.only) for size in kept}
    show_sizes(timings)
    largest = options.sizes[-1]
    compared = [name for name in COMPARED if name in timings[largest]]
    if not options.old or not compared:
        return
    old = measure(Node(options.old, options.port), kept[largest], f"^({'|'.join(compared)})$")
    show_ratios(timings[largest], old, largest)
    # The output of verify has its timestamp, and its exit code was checked.
    different = [name for name in old if name != "galactl verify" and old[name].result != timings[largest][name].result]
    if different:
        sys.exit(f"the builds returned different results: {', '.join(different)}")


if __name__ == "__main__":
    untyped_peers.run(main)
