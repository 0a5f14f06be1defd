"""Steps that end the year of the charity of dinners.py: statements by mail and by post, and a closed December."""
from .actor import Actor
from .dinners import FRIENDS
from .treasury import DECEMBER

YEAR_END = FRIENDS + "/year-end"
# It counts the pages of the job.
STATE = {"form": ["/body/revision"]}


def run(tess, task, revision="null"):
    body = f'{{"year": 2079, "task": "{task}", "revision": {revision}}}'
    tess("the task " + task, "POST " + YEAR_END, body, headers={"Content-Type": "application/json"}, **STATE)
    tess.waits("it ends", YEAR_END + "?year=2079", {"/status": "finished"}, keep={"revision": "/revision"}, **STATE)


def steps(story):
    tess = Actor(story, "tess")
    auction = {"benefit": "Lot 7", "valueReceived": 25000}
    for name, donor, terms in (
        ("mailed", {"name": "Grace Hill", "email": "grace-${run}@example.org"}, auction),
        ("posted", {"name": "Alan Ward", "address": "3 Elm Street\nSalem MA 01970"}, {}),
    ):
        gift = {"eventId": "${saved.dinner}", "amount": 40000, "date": "2079-12-18", "method": "cheque", "donor": donor}
        tess("a cheque", f"POST {FRIENDS}/offline-gifts", gift | terms, name, save="saved." + name)
        # Jobs number the receipts of the promises meanwhile.
        tess.reads(f"{FRIENDS}/gifts/${{saved.{name}}}/receipt", form=["/body/number"])
    deposit = {"date": "2079-12-27", "giftIds": ["${saved.mailed}", "${saved.sonia}", "${saved.acme}"]}
    tess("a deposit of gifts and sales", f"POST {FRIENDS}/deposits", deposit, "mixed-deposit")
    tess("the month is closed", f"POST {FRIENDS}/closed-months", {"month": "2079-12"})
    run(tess, "issue")
    story.receives("a statement arrives", "mail", to="grace-${run}@example.org", contains=["2079"])
    tess("who needs a letter", f"GET {YEAR_END}/donors?year=2079")
    tess("the letters", f"GET {YEAR_END}/letters?year=2079")
    run(tess, "confirm-post", "${revision}")
    tess.reads(YEAR_END + "?year=2079", **STATE)
    tess.reads(f"{FRIENDS}/books{DECEMBER}")


def resume(story):
    tess = Actor(story, "tess")
    run(tess, "check")
    tess("all donors still hold their documents", f"GET {YEAR_END}/donors?year=2079")
