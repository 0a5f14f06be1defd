"""A cluster in a directory, and its operator.

    nodeN/node.json, nodeN/data    a node's settings and data
    nodeN.log                      its output
    security/                      accounts, keys and certificates
    var/admin.json                 the operator's credentials, where galactl looks for them
"""

import json
import pathlib

from .balancer import Balancer
from .checks import wait_for
from .client import Client
from .files import write_json
from .node import Node

# All requests of a test come from one address and from few users.
NO_RATE_LIMITS = {"http": {"userRequestsPerSecond": 1_000_000, "signUpsPerMinute": 1_000_000}}


class Cluster:
    """A collection of nodes by id. Their addresses are known from the start, and survive restarts.

    To run other command lines, skip `configure` and set each node's `directory`, `arguments` and `environment`.
    """

    def __init__(self, host, name="trial", size=3, programs=None, directory=None):
        self.host, self.name = host, name
        self.programs = pathlib.Path(programs or host.programs).resolve()
        self.directory = pathlib.Path(directory or host.directory / name).resolve()
        self.directory.mkdir(parents=True, exist_ok=True)
        self.security = self.directory / "security"
        self.nodes = {id: Node(self, id) for id in range(1, size + 1)}
        self.operator = Client(self)
        self.credentials = self.sandbox = self.balancer = self.supervisor = None
        host.clusters.append(self)

    def __getitem__(self, id):
        return self.nodes[id]

    def __iter__(self):
        return iter(list(self.nodes.values()))

    def add_node(self, id):
        self.nodes[id] = Node(self, id)
        return self[id]

    def serving(self):
        """Returns the ids of the nodes in service, or all ids if there is none."""
        return [node.id for node in self if node.is_serving] or list(self.nodes)

    def endpoints(self):
        return ",".join(self[id].url for id in self.serving())

    @property
    def url(self):
        return (self.balancer or self[self.serving()[0]]).url

    # Configuration

    def configure(self, settings=None, *, sandbox=None, certificates=False, balancer=False, defaults=NO_RATE_LIMITS):
        """Creates the operator and the nodes' files. `settings` has the form of node.json, and overrides all else.

        With `sandbox`, payments and mail go there. With `certificates`, peers use TLS. With `balancer`, `url` leads
        to any running node, and is the site's URL.
        """
        self.sandbox = sandbox
        self.create_admin()
        if certificates:
            self.run_program("galactl", "cert", "create-ca", "--directory", self.security)
        if balancer:
            self.balancer = self.host.cleanup.enter_context(Balancer(self))
        for node in self:
            node.configure(
                defaults,
                self.identity(node),
                certificates and self.issue_certificate(node),
                balancer and {"site": {"url": self.url}},
                sandbox and sandbox.settings,
                settings,
            )
        return self

    def create_admin(self):
        file = self.directory / "var/admin.json"
        file.parent.mkdir(exist_ok=True)
        options = ["--directory", self.security, "--credentials", file, "--cluster-id", self.name]
        self.run_program("gala", "create-admin", *options)
        self.credentials = json.loads(file.read_text())
        self.operator.token = self.credentials["token"]

    def identity(self, node):
        peers = {"peers": {str(peer.id): peer.peer_address for peer in self}} if len(self.nodes) > 1 else {}
        return {
            "cluster": {"id": self.name, **peers},
            "node": {"id": node.id, "listen": node.peer_address},
            "http": {"listen": node.address},
            "data": {"directory": "data"},
            "security": {"accounts": self.security / "accounts.json", "tokenKeys": self.security / "token-keys.json"},
        }

    def issue_certificate(self, node):
        """Returns the settings that use it."""
        self.run_program("galactl", "cert", "create-node", node.id, "--directory", self.security)
        files = {"certificate": f"node-{node.id}.pem", "key": f"node-{node.id}.key", "authority": "ca.pem"}
        return {"node": {name: self.security / file for name, file in files.items()}}

    # Processes

    def bootstrap(self):
        """The first start. It includes the sandbox, unless that has been started."""
        if self.sandbox and not self.sandbox.process:
            self.sandbox.call_back(self)
            self.sandbox.start()
        return self.start("--bootstrap")

    def start(self, *flags, probe="/readyz"):
        for node in self:
            node.launch(*flags)
        for node in self:
            node.wait_until_ready(probe)
        return self

    def stop(self):
        running = [node for node in self if node.should_run]
        for node in running:
            node.retire()
            node.process.terminate()
        for node in running:
            node.expect_exit(0)

    def kill(self):
        for node in self:
            node.kill()

    # Commands. They take the options of `Host.run`, and must succeed unless `code` says otherwise.

    def run_program(self, name, *arguments, programs=None, **options):
        return self.host.run([(programs or self.programs) / name, *arguments], directory=self.directory, **options)

    def galactl(self, *arguments, node=None, **options):
        """Runs the cluster's own galactl with the operator's token, against one node or all serving ones."""
        arguments += ("--endpoint", self[node].url if node else self.endpoints())
        return self.run_program("galactl", *arguments, environment={"GALA_TOKEN": self.operator.token}, **options)

    def run(self, line, **options):
        """Runs a shell line as the manual gives it: the host's galactl finds the nodes in the credentials file."""
        self.save_credentials()
        return self.host.run(line, directory=self.directory, **options)

    def spawn(self, line):
        self.save_credentials()
        return self.host.spawn(line, self.directory)

    def save_credentials(self):
        current = {"token": self.operator.token, "endpoint": self.endpoints()}
        write_json(self.directory / "var/admin.json", self.credentials | current)

    def sign_in_operator(self):
        self.operator.token = Client(self).sign_in(self.credentials["username"], self.credentials["password"]).token

    def lift_mail_quota(self):
        """For tests in which one unconfirmed user causes many mails. Returns once every node has the setting."""

        def versions():
            return [node.get("configVersion", 0) for node in self.operator.must("GET", "/v1/cluster")["nodes"]]

        before = max(versions())
        self.galactl("config", "set", "quotas.unconfirmedMailsPerDay", 1_000_000)
        wait_for(lambda: min(versions()) > before, "every node has the larger quota")

    def leader_of(self, entity):
        """Returns the node that leads the partition of a user or an event."""
        key = f"10{bucket(int(entity)):04x}"
        for partition in self.operator.must("GET", "/v1/cluster")["partitions"]:
            if (keys := partition.get("keys")) and keys["lower"] <= key < (keys["upper"] or "ff"):
                return self[int(partition["leader"])]
        raise KeyError(f"no partition has the key {key}")


def bucket(id):
    """The hash of `Bucket` in Sources/Domain."""
    mask = (1 << 64) - 1
    state = 0xCBF29CE484222325
    for byte in id.to_bytes(8, "big"):
        state = (state ^ byte) * 0x100000001B3 & mask
    state = (state ^ state >> 30) * 0xBF58476D1CE4E5B9 & mask
    state = (state ^ state >> 27) * 0x94D049BB133111EB & mask
    return (state ^ state >> 31) >> 48
