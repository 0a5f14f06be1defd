"""The support pages, and journeys through them at phone width that follow only links."""

import base64

import pytest
from harness import ROOT

from .sample import HOSTILE, LONG, Person
from .steps import PHONE, mails_to

CASES = "/v1/support/cases"
PHOTO = base64.b64decode(
    "iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAYAAAAfFcSJAAAADUlEQVR42mP8z8BQDwAEhQGAhKmMIQAAAABJRU5ErkJggg=="
)


def pages(sample):
    """A case in which every text is hostile, and a closed one: a name, who looks, and the address."""
    eve, hana = sample.eve, sample.hana
    team = {"members": [hana.id], "categories": ["Refunds", LONG]}
    hana.must("PUT", "/v1/support/teams/money", team)
    case = eve.post(CASES, {"subject": HOSTILE, "text": HOSTILE, "category": LONG})["id"]
    hana.post(f"{CASES}/{case}/messages", {"text": HOSTILE, "internal": True})
    hana.post(f"{CASES}/{case}/messages", {"text": "You gave $50, once.\nThe second line will disappear."})
    closed = eve.post(CASES, {"subject": "Wrong name on a receipt", "text": "It should be Eve."})["id"]
    eve.post(f"{CASES}/{closed}/close", {})
    sample.ada.post(CASES, {"subject": "Ticket does not scan", "text": "The event is on Saturday."})
    page = f"/support/cases/{case}"
    return [
        ("support", eve, "/support"),
        ("support-empty", sample.gil, "/support"),
        ("support-new", sample.fay, "/support/new"),
        ("support-case", eve, page),
        ("support-closed", eve, f"/support/cases/{closed}"),
        ("support-queue", hana, "/support"),
        ("support-ask", eve, "/support/ask"),
        ("support-call", hana, "/support/call"),
        ("support-held", hana, "/support/held"),
        ("support-desk", hana, page),
        ("support-history", hana, f"{page}/history"),
        ("support-agents", hana, "/console/support"),
        ("support-team", hana, "/console/support/team?team=money"),
    ]


def open_support(visitor):
    visitor.go("/")
    visitor.page.get_by_role("link", name="Support", exact=True).click()
    visitor.page.get_by_role("heading", name="Support").wait_for()


def write(visitor, text):
    visitor.page.get_by_label("Your message").fill(text)
    visitor.press("Send", exact=True)
    arrives(visitor, text)


def arrives(visitor, text):
    visitor.page.locator(".talk").get_by_text(text).wait_for()


def test_a_support_case_is_raised_discussed_and_closed(scene, hana):
    """An admin names an agent. A case with a photo is raised; both windows show the chat live, a note only one."""
    asker, helper = Person(scene.cluster, "asker", "Jo Asker"), Person(scene.cluster, "agent", "Al Agent")
    with scene.visitor(hana, width=PHONE) as admin:
        admin.go("/")
        admin.page.get_by_role("link", name="Console", exact=True).click()
        admin.navigate("People", "Support agents")
        admin.expand("Add an agent")
        admin.page.get_by_label("Username").fill(helper.username)
        admin.press("Make an agent")
        admin.sees("Al Agent")
    with scene.visitor(asker, width=PHONE) as jo, scene.visitor(helper, width=PHONE) as agent:
        open_support(jo)
        jo.follow("Contact support")
        jo.page.get_by_label("Subject").fill("My ticket is torn")
        jo.page.get_by_label("What happened").fill("Will it still scan?")
        jo.page.get_by_label("Add files").set_input_files(
            {"name": "ticket.png", "mimeType": "image/png", "buffer": PHOTO}
        )
        jo.page.get_by_role("button", name="Send").dblclick()
        arrives(jo, "Will it still scan?")
        assert len(asker.get(CASES)["items"]) == 1, "a double click has not raised exactly one case"

        open_support(agent)
        agent.follow("My ticket is torn")
        with agent.page.expect_download() as download:
            agent.page.get_by_role("link", name="ticket.png").click()
        assert download.value.path().read_bytes() == PHOTO, "the agent's download differs from the upload"
        agent.page.get_by_label("Your message").fill("Let me look")
        agent.press("Take the case")
        agent.sees("Your message is not sent yet")
        assert agent.page.get_by_label("Your message").input_value() == "Let me look", "the draft is lost"
        scene.inspect(agent, "a taken case with a draft")
        jo.page.get_by_text("with Al Agent").wait_for()
        agent.page.get_by_label("Internal note").check()
        write(agent, "The code is intact")

        jo.page.get_by_label("Your message").fill("A draft")
        write(agent, "Yes, it will.")
        arrives(jo, "Yes, it will.")
        assert "intact" not in jo.page.content(), "the requester's page contains an internal note"
        assert jo.page.get_by_label("Your message").input_value() == "A draft", "an answer has discarded a draft"
        scene.inspect(jo, "a case with a live answer")
        write(jo, "Thank you!")
        arrives(agent, "Thank you!")
        assert agent.text().count("Yes, it will.") == 1, "a message is shown twice"

        agent.press("Close the case")
        jo.page.get_by_label("Comment").fill("Quick help")
        jo.press("Reopen the case")
        jo.sees("not saved yet", "Quick help")
        scene.inspect(jo, "a comment whose form is gone")
        agent.press("Close the case")
        jo.page.get_by_label("5", exact=True).check()
        jo.press("Rate this case")
        jo.sees("Closed", "Rated 5 of 5")
        agent.page.get_by_text("5 of 5").wait_for()
        scene.inspect(agent, "a closed case")


def test_support_works_without_a_script(scene):
    """Without JavaScript a case is raised with a file, and its answer shows when the page is opened again."""
    asker = Person(scene.cluster, "plainasker", "Pat")
    with scene.visitor(asker, width=PHONE, script=False) as pat:
        open_support(pat)
        pat.follow("Contact support")
        pat.page.get_by_label("Subject").fill("Only a photo")
        pat.page.get_by_label("Add files").set_input_files(
            {"name": "door.png", "mimeType": "image/png", "buffer": PHOTO}
        )
        pat.press("Send")
        pat.sees("Only a photo", "door.png", "New")
        case = asker.get(CASES)["items"][0]["id"]
        scene.sample.hana.post(f"{CASES}/{case}/messages", {"text": "What does it show?"})
        write(pat, "The door.")
        pat.sees("What does it show?")
        pat.page.get_by_label("Your message").fill("One more thing")
        pat.press("Close the case")
        assert pat.page.get_by_label("Your message").input_value() == "One more thing", "the draft is lost"
        pat.sees("Closed", "How did we do?")


def guide(label):
    """Returns the label of a control, which the guide must name."""
    text = " ".join((ROOT / "docs/organizers/support.md").read_text().split())
    assert f"**{label}**" in text, f"the guide does not name “{label}”"
    return label


def ask(visitor, address, subject):
    """Returns the number of the new case."""
    open_support(visitor)
    visitor.page.get_by_label("Your email address").fill(address)
    visitor.page.get_by_label("Subject").fill(subject)
    visitor.page.get_by_label("What happened").fill(f"About: {subject}")
    visitor.press("Send")
    visitor.page.wait_for_url("**/support/ask?case=*")
    return visitor.page.url.rsplit("=", 1)[1]


@pytest.mark.parametrize("width", [PHONE, 1280])
def test_a_question_is_answered_merged_and_reopened(scene, hana, width):
    """An agent follows the guide. The merge reopens the answered case, and so does the button after it was closed."""
    address, first, second = f"kim{width}@example.org", f"My receipt {width}", f"Still missing {width}"
    with scene.visitor(None, width=width) as kim, scene.visitor(hana, width=width) as agent:
        number = ask(kim, address, first)
        open_support(agent)
        agent.follow(first)
        agent.page.get_by_label(guide("Your message")).fill("It is on its way.")
        agent.page.get_by_label("Priority").select_option("high")
        agent.press(guide("Save without sending"))
        scene.inspect(agent, "a case with a draft")
        agent.page.get_by_label(guide("Then"), exact=True).select_option(label=guide("Close the case"))
        agent.press(guide("Send"), exact=True)
        arrives(agent, "It is on its way.")
        [answer] = mails_to(scene.cluster, address, first)
        assert answer["Auto-Submitted"] is None, "a person's answer is marked as automatic"

        ask(kim, address, second)
        open_support(agent)
        agent.follow(second)
        agent.page.get_by_label("Internal note").check()
        agent.page.get_by_label(guide("Your message")).fill("Asked twice.")
        agent.press(guide("Save without sending"))
        agent.page.reload()

        agent.expand(guide("Merge into another case"))
        agent.page.get_by_label(guide("The other case")).fill(number)
        agent.press(guide("Merge"), exact=True)
        arrives(agent, "It is on its way.")
        arrives(agent, f"About: {second}")
        assert agent.page.input_value("#text") == "Asked twice."
        assert agent.page.get_by_label("Internal note").is_checked()
        scene.inspect(agent, "a merged case with a draft")


        open_support(agent)
        agent.page.get_by_label(f"Select case {number}").check()
        scene.inspect(agent, "the queue with a selection")
        agent.press("Close selected")
        agent.follow(guide("Closed"))
        agent.follow(first)
        agent.press(guide("Reopen the case"))
        agent.page.locator("[data-live=state]").get_by_text("Open", exact=True).wait_for()
