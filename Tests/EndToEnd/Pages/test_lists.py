"""Search, and lists after a refund."""

from harness import wait_for

from .sample import Person


def test_a_search_ignores_the_keyboard_and_a_refund_leaves_the_page(scene):
    """A visitor finds a cause with a phone's apostrophe, and sees its total fall when a gift is refunded."""
    organizer = Person(scene.cluster, "lotte", "Lotte")
    donor = Person(scene.cluster, "milan", "Milan", 10_000)
    cause = {"name": "The Children's orchard", "description": "Pear trees for our village.", "currency": "USD"}
    event = organizer.post("/v1/events", cause)["id"]
    donor.give(event, 1_000)
    refunded = donor.give(event, 3_000)["id"]
    with scene.visitor(donor, width=390) as visitor:
        page = visitor.page
        visitor.go("/")
        page.get_by_label("Find a cause or an event").fill("children’s orchard, village")
        page.keyboard.press("Enter")
        page.wait_for_url("**/?q=*")
        visitor.follow("The Children's orchard")
        visitor.sees("$40")
        organizer.post(f"/v1/donations/{refunded}/refunds", {})
        wait_for(lambda: "$10 raised" in " ".join(visitor.text().split()), "the total without the refunded gift")
        visitor.go(f"/me/gifts/{refunded}")
        visitor.sees("Your gift was refunded", "$30.00 went back to your wallet.")
