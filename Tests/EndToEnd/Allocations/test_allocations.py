"""Common requests must allocate as often as Tests/Expected/allocations.txt says.

The number of calls of malloc follows a request's processor time, but does not depend on the machine's speed. The count
is that of the whole node, whose timers and jobs allocate too. They can only add to it, so each request is sent many
times, and its least count is compared. A median would depend on the machine's load.
"""

import collections
import time
from typing import NamedTuple

from harness import ROOT, Failed

from .charity import Charity

BUDGETS = "Tests/Expected/allocations.txt"
REWRITE_COMMAND = "make programs allocations OPTIONS=--rewrite"
HEADER = f"""\
# The least number of allocations of each request on a real node. An emailed one includes its jobs, PDF and email.
# After an intended change, run `{REWRITE_COMMAND}`.
"""


class Limits(NamedTuple):
    """The allowed counts, as multiples of the budget. A budget far above its count would not detect a slowdown."""

    lowest: float
    highest: float


READ_LIMITS = Limits(0.5, 1.05)
WRITE_LIMITS = Limits(0.5, 1.2)
# On a busy machine, fewer jobs share a commit, and their worker wakes more often. That can double these counts.
EMAILED_LIMITS = Limits(1 / 3, 3)
# All other requests are reads.
LIMITS = {
    "put": WRITE_LIMITS,
    "wallet gift": WRITE_LIMITS,
    "emailed gift": EMAILED_LIMITS,
    "emailed ticket sale": EMAILED_LIMITS,
}

WALLET_ROUNDS = 50
EMAILED_ROUNDS = 3
EMAILS_PER_BURST = 10
# Each round opens the cause's and the event's page once. After more than ten visits, the node may begin to share one
# rendering of such a page, depending on their rate (`PageDemand`).
READ_ROUNDS = 10
# Spreads the rounds over time, so that no single background task overlaps all of them.
PAUSE_SECONDS = 0.05


def sample(charity, send, times):
    """Returns the allocations of each of several requests, until its response."""
    time.sleep(PAUSE_SECONDS)
    counts = []
    for _ in range(times):
        before = charity.allocations
        send()
        counts.append(charity.allocations - before)
    return counts


def sample_burst(charity, send):
    """Returns the mean allocations of a burst of requests, until the last one's email has arrived.

    Jobs wait for each other for some seconds. The node's timers would add too much to a single request in that time.
    """
    charity.wait_for_jobs()
    expected = len(charity.mail.receipts()) + EMAILS_PER_BURST
    before = charity.allocations
    for _ in range(EMAILS_PER_BURST):
        send()
    assert charity.mail.wait_for_receipts(expected) == expected, "each request causes one email with a PDF"
    return (charity.allocations - before) // EMAILS_PER_BURST


def measure(charity):
    """Returns the least count of each request. The gifts and sales come first, so that the pages show them."""
    samples = collections.defaultdict(list)
    # These must precede the sales, whose deleted timers make the donor's later gifts cost more (`DeletedRanges`).
    charity.wait_for_jobs()
    for _ in range(WALLET_ROUNDS):
        samples["wallet gift"] += sample(charity, lambda: charity.give(charity.other_cause), 6)

    charity.add_mail_server()
    for _ in range(EMAILED_ROUNDS):
        samples["emailed gift"].append(sample_burst(charity, lambda: charity.give(charity.cause)))
        samples["emailed ticket sale"].append(sample_burst(charity, charity.buy_ticket))

    charity.wait_for_jobs()
    summary = f"/organize/{charity.cause}"
    donors = f"/organizations/{charity.organization}/donors"
    for _ in range(READ_ROUNDS):
        samples["put"] += sample(charity, charity.put, 30)
        samples["get"] += sample(charity, charity.get, 30)
        samples["donor's history"] += sample(charity, charity.read_history, 30)
        samples["start page"] += sample(charity, lambda: charity.open_page("/"), 3)
        samples["cause's page"] += sample(charity, lambda: charity.open_page(f"/causes/{charity.cause}"), 1)
        samples["event's page"] += sample(charity, lambda: charity.open_page(f"/events/{charity.dinner}"), 1)
        samples["organizer's summary"] += sample(charity, lambda: charity.open_staff_page(summary), 3)
        samples["list of donors"] += sample(charity, lambda: charity.open_staff_page(donors), 3)
    return {name: min(counts) for name, counts in samples.items()}


def read_budgets():
    lines = [line for line in (ROOT / BUDGETS).read_text().splitlines() if not line.startswith("#")]
    return {name: int(count) for name, count in (line.rsplit(maxsplit=1) for line in lines)}


def write_budgets(counts):
    lines = [f"{name:24}{count:8}\n" for name, count in counts.items()]
    (ROOT / BUDGETS).write_text(HEADER + "".join(lines))


def violation(name, count, budget):
    """Returns what is wrong with a count, or None."""
    limits = LIMITS.get(name, READ_LIMITS)
    if count > budget * limits.highest:
        return f"{name}: {count:,} allocations are more than {limits.highest:.0%} of the budget of {budget:,}"
    if count < budget * limits.lowest:
        return f"{name}: {count:,} allocations are less than {limits.lowest:.0%} of the budget of {budget:,}"
    return None


def test_requests_allocate_as_their_budgets_say(host, options):
    counts = measure(Charity(host))
    if options.rewrite:
        write_budgets(counts)
    budgets = read_budgets()
    assert counts.keys() == budgets.keys(), f"{BUDGETS} lists other requests; run `{REWRITE_COMMAND}`"

    print(f"\n{'request':24}{'budget':>8}{'count':>8}{'change':>8}")
    for name, count in counts.items():
        print(f"{name:24}{budgets[name]:8}{count:8}{count / budgets[name] - 1:+8.1%}")
    violations = [found for name, count in counts.items() if (found := violation(name, count, budgets[name]))]
    if violations:
        advice = [
            "If a count has risen, look for new work in that request, or for a module that is no longer optimized.",
            f"If the change is intended, run `{REWRITE_COMMAND}`, and commit {BUDGETS}.",
        ]
        raise Failed("\n".join(violations + advice))
