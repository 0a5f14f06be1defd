"""Runs a release's recorded command lines on the end-to-end harness."""
import contextlib
import datetime
import json
import math
import ssl
import tempfile
import time

from harness import Cluster, Host, Node, Response, Sandbox, faketime, request, reserve_port, write_json
from harness.transport import connect

from . import cached_scrypt, grpc_client, texts
from .connections import Connections

SANDBOX = "sandbox"


@contextlib.contextmanager
def deployed(programs, definitions):
    """A deployment in a temporary directory, not started yet."""
    with tempfile.TemporaryDirectory(prefix="gala-release-") as directory, Host(programs, directory) as host:
        yield Deployment(host, definitions)


class Deployment:
    """Nodes and a sandbox that share one working directory.

    `definitions` has the arguments, environment and files of each, with `${…}` for addresses and paths. A node serves
    HTTPS unless it has `"scheme": "http"`.
    """

    def __init__(self, host, definitions):
        self.host, self.directory = host, host.directory
        self.cluster = Cluster(host, size=len(definitions.keys() - {SANDBOX}), directory=host.directory)
        self.sandbox = Sandbox(host)
        self.connections = host.cleanup.enter_context(contextlib.closing(Connections()))
        # For steps that start a node outside the cluster.
        self.alone = Node(self.cluster, "alone")
        self.variables = {
            "directory": str(self.directory), "sandbox": self.sandbox.address, "smtp": self.sandbox.smtp_address,
            "alone": self.alone.address, "alone-peer": self.alone.peer_address, "unused": f"127.0.0.1:{reserve_port()}",
            "etcd": f"127.0.0.1:{reserve_port()}",
        }
        self.cluster.run_program("galactl", "cert", "create-ca", "--directory", self.cluster.security)
        for node in self.cluster:
            self.cluster.issue_certificate(node)
            self.variables |= {f"http{node.id}": node.address, f"peer{node.id}": node.peer_address}
        for process in (*self.cluster, self.sandbox, self.alone):
            process.directory = self.directory
        self.define(definitions)

    def define(self, definitions):
        """Applies definitions, from the next start on."""
        definitions = texts.filled(definitions, self.variables)
        for definition in definitions.values():
            for name, content in definition.get("files", {}).items():
                write_json(self.directory / name, content)
        tls = ssl.create_default_context(cafile=self.cluster.security / "ca.pem")
        for node in self.cluster:
            definition = definitions[str(node.id)]
            node.arguments, node.environment = definition["arguments"], definition.get("environment", {})
            node.tls = None if definition.get("scheme") == "http" else tls
        self.sandbox.arguments = definitions.get(SANDBOX, {}).get("arguments")
        self.variables["endpoints"] = self.cluster.endpoints()

    def start(self, *flags, clock=None, preload=(), **options):
        """`clock` is the time that the nodes' clocks show at the start, and `preload` has further libraries."""
        if self.sandbox.arguments and not self.sandbox.process:
            self.sandbox.start()
        libraries = [cached_scrypt.library(), *preload]
        prefix = ["LD_PRELOAD=" + ":".join(map(str, libraries))]
        if clock:
            # With an offset, the clock does not go back when a node is launched again.
            offset = datetime.datetime.fromisoformat(clock + "Z").timestamp() - time.time()
            prefix = ["TZ=UTC", *faketime(self.host, f"{math.ceil(offset):+d}", libraries)]
        for node in self.cluster:
            node.prefix = ["env", *prefix]
        self.cluster.start(*flags, **options)

    def restart_sandbox(self, *flags):
        """The flags override those of the definition."""
        if self.sandbox.process:
            self.sandbox.kill()
        self.sandbox.start(*texts.filled(list(flags), self.variables))

    def send(self, node, method, path, body=None, headers=None, events=None, lines=None):
        if path.startswith("/v3/"):
            return self.call_etcd_gateway(method, path, body, headers, lines)
        if path.startswith(grpc_client.PREFIX):
            return grpc_client.call(self.variables["etcd"], path, body, headers, lines)
        if node == SANDBOX:
            return request(method, self.sandbox.url + path, body, headers)
        # A stream, or a body that is only announced, leaves its connection unusable.
        if events or "Content-Length" in (headers or {}):
            return self.cluster[node].send(method, path, body, headers, events=events)
        return self.connections.send(self.cluster[node], method, path, body, headers)

    def call_etcd_gateway(self, method, path, body, headers, lines):
        """With `lines`, that many messages of a stream are returned as one JSON array."""
        with contextlib.closing(connect("http://" + self.variables["etcd"])) as connection:
            connection.request(method, path, body, headers)
            response = connection.getresponse()
            if lines and response.status == 200:
                content = json.dumps([json.loads(response.readline() or "null") for _ in range(lines)]).encode()
            else:
                content = response.read()
        return Response(f"{method} {path}", response.status, response.headers, content)
