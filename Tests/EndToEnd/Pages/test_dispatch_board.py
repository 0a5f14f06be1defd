"""Journeys that a manager's board, a client's phone and a helper's phone follow together."""

import datetime
import time

from harness import wait_for

from .dispatch import Agency, appears, fill, lose_signal, phone, step
from .sample import Person
from .steps import GOOD, PHONE, enter_card, reach_card_page, wait_for_heading


def on_board(desk, section, *texts):
    """Waits, without touching the page, for a row with all these texts."""
    rows = desk.page.get_by_role("region", name=section).get_by_role("listitem")
    for text in texts:
        rows = rows.filter(has_text=text)
    rows.wait_for()


def offer_to(desk, name):
    desk.page.get_by_role("radio", name=name).check()
    desk.press("Send the offer")


def engage(agency):
    """Returns a helper who has accepted their engagement, and is offline."""
    helper = agency.helper()
    helper.must("POST", "/v1/users/me/invitations/accept", {"kind": "engagement", "id": agency.id})
    return helper


def test_three_screens_agree_from_an_unanswered_booking_to_a_refund(scene):
    """Nobody reloads a page: each screen learns of the others' steps by itself."""
    agency = Agency(scene.cluster, "board", 55, paymentSeconds=0)
    client, helper = Person(scene.cluster, "boardada", "Ada"), engage(agency)
    with phone(scene, client, 55) as ada, phone(scene, helper, 55) as ivo, scene.visitor(agency.manager) as mia:
        mia.go(f"/dispatch/{agency.id}")
        mia.sees("Nothing needs attention")
        ivo.go("/associate")
        with step(1, "nobody takes a booking"):
            start = datetime.datetime.now(datetime.UTC) + datetime.timedelta(minutes=20)
            ada.go(f"/helpers/services/{agency.service}?place=55,8.5&when=later")
            fill(ada, {"Start": start.strftime("%Y-%m-%dT%H:%M"), "Time zone": "UTC"})
            ada.page.locator("[name=contactPhone]").fill("+49 30 901820")
            ada.press("Ask for a helper")
            appears(ada, "Waiting for a helper to become available")
            on_board(mia, "Needs attention", "Ada", "No helper yet")
            ivo.sees("You are offline")
            scene.inspect(mia, "a board that needs attention")
        with step(2, "the manager offers it to a helper who is offline"):
            mia.follow("Ada")
            offer_to(mia, "Ivo")
            on_board(mia, "In progress", "Ivo has not answered yet")
            appears(ada, "are waiting for their answer")
            wait_for_heading(ivo, "A manager asks you")
            scene.inspect(ivo, "a manager's offer")
        with step(3, "the helper accepts, and gets the contact number"):
            ivo.press("Accept")
            appears(ivo, "+4930901820")
            wait_for_heading(ada, "Ivo is expected")
            on_board(mia, "In progress", "Ada, with Ivo", "Expected")
            on_board(mia, "Helpers on duty", "Ivo", "On an order")
            order = "/v1/orders/" + ada.page.url.rsplit("/", 1)[1]
        with step(4, "the helper arrives"):
            appears(ada, "Ivo is at the location")
            ivo.press("I have arrived")
            wait_for_heading(ivo, "Ask Ada for the code")
            wait_for_heading(ada, "Ivo has arrived")
            on_board(mia, "In progress", "Arrived")
        with step(5, "the work starts"):
            fill(ivo, {"Code": ada.page.locator(".secret-code").inner_text()})
            ivo.press("Start the work")
            wait_for_heading(ivo, "You are at work")
            wait_for_heading(ada, "Ivo is at work")
            on_board(mia, "In progress", "At work")
        with step(6, "the helper stops without a signal"):
            ivo.page.wait_for_load_state()
            lose_signal(ivo)
            ivo.page.get_by_role("button", name="Stop the work").click()
            ivo.page.locator("[data-pending-step]").wait_for()
            assert client.get(order)["status"] == "started", "the step was sent without a signal"
            ivo.sees("You are at work")
            ada.sees("Ivo is at work")
            on_board(mia, "In progress", "At work")
        with step(7, "the signal returns, and the bill becomes overdue"):
            ivo.context.set_offline(False)
            wait_for(lambda: client.get(order)["releasedAt"], "the helper's release")
            appears(ivo, "Ada has not paid yet")
            appears(ada, "Please pay the bill")
            on_board(mia, "Needs attention", "$25.92", "Payment overdue")
            ada.sees("To pay $25.92")
            ivo.sees("To pay $25.92", "You earn $20.40")
            assert ivo.page.locator("[href^='tel:']").count() == 0, "the number outlasts the work"
        with step(8, "the client pays late, by card"):
            ada.page.locator("[name=source][value=card]").check()
            reach_card_page(ada, "^Pay")
            enter_card(ada, GOOD)
            for window in (ada, ivo):
                appears(window, "$25.92 was paid by card")
            assert "in cash" not in ivo.page.locator("main").inner_text(), "the helper is still asked for cash"
            on_board(mia, "Recently finished", "$25.92", "Paid")
            mia.sees("Nothing needs attention")
        with step(9, "the manager refunds a quarter"):
            mia.follow("Ada")
            mia.expand("Refund")
            fill(mia, {"Amount": "6.48"})
            mia.press("Refund it")
            for window in (mia, ada, ivo):
                appears(window, "A refund of $6.48 was granted")
            for window in (mia, ivo):
                window.sees("$15.30")
            mia.follow("Back to the board")
            on_board(mia, "Recently finished", "$19.44", "Partly refunded")
        events = [entry["event"] for entry in client.get(order + "/history")["items"]]
        assert events.count("stopped") == 1, events


def test_a_manager_serves_a_caller_and_pauses_the_service(scene):
    agency = Agency(scene.cluster, "caller", 57)
    with phone(scene, engage(agency), 57) as ivo, scene.visitor(agency.manager) as mia:
        ivo.go("/associate")
        mia.go(f"/dispatch/{agency.id}")
        mia.follow("Request for a caller")
        fill(mia, {"Caller’s name": "Edna", "Phone number (optional)": "+49 30 901820", "Location": "57, 8.5"})
        mia.press("Enter the request")
        offer_to(mia, "Ivo")
        mia.press("Pause")
        on_board(mia, "Services", "Paused")
        ivo.press("Accept")
        wait_for_heading(ivo, "Go to Edna")
        appears(ivo, "You are at the location")
        ivo.press("I have arrived")
        on_board(mia, "Needs attention", "Edna, with Ivo", "Ready to start")
        mia.follow("Edna")
        mia.press("Start the work")
        ivo.press("Stop the work")
        ivo.press("I have received the cash")
        appears(mia, "$25.92 was paid in cash")
        mia.page.locator("main a[href^='/invoices/']").first.click()
        appears(mia, "Edna")


def test_a_manager_bills_a_visit_that_was_started_without_a_signal(scene):
    agency = Agency(scene.cluster, "basement", 59, minuteFee=50, minimumMinutes=0, taxBasisPoints=2_000)
    client, helper = Person(scene.cluster, "basementada", "Ada"), engage(agency)
    order = agency.order(helper, client, ["arrive"])
    # The shortest visit that costs more than one whose start and stop come together.
    second_minute = time.monotonic() + 61
    with phone(scene, helper, 59) as ivo, scene.visitor(agency.manager, width=PHONE) as mia:
        with step(1, "the start waits for a signal until the work is done"):
            ivo.go(order)
            fill(ivo, {"Code": client.get("/v1" + order)["code"]})
            lose_signal(ivo)
            ivo.page.get_by_role("button", name="Start the work").click()
            appears(ivo, "ask your manager to bill the real length")
            scene.inspect(ivo, "a start without a signal")
            mia.go(order)
            mia.expand("Finish the order")
            scene.inspect(mia, "an order that a manager can finish")
            ivo.page.wait_for_timeout(max(0, second_minute - time.monotonic()) * 1_000)
            ivo.context.set_offline(False)
            wait_for_heading(ivo, "You are at work")
            ivo.press("Stop the work")
            ivo.sees("To pay $0.60")
        with step(2, "the manager bills the time since the arrival"):
            appears(mia, "Ada has not paid yet")
            mia.expand("Correct the bill")
            fill(mia, {"Minutes to bill": "2", "Reason for the bill": "No signal in the house"})
            scene.inspect(mia, "a bill that a manager raises")
            mia.press("Send the bill")
            appears(ivo, "2 min of help")
    with phone(scene, client, 59) as ada, step(3, "the client sees who has corrected it"):
        ada.go(order)
        ada.sees("To pay $1.20", "Mia corrected this bill", "No signal in the house")
        scene.inspect(ada, "a raised bill")


def test_an_unanswered_door_stays_on_the_board_until_a_manager_has_seen_it(scene):
    agency = Agency(scene.cluster, "door", 58, minuteFee=0, cancelFee=0, noShowSeconds=0)
    helper = engage(agency)
    order = agency.order(helper, agency.manager, ["arrive"], callerName="Edna", contactPhone="+4930901820")
    with phone(scene, helper, 58) as ivo, scene.visitor(agency.manager, width=PHONE) as mia:
        mia.go(f"/dispatch/{agency.id}")
        ivo.go(order)
        appears(ivo, "You are at the location")
        ivo.expand("Nobody is there")
        ivo.press("Report a no-show")
        on_board(mia, "Needs attention", "Edna, with Ivo", "Nobody answered")
        scene.inspect(mia, "a board with an unanswered door")
        mia.follow("Edna")
        mia.sees("Nobody was at the location", "Call +4930901820")
        scene.inspect(mia, "an unanswered door")
        mia.follow("Back to the board")
        on_board(mia, "Needs attention", "Nobody answered")
        mia.follow("Edna")
        mia.press("Mark as seen")
        mia.sees("Nothing needs attention")
        mia.follow("Cancelled")
        mia.sees("Edna, with Ivo", "Nobody was there")
