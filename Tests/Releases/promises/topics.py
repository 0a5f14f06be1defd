"""The order of the topics. Each runs twice: to make the stored data, and on top of it in the check."""
from . import (
    accounts,
    administration,
    charities,
    commands,
    credentials,
    debts,
    dispatch,
    donors,
    etcd,
    guests,
    imports,
    leases,
    lifetimes,
    meetings,
    money,
    namespaces,
    notifications,
    offline_payments,
    operations,
    orders,
    payments,
    queued,
    reports,
    security,
    series,
    statements,
    store,
    support,
    tickets,
    treasury,
)
from .story import Story

# The full backup and the split come between these two.
EARLIER = (accounts, money, payments, tickets, notifications, store)
LATER = (charities, guests, donors, meetings, support, dispatch, reports, security, debts, administration)
# What `record.py --additions` records. They need none of the others. The end of December and the full backup come
# between these two.
ADDED_EARLIER = (treasury, orders)
ADDED_LATER = (imports, offline_payments, statements, series, namespaces, leases, lifetimes, etcd, credentials)
# Those with routes that no earlier record has. Only they run again in the check.
ADDED_ROUTES = (offline_payments, statements, series, etcd, credentials)


def story_of(*topics):
    story = Story()
    for topic in topics:
        topic.steps(story)
    return story


def resumed():
    story = Story()
    for topic in (queued, *ADDED_EARLIER, *ADDED_LATER):
        topic.resume(story)
    return story.steps


def added_routes():
    story = Story()
    administration.finalize(story, nodes=[1])
    orders.become_platform(story)
    treasury.found_charity(story)
    return story.steps + story_of(*ADDED_ROUTES).steps


def routes():
    story = Story()
    administration.finalize(story)
    story.steps += story_of(*EARLIER, *LATER, operations).steps
    administration.cluster(story)
    return story.steps


def command_lines():
    return story_of(commands).steps
