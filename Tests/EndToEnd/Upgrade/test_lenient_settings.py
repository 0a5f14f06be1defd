"""Nodes whose settings have turned the security rules off are upgraded one at a time.

Each new node starts, and logs the settings that it ignores. The operator and staff can sign in throughout, and no node
takes the difference between the old and the new rules for an incident.
"""

import json
import time

from harness import PASSWORD, Client, Cluster, Sandbox, gift

LENIENT = {
    "security": {
        "staffLogins": "basic", "secondFactor": "optional", "operatorLogin": "anywhere", "commonPasswords": "allow",
    },
    "http": {"metrics": "open"},
}
GRACE_SECONDS = 5
# A difference in the access settings becomes an incident after six grace periods.
OBSERVED_SECONDS = 7 * GRACE_SECONDS


def open_site(cluster):
    """Ada is an admin without a second factor, and Olga owns a charity that has real money. Returns its path."""
    cluster.run("galactl user create-admin ada --name Ada --email ada@example.test", input=PASSWORD)
    olga = Client(cluster).sign_up("olga")
    charity = olga.must("POST", "/v1/organizations", {"name": "Wells"}, key="charity")["id"]
    details = {"name": "A well", "currency": "USD", "organizationId": charity}
    cause = olga.must("POST", "/v1/events", details, key="cause")["id"]
    olga.must("POST", "/v1/donations", gift(cause, 500, {"type": "card", "token": "tok_ok"}), key="gift")
    Client(cluster).sign_in("ada").must("GET", "/v1/users")
    return f"/v1/organizations/{charity}"


def expect_logins(cluster, node, charity):
    def token(username, password=PASSWORD):
        login = {"username": username, "password": password}
        return Client(cluster).must("POST", "/v1/sessions", login, nodes=[node.id])["accessToken"]

    operator = token(cluster.credentials["username"], cluster.credentials["password"])
    callers = {"/v1/cluster": operator, "/v1/users/me": token("ada"), charity + "/donors": token("olga")}
    for path, caller in callers.items():
        Client(cluster, caller).must("GET", path, nodes=[node.id])


def expect_no_difference(cluster):
    """Each node is asked, because each compares the others' settings with its own."""
    end = time.monotonic() + OBSERVED_SECONDS
    while time.monotonic() < end:
        for node in cluster:
            checks = cluster.operator.must("GET", "/v1/cluster/checks", nodes=[node.id])["checks"]
            found = [each for each in checks if "access-settings" in each["name"] and each["status"] != "ok"]
            assert not found, f"node {node.id}: {json.dumps(found)}"
        time.sleep(1)
    subjects = [mail["Subject"] for mail in cluster.sandbox.mails("ada@example.test")]
    assert not [subject for subject in subjects if "who can log in" in subject]


def test_lenient_nodes_are_upgraded_without_a_lockout_or_an_incident(own_host, options):
    settings = LENIENT | {"store": {"partitions": 2}, "incidents": {"graceSeconds": GRACE_SECONDS}}
    sandbox = Sandbox(own_host, api_key="sk_live_trial")
    cluster = Cluster(own_host, programs=options.old).configure(settings, sandbox=sandbox).bootstrap()
    charity = open_site(cluster)
    for node in cluster:
        node.restart(options.programs)
        ignored = [line for line in node.log.read_text().splitlines() if "Ignored a setting" in line]
        for name in (f"{section}.{name}" for section in LENIENT for name in LENIENT[section]):
            assert any(name in line for line in ignored), f"node {node.id} has not logged that it ignores {name}"
        expect_logins(cluster, node, charity)
        expect_no_difference(cluster)

    ada = Client(cluster).sign_in("ada")
    ada.ask("GET", "/v1/users").expect(403)
    ada.add_second_factor()
    ada.must("GET", "/v1/users")
    cluster.run("galactl verify")
