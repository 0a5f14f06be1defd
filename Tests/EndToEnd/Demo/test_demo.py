"""Runs the demo's samples and its simulated helper against the trial's cluster, and opens the link that it prints."""

import importlib
import json
import types

import pytest
from harness import ROOT, wait_for
from Pages.steps import wait_for_heading


@pytest.fixture(scope="session")
def demo(cluster):
    with pytest.MonkeyPatch.context() as patch:
        patch.syspath_prepend(ROOT / "cluster/demo")
        script = importlib.import_module("demo")
        patch.setattr(script, "PORTS", {node.id: int(node.address.rsplit(":", 1)[1]) for node in cluster})
        patch.setattr(script, "administrator", lambda: None)
        data = json.loads((script.PLACE / "samples.json").read_text())
        # A client and two helpers. The others would only cost password hashes.
        crowd = script.Crowd(script.Scene(data | {"donors": data["donors"][:3]}))
        cast, samples = script.cast(crowd), importlib.import_module("sample_dispatch")
        cluster.operator.ask("POST", f"/v1/organizations/{cast.organization}/approve").expect()
        links = samples.create(cast)
        assert samples.create(cast) == links, "a second start has other links"
        helper = script.SimulatedHelper(cast)
        crowd.spawn(helper.run, crowd.is_over)
        yield types.SimpleNamespace(cast=cast, samples=samples, links=links, helper=helper.user)
        crowd.end()
        assert crowd.trouble is None


def await_shift(helper, is_online):
    wait_for(lambda: helper.get("/v1/associates/me")["online"] == is_online, "the simulated helper's shift changes")


def test_one_window_shows_a_whole_order(demo, browser):
    await_shift(demo.helper, True)
    visitor, client = browser.visitor(), demo.cast.organizer
    visitor.go(demo.links["ask for help"])
    visitor.field("Username").fill(client.username)
    visitor.field("Password").fill(client.password)
    visitor.press("Sign in")
    visitor.sees("min away")
    visitor.follow("Carry and lift")
    visitor.press("Ask for a helper")
    wait_for_heading(visitor, "is expected")
    for text in ("m south of the location", "is at the location"):
        visitor.page.locator("main").get_by_text(text).locator("visible=true").first.wait_for()
    for heading in ("has arrived", "is at work", "15 min of help"):
        wait_for_heading(visitor, heading)
    visitor.page.locator("[name=source][value=cash]").check()
    visitor.press("Pay")
    wait_for_heading(visitor, "The order is closed")
    visitor.sees("was paid in cash", "Invoice")


def test_a_visitor_who_goes_online_anywhere_gets_the_offer(demo):
    client, visitor = demo.cast.donors[:2]
    demo.samples.go_online(visitor, {"latitude": -33.87, "longitude": 151.21})
    await_shift(demo.helper, False)
    service = demo.cast.organizer.items(f"/v1/organizations/{demo.cast.organization}/services")[0]
    client.post("/v1/dispatch/requests", {"serviceId": service["id"], "place": demo.samples.PLACE})
    wait_for(lambda: visitor.get("/v1/associates/me")["offer"], "the visitor has the offer")
