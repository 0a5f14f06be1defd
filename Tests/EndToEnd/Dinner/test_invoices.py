"""A sponsor is invoiced and pays by card from the email. A buyer names their company, and corrects the invoice."""

import re
import subprocess

import pytest
from harness import Cluster, Sandbox, check, faketime
from Pages.sample import Person, moment
from Pages.steps import GOOD, PHONE, enter_card, mailed_link, mails_to, payer, reach_card_page, wait_for_heading

SPONSOR, BUYER = "priya@acme.example", "colin@cox.example"


@pytest.fixture
def cluster(own_host, settings):
    """A cluster of its own, whose clocks start 25 hours in the past."""
    cluster = Cluster(own_host).configure(settings, sandbox=Sandbox(own_host), balancer=True)
    for node in cluster:
        node.prefix = faketime(own_host, "-25h")
    return cluster.bootstrap()


def found_a_day_ago(cluster):
    """Returns an organization and its founder, whose second factor is old enough to change bank details."""
    founder = Person(cluster, "frida", "Frida")
    organization = founder.post("/v1/organizations", {"name": "Otter Valley Hospice"})["id"]
    founder.add_second_factor(shift_seconds=-25 * 3_600)
    # The cluster accepts a step of less than a day without a confirmation.
    for prefix in (faketime(cluster.host, "-2h"), []):
        cluster.stop()
        for node in cluster:
            node.prefix = prefix
        cluster.start()
        founder.sign_in_again()
    return organization, founder


def attached(mail, prefix, options):
    """Returns the text of the attachment whose name has this prefix."""
    (part,) = (part for part in mail.iter_attachments() if part.get_filename().startswith(prefix))
    if options.screenshots:
        (options.screenshots / part.get_filename()).write_bytes(part.get_content())
    text = subprocess.run(["pdftotext", "-layout", "-", "-"], input=part.get_content(), capture_output=True, check=True)
    return " ".join(text.stdout.decode().split())


def expect(text, *parts):
    assert all(part in text for part in parts), f"expected {parts} in: {text}"


def test_invoices_and_receipts_reach_sponsor_and_buyer(scene, cluster, options):
    organization, founder = found_a_day_ago(cluster)
    owner = Person(cluster, "ines", "Ines")
    founder.must("PUT", f"/v1/organizations/{organization}/members/{owner.id}", {"role": "owner"})
    details = {"name": "Spring dinner", "currency": "GBP", "startsAt": moment(30, 18), "organizationId": organization}
    event = owner.post("/v1/events", details)["id"]
    types = f"/v1/events/{event}/ticket-types"
    owner.post(types, {"name": "Seat", "price": 8_000})
    gold = owner.post(types, {"name": "Gold sponsor", "price": 250_000, "admits": 10, "quantity": 1, "blocked": 1})

    with scene.visitor(owner, width=PHONE) as ines:
        ines.go(f"/organizations/{organization}/ticket-invoices")
        ines.follow("Set your bank details")
        ines.sees("Bank details")
        # She would need a second factor that is a day old.
        bank = {"bankDetails": "Otter Valley Hospice\nSort code 12-34-56, account 12345678"}
        founder.must("PUT", f"/v1/organizations/{organization}/receipt-settings", bank)
        ines.go(f"/organize/{event}/guests/new")
        ines.fill("Name", "Priya Nair")
        ines.fill("Email", SPONSOR)
        ines.select("Ticket type", gold["id"])
        ines.tick("Pays later")
        ines.activate(ines.page.get_by_text("Company and invoice"))
        ines.fill("Company", "Acme Ltd")
        ines.fill("Billing address", "1 Mill Lane\nExeter EX1 1AA")
        ines.fill("Purchase order", "PO 4711")
        scene.inspect(ines, "invoice-add-sponsor")
        ines.press("Add the guest")
        ines.follow("See the sale")
        ines.sees("Unpaid", "INV-000001")
        scene.inspect(ines, "invoice-unpaid-sale")
        ines.choose_action("Remind, or allow more time")
        scene.inspect(ines, "invoice-reminder")

        (request,) = mails_to(cluster, SPONSOR, "Please pay")
        html = request.get_body(["html"]).get_content()
        check(re.findall(r"<a [^>]*>([^<]*)</a>", html)[0] == "Pay £2,500", "the email's button names the amount")
        expect(request.get_body(["plain"]).get_content(), "Priya Nair", "Sort code 12-34-56", "INV-000001")
        expect(attached(request, "invoice", options), "Acme Ltd", "PO 4711", "2,500.00", "Due on", "12345678")
        with payer(scene, None, [250_000]) as priya:
            priya.page.goto(mailed_link(cluster, SPONSOR, "/guest/open", "Please pay"))
            priya.sees("Please pay £2,500", "Sort code 12-34-56")
            scene.inspect(priya, "invoice-pay")
            reach_card_page(priya, "^Pay £2,500")
            enter_card(priya, GOOD)
            priya.page.get_by_role("link", name="Receipt").wait_for()
        (paid,) = mails_to(cluster, SPONSOR, "are paid")
        expect(attached(paid, "receipt", options), "R-000001", "Acme Ltd", "1 × Gold sponsor", "2,500.00")

        with payer(scene, None, [8_000]) as colin:
            colin.go(f"/events/{event}")
            colin.fill("Your name", "Colin Cox")
            colin.fill("Email", BUYER)
            colin.select(re.compile("^Seat"), "1")
            colin.press("Hold these tickets")
            colin.activate(colin.page.get_by_text("Company and invoice"))
            colin.fill("Company", "Cox and Sons")
            colin.fill("Billing address", "2 Quay\nExeter EX2 4AN")
            scene.inspect(colin, "invoice-checkout")
            reach_card_page(colin, "^Pay £80")
            enter_card(colin, GOOD)
            wait_for_heading(colin, "You have one ticket")
            (tickets,) = mails_to(cluster, BUYER, "Your tickets")
            expect(attached(tickets, "invoice", options), "INV-000002", "Cox and Sons", "has been paid")
            expect(attached(tickets, "receipt", options), "R-000002", "Cox and Sons")
            colin.follow("Invoice")
            colin.fill("Company", "Cox and Daughters")
            colin.press("Save")
            colin.sees("Download invoice INV-000003")
            scene.inspect(colin, "invoice-correction")
        (corrected,) = mails_to(cluster, BUYER, "Your invoice")
        expect(attached(corrected, "invoice", options), "INV-000003", "Replaces INV-000002", "Cox and Daughters")

        ines.go(f"/organize/{event}")
        ines.sees("Tickets £2,580 11 sold")
        ines.go(f"/organizations/{organization}/ticket-invoices")
        ines.sees("INV-000003", "Replaced")
        scene.inspect(ines, "invoice-list")
    cluster.run("galactl verify")
