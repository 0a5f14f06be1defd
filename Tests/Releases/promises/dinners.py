"""Steps for a dinner: tables, staff orders, seating, paddles and commitments.

They avoid what is known to be wrong. Only guests who came alone get a paddle, commitments are paid in full, and
the unpaid order is for an event whose seating is not read. Neither are sales figures or the register of receipts.
"""
from .actor import Actor
from .payments import card
from .tickets import RESERVE, order
from .treasury import charity

DINNER = "/v1/events/${saved.dinner}"
OWN = "/v1/reservations/${saved.booking}/commitments"


def steps(story):
    tess, dora = Actor(story, "tess"), Actor(story, "dora")
    charity(tess, "saved.friends", "Friends of the Hospice")
    for name in ("dinner", "lunch"):
        event = {"name": name.capitalize(), "currency": "GBP", "startsAt": "2081-03-01T18:00:00Z", "capacity": 60}
        tess("an event", "POST /v1/events", {**event, "organizationId": "${saved.friends}"}, save="saved." + name)
    orders(tess, dora)
    seating(tess)
    commitments(tess, dora)


def staff_order(tess, name, ticket_type, payment, event="saved.dinner", **more):
    body = {"ticketTypeId": f"${{{ticket_type}}}", "name": name.capitalize(), "email": name + "-${run}@example.org"}
    tess(f"an order by {payment}", f"POST /v1/events/${{{event}}}/staff-orders", {**body, "payment": payment, **more},
         name, save="saved." + name)


def orders(tess, dora):
    types = f"POST {DINNER}/ticket-types"
    tess("a table of four", types, {"name": "Table", "price": 30000, "admits": 4, "quantity": 5}, save="table")
    tess("a single place", types, {"name": "Chair", "price": 8500, "valueReceived": 3000}, save="chair")
    dora("a place", RESERVE, order("chair", event="saved.dinner"), "chair", save="saved.booking")
    dora("it is paid", "POST /v1/reservations/${saved.booking}/payment", {"source": card("tok_ok")}, "pay-chair",
         keep={"ticket": "/tickets/0/id"})
    staff_order(tess, "sonia", "table", "cheque", date="2079-12-20", reference="311")
    staff_order(tess, "colin", "chair", "free")
    tess("a place at lunch", "POST /v1/events/${saved.lunch}/ticket-types", {"name": "Seat", "price": 2500},
         save="seat")
    staff_order(tess, "priya", "seat", "link", "saved.lunch")
    tess.reads(DINNER + "/ticket-types", DINNER + "/offline-sales", "/v1/reservations/${saved.sonia}")
    dora.reads("/v1/reservations/${saved.booking}/receipt")


def seating(tess):
    tess("two tables", f"POST {DINNER}/tables", {"tables": [{"number": 1, "size": 4}, {"number": 2, "size": 8}]})
    tess("a party is seated", f"PUT {DINNER}/parties/${{saved.sonia}}/table", {"table": 1})
    tess("a guest is seated", f"POST {DINNER}/seats", {"seats": [{"ticketId": "${ticket}", "table": 2}]})
    for party, paddle in (("booking", 101), ("colin", 102)):
        tess("a paddle", f"PUT {DINNER}/parties/${{saved.{party}}}/paddle", {"paddle": paddle})
    tess.reads(DINNER + "/seating")


def promise(tess, paddle, amount, variable):
    tess("a paddle is raised", f"POST {DINNER}/commitments", {"paddle": paddle, "amount": amount}, variable,
         save=variable)


def commitments(tess, dora):
    dora("the screen may name her", f"PUT {OWN}/consent", {"showName": True})
    promise(tess, 101, 25000, "open")
    promise(tess, 101, 100000, "misheard")
    tess("that was a mistake", f"POST {DINNER}/commitments/${{misheard}}/undo")
    promise(tess, 102, 5000, "unpaid")
    tess("it is written off", f"POST {DINNER}/commitments/${{unpaid}}/write-off")
    promise(tess, 102, 60000, "settled")
    payment = {"commitmentIds": ["${settled}"], "method": "cheque", "date": "2080-01-01"}
    # The gift belongs in the guest's own donor record, but gets a new contact.
    tess("a cheque pays it", f"POST {DINNER}/commitment-payments", payment, "settle", omit=["/body/contactId"])
    tess.reads(DINNER + "/commitments", DINNER + "/paddle-raise")
    dora.reads(OWN)


def resume(story):
    """Continues the stored dinner."""
    tess, dora = Actor(story, "tess"), Actor(story, "dora")
    dora("the open commitment is paid", f"POST {OWN}/payment", {"amount": 25000, "source": card("tok_ok")}, "promised")
    tess("the screen counts it once", f"GET {DINNER}/paddle-raise")
    tess("a paddle stays taken", f"PUT {DINNER}/parties/${{saved.colin}}/paddle", {"paddle": 101}, refused=True)
    tess("the open order is paid", "POST /v1/reservations/${saved.priya}/offline-payment",
         {"method": "transfer", "date": "2080-01-01"}, "transfer")
    tess("the cheque has bounced", f"POST {DINNER}/offline-sales/${{saved.sonia}}/void")
    tess("its sale is void", f"GET {DINNER}/offline-sales")
