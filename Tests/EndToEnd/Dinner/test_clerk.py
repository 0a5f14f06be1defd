"""What the clerk's page does only with its script: levels, outliers, refusals and entries without a connection."""

import pytest
from harness import check
from Pages.sample import Person, moment
from Pages.steps import PHONE
from Pages.test_start_page import FIRST_SCREEN


@pytest.mark.outage
def test_a_clerk_confirms_an_outlier_and_keeps_typing_without_a_connection(scene, cluster):
    owner = Person(cluster, "clara", "Clara")
    event = owner.post("/v1/events", {"name": "Quiz night", "currency": "GBP", "startsAt": moment(1, 18)})["id"]
    api = f"/v1/events/{event}"
    seat = owner.post(f"{api}/ticket-types", {"name": "Seat", "price": 8_000})["id"]
    for name in ("Abe Ash", "Bea Birch", "Cy Cedar"):
        owner.post(f"{api}/staff-orders", {"ticketTypeId": seat, "name": name, "payment": "free"})
    owner.post(f"{api}/paddles", {"perGuest": True})
    owner.must("PUT", f"{api}/raise-levels", {"levels": [100_000, 25_000]})

    def promised():
        return owner.get(f"{api}/paddle-raise")["promised"] // 100

    with scene.visitor(owner, width=PHONE) as clerk:
        page, keys = clerk.page, clerk.page.keyboard
        refusals = page.locator("[data-problems] .note")
        page.set_viewport_size({"width": PHONE, "height": FIRST_SCREEN})
        clerk.go(f"/events/{event}/paddles")
        clerk.fill("Level", "250")
        keys.type("101\n")
        clerk.fill("Paddle", "101")
        clerk.sees("Abe Ash")
        keys.press("Enter")
        clerk.sees("£250,101 is an unusual level")
        scene.inspect(clerk, "clerk-outlier")
        clerk.press("Dismiss")
        check(promised() == 0 and refusals.count() == 0, "a dismissed outlier is not entered")

        clerk.fill("Level", "300")
        clerk.fill("Paddle", "102")
        keys.press("Enter")
        clerk.sees("£300 is an unusual level")
        clerk.follow("£250", exact=True)
        clerk.press("Yes, enter £300")
        clerk.sees("102, Bea Birch: £300 entered.")

        clerk.context.set_offline(True)
        keys.type("101\n103\n101\n")
        clerk.sees("Not saved yet: 3.")
        scene.inspect(clerk, "clerk-offline")
        clerk.context.set_offline(False)
        clerk.sees("101, Abe Ash: £250 was already entered")
        check(promised() == 800, "each entry counts once")

        keys.type("1O3\n901\n902\n903\n904\n")
        clerk.sees("in digits", "Paddle 904 at 250 was not entered.")
        scene.inspect(clerk, "clerk-refusals")
        undo = page.get_by_role("button", name="Undo").first
        box = undo.bounding_box()
        distance = box["y"] + box["height"] - clerk.field("Paddle").bounding_box()["y"]
        check(distance <= FIRST_SCREEN, f"the field and Undo fit one screen: {distance:.0f} px")
        clerk.activate(undo)
        clerk.sees("The entry is undone.")
        check(promised() == 550, "the latest entry is undone")

        clerk.context.clear_cookies()
        keys.type("103\n")
        clerk.sees("Paddle 103 at 250 was not entered. You are signed out")
