"""A cause from its draft to the projector: story, picture, sharing, embedding and live figures."""

import contextlib
import http.server
import json
import subprocess
import threading
import time

import pytest
from harness import PASSWORD, Client, gift, wait_for

from . import photos
from .sample import HOSTILE, LONG, Person
from .steps import PHONE

STORY = """## Why a pond

Frogs have **nowhere to go** since the meadow was drained.

- $12 buys reeds
- $60 rents the digger for an hour

Read [the survey](https://example.org/survey)."""


def set_picture(person, event, content):
    """Returns the response and the seconds that it took."""
    began = time.monotonic()
    answer = person.send("PUT", f"/v1/events/{event}/picture", content, headers={"Content-Type": "image/jpeg"})
    return answer, time.monotonic() - began


def pages(sample):
    fay = sample.fay
    story = f"{STORY}\n\n> {HOSTILE}\n\n    {LONG}\n\nhttps://example.org/{LONG}"
    body = {"currency": "USD", "goal": 500_000, "story": story, "suggestedAmounts": [1_200, 6_000, 100_000]}
    draft = fay.post("/v1/events", body | {"name": HOSTILE, "draft": True})["id"]
    told = fay.post("/v1/events", body | {"name": "A pond for the frogs", "slug": "frog-pond"})["id"]
    set_picture(fay, told, photos.portrait(size=(800, 600)))
    return [
        ("story-editor", fay, f"/organize/{told}/story"),
        ("story-preview", fay, f"/causes/{draft}"),
        ("story-publishing", fay, f"/organize/{draft}/share"),
        ("story-sharing", fay, f"/organize/{told}/share"),
        ("story-cause", None, f"/causes/{told}"),
        ("story-embedded", None, f"/embed/causes/{told}"),
        ("story-screen", None, f"/causes/{sample.well}/screen"),
    ]


@contextlib.contextmanager
def own_website(html):
    """Serves a page on another site than Gala's: `localhost` is not `127.0.0.1`."""

    class Page(http.server.BaseHTTPRequestHandler):
        def do_GET(self):
            self.send_response(200)
            self.send_header("Content-Type", "text/html; charset=utf-8")
            self.end_headers()
            self.wfile.write(f"<!doctype html><title>Our charity</title>{html}".encode())

        def log_message(self, *_):
            pass

    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), Page) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        try:
            yield f"http://localhost:{server.server_port}/"
        finally:
            server.shutdown()


def scan(element, folder):
    """Returns the text of the QR code that an element shows."""
    element.screenshot(path=folder / "code.png")
    return subprocess.run(
        ["zbarimg", "-q", "--raw", folder / "code.png"], check=False, capture_output=True, text=True
    ).stdout.strip()


def write_draft(organizer, name):
    """Goes from the start page to a draft's preview, and returns the event's id."""
    page = organizer.page
    organizer.go("/")
    page.get_by_role("link", name="For organizers").click()
    organizer.follow("New cause or event")
    page.get_by_label("Name", exact=True).fill(name)
    page.get_by_label("Currency").fill("usd")
    page.get_by_label("Goal").fill("1,000")
    organizer.press("Save as a draft")
    page.get_by_label("Story", exact=True).fill(STORY)
    page.get_by_label("Amount 1").fill("12")
    page.get_by_label("Amount 2").fill("60")
    page.get_by_label("Thank-you text").fill("The frogs thank you.")
    page.set_input_files("#picture", {"name": "huge.png", "mimeType": "image/png", "buffer": photos.oversized()})
    organizer.press("Save and preview")
    organizer.sees("The picture has more than 52 megapixels.")
    page.set_input_files("#picture", {"name": "IMG_0042.JPG", "mimeType": "image/jpeg", "buffer": photos.portrait()})
    organizer.press("Save and preview")
    organizer.sees("This is a preview.", "Why a pond", "nowhere to go", "$12", "$60")
    return page.url.rpartition("/")[2]


def test_a_cause_is_drafted_published_shared_embedded_and_projected(scene):
    """At phone width and by links only. Strangers see nothing until it is published."""
    cluster = scene.cluster
    treasurer, donor = Person(cluster, "pond-keeper", "Pia"), Person(cluster, "pond-friend", "Finn", 10_000)
    clipboard = ["clipboard-read", "clipboard-write"]
    with scene.visitor(treasurer, width=PHONE, permissions=clipboard) as organizer, scene.visitor() as stranger:
        event = write_draft(organizer, "Our Frogs’ Pond")
        picture = organizer.page.locator(".cover img").get_attribute("src")
        for path in [f"/causes/{event}", f"/embed/causes/{event}", f"/causes/{event}/screen", picture]:
            assert stranger.go(path).status == 404, f"a stranger can open {path} of a draft"
        organizer.press("Publish")
        scene.inspect(organizer, "sharing")

        organizer.press("Copy the link")
        link = organizer.page.evaluate("navigator.clipboard.readText()")
        assert link == cluster.url + "/c/our-frogs-pond", f"the copied link is {link}"
        assert scan(organizer.page.locator("img.qr"), cluster.directory) == link, "the QR code has another link"
        stranger.go(link)
        stranger.sees("Why a pond", "$12", "$60")
        preview = stranger.page.locator('meta[property="og:image"]').get_attribute("content")
        found = photos.faults(stranger.context.request.get(preview).body())
        assert not found, f"the link's picture: {found}"

        organizer.press("Copy the HTML")
        snippet = organizer.page.evaluate("navigator.clipboard.readText()")
        with own_website(snippet) as url, scene.visitor(width=PHONE) as reader:
            reader.origins.append(url)
            reader.page.goto(url)
            with reader.context.expect_page() as opened:
                reader.page.frame_locator("iframe").get_by_role("link", name="$60").click()
            opened.value.wait_for_load_state()
            chosen = opened.value.locator("[name=amount]:checked").get_attribute("value")
            assert chosen == "60", f"the form has the amount {chosen}"
            box = reader.page.frames[1].evaluate("[document.documentElement.scrollHeight, innerHeight]")
            assert box[0] <= box[1], f"the box needs {box[0]} pixels, but its frame has {box[1]}"

        organizer.follow("Open the screen")
        stranger.go(organizer.page.url)
        assert scan(stranger.page.locator(".qr"), cluster.directory) == link, "the screen's QR code has another link"
        donor.give(event, 6_000)
        for part in ["total", "gifts"]:
            stranger.page.locator(f"[data-live={part}]").get_by_text("$60").wait_for()
        scene.inspect(stranger, "screen")


def test_a_cause_is_published_without_a_script(scene):
    """The forms are plain HTML."""
    with scene.visitor(Person(scene.cluster, "toad-keeper", "Tom"), width=PHONE, script=False) as organizer:
        write_draft(organizer, "A pond for the toads")
        organizer.press("Publish")
        organizer.sees("/c/a-pond-for-the-toads")


@pytest.mark.outage
def test_live_figures_return_after_a_bad_gateway(scene):
    """Browsers do not reconnect a stream by themselves after an error response."""
    s = scene.sample
    event = s.fay.post("/v1/events", {"name": "A bench", "currency": "USD"})["id"]
    donor = Person(scene.cluster, "bench-friend", "Ben", 10_000)
    with scene.visitor() as visitor:
        visitor.page.route("**/live", lambda route: route.fulfill(status=502))
        visitor.go(f"/causes/{event}/screen")
        visitor.page.locator("[data-lost]").wait_for()
        donor.give(event, 4_200)
        visitor.page.unroute("**/live")
        visitor.page.locator("[data-live=total]").get_by_text("$42").wait_for()
        wait_for(visitor.page.locator("[data-lost]").is_hidden, "the end of the warning")


def test_an_erased_name_leaves_the_screen_and_the_rest_is_untouched(scene):
    event = scene.sample.fay.post("/v1/events", {"name": "A gate", "currency": "USD"})["id"]
    donor = Client(scene.cluster).sign_up("berta")
    donor.must("POST", "/v1/wallet/top-ups", {"amount": 500, "currency": "USD", "source": "tok_ok"}, key="top-up")
    with scene.visitor() as visitor:
        visitor.go(f"/causes/{event}/screen")
        donor.must("POST", "/v1/donations", gift(event, 500) | {"showName": True}, key="gift")
        name = visitor.page.locator("[data-live=gifts]").get_by_text("Berta").first
        name.wait_for()
        visitor.page.locator("[data-live=count]").evaluate("part => getSelection().selectAllChildren(part)")
        donor.call("DELETE", "/v1/users/me", {"password": PASSWORD})
        name.wait_for(state="detached", timeout=60_000)
        assert visitor.page.evaluate("String(getSelection())") == "1 gift"


def test_the_browsers_zone_applies_to_new_events_only(scene):
    """Editing an event that has times but no zone must not move it."""
    keeper = Person(scene.cluster, "zone-keeper", "Zoe")
    old = keeper.post("/v1/events", {"name": "A walk", "currency": "USD", "startsAt": "2031-06-01T18:00:00Z"})
    with scene.visitor(keeper, timezone_id="Asia/Tokyo") as organizer:
        organizer.go(f"/organize/{old['id']}/edit")
        organizer.page.get_by_label("Location", exact=True).fill("The lake")
        organizer.press("Save")
        saved = keeper.get(f"/v1/events/{old['id']}")
        assert saved["startsAt"] == old["startsAt"] and "timeZone" not in saved, f"the event has moved: {saved}"
        organizer.go("/organize/new")
        zone = organizer.page.get_by_label("Time zone").input_value()
        assert zone == "Asia/Tokyo", f"a new event is in {zone!r}"


def test_phone_photos_come_out_upright_and_without_their_location(scene):
    """Files past a limit are refused before they are decoded. Prints the time of each upload."""
    cluster, fay = scene.cluster, scene.sample.fay
    event = fay.post("/v1/events", {"name": "Photos", "currency": "USD"})["id"]
    jpeg = photos.portrait()
    for name, content, refusal in [
        ("12-megapixel JPEG", jpeg, None),
        ("12-megapixel PNG", photos.portrait("PNG"), None),
        ("12-megapixel WebP", photos.portrait("WEBP", method=0), None),
        ("50-megapixel progressive JPEG", photos.portrait(size=(8160, 6120), progressive=True), None),
        ("900-megapixel PNG", photos.oversized(), "too-many-pixels"),
        ("half of a JPEG", jpeg[: len(jpeg) // 2], "damaged"),
    ]:
        answer, seconds = set_picture(fay, event, content)
        print(f"          {name}, {len(content) / 1e6:.1f} MB: {answer.status} after {seconds:.2f} s", flush=True)
        if refusal:
            assert answer.status == 422, f"{name}: {answer.status}"
            assert json.loads(answer.content)["errors"][0]["code"] == refusal, f"{name}: {answer.content}"
            assert refusal == "damaged" or seconds < 2, f"{name} was refused after {seconds:.1f} s"
            continue
        assert answer.status == 200, f"{name}: {answer.content}"
        found = photos.faults(cluster[2].send("GET", f"/v1/events/{event}/picture").content)
        assert not found, f"{name}: {found}"
