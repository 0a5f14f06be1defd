"""The rules for staff logins, as staff meet them. The trials `setup` and `staff-logins` both run this journey."""

import dataclasses
import json
from collections.abc import Callable

import pyotp
from harness import PASSWORD, check, eventually

IBAN = "GB82 WEST 1234 5698 7654 32"


@dataclasses.dataclass
class StrictSite:
    """A site whose admin `amelie` has no second factor, and owns the organization at the path `home`."""

    visitor: Callable
    # Runs galactl with a line of arguments, and returns its output.
    galactl: Callable
    # Returns the subjects of the mails to an address.
    subjects: Callable
    admin_email: str
    home: str

    def expect_mail(self, address, subject):
        eventually(lambda: any(subject in text for text in self.subjects(address)), f"{address} is mailed: {subject}")


def join(site, founder, visitor, name, role):
    """Invites somebody, who signs up and accepts."""
    address = f"{name}@example.test"
    founder.go(site.home + "/team")
    founder.expand("Invite someone")
    founder.fill("Email address", address)
    founder.page.check(f"input[name=role][value={role}]")
    founder.press("Send the invitation")
    link = founder.page.locator("details code").text_content()
    visitor.go("/sign-up")
    for field, text in (("name", name.title()), ("email", address), ("username", name), ("password", PASSWORD)):
        visitor.page.fill("#" + field, text)
    visitor.press("Create the account")
    visitor.go(link[link.index("/invitation") :])
    visitor.press("Accept the invitation")


def add_factor(visitor):
    """Returns the recovery codes."""
    visitor.go("/me/second-factor")
    visitor.fill("Password", PASSWORD)
    visitor.press("Set up an app")
    visitor.page.fill("#code", pyotp.TOTP(visitor.page.inner_text("#secret").replace(" ", "")).now())
    visitor.press("Turn it on")
    return visitor.page.locator("#recovery-codes code").all_text_contents()


def expect_bank_account_refused(site, owner, reason):
    owner.go(site.home + "/profile")
    owner.page.fill("#bankAccount", IBAN)
    owner.press("Save")
    owner.sees("except for the bank account", reason)
    owner.go(site.home + "/profile")
    check(owner.page.input_value("#bankAccount") == "", f"the bank account is unchanged: {reason}")
    owner.go(site.home + "/receipt-settings")
    owner.fill("Bank details", IBAN)
    owner.press("Save")
    owner.sees("except for the bank details", reason)


def recover_with_a_code(site, code):
    with site.visitor() as owner:
        owner.go("/sign-in?next=/me/second-factor")
        owner.fill("Username", "olive")
        owner.fill("Password", PASSWORD)
        owner.press("Sign in")
        owner.fill("Code", code)
        owner.press("Sign in")
        owner.fill("Password", PASSWORD)
        owner.press("Turn it off")
        add_factor(owner)
        check(owner.go(site.home + "/donors").status == 200, "a recovery code lets an owner set up a new phone")


def recover_through_the_operator(site):
    site.galactl("user second-factor reset olive")
    site.expect_mail(site.admin_email, "second factor was removed (Olive)")
    with site.visitor() as owner:
        owner.sign_in("olive")
        owner.go(site.home + "/donors")
        owner.sees("This organization requires a second factor")
        add_factor(owner)
        owner.go(site.home + "/team")
        owner.press("Make it optional")
        owner.sees("Require a second factor")


def promote(site, admin):
    """Olive becomes an admin first, so that there is another one to tell."""
    for name in ("olive", "dan"):
        admin.go(f"/console/moderation/users?q={name}")
        admin.choose_action("Make an admin")
        admin.tick("I know who owns this account")
        admin.press("Make an admin")
    site.expect_mail("olive@example.test", "The site has a new admin (Dan)")
    admin.navigate("Settings", "Security log")
    admin.sees("amelie set a user's roles to donor, admin: dan")
    newest = json.loads(site.galactl("security-log --user dan --output json"))["items"][0]
    check((newest["action"], newest["username"]) == ("user-roles-set", "amelie"), "galactl lists the promotion", newest)
    for name in ("olive", "dan"):
        site.galactl(f"user role {name} donor")


def check_staff_logins(site):
    with site.visitor() as admin, site.visitor() as owner, site.visitor() as door:
        admin.sign_in("amelie")
        join(site, admin, owner, "olive", "owner")
        join(site, admin, door, "dan", "member")
        expect_bank_account_refused(site, owner, "needs a second factor")
        codes = add_factor(owner)
        site.expect_mail("olive@example.test", "A second factor was added")
        expect_bank_account_refused(site, owner, "You added your second factor less than a day ago")

        owner.go(site.home + "/team")
        owner.press("Require a second factor")
        door.context.clear_cookies()
        door.sign_in("dan")
        door.go(site.home)
        door.sees("Choose an event to check in its guests")
        check("second factor" not in door.text(), "door staff need only their password")

        recover_with_a_code(site, codes[0])
        recover_through_the_operator(site)
        promote(site, admin)
