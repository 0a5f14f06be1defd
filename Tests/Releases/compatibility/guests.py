"""Steps for attendees and the door, and for guests who give without an account."""
from .actor import BY_SECTIONS, CHECKOUT, CHECKOUT_SESSION, Actor, enter_card
from .charities import OWNED
from .money import SUCCEEDED, WALLET, gift
from .payments import DONATE, by_card
from .tickets import RESERVE, order

DINNER = "/v1/events/${saved.dinner}"


def steps(story):
    attendees(Actor(story, "mia"), Actor(story, "noa"))
    giving(story)
    liabilities(story)
    erasure(story)


def attendees(mia, noa):
    dinner = {"name": "Dinner", "currency": "USD", "startsAt": "2081-03-01T18:00:00Z", "capacity": 80, **OWNED}
    mia("a dinner", "POST /v1/events", dinner, save="saved.dinner")
    mia("its type", f"POST {DINNER}/ticket-types", {"name": "Chair", "price": 8500}, save="chair")
    meal = {"label": "Meal", "kind": "choice", "choices": ["Fish", "Lentils"], "required": True}
    mia("a question", f"PUT {DINNER}/ticket-questions", {"requiresNames": True, "questions": [meal]})
    noa("a place", RESERVE, order("chair", event="saved.dinner"), "chair", save="booking")
    booking, ticket = "/v1/reservations/${booking}", "/v1/tickets/${chairTicket}"
    attendee = {"name": "Noa Stern", "answers": [{"questionId": 1, "answer": "Fish"}]}
    noa("who comes", f"PUT {booking}/attendees", {"attendees": [attendee]})
    noa("an added gift", f"PUT {booking}/gift", {"amount": 500})
    noa("it is removed", f"DELETE {booking}/gift")
    noa("the place is paid", f"POST {booking}/payment", {"source": WALLET}, "pay-chair",
        keep={"chairTicket": "/tickets/0/id"})
    noa("another name", f"PUT {ticket}/attendee", {**attendee, "name": "Noam Stern"})
    mia("admitted by name", f"PUT {ticket}/check-in", {"gate": "Hall", "nonce": "one"})
    mia("by mistake", f"DELETE {ticket}/check-in")
    mia("admitted again", f"PUT {ticket}/check-in", {"gate": "Hall", "nonce": "two"})
    mia.reads(DINNER + "/ticket-questions", DINNER + "/guests?q=noam")
    mia("the guest list", f"GET {DINNER}/guests/export")
    noa.reads(booking, ticket)


def visit(story, name):
    """Returns a guest with the token of a visit."""
    guest = Actor(story, "saved." + name)
    guest.email = name + "-${run}@example.org"
    Actor(story)("a visit", "POST /v1/guests", {"name": name.capitalize(), "email": guest.email, "language": "en"},
                 keep={guest.who + ".token": "/accessToken"})
    return guest


def open_link(story, variable):
    Actor(story)("a mailed link", "POST /v1/guests/sessions", {"token": f"${{{variable}}}"},
                 keep={"linked.token": "/accessToken"})
    return Actor(story, "linked")


def request_sign_in(story, guest, variable):
    Actor(story)("a sign-in link", "POST /v1/guests/sign-in-links", {"email": guest.email, "language": "en"})
    guest.gets_link(variable, "/guest/sign-in")


def giving(story):
    gus = visit(story, "gus")
    gus("a guest's gift", DONATE, gift(4000, "${roof}", source=CHECKOUT), "gus", save="saved.guestGift",
        find=CHECKOUT_SESSION)
    enter_card(story)
    gus.waits("it is paid", "/v1/donations/${saved.guestGift}", SUCCEEDED)
    gus("a guest has no wallet", "GET /v1/wallet", refused=True)
    gus.gets_link("saved.guestLink", "/guest/open")
    open_link(story, "saved.guestLink")("it opens the gift", "GET /v1/donations/${saved.guestGift}")
    request_sign_in(story, gus, "saved.guestSignIn")


def liabilities(story):
    root = Actor(story, "root")
    visit(story, "gil")("a card that returns refunds", DONATE, by_card(700, "tok_refund_fails", "${roof}"), "gil",
                        save="owed")
    Actor(story, "mia")("its refund", "POST /v1/donations/${owed}/refunds", {}, "owed", omit=["/body", "/status"])
    repay = "POST /v1/guest-liabilities/${saved.gil}/repayments"
    root.waits("the guest is owed money", "/v1/guest-liabilities", {"/items/0/amount": 700},
               keep={"saved.gil": "/items/0/userId"})
    root("a part is repaid", repay, {"amount": 200, "currency": "USD"}, "repay-gil")
    root.reads("/v1/guest-liabilities")


def erasure(story):
    gia = visit(story, "gia")
    gia("a gift", DONATE, by_card(300, "tok_ok", "${school}"), "gia", keep={"share": "/transactions/0/id"})
    request_sign_in(story, gia, "link")
    signed_in = open_link(story, "link")
    signed_in("the guest's data", "GET /v1/guests/me/export", **BY_SECTIONS)
    signed_in("it is erased", "DELETE /v1/guests/me")
    Actor(story, "ada").waits("the receipt remains", "/v1/transactions/${share}/receipt", {"status": 200})
