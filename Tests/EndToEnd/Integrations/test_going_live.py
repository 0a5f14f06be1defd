"""Follows docs/operating/setup-by-hand.md from the package's settings to the first gift. The sandbox, with a live key,
takes the place of Stripe and of the mail server. The second test ends a rehearsal.
"""

import json
import re

from harness import ROOT, Client, Cluster, Host, Sandbox, check, eventually, gift, manual, random_key, write_json

DECLINES_PER_ADDRESS = 3


def follow_manual(cluster: Cluster, sandbox: Sandbox) -> None:
    """Applies the manual's JSON fragments, with its hosts and secrets replaced by local ones."""
    text = (ROOT / "docs/operating/setup-by-hand.md").read_text().replace("/etc/gala", str(cluster.directory))
    fragments = []
    for fragment in map(json.loads, re.findall(r"```json\n(.*?)```", text, re.DOTALL)):
        if "apiKey" in fragment:
            secrets = {"apiKey": sandbox.api_key, "callbackSecrets": [sandbox.callback_secret]}
            write_json(cluster.directory / "gateway.json", fragment | secrets)
        elif "linkKeys" in fragment:
            write_json(cluster.directory / "notifications.json", {"linkKeys": [random_key()]})
        else:
            fragments.append(fragment)
    local = {
        "gateway": {"url": sandbox.url, "answerSeconds": 20},
        "mail": sandbox.settings["mail"],
        "security": {"declinesPerAddress": DECLINES_PER_ADDRESS},
    }
    for node in cluster:
        node.configure(*fragments, cluster.identity(node), local)


def open_site(cluster: Cluster) -> str:
    """Gives the site to Olga's charity, and returns its cause."""
    olga = Client(cluster).sign_up("olga")
    charity = olga.must("POST", "/v1/organizations", {"name": "Helping Hands"}, key="charity")["id"]
    texts = {"contactEmail": "hello@example.test", "privacyNotice": "We keep names.", "refundPolicy": "Ask us."}
    olga.must("PUT", f"/v1/organizations/{charity}/profile", texts)
    cluster.galactl("config", "set", "site.organization", charity)
    return olga.must("POST", "/v1/events", {"name": "A well", "currency": "USD"}, key="cause")["id"]


def check_first_gift(cluster: Cluster, sandbox: Sandbox, event: str) -> None:
    donor = Client(cluster).sign_up("dora")
    source = {"type": "checkout", "returnUrl": "https://gala.example.org/"}
    donation = donor.call("POST", "/v1/donations", gift(event, 500, source), key="first")
    location = f"/v1/donations/{donation['id']}"
    eventually(lambda: "nextAction" in donor.call("GET", location), "the gift has a card page")
    sandbox.enter_card(donor.call("GET", location)["nextAction"]["url"])
    totals = f"/v1/events/{event}/totals"
    eventually(lambda: Client(cluster).call("GET", totals)["count"] == 1, "the gift arrives")
    outbox = "/outbox?to=dora@example.test"
    eventually(lambda: "Receipt for your gift of $5" in sandbox.send("GET", outbox).text, "its receipt is mailed")
    check("TEST" not in sandbox.send("GET", outbox).text, "the receipt is not marked as a test")
    check(b"Test mode" not in cluster[1].send("GET", "/").content, "nor is the start page")
    [intent] = sandbox.charges()
    sandbox.dashboard("refund", intent=intent)
    cluster.galactl("ledger", "reconcile")
    cluster.galactl("verify")
    balance = cluster.operator.call("GET", f"/v1/events/{event}/balance")
    check(balance["gifts"]["available"] == 0, "the cause has nothing to pay out", balance)


def check_card_testing(cluster: Cluster, event: str) -> None:
    def decline(name: str, client: str, node: int) -> int:
        user, body = Client(cluster).sign_up(name), gift(event, 500, {"type": "card", "token": "tok_declined"})
        return user.send("POST", "/v1/donations", body, key=name, headers={"X-Forwarded-For": client}, node=node).status

    statuses = [decline(f"user{n}", "192.0.2.1", n % 3 + 1) for n in range(DECLINES_PER_ADDRESS + 1)]
    expected = [402] * DECLINES_PER_ADDRESS + [429]
    check(statuses == expected, "declines count per client, over accounts and nodes", statuses)
    check(decline("nora", "192.0.2.2", 1) == 402, "another client's card is still tried")


def test_the_checklist_leads_to_the_first_gift(host: Host) -> None:
    packaged = json.loads((ROOT / "cluster/package/node.json").read_text())
    cluster = Cluster(host).configure({"store": {"partitions": 2}}, defaults=packaged).bootstrap()
    eventually(lambda: cluster.galactl("doctor", code=None).code == 0, "with the package's settings, doctor passes")
    output = cluster.galactl("doctor", "--strict", code=1).output
    warned = set(re.findall(r"^warn +\S+ +([a-z-]+):", output, re.MULTILINE))
    expected = {"site", "mode", "mail", "backup", "site-owner"}
    check(warned == expected, "with --strict it fails, and names the missing steps", output)
    cluster.kill()

    sandbox = Sandbox(host, api_key="sk_live_trial")
    sandbox.call_back(cluster)
    follow_manual(cluster, sandbox.start())
    cluster.start()
    cluster.galactl("backup", "create", host.second_disk() / "backup")
    event = open_site(cluster)
    cluster.galactl("doctor", "--strict")
    cluster.galactl("mail", "test", "you@example.test")
    check_first_gift(cluster, sandbox, event)
    check_card_testing(cluster, event)
    cluster.galactl("doctor", "--strict")


def test_a_rehearsal_is_carried_over(own_host: Host) -> None:
    def reserve(cluster: Cluster) -> int:
        body = {"eventId": event, "items": [{"ticketTypeId": seat, "quantity": 2}]}
        return Client(cluster).sign_in("olga").ask("POST", "/v1/reservations", body, key="seats").status

    rehearsal = Cluster(own_host, "rehearsal", size=1).configure(sandbox=Sandbox(own_host)).bootstrap()
    event = open_site(rehearsal)
    olga = Client(rehearsal).sign_in("olga")
    seats = {"name": "Seat", "price": 0, "quantity": 2}
    seat = olga.must("POST", f"/v1/events/{event}/ticket-types", seats, key="seat")["id"]
    olga.must("POST", "/v1/donations", gift(event, 500, {"type": "card", "token": "tok_ok"}), key="gift")
    check(reserve(rehearsal) == 201, "the rehearsal sells out")
    create, carry_over, *afterwards = manual("End a rehearsal", {"/var/backups/gala": own_host.directory})
    rehearsal.run(create)
    rehearsal.run(carry_over)
    rehearsal.stop()

    sandbox = Sandbox(own_host, "stripe", api_key="sk_live_trial")
    live = Cluster(own_host, "live").configure({"site": {"url": "https://gala.example.org"}}, sandbox=sandbox)
    sandbox.call_back(live)
    sandbox.start()
    live.start("--bootstrap", "--restore", probe="/livez")
    for command in afterwards:
        live.run(command)
    check(live.operator.must("GET", "/v1/site")["name"] == "Helping Hands", "the site is still the charity's")
    check(live.operator.must("GET", f"/v1/events/{event}/totals")["count"] == 0, "its cause has no gift")
    check(reserve(live) == 201, "all tickets are on sale again")
    check_first_gift(live, sandbox, event)
