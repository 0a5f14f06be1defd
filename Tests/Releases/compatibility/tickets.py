"""Steps for ticket types, promo codes, reservations, tickets, check-ins and the waitlist."""
from .money import WALLET
from .payments import card

CONCERT = "/v1/events/${concert}"
RESERVE = "POST /v1/reservations"


def order(ticket_type, quantity=1, event="concert", **more):
    """The body of a reservation. The ticket type and the event are names of variables."""
    items = [{"ticketTypeId": f"${{{ticket_type}}}", "quantity": quantity}]
    return {"eventId": f"${{{event}}}", "items": items, **more}


def steps(story):
    types(story)
    promo_codes(story)
    reservations(story)
    tickets(story)
    check_ins(story)
    refunds(story)
    waitlist(story)
    cancellation(story)


def types(story):
    concert = {
        "name": "Concert", "currency": "USD", "capacity": 50, "organizationId": "${organization}",
        "startsAt": "2081-06-01T18:00:00Z", "endsAt": "2081-06-01T22:00:00Z", "timeZone": "Europe/Berlin",
    }
    story.ask("an event with tickets", "POST /v1/events", concert, "ada", keep={"concert": "/id"})
    path = f"POST {CONCERT}/ticket-types"
    seat = {
        "name": "Seat", "price": 1200, "quantity": 20, "blocked": 2, "maxPerUser": 6, "transferable": True,
        "saleStartsAt": "2079-01-01T00:00:00Z", "saleEndsAt": "2081-06-01T00:00:00Z",
        "refundableUntil": "2081-05-01T00:00:00Z",
    }
    story.once("a ticket type", path, "seat", seat, who="ada", keep={"seat": "/id"})
    story.once("the same again", path, "seat", seat, who="ada")
    box = {"name": "Box", "price": {"amount": 5000, "currency": "USD"}, "quantity": 1}
    story.ask("a type with one place", path, box, "ada", keep={"box": "/id"})
    story.ask("a free type", path, {"name": "Lawn", "price": 0, "transferable": False}, "ada", keep={"lawn": "/id"})
    later = {"name": "Late", "price": 100, "saleStartsAt": "2081-01-01T00:00:00Z"}
    story.ask("a type that is not on sale yet", path, later, "ada", keep={"later": "/id"})
    story.ask("only organizers add types", path, box, "ben")
    one = CONCERT + "/ticket-types/${seat}"
    story.ask("one type", "GET " + one, keep={"version": "ETag"})
    seen = {"If-Match": "${version}"}
    story.ask("it is changed", "PATCH " + one, {"name": "Front seat", "price": 1500, "saleEndsAt": None}, "ada", seen)
    story.ask("a stale version", "PATCH " + one, {"price": 1}, "ada", seen)
    story.ask("all types", f"GET {CONCERT}/ticket-types")


def promo_codes(story):
    path = f"POST {CONCERT}/promo-codes"
    spring = {
        "code": "Spring", "percentOff": 20, "budget": 5000, "maxTickets": 3, "ticketTypeIds": ["${seat}"],
        "startsAt": "2079-01-01T00:00:00Z", "endsAt": "2081-01-01T00:00:00Z",
    }
    story.once("a percentage off", path, "spring", spring, who="ada")
    story.ask("an amount off", path, {"code": "Größe", "amountOff": 100}, "ada")
    story.ask("a code that exists in another case", path, {"code": "SPRING", "amountOff": 1}, "ada")
    story.ask("two discounts", path, {"code": "Both", "amountOff": 1, "percentOff": 1}, "ada")


def reservations(story):
    three = order("seat", 3, promoCode="spring")
    story.once("three places with a promo code", RESERVE, "three", three, who="ben", keep={"three": "/id"})
    story.once("the same again", RESERVE, "three", three, who="ben")
    story.once("the code is used up", RESERVE, "used-up", order("seat", promoCode="spring"), who="cleo")
    story.once("too many for one user", RESERVE, "limit", order("seat", 4), who="ben")
    story.once("not on sale", RESERVE, "early", order("later"), who="ben")
    pay = "POST /v1/reservations/${three}/payment"
    story.once("a declined card", pay, "pay-declined", {"source": card("tok_declined")}, who="ben")
    keep = {f"ticket{n}": f"/tickets/{n}/id" for n in range(3)} | {f"code{n}": f"/tickets/{n}/code" for n in range(3)}
    story.once("paid from the wallet", pay, "pay", {"source": WALLET}, who="ben", keep=keep)
    story.once("the same again", pay, "pay", {"source": WALLET}, who="ben")
    story.once("it is paid already", pay, "pay-twice", {"source": WALLET}, who="ben")
    story.once("a place for a card", RESERVE, "by-card", order("seat"), who="cleo", keep={"byCard": "/id"})
    story.once(
        "paid by card", "POST /v1/reservations/${byCard}/payment", "pay-card", {"source": card("tok_ok")}, who="cleo"
    )
    story.once("a free place", RESERVE, "free", order("lawn"), who="ben", keep={"freeTicket": "/tickets/0/id"})
    gift = order("seat", complimentary=True, userId="${cleo}")
    story.once("a complimentary place", RESERVE, "complimentary", gift, who="ada")
    story.once("another place", RESERVE, "release", order("seat", holdSeconds=900), who="ben", keep={"held": "/id"})
    story.ask("it is released", "DELETE /v1/reservations/${held}", who="ben")
    story.once("it cannot be paid", "POST /v1/reservations/${held}/payment", "pay-late", {"source": WALLET}, who="ben")
    story.ask("a reservation", "GET /v1/reservations/${three}", who="ben")
    story.ask("as an organizer sees it", "GET /v1/reservations/${three}", who="ada")
    story.ask("ben's reservations", "GET /v1/users/me/reservations", who="ben")
    story.ask("the event's reservations", f"GET {CONCERT}/reservations", who="ada")
    story.ask("the use of promo codes", f"GET {CONCERT}/promo-codes", who="ada")
    story.ask("what is left", f"GET {CONCERT}/availability", form=["/body/at"])


def tickets(story):
    for suffix in ("", "/qr", "/paper?size=a4"):
        story.ask("a ticket", "GET /v1/tickets/${ticket0}" + suffix, who="ben")
    story.ask("ben's tickets", "GET /v1/users/me/tickets", who="ben")
    receiver = {"username": "cleo-${run}"}
    story.once("a transfer", "POST /v1/tickets/${ticket1}/transfer", "transfer", receiver, who="ben")
    story.once("not transferable", "POST /v1/tickets/${freeTicket}/transfer", "no-transfer", receiver, who="ben")
    story.ask("the receiver has a new code", "GET /v1/tickets/${ticket1}", who="cleo")


def check_ins(story):
    def scan(name, code, nonce, **more):
        story.ask(name, "POST /v1/check-ins", {"code": code, "gate": "North", "nonce": nonce, **more}, "ada")

    scan("a valid ticket", "${code0}", "first", eventId="${concert}")
    scan("the same scan again", "${code0}", "first", eventId="${concert}")
    scan("a second scan, uploaded later", "${code0}", "second", scannedAt="2080-01-01T00:00:00Z")
    scan("the code from before a transfer", "${code1}", "third")
    scan("a ticket for another event", "${code2}", "fourth", eventId="${school}")
    scan("an unknown code", "AQAZnZf2ow", "fifth")
    story.ask("the list for offline doors", f"GET {CONCERT}/door", who="ada")
    story.ask("all scans", f"GET {CONCERT}/check-ins", who="ada")
    story.ask("flagged scans", f"GET {CONCERT}/check-ins?flagged=true", who="ada")


def refunds(story):
    path = "POST /v1/reservations/${three}/refunds"
    story.once("the buyer returns a ticket", path, "return", {"ticketIds": ["${ticket2}"]}, who="ben")
    story.once("a used ticket is not refundable", path, "return-used", {"ticketIds": ["${ticket0}"]}, who="ben")
    story.once("an organizer refunds an amount", path, "goodwill", {"amount": 100, "reason": "Rain"}, who="ada")
    to_wallet = {"to": "wallet"}
    story.once("from a card to the wallet", "POST /v1/reservations/${byCard}/refunds", "back", to_wallet, who="cleo")


def waitlist(story):
    path, wish = f"POST {CONCERT}/waitlist", {"ticketTypeId": "${box}", "quantity": 1}
    story.ask("places are available", path, wish, "cleo")
    story.once("the last place", RESERVE, "box", order("box"), who="ben", keep={"held": "/id"})
    story.once("sold out", RESERVE, "sold-out", order("box"), who="cleo")
    story.once("cleo waits", path, "wait", wish, who="cleo")
    story.ask("she waits already", path, wish, "cleo")
    story.ask("ada waits", path, wish, "ada", keep={"entry": "/id"})
    story.ask("ada stops waiting", "DELETE /v1/waitlist/${entry}", who="ada")
    story.ask("the place is released", "DELETE /v1/reservations/${held}", who="ben")
    story.ask("it is offered to cleo", "GET /v1/users/me/waitlist", who="cleo", until={"/items/0/status": "offered"})
    story.ask("ben waits", path, wish, "ben")
    story.ask("the event's waitlist", f"GET {CONCERT}/waitlist", who="ada")


def cancellation(story):
    story.ask("an event to cancel", "POST /v1/events", {"name": "Picnic", "currency": "USD"}, "ada",
              keep={"picnic": "/id"})
    story.ask("its type", "POST /v1/events/${picnic}/ticket-types", {"name": "Basket", "price": 700}, "ada",
              keep={"basket": "/id"})
    story.once("a place", RESERVE, "basket", order("basket", event="picnic"), who="ben", keep={"held": "/id"})
    story.once("it is paid", "POST /v1/reservations/${held}/payment", "pay-basket", {"source": WALLET}, who="ben")
    story.ask("the event is cancelled", "POST /v1/events/${picnic}/cancel", who="ada")
    story.ask("the reservation is refunded", "GET /v1/reservations/${held}", who="ben", until={"/status": "refunded"})
