"""Gift options, matching pledges, and what donors do for themselves."""

import concurrent.futures
import contextlib
import datetime
import threading
import time

import pytest
from harness import PASSWORD, wait_for
from playwright.sync_api import TimeoutError as PlaywrightTimeout

from .sample import Person
from .steps import GOOD, enter_card, payer, reach_card_page, wait_for_heading


def pages(sample):
    """The organizer's page of pledges, and a cause that has one."""
    cause = sample.event("Bicycles for nurses", goal=500_000)
    sample.fay.post(f"/v1/events/{cause}/pledges", {"sponsor": "The corner bakery", "limit": 100_000})
    sample.bo.give(cause, 12_000)
    return [
        ("matched-cause", None, f"/causes/{cause}?pledge=on&tribute=Grandma"),
        ("matching", sample.fay, f"/organize/{cause}/matching"),
    ]


def donate(donor, cause, amount, key, card=False, **more):
    source = {"type": "card", "token": "tok_ok"} if card else {"type": "wallet"}
    body = {"allocations": [{"eventId": cause, "amount": amount}], "currency": "USD", "source": source, **more}
    return donor.must("POST", "/v1/donations", body, key=key)


@pytest.mark.outage
def test_a_pledge_is_used_exactly_while_a_node_is_killed(scene):
    """200 concurrent gifts use a pledge to the cent and no further, and their refunds give all of it back."""
    cluster, organizer = scene.cluster, scene.sample.fay
    amounts = [1_000 + 7 * number for number in range(200)]
    limit = sum(amounts) * 2 // 3 + 1
    cause = scene.sample.event("A matched cause")
    organizer.post(f"/v1/events/{cause}/pledges", {"sponsor": "The corner bakery", "limit": limit})
    donors = [Person(cluster, f"matched{number}", "Donor", 100_000) for number in range(20)]

    def totals():
        found = scene.client.must("GET", f"/v1/events/{cause}/totals")
        raised, matched = found["raised"]["amount"], found["matched"]["amount"]
        assert 0 <= matched <= limit, f"{matched} of a pledge of {limit} are matched"
        return raised, matched

    def settle(raised, matched):
        wait_for(lambda: totals() == (raised, matched), f"raising {raised} and matching {matched}", 120)

    def while_a_node_dies(request):
        """Sends 200 requests at once, and kills the leader of the pledge's partition after the 30th response."""
        victim, start, responses = cluster.leader_of(cause), threading.Barrier(len(amounts)), threading.Semaphore(0)

        def send(number):
            start.wait()
            try:
                return request(number)
            finally:
                responses.release()

        with concurrent.futures.ThreadPoolExecutor(len(amounts)) as pool:
            futures = [pool.submit(send, number) for number in range(len(amounts))]
            for _ in range(30):
                responses.acquire()
            victim.kill()
            unanswered = sum(not future.done() for future in futures)
            results = [future.result() for future in futures]
        print(f"          node {victim.id} was killed with {unanswered} requests in flight", flush=True)
        return victim, results

    began = time.monotonic()
    victim, gifts = while_a_node_dies(
        lambda number: donate(donors[number % 20], cause, amounts[number], f"gift-{number}", number % 5 == 0)
    )
    settle(sum(amounts), limit)
    print(f"          {limit} of {sum(amounts)} matched after {time.monotonic() - began:.1f} s", flush=True)
    scene.revive(victim)

    def refund(number):
        path = f"/v1/transactions/{gifts[number]['transactions'][0]['id']}/refunds"
        return organizer.must("POST", path, {}, key=f"refund-{number}")

    victim, _ = while_a_node_dies(refund)
    settle(0, 0)
    scene.revive(victim)

    # All of the pledge can be used again, but not by the sponsor's own gift.
    donate(donors[0], cause, 5_000, "sponsor", fulfillsPledge=True)
    donate(donors[1], cause, 700, "small")
    settle(5_700, 700)
    donate(donors[2], cause, limit, "large", card=True)
    settle(5_700 + limit, limit)
    cluster.galactl("verify")


def test_the_button_says_what_is_charged(scene):
    """The button follows the typed amount and the covered fee, and names no amount that the server would ask about."""
    donor = Person(scene.cluster, "tilda", "Tilda")
    with payer(scene, donor, [2_606]) as visitor:
        page = visitor.page
        visitor.go(f"/causes/{scene.sample.garden}")
        page.locator("[name=amount][value=own]").check()
        for typed, label in [("0.500", "Give $0.50"), ("12 50", "Give"), ("２５", "Give $25"), ("12.345", "Give")]:
            page.get_by_label("Other amount").fill(typed)
            page.get_by_role("button", name=label, exact=True).wait_for()
        visitor.press("Give", exact=True)
        visitor.sees("Do you mean $12,345?")
        page.get_by_label("Other amount").fill("25,-")
        page.get_by_label("Cover the card fee").check()
        page.get_by_text("Adds $1.06 to a gift of $25,").wait_for()
        reach_card_page(visitor, r"^Give \$26\.06$")
        enter_card(visitor, GOOD)
        wait_for_heading(visitor, "Your $26.06 has arrived")
        visitor.sees("Your gift includes $1.06 for the card fee")


class Walk:
    """Follows links and presses buttons, with a pointer or with the keyboard alone, and counts the pages."""

    def __init__(self, visitor, has_pointer):
        self.page, self.has_pointer = visitor.page, has_pointer
        self.count = 0

    def focus(self, target):
        for _ in range(120):
            self.page.keyboard.press("Tab")
            if target.evaluate("element => element === document.activeElement"):
                return
        raise AssertionError(f"{target} cannot be reached with the Tab key on {self.page.url}")

    def use(self, role, name):
        target = self.page.get_by_role(role, name=name).first
        target.wait_for()
        if self.has_pointer:
            target.click()
        else:
            self.focus(target)
            self.page.keyboard.press("Enter")

    def go(self, role, name):
        with self.page.expect_navigation():
            self.use(role, name)
        self.count += 1

    def type(self, label, text):
        field = self.page.get_by_label(label).first
        if self.has_pointer:
            field.fill(text)
        else:
            self.focus(field)
            self.page.keyboard.press("Control+A")
            self.page.keyboard.type(text)

    def take_count(self):
        count, self.count = self.count, 0
        return count


def help_themselves(scene, username, script, has_pointer):
    """Returns the number of pages that each task has opened."""
    donor = Person(scene.cluster, username, "Selma")
    donor.give(scene.sample.garden, 4_000, card="tok_ok", interval="monthly")
    counts = {}
    with payer(scene, donor, [], script=script) as visitor:
        page, walk = visitor.page, Walk(visitor, has_pointer)
        visitor.go("/")
        walk.go("link", "Selma")
        walk.go("link", "Recurring gifts")
        walk.go("link", "Change")
        walk.type("Amount in USD", "12,50")
        walk.go("button", "Save the amount")
        visitor.sees("The amount is saved", "$12.50")
        counts["amount"] = walk.take_count()

        walk.go("link", "Change")
        walk.go("button", "Enter a new card")
        page.wait_for_url(scene.cluster.sandbox.url + "/checkout/*")
        walk.type("Card number", "5555 5555 5555 4444")
        walk.go("button", None)
        wait_for_heading(visitor, "Your new card is saved")
        counts["card"] = walk.take_count()

        walk.go("link", "Selma")
        walk.go("link", "Annual statements")
        with page.expect_response(lambda response: ".pdf" in response.url) as opened:
            walk.use("link", str(datetime.datetime.now(datetime.UTC).year))
        statement = visitor.context.request.get(opened.value.url)
        assert statement.body().startswith(b"%PDF"), "the statement is not a PDF"
        counts["statement"] = walk.take_count()

        # The browser may show the PDF in place of the page. That navigation would interrupt the next one.
        with contextlib.suppress(PlaywrightTimeout):
            page.wait_for_url(opened.value.url, wait_until="commit", timeout=5_000)
        visitor.go("/")
        walk.go("link", "Selma")
        walk.go("link", "Your data")
        walk.go("link", "Delete your account")
        walk.type("Password", PASSWORD)
        walk.go("button", "Delete my account")
        wait_for_heading(visitor, "Your account has been deleted")
        counts["deletion"] = walk.take_count()
    status = scene.client.ask("POST", "/v1/sessions", {"username": username, "password": PASSWORD}).status
    assert status == 401, f"signing in to the deleted account returned {status}"
    return counts


def test_a_donor_helps_themselves(scene):
    """From the start page, a donor changes the amount and the card, gets the statement and deletes the account."""
    for name, script, has_pointer in [("touch", True, True), ("noscript", False, True), ("keyboard", True, False)]:
        counts = help_themselves(scene, "selma" + name, script, has_pointer)
        print(f"          pages with {name}: {counts}", flush=True)
