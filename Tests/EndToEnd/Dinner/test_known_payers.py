"""An organizer adds a known donor as a guest, who pays two invoices with one transfer."""

import datetime

import pytest
from Dinner.test_standing_orders import HEADER, decide
from Dinner.test_statement import WIDTHS, upload
from Pages.sample import Person

LABEL = "Ada Alder (ada@example.org)"


def add_ada(olga, event, quantity):
    olga.go(f"/organize/{event}/guests/new")
    name, email = (olga.page.get_by_label(label, exact=True) for label in ("Name", "Email"))
    name.press_sequentially("ald")
    olga.page.locator(f'datalist option[value="{LABEL}"]').wait_for(state="attached")
    name.fill(LABEL)
    name.fill("Ben")
    assert email.input_value() == "", "another guest keeps the donor's address"
    name.fill(LABEL)
    assert (name.input_value(), email.input_value()) == ("Ada Alder", "ada@example.org")
    olga.fill("Quantity", str(quantity))
    olga.page.get_by_label("Pays later").check()
    olga.activate(olga.page.get_by_text("Company and invoice"))
    olga.fill("Billing address", "1 Quay")
    olga.press("Add the guest")
    olga.sees("The guest is added")


@pytest.mark.parametrize("width", WIDTHS)
def test_a_suggested_donor_pays_two_invoices_at_once(scene, cluster, width):
    owner = Person(cluster, f"knowing{width}", "Olga")
    organization = owner.post("/v1/organizations", {"name": f"Heron Trust {width}"})["id"]
    home = f"/organizations/{organization}"
    event = owner.post("/v1/events", {"name": "Dinner", "currency": "GBP", "organizationId": organization})["id"]
    owner.post(f"/v1/events/{event}/ticket-types", {"name": "Seat", "price": 10_000})
    for address in ("ada@example.org", "other@example.org"):
        owner.post(f"/v1{home}/contacts", {"name": "Ada Alder", "email": address})

    with scene.visitor(owner, width=width) as olga:
        for quantity in (1, 2):
            add_ada(olga, event, quantity)
        scene.inspect(olga, f"guest-added-{width}")

        today = datetime.datetime.now(datetime.UTC).date()
        upload(olga, home, f"{HEADER}\n{today},FPI,ADA ALDER,,300.00", lambda: olga.sees("Check the statement"))
        row = olga.page.locator(".bank tbody tr")
        decide(row, "Several of these")
        parts = row.locator("[data-parts] label").filter(has_not_text="+").locator("input")
        assert parts.count() == 2, "the line does not offer both invoices"
        for part in parts.all():
            part.check()
        scene.inspect(olga, f"several-parts-{width}")
        olga.press("Confirm these decisions")
        olga.sees("No line waits for a decision")
        olga.go(f"/organize/{event}/guests")
        olga.sees("Alder")
        assert "Unpaid" not in olga.page.locator("main").inner_text(), "an invoice is still due"
