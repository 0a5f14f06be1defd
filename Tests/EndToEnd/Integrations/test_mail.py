"""Sends receipts through a private Exim that first refuses to relay and is then repaired."""

import collections

from harness import Client, Cluster, Host, check, eventually, gift
from Integrations.exim import Exim

DONORS = ("ada", "ben", "cleo")
GIFTS_PER_DONOR = 4
REFUSAL = "550 relay not permitted"
RELAY_RULES = """
  deny    !hosts = {relay_from}
          message = relay not permitted
  deny    local_parts = gone
          condition = ${{if !exists{{{folder}/gone}}}}
          message = Unknown user
"""


def donate(user: Client, event: str, count: int) -> list[str]:
    """Returns the donations as their receipts name them."""
    top_up = {"amount": 100 * count, "currency": "USD", "source": "tok_ok"}
    user.call("POST", "/v1/wallet/top-ups", top_up, key="top-up")
    return [
        "donation/" + user.call("POST", "/v1/donations", gift(event, 100), key=f"gift-{n}")["id"] for n in range(count)
    ]


def email_status(user: Client) -> str:
    return str(user.call("GET", "/v1/users/me/notification-settings")["emailStatus"])


def metrics(cluster: Cluster, node: int) -> str:
    return cluster[node].metrics()


def while_refusing(cluster: Cluster, exim: Exim) -> None:
    eventually(lambda: REFUSAL in cluster.galactl("doctor", code=None).output, "doctor quotes the server's refusal")
    for node in cluster.nodes:
        cluster.galactl("doctor", node=node, code=1, words=REFUSAL)
    eventually(
        lambda: all('gala_mail_waiting{reply="550"}' in metrics(cluster, node) for node in cluster.nodes),
        "every node has a metric with the reply code",
    )
    dialogue = f"C: RCPT TO:<operator@example.test>\nS: {REFUSAL}"
    cluster.galactl("mail", "test", "operator@example.test", code=1, words=dialogue)
    check(not exim.delivered("Auto-Submitted", "auto-generated"), "nothing has been delivered")


def after_repair(cluster: Cluster, exim: Exim, donations: list[str]) -> None:
    cluster.galactl("mail", "test", "operator@example.test")
    eventually(lambda: exim.delivered("To", "operator@example.test"), "the test mail arrives")
    cluster.galactl("mail", "retry")
    eventually(lambda: len(exim.delivered("Gala-Notice", "donation-receipt")) >= len(donations), "receipts arrive")
    eventually(lambda: cluster.galactl("doctor", code=None).code == 0, "doctor passes again")
    receipts = collections.Counter(mail["Gala-About"] for mail in exim.delivered("Gala-Notice", "donation-receipt"))
    check(receipts == collections.Counter(donations), f"each of {len(donations)} donations has one receipt", receipts)
    eventually(lambda: "gala_mail_waiting{" not in metrics(cluster, 1), "the metric is gone")


def with_unknown_mailbox(cluster: Cluster, exim: Exim, event: str) -> None:
    user = Client(cluster).sign_up("gone")
    eventually(lambda: email_status(user) == "bounced", "an unknown mailbox is marked as bounced")
    (exim.folder / "gone").touch()
    cluster.galactl("mail", "clear-bounce", "gone")
    check(email_status(user) == "active", "galactl clears the mark")
    [donation] = donate(user, event, 1)
    eventually(lambda: exim.delivered("Gala-About", donation), "that user gets mail again")


def test_refused_receipts_wait_and_arrive_once_after_the_repair(host: Host) -> None:
    exim = Exim(host)
    with exim.running(RELAY_RULES.format(relay_from="!*", folder=exim.folder)):
        cluster = Cluster(host).configure({"store": {"partitions": 2}}, defaults=exim.settings).bootstrap()
        donors = [Client(cluster).sign_up(name) for name in DONORS]
        event = donors[0].call("POST", "/v1/events", {"name": "A well", "currency": "USD"})["id"]
        donations = [donation for donor in donors for donation in donate(donor, event, GIFTS_PER_DONOR)]
        while_refusing(cluster, exim)
    with exim.running(RELAY_RULES.format(relay_from="127.0.0.1", folder=exim.folder)):
        after_repair(cluster, exim, donations)
        check(all(email_status(donor) == "active" for donor in donors), "no donor is marked as bounced")
        with_unknown_mailbox(cluster, exim, event)
    cluster.galactl("verify")
