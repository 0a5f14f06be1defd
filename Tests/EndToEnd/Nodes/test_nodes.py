"""Follows "Change the nodes" of docs/operating/nodes.md on real processes, under donations and ticket sales.

One node without certificates grows into three. A node is started on an older copy, on another node's directory and on a
wiped one, and is replaced. Another is killed for good and replaced. A fourth and a fifth node join, and two leave.
"""

import shutil
import time

import pytest
from harness import Cluster, manual
from Nodes.load import Load
from Nodes.procedures import await_health, follow, join, replace


@pytest.fixture(scope="module")
def cluster(host):
    """One node with its keys beside its settings, as the package installs it."""
    cluster = Cluster(host, size=1)
    cluster.security = cluster[1].directory
    return cluster.configure().bootstrap()


def give_certificate(cluster):
    node = cluster[1]
    names = {"node1.example.org": "127.0.0.1"}
    follow(cluster, manual("Grow a single node into three", names))
    files = {"certificate": "node-1.pem", "key": "node-1.key", "authority": "ca.pem"}
    copies = {name: shutil.copy(cluster.directory / "security" / file, node.directory) for name, file in files.items()}
    node.configure({"node": copies, "cluster": {"peers": {"1": node.peer_address}}})
    node.restart()
    # The node is not installed, so `galactl node join` finds no /etc/gala.
    shutil.copy(node.directory / "node.json", cluster.directory / "security")


def refuse_wrong_directories(cluster):
    cluster[2].stop()
    shutil.copytree(cluster[2].data, cluster.directory / "copy")
    cluster[2].start()
    time.sleep(2)
    cluster[2].stop()
    cluster[2].data.rename(cluster.directory / "original")
    (cluster.directory / "copy").rename(cluster[2].data)
    cluster[2].expect_refusal("older copy")
    cluster[2].data.rename(cluster.directory / "copy")
    (cluster.directory / "original").rename(cluster[2].data)
    cluster[2].start()
    await_health(cluster)
    cluster[3].stop()
    cluster[3].expect_refusal("belongs to node 2", "--data-directory", cluster.directory / "copy")
    cluster[3].start()


def replace_wiped_disk(cluster):
    cluster.run("galactl node replace 2 --yes --directory early --security security", code=1, words="is running")
    cluster.run(f"cd security && galactl status --endpoint {cluster[1].url}", code=1, words="var/admin.json")
    cluster[2].kill()
    shutil.rmtree(cluster[2].data)
    cluster[2].expect_refusal("wiped or exchanged", "--bootstrap")
    replace(cluster, 2, 4)


def leave(cluster, node):
    cluster[node].retire()
    follow(cluster, manual("Remove a node", {"decommission 3": f"decommission {node} --yes"}))
    cluster[node].expect_exit(2, "is gone")
    cluster[node].expect_refusal("is gone", "--bootstrap")


def test_nodes_join_leave_and_are_replaced_under_load(cluster, options):
    load = Load(cluster)
    with load.step("no change"):
        time.sleep(options.seconds)
    # The only node restarts, so there is no other to retry on.
    with load.step("the single node gets a certificate", retries=None):
        give_certificate(cluster)
    with load.step("one node grows to three"):
        join(cluster, 2)
        join(cluster, 3)
    with load.step("an older copy and another node's directory are refused"):
        refuse_wrong_directories(cluster)
    with load.step("a wiped node is replaced"):
        replace_wiped_disk(cluster)
    with load.step("a lost node is replaced"):
        cluster[3].kill()
        replace(cluster, 3, 5)
    with load.step("a fourth and a fifth node join"):
        cluster.run("galactl node decommission 1 --yes", code=1, words="needs 3 replicas")
        join(cluster, 6)
        join(cluster, 7)
    with load.step("two nodes leave"):
        leave(cluster, 1)
        leave(cluster, 4)
    load.finish()
