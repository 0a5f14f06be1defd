"""Tests a rolling upgrade of a real three-node cluster under donation load: upgrade, roll back, upgrade, finalize.

Bootstraps a cluster with the old binaries, switches it node by node to the new ones and back, and finally raises the
cluster's feature level. Donors donate throughout: each request is sent once, and retried once on another node if the
first does not respond. The trial checks that:

  - no request needs a third attempt, and each donation counts exactly once, as seen through every node;
  - while a node is old or down, `galactl upgrade finalize` fails with exit code 1 and changes nothing;
  - after finalizing, the old binary refuses to open the data, and the new one continues with it.
"""

import concurrent.futures
import json
import random
import re
import threading
import time

from harness import Client, Cluster, gift, say


def donate(donor, cause, is_over):
    """Gives through any node, also a stopped one. Returns the amounts."""
    amounts, nodes = [], list(donor.cluster.nodes)
    while not is_over.wait(0.05):
        amounts.append(random.randint(1, 100))
        body, key = gift(cause, amounts[-1]), f"gift-{len(amounts)}"
        response = donor.ask("POST", "/v1/donations", body, key=key, nodes=nodes, timeout=10).expect(201)
        assert len(response.failures) <= 1, f"{key} of {donor.name} needed a third attempt"
    return amounts


def feature_level(host, programs):
    """The first release predates levels, and reports none."""
    found = re.search(r"feature level (\d+)", host.run([programs / "gala", "--version"]).stdout)
    return int(found[1]) if found else 1


def switch_back_and_forth(cluster, old, new):
    for programs in (new, old, new):
        for node in cluster:
            node.restart(programs)
            time.sleep(1)
            say(f"node {node.id} runs {programs}")
            if programs == new and node.id < 3:
                cluster.run("galactl upgrade finalize", code=1, words="runs a program that knows levels up to")


def finalize(cluster, level):
    cluster[2].stop()
    time.sleep(2)
    cluster.run("galactl upgrade finalize", code=1, words="node 2 is down")
    cluster[2].start()
    time.sleep(1)
    cluster.run("galactl upgrade status", words=f"level {level} is available: galactl upgrade finalize")
    began = time.monotonic()
    cluster.run("galactl upgrade finalize")
    say(f"finalized in {time.monotonic() - began:.1f} s")
    cluster.run("galactl upgrade finalize")
    assert json.loads(cluster.run("galactl upgrade status --output json").stdout)["level"] == level


def refuse_old_program(cluster, old, new):
    for node in cluster:
        node.stop()
        node.programs = old
        node.expect_refusal("feature level")
        node.programs = new
        node.start()
        time.sleep(1)


def test_upgrade_rollback_and_finalization_lose_no_gift(own_host, options):
    old, new = [options.old, *options.via][-1], options.programs
    level = feature_level(own_host, new)
    assert feature_level(own_host, old) == level - 1, "the last of --old and --via must have the previous feature level"
    cluster = Cluster(own_host, programs=old).configure(certificates=True).bootstrap()
    client = Client(cluster)
    cause = client.sign_up("organizer").must("POST", "/v1/events", {"name": "A well", "currency": "USD"})["id"]
    donors = [client.sign_up(f"donor-{number}") for number in range(options.donors)]
    for donor in donors:
        money = {"amount": 90_000_000, "currency": "USD", "source": "tok_ok"}
        donor.must("POST", "/v1/wallet/top-ups", money, key="top-up")

    is_over = threading.Event()
    with concurrent.futures.ThreadPoolExecutor(len(donors)) as pool:
        giving = [pool.submit(donate, donor, cause, is_over) for donor in donors]
        try:
            switch_back_and_forth(cluster, old, new)
            finalize(cluster, level)
            refuse_old_program(cluster, old, new)
        finally:
            is_over.set()

    amounts = [amount for future in giving for amount in future.result()]
    for node in cluster.nodes:
        totals = client.call("GET", f"/v1/events/{cause}/totals", node=node)
        assert (totals["count"], totals["raised"]["amount"]) == (len(amounts), sum(amounts))
    cluster.run("galactl verify")
    say(f"each of {len(amounts)} gifts counts once on every node")
