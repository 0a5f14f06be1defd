"""The order of the topics. A full record plays each twice: to make the stored data, and on top of it in the check."""
from . import (
    accounts,
    administration,
    charities,
    commands,
    debts,
    dispatch,
    donors,
    grants,
    guests,
    meetings,
    money,
    notifications,
    old_encodings,
    operations,
    payments,
    recurring,
    reports,
    saved_queries,
    security,
    staff_orders,
    store,
    support,
    tickets,
    treasury,
)
from .actor import Actor
from .story import Story

# The full backup and the split come between these two.
EARLIER = (accounts, money, payments, tickets, notifications, store)
LATER = (charities, guests, donors, meetings, support, dispatch, reports, security, debts, administration)
# What `record.py --additions` records. They need none of the others, and the full backup comes between their two parts.
ADDED_IN_DECEMBER = (staff_orders, grants, recurring, saved_queries)
ADDED_IN_JANUARY = (staff_orders, grants, recurring, old_encodings)
ADDED_RESUMED = (grants, saved_queries, staff_orders, recurring, old_encodings, treasury)


def story_of(*topics):
    story = Story()
    for topic in topics:
        topic.steps(story)
    return story


def story_of_parts(*parts):
    story = Story()
    for part in parts:
        part(story)
    return story


def december():
    story = story_of(treasury)
    for topic in ADDED_IN_DECEMBER:
        topic.december(story)
    # The books get the gateway's fees and its balance.
    Actor(story, "root")("a reconciliation", "POST " + debts.RECONCILIATION, until={"/differences": []})
    return story


def january():
    story = Story()
    treasury.close_month(Actor(story, "tess"), "2079-12", treasury.DECEMBER)
    for topic in ADDED_IN_JANUARY:
        topic.january(story)
    return story


def resumed():
    story = Story()
    for topic in ADDED_RESUMED:
        topic.resume(story)
    return story.steps


def added_routes():
    """The routes that no earlier record has. They continue the stored data."""
    story = Story()
    administration.finalize(story, nodes=[1])
    return story.steps


def routes():
    story = Story()
    administration.finalize(story)
    story.steps += story_of(*EARLIER, *LATER, operations).steps
    administration.cluster(story)
    return story.steps


def command_lines():
    return story_of(commands).steps
