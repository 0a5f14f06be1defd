"""Real Gala processes on the loopback interface. What is exported here needs only the standard library.

    with Host(programs, directory) as host:
        cluster = Cluster(host).configure(sandbox=Sandbox(host)).bootstrap()
        ada = Client(cluster).sign_up("ada")
        ada.must("POST", "/v1/events", {"name": "A well", "currency": "USD"})
        cluster[2].kill()
        cluster.run("galactl verify")
"""

from .checks import Failed, check, eventually, say, wait_for
from .client import PASSWORD, Client, gift, profile
from .cluster import Cluster
from .files import ROOT, manual, random_key, write_json
from .host import Host, faketime
from .node import Node
from .ports import is_listening, reserve_port
from .sandbox import Sandbox
from .transport import Response, request

__all__ = [
    "PASSWORD", "ROOT", "Client", "Cluster", "Failed", "Host", "Node", "Response", "Sandbox", "check", "eventually",
    "faketime", "gift", "is_listening", "manual", "profile", "random_key", "request", "reserve_port", "say", "wait_for",
    "write_json",
]  # fmt: skip
