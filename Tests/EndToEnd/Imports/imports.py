#!/usr/bin/env python3
"""Checks the import of gifts on a real three-node cluster.

  - gifts.csv books the same gifts in each ordinary way of saving it, or the import asks a question.
  - A large file is booked exactly once although the node that books it is killed halfway, and not again when it is
    uploaded a second time. The trial prints the rates and the nodes' peak memory.

Exit codes: 0, passed; 1, a check failed; 2, the trial could not run.
"""

import argparse
import csv
import decimal
import http.client
import io
import json
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile
import time

HERE = pathlib.Path(__file__).resolve().parent
sys.path[:0] = [str(HERE.parent / name) for name in ("Upgrade", "TicketSale")]
from sale import Client  # noqa: E402
from upgrade import NODES, Cluster, Programs, Trouble, Violation, expect, say  # noqa: E402

HEADER, *ROWS = csv.reader(io.StringIO((HERE / "gifts.csv").read_text(encoding="utf-8")))


class Treasurer(Client):
    def __init__(self, cluster):
        super().__init__(cluster, "treasurer")
        self.keys = 0
        self.organization = self.must("POST", "/v1/organizations", {"name": "Village Wells"})["id"]
        self.root = f"/v1/organizations/{self.organization}"

    def must(self, method, path, body=None):
        self.keys += 1
        status, response = self.ask(method, path, body, f"k{self.keys}" if method == "POST" else None)
        expect(status < 300, f"{method} {path} returned {status} {response}")
        return response

    def cause(self):
        body = {"name": "A well", "currency": "EUR", "organizationId": self.organization}
        return self.must("POST", "/v1/events", body)["id"]

    def transfer(self, method, path, body=None):
        """Sends a request whose body or response may be large. The caller reads the response."""
        connection = http.client.HTTPConnection("127.0.0.1", self.cluster.http(NODES[0]), timeout=900)
        connection.request(method, path, body, {**self.headers, "Content-Type": "text/csv"})
        return connection.getresponse()

    def upload(self, event, file):
        response = self.transfer("POST", f"{self.root}/imports?eventId={event}", file)
        content = response.read()
        expect(response.status == 201, f"the upload returned {response.status} {content}")
        return json.loads(content)

    def book(self, preview, watch=lambda _: None):
        path = f"/v1/imports/{preview['id']}"
        state = self.must("POST", f"{path}/confirm")
        changed = time.monotonic()
        while state["status"] != "done":
            time.sleep(0.05)
            earlier, state = state, self.must("GET", path)
            changed = changed if state == earlier else time.monotonic()
            expect(time.monotonic() - changed < 180, f"the import is stuck at {state['progress']}")
            watch(state["progress"])
        return state["progress"]

    def offline(self, event):
        return self.must("GET", f"/v1/events/{event}/totals")["offline"]["amount"]


# Variants


def saved(delimiter=",", encoding="utf-8", end="\n", above="", gaps=False, amount=str, date="{y}-{m}-{d}"):
    text = io.StringIO(above)
    text.seek(0, io.SEEK_END)
    writer = csv.writer(text, delimiter=delimiter, lineterminator=end)
    writer.writerow(HEADER)
    for name, email, value, day in ROWS:
        y, m, d = day.split("-")
        writer.writerow([name, email, amount(decimal.Decimal(value)), date.format(y=y, m=m, d=d)])
        writer.writerows([[], [""] * 4] if gaps else [])
    return text.getvalue().encode(encoding)


def german(value):
    return f"{value:,.2f}".translate(str.maketrans(",.", ".,"))


VARIANTS = {
    "as it is": saved(),
    "semicolons": saved(";"),
    "tabs": saved("\t"),
    "Windows-1252": saved(encoding="cp1252"),
    "UTF-8 with a byte order mark": saved(encoding="utf-8-sig"),
    "UTF-16": saved(encoding="utf-16"),
    "UTF-16, big-endian without a mark": saved(encoding="utf-16-be"),
    "CRLF": saved(end="\r\n"),
    "a title line": saved(above="Gifts, as of 2026-01-05\n\n"),
    "empty rows": saved(gaps=True),
    "1.250,00": saved(amount=german),
    "€1,250.00": saved(amount=lambda value: f"€{value:,.2f}"),
    "31.12.2025": saved(date="{d}.{m}.{y}"),
    "12/31/2025": saved(date="{m}/{d}/{y}"),
    "Excel's Unicode text": saved("\t", "utf-16", "\r\n"),
    "a German Excel": saved(";", "cp1252", "\r\n", "Spenden 2025;;;\r\n", True, german, "{d}.{m}.{y}"),
}


def check_variants(treasurer):
    expected = sorted((name, email, int(decimal.Decimal(value) * 100), day) for name, email, value, day in ROWS)
    for name, file in VARIANTS.items():
        event = treasurer.cause()
        preview = treasurer.upload(event, file)
        if preview["questions"]:
            expect(name != "as it is", f"the sample raises {preview['questions']}")
            say(f"{name}: asks {preview['questions'][0]['text']}")
            continue
        expect(not preview["errors"], f"{name}: {preview['errors']}")
        treasurer.book(preview)
        gifts = treasurer.must("GET", f"{treasurer.root}/gifts?eventId={event}")["items"]
        found = sorted((g["donor"]["name"], g["donor"]["email"] or "", g["amount"], g["date"]) for g in gifts)
        expect(found == expected, f"{name} gives {found}")
        say(f"{name}: the same gifts")


# A large file


def write_large(path, rows):
    """Writes gifts from a third as many donors, each with its number as the reference. Returns the sum."""
    total = 0
    with open(path, "w", encoding="utf-8") as file:
        file.write("Name,Email,Amount,Date,Reference\n")
        for row in range(rows):
            donor, cents = row * 7919 % max(1, rows // 3), 100 + row * 37 % 50_000
            day = f"{2015 + row % 10}-{1 + row % 12:02}-{1 + row % 28:02}"
            file.write(f"Donor {donor},d{donor}@example.org,{cents // 100}.{cents % 100:02},{day},{row}\n")
            total += cents
    return total


def peak_memory(process):
    status = pathlib.Path(f"/proc/{process.pid}/status").read_text()
    return int(re.search(r"VmHWM:\s+(\d+)", status)[1]) // 1024


def check_large(treasurer, programs, rows):
    cluster, event = treasurer.cluster, treasurer.cause()
    path = cluster.directory / "large.csv"
    total = write_large(path, rows)
    say(f"peak memory before: {[peak_memory(cluster.processes[node]) for node in NODES]} MiB")
    started = time.monotonic()
    preview = treasurer.upload(event, path.read_bytes())
    say(f"preview of {rows} rows ({path.stat().st_size >> 20} MiB): {time.monotonic() - started:.1f} s")
    expect((preview["rows"], preview["sum"]["amount"]) == (rows, total), f"the preview is {preview}")

    killed = []

    def kill_halfway(progress):
        """Kills each node in turn, because the API does not tell which one is booking."""
        if killed or progress["booked"] < rows // 2:
            return
        expect(progress["booked"] < rows, "the import ended before a node could be killed: use more rows")
        killed.append(progress["booked"])
        say(f"{progress['booked']} rows at {progress['booked'] / (time.monotonic() - started):.0f} rows/s")
        for node in NODES:
            say(f"killing node {node}, whose peak memory is {peak_memory(cluster.processes[node])} MiB")
            cluster.processes[node].kill()
            cluster.processes[node].wait()
            cluster.start(node, programs)
            cluster.wait_until_ready(node)

    started = time.monotonic()
    progress = treasurer.book(preview, kill_halfway)
    seconds = time.monotonic() - started
    say(f"booked in {seconds:.1f} s, the recovery included: {rows / seconds:.0f} rows/s")
    say(f"peak memory since the restarts: {[peak_memory(cluster.processes[node]) for node in NODES]} MiB")
    expect(killed, "no node was killed")
    expect((progress["booked"], treasurer.offline(event)) == (rows, total), f"the import booked {progress}")

    started = time.monotonic()
    export = treasurer.transfer("GET", f"{treasurer.root}/gifts.csv?eventId={event}")
    expect(export.status == 200, f"the export returned {export.status}")
    references = [int(row["Reference"]) for row in csv.DictReader(io.TextIOWrapper(export, "utf-8-sig", newline=""))]
    expect(sorted(references) == list(range(rows)), "the export does not hold each row once")
    say(f"exported at {rows / (time.monotonic() - started):.0f} rows/s")

    again = treasurer.book(treasurer.upload(event, path.read_bytes()))
    expect((again["booked"], treasurer.offline(event)) == (0, total), f"the second upload booked {again}")


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--programs", default=".build/release", metavar="DIR", help="directory with gala and galactl")
    parser.add_argument("--port", type=int, default=22400, help="HTTP uses the next three ports, peers 100 higher")
    parser.add_argument("--rows", type=int, default=100_000, help="rows of the large file; 0 skips it")
    options = parser.parse_args()

    directory = pathlib.Path(tempfile.mkdtemp(prefix="gala-imports-")).resolve()
    cluster = Cluster(directory, options.port)
    try:
        programs = Programs("present", options.programs)
        cluster.prepare(programs)
        for node in NODES:
            # A million rows may take longer than a token lasts by default.
            file = directory / f"node{node}.json"
            settings = json.loads(file.read_text())
            settings["security"]["tokenSeconds"] = 86_400
            file.write_text(json.dumps(settings))
            cluster.start(node, programs, "--bootstrap")
        for node in NODES:
            cluster.wait_until_ready(node)
        treasurer = Treasurer(cluster)
        check_variants(treasurer)
        if options.rows:
            check_large(treasurer, programs, options.rows)
        endpoint = f"http://127.0.0.1:{cluster.http(NODES[0])}"
        command = [programs.galactl, "verify", "--endpoint", endpoint, "--token", cluster.token]
        verified = subprocess.run(command, capture_output=True, text=True, check=False)
        expect(
            verified.returncode == 0, f"verify exited with {verified.returncode}: {verified.stdout}{verified.stderr}"
        )
    except Violation as violation:
        say(f"VIOLATION: {violation}")
        say(f"logs are in {directory}")
        return 1
    except (Trouble, subprocess.SubprocessError) as trouble:
        print(f"imports: {trouble}", file=sys.stderr)
        return 2
    finally:
        cluster.kill_all()
    shutil.rmtree(directory)
    say("all checks passed")
    return 0


if __name__ == "__main__":
    sys.exit(main())
