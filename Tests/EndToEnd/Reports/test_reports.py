"""Checks reports against the ledger, and with the programs that open them. See README.md."""

import collections
import concurrent.futures
import decimal
import itertools
import json
import random
import re
import subprocess
import threading
import time
from xml.etree import ElementTree

import pytest
from harness import Client, say, wait_for

RETURNS = ("refund", "dispute", "dispute-won")
DEFAULTS = ["donations", "sales", "attendance", "refunds", "statement"]
KINDS = {"donation", "ticket-sale", "refund", "dispute"}
CARDS = ["tok_ok"] * 5 + ["tok_refund_late", "tok_refund_fails", "tok_dispute_won", "tok_dispute_lost"]
FORMULAS = ["=1+1", '=HYPERLINK("https://example.org","x")', "+1+1", "-1+1", "@SUM(1;1)"]
TEXTS = ["Grüße aus Köln", 'a,"b"', "x;=1+1", "x,=1+1", "first\n=1+1"]
MESSAGES = FORMULAS + TEXTS + [f"Spende {number}" for number in range(120)]
QUERY = "select event, amount, message from gifts order by amount"
ROWS = [
    ["Frühlingsfest", decimal.Decimal(1250 + number) / 100, "'" + message if message in FORMULAS else message]
    for number, message in enumerate(MESSAGES)
]


@pytest.fixture(scope="session")
def settings():
    return {"tickets": {"paymentSeconds": 1}}


class User(Client):
    def __init__(self, cluster, name):
        super().__init__(cluster, Client(cluster).sign_up(name).token)
        self.random, self.keys = random.Random(name), itertools.count()

    def post(self, path, body):
        """Returns the response, or None if a business rule has refused the request."""
        response = self.ask("POST", path, body, key=f"k{next(self.keys)}")
        return None if response.status in (402, 409) else response.expect().json

    def get(self, path):
        return self.must("GET", path)

    def report(self, **request):
        """Returns the file of a new report."""
        path = "/v1/reports/" + self.post("/v1/reports", request)["id"]
        wait_for(lambda: self.get(path)["status"] not in ("queued", "running"), "the report ends", 60)
        report = self.get(path)
        assert report["status"] == "ready", report
        content = self.ask("GET", f"{path}/file").expect(200).content
        assert len(content) == report["bytes"]
        return content


# Tying to the ledger


def move_money(user, organizer, events, is_over):
    pick = user.random
    for event in events:
        user.post("/v1/wallet/top-ups", {"amount": 900_000, "currency": event["currency"], "source": "tok_ok"})
    while not is_over.wait(0.03):
        event = pick.choice(events)
        source = pick.choice([{"type": "wallet"}, {"type": "card", "token": pick.choice(CARDS)}])
        if pick.random() < 0.7:
            allocations = [{"eventId": event["id"], "amount": pick.randint(100, 999)}]
            body = {"allocations": allocations, "currency": event["currency"], "source": source}
            gift = user.post("/v1/donations", {**body, "anonymous": pick.random() < 0.2})
            if gift and gift["status"] == "succeeded" and pick.random() < 0.3:
                organizer.post(
                    f"/v1/transactions/{gift['transactions'][0]['id']}/refunds", {"amount": pick.randint(1, 99)}
                )
            if pick.random() < 0.05:
                organizer.post(
                    f"/v1/events/{event['id']}/payouts", {"from": "gifts", "amount": 150, "bankAccount": "DE89"}
                )
            continue
        items = [{"ticketTypeId": event["type"], "quantity": pick.randint(1, 2)}]
        held = user.post("/v1/reservations", {"eventId": event["id"], "items": items})
        paid = held and user.post(f"/v1/reservations/{held['id']}/payment", {"source": source})
        if not paid or paid["status"] != "paid":
            continue
        if pick.random() < 0.3:
            organizer.post(f"/v1/reservations/{held['id']}/refunds", {"ticketIds": [paid["tickets"][0]["id"]]})
        elif code := paid["tickets"][0].get("code"):
            organizer.post("/v1/check-ins", {"code": code, "gate": "North", "nonce": held["id"]})


def ledger_at(cluster, at):
    """Returns each account's transfers at a timestamp, as (id, kind, state, signed amount)."""
    accounts = collections.defaultdict(list)
    cursor = ""
    while cursor is not None:
        path = f"/v1/ledger/transfers?limit=1000&at={at}" + (f"&cursor={cursor}" if cursor else "")
        page = cluster.operator.must("GET", path)
        for transfer in page["items"]:
            for side, sign in (("credit", 1), ("debit", -1)):
                kind = transfer.get("label", transfer["kind"])
                accounts[transfer[side]].append((transfer["id"], kind, transfer["state"], sign * transfer["amount"]))
        cursor = page.get("nextCursor")
    return accounts


def tie(cluster, organizer, events, name):
    """Creates a default report, compares it with the ledger, and returns its rows."""
    result = json.loads(organizer.report(report=name, format="json"))
    at, names = result["at"], [column["name"] for column in result["columns"]]
    all_rows = [dict(zip(names, row, strict=True)) for row in result["rows"]]
    ledger = ledger_at(cluster, at)

    def same(what, found, expected):
        assert found == expected, f"{name} at {at}: {what} is {found}, but should be {expected}"

    def booked(transfers, kinds, state="posted"):
        return sum(amount for _, kind, actual, amount in transfers if kind in kinds and actual == state)

    for event in events:
        rows = [row for row in all_rows if row["eventId"] == event["id"]]
        gifts, sales = ledger[f"causes:{event['id']}"], ledger[f"event-sales:{event['id']}"]
        amount, returned = (sum(row.get(column, 0) for row in rows) for column in ("amount", "returned"))
        if name == "donations":
            totals = organizer.get(f"/v1/events/{event['id']}/totals?at={at}")
            same("the count", sum(row["kind"] == "gift" for row in rows), totals["count"])
            same("the sum", amount - returned + booked(gifts, ("refund",), "pending"), totals["raised"]["amount"])
        if name in ("donations", "sales"):
            transfers = gifts if name == "donations" else sales
            same("amount", amount, booked(transfers, ("donation", "ticket-sale")))
            same("returned", returned, -booked(transfers, RETURNS))
        elif name == "refunds":
            same("amount", amount, -booked(gifts + sales, RETURNS))
        elif name == "statement":
            for account, transfers in (("gifts", gifts), ("sales", sales)):
                found = sorted(
                    (row["id"], row["kind"], "posted", row["amount"]) for row in rows if row["account"] == account
                )
                same(
                    f"the account {account}",
                    found,
                    sorted(transfer for transfer in transfers if transfer[2] == "posted"),
                )
    return all_rows


def test_reports_tie_to_the_ledger_while_money_moves(cluster, options):
    organizer = User(cluster, "organizer")
    events = [organizer.post("/v1/events", {"name": f"Gala {code}", "currency": code}) for code in ("EUR", "JPY")]
    for event in events:
        ticket = {"name": "Seat", "price": 333, "maxPerUser": 100}
        event["type"] = organizer.post(f"/v1/events/{event['id']}/ticket-types", ticket)["id"]
    users = [User(cluster, f"donor-{number}") for number in range(4)]
    is_over, deadline, reports = threading.Event(), time.monotonic() + options.seconds, 0
    kinds = {}
    with concurrent.futures.ThreadPoolExecutor(len(users)) as pool:
        movers = [pool.submit(move_money, user, organizer, events, is_over) for user in users]
        try:
            # A slow host takes longer until every kind of transfer has occurred.
            while time.monotonic() < deadline + (0 if KINDS <= set(kinds) else 120):
                rows = {name: tie(cluster, organizer, events, name) for name in DEFAULTS if name != "attendance"}
                reports += len(rows)
                kinds = collections.Counter(row["kind"] for row in rows["statement"])
        finally:
            is_over.set()
        for mover in movers:
            mover.result()
    assert KINDS <= set(kinds), f"too little has happened: {kinds}"
    say(f"{reports} reports tied to the ledger while money moved; the last statement has {dict(kinds)}")

    # Check-ins cannot be read at a past time, so they are compared at rest.
    admitted = sorted(row["id"] for row in tie(cluster, organizer, events, "attendance"))
    scans = [
        scan for event in events for scan in organizer.get(f"/v1/events/{event['id']}/check-ins?limit=1000")["items"]
    ]
    valid = sorted(scan["ticketId"] for scan in scans if scan["result"] == "valid")
    assert admitted and admitted == valid, f"attendance lists {admitted}, but the doors admitted {valid}"
    say(f"attendance lists the {len(admitted)} tickets that the doors admitted")


# Opening files


def open_in_calc(path, separators):
    """Returns the cells of a CSV file as Calc reads them: (type, value, formula)."""
    # Filter options: the separators, the quote, UTF-8, the first line, no column formats, and the locale en-US.
    command = ["soffice", f"-env:UserInstallation={(path.parent / 'office').as_uri()}", "--headless"]
    command += [f"--infilter=CSV:{separators},34,76,1,,1033", "--convert-to", "fods", "--outdir", path.parent, path]
    subprocess.run(command, check=True, capture_output=True, timeout=300)
    table, office, text = (
        f"{{urn:oasis:names:tc:opendocument:xmlns:{name}:1.0}}" for name in ("table", "office", "text")
    )

    def read(cell):
        lines = "\n".join("".join(line.itertext()) for line in cell.iter(f"{text}p"))
        return cell.get(f"{office}value-type"), cell.get(f"{office}value", lines), cell.get(f"{table}formula")

    return [
        [read(cell) for cell in row] for row in ElementTree.parse(path.with_suffix(".fods")).iter(f"{table}table-row")
    ]


@pytest.fixture(scope="module")
def organizer(cluster):
    """Has a gift with each of MESSAGES, and one refund."""
    organizer, donor = User(cluster, "treasurer"), User(cluster, "writer")
    event = organizer.post("/v1/events", {"name": "Frühlingsfest", "currency": "EUR"})["id"]
    donor.post("/v1/wallet/top-ups", {"amount": 900_000, "currency": "EUR", "source": "tok_ok"})
    for number, message in enumerate(MESSAGES):
        body = {"allocations": [{"eventId": event, "amount": 1250 + number}], "currency": "EUR", "message": message}
        gift = donor.post("/v1/donations", {**body, "source": {"type": "wallet"}})
    organizer.post(f"/v1/transactions/{gift['transactions'][0]['id']}/refunds", {"amount": 5})
    return organizer


def test_calc_reads_csv_unchanged_and_evaluates_no_formula(cluster, organizer):
    control = cluster.directory / "control.csv"
    control.write_text("=1+1\r\n")
    assert open_in_calc(control, "44")[0][0][2], "Calc evaluates no formulas at all, so this trial would prove nothing"
    path = cluster.directory / "gifts.csv"
    path.write_bytes(organizer.report(query=QUERY, format="csv"))
    # Calc's import dialog proposes commas, semicolons and tabs together.
    for separators in ("44", "44/59/9"):
        header, *rows = open_in_calc(path, separators)
        assert [cell[1] for cell in header] == ["event", "amount", "message"], f"Calc reads the header as {header}"
        assert not any(cell[2] for row in rows for cell in row), f"Calc has evaluated a formula: {rows}"
        found = [[decimal.Decimal(value) if kind == "float" else value for kind, value, _ in row] for row in rows]
        assert found == ROWS, f"Calc reads {found}"
    path.write_bytes(organizer.report(query="select amount from movements where kind = 'refund'", format="csv"))
    assert open_in_calc(path, "44")[1:] == [[("float", "-0.05", None)]], (
        "Calc does not read a negative amount as a number"
    )


def test_pdftotext_finds_every_row_header_and_page_number(cluster, organizer):
    path = cluster.directory / "gifts.pdf"
    path.write_bytes(organizer.report(query=QUERY, format="pdf"))
    text = subprocess.run(["pdftotext", "-layout", path, "-"], check=True, capture_output=True, text=True).stdout
    pages = text.split("\f")[:-1]
    assert len(pages) > 1, f"{len(MESSAGES)} rows fit on {len(pages)} page"
    for number, page in enumerate(pages, 1):
        assert f"page {number} of {len(pages)}" in page.lower(), f"page {number} is not numbered: {page}"
        assert re.search(r"event +amount +message", page), f"page {number} has no header: {page}"
    for (name, amount, _), message in zip(ROWS, MESSAGES, strict=True):
        line = rf"{name} +{amount:.2f} +{re.escape(message.splitlines()[0])}"
        assert re.search(line, text), f"the PDF file lacks {line}"


def test_verify(cluster):
    cluster.galactl("verify")
