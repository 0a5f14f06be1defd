"""Three nodes take gifts while their credentials are replaced as the manual describes.

Donors give at each node and through the set-up's Caddy, and never retry. A continuous backup with the
operator's password, one
with an API key, and a watch of `GalaClient` run throughout. The tests continue from one another.
"""

import concurrent.futures
import contextlib
import json
import os
import shutil
import socket
import ssl
import threading
import uuid

import pytest
from Caddy.proxy import PEER, Caddy
from harness import Client, Cluster, eventually, gift, manual, request, say, wait_for

# The owner of the nodes' files, which root replaces.
NODE_USER = 7001


class Site:
    def __init__(self, host, issuer):
        self.host, self.issuer = host, issuer
        settings = {"store": {"partitions": 2}, "http": {"trustedProxies": ["127.0.0.1"]}}
        self.cluster = cluster = Cluster(host)
        # Caddy runs beside node 1, and finds node 2 on the same port of another address.
        port = cluster[1].address.partition(":")[2]
        cluster[2].address = f"{PEER}:{port}"
        cluster.configure(settings)
        self.authority = cluster.directory / "cluster"
        self.issue("create-ca", "--directory", self.authority)
        for node in cluster:
            self.give_first_certificate(node)
        shutil.copytree(self.authority, cluster.directory / "leaked")
        cluster.credentials["authority"] = str(cluster[1].directory / "ca.pem")
        self.update_clients()
        cluster.bootstrap()
        self.caddy = Caddy(host, port, cluster[1].directory / "ca.pem")
        shutil.copy(cluster[1].directory / "node.json", self.caddy.folder / "etc/gala")
        self.public_tls = ssl.create_default_context(cafile=self.caddy.authority)
        self.donor = Client(cluster).sign_up("ada")
        top_up = {"amount": 90_000_000, "currency": "USD", "source": "tok_ok"}
        self.donor.must("POST", "/v1/wallet/top-ups", top_up, key="top-up")
        self.cause = self.donor.must("POST", "/v1/events", {"name": "A well", "currency": "USD"})["id"]
        self.gifts = dict.fromkeys([*cluster.nodes, "caddy"], 0)
        self.programs = []

    def issue(self, *arguments):
        self.cluster.run_program("galactl", "cert", *arguments, programs=self.issuer)

    def give_first_certificate(self, node):
        """Lays the files out as the package's new-cluster does."""
        hosts = ["--host", f"node{node.id}.example.test", "--host", node.address.partition(":")[0]]
        self.issue("create-node", node.id, "--directory", self.authority, *hosts)
        folder = self.authority / str(node.id)
        folder.mkdir()
        shutil.copy(self.authority / "ca.pem", folder)
        for kind in ("pem", "key"):
            (self.authority / f"node-{node.id}.{kind}").rename(folder / f"node.{kind}")
        shutil.copytree(folder, node.directory, dirs_exist_ok=True)
        os.chown(node.directory / "node.pem", NODE_USER, NODE_USER)
        files = {"certificate": node.directory / "node.pem", "key": node.directory / "node.key"}
        node.configure({"node": files | {"authority": node.directory / "ca.pem"}, "http": files})

    def start_programs(self):
        cluster = self.cluster
        cluster.run("galactl namespace create shop && mkdir by-password by-key")
        cluster.run("galactl api-key create standby --scopes backup > backup.key")
        for name, line in {
            "by-password": "backup follow by-password --interval 1",
            "by-key": "backup follow by-key --interval 1 --token-file backup.key",
            "watch": "watch mark --namespace shop",
        }.items():
            log = self.host.directory / f"{name}.log"
            self.programs.append(self.host.spawn(["galactl", *line.split()], cluster.directory, log=log))
        self.await_programs()

    def await_programs(self):
        operator, mark = self.cluster.operator, uuid.uuid4().hex
        now = int(operator.must("GET", "/v1/backup")["timestamp"])

        def have_caught_up():
            assert [program.poll() for program in self.programs] == [None] * 3
            operator.must("PUT", "/v1/namespaces/shop/kv/mark", mark.encode())
            backups = [
                int(each.get("restorable", 0)) > now for each in operator.must("GET", "/v1/backup")["destinations"]
            ]
            return backups == [True, True] and mark in (self.host.directory / "watch.log").read_text()

        eventually(have_caught_up, "both continuous backups and the watch continue")

    def update_clients(self):
        for node in self.cluster:
            node.tls = ssl.create_default_context(cafile=self.authority / "ca.pem")

    def install(self, node, **options):
        command = f"galactl cert install --from {self.authority}/{node.id}"
        if node.id == 1:
            return self.caddy.run(command, **options)
        return self.host.run(f"{command} --config {node.directory}/node.json", **options)

    def send_publicly(self, method, path, body=None, headers=None):
        return request(method, self.caddy.url + path, body, headers, tls=self.public_tls)

    def give(self, route):
        send = self.send_publicly if route == "caddy" else self.cluster[route].send
        headers = {"Authorization": f"Bearer {self.donor.token}", "Idempotency-Key": str(uuid.uuid4())}
        send("POST", "/v1/donations", gift(self.cause, 100), headers).expect(201)
        self.gifts[route] += 1

    @contextlib.contextmanager
    def load(self):
        """Yields a function that waits for further gifts on every route."""
        is_over = threading.Event()

        def keep_giving(route):
            while not is_over.wait(0.1):
                self.give(route)

        def await_gifts():
            for task, (route, count) in zip(tasks, list(self.gifts.items()), strict=True):
                wait_for(lambda t=task, r=route, c=count: t.result() if t.done() else self.gifts[r] > c + 5, "gifts")

        with concurrent.futures.ThreadPoolExecutor(len(self.gifts)) as pool:
            tasks = [pool.submit(keep_giving, route) for route in self.gifts]
            try:
                yield await_gifts
            finally:
                is_over.set()
        for task in tasks:
            task.result()
        say(f"gifts without a failure: {self.gifts}")

    def roll_out(self, await_gifts):
        self.update_clients()
        for node in self.cluster:
            assert self.install(node).stdout.count("accepts the new files") == 2
            await_gifts()


@pytest.fixture(scope="session")
def site(host, options):
    site = Site(host, options.old)
    site.start_programs()
    return site


def served_certificate(node):
    """OpenSSL must accept it for the node's host name."""
    plain = socket.create_connection(node.address.split(":"))
    with node.tls.wrap_socket(plain, server_hostname=f"node{node.id}.example.test") as connection:
        return connection.getpeercert(binary_form=True)


def accepts_as_peer(node, folder):
    tls = ssl.create_default_context(cafile=node.directory / "ca.pem")
    tls.load_cert_chain(folder / "node.pem", folder / "node.key")
    with tls.wrap_socket(socket.create_connection(node.peer_address.split(":")), server_hostname="localhost") as peer:
        try:
            peer.sendall(b"\xff" * 64)
            return bool(peer.recv(1))
        except OSError:
            return False


def test_a_renewal_keeps_the_names(site):
    before = {served_certificate(node) for node in site.cluster}
    [renew] = manual("Renew certificates")
    site.cluster.run(renew, words="No certificate expires")
    with site.load() as await_gifts:
        site.cluster.run(renew + " --days 3650")
        site.roll_out(await_gifts)
    assert before.isdisjoint(map(served_certificate, site.cluster))
    assert {(node.directory / "node.pem").stat().st_uid for node in site.cluster} == {NODE_USER}


def test_files_that_would_cut_a_node_off_are_not_installed(site):
    cluster, install = site.cluster, "galactl cert install --config node2/node.json --from "
    before = served_certificate(cluster[2])
    cluster.run("mkdir nameless && cp cluster/ca.* nameless && galactl cert create-node 2 --directory nameless")
    cluster.run(install + "nameless", code=1, words="lacks node2.example.test")
    cluster.run(install + "cluster/3", code=2, words="node 2's certificate")
    cluster.run("cp -r cluster hasty && galactl cert replace-ca trust --directory hasty")
    for step, words in {"issue": "refuses this node's certificate", "retire": "is not from ca.pem"}.items():
        cluster.run(f"galactl cert replace-ca {step} --directory hasty")
        cluster.run(install + "hasty", code=1, words=words)
    if site.issuer:
        site.issue("create-ca", "--directory", "namesake")
        cluster.run("cp -r cluster/2 joined && (echo; cat namesake/ca.pem) >> joined/ca.pem")
        cluster.run(install + "joined", code=1, words="two authorities with one name")
    assert served_certificate(cluster[2]) == before


def test_a_new_authority_retires_the_old_certificates(site):
    cluster, leaked = site.cluster, site.cluster.directory / "leaked/3"
    assert all(accepts_as_peer(node, leaked) for node in cluster)
    with site.load() as await_gifts:
        for step in manual("Replace the authority"):
            cluster.run(step)
            site.roll_out(await_gifts)
            cluster.run("galactl doctor")
    for node in cluster:
        assert not accepts_as_peer(node, leaked)
        assert accepts_as_peer(node, site.authority / "3")
        assert served_certificate(node)
        assert not list(node.directory.glob("*ca.key"))
    # No connection from before the replacement survives this.
    for node in cluster:
        node.restart()
    site.await_programs()
    site.give("caddy")
    total = f"/v1/events/{site.cause}/totals"
    eventually(lambda: site.donor.must("GET", total)["count"] == sum(site.gifts.values()), "each gift counts once")


def test_a_new_password_ends_the_old_one_but_no_key_or_backup(site):
    cluster = site.cluster
    metrics = cluster.run("galactl api-key create prometheus --scopes metrics").stdout.strip()
    cluster.run("galactl api-key create scripts --scopes cluster > cluster.key")
    old = {name: cluster.credentials[name] for name in ("username", "password")}
    refusal = site.send_publicly("POST", "/v1/sessions", old).expect(401)
    assert refusal.headers["Strict-Transport-Security"] == "max-age=31536000"
    cluster[1].send("POST", "/v1/sessions", old).expect(201)

    cluster.run("gala change-password --accounts security/accounts.json --credentials var/admin.json")
    for node in cluster.nodes:
        wait_for(lambda node=node: cluster.operator.send("GET", "/metrics", node=node).status == 401, "tokens end")
    cluster[1].send("POST", "/v1/sessions", old).expect(401)
    cluster.run_program("galactl", "status")
    cluster.credentials = json.loads((cluster.directory / "var/admin.json").read_text())
    cluster.sign_in_operator()
    site.await_programs()
    cluster.run("galactl doctor --token-file cluster.key && galactl verify --token-file cluster.key")

    prometheus = Client(cluster, metrics)
    prometheus.send("GET", "/metrics").expect()
    for node in (2, 3):
        cluster[node].kill()
    eventually(
        lambda: "\ngala_nodes_down 2" in prometheus.send("GET", "/metrics").expect().text, "metrics show the outage"
    )
