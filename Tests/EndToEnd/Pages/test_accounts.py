"""Journeys that protect an account, at phone width: mailed links, and a second factor whose codes come from pyotp."""

import json
import time

import pyotp
from harness import PASSWORD, wait_for

from .sample import Person
from .steps import PHONE, mailed_link


def test_an_address_is_confirmed_from_its_mail(scene):
    """Without JavaScript, the link confirms only after the password and the button; then the address signs in."""
    person = Person(scene.cluster, "confirming", "Connie")
    link = mailed_link(scene.cluster, "confirming@example.org", "/confirm-email")
    with scene.visitor(width=PHONE) as scanner:
        scanner.go(link)
        scene.inspect(scanner, "confirm-email")
    assert not person.get("/v1/users/me")["emailConfirmed"], "opening the link has confirmed the address"
    with scene.visitor(width=PHONE, script=False) as visitor:
        visitor.go(link)
        visitor.page.get_by_label("Password").fill(PASSWORD)
        visitor.press("Confirm the address")
        visitor.sees("Your address is confirmed")
        visitor.follow("Go to your page")
        visitor.page.get_by_label("Username or email").fill("Confirming@example.org")
        visitor.page.get_by_label("Password").fill(PASSWORD)
        visitor.press("Sign in")
        visitor.sees("Hello, Connie")


def test_a_change_of_address_is_undone(scene):
    """The link in the old mailbox restores the address, and signs out whoever changed it."""
    person = Person(scene.cluster, "robbed", "Robin")
    with scene.visitor(person, width=PHONE) as thief, scene.visitor(width=PHONE) as owner:
        thief.go("/me/settings")
        thief.page.locator("#email").fill("thief@example.org")
        thief.press("Save")
        thief.sees("Not confirmed", "password reset links go to the previous address")
        scene.inspect(thief, "settings")
        owner.go(mailed_link(scene.cluster, "robbed@example.org", "/restore-email"))
        scene.inspect(owner, "restore-email")
        assert person.get("/v1/users/me")["email"] == "thief@example.org", "opening the link has undone the change"
        owner.press("Restore the address")
        owner.sees("Your address is restored")
        scene.inspect(owner, "restored")
        wait_for(lambda: "/sign-in" in thief.go("/me").url, "the end of the thief's session")
    person.renew_session()
    assert person.get("/v1/users/me")["email"] == "robbed@example.org", "the address is not restored"


def test_a_second_factor_is_added_used_and_reset(scene):
    """An app's code and a recovery code each sign in once; an operator removes a lost factor."""
    person = Person(scene.cluster, "careful", "Carey")

    def sign_in(visitor, code):
        visitor.go("/sign-in?next=%2Fme")
        visitor.page.get_by_label("Username").fill(person.username)
        visitor.page.get_by_label("Password").fill(PASSWORD)
        visitor.press("Sign in")
        visitor.page.get_by_label("Code").fill(code)
        visitor.press("Sign in")

    with scene.visitor(person, width=PHONE) as visitor:
        page = visitor.page
        visitor.go("/me/settings")
        visitor.follow("Add a second factor")
        scene.inspect(visitor, "second-factor-off")
        page.get_by_label("Password").fill(PASSWORD)
        visitor.press("Set up an app")
        scene.inspect(visitor, "second-factor-setup")
        app = pyotp.parse_uri(page.get_by_role("link", name="open it there").get_attribute("href"))
        assert page.locator("#secret").inner_text().replace(" ", "") == app.secret, "the key and the link differ"
        page.get_by_label("Code", exact=True).fill(app.now())
        visitor.press("Turn it on")
        recovery_codes = page.locator("#recovery-codes code").all_text_contents()
        assert len(set(recovery_codes)) == 10, f"the recovery codes are {recovery_codes}"
        scene.inspect(visitor, "recovery-codes")
        visitor.follow("I have saved them")
        visitor.follow("Manage a second factor")
        visitor.sees("Unused recovery codes: 10")
        scene.inspect(visitor, "second-factor-on")
    # The set-up has used the current code, and the next one is within the allowed drift.
    for code in [app.at(int(time.time()) + 30), recovery_codes[0]]:
        with scene.visitor(width=PHONE, script=False) as visitor:
            sign_in(visitor, code)
            visitor.sees("Hello, Carey")
        with scene.visitor(width=PHONE) as visitor:
            sign_in(visitor, code)
            visitor.sees("This code is wrong or was already used")
            scene.inspect(visitor, "sign-in-code")
    shown = scene.cluster.galactl("user", "second-factor", "show", person.username, "--output", "json")
    assert json.loads(shown.stdout) == {"active": True, "required": False, "recoveryCodesLeft": 9}, shown.stdout
    scene.cluster.galactl("user", "second-factor", "reset", person.username)
    person.renew_session()
