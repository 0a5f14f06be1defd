"""How nodes are started when a release is recorded: every setting in each of the three ways that there are."""
import json
import re

from . import sandbox
from .deployment import SANDBOX

SETTINGS = {
    "cluster.id": "promises",
    "cluster.peers": "1=${peer1},2=${peer2},3=${peer3}",
    "node.id": "${node}",
    "node.listen": "${peer${node}}",
    "node.certificate": "security/node-${node}.pem",
    "node.key": "security/node-${node}.key",
    "node.authority": "security/ca.pem",
    "node.zone": "zone${node}",
    "http.listen": "${http${node}}",
    "http.certificate": "security/node-${node}.pem",
    "http.key": "security/node-${node}.key",
    "http.connections": 500,
    "http.userRequestsPerSecond": 100000,
    "http.signUpsPerMinute": 100000,
    "http.trustedProxies": "192.0.2.0/24",
    "data.directory": "node${node}",
    "store.partitions": 8,
    "store.retentionSeconds": 7200,
    # The recording skips a week.
    "store.maxClockStepSeconds": 2592000,
    "security.accounts": "accounts.json",
    "security.tokenKeys": "token-keys.json",
    "security.tokenSeconds": 3600,
    "security.declinesPerUser": 100,
    "security.declinesPerAddress": 500,
    "log.level": "notice",
    "site.url": "https://gala.example.org",
    "mail.url": "smtp://${smtp}",
    "mail.tls": "none",
    "mail.authority": "security/ca.pem",
    "mail.from": "Gala <gala@example.org>",
    "sms.url": "http://${sandbox}/sms",
    "push.url": "http://${sandbox}/push",
    "notifications.secrets": "notifications.json",
    "notifications.firstRetrySeconds": 3,
    "notifications.unconfirmedPerDay": 1000,
    "inbound.secrets": "inbound.json",
    "webhooks.privateAddresses": "allow",
    "gateway.url": "http://${sandbox}",
    "gateway.secrets": "gateway.json",
    "gateway.currencies": "USD,EUR,GBP",
    # The maximum, so that a slow machine does not turn a 201 into a 202.
    "gateway.answerSeconds": 20,
    "gateway.cardPage": "http://${sandbox}/card",
    "tickets.holdSeconds": 3600,
    "tickets.paymentSeconds": 1800,
    "tickets.offerSeconds": 7200,
    "placement.deadSeconds": 3600,
    "placement.bytesPerSecond": 16777216,
    "placement.maxPartitions": 64,
    "placement.splitBytes": 0,
    "placement.splitRequestsPerSecond": 0,
    "events.listing": "all",
    "payments.feesBorneBy": "platform",
    "dispatch.socialSecrets": "social.json",
    "dispatch.commissionBasisPoints": 1200,
}
HTTP_TLS = ("http.certificate", "http.key")
PEER_TLS = ("node.certificate", "node.key", "node.authority")


def nodes(has_tls=True):
    """Node 1 has a file of settings, node 2 its environment, node 3 its command line.

    Node 2 serves plain HTTP: it receives the sandbox's callbacks, and the sandbox does not trust the cluster's CA.
    """
    omitted = {"1": (), "2": HTTP_TLS, "3": ()} if has_tls else dict.fromkeys("123", HTTP_TLS + PEER_TLS)
    file = {}
    for name, value in settings("1", omitted["1"]).items():
        section, member = name.split(".")
        file.setdefault(section, {})[member] = value
    file["cluster"]["peers"] = dict(peer.split("=") for peer in file["cluster"]["peers"].split(","))
    file["http"]["trustedProxies"] = file["http"]["trustedProxies"].split(",")
    definitions = {
        "1": {"arguments": ["--config", "node1.json"], "files": {"node1.json": file}},
        "2": {"arguments": ["serve"], "environment": environment(settings("2", omitted["2"]))},
        "3": {"arguments": ["serve", *options(settings("3", omitted["3"]))]},
    }
    for node, definition in definitions.items():
        definition["scheme"] = "http" if omitted[node] else "https"
    return {**definitions, SANDBOX: sandbox.DEFINITION}


def restore_target():
    """A single node of another cluster, with other partitions."""
    return single_node("restored", partitions=2)


def single_node(cluster="promises", partitions=4):
    values = settings("1", (*HTTP_TLS, *PEER_TLS, "cluster.peers"))
    values |= {"cluster.id": cluster, "store.partitions": partitions, "etcd.listen": "${etcd}"}
    arguments = [argument.replace("http2", "http1") for argument in sandbox.DEFINITION["arguments"]]
    return {
        "1": {"arguments": ["serve", *options(values)], "scheme": "http"},
        SANDBOX: {**sandbox.DEFINITION, "arguments": arguments},
    }


def settings(node, omitted):
    return {
        name: value.replace("${node}", node) if isinstance(value, str) else value
        for name, value in SETTINGS.items() if name not in omitted
    }


def spelled(values, separator):
    for name, value in values.items():
        yield re.sub(r"\.|(?=[A-Z])", separator, name), value if isinstance(value, str) else json.dumps(value)


def options(values):
    return [text for name, value in spelled(values, "-") for text in ("--" + name.lower(), value)]


def environment(values):
    return {"GALA_" + name.upper(): value for name, value in spelled(values, "_")}
