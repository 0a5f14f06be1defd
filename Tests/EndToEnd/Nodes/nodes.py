#!/usr/bin/env python3
"""Follows "Change the nodes" of docs/OPERATIONS.md on real processes, under donations and ticket sales.

One node without certificates grows into three. A node is started on an older copy, on another node's directory and on a
wiped one, and is replaced. Another is killed for good and replaced. A fourth and a fifth node join, and two leave.
"""

import json
import shutil
import time

from harness import Load, main, manual


def start_single_node(cluster):
    directory = cluster.directory(1)
    directory.mkdir()
    cluster.create_admin(directory)
    (directory / "node.json").write_text(json.dumps(cluster.settings(1, directory)))
    cluster.start(1, options=["--bootstrap"])


def give_certificate(cluster):
    directory = cluster.directory(1)
    cluster.follow(manual("Grow a single node into three", {"/etc/gala": directory, "node1.example.org": "127.0.0.1"}))
    settings = json.loads((directory / "node.json").read_text())
    for name, file in {"certificate": "node-1.pem", "key": "node-1.key", "authority": "ca.pem"}.items():
        settings["node"][name] = shutil.copy(cluster.root / "security" / file, directory)
    settings["cluster"]["peers"] = {"1": cluster.peer_address(1)}
    (directory / "node.json").write_text(json.dumps(settings))
    cluster.stop(1)
    cluster.start(1)


def expect_refusal(cluster, node, words, *options):
    cluster.launch(node, *options)
    cluster.expect_exit(node, 2, words)


def refuse_wrong_directories(cluster):
    cluster.stop(2)
    shutil.copytree(cluster.data(2), cluster.root / "copy")
    cluster.start(2)
    time.sleep(2)
    cluster.stop(2)
    cluster.data(2).rename(cluster.root / "original")
    (cluster.root / "copy").rename(cluster.data(2))
    expect_refusal(cluster, 2, "older copy")
    cluster.data(2).rename(cluster.root / "copy")
    (cluster.root / "original").rename(cluster.data(2))
    cluster.start(2)
    cluster.await_health()
    cluster.stop(3)
    expect_refusal(cluster, 3, "belongs to node 2", "--data-directory", cluster.root / "copy")
    cluster.start(3)


def replace_wiped_disk(cluster):
    cluster.must("galactl node replace 2 --directory early --security security", code=1, words="is running")
    cluster.stop(2, kill=True)
    shutil.rmtree(cluster.data(2))
    expect_refusal(cluster, 2, "wiped or exchanged", "--bootstrap")
    cluster.replace(2, 4)


def leave(cluster, node):
    cluster.supervised.discard(node)
    del cluster.ports[node]
    cluster.follow(manual("Remove a node", {"decommission 3": f"decommission {node}"}))
    cluster.expect_exit(node, 2, "is gone")
    expect_refusal(cluster, node, "is gone", "--bootstrap")


def trial(cluster, options, _):
    start_single_node(cluster)
    load = Load(cluster)
    with load.step("no change"):
        time.sleep(options.seconds)
    # The only node restarts, so there is no other to retry on.
    with load.step("the single node gets a certificate", retries=None):
        give_certificate(cluster)
    with load.step("one node grows to three"):
        cluster.join(2)
        cluster.join(3)
    with load.step("an older copy and another node's directory are refused"):
        refuse_wrong_directories(cluster)
    with load.step("a wiped node is replaced"):
        replace_wiped_disk(cluster)
    with load.step("a lost node is replaced"):
        cluster.stop(3, kill=True)
        cluster.replace(3, 5)
    with load.step("a fourth and a fifth node join"):
        cluster.must("galactl node decommission 1", code=1, words="needs 3 replicas")
        cluster.join(6)
        cluster.join(7)
    with load.step("two nodes leave"):
        leave(cluster, 1)
        leave(cluster, 4)
    load.finish()


def add_options(parser):
    parser.add_argument("--seconds", type=int, default=20, help="duration of the load before the first change")


if __name__ == "__main__":
    main(__doc__, trial, add_options)
