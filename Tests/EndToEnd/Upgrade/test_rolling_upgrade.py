"""Tests a rolling upgrade of a real three-node cluster under donation load: upgrade, roll back, upgrade, finalize.

Bootstraps a cluster with the old binaries, switches it node by node to the new ones and back, and finally raises the
cluster's feature level. Donors donate throughout: each request is sent once, and retried once on another node if the
first does not respond. The trial checks that:

  - no request needs a third attempt, and each donation counts exactly once, as seen through every node;
  - jobs of the old release are pending at the first restart, and all its mail until the level is raised. Each donation
    is mailed once, and the receipts' numbers have no gap;
  - while a node is old or down, `galactl upgrade finalize` fails with exit code 1 and changes nothing;
  - after finalizing, the old binary refuses to open the data, and the new one continues with it.
"""

import collections
import concurrent.futures
import json
import random
import re
import threading
import time

from Backup.test_plans import answer
from harness import Client, Cluster, Sandbox, gift, say, wait_for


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


def is_backfilled(cluster):
    return all(item["state"] == "readable" for item in cluster.operator.must("GET", "/v1/cluster/backfills")["items"])


def pending_jobs(cluster, kind):
    return cluster.operator.must("GET", f"/v1/jobs?kind={kind}")["items"]


def await_pending_jobs(cluster):
    """Jobs that only commit cannot be held, but under load they wait for their batch."""
    for kind in ("mail", "donation-settled", "gifts-received"):
        wait_for(lambda kind=kind: pending_jobs(cluster, kind), f"a pending {kind} job")


def receipt_mails(sandbox):
    """Counts the mails about each donation."""
    sources = [file.read_bytes() for file in (sandbox.directory / "outbox").rglob("*.eml")]
    return collections.Counter(re.findall(rb"Gala-About: donation/(\d+)", b"".join(sources)))


def check_receipts(cluster, sandbox, organizer, organization, count):
    for kind in ("donation-settled", "gifts-received", "mail"):
        wait_for(lambda kind=kind: not pending_jobs(cluster, kind), f"the end of the {kind} jobs", seconds=300)
    assert not cluster.operator.must("GET", "/v1/jobs?status=dead")["items"]
    numbers, query = [], ""
    while query is not None:
        page = organizer.must("GET", f"/v1/organizations/{organization}/receipts?limit=100{query}")
        numbers += [receipt["number"] for receipt in page["items"]]
        query = page.get("nextCursor") and f"&cursor={page['nextCursor']}"
    assert sorted(numbers) == [f"R-{number:06}" for number in range(1, count + 1)]
    mailed = receipt_mails(sandbox)
    assert (len(mailed), set(mailed.values())) == (count, {1})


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
    _, screen = answer(cluster, "galactl upgrade finalize", "no")
    assert "A rollback is then impossible." in screen and "nothing was changed" in screen, screen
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
    sandbox = Sandbox(own_host).start("--keep", "1000000")
    mail = {name: sandbox.settings[name] for name in ("mail", "notifications")}
    cluster = Cluster(own_host, programs=old).configure(mail, certificates=True).bootstrap()
    cluster.lift_mail_quota()
    cluster.run("galactl config set effects hold")
    client = Client(cluster)
    organizer = client.sign_up("organizer")
    organization = organizer.must("POST", "/v1/organizations", {"name": "Wells"})["id"]
    event = {"name": "A well", "currency": "USD", "organizationId": organization}
    cause = organizer.must("POST", "/v1/events", event)["id"]
    wait_for(lambda: is_backfilled(cluster), "the backfills, from which on receipts are numbered")
    donors = [client.sign_up(f"donor-{number}") for number in range(options.donors)]
    for donor in donors:
        money = {"amount": 90_000_000, "currency": "USD", "source": "tok_ok"}
        donor.must("POST", "/v1/wallet/top-ups", money, key="top-up")

    is_over = threading.Event()
    with concurrent.futures.ThreadPoolExecutor(len(donors)) as pool:
        giving = [pool.submit(donate, donor, cause, is_over) for donor in donors]
        try:
            await_pending_jobs(cluster)
            switch_back_and_forth(cluster, old, new)
            finalize(cluster, level)
            assert not receipt_mails(sandbox), "the old release's mail must stay pending through the upgrade"
            cluster.run("galactl config set effects run")
            refuse_old_program(cluster, old, new)
        finally:
            is_over.set()

    amounts = [amount for future in giving for amount in future.result()]
    for node in cluster.nodes:
        totals = client.call("GET", f"/v1/events/{cause}/totals", node=node)
        assert (totals["count"], totals["raised"]["amount"]) == (len(amounts), sum(amounts))
    check_receipts(cluster, sandbox, organizer, organization, len(amounts))
    cluster.run("galactl verify")
    say(f"each of {len(amounts)} gifts counts once on every node, and has one number and one mail")
