"""Checks that the decided lines of a bank statement, and the remembered payers, are kept."""
from harness import wait_for

from .bank_page import BankPage
from .books import Books

RELEASE = "22e23611"
HEADER = "Date,Name,Reference,Paid in,Paid out,Balance"
# The stored statement. Only its last line is undecided.
LINES = (
    "2080-01-03,Ada Alder,Roof fund,25.00,,1025.00",
    "2080-01-08,Nina Frost,Gift,41.00,,1066.00",
    "2080-01-09,Omar Quill,Roof,67.00,,1133.00",
    "2080-01-10,Chess Club,Hall hire,90.00,,1223.00",
    "2080-01-11,Mill Energy,Electricity,,120.00,1103.00",
    "2080-01-15,Rita Vance,Thanks,33.00,,1136.00",
)
# The payers' next lines, each with the decision that must be preselected.
LATER_LINES = {
    "2080-01-17,Ada Alder,Roof fund,25.00,,1161.00": "gift",
    "2080-01-18,Omar Quill,Roof,67.00,,1228.00": "",
    "2080-01-19,Chess Club,Hall hire,90.00,,1318.00": "ignored",
    "2080-01-20,Mill Energy,Electricity,,120.00,1198.00": "ignored",
}


def upload(page, lines):
    """Returns the id of the import, once all of its lines are in the table."""
    statement = page.upload("\n".join([HEADER, *lines, ""]))
    books = Books(page.player)
    wait_for(lambda: books.send("tess", "/v1/imports/" + statement).json["status"] == "done", "the statement is read")
    return statement


def breaks(player):
    """Yields for the upgrade. Returns what is wrong, and a description of what was compared."""
    yield
    page = BankPage(player)
    upload(page, [*LINES, *LATER_LINES])
    rows = page.rows()
    # Of the stored lines, only the undecided one may have a row.
    results = [
        ("the preselected decisions", [decision for decision, _ in rows], ["", *LATER_LINES.values()]),
        ("the remembered donors", [donor for decision, donor in rows if decision == "gift"], ["Ada Alder"]),
    ]
    wrong = [(name, "result", f"{found} instead of {wanted}") for name, found, wanted in results if found != wanted]
    return wrong, f"{len(rows)} rows of a longer statement"
