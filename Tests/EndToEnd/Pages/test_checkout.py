"""Journeys through the sandbox's hosted card page, on a phone. Charges are counted at the sandbox."""

import pytest
from harness import wait_for

from .sample import Person
from .steps import DECLINED, GOOD, enter_card, payer, reach_card_page, wait_for_heading


def begin_gift(visitor, cause, interval=None):
    visitor.go(f"/causes/{cause}")
    if interval:
        visitor.page.get_by_label(interval).check()
    visitor.page.locator("[name=source][value=card]").check()
    return reach_card_page(visitor, "^Give")


def test_a_gift_by_card(scene):
    """One click leads to the card page, with and without JavaScript, and the card is charged once."""
    s = scene.sample
    donor = Person(scene.cluster, "carl", "Carl")
    for script in (True, False):
        before, count = scene.raised(s.garden)
        with payer(scene, donor, [4_000], script=script) as visitor:
            session = begin_gift(visitor, s.garden)
            # The back button leads to the form, and the form to the same page.
            visitor.page.go_back()
            visitor.page.wait_for_url(f"**/causes/{s.garden}")
            assert reach_card_page(visitor, "^Give") == session, "the same form opened a second card page"
            enter_card(visitor, GOOD)
            wait_for_heading(visitor, "Your $40 has arrived")
            visitor.page.reload()
        assert scene.raised(s.garden) == (before + 4_000, count + 1), "the cause did not get one gift of $40"


def test_a_declined_card_and_then_a_good_one(scene):
    """A declined card leaves the card page open, and the next card pays the same gift."""
    donor = Person(scene.cluster, "dora", "Dora")
    with payer(scene, donor, [4_000]) as visitor:
        begin_gift(visitor, scene.sample.garden)
        enter_card(visitor, DECLINED)
        visitor.page.get_by_role("alert").filter(has_text="declined").wait_for()
        enter_card(visitor, GOOD)
        wait_for_heading(visitor, "Your $40 has arrived")
    statuses = [gift["status"] for gift in donor.get("/v1/users/me/donations")["items"]]
    assert statuses == ["succeeded"], f"the donor's gifts are {statuses}"


def test_a_monthly_gift_by_card(scene):
    """The first gift is charged once; changing the amount and the card charges nothing."""
    donor = Person(scene.cluster, "milo", "Milo")
    with payer(scene, donor, [4_000]) as visitor:
        begin_gift(visitor, scene.sample.garden, "Every month")
        enter_card(visitor, GOOD)
        wait_for_heading(visitor, "Your $40 has arrived")
        visitor.sees("You give every month, next on")
        visitor.follow("Your recurring gifts")
        visitor.follow("Change")
        visitor.page.get_by_label("Amount in USD").fill("25")
        visitor.press("Save the amount")
        visitor.sees("The amount is saved", "$25.00")
        visitor.follow("Change")
        reach_card_page(visitor, "Enter a new card")
        enter_card(visitor, "5555 5555 5555 4444")
        wait_for_heading(visitor, "Your new card is saved")
    gifts = [(gift["status"], gift["amount"]) for gift in donor.get("/v1/users/me/recurring-gifts")["items"]]
    assert gifts == [("active", 2_500)], f"the recurring gifts are {gifts}"


def test_places_are_paid_by_card(scene):
    """Leaving the card page keeps the places held; a second visit pays them once."""
    s = scene.sample
    guest = Person(scene.cluster, "tina", "Tina")
    held = guest.hold(s.table, {s.place: 1})["id"]
    with payer(scene, guest, [3_500]) as visitor:
        visitor.go(f"/reservations/{held}")
        reach_card_page(visitor, r"^Pay \$35")
        visitor.page.get_by_role("link", name="Back").click()
        wait_for_heading(visitor, "We have not received your payment")
        visitor.press("Pay another way")
        wait_for_heading(visitor, "One ticket is held for you")
        reach_card_page(visitor, r"^Pay \$35")
        enter_card(visitor, GOOD)
        wait_for_heading(visitor, "You have one ticket")
    assert len(guest.get("/v1/users/me/tickets")["items"]) == 1, "there is not exactly one ticket"


def test_a_wallet_is_filled_by_card(scene):
    """An amount that no card can pay is refused before a card is asked for; a larger one arrives once."""
    owner = Person(scene.cluster, "walt", "Walt")
    with payer(scene, owner, [2_500]) as visitor:
        visitor.go("/me/wallet")
        visitor.page.get_by_label("Amount").fill("0.30")
        visitor.press("Add money")
        visitor.sees("The minimum card payment is $0.50")
        visitor.page.get_by_label("Amount").fill("25")
        reach_card_page(visitor, "^Add money")
        enter_card(visitor, GOOD)
        wait_for_heading(visitor, "$25 is in your wallet")


def test_an_abandoned_card_page_charges_nothing(scene):
    """When the session expires, the gift ends by itself, and its page blames no bank."""
    donor = Person(scene.cluster, "abe", "Abe")
    with payer(scene, donor, []) as visitor:
        session = begin_gift(visitor, scene.sample.garden)
        visitor.go("/me/gifts")
        visitor.sees("Pending")
        scene.cluster.sandbox.dashboard("expire-session", session=session)
        # Lists do not query the gateway, so only a callback or a job can end the gift.
        wait_for(lambda: donor.get("/v1/users/me/donations")["items"][0]["status"] == "declined", "the gift's end", 40)
        visitor.follow("The school garden")
        visitor.sees("The payment was not finished in time", "You have not been charged")


@pytest.mark.outage
def test_a_node_dies_between_the_card_and_the_return(scene):
    """The node that served the donor and led their partition dies, and no callback arrives: there is one gift."""
    s, cluster = scene.sample, scene.cluster
    donor = Person(cluster, "kim", "Kim")
    before, count = scene.raised(s.well)
    leader = cluster.leader_of(donor.id)
    cluster.balancer.order = [leader.id] + [node for node in cluster.balancer.order if node != leader.id]

    def pay_and_kill(route):
        response = route.fetch(max_redirects=0)
        leader.kill()
        route.fulfill(response=response)

    cluster.sandbox.dashboard("callbacks", state="lost")
    try:
        with payer(scene, donor, [4_000]) as visitor:
            begin_gift(visitor, s.well)
            visitor.page.route(cluster.sandbox.url + "/checkout/*", pay_and_kill, times=1)
            enter_card(visitor, GOOD)
            wait_for_heading(visitor, "Your $40 has arrived")
    finally:
        cluster.sandbox.dashboard("callbacks", state="sent")
    scene.revive(leader)
    assert scene.raised(s.well) == (before + 4_000, count + 1), "the cause did not get one gift of $40"
