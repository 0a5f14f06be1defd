"""Clusters on loopback, the load on them, and checks that print their result."""

import contextlib
import http.client
import itertools
import json
import os
import pathlib
import random
import signal
import socket
import subprocess
import sys
import threading
import time

ROOT = pathlib.Path(__file__).resolve().parents[3]
sys.path.append(str(ROOT / "Tests/Releases"))

from promises.cluster import die_with_parent, free_ports  # noqa: E402

PASSWORD = "a long password for trials"


class Failed(Exception):
    """A check does not hold."""


def check(holds, what, seen=""):
    if not holds:
        raise Failed(f"{what}\n{seen}")
    print("ok:", what, flush=True)


def wait_for(holds, what, seconds=120):
    end = time.monotonic() + seconds
    while not holds():
        if time.monotonic() > end:
            raise Failed(f"{what} (waited {seconds} s)")
        time.sleep(0.2)


def is_listening(port):
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", port)) == 0


class Machine(contextlib.AbstractContextManager):
    """Hands out ports, and ends all processes that were started through it."""

    def __init__(self, programs, directory, first_port):
        self.directory = directory
        self.ports = iter(range(first_port, first_port + 60) if first_port else free_ports(60))
        self.processes = []
        # Nothing that is inherited may configure Gala or send a request elsewhere.
        self.environment = {"PATH": f"{programs.resolve()}:{os.environ['PATH']}", "HOME": str(directory)}

    def __exit__(self, *_):
        for process in self.processes:
            process.kill()
            process.wait()

    def spawn(self, command, directory, **streams):
        process = subprocess.Popen(command, cwd=directory, env=self.environment, preexec_fn=die_with_parent, **streams)
        self.processes.append(process)
        return process

    def serve(self, command, log):
        with log.open("ab") as output:
            return self.spawn(command, log.parent, stdout=output, stderr=output)


class Cluster:
    def __init__(self, machine, name, size, *options):
        self.machine, self.name, self.options = machine, name, options
        self.directory = machine.directory / name
        (self.directory / "var").mkdir(parents=True)
        self.http = {node: next(machine.ports) for node in range(1, size + 1)}
        self.peers = {node: f"127.0.0.1:{next(machine.ports)}" for node in self.http}
        self.processes = {}
        endpoints = ",".join(f"http://127.0.0.1:{port}" for port in self.http.values())
        self.run(
            f"gala create-admin --directory . --credentials var/admin.json --cluster-id {name} --endpoint {endpoints}"
        )
        self.token = json.loads((self.directory / "var/admin.json").read_text())["token"]

    def start(self, *flags, nodes=None):
        peers = ",".join(f"{node}={address}" for node, address in self.peers.items())
        for node in nodes or self.http:
            command = f"""
                gala --cluster-id {self.name} --cluster-peers {peers} --node-id {node} --node-listen {self.peers[node]}
                --http-listen 127.0.0.1:{self.http[node]} --data-directory node{node} --security-accounts accounts.json
                --security-token-keys token-keys.json --security-token-seconds 86400 --log-level notice
                --http-user-requests-per-second 1000000 --http-sign-ups-per-minute 1000000
            """.split()
            log = self.directory / f"node{node}.log"
            self.processes[node] = self.machine.serve([*command, *self.options, *flags], log)
        wait_for(lambda: all(map(is_listening, self.http.values())), f"the nodes of {self.name} listen")
        return self

    def wait_until_ready(self):
        wait_for(lambda: all(self.send("GET", "/readyz", node=n)[0] == 200 for n in self.http), f"{self.name} is ready")

    def kill(self, *nodes):
        for node in nodes or self.http:
            self.processes[node].kill()
            self.processes[node].wait()

    def spawn(self, line):
        """Starts a shell command in the cluster's directory, where `galactl` finds its credentials."""
        pipe = subprocess.PIPE
        return self.machine.spawn(["bash", "-c", line], self.directory, stdout=pipe, stderr=pipe, text=True)

    def run(self, line, code=0):
        """Returns the standard output if the command is to succeed, and otherwise all output."""
        process = self.spawn(line)
        output, errors = process.communicate()
        if process.returncode != code:
            raise Failed(f"{line}: exit code {process.returncode}, not {code}\n{output}{errors}")
        return output + errors if code else output

    def send(self, method, path, token=None, body=None, key=None, node=1):
        """Returns the status and the body."""
        with contextlib.closing(http.client.HTTPConnection("127.0.0.1", self.http[node], timeout=60)) as connection:
            return exchange(connection, method, path, token, body, key)

    def call(self, method, path, token=None, body=None, key=None):
        """Returns the JSON of a request that must succeed."""
        for _ in range(100):
            status, content = self.send(method, path, token, body, key)
            if status < 300:
                return json.loads(content or "null")
            if status not in (429, 503, 504):
                break
            time.sleep(0.2)
        raise Failed(f"{method} {path}: {status} {content!r}")

    def sign_in(self, name):
        return self.call("POST", "/v1/sessions", body={"username": name, "password": PASSWORD})


def exchange(connection, method, path, token, body, key):
    headers = {"Content-Type": "application/json"}
    headers |= {"Authorization": f"Bearer {token}"} if token else {}
    headers |= {"Idempotency-Key": key} if key else {}
    connection.request(method, path, None if body is None else json.dumps(body), headers)
    response = connection.getresponse()
    return response.status, response.read()


def gift(event, amount, source):
    return {"allocations": [{"eventId": event, "amount": amount}], "currency": "USD", "source": source}


class Donors:
    """Users with money in their wallets, and the events that they give to."""

    def __init__(self, cluster, count):
        self.cluster = cluster
        self.names = [f"donor{number}" for number in range(count)]
        self.keys = itertools.count()
        self.sessions = []
        for name in self.names:
            profile = {"username": name, "password": PASSWORD, "name": name.title(), "email": f"{name}@example.test"}
            cluster.call("POST", "/v1/users", body=profile)
            self.sessions.append(cluster.sign_in(name))
        self.tokens = [session["accessToken"] for session in self.sessions]
        for token in self.tokens:
            top_up = {"amount": 90_000_000, "currency": "USD", "source": "tok_ok"}
            cluster.call("POST", "/v1/wallet/top-ups", token, top_up, key="opening")
        causes = [{"name": f"Cause {number}", "currency": "USD"} for number in range(8)]
        self.events = [cluster.call("POST", "/v1/events", self.tokens[0], cause)["id"] for cause in causes]
        (cluster.directory / "tokens").write_text("\n".join(self.tokens) + "\n")
        (cluster.directory / "events").write_text("\n".join(self.events) + "\n")

    def count(self):
        return sum(self.cluster.call("GET", f"/v1/events/{event}/totals")["count"] for event in self.events)

    def fill(self, count):
        """Donates until there are at least `count` donations."""
        while (missing := count - self.count()) > 20_000:
            self.wrk(256, seconds=missing // 20_000).communicate()
        with self.giving(pause=0):
            wait_for(lambda: self.count() >= count, "the donations arrive", seconds=600)

    def wrk(self, connections, seconds):
        script, url = ROOT / "Benchmarks/HTTP/donations.lua", f"http://127.0.0.1:{self.cluster.http[1]}"
        options = f"-t 1 -c {connections} -d {seconds} --timeout 30"
        return self.cluster.spawn(f"exec wrk {options} -s {script} {url} -- wrk{next(self.keys)} tokens events 0")

    @contextlib.contextmanager
    def giving(self, pause=0.05):
        """Donates through node 1 in the background. Yields the list of the responses' statuses."""
        statuses, stop = [], threading.Event()

        def give():
            connection = http.client.HTTPConnection("127.0.0.1", self.cluster.http[1], timeout=60)
            while not stop.wait(pause):
                body = gift(random.choice(self.events), random.randint(1, 100), {"type": "wallet"})
                token, key = random.choice(self.tokens), f"gift{next(self.keys)}"
                statuses.append(exchange(connection, "POST", "/v1/donations", token, body, key)[0])

        threads = [threading.Thread(target=give, daemon=True) for _ in range(4)]
        for thread in threads:
            thread.start()
        try:
            yield statuses
        finally:
            stop.set()
            for thread in threads:
                thread.join()


def interrupt(process):
    """Presses Ctrl-C. Returns whether the process was still running."""
    process.send_signal(signal.SIGINT)
    process.communicate()
    return process.returncode != 0
