"""Three nodes, the sandbox for their email and payments, and a proxy in front of them."""
import asyncio
import base64
import http.client
import json
import os
import pathlib
import subprocess
import sys
import threading
import time
import urllib.parse

sys.path.append(str(pathlib.Path(__file__).resolve().parents[3] / "Releases"))

from promises.cluster import (  # noqa: E402
    NODES, Cluster, Trouble, die_with_parent, environment, free_ports, run_program, wait_for,
)

PASSWORD = "an otter in the bathtub"


def secret(path, contents):
    """Writes a file that only its owner can read."""
    path.write_text(json.dumps(contents))
    path.chmod(0o600)


def key():
    return base64.b64encode(os.urandom(32)).decode()


def settings(node):
    """A node's configuration, with places for ports."""
    return {
        "arguments": ["--config", f"node{node}.json"],
        "files": {
            f"node{node}.json": {
                "cluster": {"id": "pages", "peers": {str(peer): f"${{peer{peer}}}" for peer in NODES}},
                "node": {"id": node, "listen": f"${{peer{node}}}"},
                "http": {
                    "listen": f"${{http{node}}}", "userRequestsPerSecond": 1_000_000, "signUpsPerMinute": 1_000_000,
                },
                "data": {"directory": f"node{node}"},
                "store": {"partitions": 8},
                "security": {"accounts": "accounts.json", "tokenKeys": "token-keys.json", "tokenSeconds": 86_400},
                "site": {"url": "http://${site}"},
                "mail": {"url": "smtp://${smtp}", "tls": "none"},
                "notifications": {"secrets": "notifications.json"},
                "gateway": {"url": "http://${sandbox}", "secrets": "gateway.json"},
                "dispatch": {"socialSecrets": "social.json"},
                "log": {"level": "notice"},
            }
        },
    }


class Balancer:
    """One address for all nodes: a connection goes to the first node that takes it, and ends when that node dies."""

    def __init__(self, cluster, port):
        self.cluster = cluster
        self.port = port
        self.order = list(NODES)
        self.loop = asyncio.new_event_loop()
        threading.Thread(target=self.loop.run_forever, daemon=True).start()
        asyncio.run_coroutine_threadsafe(asyncio.start_server(self.serve, "127.0.0.1", port), self.loop).result(10)

    async def serve(self, reader, writer):
        for node in self.order:
            host, port = self.cluster.variables[f"http{node}"].split(":")
            try:
                answers, requests = await asyncio.open_connection(host, int(port))
                break
            except OSError:
                continue
        else:
            writer.close()
            return
        await asyncio.gather(self.copy(reader, requests), self.copy(answers, writer))

    @staticmethod
    async def copy(reader, writer):
        try:
            while part := await reader.read(1 << 16):
                writer.write(part)
                await writer.drain()
        except OSError:
            pass
        finally:
            writer.close()


class SiteCluster(Cluster):
    """Three nodes, on the ports from `first_port` if that is set."""

    first_port = None

    def choose_ports(self):
        super().choose_ports()
        if self.first_port:
            names = ["smtp", "sandbox", *(f"{kind}{node}" for kind in ("http", "peer") for node in NODES)]
            self.variables.update({name: f"127.0.0.1:{port}" for port, name in enumerate(names, self.first_port + 1)})
            self.variables["endpoints"] = ",".join(f"http://{self.address(node)}" for node in NODES)


class Site:
    """The product as people meet it: `url` leads to whichever node is up."""

    def __init__(self, programs, directory, first_port=None):
        self.directory = directory
        self.cluster = SiteCluster(programs, directory, {str(node): settings(node) for node in NODES}, has_tls=False)
        self.cluster.first_port = first_port
        self.sandbox = None
        self.killed = set()
        # A debug build reads the pages' templates and styles from here each time: what is changed shows at once.
        files = os.environ.get("GALA_PAGE_FILES")
        self.page_files = {"GALA_PAGE_FILES": str(pathlib.Path(files).resolve())} if files else None

    def __enter__(self):
        variables = self.cluster.variables
        variables["site"] = f"127.0.0.1:{self.cluster.first_port or free_ports(1)[0]}"
        self.url = "http://" + variables["site"]
        security = ["--directory", ".", "--credentials", "admin.json", "--cluster-id", "pages"]
        run_program(self.cluster.programs, "gala", ["create-admin", *security], self.directory)
        self.operator = json.loads((self.directory / "admin.json").read_text())
        secret(self.directory / "notifications.json", {"linkKeys": [key()]})
        self.social_key = key()
        secret(self.directory / "social.json", {"secrets": ["whsec_" + self.social_key]})
        self.api_key = "sk_test_" + key()
        secret(self.directory / "gateway.json", {"apiKey": self.api_key, "callbackSecrets": ["whsec_" + key()]})
        try:
            self.cluster.start(["--bootstrap"], more_environment=self.page_files)
            self.start_sandbox()
        except BaseException:
            self.__exit__()
            raise
        self.balancer = Balancer(self.cluster, int(variables["site"].split(":")[1]))
        return self

    def __exit__(self, *_):
        self.cluster.kill()
        if self.sandbox:
            self.sandbox.kill()
            self.sandbox.wait()

    def start_sandbox(self):
        variables = self.cluster.variables
        callbacks = ",".join(f"http://{variables[f'http{node}']}/v1/gateway/callbacks" for node in NODES)
        command = [
            str(self.cluster.programs / "gala"), "sandbox", "--listen", variables["sandbox"], "--smtp", variables["smtp"],
            "--outbox", "outbox", "--directory", "gateway", "--secrets", "gateway.json", "--callbacks", callbacks,
        ]
        with open(self.directory / "sandbox.log", "ab") as log:
            self.sandbox = subprocess.Popen(
                command, cwd=self.directory, env=environment(), stdin=subprocess.DEVNULL, stdout=log, stderr=log,
                preexec_fn=die_with_parent,
            )
        end = time.monotonic() + 30
        while self.sandbox.poll() is None and time.monotonic() < end:
            connection = http.client.HTTPConnection(variables["sandbox"], timeout=5)
            try:
                connection.request("GET", "/outbox?limit=1")
                if connection.getresponse().status == 200:
                    return
            except OSError:
                time.sleep(0.05)
            finally:
                connection.close()
        raise Trouble(f"the sandbox did not start: {(self.directory / 'sandbox.log').read_text()[-500:]}")

    # Asking

    def ask(self, method, path, body=None, token=None, once=None, version=None):
        """The status, JSON and header fields of an answer; sent again while no node can tell."""
        fields = {"Content-Type": "application/json"}
        if token:
            fields["Authorization"] = "Bearer " + token
        if once:
            fields["Idempotency-Key"] = once
        if version:
            fields["If-Match"] = version
        payload = None if body is None else json.dumps(body).encode()
        said = ""
        for attempt in range(80):
            node = attempt % len(NODES) + 1
            try:
                answer = self.cluster.send(node, method, path, fields, payload)
            except OSError as error:
                said = str(error)
            except Trouble as error:
                # A node that ends by itself is a fault; one that a journey has killed is not.
                if node not in self.killed:
                    raise
                said = str(error)
            else:
                told = json.loads(answer.content) if answer.content else None
                if answer.status < 500 and answer.status != 429 and (told or {}).get("code") != "request-in-flight":
                    return answer.status, told, answer.headers
                said = f"{answer.status} {answer.content[:300]}"
            time.sleep(0.25)
        raise Trouble(f"{method} {path} got no response: {said}")

    def must(self, method, path, body=None, **more):
        """The JSON of an answer that must be one of success."""
        status, told, _ = self.ask(method, path, body, **more)
        if status >= 300:
            raise Trouble(f"{method} {path}: {status} {told}")
        return told

    def galactl(self, *arguments):
        endpoints = ",".join("http://" + self.cluster.variables[f"http{node}"] for node in NODES)
        command = [str(self.cluster.programs / "galactl"), *arguments, "--endpoint", endpoints]
        return subprocess.run(
            [*command, "--token", self.operator["token"]], env=environment(), capture_output=True, text=True, timeout=120
        )

    # The payment gateway

    @property
    def sandbox_url(self):
        return "http://" + self.cluster.variables["sandbox"]

    def ask_sandbox(self, method, path, form=None):
        fields = {"Authorization": "Bearer " + self.api_key, "Content-Type": "application/x-www-form-urlencoded"}
        connection = http.client.HTTPConnection(self.cluster.variables["sandbox"], timeout=20)
        try:
            connection.request(method, path, form and urllib.parse.urlencode(form), fields)
            response = connection.getresponse()
            content = response.read()
        finally:
            connection.close()
        if response.status >= 400:
            raise Trouble(f"the sandbox answered {method} {path} with {response.status}: {content[:300]}")
        return content

    def charges(self):
        """The amounts of the latest successful payment intents, by id."""
        intents = json.loads(self.ask_sandbox("GET", "/v1/payment_intents?limit=100"))["data"]
        return {intent["id"]: intent["amount"] for intent in intents if intent["status"] == "succeeded"}

    def dashboard(self, action, **form):
        """Acts as staff in the gateway's dashboard."""
        self.ask_sandbox("POST", "/dashboard/" + action, form)

    # Faults

    def leader_of(self, user):
        """The node that leads the partition in which a user's wallet lies."""
        place = bytes([0x10]) + bucket(int(user)).to_bytes(2, "big")
        for partition in self.must("GET", "/v1/cluster", token=self.operator["token"])["partitions"]:
            keys = partition["keys"]
            if keys and bytes.fromhex(keys["lower"]) <= place < (bytes.fromhex(keys["upper"]) or b"\xff" * 9):
                return int(partition["leader"])
        raise Trouble(f"no partition has the wallet of user {user}")

    def kill(self, node):
        self.killed.add(node)
        self.cluster.processes[node].kill()

    def revive(self, node):
        # A node that a journey did not get to kill is a fault of the journey.
        self.cluster.processes[node].wait(timeout=20)
        self.killed.discard(node)
        self.cluster.start_node(node, (), (), self.page_files)
        if not wait_for(self.cluster.processes[node], self.cluster.variables[f"http{node}"]):
            raise Trouble(f"node {node} did not restart:\n{self.cluster.last_lines(node)}")


def bucket(number):
    """Where an entity lies among 65,536 places: see `Bucket` in Sources/Domain."""
    mask = (1 << 64) - 1
    found = 0xCBF29CE484222325
    for byte in number.to_bytes(8, "big"):
        found = (found ^ byte) * 0x100000001B3 & mask
    found = (found ^ found >> 30) * 0xBF58476D1CE4E5B9 & mask
    found = (found ^ found >> 27) * 0x94D049BB133111EB & mask
    return (found ^ found >> 31) >> 48
