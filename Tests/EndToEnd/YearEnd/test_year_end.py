"""A manager does the year end of a Canadian charity with 200 donors, a quarter of them without an email address.

The signature is uploaded after the gifts, so every tax receipt is lacking too. The nodes' clocks are real, so the year
is still running; it began half a year ago, so that no midnight ends it.
"""

import collections
import re
import subprocess
import time
from datetime import UTC, datetime, timedelta

import pytest
from harness import Cluster, Sandbox, check, say, wait_for
from Pages.audit import AuditedScene
from Pages.sample import Person
from Pages.steps import PHONE
from Pages.test_staff_layout import finding
from Receipts.charities import CARD, NODE_SETTINGS, SETTINGS
from Receipts.test_countries import scribble

DONORS, ONLINE, BY_POST, MAX_ACTIONS = 200, 4, 50, 9
TITLES = {"en": "Your gifts in", "de": "Ihre Spenden", "es": "Sus donaciones de", "fr": "Vos dons en"}
TAX_RECEIPT = "Official receipt for income tax purposes"

Donor = collections.namedtuple("Donor", "name email language cents")


@pytest.fixture(scope="session")
def cluster(host):
    settings = {"gateway": NODE_SETTINGS["gateway"] | {"answerSeconds": 20}}
    return Cluster(host, size=1).configure(settings, sandbox=Sandbox(host), balancer=True).bootstrap()


@pytest.fixture
def scene(browser, options):
    scene = AuditedScene(browser, options.screenshots, sample=None)
    yield scene
    scene.expect_valid_markup()


def pages(pdf):
    text = subprocess.run(["pdftotext", "-raw", "-", "-"], input=pdf, capture_output=True, check=True).stdout.decode()
    return [" ".join(page.split()) for page in text.split("\f")[:-1]]


class Charity:
    """It writes to its donors in French, unless they have a language of their own."""

    def __init__(self, cluster):
        self.cluster, self.today = cluster, datetime.now(UTC).date()
        self.start = (self.today - timedelta(days=183)).replace(day=1)
        self.owner, self.manager = Person(cluster, "olga", "Olga"), Person(cluster, "tess", "Tess")
        self.api = "/v1/organizations/" + self.owner.post("/v1/organizations", {"name": "Harbour Homes"})["id"]
        cluster.operator.must("POST", self.api + "/approve")
        self.owner.must("PUT", f"{self.api}/members/{self.manager.id}", {"role": "manager"})
        profile = {"address": "5 Water Street\nHalifax NS B3J 1A1", "registrationNumber": "123456789RR0001"}
        profile |= {"timeZone": "UTC", "taxYearStart": f"{self.start:%m-%d}", "language": "fr"}
        self.owner.must("PUT", self.api + "/profile", profile)
        self.owner.must("PUT", self.api + "/receipt-settings", {"country": "CA"} | SETTINGS["CA"])
        cause = {"name": "Winter shelter", "currency": "CAD", "organizationId": self.api.rsplit("/", 1)[1]}
        self.cause = self.owner.post("/v1/events", cause)["id"]
        self.donors = [self.give_online(n) if n < ONLINE else self.record_cheques(n) for n in range(DONORS)]
        self.hidden = Person(cluster, "hugo", "Hugo Hidden")
        self.give(self.hidden, 77_700, anonymous=True)
        self.owner.must("PUT", self.api + "/receipt-signature", scribble(7), headers={"Content-Type": "image/png"})

    def give(self, person, cents, **more):
        body = {"allocations": [{"eventId": self.cause, "amount": cents}], "currency": "CAD", "source": CARD}
        person.post("/v1/donations", body | more)

    def give_online(self, n):
        person, language = Person(self.cluster, f"donor{n:03}", f"Donor N{n:03}"), list(TITLES)[n % 4]
        path = "/v1/users/me/notification-settings"
        person.must("PATCH", path, {"language": language}, version=person.ask("GET", path).headers["ETag"])
        home = {"street": f"{n + 1} Spring Road", "town": "Halifax", "region": "NS", "postalCode": "B3H 1A1"}
        self.give(person, 10_000 + n, taxReceipt={"firstName": "Donor", "lastName": f"N{n:03}"} | home)
        if n == 0:
            self.give(person, 88_800, anonymous=True)
        return Donor(f"Donor N{n:03}", f"donor{n:03}@example.org", language, 10_000 + n)

    def record_cheques(self, n):
        email = f"donor{n:03}@example.org" if n < DONORS - BY_POST else None
        language = [None, None, "en", "de", "es"][n % 5]
        details = {"name": f"Donor N{n:03}", "address": f"{n} Hill Road\nHalifax NS B3H 1A1"}
        details |= {name: value for name, value in [("email", email), ("language", language)] if value}
        for cents in [10_000 + n] if n % 10 else [10_000, n]:
            gift = {"eventId": self.cause, "amount": cents, "date": str(self.today), "method": "cheque"}
            self.owner.post(self.api + "/offline-gifts", gift | {"donor": details})
        return Donor(details["name"], email, language or "fr", 10_000 + n)

    def statements(self):
        found, cursor = [], ""
        while True:
            page = self.owner.get(f"{self.api}/receipts?limit=500{cursor}")
            found += [each for each in page["items"] if each["kind"] == "statement"]
            if not page.get("nextCursor"):
                return found
            cursor = "&cursor=" + page["nextCursor"]


def mailed_statement(cluster, address, is_numbered):
    """Waits for a donor's statement, and returns the pages of its file. There must be only one."""

    def files():
        mails = cluster.sandbox.mails(address)
        found = [pages(file.get_content()) for mail in mails for file in mail.iter_attachments()]
        statements = [file for file in found if any(title in file[0] for title in TITLES.values())]
        return [file for file in statements if ("R-0" in file[0]) == is_numbered]

    [file] = wait_for(files, f"{address} has their statement", 120)
    return file


def expect_documents(donor, statement, receipts):
    total = re.search(rf"{donor.cents // 100}[.,]{donor.cents % 100:02}", statement)
    assert donor.name in statement and TITLES[donor.language] in statement and total, f"{donor}: {statement}"
    assert len(receipts) == (2 if donor.cents % 10 == 0 and donor.cents >= 10_000 + ONLINE else 1), donor
    assert all(TAX_RECEIPT in page and donor.name in page for page in receipts), f"{donor}: {receipts}"


def do_the_year_end(scene, tess, charity):
    """Returns the actions from the start page on, and the letters."""
    actions, shown = [], []

    def act(action, name):
        actions.append(name)
        action(name)

    def look(name, *texts):
        tess.sees(*texts)
        scene.inspect(tess, "year-end-" + name)
        shown.append(tess.text())

    act(lambda _: tess.open_workspace(), "Manage")
    act(tess.follow, "Harbour Homes")
    actions.append("Menu")
    act(tess.navigate, "Year end")
    act(tess.follow, str(charity.start.year))
    look("unchecked", "The check sends nothing")
    act(tess.press, "Check what donors lack")
    look("checked", f"Still waiting: {DONORS} of {DONORS} donors", "No statement yet", "Gifts in the books")
    assert finding(tess.page, "the year end") is None
    assert charity.statements() == [], "the check has issued something"
    began = time.monotonic()
    act(tess.press, "Issue and send what is lacking")
    tess.page.get_by_role("progressbar").wait_for()
    wait_for(lambda: charity.owner.get(charity.api + "/year-end")["status"] == "finished", "all is issued", 240)
    say(f"issued and sent in {time.monotonic() - began:.0f} s")
    look("issued", f"{DONORS - BY_POST} emailed", f"Still waiting: {BY_POST} of {DONORS} donors", "Ready to print")
    assert finding(tess.page, "the year end") is None
    began = time.monotonic()
    actions.append(f"Print the {BY_POST} letters")
    letters = tess.context.request.get(tess.page.get_by_role("link", name=actions[-1]).get_attribute("href")).body()
    say(f"printed {len(letters) >> 10} KiB in {time.monotonic() - began:.1f} s")
    act(tess.press, "Mark the printed letters as posted")
    look("posted", f"{BY_POST} posted", f"Nothing is left to send to your {DONORS} donors")
    assert not any(word in text for text in shown for word in ("Hugo", "777", "888")), "an anonymous gift is shown"
    return actions, letters


def test_a_year_end_takes_at_most_nine_actions(scene, cluster, options):
    charity = Charity(cluster)
    with scene.visitor(charity.manager, width=PHONE) as tess:
        tess.go("/")
        actions, letters = do_the_year_end(scene, tess, charity)
        check(len(actions) <= MAX_ACTIONS, f"{len(actions)} actions: {', '.join(actions)}")
        tess.press("Issue and send what is lacking")
        tess.sees(f"Nothing is left to send to your {DONORS} donors")
        assert "emailed" not in tess.text()
    if options.screenshots:
        (options.screenshots / "letters.pdf").write_bytes(letters)

    printed = pages(letters)
    for donor in charity.donors:
        if donor.email:
            own = mailed_statement(cluster, donor.email, is_numbered=True)
        else:
            own = [page for page in printed if donor.name in page]
        expect_documents(donor, own[0], own[1:])
    assert all(re.search(r"Donor N1[5-9]\d", page) for page in printed), "a letter is for somebody with an address"

    held = collections.Counter((each["name"], each["status"]) for each in charity.statements())
    check(held == {(donor.name, "valid"): 1 for donor in charity.donors}, "each donor has one valid statement")
    for address, amount in [("hugo@example.org", "777.00"), ("donor000@example.org", "888.00")]:
        [text] = mailed_statement(cluster, address, is_numbered=False)
        assert amount in text and "100.00" not in text, text
    assert charity.owner.get(charity.api + "/statement-mailings")["items"][0]["sent"] == DONORS - BY_POST
    assert charity.owner.ask("GET", f"{charity.api}/contacts/{charity.hidden.id}/statement").status == 404
    cluster.run("galactl verify")
