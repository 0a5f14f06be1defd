"""Checks the import of gifts on a real three-node cluster.

- gifts.csv books the same gifts in each ordinary way of saving it, or the import asks a question.
- A later export updates the gifts of an earlier one, once its unknown status is answered.
- A large file is booked exactly once although the node that books it is killed halfway, and not again when it is
  uploaded a second time. The trial prints the rates and the nodes' peak memory.
"""

import csv
import decimal
import io
import pathlib
import re
import time

import pytest
from harness import (
    Client,
    Cluster,
    say,
)

HERE = pathlib.Path(__file__).resolve().parent

HEADER, *ROWS = csv.reader(io.StringIO((HERE / "gifts.csv").read_text(encoding="utf-8")))


class Treasurer:
    def __init__(self, cluster):
        self.client = Client(cluster).sign_up("treasurer")
        self.keys = 0
        self.organization = self.must("POST", "/v1/organizations", {"name": "Village Wells"})["id"]
        self.root = f"/v1/organizations/{self.organization}"

    def must(self, method, path, body=None):
        self.keys += 1
        return self.client.must(method, path, body, key=f"k{self.keys}" if method == "POST" else None)

    def cause(self):
        body = {"name": "A well", "currency": "EUR", "organizationId": self.organization}
        return self.must("POST", "/v1/events", body)["id"]

    def upload(self, event, file):
        path = f"{self.root}/imports?eventId={event}"
        return self.client.send("POST", path, file, headers={"Content-Type": "text/csv"}, timeout=900).expect(201).json

    def book(self, preview, watch=lambda _: None):
        path = f"/v1/imports/{preview['id']}"
        # The variants give the same gifts to several causes, and a later export may void a gift.
        if self.must("GET", path)["plan"]["warnings"]:
            self.must("PATCH", path, {"otherAnswers": {"probablyKnown": "book", "replacing": "replace"}})
        state = self.must("POST", f"{path}/confirm")
        changed = time.monotonic()
        while state["status"] != "done":
            time.sleep(0.05)
            earlier, state = state, self.must("GET", path)
            changed = changed if state == earlier else time.monotonic()
            assert time.monotonic() - changed < 180, f"the import is stuck at {state['progress']}"
            watch(state["progress"])
        return state["progress"]

    def offline(self, event):
        return self.must("GET", f"/v1/events/{event}/totals")["offline"]["amount"]


@pytest.fixture(scope="module")
def cluster(host):
    # A million rows may take longer than a token lasts by default.
    return Cluster(host).configure({"security": {"tokenSeconds": 86_400}}, certificates=True).bootstrap()


@pytest.fixture(scope="module")
def treasurer(cluster):
    return Treasurer(cluster)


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
    "UTF-16, big-endian": b"\xfe\xff" + saved(encoding="utf-16-be"),
    "CRLF": saved(end="\r\n"),
    "a title line": saved(above="Gifts, as of 2026-01-05\n\n"),
    "empty rows": saved(gaps=True),
    "1.250,00": saved(amount=german),
    "€1,250.00": saved(amount=lambda value: f"€{value:,.2f}"),
    "31.12.2025": saved(date="{d}.{m}.{y}"),
    "12/31/2025": saved(date="{m}/{d}/{y}"),
    "Excel's Unicode text": saved("\t", "utf-16", "\r\n"),
    "a workbook that LibreOffice saved": (HERE / "gifts.xlsx").read_bytes(),
    "a German Excel": saved(";", "cp1252", "\r\n", "Spenden 2025;;;\r\n", True, german, "{d}.{m}.{y}"),
}


@pytest.mark.parametrize("name", VARIANTS)
def test_a_variant_books_the_same_gifts_or_asks(treasurer, name):
    event = treasurer.cause()
    preview = treasurer.upload(event, VARIANTS[name])
    if preview["questions"] and preview["questions"][0]["member"] == "encoding":
        preview = treasurer.must("PATCH", f"/v1/imports/{preview['id']}", {"encoding": "windows-1252"})
    if preview["questions"]:
        assert name != "as it is", f"the sample raises {preview['questions']}"
        say(f"asks {preview['questions'][0]['text']}")
        return
    assert not preview["errors"]
    treasurer.book(preview)
    gifts = treasurer.must("GET", f"{treasurer.root}/gifts?eventId={event}")["items"]
    found = sorted((g["donor"]["name"], g["donor"]["email"] or "", g["amount"], g["date"]) for g in gifts)
    assert found == sorted((donor, email, int(decimal.Decimal(value) * 100), day) for donor, email, value, day in ROWS)


# Updates


def test_a_later_export_updates_the_gifts(treasurer):
    event = treasurer.cause()
    header = b"Transaction ID,Name,Amount,Refund Amount,Date,Status\n"
    treasurer.book(treasurer.upload(event, header + b"T1,Ada,100,,2025-03-04,Paid\nT2,Bo,30,,2025-03-05,Paid\n"))
    preview = treasurer.upload(event, header + b"T1,Ada,100,60,2025-03-04,Paid\nT2,Bo,30,,2025-03-05,Recalled\n")
    (unknown,) = (value for value in preview["values"] if value["needsAnswer"])
    treasurer.must("PATCH", f"/v1/imports/{preview['id']}", {"values": [{"id": unknown["id"], "include": False}]})
    progress = treasurer.book(preview)
    assert (progress["booked"], progress["updated"], treasurer.offline(event)) == (0, 2, 4_000), progress


# A large file


def write_large(path, rows):
    """Writes gifts from a third as many donors, each with its number as the reference. Returns the sum."""
    total = 0
    with open(path, "w", encoding="utf-8") as file:
        file.write("Name,Email,Amount,Date,Reference\n")
        for row in range(rows):
            donor, cents = row * 7919 % max(1, rows // 3), 100 + row * 37 % 50_000
            day = f"{2015 + row % 10}-{1 + row % 12:02}-{1 + row % 28:02}"
            file.write(f"Supporter {donor},d{donor}@example.org,{cents // 100}.{cents % 100:02},{day},{row}\n")
            total += cents
    return total


def peak_memory(process):
    status = pathlib.Path(f"/proc/{process.pid}/status").read_text()
    return int(re.search(r"VmHWM:\s+(\d+)", status)[1]) // 1024


def test_a_large_file_is_booked_once_while_nodes_are_killed(cluster, treasurer, options):
    if not options.rows:
        pytest.skip("--rows is 0")
    rows, event = options.rows, treasurer.cause()
    path = cluster.directory / "large.csv"
    total = write_large(path, rows)
    say(f"peak memory before: {[peak_memory(node.process) for node in cluster]} MiB")
    started = time.monotonic()
    preview = treasurer.upload(event, path.read_bytes())
    say(f"preview of {rows} rows ({path.stat().st_size >> 20} MiB): {time.monotonic() - started:.1f} s")
    assert (preview["rows"], preview["sum"]["amount"]) == (rows, total), f"the preview is {preview}"

    killed = []

    def kill_halfway(progress):
        """Kills each node in turn, because the API does not tell which one is booking."""
        if killed or progress["booked"] < rows // 2:
            return
        assert progress["booked"] < rows, "the import ended before a node could be killed: use more rows"
        killed.append(progress["booked"])
        say(f"{progress['booked']} rows at {progress['booked'] / (time.monotonic() - started):.0f} rows/s")
        for node in cluster:
            say(f"killing node {node.id}, whose peak memory is {peak_memory(node.process)} MiB")
            node.kill()
            node.start()

    started = time.monotonic()
    progress = treasurer.book(preview, kill_halfway)
    seconds = time.monotonic() - started
    say(f"booked in {seconds:.1f} s, the recovery included: {rows / seconds:.0f} rows/s")
    say(f"peak memory since the restarts: {[peak_memory(node.process) for node in cluster]} MiB")
    assert killed, "no node was killed"
    assert (progress["booked"], treasurer.offline(event)) == (rows, total), f"the import booked {progress}"

    started = time.monotonic()
    export = treasurer.client.send("GET", f"{treasurer.root}/gifts.csv?eventId={event}", timeout=900).expect(200)
    lines = io.TextIOWrapper(io.BytesIO(export.content), "utf-8-sig", newline="")
    references = [int(row["Reference"]) for row in csv.DictReader(lines)]
    assert sorted(references) == list(range(rows)), "the export does not hold each row once"
    say(f"exported at {rows / (time.monotonic() - started):.0f} rows/s")

    again = treasurer.book(treasurer.upload(event, path.read_bytes()))
    assert (again["booked"], treasurer.offline(event)) == (0, total), f"the second upload booked {again}"


def test_the_books_are_consistent(cluster):
    cluster.galactl("verify", timeout=None)
