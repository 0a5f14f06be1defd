"""Journeys of people without an account, on a phone and by links only. Pages and typed fields are counted."""

import re
import secrets
import urllib.parse

from harness import wait_for

from .sample import Person, moment
from .steps import GOOD, PHONE, enter_card, find, mailed_link, mails_to, payer, reach_card_page, wait_for_heading

WAYS = {"script": {}, "plain": {"script": False}, "keys": {"keyboard": True}}
TYPED = ["Your name", "Email", "Card number"]


def introduce(visitor, address):
    visitor.fill("Your name", "Gus Guest")
    visitor.fill("Email", address)


def begin(visitor, title, address):
    """The start page is not counted."""
    find(visitor, title)
    introduce(visitor, address)
    del visitor.pages[:-1]


def pay(visitor, button):
    visitor.press(re.compile(button))
    visitor.page.wait_for_url(visitor.cluster.sandbox.url + "/checkout/*")
    visitor.fill("Card number", GOOD)
    visitor.activate(visitor.page.get_by_role("button"))


def expect_effort(visitor, pages):
    assert len(visitor.pages) == pages, f"{len(visitor.pages)} pages instead of {pages}: {visitor.pages}"
    assert visitor.typed == TYPED, f"typed {visitor.typed}"


def open_mailed(visitor, address, path, subject=""):
    link = urllib.parse.urlsplit(mailed_link(visitor.cluster, address, path, subject))
    visitor.go(f"{link.path}?{link.query}")


def test_a_guest_gives_to_a_campaign_and_gets_the_receipt(scene):
    """Names are unique, and the campaign is closed at the end, because this also runs on a lasting local cluster."""
    run = secrets.token_hex(3)
    title, address = f"Annual campaign {run}", f"guest-{run}@example.org"
    organizer = Person(scene.cluster, f"campaigner-{run}", "Cam")
    details = {"name": title, "currency": "USD", "goal": 500_000, "startsAt": moment(-3, 9), "endsAt": moment(30, 18)}
    campaign = organizer.post("/v1/events", details)["id"]
    with payer(scene, None, [4_000]) as guest:
        find(guest, title)
        guest.sees("$0 raised of $5,000")
        scene.inspect(guest, "campaign")
        guest.follow("Give", exact=True)
        introduce(guest, address)
        guest.sees("Give $40")
        scene.inspect(guest, "campaign-form")
        pay(guest, r"^Give \$40")
        wait_for_heading(guest, "Your $40 has arrived")
        scene.inspect(guest, "campaign-thanks")
    assert scene.raised(campaign) == (4_000, 1)
    receipt = mails_to(scene.cluster, address, "Receipt")[0]
    text = " ".join(receipt.get_body(["plain"]).get_content().split())
    assert f"$40: {title}" in text
    assert [file.get_content()[:5] for file in receipt.iter_attachments()] == [b"%PDF-"]
    organizer.post(f"/v1/events/{campaign}/close", None)


def test_a_guest_buys_tickets_and_adds_a_gift(scene):
    """The whole amount is shown before paying, and on the card page. The mail leads to the tickets."""
    organizer, address = Person(scene.cluster, "dinner-host", "Dee"), "diner@example.org"
    dinner = organizer.post("/v1/events", {"name": "Winter dinner", "currency": "USD", "startsAt": moment(2, 18)})["id"]
    organizer.post(f"/v1/events/{dinner}/ticket-types", {"name": "Seat", "price": 8_500})
    with payer(scene, None, [30_500]) as guest:
        begin(guest, "Winter dinner", address)
        guest.select(re.compile("Seat"), "3")
        scene.inspect(guest, "dinner")
        guest.press("Hold these tickets")
        guest.fill("Add a gift", "50")
        guest.sees("$255.00", "$50.00", "To pay $305.00")
        scene.inspect(guest, "dinner-total")
        reach_card_page(guest, r"^Pay \$305$")
        guest.page.get_by_text("305.00").first.wait_for()
        enter_card(guest, GOOD)
        wait_for_heading(guest, "You have three tickets")
        scene.inspect(guest, "dinner-tickets")
        wait_for(lambda: scene.raised(dinner) == (5_000, 1), "the added gift arrives")
    with payer(scene, None, []) as guest:
        open_mailed(guest, address, "/guest/open", "tickets")
        guest.page.locator(".qr").nth(2).wait_for()


def test_a_guest_changes_the_last_seats_and_another_gets_one_from_the_waitlist(scene):
    """The seat that the first guest gives up is offered to the second, who opens the offer in another browser."""
    organizer, address = Person(scene.cluster, "recital-host", "Rita"), "waiting@example.org"
    recital = organizer.post("/v1/events", {"name": "Recital", "currency": "USD", "startsAt": moment(2, 18)})["id"]
    organizer.post(f"/v1/events/{recital}/ticket-types", {"name": "Seat", "price": 2_500, "quantity": 4})
    with payer(scene, None, [7_500]) as buyer, scene.visitor(width=PHONE) as waiter:
        buyer.go(f"/events/{recital}")
        introduce(buyer, "early@example.org")
        buyer.select(re.compile("Seat"), "4")
        buyer.press("Hold these tickets")
        wait_for_heading(buyer, "Four tickets are held for you")

        waiter.go(f"/events/{recital}")
        waiter.sees("Sold out")
        waiter.follow("Join the waitlist")
        scene.inspect(waiter, "guest-waitlist")
        introduce(waiter, address)
        waiter.press("Join the waitlist")
        waiter.follow("Back to the event")
        waiter.sees("You are on the waitlist for one ticket")

        buyer.follow("Back to the event")
        buyer.sees("Four tickets held for you")
        scene.inspect(buyer, "guest-changing-hold")
        buyer.select(re.compile("Seat"), "3")
        buyer.press("Change my tickets")
        pay(buyer, r"^Pay \$75")
        wait_for_heading(buyer, "You have three tickets")
    with payer(scene, None, [2_500]) as waiter:
        open_mailed(waiter, address, "/guest/open", "available")
        pay(waiter, r"^Pay \$25")
        wait_for_heading(waiter, "You have one ticket")


def test_a_stranger_gives_in_three_pages(scene):
    """Form, card, thanks: with JavaScript, without it, and with the keyboard alone."""
    scene.sample.event("A bridge over the brook", goal=300_000)
    for way, options in WAYS.items():
        with payer(scene, None, [4_000], **options) as visitor:
            begin(visitor, "A bridge over the brook", f"giver-{way}@example.org")
            pay(visitor, "^Give")
            wait_for_heading(visitor, "Your $40 has arrived")
            expect_effort(visitor, 3)


def test_a_stranger_gives_monthly_and_ends_it_by_link(scene):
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
            visitor.press("End recurring gift")
            visitor.page.get_by_text("Your recurring gift has ended").wait_for()


def test_a_stranger_buys_three_tickets_in_four_pages(scene):
    """Event, held places, card, tickets; the mail's link shows the same tickets."""
    for way, options in WAYS.items():
        address = f"buyer-{way}@example.org"
        with payer(scene, None, [3_600], **options) as visitor:
            begin(visitor, "A long table in the garden", address)
            visitor.select(re.compile("Under 16"), "3")
            visitor.press("Hold these tickets")
            pay(visitor, r"^Pay \$36")
            visitor.page.locator(".qr").nth(2).wait_for()
            expect_effort(visitor, 4)
        with payer(scene, None, [], **options) as visitor:
            open_mailed(visitor, address, "/guest/open")
            assert visitor.page.locator(".qr").count() == 3, "the link does not show three tickets"


def test_a_guest_confirms_a_free_place_and_signs_in_by_link(scene):
    """The pages that only a mail leads to are accessible and fit a phone."""
    address = "walker@example.org"
    with scene.visitor(width=390) as visitor:
        # The start page lists only the next events, and other journeys have added earlier ones.
        visitor.go(f"/events/{scene.sample.walk}")
        introduce(visitor, address)
        visitor.press("Register")
        visitor.sees("open the link that we have sent")
        scene.inspect(visitor, "guest-free-place")
        open_mailed(visitor, address, "/guest/open")
        visitor.press("Get the tickets")
        visitor.page.locator(".qr").wait_for()
    with scene.visitor(width=390) as visitor:
        visitor.go("/sign-in")
        visitor.follow("Get a link by email")
        visitor.fill("Email", address)
        visitor.press("Send the link")
        scene.inspect(visitor, "guest-link-sent")
        open_mailed(visitor, address, "/guest/sign-in")
        scene.inspect(visitor, "guest-sign-in")
        visitor.press("Open my gifts and tickets")
        visitor.navigate("Tickets")
        visitor.sees("Night walk with lanterns")
        visitor.navigate("Your data")
        scene.inspect(visitor, "guest-data")
