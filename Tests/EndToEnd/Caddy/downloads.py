"""A working request for each download of the API. The pages' downloads are the same responses."""

import random
import re

from Crawl.charity import GUEST, HOME
from harness import Client, wait_for
from Pages import photos
from Pages.steps import mailed_link

NOT_FILES = {"application/json", "text/event-stream", "text/html"}
PROBES = {"/livez", "/readyz"}


def is_download(path, operations):
    types = operations.get("get", {}).get("responses", {}).get("200", {}).get("content", {})
    return path not in PROBES and (path.endswith("/export") or not NOT_FILES.issuperset(types))


def examples(charity):
    """Returns a user and a path with its query, by the path's template."""
    return of_donors(charity) | of_books(charity) | of_events(charity) | of_offices(charity) | of_operators(charity)


def requests(user, templates, **values):
    return {template.partition("?")[0]: (user, template.format(**values)) for template in templates.split()}


def first(user, path):
    return wait_for(lambda: user.get(path)["items"], f"{path} has an item")[0]


def mailed_token(charity, address, prefix):
    return re.search(re.escape(prefix) + r"([\w.-]+)", mailed_link(charity.cluster, address, prefix))[1]


def of_donors(charity):
    donor, visitor = charity.donor, Client(charity.cluster)
    donation = donor.give(charity.dinner, 1_000)
    visitor.must("POST", "/v1/guests/sign-in-links", {"email": GUEST})
    link = {"token": mailed_token(charity, GUEST, "/guest/sign-in?token=")}
    guest = Client(charity.cluster, visitor.must("POST", "/v1/guests/sessions", link)["accessToken"])
    return requests(guest, "/v1/guests/me/export") | requests(
        donor,
        """
        /v1/users/me/export /v1/users/me/donations/statement /v1/users/me/statements/{organization}?year={year}
        /v1/donations/{donation}/receipt /v1/transactions/{transaction}/receipt
        /v1/invoices/{invoice} /v1/invoices/{invoice}/paper
        """,
        organization=charity.id,
        year=tax_year(charity),
        donation=donation["id"],
        transaction=donation["transactions"][0]["id"],
        invoice=first(charity.owner, f"{charity.api}/invoices")["id"],
    )


def tax_year(charity):
    """In the United Kingdom, it begins on 6 April."""
    return int(charity.today[:4]) - (charity.today[5:] < "04-06")


def of_books(charity):
    owner, api, year = charity.owner, charity.api, tax_year(charity) - 1
    owner.must("PUT", f"{api}/receipt-signature", photos.portrait(), headers={"Content-Type": "image/jpeg"})
    cheque = {"eventId": charity.cause, "amount": 5_000, "date": f"{year}-06-01", "method": "cheque"}
    gift = owner.post(f"{api}/offline-gifts", cheque | {"donor": {"name": "Pat Post", "address": HOME["street"]}})
    owner.post(f"{api}/year-end", {"task": "issue", "year": year})
    wait_for(lambda: owner.get(f"{api}/year-end?year={year}")["status"] == "finished", "the letters are ready")
    files = """
        gifts.csv donors.csv receipts.csv books.csv books.journal logo receipt-signature receipts/{number}/paper
        gift-aid/claims/{claim}/schedule.csv offline-gifts/{gift}/receipt contacts/{contact}/statement?year={year}
        year-end/letters?year={year} donors/{donor}/export
        """
    return requests(
        owner,
        " ".join("/v1/organizations/{id}/" + file for file in files.split()),
        id=charity.id,
        year=year,
        gift=gift["id"],
        contact=gift["contactId"],
        donor=gift["contactId"],
        number=first(owner, f"{api}/receipts")["number"],
        claim=first(owner, f"{api}/gift-aid/claims")["id"],
    )


def of_events(charity):
    owner, api = charity.owner, f"/v1/events/{charity.dinner}"
    owner.must("PUT", f"{api}/picture", photos.portrait(), headers={"Content-Type": "image/jpeg"})
    kind = owner.post(f"{api}/ticket-types", {"name": "Balcony", "price": 500})["id"]
    sale = charity.donor.buy(charity.dinner, {kind: 1})
    invoice = first(owner, f"{charity.api}/ticket-invoices")
    return requests(
        owner,
        """
        /v1/events/{event}/picture /v1/events/{event}/qr /v1/events/{event}/guests/export
        /v1/events/{event}/commitments/export /v1/reservations/{reservation}/invoice
        /v1/organizations/{id}/ticket-invoices/{number}/paper
        """,
        id=charity.id,
        event=charity.dinner,
        number=invoice["number"],
        reservation=invoice["reservationId"],
    ) | requests(
        charity.donor,
        "/v1/tickets/{ticket}/paper /v1/tickets/{ticket}/qr /v1/reservations/{reservation}/receipt",
        ticket=sale["tickets"][0]["id"],
        reservation=sale["id"],
    )


def of_offices(charity):
    owner = charity.owner
    feed = owner.post("/v1/users/me/calendar", None)["url"].rpartition("/")[2]
    return requests(owner, "/v1/calendars/{token}", token=feed) | requests(
        owner,
        """
        /v1/attachments/{attachment} /v1/reports/{report}/file
        /v1/meetings/{meeting}/calendar.ics /v1/rsvps/{token}/calendar.ics
        """,
        attachment=owner.post("/v1/attachments?name=minutes", random.randbytes(3 << 20))["id"],
        report=first(owner, f"/v1/reports?organizationId={charity.id}")["id"],
        meeting=first(owner, f"/v1/meetings?organizationId={charity.id}")["id"],
        token=mailed_token(charity, "grace@example.org", "/rsvps/"),
    )


def of_operators(charity):
    operator = charity.cluster.operator
    before = operator.must("GET", "/v1/backup")["timestamp"]
    for path in ("/v1/kv/large", "/v1/namespaces/till/kv/large"):
        operator.ask("PUT", path, random.randbytes(200_000)).expect()
    return requests(
        operator,
        """
        /v1/kv /v1/kv/{key} /v1/namespaces/{namespace}/export /v1/namespaces/{namespace}/kv/{key} /v1/users/{id}/export
        /v1/backup/rows?at={now} /v1/backup/changes?at={now}&after={before} /metrics /openapi.json
        """,
        key="large",
        namespace="till",
        id=charity.donor.id,
        before=before,
        now=operator.must("GET", "/v1/backup")["timestamp"],
    )
