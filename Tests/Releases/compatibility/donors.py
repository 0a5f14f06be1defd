"""Steps for offline gifts, contacts, imports and the lists of gifts and donors.

Offline gifts go to an organization of their own, because reports and analytics wrongly leave them out.
"""
from .actor import Actor
from .charities import CHARITY

CHOIR = "/v1/organizations/${choir}"


def steps(story):
    mia = Actor(story, "mia")
    mia("an organization", "POST /v1/organizations", {"name": "Choir"}, save="choir")
    mia("its cause", "POST /v1/events", {"name": "Piano", "currency": "USD", "organizationId": "${choir}"},
        save="piano")
    offline_gifts(mia)
    imports(mia)
    for organization in (CHOIR, CHARITY):
        mia.reads(organization + "/gifts", organization + "/donors")
    mia.reads(CHOIR + "/donors/${contact}", CHOIR + "/gifts?q=okafor&source=offline", "/v1/events/${piano}/totals")
    for name in ("gifts", "donors"):
        mia("an export", f"GET {CHOIR}/{name}.csv")


def offline_gifts(mia):
    contact, record = CHOIR + "/contacts/${contact}", f"POST {CHOIR}/offline-gifts"
    mia("a contact", f"POST {CHOIR}/contacts", {"name": "Mistake"}, save="contact")
    mia("it is deleted", "DELETE " + contact)
    donor = {"name": "Margaret Okafor", "email": "margaret-${run}@example.org"}
    mia("another", f"POST {CHOIR}/contacts", donor, "contact", save="contact")
    mia.edits("it is completed", contact, {"address": "12 Orchard Lane\nMillbrook", "allowContact": True})
    cash = {"eventId": "${piano}", "amount": 8640, "date": "2079-12-01", "method": "cash", "note": "Collection"}
    cheque = {**cash, "date": "2079-12-02", "method": "cheque", "reference": "104", "donor": donor, "sendReceipt": True}
    mia("a cheque", record, cheque, "cheque", save="cheque")
    mia("cash", record, cash, "cash", save="cash")
    mia("it is voided", f"POST {CHOIR}/offline-gifts/${{cash}}/void")
    mia.reads(contact, contact + "/statement?year=2079", CHOIR + "/offline-gifts/${cash}",
              CHOIR + "/offline-gifts/${cheque}", CHOIR + "/offline-gifts/${cheque}/receipt")


def imports(mia):
    one = "/v1/imports/${saved.import}"

    def upload(name, *rows):
        mia(name, f"POST {CHOIR}/imports?eventId=${{piano}}", "\n".join(["Name,Email,Amount,Date", *rows, ""]),
            headers={"Content-Type": "text/csv"}, save="saved.import")

    def book():
        mia("it is confirmed", f"POST {one}/confirm")
        mia.waits("it is booked", one, {"/status": "done"})

    upload("an ambiguous date, and an error", "Zoë Roth,zoe@example.org,50.00,03/04/2079", "Al,,many,03/04/2079")
    mia("the question is open", f"POST {one}/confirm", refused=True)
    mia("the question", "GET " + one, keep={"answer": "/questions/0/choices/0/answer"})
    mia("it is answered", "PATCH " + one, {"dateOrder": "${answer}"})
    book()
    upload("the wrong file", "Ivo Berg,ivo@example.org,10.00,2079-05-20")
    book()
    mia("it is undone", f"POST {one}/undo")
    mia.waits("its gifts are gone", one, {"/status": "undone"})
    upload("another wrong file", "Ivo Berg,ivo@example.org,11.00,2079-05-20")
    mia("it is discarded", "DELETE " + one)
    upload("one stays a preview", "Una Lind,una@example.org,12.50,2079-06-21")
    mia.reads(one, CHOIR + "/imports")
