"""A treasurer's journeys through gifts, donors, imports and messages, at phone width."""

import csv
import datetime
import io
import pathlib

from harness import wait_for

from .sample import Person
from .steps import PHONE

SAMPLE = pathlib.Path(__file__).resolve().parents[3] / "docs/organizers/sample-gifts.csv"
FILE = """Spenden;;;\r
Name;E-Mail;Betrag;Datum\r
Jürgen Müller;jm@example.org;1.250,00;03.04.2025\r
Bo;;viel;05.06.2025\r
"""


def charity(scene, username):
    """Returns a treasurer, their organization's id and that of a cause in euros."""
    treasurer = Person(scene.cluster, username, "Tess")
    organization = treasurer.post("/v1/organizations", {"name": f"Wells of {username}"})["id"]
    cause = treasurer.post("/v1/events", {"name": "A deep well", "currency": "EUR", "organizationId": organization})
    return treasurer, organization, cause["id"]


def open_gifts(visitor, organization):
    visitor.go("/organize")
    visitor.activate(visitor.page.locator(f'main a[href="/organizations/{organization}"]').first)
    visitor.navigate("Donors", "Gifts")


def offline(scene, cause):
    return scene.client.must("GET", f"/v1/events/{cause}/totals")["offline"]["amount"]


def record_a_cheque(scene, username, **options):
    treasurer, organization, cause = charity(scene, username)
    with scene.visitor(treasurer, width=PHONE, **options) as tess:
        open_gifts(tess, organization)
        tess.navigate("Record a gift")
        tess.fill("Amount", "12 50")
        tess.fill("Name", "Zoë O'Neil <b>")
        tess.fill("Email address", "zoe@example.org")
        tess.press("Record the gift")
        assert tess.page.locator("[aria-invalid]").count() == 1, "not only the amount is marked"
        scene.inspect(tess, "offline-gift-refused")
        tess.fill("Amount", "120,50")
        tess.press("Record the gift")
        tess.sees("The gift is recorded", "€120.50", "Zoë O'Neil <b>")
        scene.inspect(tess, "offline-gift")
        receipt = tess.page.get_by_role("link", name="Receipt as PDF").get_attribute("href")
        assert tess.context.request.get(receipt).body().startswith(b"%PDF"), "the receipt is no PDF"
        assert offline(scene, cause) == 12_050, "the total lacks the cheque"

        tess.navigate("Donors")
        tess.fill("Find a donor", "zoe o’neil")
        tess.press("Search")
        scene.inspect(tess, "donors")
        tess.follow("Zoë O'Neil")
        tess.sees("zoe@example.org", "€120.50")
        scene.inspect(tess, "donor")

        tess.navigate("Gifts")
        scene.inspect(tess, "received-gifts")
        with tess.page.expect_download() as export:
            tess.choose_action("Export as CSV")
        rows = list(csv.DictReader(io.StringIO(export.value.path().read_text(encoding="utf-8-sig"))))
        assert [(row["Name"], row["Net"]) for row in rows] == [("Zoë O'Neil <b>", "120.50")], f"exported {rows}"

        tess.follow("Zoë O'Neil")
        tess.choose_action("Bounced")
        scene.inspect(tess, "offline-payment-bounce")
        tess.fill("Bounced on", rows[0]["Date"][:10])
        tess.press("Show the effect")
        tess.press("Record the bounce")
        tess.sees("This gift has bounced")
        assert offline(scene, cause) == 0, "the void cheque still counts"


def test_a_treasurer_records_finds_exports_and_voids_a_cheque(scene):
    """The cheque counts once, has a receipt, is in the lists and the export, and leaves the total when voided."""
    record_a_cheque(scene, "treasurer1")


def test_a_cheque_needs_neither_scripts_nor_a_mouse(scene):
    """The same journey works without JavaScript, and with the keyboard alone."""
    record_a_cheque(scene, "treasurer2", script=False)
    record_a_cheque(scene, "treasurer3", keyboard=True)


def test_a_treasurer_imports_a_german_spreadsheet(scene):
    """The ambiguous date is asked about, the bad line is named, and the same file is not booked twice."""
    treasurer, organization, cause = charity(scene, "importer")
    file = {"name": "Spenden.csv", "mimeType": "text/csv", "buffer": FILE.encode("cp1252")}
    with scene.visitor(treasurer, width=PHONE) as tess:

        def upload():
            tess.navigate("Import")
            scene.inspect(tess, "gift-imports")
            tess.unfold(tess.page.locator(".add:not([open]) > summary"))
            tess.page.get_by_label("File").set_input_files(file)
            tess.press("Show the preview")

        open_gifts(tess, organization)
        upload()
        tess.sees("The file is not in Unicode", "Western European")
        tess.sees("Which day is “03.04.2025” in line 3?", "Line 4")
        scene.inspect(tess, "gift-import-question")
        tess.tick("3 April 2025")
        tess.press("Update the preview")
        tess.sees("Jürgen Müller", "€1,250")
        scene.inspect(tess, "gift-import-preview")
        tess.press("Import 1 gift")
        tess.page.get_by_role("heading", name="The import is done").wait_for()
        scene.inspect(tess, "gift-import")
        upload()
        tess.sees("It will not be booked twice")
        assert offline(scene, cause) == 125_000, "the file is not booked once"


def test_a_treasurer_follows_the_example_of_the_guide_to_imports(scene):
    treasurer, organization, _ = charity(scene, "sampler")
    winter, roof = (
        treasurer.post("/v1/events", {"name": name, "currency": "USD", "organizationId": organization})["id"]
        for name in ("Winter appeal", "Roof fund")
    )
    cheque = {"eventId": roof, "amount": 10_000, "date": "2025-11-02", "method": "cheque"}
    treasurer.post(f"/v1/organizations/{organization}/offline-gifts", cheque | {"donor": {"name": "Tom Shaw"}})
    with scene.visitor(treasurer, width=PHONE) as tess:
        open_gifts(tess, organization)
        tess.navigate("Import")
        tess.page.get_by_label("Cause").select_option(winter)
        tess.page.get_by_label("File").set_input_files(SAMPLE)
        tess.press("Show the preview")
        scene.inspect(tess, "gift-import-funds")
        tess.press("Update the preview")
        tess.sees("Probably known as: Tom Shaw")
        scene.inspect(tess, "gift-import-rows")
        tess.press("Update the preview")
        tess.tick("No. Issue their receipts")
        tess.press("Import 3 gifts")
        tess.page.get_by_role("heading", name="The import is done").wait_for()
        assert (offline(scene, winter), offline(scene, roof)) == (5_000, 15_000), "the gifts are not in their funds"
        tess.choose_action("Change a decision")
        tess.page.get_by_text("Already recorded as a gift").click()
        scene.inspect(tess, "line-decisions")
        tess.page.get_by_role("link", name="Back to the import").click()

        tess.choose_action("Undo this import")
        tess.press("Undo the import")
        tess.page.get_by_role("heading", name="The import is undone").wait_for()
        assert (offline(scene, winter), offline(scene, roof)) == (0, 10_000), "the undo has left gifts"


def test_a_treasurer_thanks_the_donors(scene):
    """Messages need an admin's approval, and go to the donor who agreed."""
    treasurer, organization, cause = charity(scene, "thanker")
    root = f"/v1/organizations/{organization}"
    for name, agrees in (("yes", True), ("no", False)):
        donor = {"name": name, "email": f"{name}@example.org", "allowContact": agrees}
        gift = {"eventId": cause, "amount": 500, "date": "2025-01-01", "method": "cash", "donor": donor}
        treasurer.post(f"{root}/offline-gifts", gift)
    with scene.visitor(treasurer, width=PHONE) as tess:
        open_gifts(tess, organization)
        tess.navigate("Messages")
        tess.sees("after an admin of this site has approved")
        scene.cluster.operator.must("POST", f"{root}/approve")
        tess.navigate("Messages")
        tess.fill("Subject", "The well is dug")
        tess.fill("Message", "Thank you!\nIt gives water.")
        tess.field("Subject").press("Enter")
        tess.expand("Send…")
        assert treasurer.get(f"{root}/messages")["items"] == [], "the message is sent before its confirmation"
        tess.press("Send the message")
        wait_for(lambda: treasurer.get(f"{root}/messages")["items"][0]["status"] == "sent", "sending")
        tess.navigate("Messages")
        tess.sees("The well is dug", "1 recipient")
        scene.inspect(tess, "organizer-messages")


def test_a_gift_goes_to_a_suggested_donor(scene):
    treasurer, organization, _ = charity(scene, "suggesting")
    api = f"/v1/organizations/{organization}"
    treasurer.post(f"{api}/contacts", {"name": "Ada Alder", "email": "other@example.org"})
    ada = treasurer.post(f"{api}/contacts", {"name": "Ada Alder", "email": "ada@example.org"})["id"]
    label = "Ada Alder (ada@example.org)"
    with scene.visitor(treasurer, width=PHONE) as tess:
        tess.go(f"/organizations/{organization}/offline-gifts/new")
        tess.fill("Amount", "400")
        tess.fill("Name", "Ada Alder")
        tess.press("Record the gift")
        tess.sees("Is it one of these donors?", label)
        scene.inspect(tess, "offline-gift-similar-donor")

        tess.fill("Name", "ald")
        tess.page.locator(f'datalist option[value="{label}"]').wait_for(state="attached")
        tess.fill("Name", label)
        assert not tess.page.locator("#email").is_visible(), "the form asks for a known donor's address"
        tess.press("Record the gift")
        tess.sees("The gift is recorded")
    assert [gift["donor"]["id"] for gift in treasurer.get(f"{api}/gifts")["items"]] == [ada]


def test_the_overview_leads_to_the_work_that_waits(scene):
    treasurer, organization, cause = charity(scene, "overviewer")
    today = datetime.datetime.now(datetime.UTC).date()
    for day in (f"{today.year - 1}-03-01", str(today)):
        cheque = {"eventId": cause, "amount": 20_000, "date": day, "method": "cheque", "donor": {"name": "Ada Alder"}}
        treasurer.post(f"/v1/organizations/{organization}/offline-gifts", cheque)
    with scene.visitor(treasurer, width=PHONE) as tess:
        tess.go(f"/dashboards/{organization}")
        tess.sees("This year by month", "€400 is in no deposit")
        scene.inspect(tess, "overview-waiting")
        tess.follow("Pay in cheques and cash")
        tess.page.locator("[data-row]").first.check()
        tess.press("Record the deposit")
        tess.follow("Correct")
        tess.page.locator("[data-row]").last.check()
        scene.inspect(tess, "deposit-correct")
        tess.press("Save the deposit")
        tess.sees("€400.00")

        tess.go(f"/organizations/{organization}/donors")
        tess.follow("top donors")
        tess.sees("Ada Alder", "400.00")
        scene.inspect(tess, "top-donors")
