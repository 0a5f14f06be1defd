"""Starts nodes with the settings that an installation's own scripts have written.

Only paths and addresses are replaced, and the sandbox takes the place of Stripe and of the mail server.
"""

import json
import pathlib
import ssl

from harness import Cluster, Sandbox

SCRIPT = pathlib.Path(__file__).with_name("install.sh")
KINDS = ["package", "own-proxy", "compose", "kubernetes", "bare"]


def start(host, kind):
    """Returns a ready cluster with a live key."""
    sandbox = Sandbox(host, api_key="sk_live_trial")
    if kind == "bare":
        return Cluster(host, size=1).configure(sandbox=sandbox, defaults={}).bootstrap()
    written = host.directory / kind
    written.mkdir()
    host.run(["sh", SCRIPT, host.programs, written, kind])
    cluster = Cluster(host, size=len(list(written.glob("node?"))), directory=written)
    cluster.sandbox = sandbox
    cluster.credentials = json.loads(min(written.rglob("admin.json")).read_text())
    cluster.operator.token = cluster.credentials["token"]
    for node in cluster:
        relocate(node)
    if cluster[1].data.exists():
        sandbox.start()
        return cluster.start()
    return cluster.bootstrap()


def relocate(node):
    text = (node.directory / "etc/node.json").read_text()
    settings = json.loads(text.replace("/etc/gala", f"{node.directory}/etc").replace("/var/lib/gala", str(node.data)))
    addresses = {"node": {"listen": node.peer_address}, "http": {"listen": node.address}}
    if "peers" in settings["cluster"]:
        addresses["cluster"] = {"peers": {str(peer.id): peer.peer_address for peer in node.cluster}}
    node.configure(settings, addresses, node.cluster.sandbox.settings)
    if "certificate" in settings["http"]:
        node.tls = ssl.create_default_context(cafile=settings["node"]["authority"])
        # The certificate names the pod.
        node.tls.check_hostname = False
