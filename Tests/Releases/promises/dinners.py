"""Steps for an American charity's dinner: tables, staff orders, guests, seating and paddles."""
from .actor import Actor
from .charities import picture
from .payments import card
from .tickets import RESERVE, order
from .treasury import charity

DINNER = "/v1/events/${saved.dinner}"
FRIENDS = "/v1/organizations/${saved.friends}"


def steps(story):
    tess, dora = Actor(story, "tess"), Actor(story, "dora")
    # In UTC, the year 2079 is over.
    charity(tess, "saved.friends", "Friends of the Hospice", address="1 Main Street\nSalem MA 01970", country="US",
            currency="USD", timeZone="UTC")
    settings = {"country": "US", "signatory": "Tess Lane", "bankDetails": "Account 12345678"}
    tess("tax receipts", f"PUT {FRIENDS}/receipt-settings", settings)
    tess("a signature", f"PUT {FRIENDS}/receipt-signature", **picture())
    tess.reads(FRIENDS + "/receipt-settings")
    event = {"name": "Dinner", "currency": "USD", "startsAt": "2081-03-01T18:00:00Z", "capacity": 60}
    tess("an event", "POST /v1/events", {**event, "organizationId": "${saved.friends}"}, save="saved.dinner")
    orders(tess, dora)
    seating(tess)


def staff_order(tess, name, ticket_type, payment, **more):
    body = {"ticketTypeId": f"${{{ticket_type}}}", "name": name.capitalize(), "email": name + "-${run}@example.org"}
    tess(f"an order by {payment}", f"POST {DINNER}/staff-orders", {**body, "payment": payment, **more},
         name, save="saved." + name)


def orders(tess, dora):
    types = f"POST {DINNER}/ticket-types"
    table = {"name": "Table", "price": 30000, "valueReceived": 12000, "admits": 4, "quantity": 5}
    tess("a table of four", types, table, save="table")
    tess("a single place", types, {"name": "Chair", "price": 8500, "valueReceived": 3000}, save="chair")
    dora("a place", RESERVE, order("chair", event="saved.dinner"), "chair", save="saved.booking")
    dora("it is paid", "POST /v1/reservations/${saved.booking}/payment", {"source": card("tok_ok")}, "pay-chair",
         keep={"ticket": "/tickets/0/id"})
    staff_order(tess, "sonia", "table", "cheque", date="2079-12-20", reference="311")
    staff_order(tess, "colin", "chair", "free")
    tess.reads(DINNER + "/ticket-types", "/v1/reservations/${saved.sonia}")
    dora.reads("/v1/reservations/${saved.booking}/receipt")


def seating(tess):
    tess("two tables", f"POST {DINNER}/tables", {"tables": [{"number": 1, "size": 4}, {"number": 2, "size": 8}]})
    tess("a party is seated", f"PUT {DINNER}/parties/${{saved.sonia}}/table", {"table": 1})
    tess("a guest is seated", f"POST {DINNER}/seats", {"seats": [{"ticketId": "${ticket}", "table": 2}]})
    for party, paddle in (("booking", 101), ("colin", 102)):
        tess("a paddle", f"PUT {DINNER}/parties/${{saved.{party}}}/paddle", {"paddle": paddle})
    tess("a place at the table", f"GET {DINNER}/guests?table=1", keep={"saved.place": "/items/1/ticketId"},
         omit=["/body"])
    guest = {"ticketId": "${saved.place}", "firstName": "Hugh", "lastName": "Bell", "note": "Vegan", "paddle": 103}
    tess("its guest has a paddle", f"POST {DINNER}/guests/changes", {"guests": [guest]})
    tess.reads(DINNER + "/seating")


def resume(story):
    """Continues the stored dinner."""
    tess = Actor(story, "tess")
    tess("a paddle stays taken", f"PUT {DINNER}/parties/${{saved.colin}}/paddle", {"paddle": 101}, refused=True)
    guest = {"ticketId": "${saved.place}", "replaces": 0, "lastName": "Cole"}
    tess("a guest who has promised is replaced", f"POST {DINNER}/guests/changes", {"guests": [guest]})
