"""Checks that a release's orders and their closed month keep their figures, and are reclassified in the next month."""
import collections
import csv
import decimal
import json
import pathlib

from .books import Books
from .debts import RECONCILIATION
from .treasury import DECEMBER

RELEASE = "acea2bb1"
# It is younger than the release's folder, which never changes.
FILE = pathlib.Path(__file__).parent.parent / f"{RELEASE}-orders.json"
FIRST_OPEN_DAY = "2080-01-01"


def trust(books):
    return "/v1/organizations/" + books.player.variables["saved.trust"]


def invoices(books):
    return list(books.items("tess", trust(books) + "/invoices?year=2079"))


def figures(books):
    found = {"invoice " + each["number"]: each["bill"] for each in invoices(books)}
    for name in ("cardOrder", "refundedOrder", "cashOrder"):
        order = books.send("tess", "/v1/orders/" + books.player.variables["saved." + name]).expect().json
        found[name] = {member: order[member] for member in ("status", "bill", "payment")}
    found["earnings"] = books.send("abe", "/v1/associates/me").expect().json["balances"]
    for export in ("books", "books.csv", "books.journal"):
        found[export] = books.send("tess", f"{trust(books)}/{export}{DECEMBER}").expect().content.decode()
    return found


def keeps(current, recorded):
    """New members are allowed."""
    if isinstance(recorded, dict):
        return all(name in current and keeps(current[name], value) for name, value in recorded.items())
    return current == recorded


def booked(books, query):
    """Returns the sum of a period's lines in US cents for each account. Debits are positive."""
    text = books.send("tess", f"{trust(books)}/books.csv{query}").expect().content.decode("utf-8-sig")
    sums = collections.Counter()
    for row in csv.DictReader(text.splitlines()):
        if row["Currency"] == "USD" and row["Debit"] and row["Credit"]:
            cents = int(decimal.Decimal(row["Amount"]) * 100)
            sums[row["Debit"]] += cents
            sums[row["Credit"]] -= cents
    return sums


def misclassified(books, stage):
    """Compares the first open day with the invoices."""
    signed = [(1 if each["kind"] == "invoice" else -1, each) for each in invoices(books)]

    def net(member, methods=("card", "cash")):
        return sum(sign * each["bill"][member] for sign, each in signed if each["paidBy"] in methods)

    unassigned = -booked(books, DECEMBER)["unassigned"]
    expected = {
        "online": 0,
        "unassigned": unassigned,
        "tax": -net("tax"),
        "commission": -net("commission"),
        "helpers": net("total", ["cash"]) - net("earnings"),
        "fees": net("total", ["card"]) - unassigned,
        "the seller's tax": net("tax"),
    }
    found = booked(books, f"?from={FIRST_OPEN_DAY}&to={FIRST_OPEN_DAY}")
    months = books.items("tess", trust(books) + "/order-tax?year=2079")
    found["the seller's tax"] = sum(each["amount"] for each in months)
    return [(name, stage, f"is {found[name]}, not {due}") for name, due in expected.items() if found[name] != due]


def breaks(player):
    """Returns what has changed, and a description of what was compared."""
    books, recorded = Books(player), json.loads(FILE.read_text())

    def changes(stage):
        current = figures(books)
        return [(name, stage, "has changed") for name in recorded if not keeps(current.get(name, {}), recorded[name])]

    found = changes("after the migration") + misclassified(books, "after the migration")
    books.send("root", RECONCILIATION, "POST").expect()
    found += changes("after reconciling") + misclassified(books, "after reconciling")
    return found, f"{len(recorded)} records at 2 stages, and the first open day"
