"""A cluster on loopback under a supervisor, steady donations and ticket sales, and the commands of the manual."""

import argparse
import contextlib
import http.client
import itertools
import json
import os
import pathlib
import random
import re
import shlex
import shutil
import signal
import subprocess
import sys
import tempfile
import threading
import time

ROOT = pathlib.Path(__file__).resolve().parents[3]
PASSWORD = "correct horse battery"
PLACES = 100
UNIT = (ROOT / "cluster/systemd/gala.service").read_text()
FINAL_CODES = [int(code) for code in re.search(r"^RestartPreventExitStatus=(.*)", UNIT, re.MULTILINE)[1].split()]


class Violation(Exception):
    """Something that must hold does not."""


def expect(condition, text):
    if not condition:
        raise Violation(text)


def wait_for(what, condition, seconds=120):
    end = time.monotonic() + seconds
    while not condition():
        expect(time.monotonic() < end, f"timed out waiting for {what}")
        time.sleep(0.2)


def manual(heading, replacements=None, document="docs/OPERATIONS.md"):
    """Returns the commands under a heading of a manual, with the example's names replaced."""
    section = re.split(r"\n#+ ", re.split(rf"\n#+ {heading}\n", (ROOT / document).read_text())[1])[0]
    commands = [
        line.strip() for block in re.findall(r"```\n(.*?)```", section, re.DOTALL) for line in block.split("\n")
    ]
    commands = [command for command in commands if command.startswith(("galactl ", "mkdir ", "cd "))]
    for old, new in (replacements or {}).items():
        expect(any(old in command for command in commands), f"the manual's {heading!r} no longer has {old!r}")
        commands = [command.replace(old, str(new)) for command in commands]
    return commands


class Cluster:
    """Each node has a directory with its settings and data. A node that exits is restarted as by the systemd unit."""

    def __init__(self, programs, root, port):
        self.programs, self.root, self.port = programs, root, port
        self.processes = {}
        # The nodes to which a load balancer would send requests, and their ports.
        self.ports = {}
        self.supervised = set()
        self.exits = []
        self.environments = {}
        self.releases = {}
        self.token = ""
        self.lock = threading.RLock()
        threading.Thread(target=self.supervise, daemon=True).start()

    def create_admin(self, directory, programs=None):
        options = ["--directory", directory, "--credentials", self.root / "admin.json", "--cluster-id", "nodes"]
        subprocess.run(
            [(programs or self.programs) / "gala", "create-admin", *options], check=True, capture_output=True
        )
        self.token = json.loads((self.root / "admin.json").read_text())["token"]

    def settings(self, node, security):
        limits = {"userRequestsPerSecond": 1_000_000, "signUpsPerMinute": 1_000_000}
        return {
            "cluster": {"id": "nodes"},
            "node": {"id": node, "listen": self.peer_address(node)},
            "http": {"listen": f"127.0.0.1:{self.port + node}", **limits},
            "data": {"directory": "data"},
            "security": {"accounts": f"{security}/accounts.json", "tokenKeys": f"{security}/token-keys.json"},
        }

    def configure_three(self, programs=None, **more):
        security = self.root / "security"
        for command in ["create-ca", "create-node 1", "create-node 2", "create-node 3"]:
            self.must(f"galactl cert {command} --directory security")
        self.create_admin(security, programs)
        for node in (1, 2, 3):
            settings = self.settings(node, security) | more
            settings["cluster"]["peers"] = {str(peer): self.peer_address(peer) for peer in (1, 2, 3)}
            files = {"certificate": f"node-{node}.pem", "key": f"node-{node}.key", "authority": "ca.pem"}
            settings["node"] |= {name: str(security / file) for name, file in files.items()}
            self.data(node).mkdir(parents=True, exist_ok=True)
            for directory in (self.directory(node), security):
                (directory / "node.json").write_text(json.dumps(settings))

    def peer_address(self, node):
        return f"127.0.0.1:{self.port + 50 + node}"

    def directory(self, node):
        return self.root / f"node{node}"

    def data(self, node):
        return self.directory(node) / "data"

    def log(self, node):
        return (self.root / f"node{node}.log").read_text(errors="replace")

    # Processes

    def launch(self, node, *options):
        with self.lock, open(self.root / f"node{node}.log", "ab") as log:
            # libfaketime moves the environment of the first process that loads it, and Swift then loses its arguments.
            gala = self.releases.get(node, self.programs) / "gala"
            command = ["/usr/bin/env", gala, "--config", "node.json", *options]
            self.processes[node] = subprocess.Popen(
                command, cwd=self.directory(node), stdout=log, stderr=log, env=self.environments.get(node, {})
            )

    def supervise(self):
        while True:
            time.sleep(0.5)
            with self.lock:
                for node in sorted(self.supervised):
                    if (code := self.processes[node].poll()) is not None:
                        self.exits.append((node, code))
                        self.ports.pop(node, None)
                        self.supervised.discard(node) if code in FINAL_CODES else self.launch(node)

    def http_port(self, node):
        return int(json.loads((self.directory(node) / "node.json").read_text())["http"]["listen"].rsplit(":", 1)[1])

    def await_ready(self, node):
        def is_ready():
            expect(node in self.supervised, f"node {node} has ended: {self.log(node)[-1500:]}")
            return self.ask(self.http_port(node), "GET", "/readyz", timeout=2)[0] == 200

        wait_for(f"node {node} to be ready", is_ready)
        self.ports[node] = self.http_port(node)

    def start(self, *nodes, options=()):
        for node in nodes:
            self.launch(node, *options)
            self.supervised.add(node)
        for node in nodes:
            self.await_ready(node)

    def stop(self, node, kill=False):
        with self.lock:
            self.supervised.discard(node)
            self.processes[node].send_signal(signal.SIGKILL if kill else signal.SIGTERM)
            self.ports.pop(node, None)
        code = self.processes[node].wait(60)
        expect(kill or code == 0, f"node {node} was asked to stop, and exited with {code}")

    def expect_exit(self, node, code, words):
        found, said = self.processes[node].wait(60), self.log(node)[-4000:]
        expect(found == code and words in said, f"node {node} exited with {found}, and should say {words!r}: {said}")

    def end(self):
        with self.lock:
            self.supervised.clear()
        for process in self.processes.values():
            process.kill()
            process.wait()

    # Requests and commands

    def ask(self, port, method, path, body=None, headers=None, timeout=10):
        with contextlib.closing(http.client.HTTPConnection("127.0.0.1", port, timeout=timeout)) as connection:
            try:
                payload = body if body is None or isinstance(body, bytes) else json.dumps(body)
                connection.request(method, path, payload, {"Content-Type": "application/json", **(headers or {})})
                response = connection.getresponse()
                return response.status, response.read()
            except (OSError, http.client.HTTPException) as error:
                return 0, str(error).encode()

    def post(self, path, body, headers=None, timeout=10):
        """Sends a request until it succeeds, each time through another node. Returns the response and the failures."""
        failures, port = [], None
        while len(failures) < 100:
            ports = list(self.ports.values())
            port = random.choice([other for other in ports if other != port] or ports or [self.port + 1])
            status, response = self.ask(port, "POST", path, body, headers, timeout)
            if status in (200, 201):
                return json.loads(response), failures
            is_transient = status in (0, 503, 504) or (status == 409 and b"in-progress" in response)
            expect(is_transient, f"{path} returned {status}: {response!r}")
            failures.append(f"{port}: {status} {response[:160]!r}")
            time.sleep(0.25)
        raise Violation(f"{path} keeps failing: {failures[-1]}")

    def run(self, command, programs=None):
        """Runs a shell command, in which `galactl` knows the nodes."""
        if command.startswith("galactl ") and not command.startswith("galactl cert"):
            command += " --endpoint " + ",".join(f"http://127.0.0.1:{port}" for port in list(self.ports.values()))
        environment = {"PATH": f"{programs or self.programs}:{os.environ['PATH']}", "GALA_TOKEN": self.token}
        return subprocess.run(
            command, shell=True, cwd=self.root, env=environment, capture_output=True, text=True, timeout=300
        )

    def must(self, command, code=0, words="", programs=None):
        result = self.run(command, programs)
        said = result.stdout + result.stderr
        expect(result.returncode == code and words in said, f"{command} exited with {result.returncode}: {said}")
        return result.stdout

    def follow(self, commands):
        """Runs commands of the manual. Each order is given twice, as by an operator who was interrupted."""
        for command in commands:
            if started := re.fullmatch(r"cd node(\d+) && gala --config node.json", command):
                self.must("galactl doctor", code=1, words="joining")
                self.start(int(started[1]))
            else:
                for _ in range(2 if shlex.split(command)[1] in ("node", "partition", "upgrade") else 1):
                    self.must(command)

    def join(self, node):
        addresses = {"0.0.0.0:7101": self.peer_address(node), "0.0.0.0:7001": f"127.0.0.1:{self.port + node}"}
        self.follow(manual("Add a node", {"node4.example.org": "127.0.0.1", "node4": f"node{node}", **addresses}))

    def replace(self, old, new):
        wait_for(f"node {old} to be down", lambda: " down " in self.must("galactl status"))
        time.sleep(1)
        self.follow(manual("Replace a node", {"replace 2": f"replace {old}", "node4": f"node{new}"}))

    def await_health(self):
        try:
            for node in sorted(self.supervised):
                self.await_ready(node)
            wait_for("doctor to pass", lambda: self.run("galactl doctor").returncode == 0)
        except Violation as violation:
            raise Violation(f"{violation}\n{self.run('galactl doctor').stdout}") from None


class Load:
    """Two donors and two ticket buyers, who each send a request every 20 ms. The buyers wait for `sells_tickets`."""

    def __init__(self, cluster, sells_tickets=True):
        self.cluster, self.sells_tickets = cluster, sells_tickets
        self.is_over = threading.Event()
        self.keys = itertools.count()
        self.samples, self.gifts, self.errors = [], [], []
        # The tickets that were sold, by event.
        self.tickets = {}
        self.users = users = [self.sign_up(f"user{number}") for number in range(4)]
        self.cause = self.send(users[0], "/v1/events", {"name": "A well", "currency": "USD"})["id"]
        self.organizer, self.sales = users[0], {}
        actions = zip([self.give, self.give, self.buy, self.buy], users, strict=True)
        self.threads = [threading.Thread(target=self.repeat, args=pair, daemon=True) for pair in actions]
        for thread in self.threads:
            thread.start()

    def sign_up(self, name):
        user = {"username": name, "password": PASSWORD}
        # A password hash takes long on a busy machine, and a repeated sign-up would find its name taken.
        self.cluster.post("/v1/users", {**user, "name": name, "email": f"{name}@example.org"}, timeout=90)
        headers = {"Authorization": f"Bearer {self.cluster.post('/v1/sessions', user, timeout=90)[0]['accessToken']}"}
        self.send(headers, "/v1/wallet/top-ups", {"amount": 90_000_000, "currency": "USD", "source": "tok_ok"})
        return headers

    def send(self, user, path, body):
        began = time.monotonic()
        response, failures = self.cluster.post(path, body, {**user, "Idempotency-Key": f"key-{next(self.keys)}"})
        self.samples.append((time.monotonic() - began, failures))
        return response

    def give(self, user):
        gift = {"allocations": [{"eventId": self.cause, "amount": 1}], "currency": "USD", "source": {"type": "wallet"}}
        self.gifts.append(self.send(user, "/v1/donations", gift)["id"])

    def open_sale(self):
        details = {"name": "A run", "currency": "USD", "capacity": PLACES}
        event = self.send(self.organizer, "/v1/events", details)["id"]
        self.tickets[event] = []
        ticket = {"name": "Runner", "price": 100, "maxPerUser": PLACES}
        kind = self.send(self.organizer, f"/v1/events/{event}/ticket-types", ticket)["id"]
        return {"eventId": event, "items": [{"ticketTypeId": kind, "quantity": 1}]}

    def buy(self, user):
        if not self.sells_tickets:
            return
        order = self.sales.get(user["Authorization"])
        if not order or len(self.tickets[order["eventId"]]) == PLACES:
            order = self.sales[user["Authorization"]] = self.open_sale()
        path = f"/v1/reservations/{self.send(user, '/v1/reservations', order)['id']}/payment"
        paid = self.send(user, path, {"source": {"type": "wallet"}})
        self.tickets[order["eventId"]] += [ticket["id"] for ticket in paid["tickets"]]

    def repeat(self, action, user):
        try:
            while not self.is_over.wait(0.02):
                action(user)
        except Violation as violation:
            self.errors.append(str(violation))

    @contextlib.contextmanager
    def step(self, name, retries=1):
        """Waits until the cluster is healthy again, checks it, and prints what the clients saw meanwhile."""
        began, first = time.monotonic(), len(self.samples)
        yield
        self.cluster.await_health()
        took = time.monotonic() - began
        wait_for("a request to complete", lambda: len(self.samples) > first or self.errors)
        samples = self.samples[first:]
        self.cluster.must("galactl verify")
        expect(not self.errors, str(self.errors))
        times, worst = sorted(seconds for seconds, _ in samples), max((failures for _, failures in samples), key=len)
        print(
            f"{name}: {took:.1f} s; {len(times)} requests, p99 {times[len(times) * 99 // 100] * 1000:.0f} ms, "
            f"slowest {times[-1]:.2f} s, {sum(bool(failures) for _, failures in samples)} retried",
            flush=True,
        )
        expect(retries is None or len(worst) <= retries, f"a request failed {len(worst)} times: {worst}")

    def finish(self):
        self.is_over.set()
        for thread in self.threads:
            thread.join(60)
        expect(not self.errors, str(self.errors))
        for node, port in self.cluster.ports.items():
            totals = json.loads(self.cluster.ask(port, "GET", f"/v1/events/{self.cause}/totals")[1])
            expect(totals["count"] == len(set(self.gifts)), f"node {node} shows {totals} for {len(self.gifts)} gifts")
            for event, tickets in self.tickets.items():
                places = json.loads(self.cluster.ask(port, "GET", f"/v1/events/{event}/availability")[1])["capacity"]
                expect(places["sold"] == len(set(tickets)), f"node {node} shows {places} for {len(tickets)} tickets")
        self.cluster.must("galactl partition compare")
        sold = sum(map(len, self.tickets.values()))
        print(f"{len(self.gifts)} donations and {sold} tickets count once, and the replicas are equal")


def main(description, trial, add_options=lambda parser: None):
    """Exit codes: 0, passed; 1, a check failed."""
    parser = argparse.ArgumentParser(description=description, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--programs", type=pathlib.Path, default=ROOT / ".build/release", help="has gala and galactl")
    parser.add_argument("--port", type=int, default=23700, help="base port; the next 60 are used")
    add_options(parser)
    options = parser.parse_args()
    signal.signal(signal.SIGTERM, lambda *_: sys.exit("terminated by a signal"))
    root = pathlib.Path(tempfile.mkdtemp(prefix="gala-nodes-"))
    cluster = Cluster(options.programs.resolve(), root, options.port)
    try:
        with contextlib.ExitStack() as cleanup:
            try:
                trial(cluster, options, cleanup)
            finally:
                cluster.end()
    except (Violation, subprocess.TimeoutExpired) as violation:
        sys.exit(f"FAILED: {violation}\nlogs are in {root}")
    shutil.rmtree(root)
    print("all checks passed")
