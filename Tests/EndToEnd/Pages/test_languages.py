"""A gift, a purchase and an order in other languages. Fields are found by name, not by their translated labels."""

import re

from .dispatch import Agency, appears
from .sample import Person, moment
from .steps import GOOD, PHONE, payer

# The browser's locale, and how it must show 1,234.50 US dollars.
AMOUNTS = {"en-US": "$1,234.50", "de-DE": "1.234,50 $", "es-ES": "1234,50 $", "fr-FR": "1 234,50 $"}
# Frequent in the English texts, and a word of none of the other languages. Gift Aid is a name.
ENGLISH = re.compile(r"\b(the|you|your|and|with|this|is|are|of|for|gift(?![ -]aid)|gifts|give|pay)\b", re.IGNORECASE)
SPOKEN = """() => [document.title, document.body.innerText,
    ...[...document.querySelectorAll('[aria-label], [placeholder]')].map(e => e.ariaLabel || e.placeholder)
].join(' ')"""


def create_event(scene):
    """Returns an event with tickets, whose own texts contain no English word."""
    fay = scene.sample.fay
    details = {"name": "Lumina", "currency": "USD", "startsAt": moment(20, 18), "timeZone": "Europe/Paris"}
    event = fay.post("/v1/events", details)["id"]
    fay.post(f"/v1/events/{event}/ticket-types", {"name": "Parterre", "price": 61_725, "quantity": 100})
    return event


def check_page(scene, visitor, locale, name):
    language = locale[:2]
    found = visitor.page.locator("html").get_attribute("lang")
    assert found == language, f"{visitor.page.url} is in {found}, not in {language}"
    if language != "en":
        text = " ".join(visitor.page.evaluate(SPOKEN).split())
        left = [text[max(0, word.start() - 30) : word.end() + 30] for word in ENGLISH.finditer(text)]
        assert not left, f"{visitor.page.url} has English left in {language}: {left[:5]}"
    scene.inspect(visitor, f"{name}-{language}")


def introduce(visitor, address):
    visitor.fill(visitor.page.locator("main [name=name]"), "Noa Silva")
    visitor.fill(visitor.page.locator("main [name=email]"), address)


def submit(visitor):
    visitor.activate(visitor.page.locator("main button.give").first)


def pay_by_card(visitor):
    visitor.page.wait_for_url(visitor.cluster.sandbox.url + "/checkout/*")
    visitor.fill("Card number", GOOD)
    visitor.activate(visitor.page.get_by_role("button"))


def test_a_gift_in_each_language(scene):
    """The amount is typed and shown in the local notation, and no page has English left."""
    event = create_event(scene)
    for locale, amount in AMOUNTS.items():
        with payer(scene, None, [123_450], locale=locale) as visitor:
            visitor.go(f"/causes/{event}")
            check_page(scene, visitor, locale, "cause")
            visitor.tick(visitor.page.locator("[name=amount][value=own]"))
            visitor.fill(visitor.page.locator("[name=own]"), amount.strip("$ "))
            introduce(visitor, f"giver-{locale[:2]}@example.org")
            submit(visitor)
            pay_by_card(visitor)
            visitor.page.locator("main h1", has_text=re.compile(r"234[.,]50")).wait_for()
            visitor.sees(amount)
            check_page(scene, visitor, locale, "thanks")


def test_a_purchase_in_each_language(scene):
    """Two tickets are held, paid and shown, and no page has English left."""
    event = create_event(scene)
    for locale, amount in AMOUNTS.items():
        with payer(scene, None, [123_450], locale=locale) as visitor:
            visitor.go(f"/events/{event}")
            check_page(scene, visitor, locale, "event")
            visitor.select(re.compile("Parterre"), "2")
            introduce(visitor, f"buyer-{locale[:2]}@example.org")
            submit(visitor)
            visitor.page.wait_for_url("**/reservations/*")
            visitor.sees(amount)
            check_page(scene, visitor, locale, "hold")
            submit(visitor)
            pay_by_card(visitor)
            visitor.page.locator(".qr").nth(1).wait_for()
            check_page(scene, visitor, locale, "bought")


def test_an_order_in_german(scene):
    """The longest texts fit a phone, and the page stays German while it follows a payment and a refund."""
    agency = Agency(scene.cluster, "german", -20, "Lumina")
    requester, helper = Person(scene.cluster, "germanada", "Ada"), agency.helper()
    order = agency.order(helper, requester, [], contactPhone="+49 30 901820")
    with scene.visitor(requester, width=PHONE) as ada:
        ada.go(f"/helpers/services/{agency.service}?place=-20,8.5&lang=de")
        check_page(scene, ada, "de-DE", "order-form")
        ada.go(order)
        check_page(scene, ada, "de-DE", "order-tracking")
        code = {"code": ada.page.locator(".secret-code").inner_text()}
        for step, body in (("arrive", code), ("start", code), ("stop", {})):
            helper.post(f"/v1{order}/{step}", body)
        appears(ada, "Bitte bezahlen Sie die Rechnung")
        check_page(scene, ada, "de-DE", "order-bill")
        helper.post(f"/v1{order}/cash", {"received": True})
        appears(ada, "bar bezahlt")
        agency.manager.post(f"/v1{order}/refunds", {"amount": 500})
        appears(ada, "Ivo gibt den Betrag bar zurück")
        check_page(scene, ada, "de-DE", "order-refunded")
        ada.follow("Rechnungskorrektur")
        check_page(scene, ada, "de-DE", "order-credit-note")


def test_the_account_pages_in_each_language(scene):
    """A new user's own pages have no English left, and fit a phone."""
    paths = ["/me", "/me/gifts", "/me/recurring", "/me/tickets", "/me/wallet", "/me/settings", "/me/data/delete"]
    for locale in list(AMOUNTS)[1:]:
        with scene.visitor(width=390, locale=locale) as visitor:
            for path in ("/nothing-here", "/sign-in", "/sign-up"):
                visitor.go(path)
                check_page(scene, visitor, locale, path[1:])
            introduce(visitor, f"noa-{locale[:2]}@example.org")
            visitor.fill(visitor.page.locator("[name=username]"), f"noa-{locale[:2]}")
            visitor.fill(visitor.page.locator("[name=password]"), "lumina parterre 83")
            submit(visitor)
            visitor.page.wait_for_url(scene.cluster.url + "/")
            for path in paths:
                visitor.go(path)
                check_page(scene, visitor, locale, path[1:].replace("/", "-"))


def test_the_language_switch_outlasts_the_page(scene):
    """The footer's link overrides the browser's language on later pages, without JavaScript."""
    with scene.visitor(width=390, script=False, locale="de-DE") as visitor:
        visitor.go("/sign-in")
        visitor.sees("Anmelden")
        visitor.activate(visitor.page.get_by_role("link", name="Français"))
        visitor.go("/sign-up")
        visitor.sees("Créer un compte")
