"""Every guest of an appeal is thanked, charged once and mailed a PDF, and sees the last total. See appeal.py.

Times are printed, but only counts are checked.
"""

import collections
import dataclasses

import pytest
from harness import say

from .appeal import Appeal, Plan

MAX_CALLS_PER_GIFT = 3
# With these, requests wait for seconds on a slow host.
RIVALS = 8
STARVED_LIMITS = {"gateway calls per gift": 2.2, "log entries per gift": 9, "transactions per gift": 7}
# Whether a return page or a callback asks first is a race, so no two nights have the same number of calls.
CALLS_TOLERANCE = 1.05


@pytest.fixture(scope="session")
def plan(options):
    return Plan(options.guests, options.seconds, options.typing)


def run(host, plan):
    appeal = Appeal(host, plan).run()
    appeal.site.cluster.stop()
    for name, value in (appeal.figures | appeal.calls).items():
        say(f"{name}: {value:,.2f}".removesuffix(".00"))
    return appeal


def check(appeal):
    assert not appeal.violations
    if not appeal.plan.kills:
        assert not collections.Counter(error for guest in appeal.guests for error in guest.errors)
    assert appeal.site.is_paced
    assert appeal.figures["gateway calls per gift"] <= MAX_CALLS_PER_GIFT
    assert appeal.figures["most updates of one feed"] <= appeal.figures["seconds in all"] + 1


@pytest.fixture(scope="session")
def on_one_node(host, plan):
    return run(host, dataclasses.replace(plan, nodes=1))


def test_one_node_serves_the_hall(on_one_node):
    check(on_one_node)


def test_one_of_three_nodes_is_killed_halfway(own_host, plan):
    check(run(own_host, dataclasses.replace(plan, kills=True)))


def test_starved_nodes_do_no_more_work_for_a_gift(own_host, plan):
    starved = run(own_host, dataclasses.replace(plan, rivals=RIVALS))
    check(starved)
    assert not [name for name, limit in STARVED_LIMITS.items() if starved.figures[name] > limit]


def test_a_third_of_the_gateways_rate_causes_no_more_calls(on_one_node, own_host, plan):
    slow = run(own_host, dataclasses.replace(on_one_node.plan, gateway_rate=plan.gateway_rate // 3))
    check(slow)
    assert slow.calls.total() <= on_one_node.calls.total() * CALLS_TOLERANCE
