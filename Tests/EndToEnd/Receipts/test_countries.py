"""Issues receipts under each country profile, and reads them with poppler. `--pictures` saves them for a look."""

import math
import re
import struct
import subprocess
import zlib

import pytest
from harness import Cluster, Sandbox, wait_for
from Receipts.charities import CHARITIES, HOMES, NODE_SETTINGS, RECENTLY, Charity, download

EXPECTED = {
    "US": ["Acknowledgment of your contribution", "Springfield IL 62701", "no goods or services"],
    "CA": ["Official receipt for income tax purposes", "Halifax NS B3H 1A1", "None / Aucun"],
    "FR": ["Reçu des dons", "69001 Lyon", "article 200"],
    "GB": ["Bath, BA1 1AA", "Gift Aid", "Charity or tax number: 1234567"],
    "DE": ["§ 50 Abs. 4 EStDV", "89073 Ulm", "Spende, kein Mitgliedsbeitrag"],
}


@pytest.fixture(scope="session")
def cluster(host):
    return Cluster(host, size=1).configure(NODE_SETTINGS, sandbox=Sandbox(host), balancer=True).bootstrap()


def scribble(loops):
    """Returns a PNG file of loops in ink."""
    width, height = 900, 260
    rows = [bytearray(b"\0" + b"\xff" * width) for _ in range(height)]
    for step in range(8000):
        part = step / 8000
        x = int(60 + 760 * part + 45 * math.cos(part * loops * 6.3))
        y = int(130 + 110 * (1 - 0.7 * part) * math.sin(part * loops * 6.3))
        for row in rows[y : y + 5]:
            row[x : x + 5] = b"\x20" * 5
    header = struct.pack(">IIBBBBB", width, height, 8, 0, 0, 0, 0)
    chunks = [b"IHDR" + header, b"IDAT" + zlib.compress(b"".join(rows)), b"IEND"]
    framed = (struct.pack(">I", len(each) - 4) + each + struct.pack(">I", zlib.crc32(each)) for each in chunks)
    return b"\x89PNG\r\n\x1a\n" + b"".join(framed)


def sign(charity, loops):
    headers = {"Content-Type": "image/png"}
    charity.owner.must("PUT", charity.api + "/receipt-signature", scribble(loops), headers=headers)


@pytest.fixture
def read(options, tmp_path):
    """Returns a function that saves and draws a PDF file of one page, and returns its text and number of pictures."""

    def run(*command):
        return subprocess.run(command, capture_output=True, check=True, text=True).stdout

    def read(name, content):
        file = (options.pictures or tmp_path) / f"{name}.pdf"
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_bytes(content)
        run("pdftoppm", "-png", "-r", "80", "-singlefile", file, file.with_suffix(""))
        text = run("pdftotext", "-raw", file, "-")
        assert text.count("\f") == 1, f"{name} has more than one page"
        return " ".join(text.split()), len(run("pdfimages", "-list", file).splitlines()) - 2

    return read


@pytest.mark.parametrize("country", CHARITIES)
def test_a_country_has_its_receipts(cluster, read, country):
    charity = Charity(cluster, country)
    needs_signature = country in ("CA", "FR")
    if needs_signature:
        text, _ = read(f"{country}-unsigned", download(charity.owner, charity.paper(charity.record_cheque(5000)["id"])))
        assert "not a tax receipt" in text or "pas un reçu fiscal" in text
        sign(charity, 7)
    if country == "DE":
        charity.set_up(exemptionDate=str(RECENTLY))

    path = f"/v1/donations/{charity.give(25000)}/receipt"
    original = download(charity.donor, path)
    text, pictures = read(country, original)
    assert [each for each in EXPECTED[country] if each not in text] == [], text
    assert pictures == needs_signature

    lot = charity.record_cheque(40000, benefit="A painting", valueReceived=15000)
    text, _ = read(f"{country}-lot", download(charity.owner, charity.paper(lot["id"])))
    assert "A painting" in text and "no goods or services" not in text
    assert ("250.00" in text) == (country in ("US", "CA")), text

    # After a restart, the node reads the former signature from the store.
    sign(charity, 4)
    cluster[1].restart()
    assert download(charity.donor, path) == original
    cluster.run("galactl verify")


def test_an_owner_is_asked_for_a_signature_and_uploads_it(cluster, browser, options):
    charity = Charity(cluster, "CA", tag="2")

    def upload(content):
        owner.page.locator("#signature").set_input_files({"name": "a.png", "mimeType": "image/png", "buffer": content})
        owner.press("Save")

    with browser.visitor(width=390) as owner:
        owner.sign_in(charity.owner.name)
        owner.go(f"/dashboards/{charity.id}")
        owner.follow("Upload a signature")
        owner.sees("no tax receipt until")
        upload(b"no picture")
        owner.sees("must be a JPEG, PNG or WebP file")
        upload(scribble(7))
        owner.sees("Saved")
        assert "no tax receipt until" not in owner.text()
        assert owner.page.get_by_alt_text("The current signature").evaluate("picture => picture.naturalWidth") == 400
        if options.pictures:
            owner.page.screenshot(path=options.pictures / "settings.png", full_page=True)
        owner.tick("Remove the signature")
        owner.press("Save")
        owner.sees("Saved", "no tax receipt until")


def test_tax_facts_are_entered_on_the_pages(cluster, browser, options):
    charity = Charity(cluster, "FR", tag="2")
    sign(charity, 7)
    seat = charity.post(f"/v1/events/{charity.cause}/ticket-types", {"name": "Seat", "price": 5000})["id"]
    places = {"eventId": charity.cause, "items": [{"ticketTypeId": seat, "quantity": 1}]}
    charity.post("/v1/wallet/top-ups", {"amount": 9000, "currency": "EUR", "source": "tok_ok"})

    def look(name):
        if options.pictures:
            owner.page.screenshot(path=options.pictures / f"{name}.png", full_page=True)

    def receipts():
        found = charity.owner.must("GET", charity.api + "/receipts")["items"]
        return sorted((each["kind"], each["status"], each["taxReceipt"]) for each in found)

    with browser.visitor(width=390) as owner:
        owner.sign_in(charity.owner.name)
        owner.go(f"/organizations/{charity.id}/offline-gifts/new?event={charity.cause}")
        owner.page.get_by_text("Not all of it is deductible").click()
        typed = {"amount": "400", "benefit": "Lot 7", "valueReceived": "250", "name": "Grace", "address": "Lyon"}
        for name, value in typed.items():
            owner.page.fill(f"#{name}", value)
        look("offline-gift")
        owner.press("Record the gift")
        owner.sees("Lot 7")
        wait_for(lambda: receipts() == [("offline-gift", "valid", False)], "the plain receipt")
        owner.choose_action("Change the deductible part")
        for name in ("benefit", "valueReceived"):
            owner.page.fill(f"#{name}", "")
        owner.press("Save the change")

        owner.go(f"/reservations/{charity.post('/v1/reservations', places)['id']}")
        owner.page.fill("#gift", "20")
        owner.page.locator("details:has(#street) summary").click()
        for name, value in ({"firstName": "Dora", "lastName": "Giver"} | HOMES["FR"]).items():
            owner.page.fill(f"#{name}", value)
        owner.page.locator("[data-sum=button]", has_text="70").wait_for()
        look("gift-with-tickets")
        owner.activate(owner.page.locator("[data-sum=button]"))
    gifts = [("donation", "valid", True), ("offline-gift", "replaced", False), ("offline-gift", "valid", True)]
    wait_for(lambda: receipts() == [*gifts, ("tickets", "valid", False)], "the receipts")


def test_a_posted_letter_is_corrected_on_the_pages(cluster, browser, read, options):
    charity = Charity(cluster, "US", tag="2")
    sign(charity, 7)
    gifts = [charity.record_cheque(30000)["id"] for _ in range(12)]
    year_end, query = charity.api + "/year-end", f"?year={RECENTLY.year}"

    def state():
        return charity.owner.must("GET", year_end + query)

    def corrections():
        return charity.owner.must("GET", charity.api + "/document-corrections")["items"]

    for task in ("issue", "confirm-post"):
        charity.post(year_end, {"year": RECENTLY.year, "task": task, "revision": state()["revision"]})
        wait_for(lambda: state()["status"] == "finished", "the task " + task)
        text, _ = read("US-letter", download(charity.owner, f"{year_end}/letters{query}"))
        assert "Dear Grace Hopper," in text and "R-000012" in text

    charity.post(f"{charity.api}/offline-payments/{gifts[0]}/bounce", {"date": str(RECENTLY)})
    wait_for(lambda: len(corrections()) == 2, "the receipt and the statement are listed")
    with browser.visitor(width=390) as owner:
        owner.sign_in(charity.owner.name)
        owner.go(f"/dashboards/{charity.id}")
        owner.follow("Send corrections")
        for row in owner.page.locator(".records summary").all():
            owner.activate(row)
        owner.sees("Grace Hopper", "2 Hill Road", "its replacement R-000014")
        if options.pictures:
            owner.page.screenshot(path=options.pictures / "corrections.png", full_page=True)
        for each in corrections():
            owner.unfold(owner.page.locator(".records :not([open]) > summary", has_text=each["number"]))
            owner.press(re.compile("^Mark as posted.*" + each["number"]))
        owner.sees("Nothing is waiting")
    cluster.run("galactl verify")
