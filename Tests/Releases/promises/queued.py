"""Leaves jobs in the queue for the added topics, and lists the steps that await them.

Mail and reports wait because `effects` is `hold`. Other jobs cannot be held, so the kill follows at once.
"""
import concurrent.futures

from . import leases, lifetimes, orders
from .actor import Actor, read_clock
from .charities import OWNED
from .contents import play_all
from .dispatch import ORDER
from .story import Story
from .treasury import TRUST

EFFECTS = "/v1/config/effects"


def invite(story, address):
    Actor(story, "tess")("an invitation", "POST /v1/meetings/${tea}/attendees", {"attendees": [{"email": address}]})


def leave(player):
    """The last steps before the kill. They change nothing that is compared with the backup."""
    story = Story()
    tess, root = Actor(story, "tess"), Actor(story, "root")
    root.edits("effects are held", EFFECTS, {"value": "hold"}, "PUT")
    orders.leave_open(story)
    tea = {"name": "Tea", "start": "2080-07-01T16:00", "timeZone": "UTC", **OWNED}
    tess("a meeting", "POST /v1/meetings", tea, save="tea")
    invite(story, "held@example.org")
    tess.waits("its mail is queued", "/v1/meetings/${tea}/attendees", {"/items/0/mail": True})
    tess("a report", "POST /v1/reports", {"report": "sales", "format": "csv", **OWNED}, save="saved.report")
    read_clock(story)
    leases.leave_expiring(story)
    lifetimes.leave_expiring(story)
    play_all(player, story)

    stop, invitation, engagement = Story(), Story(), Story()
    Actor(stop, "abe")("the work ends", f"POST {ORDER}/stop")
    invite(invitation, "late@example.org")
    Actor(engagement, "tess")("an engagement", f"PUT {TRUST}/associates/${{vic}}", {"skills": []})
    with concurrent.futures.ThreadPoolExecutor() as pool:
        list(pool.map(lambda each: play_all(player, each), (stop, invitation, engagement)))


def run_effects():
    story = Story()
    Actor(story, "root").edits("effects run", EFFECTS, {"value": "run"}, "PUT")
    return story


def resume(story):
    story.steps += run_effects().steps
    for address in ("held@example.org", "late@example.org"):
        story.receives("a queued invitation", "mail", to=address, contains=["/rsvps/"])
    story.receives("the open order's bill", "mail", to="dora-stored@example.org", contains=["${saved.order}", "25.94"])
    Actor(story, "tess").waits("the queued report runs", "/v1/reports/${saved.report}", {"/status": "ready"})
    Actor(story, "root")("no job has failed", "GET /v1/jobs?status=dead")
