"""Concurrent puts and gets over HTTP and gRPC stay linearizable through a rolling upgrade and its rollback.

Each writer puts ascending numbers to a key of its own, and reads each one back through any node. In the mixed cluster,
each node leads the keys in turn. Puts may share a log entry only once the new level is finalized.
"""

import base64
import concurrent.futures
import json
import random
import re
import threading
import time
import typing

from Etcd.protocols import GRPC
from Etcd.systems import Gala
from harness import Failed, say, wait_for
from Namespaces.application import Application, encoded
from Upgrade.test_rolling_upgrade import finalize, has_newer_level, switch_back_and_forth

WRITERS_PER_PROTOCOL = 8
RETRY_SECONDS = 60
# The first byte of the namespaces' rows.
NAMESPACE_KEYS = "04"


class Put(typing.NamedTuple):
    version: int
    # If it was sent more than once, another copy may take effect at any later time.
    was_repeated: bool


class HTTPKeys:
    def __init__(self, cluster):
        self.app = Application.create(cluster, "shop")

    def put(self, key, text):
        response = self.app.ask("PUT", f"/kv/{key}", text.encode()).expect()
        return Put(self.version_of(response), bool(response.failures))

    def get(self, key):
        response = self.app.ask("GET", f"/kv/{key}").expect()
        return response.text, self.version_of(response)

    @staticmethod
    def version_of(response):
        return int(response.headers["ETag"].strip('"'))


class GRPCKeys:
    def __init__(self, gala):
        self.cluster = gala.cluster
        self.channels = {node: GRPC(url) for node, url in gala.urls.items()}

    def call(self, path, body):
        """Returns the response of any node, and whether the request was repeated."""
        end, failure = time.monotonic() + RETRY_SECONDS, None
        while time.monotonic() < end:
            response = self.channels[random.choice(self.cluster.serving())].call(path, json.dumps(body).encode())
            if response.status == "OK":
                return response.json, failure is not None
            assert response.status == "UNAVAILABLE", response
            failure = response
            time.sleep(0.2)
        raise Failed(f"{path} kept failing: {failure}")

    def put(self, key, text):
        response, was_repeated = self.call("kv/put", {"key": encoded(key), "value": encoded(text)})
        return Put(int(response["header"]["revision"]), was_repeated)

    def get(self, key):
        response, _ = self.call("kv/range", {"key": encoded(key)})
        (entry,) = response["kvs"]
        assert int(response["header"]["revision"]) >= int(entry["mod_revision"]), response
        return base64.b64decode(entry["value"]).decode(), int(entry["mod_revision"])


class Writer:
    def __init__(self, keys, key):
        self.keys, self.key = keys, key
        self.puts = []

    def run(self, is_over):
        while not is_over.is_set():
            put = self.keys.put(self.key, str(len(self.puts)))
            assert not self.puts or put.version > self.puts[-1].version, f"the version of {self.key} went back"
            self.puts.append(put)
            self.check_latest()

    def check_latest(self):
        text, version = self.keys.get(self.key)
        is_latest = (int(text), version) == (len(self.puts) - 1, self.puts[-1].version)
        is_late_copy = version > self.puts[-1].version and self.puts[int(text)].was_repeated
        assert is_latest or is_late_copy, f"{self.key} is {text} at {version}, after {self.puts[-1]}"


def await_progress(writers, tasks):
    goals = [len(writer.puts) + 10 for writer in writers]

    def has_progressed():
        for task in tasks:
            if task.done():
                task.result()
        return all(len(writer.puts) >= goal for writer, goal in zip(writers, goals, strict=True))

    wait_for(has_progressed, "each writer's puts and gets")


def lead_keys(cluster, node):
    def leads():
        partitions = [each for each in cluster.operator.must("GET", "/v1/cluster")["partitions"] if each.get("keys")]
        (own,) = (each for each in partitions if each["keys"]["lower"] <= NAMESPACE_KEYS < each["keys"]["upper"])
        if own["leader"] not in (None, str(node.id)):
            path = f"/v1/cluster/partitions/{own['id']}/transfer-leadership"
            cluster.operator.send("POST", path, {"to": str(node.id)}, node=int(own["leader"]))
        return own["leader"] == str(node.id)

    wait_for(leads, f"node {node.id} leads the keys")


def shared_puts(cluster):
    pattern = re.compile(r"^gala_transactions_shared_puts_total (\S+)$", re.MULTILINE)
    return sum(int(float(count)) for node in cluster for count in pattern.findall(node.metrics()))


def test_puts_and_gets_outlast_an_upgrade(own_host, options):
    gala = Gala(own_host, namespace="gateway", programs=options.old)
    cluster = gala.cluster
    protocols = (HTTPKeys(cluster), GRPCKeys(gala))
    writers = [Writer(keys, f"key-{number}") for keys in protocols for number in range(WRITERS_PER_PROTOCOL)]
    is_over = threading.Event()

    def pass_leadership_around():
        for node in cluster:
            lead_keys(cluster, node)
            await_progress(writers, tasks)

    with concurrent.futures.ThreadPoolExecutor(len(writers)) as pool:
        tasks = [pool.submit(writer.run, is_over) for writer in writers]
        try:
            await_progress(writers, tasks)
            cluster[1].restart(options.programs)
            pass_leadership_around()
            assert shared_puts(cluster) == 0
            switch_back_and_forth(cluster, options)
            await_progress(writers, tasks)
            if has_newer_level(own_host, options):
                finalize(cluster)
                pass_leadership_around()
                assert shared_puts(cluster) > 0
        finally:
            is_over.set()
    for task in tasks:
        task.result()
    for writer in writers:
        writer.check_latest()
    versions = [put.version for writer in writers for put in writer.puts]
    assert len(set(versions)) == len(versions), "two puts have one version"
    cluster.run("galactl partition compare")
    cluster.run("galactl verify")
    say(f"each of {len(versions)} puts was read back, and {shared_puts(cluster)} shared their log entries")
