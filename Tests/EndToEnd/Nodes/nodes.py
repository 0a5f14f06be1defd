#!/usr/bin/env python3
"""Runs the procedures of "Change the nodes" in docs/OPERATIONS.md on real processes, under donation load.

One node grows into three. Then a node is started on an older copy, on another node's directory and on a wiped one, and
is replaced; a node's tables are rebuilt; a fourth and a fifth node join, and two leave. Every donation must count
exactly once, and `galactl doctor` and `galactl verify` must pass after each step.

Exit codes: 0, passed; 1, a check failed.
"""

import argparse
import http.client
import json
import pathlib
import random
import shutil
import signal
import subprocess
import sys
import tempfile
import threading
import time

PASSWORD = "correct horse battery"


class Violation(Exception):
    """Something that must hold does not."""


def expect(condition, text):
    if not condition:
        raise Violation(text)


def wait_for(what, condition, seconds=120):
    end = time.monotonic() + seconds
    while not condition():
        expect(time.monotonic() < end, f"timed out waiting for {what}")
        time.sleep(0.1)


class Cluster:
    """Nodes on the loopback interface. Each has a directory with its settings and its data."""

    def __init__(self, programs, root, port):
        self.gala, self.galactl = programs / "gala", programs / "galactl"
        self.root, self.port = root, port
        self.security = root / "security"
        self.processes = {}
        self.ports = {}
        self.token = ""

    def begin(self):
        for command in (["cert", "create-ca"], ["cert", "create-node", "1"]):
            subprocess.run([self.galactl, *command, "--directory", self.security], check=True, capture_output=True)
        admin = ["--directory", self.security, "--credentials", self.root / "admin.json", "--cluster-id", "nodes"]
        subprocess.run([self.gala, "create-admin", *admin], check=True, capture_output=True)
        self.token = json.loads((self.root / "admin.json").read_text())["token"]
        settings = {
            "cluster": {"id": "nodes"},
            "node": {
                "id": 1,
                "listen": f"127.0.0.1:{self.port + 51}",
                "certificate": f"{self.security}/node-1.pem",
                "key": f"{self.security}/node-1.key",
                "authority": f"{self.security}/ca.pem",
            },
            "http": {"listen": f"127.0.0.1:{self.port + 1}", "userRequestsPerSecond": 1_000_000},
            "data": {"directory": "data"},
            "security": {"accounts": f"{self.security}/accounts.json", "tokenKeys": f"{self.security}/token-keys.json"},
        }
        self.directory(1).mkdir()
        for directory in (self.directory(1), self.security):
            (directory / "node.json").write_text(json.dumps(settings))
        self.start(1, "--bootstrap")

    def directory(self, node):
        return self.root / f"node{node}"

    def data(self, node):
        return self.directory(node) / "data"

    def launch(self, node, *options):
        with open(self.root / f"node{node}.log", "ab") as log:
            command = [self.gala, "--config", "node.json", *options]
            return subprocess.Popen(command, cwd=self.directory(node), stdout=log, stderr=log)

    def start(self, node, *options):
        listen = json.loads((self.directory(node) / "node.json").read_text())["http"]["listen"]
        port = int(listen.rsplit(":", 1)[1])
        self.processes[node] = self.launch(node, *options)
        wait_for(f"node {node} to be ready", lambda: self.ask(port, "GET", "/readyz")[0] == 200)
        self.ports[node] = port

    def stop(self, node):
        del self.ports[node]
        self.processes[node].send_signal(signal.SIGTERM)
        expect(self.processes[node].wait(60) == 0, f"node {node} did not shut down cleanly")

    def expect_exit(self, node, words):
        code = self.processes[node].wait(60)
        said = (self.root / f"node{node}.log").read_text(errors="replace")[-4000:]
        expect(code == 2 and words in said, f"node {node} exited with {code}, and should have said {words!r}: {said}")

    def expect_refusal(self, node, words, *options):
        self.processes[node] = self.launch(node, *options)
        self.expect_exit(node, words)

    def ask(self, port, method, path, body=None, headers=None):
        connection = http.client.HTTPConnection("127.0.0.1", port, timeout=30)
        try:
            payload = None if body is None else json.dumps(body)
            connection.request(method, path, payload, {"Content-Type": "application/json", **(headers or {})})
            response = connection.getresponse()
            return response.status, response.read()
        except (OSError, http.client.HTTPException) as error:
            return 0, str(error).encode()
        finally:
            connection.close()

    def post(self, path, body, headers=None):
        """Sends a request through any node until it succeeds. Returns the response and the number of attempts."""
        for attempt in range(1, 100):
            status, response = self.ask(random.choice(list(self.ports.values())), "POST", path, body, headers)
            if status == 201:
                return json.loads(response), attempt
            expect(status in (0, 409, 503, 504), f"{path} returned {status}: {response!r}")
            time.sleep(0.1)
        raise Violation(f"{path} keeps failing: {response!r}")

    def ctl(self, *arguments):
        endpoints = ",".join(f"http://127.0.0.1:{port}" for port in self.ports.values())
        command = [self.galactl, *map(str, arguments), "--endpoint", endpoints, "--token", self.token]
        return subprocess.run(command, capture_output=True, text=True, timeout=300, check=False)

    def must(self, *arguments):
        result = self.ctl(*arguments)
        expect(result.returncode == 0, f"galactl {arguments}: {result.stdout}{result.stderr}")
        return result.stdout

    def add(self, node, *order):
        """Gives the order twice, as an operator would after an interruption, and starts the new node."""
        for _ in range(2):
            files = ["--directory", self.directory(node), "--security", self.security, "--output", "json"]
            added = json.loads(self.must("node", *order, *files))
            expect(added == {"node": str(node)}, f"expected node {node}: {added}")
        expect(self.ctl("doctor").returncode == 1, "doctor passes while a node is joining")
        self.start(node)

    def join(self, node):
        listen, http = f"127.0.0.1:{self.port + 50 + node}", f"127.0.0.1:{self.port + node}"
        self.add(node, "join", "--listen", listen, "--http", http)


class Donor(threading.Thread):
    def __init__(self, cluster):
        super().__init__(daemon=True)
        self.cluster = cluster
        self.is_over = threading.Event()
        self.samples = []
        self.failure = None
        user = {"username": "donor", "password": PASSWORD}
        cluster.post("/v1/users", {**user, "name": "Donor", "email": "donor@example.org"})
        self.headers = {"Authorization": f"Bearer {cluster.post('/v1/sessions', user)[0]['accessToken']}"}
        money = {"amount": 1_000_000_000, "currency": "USD", "source": "tok_ok"}
        cluster.post("/v1/wallet/top-ups", money, {**self.headers, "Idempotency-Key": "top-up"})
        self.cause = cluster.post("/v1/events", {"name": "A well", "currency": "USD"}, self.headers)[0]["id"]

    def run(self):
        gift = {"allocations": [{"eventId": self.cause, "amount": 1}], "currency": "USD", "source": {"type": "wallet"}}
        try:
            while not self.is_over.wait(0.01):
                began = time.monotonic()
                headers = {**self.headers, "Idempotency-Key": f"gift-{len(self.samples)}"}
                attempts = self.cluster.post("/v1/donations", gift, headers)[1]
                self.samples.append((time.monotonic() - began, attempts))
        except Violation as violation:
            self.failure = violation


def grow(cluster):
    cluster.join(2)
    cluster.join(3)


def refuse_wrong_directories(cluster):
    cluster.stop(2)
    shutil.copytree(cluster.data(2), cluster.root / "copy")
    cluster.start(2)
    time.sleep(2)
    cluster.stop(2)
    cluster.data(2).rename(cluster.root / "original")
    (cluster.root / "copy").rename(cluster.data(2))
    cluster.expect_refusal(2, "older copy")
    cluster.expect_refusal(2, "belongs to node 2", "--node-id", "9", "--cluster-peers", "9=127.0.0.1:1")
    shutil.rmtree(cluster.data(2))
    cluster.expect_refusal(2, "wiped or exchanged", "--bootstrap")
    shutil.rmtree(cluster.data(2))
    (cluster.root / "original").rename(cluster.data(2))
    cluster.start(2)


def replace(cluster):
    refused = cluster.ctl("node", "replace", 2, "--directory", cluster.directory(4), "--security", cluster.security)
    expect(refused.returncode == 1 and "is running" in refused.stderr, f"replaced a running node: {refused}")
    cluster.stop(2)
    wait_for("node 2 to be down", lambda: cluster.must("status").count(" down ") == 1)
    time.sleep(1)
    cluster.add(4, "replace", 2)


def rebuild_tables(cluster):
    cluster.stop(3)
    shutil.rmtree(cluster.data(3) / "engine")
    cluster.start(3)


def exchange_two_nodes(cluster):
    refused = cluster.ctl("node", "decommission", 1)
    expect(refused.returncode == 1 and "needs 3 replicas" in refused.stderr, f"shrank below three: {refused}")
    cluster.join(5)
    cluster.join(6)
    for node in (1, 3):
        del cluster.ports[node]
        cluster.must("node", "decommission", node)
        cluster.expect_exit(node, "is gone")
    cluster.expect_refusal(1, "is gone", "--bootstrap")


def trial(cluster):
    cluster.begin()
    donor = Donor(cluster)
    donor.start()
    for step in (grow, refuse_wrong_directories, replace, rebuild_tables, exchange_two_nodes):
        began, first = time.monotonic(), len(donor.samples)
        step(cluster)
        wait_for(f"doctor to pass after {step.__name__}", lambda: cluster.ctl("doctor").returncode == 0)
        took = time.monotonic() - began
        cluster.must("verify")
        expect(donor.failure is None, str(donor.failure))
        samples = sorted(donor.samples[first:])
        print(
            f"{step.__name__}: {took:.1f} s, {len(samples)} donations, p99 {samples[len(samples) * 99 // 100][0]:.3f} s, "
            f"at most {max(attempts for _, attempts in samples)} attempts",
            flush=True,
        )
    donor.is_over.set()
    donor.join(60)
    expect(donor.failure is None, str(donor.failure))
    for node, port in cluster.ports.items():
        totals = json.loads(cluster.ask(port, "GET", f"/v1/events/{donor.cause}/totals")[1])
        expect(totals["count"] == len(donor.samples), f"node {node} shows {totals} for {len(donor.samples)} donations")


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--programs", required=True, metavar="DIR", help="directory with gala and galactl")
    parser.add_argument("--port", type=int, default=22700, help="base port; the next 56 are used")
    options = parser.parse_args()
    root = pathlib.Path(tempfile.mkdtemp(prefix="gala-nodes-"))
    cluster = Cluster(pathlib.Path(options.programs).resolve(), root, options.port)
    try:
        trial(cluster)
    except (Violation, subprocess.TimeoutExpired) as violation:
        print(f"nodes: {violation}\nlogs are in {root}", file=sys.stderr)
        return 1
    finally:
        for process in cluster.processes.values():
            process.kill()
            process.wait()
    shutil.rmtree(root)
    return 0


if __name__ == "__main__":
    sys.exit(main())
