"""Steps for unpaid orders and their invoices, at the dinner of dinners.py.

Each order is paid within one year and at its list price, and none is cancelled or paid back after money has arrived:
later releases treat those cases differently.
"""
from .actor import Actor
from .dinners import DINNER, FRIENDS, staff_order

INVOICES = FRIENDS + "/ticket-invoices"


def sale(name):
    return f"/v1/reservations/${{saved.{name}}}"


def order(tess, name, ticket_type):
    billing = {"company": name.capitalize() + " Inc.", "address": "9 Quay\nBoston MA 02110", "buyerReference": "PO-7"}
    staff_order(tess, name, ticket_type, "invoice", payBy="2080-02-01T12:00:00Z", **billing)
    # A job would number the invoices in any order.
    tess("its invoice", f"GET {sale(name)}/invoice")


def pay(tess, name, method, date, **more):
    tess("a payment by " + method, f"POST {sale(name)}/offline-payment", {"method": method, "date": date, **more},
         f"{name}-{method}")


def readdress(tess, name):
    billing = {"company": name.capitalize() + " Holdings", "address": "1 Pier\nBoston MA 02110"}
    tess("other billing details", f"PUT {sale(name)}/billing", billing)
    tess("the invoice is replaced", f"GET {sale(name)}/invoice")


def steps(story):
    tess = Actor(story, "tess")
    for name, ticket_type in (("acme", "table"), ("birch", "table"), ("cedar", "chair"), ("delta", "chair")):
        order(tess, name, ticket_type)
    pay(tess, "acme", "cheque", "2079-12-21", amount=10000, reference="412")
    pay(tess, "acme", "transfer", "2079-12-22")
    tess("its receipt", f"GET {sale('acme')}/receipt")
    readdress(tess, "birch")
    pay(tess, "birch", "transfer", "2080-01-01", amount=12000)
    tess("a reminder", f"POST {sale('birch')}/payment-reminder", {"payBy": "2080-02-15T12:00:00Z"}, "reminder")
    pay(tess, "cedar", "cheque", "2080-01-01", amount=5000)
    tess("that was a mistake", f"POST {DINNER}/offline-sales/${{saved.cedar}}/void")
    tess.reads(DINNER + "/sales?unpaid=true", DINNER + "/offline-sales", sale("acme") + "/sale", INVOICES)


def resume(story):
    """Settles, corrects and cancels the stored orders."""
    tess = Actor(story, "tess")
    pay(tess, "birch", "cheque", "2080-01-01")
    tess("its receipt", f"GET {sale('birch')}/receipt")
    readdress(tess, "cedar")
    tess("an unpaid order is cancelled", f"POST {sale('delta')}/refunds", {}, "cancel")
    tess.waits("so is its invoice", INVOICES, {"/items/2/status": "cancelled"})
    tess("the sales", f"GET {DINNER}/sales")
