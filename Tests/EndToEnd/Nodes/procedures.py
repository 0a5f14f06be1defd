"""What an operator does to nodes and partitions, with the commands of the manual."""

import json
import pathlib
import re
import shlex
import shutil
import time

from harness import Cluster, Failed, manual, wait_for


def configure_three(host, settings=None, programs=None):
    """Returns a cluster that other nodes can join."""
    cluster = Cluster(host, programs=programs).configure(settings, certificates=True)
    # `galactl node add` derives a new node's settings from this file.
    shutil.copy(cluster[3].directory / "node.json", cluster.security)
    return cluster


def mount_tmpfs(node, mebibytes):
    """Gives the node a small disk of its own. Returns whether that was permitted."""
    node.data.mkdir()
    mount = node.host.run(["mount", "-t", "tmpfs", "-o", f"size={mebibytes}m", "none", node.data], code=None)
    if mount.code == 0:
        node.host.cleanup.callback(node.host.run, ["umount", node.data])
    return mount.code == 0


def preload_faulty_disk(cluster):
    """Lets files in a node's directory inject faults, from its next start on; see faulty-disk.c."""
    library = cluster.directory / "faulty-disk.so"
    cluster.host.run(["gcc", "-shared", "-fPIC", "-o", library, pathlib.Path(__file__).with_name("faulty-disk.c")])
    for node in cluster:
        node.environment["LD_PRELOAD"] = str(library)


def follow(cluster, commands):
    """Runs commands of the manual. Each order is given twice, as by an operator who was interrupted."""
    for command in commands:
        if started := re.fullmatch(r"cd node(\d+) && gala --config node.json", command):
            cluster.run("galactl doctor", code=1, words="joining")
            node = cluster[int(started[1])]
            node.address, node.programs = node.settings["http"]["listen"], cluster.host.programs
            node.start()
        else:
            cluster.run(command)
            if shlex.split(command)[1] in ("node", "partition", "upgrade"):
                cluster.run(command, words="node.json is kept" if "--directory" in command else "")


def join(cluster, id):
    node = cluster.add_node(id)
    addresses = {"0.0.0.0:7101": node.peer_address, "0.0.0.0:7001": node.address}
    follow(cluster, manual("Add a node", {"node4.example.org": "127.0.0.1", "node4": f"node{id}", **addresses}))


def replace(cluster, old, new):
    wait_for(lambda: " down " in cluster.run("galactl status").stdout, f"node {old} to be down")
    time.sleep(1)
    cluster.add_node(new)
    follow(cluster, manual("Replace a node", {"replace 2": f"replace {old} --yes", "node4": f"node{new}"}))


def await_health(cluster):
    try:
        for node in cluster:
            if node.should_run:
                node.wait_until_ready()
        wait_for(lambda: cluster.run("galactl doctor", code=None).code == 0, "doctor to pass")
    except Failed as failure:
        raise Failed(f"{failure}\n{cluster.run('galactl doctor', code=None).output}") from None


def view(cluster):
    return json.loads(cluster.run("galactl status --output json").stdout)


def data_partitions(cluster):
    return [partition for partition in view(cluster)["partitions"] if partition["id"] != "1"]


def await_calm(cluster):
    """Waits until nothing has been under way for longer than the interval at which leaders check sizes."""
    since = time.monotonic()

    def is_calm():
        nonlocal since
        if view(cluster).get("underWay"):
            since = time.monotonic()
        time.sleep(0.8)
        return time.monotonic() - since > 13

    wait_for(is_calm, "the moves to end", seconds=900)


def busiest(cluster):
    return max(data_partitions(cluster), key=lambda each: each.get("requestsPerSecond", 0))


def move_by_order(cluster):
    partition = busiest(cluster)
    source = partition["leader"]
    target = next(node for node in cluster.serving() if str(node) not in partition["replicas"])
    order = {"move 6 --from 1 --to 4": f"move {partition['id']} --from {source} --to {target}"}
    follow(cluster, manual("Move a replica", order))
    await_calm(cluster)
    replicas = next(each["replicas"] for each in data_partitions(cluster) if each["id"] == partition["id"])
    assert str(target) in replicas and len(replicas) == 3, f"partition {partition['id']} is on {replicas}"
