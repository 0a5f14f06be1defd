"""The two systems that etcd's clients can talk to."""

import re
import shutil
import ssl

from harness import ROOT, Cluster, request, reserve_port, tools, wait_for


def example(page, heading, replacements, index=0):
    """Returns a code block under a heading of docs/applications, with the example's names replaced."""
    text = (ROOT / "docs/applications" / page).read_text()
    block = re.findall(r"```\w*\n(.*?)```", text.split(f"# {heading}\n")[1], re.DOTALL)[index]
    for old, new in replacements.items():
        assert old in block, f"{page} has no {old!r} under {heading!r}"
        block = block.replace(old, str(new))
    return block


def path_with_etcdctl(host):
    return {"PATH": f"{tools.etcd()}:{host.environment['PATH']}"}


class Etcd:
    """One new etcd server."""

    def __init__(self, host, version="3.5"):
        self.host, self.port = host, reserve_port()
        self.url, peer = f"http://127.0.0.1:{self.port}", f"http://127.0.0.1:{reserve_port()}"
        options = {
            "data-dir": f"etcd-{self.port}",
            "listen-client-urls": self.url,
            "advertise-client-urls": self.url,
            "listen-peer-urls": peer,
            "initial-advertise-peer-urls": peer,
            "initial-cluster": f"default={peer}",
            # A quick start, and leases of a second. The timeout of requests is still 5 s.
            "heartbeat-interval": 20,
            "election-timeout": 100,
        }
        command = [tools.etcd(version) / "etcd", *(f"--{name}={value}" for name, value in options.items())]
        self.process = host.serve(f"etcd-{self.port}", command, self.port)
        wait_for(lambda: request("GET", f"{self.url}/health").status == 200, "etcd is healthy")

    def remove(self):
        """Frees the 128 MB that etcd reserves for its log."""
        self.process.kill()
        shutil.rmtree(self.host.directory / f"etcd-{self.port}")
        self.host.logs.remove(self.host.directory / f"etcd-{self.port}.log")


class Gala:
    """Three nodes without the site, each with a gateway.

    With `namespace`, they serve that one without a login. With `tls`, they also accept client certificates.
    """

    def __init__(self, host, namespace=None, tls=False, settings=None, programs=None):
        self.host, self.namespace, self.tls, self.settings = host, namespace, tls, settings
        self.programs = programs
        self.ports = {id: reserve_port() for id in (1, 2, 3)}
        self.urls = {id: f"{'https' if tls else 'http'}://127.0.0.1:{port}" for id, port in self.ports.items()}
        self.endpoints = ",".join(self.urls.values())
        self.security = host.directory / "certificates"
        if tls:
            for arguments in (["create-ca"], ["create-client-ca"], *(["create-node", id] for id in self.ports)):
                host.run(["galactl", "cert", *arguments, "--directory", self.security])
            host.environment["GALA_AUTHORITY"] = str(self.security / "ca.pem")
        self.cluster = self.configure("trial").bootstrap()
        if namespace:
            self.create(namespace)

    def configure(self, name):
        """Returns a new cluster, whose gateways have these ports and certificates."""
        cluster = Cluster(self.host, name, programs=self.programs).configure({"site": {"enabled": False}})
        for node in cluster:
            listener = {"listen": f"127.0.0.1:{self.ports[node.id]}", "urls": self.urls}
            node.configure(
                {"etcd": listener}, self.namespace and {"etcd": {"namespace": self.namespace}}, self.settings
            )
            if self.tls:
                files = self.security / f"node-{node.id}"
                node.configure({"http": {"certificate": f"{files}.pem", "key": f"{files}.key"}})
                node.configure({"etcd": {"clientAuthority": self.security / "client-ca.pem"}})
                node.tls = ssl.create_default_context(cafile=self.security / "ca.pem")
        return cluster

    def create(self, name):
        """Creates a namespace, and returns its id and the secret of an API key."""
        self.cluster.galactl("namespace", "create", name, "--key-metadata")
        return int(self.cluster.operator.must("GET", f"/v1/namespaces/{name}")["id"]), self.api_key(name)["secret"]

    def api_key(self, namespace, **members):
        key = {"name": namespace, "namespace": namespace, "scopes": ["read", "write"]}
        return self.cluster.operator.must("POST", "/v1/api-keys", key | members)

    def certificate(self, key_id):
        """Returns the paths of a client certificate and of its key."""
        return self.host.run(["galactl", "cert", "create-client", key_id, "--directory", self.security]).stdout.split()

    def split(self, namespace, row):
        """Splits the partition of a namespace's row, which is given with its table."""
        key = f"04{namespace:016x}{row.hex()}"
        partitions = self.cluster.operator.must("GET", "/v1/cluster")["partitions"]
        ranges = {partition["id"]: partition["keys"] for partition in partitions if partition.get("keys")}
        (id,) = (id for id, keys in ranges.items() if keys["lower"] < key < (keys["upper"] or "ff"))
        self.cluster.galactl("partition", "split", id, "--at", key, words="is split")

        def is_known():
            partitions = self.cluster.operator.must("GET", "/v1/cluster")["partitions"]
            return any((partition.get("keys") or {}).get("lower") == key for partition in partitions)

        wait_for(is_known, "the new partition is listed")
