"""The door on a phone whose connection is slow or dead."""

import re

import pytest
from harness import wait_for
from playwright.sync_api import expect

from .sample import Person
from .steps import PHONE
from .test_guest_list import evening, register

# Scans reach the server. Their responses are held until the page gives up, or are lost at once.
CONNECTION = """
const send = fetch;
globalThis.fetch = async (path, options) => {
  const responses = String(path).endsWith("/scans") && globalThis.responses;
  if (!responses) return send(path, options);
  await send(path, { ...options, signal: null });
  const isHeld = responses === "held" && !options.signal.aborted;
  if (isHeld) await new Promise(resume => { options.signal.onabort = resume; });
  throw new TypeError("no response");
};
"""
# The camera sees the code in `globalThis.inView`.
DETECTOR = """
globalThis.BarcodeDetector = class {
  async detect() { return globalThis.inView ? [{ rawValue: globalThis.inView }] : []; }
};
"""
# A browser whose Web Crypto API lacks Ed25519.
NO_ED25519 = """
SubtleCrypto.prototype.importKey = async () => { throw new DOMException("unknown algorithm", "NotSupportedError"); };
"""


class Door:
    def __init__(self, staff, event):
        self.page = staff.page
        self.page.add_init_script(CONNECTION + DETECTOR)
        staff.go(f"/events/{event}/door")
        self.page.get_by_text(re.compile(r"of \d+ are in")).wait_for()
        is_cached = "async () => !!(navigator.serviceWorker.controller && await caches.match(location.href))"
        wait_for(lambda: self.page.evaluate(is_cached), "the service worker has the page")

    def set(self, name, value):
        self.page.evaluate("([name, value]) => { globalThis[name] = value; }", [name, value])

    def scan(self, *codes):
        """Types as a hand scanner does, wherever the focus is."""
        for code in codes:
            self.page.keyboard.type(code + "\n")

    def shows(self, *verdicts):
        expect(self.page.locator("#answer h1")).to_have_text(list(verdicts), timeout=30_000)

    def says(self, *verdicts):
        self.shows(*verdicts)
        self.page.get_by_role("link", name="Next").click()


def admissions(scene, event, query=""):
    scans = scene.sample.gil.get(f"/v1/events/{event}/check-ins{query}")["items"]
    return sorted((scan["ticketId"], scan["result"]) for scan in scans)


@pytest.mark.outage
def test_the_door_works_through_a_slow_and_then_a_dead_connection(scene):
    """Every scan gets its own verdict, each ticket admits one person, and the server learns of all of them."""
    event, kind = evening(scene, "Winter concert")
    buyer, friend = Person(scene.cluster, "listener", "Lia"), Person(scene.cluster, "neighbour", "Noor")
    first, second, typed, passed, filmed = tickets = register(buyer, event, kind, 5)["tickets"]
    with scene.visitor(scene.sample.gil, width=PHONE, permissions=["camera"]) as staff:
        door, page = Door(staff, event), staff.page

        # A couple is scanned while the door waits, and the focus is still in the door's name.
        staff.fill("Door name", "North")
        door.set("responses", "held")
        door.scan(first["code"], second["code"])
        door.shows("Come in", "Come in")
        scene.inspect(staff, "door-two-verdicts")
        door.says("Come in", "Come in")
        expect(page.get_by_label("Door name")).to_have_value("North")

        # The server has admitted a typed code, but the door does not know. The ticket's full code learns of it.
        door.set("responses", "lost")
        door.scan(typed["shortCode"].lower())
        door.says("Please wait")
        door.set("responses", None)
        door.scan(typed["code"])
        door.says("Come in")

        staff.context.set_offline(True)
        buyer.post(f"/v1/tickets/{passed['id']}/transfer", {"username": friend.username})
        renewed = friend.get("/v1/users/me/tickets")["items"][0]
        door.scan(renewed["code"])
        door.says("Come in")
        page.reload()
        staff.sees("to send")
        refusals = [(passed["code"], "Not valid"), (renewed["shortCode"], "Already in"), (typed["code"], "Already in")]
        for code, verdict in refusals:
            door.scan(code)
            door.says(verdict)
        page.get_by_role("button", name="Use the camera").click()
        door.set("inView", filmed["code"])
        door.shows("Come in")
        door.set("inView", None)
        door.says("Come in")

        # The server must not admit a ticket again whose admission it has yet to hear of.
        staff.context.set_offline(False)
        door.scan(filmed["code"])
        door.says("Already in")
        page.locator("#offline").wait_for(state="hidden")
        staff.sees("5 of 5 are in")
    admitted = [ticket for ticket, result in admissions(scene, event) if result == "valid"]
    assert admitted == sorted(ticket["id"] for ticket in tickets), f"the server has admitted {admitted}"
    assert not admissions(scene, event, "?flagged=true"), "an admission is flagged"


@pytest.mark.outage
def test_a_browser_that_cannot_check_signatures_admits_only_online(scene):
    event, kind = evening(scene, "Autumn concert")
    ticket = register(Person(scene.cluster, "regular", "Reg"), event, kind, 1)["tickets"][0]
    with scene.visitor(scene.sample.gil, width=PHONE) as staff:
        staff.page.add_init_script(NO_ED25519)
        door = Door(staff, event)
        staff.context.set_offline(True)
        door.scan(ticket["code"])
        door.says("Please wait")
        staff.context.set_offline(False)
        door.scan(ticket["code"])
        door.says("Come in")
    assert admissions(scene, event) == [(ticket["id"], "valid")]


@pytest.mark.outage
def test_the_door_is_reloaded_while_the_connection_hangs(scene):
    """The page comes from the cache, and the scan that was being checked gets its verdict."""
    event, kind = evening(scene, "Spring concert")
    ticket = register(Person(scene.cluster, "latecomer", "Lou"), event, kind, 1)["tickets"][0]
    with scene.visitor(scene.sample.gil, width=PHONE) as staff:
        door, hanging = Door(staff, event), []
        staff.context.route(f"**/events/{event}/door", lambda route: hanging.append(route))
        door.set("responses", "held")
        door.scan(ticket["shortCode"])
        staff.sees("Checking 1 scan")
        wait_for(lambda: admissions(scene, event), "the scan reaches the server")
        staff.page.reload()
        door.says("Come in")
        assert hanging, "the request for the page did not hang"
        for route in hanging:
            route.abort()
    assert admissions(scene, event) == [(ticket["id"], "valid")]
