"""Follows docs/operating/upgrade.md with three nodes under load: upgrade, roll back, upgrade.

Donors donate throughout: each request is sent once, and retried once on another node if the first does not respond.

  - No request needs a third attempt, and each donation counts exactly once, as seen through every node.
  - Jobs of the old release are pending at the first restart, and all its mail until the end. Each donation is mailed
    once, and the receipts' numbers have no gap.
  - If the new programs have a newer level, `galactl upgrade finalize` changes nothing while a node is old or down.
    Afterwards, the old program refuses the data.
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
from Upgrade.steps import OLDEST_LEVEL, await_backfills, feature_level


def donate(donor, cause, is_over):
    """Gives through any node, also a stopped one. Returns the amounts."""
    amounts, nodes = [], list(donor.cluster.nodes)
    while not is_over.wait(0.05):
        amounts.append(random.randint(1, 100))
        body, key = gift(cause, amounts[-1]), f"gift-{len(amounts)}"
        response = donor.ask("POST", "/v1/donations", body, key=key, nodes=nodes, timeout=10).expect(201)
        assert len(response.failures) <= 1, f"{key} of {donor.name} needed a third attempt"
    return amounts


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


def has_newer_level(host, options):
    return feature_level(host, options.programs) > feature_level(host, options.old)


def switch_back_and_forth(cluster, options):
    old, new = options.old, options.programs
    for programs in (new, old, new):
        for node in cluster:
            node.restart(programs)
            time.sleep(1)
            say(f"node {node.id} runs {programs}")
            if programs == new and node.id < 3 and has_newer_level(cluster.host, options):
                cluster.run("galactl upgrade finalize --yes", code=1, words="runs a program that knows levels up to")


def finalize(cluster):
    level = feature_level(cluster.host, cluster.host.programs)
    cluster[2].stop()
    time.sleep(2)
    cluster.run("galactl upgrade finalize --yes", code=1, words="node 2 is down")
    cluster[2].start()
    time.sleep(1)
    _, screen = answer(cluster, "galactl upgrade finalize", "no")
    assert "A rollback is then impossible." in screen and "nothing was changed" in screen, screen
    cluster.run("galactl upgrade status", words=f"level {level} is available: galactl upgrade finalize")
    began = time.monotonic()
    cluster.run("galactl upgrade finalize --yes")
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


def test_an_upgrade_and_its_rollback_lose_no_gift(own_host, options):
    old, new = options.old, options.programs
    assert feature_level(own_host, old) >= OLDEST_LEVEL, "programs of an earlier level belong in --earlier"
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
    await_backfills(cluster)
    donors = [client.sign_up(f"donor-{number}") for number in range(options.donors)]
    for donor in donors:
        money = {"amount": 90_000_000, "currency": "USD", "source": "tok_ok"}
        donor.must("POST", "/v1/wallet/top-ups", money, key="top-up")

    is_over = threading.Event()
    with concurrent.futures.ThreadPoolExecutor(len(donors)) as pool:
        giving = [pool.submit(donate, donor, cause, is_over) for donor in donors]
        try:
            await_pending_jobs(cluster)
            switch_back_and_forth(cluster, options)
            if has_newer_level(own_host, options):
                finalize(cluster)
                refuse_old_program(cluster, old, new)
            assert not receipt_mails(sandbox), "the old release's mail must stay pending through the upgrade"
            cluster.run("galactl config set effects run")
        finally:
            is_over.set()

    amounts = [amount for future in giving for amount in future.result()]
    for node in cluster.nodes:
        totals = client.call("GET", f"/v1/events/{cause}/totals", node=node)
        assert (totals["count"], totals["raised"]["amount"]) == (len(amounts), sum(amounts))
    check_receipts(cluster, sandbox, organizer, organization, len(amounts))
    cluster.run("galactl verify")
    say(f"each of {len(amounts)} gifts counts once on every node, and has one number and one mail")
