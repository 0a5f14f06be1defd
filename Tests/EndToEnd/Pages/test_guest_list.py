"""Questions for guests, passing a ticket on by mail, and the door by name, short code and camera frames."""

import re

from .sample import Person, moment
from .steps import mailed_link

# A camera that shows a picture, in a browser without a detector of its own.
CAMERA = """async svg => {
  delete globalThis.BarcodeDetector;
  const canvas = Object.assign(document.createElement("canvas"), { width: 640, height: 480 });
  const code = new DOMParser().parseFromString(svg, "image/svg+xml").documentElement;
  const scale = 360 / Number(code.getAttribute("viewBox").split(" ")[2]), pen = canvas.getContext("2d");
  const draw = () => {
    pen.resetTransform();
    pen.fillStyle = "#ccc";
    pen.fillRect(0, 0, 640, 480);
    pen.translate(160, 45);
    pen.rotate(0.08);
    pen.scale(scale, scale);
    for (const path of code.querySelectorAll("path")) {
      pen.fillStyle = path.getAttribute("fill") ?? "#000";
      pen.fill(new Path2D(path.getAttribute("d")));
    }
  };
  setInterval(draw, 100);
  navigator.mediaDevices.getUserMedia = async () => canvas.captureStream();
}"""


def pages(sample):
    return [
        ("guest-list", sample.fay, f"/organize/{sample.table}/guests"),
        ("ticket-questions", sample.fay, f"/organize/{sample.table}/questions"),
        ("door-guests", sample.gil, f"/events/{sample.table}/door/guests"),
    ]


def evening(scene, name):
    """Returns an event in ten days, and its one free ticket type."""
    sample = scene.sample
    event = sample.gil.post("/v1/events", {"name": name, "currency": "USD", "startsAt": moment(10, 18)})["id"]
    return event, sample.gil.post(f"/v1/events/{event}/ticket-types", {"name": "Seat", "price": 0})["id"]


def register(person, event, kind, count):
    return person.post("/v1/reservations", {"eventId": event, "items": [{"ticketTypeId": kind, "quantity": count}]})


def test_guests_answer_the_organizers_questions(scene):
    """Without JavaScript, a question is added, answered for a ticket, and found in the guest list and its CSV."""
    event, _ = evening(scene, "Quiz supper")
    with scene.visitor(scene.sample.gil, width=390, script=False) as organizer:
        organizer.go(f"/organize/{event}")
        organizer.navigate("Guests")
        organizer.choose_action("Questions")
        organizer.tick("Each ticket needs a name")
        organizer.page.get_by_label("Question", exact=True).fill("Meal")
        organizer.page.get_by_label("Answers", exact=True).fill("Fish\nVegan")
        organizer.tick("An answer is required")
        organizer.press("Save the questions")
        organizer.sees("The questions are saved.")
        with scene.visitor(Person(scene.cluster, "quizzer", "Quinn"), width=390, keyboard=True) as guest:
            guest.go(f"/events/{event}")
            guest.press("Register")
            scene.inspect(guest, "hold-with-questions")
            guest.fill("Name on the ticket", "Zoe Adler")
            guest.select("Meal", "Vegan")
            guest.press("Get the tickets")
            guest.sees("You have one ticket", "Zoe Adler", "Code for the door")
            scene.inspect(guest, "purchase")
        organizer.follow("guest list")
        organizer.fill("Name, company, paddle or order", "ADLER")
        organizer.press("Search")
        organizer.sees("Zoe Adler", "quizzer@example.org", "Vegan")
        with organizer.page.expect_download() as download:
            organizer.choose_action("Download as CSV")
        rows = download.value.path().read_text(encoding="utf-8-sig").splitlines()
        assert len(rows) == 2 and ",Vegan,Zoe,Adler," in rows[1], f"the file has {rows}"


def test_a_ticket_is_passed_on_by_mail(scene):
    """Somebody without an account opens the ticket from their mail, with a new code."""
    event, kind = evening(scene, "Harvest dance")
    giver = Person(scene.cluster, "dancer", "Dana")
    old = register(giver, event, kind, 1)["tickets"][0]["shortCode"]
    with scene.visitor(giver, width=390, script=False) as visitor:
        visitor.go("/me/tickets")
        visitor.follow("Transfer ticket")
        visitor.fill("Recipient", " Partner@Example.org ")
        visitor.fill("Their name", "Pat Partner")
        visitor.press("Transfer ticket")
        visitor.sees("The ticket has been transferred")
    link = mailed_link(scene.cluster, "partner@example.org", "token=")
    with scene.visitor(width=390) as receiver:
        receiver.go("/" + link.split("/", 3)[3])
        receiver.sees("Harvest dance", "Pat Partner")
        assert receiver.page.locator(".short-code b").inner_text() != old, "the ticket has kept its code"
        scene.inspect(receiver, "received-ticket")


def test_the_door_works_by_name_short_code_and_posted_frames(scene):
    """Staff are warned before the day, admit by short code and by name, undo, and scan without a BarcodeDetector."""
    event, kind = evening(scene, "Carol concert")
    singer = Person(scene.cluster, "singer", "Søren Sänger")
    tickets = register(singer, event, kind, 2)["tickets"]
    with scene.visitor(singer, width=390) as guest:
        guest.go(f"/tickets/{tickets[1]['id']}")
        picture = guest.page.locator(".pass .qr").inner_html()
    with scene.visitor(scene.sample.gil, width=390) as staff:
        page = staff.page
        staff.go(f"/events/{event}/door")
        staff.sees("The event is not today.")
        staff.fill("Ticket code", tickets[0]["shortCode"].lower().replace("-", " "))
        page.keyboard.press("Enter")
        page.get_by_role("heading", name="Come in").wait_for()
        staff.sees("Søren Sänger, Seat", "The event is not today.")
        staff.press("Undo")
        staff.sees("Undone.")
        staff.fill("Name, company, paddle or order", "sanger")
        staff.press("Search")
        scene.inspect(staff, "door-search")
        page.get_by_role("button", name="Let in", exact=True).first.click()
        staff.sees("Come in: Søren Sänger.")
        staff.follow("Back to the door")

        page.evaluate(CAMERA, picture)
        with page.expect_response(re.compile("/door/frames$")):
            page.get_by_role("button", name="Use the camera").click()
        page.get_by_role("heading", name="Come in").wait_for()
    states = [guest["status"] for guest in scene.sample.gil.get(f"/v1/events/{event}/guests")["items"]]
    assert states == ["used", "used"], f"the tickets are {states}"
