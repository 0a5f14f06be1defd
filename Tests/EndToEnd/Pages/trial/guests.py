"""Journeys of people without an account, on a phone and by links only. Pages and typed fields are counted."""

import re
import urllib.parse

from .accounts import mailed_link
from .browser import expect
from .checkout import GOOD, payer, wait_for_heading
from .journeys import journey

WAYS = {"script": {}, "plain": {"script": False}, "keys": {"keyboard": True}}
TYPED = ["Your name", "E-mail", "Card number"]


def begin(visitor, title, address):
    """Follows a link of the start page, which is not counted, and types who is there."""
    visitor.go("/")
    visitor.follow(title)
    visitor.page.get_by_label("Your name").wait_for()
    del visitor.pages[:-1]
    visitor.fill("Your name", "Gus Guest")
    visitor.fill("E-mail", address)


def pay(visitor, button):
    visitor.press(re.compile(button))
    visitor.page.wait_for_url(visitor.site.sandbox_url + "/checkout/*")
    visitor.fill("Card number", GOOD)
    visitor.activate(visitor.page.get_by_role("button"))


def expect_effort(visitor, pages):
    expect(len(visitor.pages) == pages, f"{len(visitor.pages)} pages instead of {pages}: {visitor.pages}")
    expect(visitor.typed == TYPED, f"typed {visitor.typed}")


def open_mailed(visitor, address, path):
    link = urllib.parse.urlsplit(mailed_link(visitor.site, address, path))
    visitor.go(f"{link.path}?{link.query}")


@journey
def a_stranger_gives_in_three_pages(scene):
    """Form, card, thanks: with JavaScript, without it, and with the keyboard alone."""
    scene.sample.event("A bridge over the brook", goal=300_000)
    for way, options in WAYS.items():
        with payer(scene, None, [4_000], **options) as visitor:
            begin(visitor, "A bridge over the brook", f"giver-{way}@example.org")
            pay(visitor, "^Give")
            wait_for_heading(visitor, "Your $40 has arrived")
            expect_effort(visitor, 3)


@journey
def a_stranger_gives_monthly_and_ends_it_by_link(scene):
    """Three pages too; the receipt's link then changes and ends the gift in another browser."""
    scene.sample.event("Meals on wheels", goal=300_000)
    for way, options in WAYS.items():
        address = f"monthly-{way}@example.org"
        with payer(scene, None, [4_000], **options) as visitor:
            begin(visitor, "Meals on wheels", address)
            visitor.tick("Every month")
            pay(visitor, "^Give")
            wait_for_heading(visitor, "Your $40 has arrived")
            expect_effort(visitor, 3)
        with payer(scene, None, [], **options) as visitor:
            open_mailed(visitor, address, "/guest/open")
            visitor.follow("Your recurring gifts")
            visitor.follow("Change")
            visitor.fill("Amount in USD", "25")
            visitor.press("Save the amount")
            visitor.page.get_by_text("The amount is saved").wait_for()
            visitor.follow("End")
            visitor.press("End it")
            visitor.page.get_by_text("Your recurring gift has ended").wait_for()


@journey
def a_stranger_buys_three_tickets_in_four_pages(scene):
    """Event, held places, card, tickets; the mail's link shows the same tickets."""
    for way, options in WAYS.items():
        address = f"buyer-{way}@example.org"
        with payer(scene, None, [3_600], **options) as visitor:
            begin(visitor, "A long table in the garden", address)
            visitor.select(re.compile("Under 16"), "3")
            visitor.press("Hold these places")
            pay(visitor, r"^Pay \$36")
            visitor.page.locator(".qr").nth(2).wait_for()
            expect_effort(visitor, 4)
        with payer(scene, None, [], **options) as visitor:
            open_mailed(visitor, address, "/guest/open")
            expect(visitor.page.locator(".qr").count() == 3, "the link does not show three tickets")


@journey
def a_guest_confirms_a_free_place_and_signs_in_by_link(scene):
    """The pages that only a mail leads to are accessible and fit a phone."""
    address = "walker@example.org"
    with scene.visitor(width=390) as visitor:
        begin(visitor, "Night walk with lanterns", address)
        visitor.press("Register")
        visitor.sees("open the link that we have sent")
        scene.inspect(visitor, "guest-free-place")
        open_mailed(visitor, address, "/guest/open")
        visitor.press("Get the tickets")
        visitor.page.locator(".qr").wait_for()
    with scene.visitor(width=390) as visitor:
        visitor.go("/sign-in")
        visitor.follow("Get a link by mail")
        visitor.fill("E-mail", address)
        visitor.press("Send the link")
        scene.inspect(visitor, "guest-link-sent")
        open_mailed(visitor, address, "/guest/sign-in")
        scene.inspect(visitor, "guest-sign-in")
        visitor.press("Open my gifts and tickets")
        visitor.follow("Tickets", exact=True)
        visitor.sees("Night walk with lanterns")
        visitor.follow("Your data")
        scene.inspect(visitor, "guest-data")
