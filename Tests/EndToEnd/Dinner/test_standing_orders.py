"""A treasurer uploads the year's bank statement again and again, on a phone and at a desk."""

import pytest
from Dinner.test_statement import WIDTHS, upload
from harness import check
from Pages.sample import Person

HEADER = "Transaction Date,Transaction Type,Transaction Description,Debit Amount,Credit Amount"


def month(number):
    return [
        f"14/{number:02}/2025,SO,ALDER A ROOF FUND,,50.00",
        f"15/{number:02}/2025,SO,BIRCH B GIFT,,20.00",
        f"28/{number:02}/2025,DD,BRITISH GAS,30.00,",
    ]


def statement(months, *more):
    return "\n".join([HEADER, *(line for number in range(1, months + 1) for line in month(number)), *more])


def decide(row, decision):
    row.get_by_label("Decision about").select_option(label=decision)


@pytest.mark.parametrize("width", WIDTHS)
def test_known_standing_orders_take_one_upload_and_one_press(scene, cluster, width):
    owner = Person(cluster, f"stella{width}", "Stella")
    organization = owner.post("/v1/organizations", {"name": f"Otter Trust {width}"})["id"]
    roof, general = (
        owner.post("/v1/events", {"name": name, "currency": "GBP", "organizationId": organization})["id"]
        for name in ("Roof fund", "General fund")
    )
    home = f"/organizations/{organization}"

    def gifts(cause):
        found = owner.get(f"/v1{home}/gifts?eventId={cause}&limit=100")["items"]
        return sorted((gift["donor"]["name"], gift["amount"]) for gift in found)

    with scene.visitor(owner, width=width) as stella:
        rows = stella.page.locator(".bank tbody tr")
        upload(stella, home, statement(1), lambda: stella.sees("Check the statement"))
        stella.sees("Decide later £70.00")
        for index, (donor, cause) in enumerate((("Ada Alder", roof), ("Ben Birch", general))):
            decide(rows.nth(index), "A new gift")
            rows.nth(index).get_by_label("Donor").fill(donor)
            rows.nth(index).get_by_label("Cause").select_option(cause)
            rows.nth(index).get_by_label("Remember").check()
        stella.sees("New gifts £70.00", "Not for these books, paid out −£30.00")
        stella.press("Confirm these decisions")

        for months, lines in ((11, 30), (12, 3)):
            upload(stella, home, statement(months))
            check(rows.count() == lines, f"{months} months show {rows.count()} rows for {lines} new lines")
            scene.inspect(stella, f"standing-orders-{width}")
            stella.press("Confirm these decisions")
            stella.sees(f"Confirmed: {lines} lines", "No line waits for a decision")
        check(gifts(roof) == [("Ada Alder", 5_000)] * 12, "Ada's gifts go to the roof")
        check(gifts(general) == [("Ben Birch", 2_000)] * 12, "Ben's gifts go to the general fund")

        transfer = {"eventId": roof, "amount": 25_000, "date": "2025-12-20", "method": "transfer"}
        owner.post(f"/v1{home}/offline-gifts", transfer | {"donor": {"name": "Tom Shaw"}})
        upload(stella, home, statement(12, "29/12/2025,FPI,TOM SHAW,,300.00"))
        stella.go(f"{home}/books/close?month=2025-12")
        stella.sees("but not decided: 1", "but on no decided line: 1")
        scene.inspect(stella, f"remainders-{width}")
        stella.follow("TOM SHAW", exact=True)
        rows.get_by_label("Decision about").select_option(index=1)
        rows.get_by_label("The rest of the line").select_option(label="A new gift")
        stella.sees("In the books already £250.00", "New gifts £50.00")
        scene.inspect(stella, f"split-line-{width}")
        stella.press("Confirm these decisions")
        stella.sees("No line waits for a decision")
        check("on no decided line" not in stella.text(), "nothing remains")

        march = ["13/03/2026,FPI,BIRCH B RAFFLE,,7.00", "14/03/2026,FPO,ALDER A FLOAT,50.00,"]
        upload(stella, home, statement(0, *march))
        stella.sees("covers 30 December 2025 to 12 March 2026", "may be a refund or a bounce")
        decide(rows.nth(0), "A new gift from Ben Birch (no address)")
        stella.sees("New gifts £7.00")
        scene.inspect(stella, f"missing-statement-{width}")
        stella.press("Confirm these decisions")
        stella.follow("Bank statement, 13 March 2026 to 14 March 2026")
        stella.sees("A new gift · Ben Birch", "Decide later")
        scene.inspect(stella, f"statement-lines-{width}")
        stella.choose_action("Undo this statement")
        stella.press("Undo the statement")
        stella.page.get_by_text("It is undone").wait_for()
