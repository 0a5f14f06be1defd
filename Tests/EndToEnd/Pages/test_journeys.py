"""User journeys through the pages. The first line of each journey states its expected result."""
import re
import threading
import time

import pytest
from harness import PASSWORD, wait_for

from .sample import HOSTILE, Person


def test_tickets_are_bought_shown_and_scanned(scene):
    """Two places are bought once, however often the button is pressed; their codes open the door once."""
    s = scene.sample
    guest = Person(scene.cluster, "guest", "Guest", 10_000)
    with scene.visitor() as visitor:
        page = visitor.page
        visitor.go(f"/events/{s.table}")
        page.get_by_label(re.compile("Place at the table")).select_option("2")
        visitor.press("Sign in instead")
        # Signing in comes between, and loses nothing.
        page.get_by_label("Username").fill(guest.username)
        page.get_by_label("Password").fill(PASSWORD)
        visitor.press("Sign in")
        chosen = page.get_by_label(re.compile("Place at the table")).input_value()
        assert chosen == "2", f"after signing in, {chosen} places are chosen"
        page.locator("main").get_by_role("button", name="Hold these tickets").dblclick()
        page.wait_for_url("**/reservations/*")
        visitor.sees("Two tickets are held for you", "$70.00")
        held = page.url
        page.locator("main").get_by_role("button", name="Pay $70").dblclick()
        page.get_by_role("heading", name="You have two tickets").wait_for()
        page.reload()
        visitor.sees("You have two tickets")
        page.go_back()
        page.go_forward()
        page.goto(held)
        visitor.sees("You have two tickets")
        assert guest.wallet() == 3_000, f"{guest.wallet()} cents are left of 10,000 after places for 7,000"
        own = guest.get("/v1/users/me/tickets")["items"]
        assert len(own) == 2, f"{len(own)} tickets instead of 2"
        visitor.follow("All your tickets")
        assert page.locator(".pass svg[role=img]").count() == 2, "the page does not show two codes"
        codes = page.locator(".pass code").all_text_contents()
    with scene.visitor(s.gil, width=390) as staff:
        page = staff.page
        staff.go(f"/events/{s.table}/door")
        for verdict, code in [("Come in", codes[0]), ("Already in", codes[0]), ("Come in", codes[1]), ("No ticket", "rubbish")]:
            page.get_by_label("Ticket code").fill(code)
            page.keyboard.press("Enter")
            page.get_by_role("heading", name=verdict).wait_for()
            page.get_by_role("link", name="Next").click()


def test_the_door_works_without_a_script(scene):
    """Without JavaScript a code that is typed gets the same answers."""
    s = scene.sample
    code = s.ada.get("/v1/users/me/tickets")["items"][0]["code"]
    with scene.visitor(s.gil, width=390, script=False) as staff:
        staff.go(f"/events/{s.table}/door")
        for verdict in ("Come in", "Already in"):
            staff.page.get_by_label("Ticket code").fill(code)
            staff.page.get_by_role("button", name="Check").click()
            staff.page.get_by_role("heading", name=verdict).wait_for()
            staff.page.get_by_role("link", name="Next").click()


@pytest.mark.outage
def test_the_door_works_without_a_connection(scene):
    """A phone that knows the list lets guests in once while it is offline, refuses forged codes, and tells the server later."""
    s = scene.sample
    tickets = [ticket for ticket in s.cleo.get("/v1/users/me/tickets")["items"] if ticket["eventId"] == s.table]
    good, other = tickets[0]["code"], tickets[1]["code"]
    forged = other[:-8] + ("A" * 8 if not other.endswith("A" * 8) else "B" * 8)
    with scene.visitor(s.gil, width=390) as staff:
        page = staff.page
        staff.go(f"/events/{s.table}/door")
        page.get_by_text(re.compile(r"of \d+ are in")).wait_for()
        is_cached = "async () => !!(navigator.serviceWorker.controller && await caches.match(location.href))"
        wait_for(lambda: page.evaluate(is_cached), "the service worker has the page")
        staff.context.set_offline(True)
        for verdict, code in [("Come in", good), ("Already in", good), ("No ticket", forged)]:
            page.get_by_label("Ticket code").fill(code)
            page.keyboard.press("Enter")
            page.get_by_role("heading", name=verdict).wait_for()
            page.get_by_role("link", name="Next").click()
        page.get_by_text("No connection. Keep scanning.").wait_for()
        page.reload()
        page.get_by_label("Ticket code").wait_for()
        staff.context.set_offline(False)
        ticket = f"/v1/tickets/{tickets[0]['id']}"
        wait_for(lambda: s.cleo.get(ticket)["status"] == "used", "the upload of a scan", 30)


def test_the_camera_reads_codes(scene):
    """Where a browser can read codes, a ticket in front of the camera is scanned by itself."""
    s = scene.sample
    tickets = [ticket for ticket in s.bo.get("/v1/users/me/tickets")["items"] if ticket["eventId"] == s.table]
    with scene.visitor(s.gil, width=390, permissions=["camera"]) as staff:
        # Chromium on Linux has no detector: this one sees the ticket in every picture, as one on a phone would.
        staff.page.add_init_script(
            "globalThis.BarcodeDetector = class { async detect(video) {"
            f" return video.videoWidth ? [{{ rawValue: '{tickets[0]['code']}' }}] : []; }} }};"
        )
        staff.go(f"/events/{s.table}/door")
        staff.page.get_by_role("button", name="Use the camera").click()
        staff.page.get_by_role("heading", name="Come in").wait_for()


def test_sold_out_places_can_be_waited_for(scene):
    """Who waits for a sold-out type is offered the place that comes back, and can leave the list."""
    s = scene.sample
    with scene.visitor(s.ada) as visitor:
        visitor.go(f"/events/{s.table}")
        visitor.sees("Sold out. More tickets may become available.")
        visitor.follow("Join the waitlist")
        visitor.press("Join the waitlist")
        visitor.sees("You are on the waitlist")
        visitor.press("Leave the waitlist")
        assert visitor.page.url.endswith(f"/events/{s.table}"), f"leaving the list leads to {visitor.page.url}"


def test_a_free_place_needs_no_payment(scene):
    """Registering for a free event gives a ticket at once, and once."""
    s = scene.sample
    before = len(s.ada.get("/v1/users/me/tickets")["items"])
    with scene.visitor(s.ada) as visitor:
        visitor.go(f"/events/{s.walk}")
        visitor.press("Register")
        visitor.sees("You have one ticket")
        visitor.page.go_back()
        visitor.page.get_by_role("button", name="Register").click()
        visitor.page.wait_for_url("**/reservations/*")
        after = len(s.ada.get("/v1/users/me/tickets")["items"])
        assert after == before + 1, f"{after - before} tickets were issued; the back button must not register twice"


def test_a_hold_that_is_over_says_so(scene):
    """After its time a hold costs nothing, and the same places can be held again."""
    s = scene.sample
    held = s.ada.hold(s.table, {s.place: 2}, seconds=1)["id"]
    time.sleep(1.2)
    with scene.visitor(s.ada) as visitor:
        visitor.go(f"/reservations/{held}")
        visitor.sees("Your tickets are no longer held", "You have not been charged")
        visitor.follow("Hold them again")
        chosen = visitor.page.get_by_label(re.compile("Place at the table")).input_value()
        assert chosen == "2", f"{chosen} places are chosen instead of 2"


def test_a_code_makes_tickets_cheaper(scene):
    """A promo code counts; a wrong one is named beside its field, and the choice is kept."""
    s = scene.sample
    with scene.visitor(Person(scene.cluster, "thrifty", "Thea")) as visitor:
        visitor.go(f"/events/{s.table}")
        visitor.page.get_by_label(re.compile("Place at the table")).select_option("1")
        visitor.page.get_by_text("I have a promo code").click()
        visitor.page.get_by_label("Code", exact=True).fill("WINTER")
        visitor.press("Hold these tickets")
        visitor.sees("This code is not valid for these tickets.")
        kept = visitor.page.get_by_label(re.compile("Place at the table")).input_value()
        assert kept == "1" and visitor.page.get_by_label("Code", exact=True).input_value() == "WINTER", "the selection was lost"
        visitor.page.get_by_label("Code", exact=True).fill("spring")
        visitor.press("Hold these tickets")
        visitor.sees("$17.50")
        visitor.press("Release the tickets")
        visitor.sees("The tickets were released")


def test_a_ticket_is_passed_on_and_another_given_back(scene):
    """A ticket that is passed on has a new holder, and one that is given back returns its price."""
    s = scene.sample
    friend = Person(scene.cluster, "friend", "Friend")
    giver = Person(scene.cluster, "giver", "Giver", 10_000)
    giver.buy(s.table, {s.place: 2})
    with scene.visitor(giver) as visitor:
        visitor.go("/me/tickets")
        visitor.follow("Transfer ticket")
        visitor.page.get_by_label("Recipient").fill("@nobody-of-this-name")
        visitor.press("Transfer ticket")
        visitor.sees("There is no user named")
        visitor.page.get_by_label("Recipient").fill("@" + friend.username)
        visitor.press("Transfer ticket")
        visitor.sees("The ticket has been transferred")
        visitor.follow("Your tickets")
        visitor.follow("Return ticket")
        visitor.sees("You will be refunded $35.00")
        visitor.press("Return ticket")
        visitor.sees("The ticket has been returned")
    assert len(friend.get("/v1/users/me/tickets")["items"]) == 1, "the friend has no ticket"
    assert giver.wallet() == 6_500, f"{giver.wallet()} cents instead of 6,500 after a refund"


def test_an_organizer_makes_an_event(scene):
    """A form with errors keeps what was typed; the event and its ticket type are made once, and can be changed."""
    s = scene.sample
    with scene.visitor(s.fay) as visitor:
        page = visitor.page
        visitor.go("/organize/new")
        page.get_by_label("Name").fill("Harvest supper")
        page.get_by_label("Description").fill("Soup & bread.\n\nBring a bowl.")
        page.get_by_label("Begins").fill("2031-09-20T18:00")
        page.get_by_label("Ends").fill("2031-09-20T17:00")
        page.get_by_label("Time zone").fill("Europe/Berlin")
        page.get_by_label("Goal").fill("lots")
        visitor.press("Create")
        visitor.sees("The end must be after the start.", "Two things to change")
        assert page.get_by_label("Description").input_value() == "Soup & bread.\n\nBring a bowl.", "the text was lost"
        assert page.get_by_label("Goal").input_value() == "lots", "the amount was lost"
        page.get_by_label("Ends").fill("2031-09-20T22:00")
        page.get_by_label("Goal").fill("1,500")
        visitor.press("Create")
        visitor.follow("Add a ticket type")
        page.get_by_label("Name").fill("Seat")
        page.get_by_label("Price in USD").fill("12.50")
        page.get_by_label("Quantity").fill("40")
        visitor.press("Add")
        visitor.sees("Seat", "$12.50")
        event = page.url.split("/")[-2]
        found = scene.client.must("GET", f"/v1/events/{event}")
        assert found["startsAt"] == "2031-09-20T16:00:00.000Z", f"the event begins at {found['startsAt']}"
        assert found["goal"]["amount"] == 150_000, f"the goal is {found['goal']}"
        visitor.go(f"/events/{event}")
        visitor.sees("Harvest supper", "Saturday 20 September 2031, 6 pm to 10 pm", "Berlin time", "Seat, $12.50")


@pytest.mark.outage
def test_the_dashboard_goes_on_by_itself(scene):
    """A gift appears within seconds; when the connection is lost the page says how old it is, and goes on at another node."""
    s = scene.sample
    with scene.visitor(s.fay) as visitor:
        visitor.go(f"/organize/{s.garden}")
        before, count = scene.raised(s.garden)
        s.bo.give(s.garden, 12_345)
        shown = f"${(before + 12_345) / 100:,.2f}".removesuffix(".00")
        visitor.page.get_by_text(shown).first.wait_for(timeout=10_000)
        serving = scene.cluster[scene.cluster.balancer.order[0]]
        serving.kill()
        visitor.page.locator("[data-lost]").wait_for(timeout=10_000)
        visitor.sees("These figures are from")
        s.bo.give(s.garden, 5)
        shown = f"${(before + 12_350) / 100:,.2f}".removesuffix(".00")
        visitor.page.get_by_text(shown).first.wait_for(timeout=30_000)
        visitor.page.locator("[data-lost]").wait_for(state="hidden", timeout=10_000)
        scene.revive(serving)


def test_an_organizer_refunds_and_asks_for_money(scene):
    """A gift and a ticket are refunded once, and a payout waits for approval."""
    s = scene.sample
    with scene.visitor(s.fay) as visitor:
        page = visitor.page
        visitor.go(f"/organize/{s.roofs}/gifts")
        raised, _ = scene.raised(s.roofs)
        visitor.activate(page.locator(".records summary").first)
        visitor.follow("Refund")
        page.get_by_label("Amount").fill("10")
        page.get_by_label("Reason").fill("Typed 30 instead of 20")
        page.get_by_role("button", name="Refund the gift").dblclick()
        page.wait_for_url("**/money")
        visitor.sees("Typed 30 instead of 20", "Refunded to the wallet")
        now, _ = scene.raised(s.roofs)
        assert raised - now == 1_000, f"{raised - now} cents were refunded instead of 1,000"
        page.get_by_label("Amount").fill("20")
        page.get_by_label("To this bank account").fill("DE02120300000000202051")
        page.get_by_role("button", name="Request the payout").dblclick()
        page.get_by_text("Awaiting approval").wait_for()
        payouts = s.fay.get(f"/v1/events/{s.roofs}/payouts")["items"]
        assert len(payouts) == 1, f"{len(payouts)} payouts were requested"
        visitor.expand("Cancel the payout")
        visitor.press("Cancel the payout")
        visitor.sees("Request cancelled")


@pytest.mark.outage
def test_operators_see_the_cluster(scene):
    """The console follows a node that is killed and comes back, and checks the money; others may not see it."""
    s = scene.sample
    with scene.visitor(s.ada) as visitor:
        assert visitor.go("/console").status == 403, "an unauthorized user can open the console"
    with scene.visitor(s.hana) as visitor:
        visitor.go("/console/cluster")
        visitor.sees("The cluster is healthy")
        victim = scene.cluster[scene.cluster.balancer.order[-1]]
        victim.kill()
        visitor.page.get_by_text(f"Node {victim.id} is down, users are served").wait_for(timeout=20_000)
        scene.revive(victim)
        visitor.page.get_by_text("The cluster is healthy").wait_for(timeout=30_000)
        visitor.choose_action("Verify the ledger")
        visitor.sees("The ledger balances")


def test_live_updates_keep_the_partition_table_open(scene):
    """On a phone, the console's table stays open, scrolled and focused while its content is replaced."""
    with scene.visitor(scene.sample.hana, width=390) as visitor:
        visitor.go("/console/cluster")
        visitor.page.get_by_text("Show all partitions as a table").click()
        table = visitor.page.get_by_role("region", name="Partitions", include_hidden=True)
        table.evaluate("table => { table.focus(); table.scrollLeft = 40; table.dataset.old = ''; }")
        visitor.page.locator("[data-old]").wait_for(state="detached")
        state = table.evaluate("table => [table.parentElement.open, table.scrollLeft, table === document.activeElement]")
        assert state == [True, 40, True], f"after an update, the table's open state, offset and focus are {state}"


def test_odd_texts_show_as_text(scene):
    """What users write is never markup, wherever it appears."""
    s = scene.sample
    places = [
        (None, f"/events/{s.hostile}"), (None, f"/causes/{s.hostile}"), (s.eve, "/me/tickets"), (s.eve, "/me"),
        (s.fay, f"/organize/{s.hostile}"), (s.fay, f"/organize/{s.hostile}/gifts"), (s.fay, f"/organize/{s.hostile}/edit"),
        (s.fay, "/organize"), (s.eve, "/me/recurring"),
    ]
    start = HOSTILE[:40]
    for person, path in places:
        with scene.visitor(person) as visitor:
            visitor.go(path)
            page = visitor.page
            texts = page.locator("main").inner_text() + "".join(
                field.input_value() for field in page.locator("main input:not([type=hidden]), main textarea").all()
            )
            assert start in texts, f"{path} does not show {start}"
            assert page.title() != "broken", f"{path} executed a user-supplied script"
            assert page.locator("main script:not([src])").count() == 0, f"{path} contains a user-supplied script"
            assert "{{name}}" in texts or path == "/me", f"{path} expanded template syntax in user input"


def test_a_gift_with_the_keyboard_alone(scene):
    """Signing in and giving need no mouse, and the focus can always be seen."""
    s = scene.sample
    donor = Person(scene.cluster, "keys", "Kay", 50_000)
    raised, count = scene.raised(s.roofs)
    with scene.visitor() as visitor:
        page = visitor.page

        def reach(what, limit=60):
            """Presses Tab until something has the focus."""
            for _ in range(limit):
                page.keyboard.press("Tab")
                focused = page.evaluate(
                    "() => { const e = document.activeElement; const s = getComputedStyle(e);"
                    " return [`${e.name || ''} ${e.value ?? ''} ${e.textContent.trim().slice(0, 60)}`,"
                    " s.outlineStyle !== 'none' || !!e.closest('label')]; }"
                )
                if what in focused[0]:
                    assert focused[1], f"{what} has no visible focus indicator"
                    return
            raise AssertionError(f"{what} cannot be reached with the Tab key")

        visitor.go(f"/causes/{s.roofs}")
        reach("amount")
        page.keyboard.press("ArrowDown")
        reach("Sign in instead")
        page.keyboard.press("Enter")
        page.wait_for_url("**/sign-in*")
        reach("username")
        page.keyboard.type(donor.username)
        reach("password")
        page.keyboard.type(PASSWORD)
        page.keyboard.press("Enter")
        page.wait_for_url("**/causes/*")
        reach("source wallet") if page.locator("[name=source]").count() > 1 else None
        page.keyboard.press("Space")
        reach("Give")
        page.keyboard.press("Enter")
        page.wait_for_url("**/me/gifts/*")
    now, gifts = scene.raised(s.roofs)
    assert gifts == count + 1, f"{gifts - count} gifts were made instead of one"
    assert now - raised == 50_000 - donor.wallet(), "the gift differs from the amount debited from the wallet"


def test_a_gift_without_a_script(scene):
    """Without JavaScript one can give an amount of one's own, and a wrong amount is kept and named."""
    s = scene.sample
    with scene.visitor(s.ada, script=False) as visitor:
        page = visitor.page
        before, _ = scene.raised(s.garden)
        visitor.go(f"/causes/{s.garden}")
        page.locator("[name=amount][value=own]").check()
        page.get_by_label("Other amount").fill("a little")
        page.locator("[name=source][value=wallet]").check()
        page.locator("main form").get_by_role("button", name=re.compile("^Give")).first.click()
        assert page.get_by_label("Other amount").input_value() == "a little", "the input was lost"
        assert page.locator("[aria-invalid=true]").count() > 0, "no field is marked as invalid"
        page.get_by_label("Other amount").fill("7.25")
        page.locator("main form").get_by_role("button", name=re.compile("^Give")).first.click()
        page.wait_for_url("**/me/gifts/*")
        visitor.sees("$7.25")
        page.reload()
        after, _ = scene.raised(s.garden)
        assert after - before == 725, f"{after - before} cents arrived instead of 725"


def test_a_monthly_gift_is_begun_paused_and_ended(scene):
    """A double click begins one monthly gift, which its donor can pause, continue and end."""
    s = scene.sample
    donor = Person(scene.cluster, "mona", "Mona", 50_000)
    with scene.visitor(donor) as visitor:
        page = visitor.page
        visitor.go(f"/causes/{s.garden}")
        page.get_by_label("Every month").check()
        page.locator("[name=source][value=wallet]").check()
        page.locator("main form").get_by_role("button", name="Give $40 every month").dblclick()
        page.wait_for_url("**/me/gifts/*")
        visitor.sees("You give every month, next on")
        assert len(donor.get("/v1/users/me/recurring-gifts")["items"]) == 1, "there is not exactly one recurring gift"
        assert donor.wallet() == 46_000, f"{donor.wallet()} cents are left of 50,000 after a gift of 4,000"
        visitor.follow("Your recurring gifts")
        visitor.press("Pause")
        visitor.sees("You paused it")
        visitor.press("Resume")
        visitor.sees("Next on")
        visitor.follow("End")
        visitor.press("End recurring gift")
        visitor.sees("Your recurring gift has ended", "You have no recurring gifts")


@pytest.mark.outage
def test_a_gift_while_its_leader_dies(scene):
    """When the leader of the donor's partition is killed at any moment around the click, there is one gift, and the page says so."""
    s = scene.sample
    donor = Person(scene.cluster, "lucky", "Lucky", 100_000)
    for number, delay in enumerate((0, 0.004, 0.02)):
        before, count = scene.raised(s.well)
        leader = scene.cluster.leader_of(donor.id)
        # The browser talks to another node: what happens if its own one dies is the next journey.
        scene.cluster.balancer.order = [node for node in scene.cluster.balancer.order if node != leader.id] + [leader.id]
        with scene.visitor(donor) as visitor:
            page = visitor.page
            visitor.go(f"/causes/{s.well}")
            page.locator("[name=amount][value=own]").check()
            page.get_by_label("Other amount").fill(str(10 + number))
            page.locator("[name=source][value=wallet]").check()

            def kill(route):
                if delay == 0:
                    leader.kill()
                else:
                    threading.Timer(delay, leader.kill).start()
                route.continue_()

            page.route(lambda address: address.endswith(f"/causes/{s.well}?send"), kill)
            page.locator("main form").get_by_role("button", name=re.compile("^Give")).first.click()
            page.wait_for_url("**/me/gifts/*", timeout=40_000)
            visitor.sees(f"${10 + number}")
        now, gifts = scene.raised(s.well)
        scene.revive(leader)
        assert (now - before, gifts - count) == (1_000 + 100 * number, 1), f"{gifts - count} gifts of {now - before} cents"


@pytest.mark.outage
def test_a_gift_while_the_node_of_the_browser_dies(scene):
    """Who gets no answer and sends the form again, through another node, has given once."""
    s = scene.sample
    donor = Person(scene.cluster, "patient", "Pat", 100_000)
    with scene.visitor(donor) as visitor:
        page = visitor.page
        before, count = scene.raised(s.well)
        visitor.go(f"/causes/{s.well}")
        page.locator("[name=amount][value=own]").check()
        page.get_by_label("Other amount").fill("33")
        page.locator("[name=source][value=wallet]").check()
        serving = scene.cluster[scene.cluster.balancer.order[0]]

        def die(route):
            threading.Timer(0.02, serving.kill).start()
            route.continue_()

        page.route(lambda address: address.endswith(f"/causes/{s.well}?send"), die, times=1)
        button = page.locator("main form").get_by_role("button", name=re.compile("^Give")).first
        button.click(no_wait_after=True)
        page.wait_for_timeout(3_000)
        for _ in range(10):
            if "/me/gifts/" in page.url:
                break
            if page.url.startswith("chrome-error"):
                page.go_back()
            # While the outcome is unknown, the page offers to send the same form again.
            again = button.or_(page.get_by_role("button", name="Check again"))
            if again.count():
                again.click()
            page.wait_for_timeout(1_000)
        assert "/me/gifts/" in page.url, f"the gift did not complete: {page.url}: {visitor.text()[:600]}"
        scene.revive(serving)
        now, gifts = scene.raised(s.well)
        assert (now - before, gifts - count) == (3_300, 1), f"{gifts - count} gifts of {now - before} cents"
