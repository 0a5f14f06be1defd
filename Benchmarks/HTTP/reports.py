#!/usr/bin/env python3
"""Measures the time and memory of a CSV report of gifts, beside PostgreSQL's COPY of the same rows.

  gala         POST /v1/reports with the default report "donations", until it is ready, and then its download. The file
               is stored on three nodes on the way
  postgresql   COPY of a join of gifts, events and donors from the primary to psql, which writes a local file
  node killed  the largest report again, while the node that runs it is killed halfway. The file must be identical

The gifts are real donations to ten events, sent by wrk. A million take several minutes to load, so --data keeps them
for later runs. The nodes are restarted before each size, so Gala's first round reads from cold caches. Memory is the
resident size of the node that runs the report, or of PostgreSQL's backend with the shared buffers that it has touched.

Exit codes: 0, measured; 1, files differ; 2, the measurement could not run.
"""
import argparse
import dataclasses
import hashlib
import http.client
import json
import pathlib
import re
import shutil
import signal
import statistics
import sys
import time
from typing import Any

import costs
import donations
import peers
import postgresql

JSON = dict[str, Any]
DONORS = 50
EVENTS = 10
MIB = 1 << 20
# These modules have no type annotations.
untyped_costs: Any = costs
untyped_peers: Any = peers
untyped_donations: Any = donations


@dataclasses.dataclass(frozen=True)
class Run:
    """One file. Times are in seconds, and sizes in bytes."""

    digest: str
    size: int
    seconds: float
    memory_before: int
    memory_peak: int
    download_seconds: float = 0.0
    download_growth: int = 0


class Cluster(donations.GivingGala):
    """Three nodes whose events all belong to the first donor."""

    def __init__(self, binaries: str, directory: pathlib.Path, port: int) -> None:
        base: Any = super()
        base.__init__(binaries, DONORS, EVENTS)
        self.directory = directory
        self.first_port = port
        self.organizer = ""

    def configuration(self, node: int, security: pathlib.Path) -> JSON:
        base: Any = super()
        configuration: JSON = base.configuration(node, security)
        addresses = {str(other): f"127.0.0.1:{self.first_port + 10 + other}" for other in peers.NODES}
        configuration["cluster"]["peers"] = addresses
        configuration["node"]["listen"] = addresses[str(node)]
        # A million rows exceed the quota of a new account.
        configuration["quotas"] = {"unconfirmedStorageMiB": 100_000}
        return configuration

    def event(self, number: int, token: str) -> str:
        base: Any = super()
        return str(base.event(number, self.log_in(0)))

    def log_in(self, number: int) -> str:
        base: Any = super()
        credentials = {"username": f"donor{number}", "password": donations.PASSWORD}
        return str(base.post(number, "/v1/sessions", credentials)["accessToken"])


def restart(gala: Any) -> None:
    gala.end()
    for node in peers.NODES:
        gala.start_node(node)
    gala.wait_until_ready()
    admin = json.loads((gala.directory / "admin.json").read_text())
    gala.token = gala.post(0, "/v1/sessions", {name: admin[name] for name in ("username", "password")})["accessToken"]
    gala.organizer = gala.log_in(0)
    gala.wait_until_spread()


def get(gala: Any, node: int, path: str) -> JSON:
    """Repeats a request through a failover."""
    for _ in range(300):
        status, body = gala.ask(node, "GET", path, headers={"Authorization": f"Bearer {gala.organizer}"}, timeout=30.0)
        if status == 200:
            return dict(json.loads(body))
        if status not in (503, 504):
            break
        time.sleep(0.1)
    raise peers.Trouble(f"{path} returned {status} {body[:300]!r}")


def load(gala: Any, wanted: int) -> None:
    """Starts the cluster, and sends donations until it has enough."""
    if (gala.directory / "events").exists():
        print(f"reusing {gala.directory}", flush=True)
    elif gala.directory.exists() and any(gala.directory.iterdir()):
        raise peers.Trouble(f"{gala.directory} is neither empty nor the data of an earlier run")
    else:
        gala.start()
    restart(gala)
    events = (gala.directory / "events").read_text().split()

    def count() -> int:
        return sum(int(get(gala, 1, f"/v1/events/{event}/totals")["count"]) for event in events)

    if count() < wanted:
        (gala.directory / "tokens").write_text("".join(gala.log_in(number) + "\n" for number in range(DONORS)))
        # Idempotency keys contain this number.
        gala.runs = int(time.time())
        while (loaded := count()) < wanted:
            print(f"loading: {loaded:,} of {wanted:,} gifts", file=sys.stderr, flush=True)
            gala.give(EVENTS, 64, max(2, min(30, (wanted - loaded) // 5_000)))
        untyped_costs.settled(gala, 900)


def memory(status: str, name: str) -> int:
    """Reads a size from the text of /proc/PID/status."""
    return int(re.findall(rf"{name}:\s+(\d+) kB", status)[0]) << 10


def node_memory(gala: Any, node: int, name: str) -> int:
    return memory(pathlib.Path(f"/proc/{gala.processes[node].pid}/status").read_text(), name)


def reset_peak(gala: Any, node: int) -> int:
    """Returns a node's resident size, which becomes its peak."""
    pathlib.Path(f"/proc/{gala.processes[node].pid}/clear_refs").write_text("5")
    return node_memory(gala, node, "VmRSS")


def runner(gala: Any, report: str) -> int:
    """Returns the node that runs a report: the leader of the home in the id's low six bits."""
    key = bytes([0x10, (int(report) & 63) << 2, 0, 4]).hex()
    for partition in gala.partitions():
        keys = partition["keys"]
        if keys and keys["lower"] <= key < (keys["upper"] or "ff"):
            return int(partition["leader"])
    raise peers.Trouble("no partition holds the report")


def download(gala: Any, node: int, report: str, file: pathlib.Path) -> float:
    began = time.monotonic()
    connection = http.client.HTTPConnection("127.0.0.1", gala.port(node), timeout=60)
    connection.request("GET", f"/v1/reports/{report}/file", headers={"Authorization": f"Bearer {gala.organizer}"})
    response = connection.getresponse()
    if response.status != 200:
        raise peers.Trouble(f"the download returned {response.status}")
    with file.open("wb") as output:
        shutil.copyfileobj(response, output, MIB)
    connection.close()
    return time.monotonic() - began


def digest(file: pathlib.Path) -> str:
    with file.open("rb") as contents:
        return hashlib.file_digest(contents, "sha256").hexdigest()


def run_report(gala: Any, rows: int, file: pathlib.Path, kills: bool = False) -> Run:
    query = get(gala, 1, "/v1/report-definitions/donations")["query"] + f" limit {rows}"
    before = {node: reset_peak(gala, node) for node in peers.NODES}
    began = time.monotonic()
    report = gala.post(0, "/v1/reports", {"query": query, "format": "csv"}, gala.organizer, str(time.time_ns()), 202)
    node = runner(gala, report["id"])
    other = next(other for other in peers.NODES if other != node)
    at = None
    while report["status"] in ("queued", "running"):
        time.sleep(0.02)
        report = get(gala, other, f"/v1/reports/{report['id']}")
        if kills and at is None and report["status"] == "running" and report["rows"] >= rows // 2:
            gala.signal(node, signal.SIGKILL)
            print(f"killed node {node} after {report['rows']:,} rows", flush=True)
            at = report["at"]
    seconds = time.monotonic() - began
    if report["status"] != "ready" or report["rows"] != rows:
        raise peers.Trouble(f"the report ended as {report}")
    if kills and at is None:
        raise peers.Trouble("the report was ready before its node could be killed; use more rows")
    if kills and at != report["at"]:
        sys.exit(f"the report began again at {report['at']} instead of continuing at {at}")
    node = runner(gala, report["id"])
    peak, resident = node_memory(gala, node, "VmHWM"), reset_peak(gala, other)
    download_seconds = download(gala, other, report["id"], file)
    growth = node_memory(gala, other, "VmHWM") - resident
    headers = {"Authorization": f"Bearer {gala.organizer}"}
    gala.ask(other, "DELETE", f"/v1/reports/{report['id']}", headers=headers, timeout=30.0)
    return Run(digest(file), file.stat().st_size, seconds, before[node], peak, download_seconds, growth)


def run_copy(database: Any, rows: int) -> Run:
    file = database.directory / "copy.csv"
    status = "select pg_read_file('/proc/self/status')"
    copy = f"\\copy (select * from report limit {rows}) to '{file}' csv header"
    began = time.monotonic()
    output = database.ask_sql("-c", status, "-c", copy, "-c", status)
    seconds = time.monotonic() - began
    # Gala writes a byte order mark and CRLF.
    spelled = hashlib.sha256(b"\xef\xbb\xbf" + file.read_bytes().replace(b"\n", b"\r\n")).hexdigest()
    peak = memory(output[output.rindex("VmHWM") :], "VmHWM")
    return Run(spelled, file.stat().st_size, seconds, memory(output, "VmRSS"), peak)


def measure_postgresql(file: pathlib.Path, options: argparse.Namespace) -> dict[int, list[Run]]:
    make: Any = postgresql.PostgreSQL
    database = make(EVENTS)
    database.schema, database.first_port = "reports.sql", options.port + 20
    database.start()
    try:
        source = shutil.copy(file, database.directory / "gala.csv")
        columns = "id, at, event_id, event, currency, amount, returned, donor, source, message, kind, net"
        database.ask_sql("-c", f"\\copy loaded ({columns}) from '{source}' csv header", "-c", "call fill_tables()")
        database.ask_sql("-c", "vacuum analyze", "-c", "checkpoint")
        print(f"PostgreSQL {database.version()}: {database.settings()}", flush=True)
        return {rows: [run_copy(database, rows) for _ in range(options.rounds)] for rows in options.rows}
    finally:
        database.stop()


def show(results: dict[tuple[int, str], list[Run]]) -> None:
    lines = []
    for (rows, system), runs in sorted(results.items()):
        times = [run.seconds for run in runs]
        seconds, downloading = statistics.median(times), statistics.median(run.download_seconds for run in runs)
        peer = [run.seconds for run in results.get((rows, "postgresql"), [])]
        is_gala = system != "postgresql"
        lines.append([
            f"{rows:,}", system, f"{runs[0].size / MIB:.1f}", f"{seconds:.2f}", f"{min(times):.2f}–{max(times):.2f}",
            f"{downloading:.2f}" if is_gala else "",
            f"{(seconds + downloading) / statistics.median(peer):.1f}" if peer and is_gala else "",
            f"{runs[0].memory_before / MIB:.0f}", f"{max(run.memory_peak for run in runs) / MIB:.0f}",
            f"{max(run.download_growth for run in runs) / MIB:.0f}" if is_gala else "",
        ])
    names = ["rows", "system", "file MiB", "s", "range s", "download s", "ratio of both to COPY", "MiB before",
             "peak MiB", "growth in download MiB"]
    untyped_donations.table(names, lines, texts={"system"})


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter,
        epilog="examples:\n  reports.py --data /var/tmp/gala-gifts\n  reports.py --rows 100000 --rounds 1 --no-peer",
    )
    parser.add_argument("--binaries", default=str(peers.ROOT / ".build/release"), metavar="DIRECTORY",
                        help="directory with gala and galactl")
    parser.add_argument("--rows", type=donations.numbers, default="100000,1000000", help="sizes of the reports")
    parser.add_argument("--rounds", type=int, default=3, help="reports per size; 0 only loads the gifts")
    parser.add_argument("--data", type=pathlib.Path, metavar="DIRECTORY",
                        help="keep the cluster and its gifts here, and reuse those of an earlier run with this --port")
    parser.add_argument("--port", type=int, default=27200, help="the systems listen on the 23 ports after this one")
    parser.add_argument("--no-peer", action="store_true", help="measure Gala alone")
    options = parser.parse_args()
    options.rows.sort()
    if options.rows[-1] > 1_000_000:
        parser.error("--rows: a report has at most 1000000 rows")
    return options


def main() -> None:
    options = parse_arguments()
    if not shutil.which("wrk"):
        raise peers.Trouble("wrk is not installed: apt-get install wrk")
    place: pathlib.Path = untyped_peers.place()
    gala: Any = Cluster(options.binaries, (options.data or place / "gala-reports").resolve(), options.port)
    if not options.data:
        gala.stop()
    file, largest = place / "report.csv", options.rows[-1]
    results: dict[tuple[int, str], list[Run]] = {}
    try:
        load(gala, largest)
        if options.rounds < 1:
            return
        print(untyped_peers.describe_machine())
        print(f"gala {gala.version()}: three nodes, {EVENTS} events, {DONORS} donors", flush=True)
        for rows in options.rows:
            restart(gala)
            results[rows, "gala"] = [run_report(gala, rows, file) for _ in range(options.rounds)]
        results[largest, "gala, node killed"] = [run_report(gala, largest, file, kills=True)]
    finally:
        gala.end()
        if not options.data:
            gala.stop()
    if not options.no_peer:
        results |= {(rows, "postgresql"): runs for rows, runs in measure_postgresql(file, options).items()}
    file.unlink()
    print(f"medians of {options.rounds} runs")
    show(results)
    for (rows, system), runs in results.items():
        if any(run.digest != results[rows, "gala"][0].digest for run in runs):
            sys.exit(f"a file of {rows:,} rows by {system} differs from Gala's first")
    print("\nAll files of a size are identical, apart from PostgreSQL's line ends and byte order mark.")


if __name__ == "__main__":
    untyped_peers.run(main)
