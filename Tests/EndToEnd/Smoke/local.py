"""The running cluster of `make run`."""

import json

import pytest
from harness import ROOT, Cluster, Sandbox, is_listening


def local_cluster(host):
    """Returns its addresses as a `Cluster` that has no processes, and so stops none."""
    cluster = Cluster(host, "local")
    for node in cluster:
        settings = json.loads((ROOT / f"cluster/local/node{node.id}.json").read_text())
        node.address = settings["http"]["listen"]
    secrets = ROOT / settings["gateway"]["secrets"]
    if not (secrets.exists() and is_listening(int(cluster[1].address.split(":")[1]))):
        pytest.fail("--local needs a running cluster: make run BACKGROUND=1", pytrace=False)
    cluster.sandbox = Sandbox(host, api_key=json.loads(secrets.read_text())["apiKey"])
    cluster.sandbox.url = settings["gateway"]["url"]
    return cluster
