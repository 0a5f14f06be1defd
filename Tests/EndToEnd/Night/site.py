"""A charity's site as it is deployed: the package's settings, the manual's nginx, a live key, and a mail server."""

import collections
import json
import os
import re

import clusters
import mailsink
from harness import ROOT, Client, Cluster, Sandbox, nginx, reserve_port, wait_for

from .gateway import Gateway

PACER = "gateway.callsPerSecond"
# The share of the account's rate that Gala takes by default at Stripe.
PACER_SHARE = 0.6
PROFILE = {
    "legalName": "Helping Hands Trust",
    "address": "1 Quay Street\nBoston",
    "contactEmail": "hello@example.test",
}


class Site:
    def __init__(self, host, plan):
        self.host, self.plan = host, plan
        self.sandbox = Sandbox(host, api_key="sk_live_night")
        self.gateway = Gateway(self.sandbox, plan.latency_seconds, plan.gateway_rate, plan.endpoint_rate)
        self.mail = host.cleanup.enter_context(mailsink.MailSink())
        self.cluster = Cluster(host, size=plan.nodes)
        self.tls = self.cause = self.cause_url = self.is_paced = self.owner = self.charity = None
        self.last_counts, self.rivals = {}, []

    def start(self):
        port, callback_port = reserve_port(), reserve_port()
        url = f"https://{nginx.ADDRESS}:{port}"
        settings = self.mail.settings | {
            "gateway": {"url": self.gateway.url},
            "http": {"trustedProxies": [nginx.ADDRESS]},
            "site": {"url": url},
        }
        self.cluster.configure(settings, sandbox=self.sandbox, certificates=self.plan.nodes > 1, defaults=None)
        self.sandbox.callbacks = [f"http://{nginx.ADDRESS}:{callback_port}/v1/gateway/callbacks"]
        self.sandbox.start()
        self.cluster.bootstrap()
        self.tls = nginx.start(self.host, self.cluster, port, callback_port)
        self.open_cause()
        self.cause_url = f"{url}/causes/{self.cause}"
        if self.plan.has_one_leader:
            for node in list(self.cluster)[1:]:
                self.cluster.galactl("node", "drain", node.id)

    def starve(self, rivals):
        core = str(min(os.sched_getaffinity(0)))
        for node in self.cluster:
            self.host.run(["taskset", "--all-tasks", "--pid", "--cpu-list", core, node.process.pid])
        spin = ["taskset", "--cpu-list", core, "sh", "-c", "while :; do :; done"]
        self.rivals = [self.host.spawn(spin) for _ in range(rivals)]

    def end_rivals(self):
        for rival in self.rivals:
            rival.kill()

    def open_cause(self):
        olga = Client(self.cluster).sign_up("olga")
        charity = olga.must("POST", "/v1/organizations", {"name": "Helping Hands"}, key="charity")["id"]
        self.owner, self.charity = olga, charity
        olga.must("PUT", f"/v1/organizations/{charity}/profile", PROFILE)
        package = json.loads((ROOT / "cluster/package/node.json").read_text())
        settings = {f"{section}.{name}": value for section in package for name, value in package[section].items()}
        settings |= {"site.organization": charity, PACER: max(1, round(self.plan.gateway_rate * PACER_SHARE))}
        self.is_paced = PACER in self.configure(settings)
        cause = {"name": "A well", "currency": "USD", "goal": 2_000_000, "organizationId": charity}
        self.cause = olga.must("POST", "/v1/events", cause, key="cause")["id"]

    def configure(self, settings):
        """Sets those that are cluster settings in this release, and returns their names."""
        operator = self.cluster.operator
        known = [name for name in settings if operator.ask("GET", f"/v1/config/{name}").status == 200]
        for name in known:
            before = max(self.versions())
            self.cluster.galactl("config", "set", name, settings[name])
            wait_for(lambda before=before: min(self.versions()) > before, f"every node has {name}")
        return known

    def versions(self):
        return [node.get("configVersion", 0) for node in self.view()["nodes"]]

    def view(self):
        return self.cluster.operator.must("GET", "/v1/cluster")

    def kill_oracle(self):
        """Kills the node that issues timestamps, which every transaction needs."""
        leader = next(each["leader"] for each in self.view()["partitions"] if each["id"] == clusters.META_PARTITION)
        self.counts()
        self.cluster[int(leader)].kill()

    def counts(self):
        """Returns each node's metrics and processor time. A killed node keeps its last ones."""
        for node in self.cluster:
            if node.should_run:
                text = node.metrics()
                metrics = {name: float(value) for name, value in re.findall(r"^(gala_\w+) (\S+)$", text, re.MULTILINE)}
                self.last_counts[node.id] = metrics | {"processor": clusters.processor_seconds(node.process.pid)}
        return dict(self.last_counts)

    def receipt_numbers(self):
        """Returns the numbers in the charity's register, without their prefix."""
        numbers, cursor = [], ""
        while True:
            page = self.owner.must("GET", f"/v1/organizations/{self.charity}/receipts?limit=200{cursor}")
            numbers += [int(re.findall(r"\d+", receipt["number"])[-1]) for receipt in page["items"]]
            if not page["nextCursor"]:
                return numbers
            cursor = f"&cursor={page['nextCursor']}"

    def charges(self):
        """Counts the gateway's successful charges by amount."""
        amounts, cursor = collections.Counter(), ""
        while True:
            page = self.sandbox.call("GET", f"/v1/payment_intents?limit=100{cursor}")
            amounts.update(intent["amount"] for intent in page["data"] if intent["status"] == "succeeded")
            if not page["has_more"]:
                return amounts
            cursor = f"&starting_after={page['data'][-1]['id']}"
