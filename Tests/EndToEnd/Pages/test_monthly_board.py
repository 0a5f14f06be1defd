"""A monthly board, run with only the controls that the organizers' guide names."""

import datetime
import pathlib

import pytest

from .sample import Person
from .steps import PHONE, mailed_link
from .test_meetings import ZONE, local

GUIDE = pathlib.Path(__file__).resolve().parents[3] / "docs/organizers/meetings.md"
DESKTOP = 1280


def named(label):
    assert f"**{label}**" in GUIDE.read_text(), f"the guide does not name “{label}”"
    return label


def follow_fact(visitor, label):
    visitor.activate(visitor.page.locator(f"dt:text-is('{label}') + dd a"))


def set_up(chair, address):
    chair.go("/")
    chair.open_workspace()
    chair.navigate(named("Meetings"))
    chair.follow(named("New meeting"))
    chair.fill(named("Name"), "Board")
    # The first date is over, so that it takes minutes.
    first = local(-2, 18)
    chair.fill(named("Begins"), first)
    chair.fill(named("Time zone"), ZONE)
    chair.field(named("Repeats")).select_option(named("Monthly"))
    is_fifth = datetime.datetime.fromisoformat(first).day > 28
    day = "Last such weekday" if is_fifth else "Same weekday, such as the 2nd Tuesday"
    chair.field(named("Day of the month")).select_option(named(day))
    chair.fill(named("Agenda"), "1. Finances")
    chair.press(named("Create the meeting"))
    chair.fill(named("People to invite"), f"Doe, Jo <{address}>")
    chair.press(named("Invite"), exact=True)


def move_next_date(chair):
    chair.navigate(named("Overview"))
    chair.follow(named("Change this date"))
    moved = datetime.datetime.fromisoformat(chair.field("Begins").input_value()) + datetime.timedelta(days=2)
    chair.fill(named("Begins"), f"{moved:%Y-%m-%dT%H:%M}")
    chair.press(named("Save"))
    chair.sees(f"{moved:%A} {moved.day} {moved:%B}", "Moved from", "0 coming", "1 without an answer")


def add_paper(colleague, editor):
    colleague.go(editor)
    paper = {"name": "budget.txt", "mimeType": "text/plain", "buffer": b"Roof: 9,000"}
    colleague.field(named("Add files")).set_input_files(paper)
    colleague.press(named("Save"))


def read_paper(guest):
    with guest.page.expect_download() as download:
        guest.page.get_by_role("link", name="budget.txt").click()
    assert download.value.path().read_bytes() == b"Roof: 9,000"


@pytest.mark.parametrize("width", [PHONE, DESKTOP])
def test_a_monthly_board_has_a_moved_date_and_minutes(scene, width):
    person, address = Person(scene.cluster, f"board{width}", "Chris Chair"), f"trustee{width}@example.org"
    person.post("/v1/organizations", {"name": f"Village Hall {width}"})
    with (
        scene.visitor(person, width=width) as chair,
        scene.visitor(width=width, timezone_id="Asia/Tokyo") as guest,
    ):
        set_up(chair, address)
        guest.go(mailed_link(scene.cluster, address, "/rsvps/"))
        guest.sees("6 pm to 7 pm", "Your time:", "1. Finances")
        assert guest.field(named("All dates")).is_checked(), "an invitation does not ask about the whole series"
        guest.press(named("Yes"))

        move_next_date(chair)
        scene.inspect(chair, f"board {width} moved date")
        moved_date = mailed_link(scene.cluster, address, "/dates/")
        guest.go(moved_date)
        guest.sees("Moved from", "Please answer again")
        scene.inspect(guest, f"board {width} asked again")
        guest.press(named("No"), exact=True)
        guest.navigate(named("Dates"))
        assert guest.page.locator(".records .state").all_inner_texts()[:2] == ["Not coming", "Coming"]
        follow_fact(chair, named("Answers"))
        chair.sees("Doe, Jo", "1 not coming")
        scene.inspect(chair, f"board {width} attendees")

        chair.navigate(named("Overview"))
        follow_fact(chair, named("Previous date"))
        chair.follow(named("Write minutes"))
        chair.fill(named("Minutes"), "The roof is approved.")
        scene.inspect(chair, f"board {width} writing minutes")
        with scene.visitor(person, width=width) as colleague:
            add_paper(colleague, chair.page.url)
        chair.press(named("Save"))
        chair.sees("The roof is approved.", "budget.txt")

        chair.navigate(named("Standing agenda"))
        chair.fill(named("Agenda"), "1. Builders")
        chair.press(named("Save"))
        guest.navigate(named("Overview"))
        guest.sees("1. Builders")
        follow_fact(guest, named("Previous date"))
        guest.sees("1. Finances", "The roof is approved.")
        scene.inspect(guest, f"board {width} minutes")
        read_paper(guest)

        chair.follow(named("Change this date"))
        add_paper(chair, chair.page.url)
        chair.choose_action(named("Change this and following dates"))
        chair.fill(named("Location"), "Library")
        scene.inspect(chair, f"board {width} following")
        chair.press(named("Save"))
        guest.go(moved_date)
        guest.sees("Library", "Moved from", "Not coming")
        read_paper(guest)
