"""Steps for imports that are compared with the books of treasury.py.

Every file names its payment method. No row pays an invoice or a promise, no donor changes between two files, and no
import is undone that a later one overlaps: later releases treat those cases differently.
"""
from .actor import Actor
from .treasury import DECEMBER, GIFTS, TRUST, record_gift

HEADER = "Transaction ID,Name,Email,Amount,Date,Method,Status,Refund Amount"
ZOE = "TX-000001,Zoë Roth,zoe@example.org,50.00,2079-12-03,Bank transfer,Paid,"
IVO = "TX-000002,Ivo Berg,ivo@example.org,80.00,2079-12-04,Bank transfer,Paid,30.00"
FAILED = "TX-000003,Al Noor,al@example.org,9.00,2079-12-05,Bank transfer,Failed,"
WITHOUT_ID = ",Eva Stone,eva@example.org,21.00,2079-12-06,Bank transfer,Paid,"
RECORDED = ",Tom Reed,,120.00,2079-12-09,Bank transfer,Paid,"
EXPORT = (ZOE, IVO, FAILED, WITHOUT_ID, RECORDED)


def row(number, name, amount):
    return f"TX-{number:06},{name},,{amount},2079-12-{number},Bank transfer,Paid,"


def upload(tess, name, variable, *rows):
    tess(name, f"POST {TRUST}/imports?eventId=${{saved.roof}}", "\n".join([HEADER, *rows, ""]),
         headers={"Content-Type": "text/csv"}, save=variable)


def finish(tess, variable, verb="confirm", status="done", **more):
    one = f"/v1/imports/${{{variable}}}"
    tess(verb, f"POST {one}/{verb}", **more)
    tess.waits("it is " + status, one, {"/status": status}, **more)


def book(tess, name, variable, *rows, **answers):
    upload(tess, name, variable, *rows)
    if answers:
        tess("its answers", f"PATCH /v1/imports/${{{variable}}}", answers)
    tess("its rows", f"GET /v1/imports/${{{variable}}}/rows")
    finish(tess, variable)


def undo(tess, variable):
    finish(tess, variable, "undo", "undone")


def steps(story):
    tess = Actor(story, "tess")
    record_gift(tess, "recorded", 12000, "2079-12-08", method="transfer", donor={"name": "Tom Reed"})
    book(tess, "an export has that gift", "saved.import", *EXPORT, answers=[{"line": 6, "answer": "skip"}])
    book(tess, "the next one overlaps", "saved.overlap", IVO, row(10, "Kit Marsh", "10.00"))
    book(tess, "one corrects an amount", "saved.correction", row(10, "Kit Marsh", "15.00"))
    book(tess, "the wrong file", "saved.mistake", row(11, "Lou Park", "11.00"))
    undo(tess, "saved.mistake")
    book(tess, "one has an unticked row", "saved.separate", row(12, "Max Dahl", "12.00"), row(13, "Ned Fox", "13.00"),
         lines=[{"line": 3, "include": False}])
    book(tess, "one gets receipts", "saved.receipted", row(14, "Pia Wolf", "14.00"), certifiedElsewhere=False)
    upload(tess, "one stays a preview", "saved.preview", row(15, "Una Lind", "12.50"))
    tess.reads("/v1/imports/${saved.import}", "/v1/imports/${saved.preview}/rows", TRUST + "/imports")
    tess.reads(TRUST + "/gifts?prefix=true&q=berg", **GIFTS)


def resume(story):
    """Confirms, repeats and undoes the stored imports."""
    tess = Actor(story, "tess")
    finish(tess, "saved.preview")
    upload(tess, "the same file again", "same", *EXPORT)
    book(tess, "a longer export adds one gift", "longer", *EXPORT, row(16, "Val Moor", "16.00"))
    undo(tess, "saved.correction")
    undo(tess, "saved.separate")
    book(tess, "an undone row is new again", "again", row(11, "Lou Park", "11.00"))
    tess("what remains", f"GET {TRUST}/gifts{DECEMBER}", **GIFTS)
