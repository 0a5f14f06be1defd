"""Journeys through dispatch at phone width. They start at the start page and follow only links."""

import re

from harness import PASSWORD, wait_for

from .dispatch import Agency, appears, fill, phone, social_post, step
from .sample import Person
from .steps import GOOD, PHONE, enter_card, mailed_link, reach_card_page, wait_for_heading


def start_at(visitor, link):
    # A node may take a second to notice that helpers are offered.
    wait_for(lambda: f">{link}</a>" in visitor.go("/").text(), f"the start page has the link {link}")
    visitor.page.get_by_role("link", name=link, exact=True).click()
    visitor.page.wait_for_load_state()


def go_online(visitor):
    start_at(visitor, "Helpers")
    visitor.follow("Work as a helper")
    visitor.press("Go online")


def rate(visitor, score, comment):
    visitor.page.get_by_label(str(score), exact=True).check()
    visitor.page.get_by_label("Comment").fill(comment)
    visitor.press("Send the rating")


def test_dispatch_takes_an_order_through_all_19_steps(scene, hana):
    """Two windows follow one order live, from the first position to the feedback. The helper's clock is wrong."""
    agency = Agency(scene.cluster, "steps", 20, offerSeconds=60)
    requester, helper = Person(scene.cluster, "stepsada", "Ada"), agency.helper()
    promo = {"code": "HELLO", "organizationId": agency.id, "currency": "USD", "amountOff": 300, "budget": 3_000}
    hana.post("/v1/dispatch/promo-codes", promo)
    with phone(scene, requester, 20) as ada, phone(scene, helper, 20.012) as ivo:
        ivo.context.add_init_script("{ const now = Date.now; Date.now = () => now() + 600_000; }")
        with step(1, "both locations are synced"):
            go_online(ivo)
            appears(ivo, "Waiting for an offer")
            start_at(ada, "Helpers")
            ada.press("Use my location")
            appears(ada, "Services at 20, 8.5")
            ada.sees("Carry and lift", "$25.92", "min away")
        with step(2, "the request is offered to the nearest helper, for a limited time"):
            ada.follow("Carry and lift")
            fill(ada, {"Address (optional)": "9 Mill Lane", "Anything the helper should know?": "Twelve tables."})
            ada.expand("Promo code")
            fill(ada, {"Promo code": "hello"})
            ada.page.get_by_role("button", name="Ask for a helper").dblclick()
            wait_for_heading(ada, "We are asking helpers")
            wait_for_heading(ivo, "Carry and lift, 1.3 km away")
            shown = ivo.page.get_by_role("timer").inner_text()
            wait_for(lambda: ivo.page.get_by_role("timer").inner_text() != shown, "a tick of the countdown")
            scene.inspect(ivo, "an offer")
            assert len(requester.get("/v1/dispatch/requests")["items"]) == 1, "a double click made two requests"
        with step(3, "the helper accepts"):
            ivo.press("Accept")
            wait_for_heading(ivo, "Go to Ada")
        with step(4, "the order has the details of both"):
            ivo.sees("9 Mill Lane", "Twelve tables.")
            wait_for_heading(ada, "Ivo is expected")
        with step(5, "both have the same order"):
            assert ada.page.url == ivo.page.url and "/orders/" in ada.page.url, "the windows show different orders"
            order = ada.page.url.rsplit("/", 1)[1]
        with step(6, "both locations are kept while the order goes on"):
            appears(ada, "1.3 km north of the location")
            appears(ivo, "Ada is at the location")
        with step(7, "each follows the other live"):
            ivo.context.set_geolocation({"latitude": 20, "longitude": 8.504})
            ada.context.set_geolocation({"latitude": 19.999, "longitude": 8.5})
            appears(ada, "420 m east of the location")
            appears(ivo, "Ada is 110 m south of the location")
            scene.inspect(ada, "tracking")
            scene.inspect(ivo, "the way to the place")
        with step(8, "the helper arrives"):
            ivo.press("I have arrived")
            appears(ivo, "We do not see you within 200 m")
            ivo.context.set_geolocation({"latitude": 20, "longitude": 8.5001})
            appears(ada, "Ivo is at the location")
            ivo.press("I have arrived")
            wait_for_heading(ada, "Ivo has arrived")
        with step(9, "the work starts with the requester's code"):
            fill(ivo, {"Code": ada.page.locator(".secret-code").inner_text()})
            ivo.press("Start the work")
            wait_for_heading(ada, "Ivo is at work")
        with step(10, "the requester stops the work"):
            ada.press("Stop the work")
        with step(11, "the order ends, and so does tracking"):
            for window in (ada, ivo):
                wait_for_heading(window, "1 h of help")
                window.sees("Started", "Ended")
                assert window.page.locator(".map").count() == 0, "the map is still shown"
        with step(12, "the bill has time, discount and tax"):
            ada.sees("1 h at $24 an hour $24.00", "Promo code −$3.00", "$1.68")
        with step(13, "both get the bill"):
            ada.sees("To pay $22.68")
            ivo.sees("To pay $22.68", "You earn $20.40")
        with step(14, "the requester pays by card, with a tip"):
            before = scene.cluster.sandbox.charges()
            fill(ada, {"Tip": "4"})
            ada.page.locator("[name=source][value=card]").check()
            reach_card_page(ada, "^Pay")
            enter_card(ada, GOOD)
            appears(ada, "$26.68 was paid by card")
            made = [amount for intent, amount in scene.cluster.sandbox.charges().items() if intent not in before]
            assert made == [2_668], f"the sandbox charged {made}"
        with step(15, "the invoice names the payment"):
            ada.follow("Invoice")
            ada.sees("-000001", "Helping Hands", "Paid by Card", "Tip $4.00")
            ada.follow("View the order")
        with step(16, "the order is closed"):
            wait_for_heading(ivo, "The order is closed")
        with step(17, "the helper is available again"):
            ivo.follow("Your shift")
            appears(ivo, "Waiting for an offer")
            ivo.sees("Balance $24.40")
        with step(18, "both are notified and asked for feedback"):
            for window, person in ((ada, requester), (ivo, helper)):
                wait_for(lambda p=person: p.get("/v1/notifications")["items"][0]["kind"] == "order-closed", "a notice")
                window.page.locator("header .account").click()
                window.navigate(re.compile("^Inbox"))
                window.page.locator(f"main a[href='/orders/{order}']").first.click()
                wait_for_heading(window, "How was it with")
        with step(19, "feedback comes from both, and from a social network"):
            social_post(scene.cluster, "steps", "What a help! " + ada.page.locator("main code").inner_text())
            rate(ivo, 4, "Friendly.")
            rate(ada, 5, "Quick and careful.")
            ada.sees("Quick and careful.", "Friendly.", "What a help!")
            ivo.follow("Your shift")
            ivo.sees("5 of 5, one rating")
        scene.inspect(ada, "a rated order")
        scene.inspect(ivo, "a shift")


def test_dispatch_is_set_up_and_settled_by_a_manager(scene):
    """A manager creates a service, adds a helper by address, decides on cash, refunds and waives."""
    cluster = scene.cluster
    manager, helper = Person(cluster, "deskmia", "Mia"), Person(cluster, "deskivo", "Ivo", 5_000)
    requester = Person(cluster, "deskada", "Ada")
    with phone(scene, manager, 30) as mia, phone(scene, helper, 30) as ivo, phone(scene, requester, 30) as ada:
        start_at(mia, "For organizers")
        mia.follow("Organize in your own name")
        mia.navigate("Helpers and orders")
        mia.follow("New service")
        fill(mia, {"Name": "Repairs", "Base fee": "20", "Name of the zone": "Town", "Radius, in kilometres": "2,5"})
        mia.press("Use my location as the centre")
        wait_for(lambda: mia.page.get_by_label("Centre").input_value().startswith("30.0"), "filling in the centre")
        mia.press("Save the service")
        mia.sees("Repairs", "$20, one zone")

        ivo.go(mailed_link(cluster, "deskivo@example.org", "/confirm-email"))
        if ivo.page.get_by_label("Password").count():
            ivo.page.get_by_label("Password").fill(PASSWORD)
        ivo.press("Confirm the address")
        mia.navigate("Helpers")
        mia.follow("Add a helper")
        fill(mia, {"Email address or username": "Ivo <DeskIvo@example.org>"})
        mia.press("Add the helper")
        mia.sees("Invited")
        go_online(ivo)

        def ask():
            start_at(ada, "Helpers")
            fill(ada, {"Where?": "https://www.google.com/maps/@30.0001,8.5,17z"})
            ada.press("Find helpers")
            ada.follow("Repairs")
            ada.press("Ask for a helper")

        def work():
            appears(ivo, "Waiting for an offer")
            ask()
            ivo.press("Accept")
            ivo.press("I have arrived")
            wait_for_heading(ada, "Ivo has arrived")
            fill(ivo, {"Code": ada.page.locator(".secret-code").inner_text()})
            ivo.press("Start the work")
            ivo.press("Stop the work")
            appears(ada, "Please pay the bill")

        work()
        ada.page.locator("[name=source][value=cash]").check()
        ada.press("Pay $20")
        ivo.press("I did not receive it")
        appears(ada, "A manager will decide")
        mia.navigate("Board")
        mia.sees("Cash disputed")
        mia.follow("Ada, with Ivo")
        mia.sees("Only the helper can confirm the cash")
        ivo.press("I have received the cash after all")
        wait_for_heading(mia, "The order is closed")
        mia.expand("Refund")
        fill(mia, {"Amount": "$5", "Reason (optional)": "A scratch"})
        mia.press("Refund it")
        mia.follow("History")
        mia.sees("The cash was not received", "Money was refunded")
        mia.follow("Back to the order")

        ivo.follow("Your shift")
        work()
        ivo.press("I have received the cash")
        ivo.follow("Your shift")
        ivo.navigate("Earnings")
        ivo.press("Repay from my wallet")
        ivo.sees("you owe nothing")
        ivo.navigate("Shift")
        work()
        mia.follow("Back to the board")
        mia.follow("Ada, with Ivo")
        mia.expand("Waive the bill")
        fill(mia, {"Reason": "On the house"})
        mia.press("Waive it")
        appears(ada, "On the house")
        # An offer reaches a helper who is still looking at their last order.
        wait_for_heading(ivo, "The bill was waived")
        ask()
        ivo.follow("See the offer")
        ivo.press("Decline")
        mia.follow("Back to the board")
        mia.navigate("Invoices")
        mia.follow(re.compile(r"^\d{4}$"))
        mia.follow("Credit note")
        mia.sees("-000002", "Refunded $5.00")
        link = mia.page.get_by_role("link", name="Download as PDF").get_attribute("href")
        assert mia.context.request.get(link).body().startswith(b"%PDF"), "the credit note is no PDF"
        for window in (mia, ivo, ada):
            scene.inspect(window, "the end of the manager's journey")


def test_dispatch_explains_a_refused_location_and_searches_again(scene):
    """Without a location, both type theirs. When the helper cancels, the requester sees it and the search goes on."""
    agency = Agency(scene.cluster, "typed", 40)
    requester, helper = Person(scene.cluster, "typedada", "Ada"), agency.helper()
    with (
        scene.visitor(helper, width=PHONE, permissions=[]) as ivo,
        scene.visitor(requester, width=PHONE, script=False) as ada,
    ):
        go_online(ivo)
        appears(ivo, "Your browser does not let this site use your location")
        scene.inspect(ivo, "a refused location")
        ivo.expand("Type my position")
        fill(ivo, {"Position": "40°0'10\"N 8°30'E"})
        ivo.press("Set my position")
        appears(ivo, "The position that you typed is shared")
        start_at(ada, "Helpers")
        fill(ada, {"Where?": "40,0 8,5"})
        ada.press("Find helpers")
        ada.follow("Carry and lift")
        ada.press("Ask for a helper")
        ivo.press("Accept")
        wait_for_heading(ada, "Ivo is expected")
        ada.sees("310 m north of the location")
        ivo.expand("I cannot do this order")
        ivo.press("Cancel the order")
        wait_for_heading(ada, "Ivo is not coming")
        ada.follow("Follow the search")
        ada.press("Cancel the request")
        ada.sees("The request is cancelled")


def test_dispatch_codes_and_posts_are_kept_by_an_admin(scene):
    """An admin creates a promo code, and attaches a quarantined post to an order."""
    agency = Agency(scene.cluster, "posts", 50)
    helper = agency.helper()
    order = agency.order(helper, Person(scene.cluster, "postsada", "Ada"))
    helper.post(f"/v1{order}/cash", {"received": True})
    social_post(scene.cluster, "posts", "Thanks to the nice helper!")
    with scene.visitor(scene.sample.hana, width=PHONE) as admin:
        start_at(admin, "Console")
        admin.navigate("Helpers")
        admin.expand("New code")
        fill(admin, {"Code": "spring", "Organization": agency.id})
        fill(admin, {"Discount": "15 %", "Maximum per order": "5", "Budget": "200"})
        admin.press("Create the code")
        admin.sees("SPRING", "at most $5 per order")
        admin.navigate("Social posts")
        admin.expand("Thanks to the nice helper!")
        admin.fill("Client’s username", "postsada")
        admin.press("Attach it")
        admin.sees("Choose one of this client’s orders.")
        scene.inspect(admin, "dispatch-post-orders")
        admin.press("Attach it")
        admin.follow("Matched posts")
        admin.sees("Thanks to the nice helper!")
    assert len(helper.get(f"/v1{order}/feedback")["items"]) == 1, "the post is not feedback on the order"
