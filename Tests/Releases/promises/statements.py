"""Steps for bank statements, with a line for each kind of decision.

Later releases match lines differently. So each line has one clear meaning and its own payer, and only what staff have
decided is recorded, not the previews.
"""
from . import imports
from .actor import Actor
from .offline_payments import invoice
from .treasury import GIFTS, TRUST, record_gift

HEADER = "Date,Name,Reference,Paid in,Paid out,Balance"
LINES = (
    "2080-01-05,Counter credit,Slip 8,88.00,,1088.00",
    "2080-01-08,Nina Frost,Gift,41.00,,1129.00",
    "2080-01-09,Omar Quill,Roof,67.00,,1196.00",
    "2080-01-10,Birch Ltd,${saved.invoiceNumber},300.00,,1496.00",
    "2080-01-11,County Council,Grant,5000.00,,6496.00",
    "2080-01-15,Rita Vance,Hall hire,33.00,,6529.00",
)
LATER_LINE = "2080-01-19,Sam Yates,Gift,28.00,,6557.00"
JANUARY = TRUST + "/gifts?from=2080-01-08&to=2080-01-19"
STATEMENT = "/v1/imports/${saved.statement}"
SALE = "/v1/reservations/${saved.birch}/sale"
DECISIONS = {"omit": ["/body/items/*/alternatives", "/body/items/*/mayBeDuplicate"]}
PREVIEW = {"omit": ["/body"]}


def book(tess, name, variable, rows, **answers):
    tess(name, f"POST {TRUST}/imports?eventId=${{saved.roof}}", "\n".join([HEADER, *rows, ""]),
         headers={"Content-Type": "text/csv"}, save=variable, **PREVIEW)
    tess("its answers", f"PATCH /v1/imports/${{{variable}}}", {"bank": True, **answers}, **PREVIEW)
    imports.finish(tess, variable, **PREVIEW)


def steps(story):
    tess = Actor(story, "tess")
    record_gift(tess, "transfer", 4100, "2080-01-08", method="transfer", donor={"name": "Nina Frost"})
    invoice(tess, "birch")
    tess("its number", f"GET {TRUST}/ticket-invoices", keep={"saved.invoiceNumber": "/items/0/number"}, omit=["/body"])
    answers = [{"line": line, "answer": answer} for line, answer in ((2, "skip"), (3, "skip"), (5, "pay"))]
    book(tess, "a statement", "saved.statement", LINES, answers=answers, lines=[{"line": 6, "include": False}])
    tess("a line was no gift", f"PUT {STATEMENT}/decisions/7", {"decision": "ignored"})
    book(tess, "the next one", "saved.nextStatement", [LATER_LINE])
    tess.reads(STATEMENT + "/decisions", **DECISIONS)
    tess.reads(SALE)
    tess.reads(JANUARY, **GIFTS)


def resume(story):
    """Repeats the stored lines, and undoes their imports."""
    tess = Actor(story, "tess")
    book(tess, "all lines again", "repeated", [*LINES, LATER_LINE])
    tess("nothing is booked", "GET " + JANUARY, **GIFTS)
    tess("the decisions stay", f"GET {STATEMENT}/decisions", **DECISIONS)
    for variable in ("repeated", "saved.nextStatement", "saved.statement"):
        imports.finish(tess, variable, "undo", "undone", **PREVIEW)
    tess("only the recorded gift remains", "GET " + JANUARY, **GIFTS)
    tess("the invoice is due again", "GET " + SALE)
