"""Decides the lines of a bank statement, and checks that a later release keeps the decisions and the remembered payers.

Each payer has one amount and one meaning, because later releases remember other cases differently.
"""
from harness import wait_for

from .actor import Actor
from .bank_page import BankPage
from .books import Books
from .contents import play_all
from .story import Story
from .treasury import TRUST, record_gift

RELEASE = "22e23611"
HEADER = "Date,Name,Reference,Paid in,Paid out,Balance"
# Each line with the treasurer's answer. The second is preselected as a recorded gift, and the last stays undecided.
LINES = {
    "2080-01-03,Ada Alder,Roof fund,25.00,,1025.00": {"decision": "gift", "remember": "on"},
    "2080-01-08,Nina Frost,Gift,41.00,,1066.00": {},
    "2080-01-09,Omar Quill,Roof,67.00,,1133.00": {"decision": "gift"},
    "2080-01-10,Chess Club,Hall hire,90.00,,1223.00": {"decision": "ignored", "remember": "on"},
    "2080-01-11,Mill Energy,Electricity,,120.00,1103.00": {"decision": "ignored", "remember": "on"},
    "2080-01-15,Rita Vance,Thanks,33.00,,1136.00": {},
}
# The payers' next lines, each with the decision that must be preselected.
LATER_LINES = {
    "2080-01-17,Ada Alder,Roof fund,25.00,,1161.00": "gift",
    "2080-01-18,Omar Quill,Roof,67.00,,1228.00": "",
    "2080-01-19,Chess Club,Hall hire,90.00,,1318.00": "ignored",
    "2080-01-20,Mill Energy,Electricity,,120.00,1198.00": "ignored",
}
STATEMENT = "/v1/imports/${saved.statement}"
GIFTS = TRUST + "/gifts?from=2080-01-03&to=2080-01-19"
# Later releases suggest other alternatives, and jobs number receipts in any order.
DECISIONS = {"omit": ["/body/items/*/alternatives", "/body/items/*/mayBeDuplicate"]}
UNNUMBERED = {"omit": ["/body/items/*/receiptNumber"]}


def upload(page, lines):
    """Returns the id of the import, once all of its lines are in the table."""
    statement = page.upload("\n".join([HEADER, *lines, ""]))
    books = Books(page.player)
    wait_for(lambda: books.send("tess", "/v1/imports/" + statement).json["status"] == "done", "the statement is read")
    return statement


def january(story):
    record_gift(Actor(story, "tess"), "transfer", 4100, "2080-01-08", method="transfer", donor={"name": "Nina Frost"})


def decide(player):
    """Returns the steps that read the decisions."""
    page = BankPage(player)
    player.variables["saved.statement"] = upload(page, LINES)
    page.confirm(LINES.values())
    story = Story()
    read_decisions(story)
    return play_all(player, story)


def read_decisions(story):
    tess = Actor(story, "tess")
    tess.reads(STATEMENT + "/decisions", **DECISIONS)
    tess.reads(GIFTS, **UNNUMBERED)


def resume(story):
    tess = Actor(story, "tess")
    tess("a gift's line is opened again", f"PUT {STATEMENT}/decisions/4", {"decision": "open"}, omit=["/body"])
    tess("an ignored line is a gift", f"PUT {STATEMENT}/decisions/5", {"decision": "gift", "name": "Chess Club"},
         omit=["/body"])
    read_decisions(story)
    tess("the statement is undone", f"POST {STATEMENT}/undo", omit=["/body"])
    tess.waits("it is undone", STATEMENT, {"/status": "undone"}, omit=["/body"])
    tess("only the recorded gift remains", "GET " + GIFTS, **UNNUMBERED)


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
