"""No money is dated by a cluster time that is late, and clocks that jump in a running cluster stop no payment."""

import datetime
import time

import pytest
from harness import PASSWORD, Client, Cluster, Sandbox, check, faketime, gift, manual, say, wait_for

CARD = {"type": "card", "token": "tok_ok"}
CHECKOUT = {"type": "checkout", "returnUrl": "https://example.org/thanks"}
PROFILE = {"legalName": "River Homes Trust", "address": "1 Quay", "timeZone": "UTC"}


def day(offset=0):
    return str(datetime.datetime.now(datetime.UTC).date() + datetime.timedelta(days=offset))


def open_charity(cluster):
    """Returns the path of Ada's organization, and the id of its cause."""
    ada = Client(cluster).sign_up("ada")
    organization = ada.must("POST", "/v1/organizations", {"name": "River Homes"}, key="charity")["id"]
    path = f"/v1/organizations/{organization}"
    ada.must("PUT", f"{path}/profile", PROFILE)
    cluster.operator.ask("POST", f"{path}/approve").expect()
    cause = {"name": "Roofs", "currency": "USD", "organizationId": organization}
    return path, ada.must("POST", "/v1/events", cause, key="cause")["id"]


def receipt_days(ada, charity, count):
    """Waits for that many receipts, and returns the day of the gift on each, by its amount."""

    def listed():
        return ada.must("GET", f"{charity}/receipts")["items"]

    wait_for(lambda: len(listed()) >= count, f"{count} receipts", 90)
    lines = [ada.must("GET", f"{charity}/receipts/{item['number']}")["gifts"][0] for item in listed()]
    return {line["amount"]["amount"]: line["date"] for line in lines}


def await_doctor(cluster, words):
    wait_for(lambda: words in cluster.run("galactl doctor", code=None).stdout, f"doctor to say: {words}")


def test_after_three_days_of_outage_no_receipt_gets_a_wrong_date(own_host):
    sandbox = Sandbox(own_host)
    cluster = Cluster(own_host).configure(sandbox=sandbox)
    for process in (sandbox, *cluster):
        process.prefix = faketime(own_host, "-3d")
    cluster.bootstrap().sign_in_operator()
    charity, cause = open_charity(cluster)
    page = Client(cluster).sign_in("ada").must("POST", "/v1/donations", gift(cause, 500, CHECKOUT), key="before")
    cluster.kill()
    sandbox.enter_card(page["nextAction"]["url"])
    sandbox.kill()

    for process in (sandbox, *cluster):
        process.prefix = []
    sandbox.start()
    cluster.start().sign_in_operator()
    ada = Client(cluster).sign_in("ada")
    for node in cluster.nodes:
        refusal = ada.send("POST", "/v1/donations", gift(cause, 600, CARD), key="after", node=node).expect(503)
        check(refusal.json["code"] == "date-unconfirmed", f"node {node} says why it takes no payment", refusal)
    await_doctor(cluster, "no payment starts")
    check(list(sandbox.charges().values()) == [500], "nothing is charged", sandbox.charges())
    check(ada.must("GET", f"{charity}/receipts")["items"] == [], "nothing is booked")

    cluster.run(manual("Clocks", {"2027-01-04": day()})[0])
    ada = Client(cluster).sign_in("ada")
    ada.must("POST", "/v1/donations", gift(cause, 600, CARD), key="after")
    days = receipt_days(ada, charity, 2)
    check(days == {500: day(-3), 600: day()}, "each receipt has the day of its charge", days)
    cluster.run("galactl verify")
    say(f"three days off: payments wait for the confirmation, and the receipts are dated {days}")


def test_clocks_that_jump_in_a_running_cluster_stop_no_payment(own_host):
    offset = own_host.directory / "offset"
    offset.write_text("+0d")
    cluster = Cluster(own_host).configure(sandbox=Sandbox(own_host))
    for node in cluster:
        node.prefix = faketime(own_host, offset)
    charity, cause = open_charity(cluster.bootstrap())

    jumped = offset.with_suffix(".new")
    jumped.write_text("+3d")
    jumped.replace(offset)
    await_doctor(cluster, "timers and expiry do not follow")
    ada = Client(cluster).sign_in("ada")
    for node in cluster.nodes:
        ada.call("POST", "/v1/donations", gift(cause, 100 * node, CARD), key=f"node-{node}", node=node)
    days = receipt_days(ada, charity, 3)
    check(set(days.values()) == {day()}, "the receipts have the true day", days)
    say(f"clocks three days ahead in a running cluster: each node takes payments, dated {day()}")


@pytest.mark.parametrize("shift", ["+1h", "-1h"])
def test_one_wrong_clock_refuses_no_token(own_host, shift):
    cluster = Cluster(own_host).configure().bootstrap()
    Client(cluster).sign_up("ada")
    cluster[3].prefix = faketime(own_host, shift)
    cluster[3].restart()
    await_doctor(cluster, "the nodes' clocks differ")
    time.sleep(2)
    login = {"username": "ada", "password": PASSWORD}
    for issuer in cluster.nodes:
        token = Client(cluster).call("POST", "/v1/sessions", login, node=issuer)["accessToken"]
        for node in cluster.nodes:
            Client(cluster, token).send("GET", "/v1/users/me", node=node).expect()
