"""A treasurer's year at phone width, by following links only, and the admin who approves the payout."""

import datetime
import re

from harness import PASSWORD

from . import photos
from .sample import HOSTILE, LONG, Person
from .steps import PHONE, mailed_link, mails_to

IBAN = "DE89 3704 0044 0532 0130 00"


def pages(sample):
    cluster, fay, root = sample.cluster, sample.fay, f"/organizations/{sample.organization}"
    heir = Person(cluster, "heir", "Heir")
    other = heir.post("/v1/organizations", {"name": HOSTILE})["id"]
    profile = {
        "slug": "long-names",
        "legalName": HOSTILE,
        "address": f"{LONG}\nשלום",
        "contactEmail": "a" * 60 + "@example.org",
        "privacyNotice": f"{HOSTILE}\n\n{LONG}",
        "terms": "https://example.org/" + "terms" * 30,
    }
    heir.must("PUT", f"/v1/organizations/{other}/profile", profile)
    invitee = {"email": "b" * 60 + "@example.org", "role": "owner"}
    invitation = heir.post(f"/v1/organizations/{other}/invitations", invitee)
    return [
        ("organization-new", fay, "/organizations/new"),
        ("organization-home", fay, root),
        ("organization-door-staff", sample.gil, root),
        ("organization-member", fay, f"{root}/team/{sample.gil.id}"),
        ("organization-activity", fay, f"{root}/activity"),
        ("organization-receipts", fay, f"{root}/receipts"),
        ("organization-receipt-settings", heir, f"/organizations/{other}/receipt-settings"),
        ("gift-aid-next", fay, f"{root}/gift-aid/next-claim"),
        ("gift-aid-exclusions", fay, f"{root}/gift-aid/exclusions"),
        ("organization-statements", fay, f"{root}/statements"),
        ("organization-notifications", fay, f"{root}/notifications"),
        ("organization-profile", heir, f"/organizations/{other}/profile"),
        ("organization-team", heir, f"/organizations/{other}/team"),
        ("organization-invitation", None, f"/invitation?code={invitation['token']}"),
        ("organization-public", None, f"/o/{sample.organization}"),
        ("organization-long-names", None, "/o/long-names"),
        ("organization-privacy", None, "/o/long-names/privacy"),
        ("organization-terms", None, "/o/long-names/terms"),
        ("my-statements", sample.ada, "/me/statements"),
    ]


class Treasurer:
    """The twelve tasks, in the order of `TASKS`. Each begins on the page where the last one ended."""

    TASKS = (
        "set_up_the_organization",
        "invite_a_colleague",
        "write_the_story",
        "add_the_picture",
        "set_up_an_evening",
        "share_it",
        "record_a_cheque",
        "see_who_gave",
        "thank_them",
        "export_the_gifts",
        "refund_a_gift",
        "ask_for_the_payout",
    )

    def __init__(self, scene, visitor, person):
        self.scene, self.cluster, self.v, self.person = scene, scene.cluster, visitor, person
        self.name = f"Choir of {person.username}"
        self.donor = Person(scene.cluster, f"{person.username}-donor", "Dora Giver", 20_000)
        self.organization = self.cause = None

    def for_organizers(self):
        self.v.activate(self.v.page.get_by_role("link", name="For organizers"))

    def upload(self, label, content):
        field = self.v.field(label)
        file = {"name": "IMG_0042.JPG", "mimeType": "image/jpeg", "buffer": content}
        if not self.v.keyboard:
            return field.set_input_files(file)
        # Playwright starts to intercept the dialog asynchronously, so a key press must not follow at once.
        with self.v.page.expect_file_chooser() as chooser:
            self.v.tab_to(field)
            self.v.page.keyboard.press("Space")
        return chooser.value.set_files(file)

    def fill_evening(self, label, day):
        if not self.v.keyboard:
            return self.v.fill(label, f"{day}T19:00")
        self.v.fill(label, day.strftime("%m%d%Y"))
        self.v.page.keyboard.press("Tab")
        return self.v.page.keyboard.type("0700P")

    def set_up_the_organization(self):
        v = self.v
        self.for_organizers()
        v.follow("Set up an organization")
        v.fill(re.compile("^Name$"), self.name)
        v.fill("Postal address", "1 Quay Street\nBristol")
        v.fill("Charity or tax number", "Registered charity 1123456")
        v.fill("Email address for donors", "hello@choir.example")
        self.upload("Logo", photos.portrait(size=(800, 600)))
        v.fill("Time zone", "europe/london")
        v.press("Create the organization")
        assert self.name in v.menus(), f"the organization is not set up: {v.text()[:300]}"
        self.organization = v.page.url.rpartition("/")[2]
        # An owner would need a second factor that is a day old.
        self.cluster.operator.must("PUT", f"/v1/organizations/{self.organization}/bank-account", {"bankAccount": IBAN})

    def invite_a_colleague(self):
        v, name = self.v, f"{self.person.username}-colleague"
        v.navigate("Team")
        v.expand("Invite someone")
        v.fill("Email address", f"{name}@example.org")
        v.tick("Door staff")
        v.press("Send the invitation")
        v.sees("The invitation is on its way")
        with self.scene.visitor(width=PHONE, script=v.has_script, keyboard=v.keyboard) as colleague:
            colleague.go(mailed_link(self.cluster, f"{name}@example.org", "/invitation"))
            colleague.follow("Create an account")
            for label, text in [("Your name", "Colin"), ("Username", name), ("Password", PASSWORD)]:
                colleague.fill(label, text)
            colleague.press("Create the account")
            colleague.press("Accept the invitation")
            colleague.sees("to check in its guests")
            assert self.name in colleague.menus()

    def write_the_story(self):
        v = self.v
        v.navigate("Overview")
        v.follow("New cause or event")
        v.fill(re.compile("^Name$"), "New robes")
        v.press("Save as a draft")
        v.fill(re.compile("^Story$"), "Ours are **forty years** old.")

    def add_the_picture(self):
        v = self.v
        self.upload(re.compile("^Picture$"), photos.portrait(size=(1600, 1200)))
        v.press("Save and preview")
        v.sees("Ours are forty years old.", self.name)
        self.cause = v.page.url.rpartition("/")[2]
        v.press("Publish")

    def set_up_an_evening(self):
        v = self.v
        self.for_organizers()
        v.follow("New cause or event")
        v.fill(re.compile("^Name$"), "Summer concert")
        self.fill_evening("Begins", datetime.datetime.now(datetime.UTC).date() + datetime.timedelta(days=60))
        v.fill(re.compile("^Location$"), "St Mary's")
        v.press("Create")
        for name, price in [("Adult", "15"), ("Under 16", "5")]:
            v.follow("Add a ticket type")
            v.fill(re.compile("^Name$"), name)
            v.fill("Price", price)
            v.press("Add")
        v.sees("Adult", "Under 16")

    def share_it(self):
        self.v.navigate("Share")
        with self.scene.visitor(width=PHONE, script=self.v.has_script) as stranger:
            stranger.go(self.v.page.locator(".share-url a").get_attribute("href"))
            stranger.sees("Summer concert", "7 pm")
            stranger.follow(self.name)
            stranger.sees("New robes", "Summer concert", "Registered charity 1123456")
            assert stranger.page.locator("img.logo").bounding_box()["width"] > 20, "the logo is not shown"
        gift = {"allocations": [{"eventId": self.cause, "amount": 10_000}], "currency": "USD"}
        self.donor.post("/v1/donations", gift | {"source": {"type": "wallet"}, "allowContact": True})
        self.cluster.operator.must("POST", f"/v1/organizations/{self.organization}/approve")

    def record_a_cheque(self):
        v = self.v
        v.open_workspace()
        v.navigate("Donors", "Record a gift")
        v.select(re.compile("^Cause$"), self.cause)
        v.fill(re.compile("^Amount$"), "250")
        v.fill(re.compile("^Name$"), "Grace Cheque")
        v.press("Record the gift")
        v.sees("The gift is recorded")

    def see_who_gave(self):
        self.v.navigate("Donors")
        self.v.sees("Dora Giver", "Grace Cheque")

    def thank_them(self):
        v = self.v
        v.navigate("Messages")
        v.fill("Subject", "The robes are ordered")
        v.fill(re.compile("^Message$"), "Thank you all.")
        v.expand("Send…")
        v.press("Send the message")
        [mail] = mails_to(self.cluster, f"{self.donor.username}@example.org", "The robes are ordered")
        assert "hello@choir.example" in mail["Reply-To"], f"replies go to {mail['Reply-To']}"

    def export_the_gifts(self):
        v = self.v
        v.navigate("Gifts")
        with v.page.expect_download() as download:
            v.choose_action("Export as CSV")
        text = download.value.path().read_text(encoding="utf-8-sig")
        assert "Dora Giver" in text and "Grace Cheque" in text, f"the export is {text}"

    def refund_a_gift(self):
        v = self.v
        v.expand("Dora Giver")
        v.follow("Refund")
        v.fill("Amount", "10")
        v.press("Refund the gift")
        assert self.scene.raised(self.cause)[0] == 9_000, f"the cause has {self.scene.raised(self.cause)}"

    def ask_for_the_payout(self):
        v = self.v
        assert v.field("To this bank account").input_value() == IBAN, "the saved account is not proposed"
        v.fill("Amount", "90")
        v.press("Request the payout")
        v.sees("Awaiting approval")


def approve_the_payout(scene, treasurer, **mode):
    """The sample's admin is less than a day old, so the operator approves, as it may with test money."""
    with scene.visitor(width=PHONE, **mode) as admin:
        admin.sign_in(scene.cluster.credentials["username"], scene.cluster.credentials["password"])
        admin.go("/console")
        admin.navigate("Money")
        admin.follow("for New robes")
        admin.sees(treasurer.name, "Registered charity 1123456", IBAN, "The same")
        scene.inspect(admin, "payout-to-an-organization")
        admin.press("Approve the payout")
        admin.fill("Bank reference", "TRF-1")
        admin.press("Record it as paid")
        print(f"    the admin approves and pays a payout: {len(admin.pages)} pages")
    [payout] = treasurer.person.get(f"/v1/events/{treasurer.cause}/payouts")["items"]
    assert payout["status"] == "paid", f"the payout is {payout}"
    mails_to(scene.cluster, f"{treasurer.person.username}@example.org", "was paid out")


def run_the_year(scene, username, **mode):
    person = Person(scene.cluster, username, "Tess Treasurer")
    with scene.visitor(person, width=PHONE, **mode) as visitor:
        treasurer = Treasurer(scene, visitor, person)
        visitor.go("/")
        counts = []
        for task in Treasurer.TASKS:
            before = len(visitor.pages)
            getattr(treasurer, task)()
            scene.inspect(visitor, f"{username}-{task}")
            counts.append(f"{task} {len(visitor.pages) - before}")
        print(f"    12 tasks, {len(visitor.pages)} pages: {', '.join(counts)}")
    approve_the_payout(scene, treasurer, **mode)
    return treasurer


def test_a_treasurer_does_twelve_tasks(scene):
    """From an empty account to a paid payout. The log has it all, and receipt and statement arrive as PDF files."""
    treasurer = run_the_year(scene, "tess")
    log = {
        entry["action"]
        for entry in treasurer.person.get(f"/v1/organizations/{treasurer.organization}/activity")["items"]
    }
    logged = {"profile-changed", "invitation-accepted", "offline-gift-recorded", "gifts-exported", "gift-refunded"}
    assert logged <= log, f"the log lacks {logged - log}"
    with scene.visitor(treasurer.person, width=PHONE) as visitor:
        visitor.go("/")
        visitor.open_workspace()
        visitor.navigate("Donors", "Year end")
        visitor.activate(visitor.page.locator("main a[href*='statements?year=']").first)
        visitor.press("Check what donors lack")
        visitor.press("Issue and send what is lacking")
    for subject in ["Receipt for your", "Your gifts to"]:
        [mail] = mails_to(scene.cluster, f"{treasurer.donor.username}@example.org", subject)
        [file] = mail.iter_attachments()
        assert file.get_content().startswith(b"%PDF-") and not mail.defects, f"“{subject}” has no PDF file"
        assert "Registered charity 1123456" in mail.get_body(["plain"]).get_content(), f"“{subject}” has no signature"
    mails_to(scene.cluster, "tess@example.org", "New gifts")


def test_a_treasurer_does_twelve_tasks_without_a_script(scene):
    """The same tasks work without JavaScript."""
    run_the_year(scene, "tom", script=False)


def test_a_treasurer_does_twelve_tasks_by_keyboard(scene):
    """The same tasks work with the keyboard alone."""
    run_the_year(scene, "tara", keyboard=True)
