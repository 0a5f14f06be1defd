"""The scripts of dispatch on a phone: steps without a signal, and the sharing of positions."""

import datetime
import urllib.parse

from .dispatch import Agency, appears, fill, lose_signal, phone
from .sample import Person
from .steps import wait_for_heading

WAITING = "Waiting for a connection"


def new_order(scene, key, latitude, steps):
    """Returns the page of an order, its helper, who is 400 m away, and its requester."""
    agency = Agency(scene.cluster, key, latitude)
    helper, requester = agency.helper(), Person(scene.cluster, key + "ada", "Ada")
    return agency.order(helper, requester, steps), helper, requester


def posts_to(visitor, path):
    """Returns a list that collects the fields of the forms that the browser tries to send to a path."""
    sent = []

    def collect(request):
        if request.method == "POST" and urllib.parse.urlsplit(request.url).path == path:
            sent.append(dict(urllib.parse.parse_qsl(request.post_data)))

    visitor.context.on("request", collect)
    return sent


def test_field_a_step_without_a_signal_is_sent_later_with_its_key(scene):
    """The page stays, and the step outlives its tab. The phone's clock is years off."""
    order, helper, _ = new_order(scene, "signal", 61, ["arrive", "start"])
    tap = datetime.datetime(2020, 1, 1, tzinfo=datetime.UTC)
    with phone(scene, helper, 61) as ivo:
        ivo.context.clock.set_fixed_time(tap)
        ivo.go(order)
        sent = posts_to(ivo, order)
        lose_signal(ivo)
        ivo.press("Stop the work")
        ivo.sees("You are at work", WAITING)
        assert ivo.page.get_by_role("button", name="Stop the work").is_disabled(), "the step can be taken twice"
        scene.inspect(ivo, "a step without a signal")
        ivo.page.goto("about:blank")
        assert helper.get("/v1" + order)["status"] == "started", "the step was sent without a signal"
        ivo.context.clock.set_fixed_time(tap + datetime.timedelta(minutes=20))
        ivo.context.set_offline(False)
        ivo.go("/associate")
        wait_for_heading(ivo, "1 h of help")
        assert len({form["attempt"] for form in sent}) == 1, f"the key changed: {sent}"
        assert (sent[0]["waitedSeconds"], sent[-1]["waitedSeconds"]) == ("0", "1200"), f"wrong delays: {sent}"
        assert ivo.page.evaluate("localStorage.length") == 0, "the step is still stored"


def test_field_an_arrival_follows_a_new_position_and_a_wrong_code_counts_once(scene):
    """The helper reaches the place without a signal. Later, the response to a step is lost."""
    order, helper, requester = new_order(scene, "cellar", 62, [])
    with phone(scene, helper, 62.01) as ivo:
        ivo.go(order)
        appears(ivo, "1.1 km")
        lose_signal(ivo)
        ivo.context.set_geolocation({"latitude": 62, "longitude": 8.5, "accuracy": 8})
        ivo.press("I have arrived")
        ivo.sees(WAITING)
        ivo.context.set_offline(False)
        wait_for_heading(ivo, "Ask Ada for the code")

        sent = posts_to(ivo, order)
        fill(ivo, {"Code": "x"})
        ivo.press("Start the work")
        appears(ivo, "This code is incorrect")
        scene.inspect(ivo, "a wrong code")
        assert len(sent) == 1, f"a wrong code was sent {len(sent)} times"

        def lose_response(route):
            route.fetch()
            route.abort()

        ivo.page.route(lambda url: url.endswith("?step"), lose_response, times=1)
        fill(ivo, {"Code": requester.get("/v1" + order)["code"]})
        ivo.press("Start the work")
        wait_for_heading(ivo, "You are at work")
        assert len(sent) == 3 and sent[1]["attempt"] == sent[2]["attempt"], f"the step was not repeated: {sent}"


def test_field_a_step_that_comes_too_late_is_explained(scene):
    """The requester cancels while the helper has no signal."""
    order, helper, requester = new_order(scene, "late", 63, [])
    with phone(scene, helper, 63) as ivo:
        ivo.go(order)
        lose_signal(ivo)
        ivo.press("I have arrived")
        requester.post(f"/v1/dispatch/requests/{requester.get('/v1' + order)['requestId']}/cancel", {})
        ivo.context.set_offline(False)
        wait_for_heading(ivo, "The order is cancelled")
        ivo.sees("nothing was done")


def test_field_a_requester_turns_sharing_off_and_on_without_a_share_sheet(scene):
    """The choice outlives the page."""
    order, _, requester = new_order(scene, "sharing", 64, [])
    with phone(scene, requester, 64) as ada:
        ada.context.add_init_script("navigator.share = async () => { window.hasShared = true; }")
        ada.go(order)
        appears(ada, "only while you are at the location")
        ada.press("Stop sharing my position")
        sent = posts_to(ada, "/me/position")
        ada.go(order)
        appears(ada, "Sharing is off")
        scene.inspect(ada, "sharing turned off")
        assert not sent, "a position was sent while sharing was off"
        ada.press("Show the helper where I am")
        appears(ada, "only while you are at the location")
        assert sent and not ada.page.evaluate("window.hasShared"), "the button opened the share sheet"
