"""Steps that many journeys share: finding an event, paying on the sandbox's card page, and reading mail."""

import contextlib
import re

from harness import request, wait_for

PHONE = 390
GOOD = "4242 4242 4242 4242"
DECLINED = "4000 0000 0000 0002"


@contextlib.contextmanager
def payer(scene, person, charges, **more):
    """A visitor with a phone, during whose visit the sandbox must charge exactly these amounts."""
    before = scene.cluster.sandbox.charges()
    with scene.visitor(person, width=PHONE, **more) as visitor:
        yield visitor
    made = [amount for intent, amount in scene.cluster.sandbox.charges().items() if intent not in before]
    assert made == charges, f"the sandbox charged {made} instead of {charges}"


def find(visitor, title):
    """Follows a link of the start page, which a node caches for a second."""
    wait_for(lambda: title in request("GET", visitor.cluster.url).expect().text, f"the start page lists {title}")
    visitor.go("/")
    visitor.follow(title)


def reach_card_page(visitor, button):
    """Presses a button, which must lead to the hosted page without another click. Returns the session's id."""
    visitor.page.locator("main").get_by_role("button", name=re.compile(button)).first.click()
    visitor.page.wait_for_url(visitor.cluster.sandbox.url + "/checkout/*")
    return visitor.page.url.rsplit("/", 1)[1]


def enter_card(visitor, number):
    visitor.page.get_by_label("Card number").fill(number)
    visitor.page.get_by_role("button").click()


def wait_for_heading(visitor, text):
    visitor.page.get_by_role("heading", name=text).wait_for()


def mailed_link(cluster, address, path, subject=""):
    """Waits for a mail to an address, and returns its link to a path."""

    def links():
        mails = cluster.sandbox.outbox(kind="mail", to=address)
        return [link for mail in mails for link in mail["links"] if path in link and subject in mail["subject"]]

    return wait_for(links, f"a mail to {address} with a link to {path}")[0]


def mails_to(cluster, address, subject):
    """Waits for the mails to an address whose subject has this text."""
    return wait_for(
        lambda: [mail for mail in cluster.sandbox.mails(address) if subject in mail["Subject"]],
        f"a mail to {address} about “{subject}”",
    )
