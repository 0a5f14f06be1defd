"""Steps that correct, bounce and refund the offline payments of gifts and of an invoice, in January."""
from .actor import Actor
from .treasury import TRUST, record_gift

DINNER = "/v1/events/${saved.dinner}"


def payment(name):
    return f"{TRUST}/offline-payments/${{saved.{name}}}"


def change(tess, name, gift, verb, body):
    tess(name, f"POST {payment(gift)}/{verb}", body, name.replace(" ", "-"))


def invoice(tess, name):
    tess("an order by invoice", f"POST {DINNER}/staff-orders", {
        "ticketTypeId": "${table}", "name": name.capitalize(), "email": name + "-${run}@example.org",
        "payment": "invoice", "payBy": "2080-03-01T12:00:00Z", "company": name.capitalize() + " Ltd",
        "address": "9 Quay\nBristol",
    }, name, save="saved." + name)
    # A job would number the invoices in any order.
    tess("its invoice", f"GET /v1/reservations/${{saved.{name}}}/invoice")


def steps(story):
    tess = Actor(story, "tess")
    gifts(tess)
    sales(tess)
    tess.reads(*map(payment, ("mistyped", "bounced", "returned", "removed", "acme")), TRUST + "/deposits/${saved.slip}")


def gifts(tess):
    donors = {"mistyped": "Ann Birch", "bounced": "Bob Crane", "returned": "Cy Dale", "removed": "Di Ember"}
    for number, (name, donor) in enumerate(donors.items()):
        record_gift(tess, name, 5200 + 1100 * number, "2080-01-03", donor={"name": donor})
    change(tess, "a correction", "mistyped", "correct", {"amount": 2500, "postmarkedOn": "2080-01-02"})
    deposit = {"date": "2080-01-04", "reference": "Slip 8", "giftIds": ["${saved.mistyped}", "${saved.bounced}"]}
    tess("a deposit", f"POST {TRUST}/deposits", deposit, "slip", save="saved.slip")
    tess("no bounce precedes it", f"POST {payment('bounced')}/bounce", {"date": "2080-01-03"}, refused=True)
    change(tess, "a bounce", "bounced", "bounce", {"date": "2080-01-18"})
    change(tess, "a refund from hand", "returned", "refunds", {"amount": 7400, "date": "2080-01-05", "from": "hand"})
    change(tess, "a removal", "removed", "correct", {"status": "removed"})


def sales(tess):
    event = {"name": "Dinner", "currency": "GBP", "startsAt": "2081-03-01T18:00:00Z", "capacity": 60}
    tess("an event", "POST /v1/events", {**event, "organizationId": "${saved.trust}"}, save="saved.dinner")
    tess("a table", f"POST {DINNER}/ticket-types", {"name": "Table", "price": 30000, "admits": 2}, save="table")
    invoice(tess, "acme")
    tess("a part is paid", "POST /v1/reservations/${saved.acme}/offline-payment",
         {"method": "transfer", "date": "2080-01-05", "amount": 17000}, "acme-part")
    change(tess, "a refund is due again", "acme", "refunds", {"amount": 1300, "date": "2080-01-06", "dueAgain": True})
    tess.reads("/v1/reservations/${saved.acme}/sale")


def resume(story):
    tess = Actor(story, "tess")
    change(tess, "a bounce was a mistake", "bounced", "correct", {"status": "received"})
    change(tess, "so was a removal", "removed", "correct", {"status": "received"})
    change(tess, "a deposited cheque is corrected", "mistyped", "correct", {"amount": 2600})
    tess("its deposit follows", f"GET {TRUST}/deposits/${{saved.slip}}")
    tess("the rest of an invoice is paid", "POST /v1/reservations/${saved.acme}/offline-payment",
         {"method": "transfer", "date": "2080-01-19"}, "acme-rest")
