"""The order of the topics. Each runs twice: to make the stored data, and on top of it in the check."""
from . import (
    accounts,
    administration,
    charities,
    commands,
    commitments,
    credentials,
    debts,
    dinners,
    dispatch,
    donors,
    etcd,
    guests,
    imports,
    invoices,
    leases,
    meetings,
    money,
    namespaces,
    notifications,
    operations,
    payments,
    reports,
    security,
    store,
    support,
    tickets,
    treasury,
    year_end,
)
from .story import Story

# The full backup and the split come between these two.
EARLIER = (accounts, money, payments, tickets, notifications, store)
LATER = (charities, guests, donors, meetings, support, dispatch, reports, security, debts, administration)
# What `record.py --additions` records. They need none of the others. The full backup comes between these two.
ADDED_EARLIER = (treasury, dinners, invoices, namespaces, leases)
ADDED_LATER = (imports, commitments, year_end, etcd, credentials)
ADDED = ADDED_EARLIER + ADDED_LATER


def story_of(*topics):
    story = Story()
    for topic in topics:
        topic.steps(story)
    return story


def resumed():
    story = Story()
    for topic in ADDED:
        topic.resume(story)
    return story.steps


def added_routes():
    story = Story()
    administration.finalize(story, nodes=[1])
    return story.steps + story_of(*ADDED).steps


def routes():
    story = Story()
    administration.finalize(story)
    story.steps += story_of(*EARLIER, *LATER, operations).steps
    administration.cluster(story)
    return story.steps


def command_lines():
    return story_of(commands).steps
