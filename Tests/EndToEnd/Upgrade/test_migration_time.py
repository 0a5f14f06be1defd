"""Times the migration of gifts that level 2 has written, and checks what it has derived from them.

One donor for every 50 gifts gives from their wallet to ten causes of one charity. The clock runs from the start of
`galactl upgrade finalize --yes` until all nodes are ready.
"""

import collections
import concurrent.futures
import os
import pathlib
import random
import time

from harness import Client, Cluster, gift, say, wait_for
from Upgrade.steps import confirm, programs_of, start_waiting

GIFTS_PER_DONOR = 50
CAUSES = 10
CLIENTS = 8


def give(cluster, causes, number):
    """Returns a new donor's gifts, each as the donor's name, the cause and the amount."""
    donor, dice = Client(cluster).sign_up(f"donor-{number:05}"), random.Random(number)
    donor.must("POST", "/v1/wallet/top-ups", {"amount": 10**7, "currency": "USD", "source": "tok_ok"}, key="top-up")
    gifts = [(donor.name.title(), dice.choice(causes), dice.randint(100, 10_000)) for _ in range(GIFTS_PER_DONOR)]
    for index, (_, cause, amount) in enumerate(gifts):
        donor.must("POST", "/v1/donations", gift(cause, amount), key=f"gift-{index}")
    return gifts


def processor_seconds(cluster):
    """Of all nodes, since their start."""
    rows = [pathlib.Path(f"/proc/{node.process.pid}/stat").read_text().rpartition(")")[2].split() for node in cluster]
    return sum(int(row[11]) + int(row[12]) for row in rows) / os.sysconf("SC_CLK_TCK")


def items(user, path):
    query = "?limit=1000"
    while query:
        page = user.must("GET", path + query)
        yield from page["items"]
        query = page["nextCursor"] and f"?limit=1000&cursor={page['nextCursor']}"


def expect_gifts(owner, charity, gifts):
    listed = [(each["donor"]["name"], each["eventId"], each["amount"]) for each in items(owner, charity + "/gifts")]
    assert sorted(listed) == sorted(gifts)
    raised, names = collections.Counter(), sorted({name for name, _, _ in gifts})
    for _, cause, amount in gifts:
        raised[cause] += amount
    assert {cause: owner.must("GET", f"/v1/events/{cause}/totals")["raised"]["amount"] for cause in raised} == raised
    assert sorted(each["donor"]["name"] for each in items(owner, charity + "/donors")) == names
    # A search reads only the index that the migration has built.
    found = owner.must("GET", f"{charity}/donors?q={names[-1]}")["items"]
    assert [each["donor"]["name"] for each in found] == names[-1:]


def test_the_time_to_migrate_gifts(own_host, options):
    cluster = Cluster(own_host, size=options.nodes, programs=programs_of(2, own_host, options)).configure().bootstrap()
    owner = Client(cluster).sign_up("owner")
    charity = owner.must("POST", "/v1/organizations", {"name": "Wells"})["id"]
    cause = {"name": "A well", "currency": "USD", "organizationId": charity}
    causes = [owner.must("POST", "/v1/events", cause)["id"] for _ in range(CAUSES)]
    with concurrent.futures.ThreadPoolExecutor(CLIENTS) as pool:
        given = pool.map(lambda number: give(cluster, causes, number), range(options.gifts // GIFTS_PER_DONOR))
        gifts = [each for of_donor in given for each in of_donor]
    wait_for(lambda: not cluster.operator.must("GET", "/v1/jobs?kind=donation-settled")["items"], "their jobs", 900)
    cluster.stop()
    say(f"level 2 has written {len(gifts)} gifts")

    start_waiting(cluster)
    began, used = time.monotonic(), processor_seconds(cluster)
    confirm(cluster)
    seconds, used = time.monotonic() - began, processor_seconds(cluster) - used
    say(f"the migration took {seconds:.1f} s, and {used:.1f} processor seconds on {options.nodes} node(s)")

    cluster.run("galactl verify")
    expect_gifts(owner, f"/v1/organizations/{charity}", gifts)
    say("ok: the data verifies, and lists each gift and donor once")
