"""Follows docs/operating/logs.md on three nodes from the package and a collector, with both Debian releases.

One request is found on several nodes. Lines outlast an outage of the collector, and a node's reboot during it. A sender
with another key is refused, and rotation removes old lines.

Needs root and a Debian mirror.
"""

import dataclasses
import json
import shutil

import pytest
from harness import eventually, say, wait_for
from machine import ENVIRONMENT, Machine, Network, base_system, do, form_cluster, run
from node_api import Site
from pages import blocks

NAMES = ["node1", "node2", "node3", "logs"]
HOSTS = [f"{name}.example.org" for name in NAMES]
FILE = "/var/log/gala/cluster.log"
EXAMPLE_ID = "mU3qkZ0aXw1c9TbE"


@dataclasses.dataclass
class Systems:
    nodes: list[Machine]
    collector: Machine

    def site(self, index, request):
        options = f"--cacert /etc/gala/ca.pem -H 'X-Request-Id: {request}'"
        return Site(self.nodes[index], f"https://{HOSTS[index]}:7001", options)

    def collected(self):
        return self.collector.call(f"zcat -f {FILE}*").stdout


def follow(machine, heading):
    for block in blocks("logs", heading):
        do(machine, f"set -e\n{block}")


def with_ssh(cache, suite, package):
    base = base_system(cache, suite, package)
    if not list(base.glob("var/cache/apt/archives/openssh-server_*")):
        for command in ("update", "install --yes --download-only openssh-server logrotate"):
            run("chroot", str(base), "apt-get", *command.split(), env=ENVIRONMENT)
    return base


@pytest.fixture(scope="module")
def systems(host, options, cache, package):
    network, machines = Network("gala-logs", 4), []
    try:
        bases = {suite: with_ssh(cache, suite, package) for suite in ("bookworm", "trixie")}
        suites = ("trixie", "bookworm", "trixie")
        form_cluster(machines, [bases[suite] for suite in suites], host.directory, network, HOSTS[:3], package)
        nodes = machines.copy()
        collector = Machine(bases[options.collector or "trixie"], host.directory, network.places[3], network.path(4))
        machines.append(collector)
        collector.start()
        for machine in machines:
            with open(machine.root / "etc/hosts", "a") as hosts:
                hosts.write(f"{network.addresses[3]} {HOSTS[3]}\n127.0.1.1 {machine.name}\n")
        follow(collector, "Set up the collector")
        for node in nodes:
            shutil.copytree(collector.root / "root/send-logs", node.root / "etc/send-logs")
            follow(node, "Send each node's logs")
            follow(node, "Retention and personal data")
        do(nodes[0], blocks("logs", "Follow a request")[1])
        yield Systems(nodes, collector)
    finally:
        for machine in machines:
            machine.end()
        network.remove()


def test_earlier_lines_and_those_of_systemd_arrive(systems):
    for node in systems.nodes:
        started = f" {node.name} systemd[1]: Started gala.service"
        eventually(lambda started=started: started in systems.collected(), f"the start of {node.name} is collected")
    assert "a new cluster begins" in systems.collected()
    assert "send-logs.service" not in systems.collected(), "other services' lines are sent"


def test_one_request_is_found_on_several_nodes(systems):
    search = blocks("logs", "Follow a request")[0]

    def found(request):
        lines = systems.collector.call(search.replace(EXAMPLE_ID, request)).stdout.splitlines()
        return lines if len({line.split()[1] for line in lines}) > 1 else None

    # A node that leads all the partitions of a request needs no other.
    for index in range(3):
        eventually(systems.site(index, "ready").is_ready, f"node {index + 1} is ready")
        systems.site(index, f"gift-{index}").give(f"donor{index}")
    lines = eventually(lambda: found("gift-0") or found("gift-1"), "the lines of several nodes have one request's id")
    assert "served for another node" in {json.loads(line.split(" ", 3)[3])["message"] for line in lines}
    say("\n".join(["for example:", *lines[:3]]))
    for node in systems.nodes:
        assert node.call("grep -rq requestId /var/log --exclude-dir journal").returncode == 1, "a node keeps a copy"
        assert do(node, "systemctl show --property LogRateLimitIntervalUSec --value gala").strip() == "0"


@pytest.mark.parametrize("outage", ["stop", "end"])
def test_lines_outlast_an_outage_of_the_collector(systems, outage):
    getattr(systems.collector, outage)()
    requests = {f"{outage}-{index}-{number}": index for index in range(3) for number in range(10)}
    for request, index in requests.items():
        systems.site(index, request).ask("GET", "/v1/events")
    # The first node reboots, and the second is cut off, before either has noticed the outage.
    for index, ending in enumerate(("stop", "end")):
        do(systems.nodes[index], "journalctl --sync")
        getattr(systems.nodes[index], ending)()
        systems.nodes[index].start()
        eventually(systems.site(index, "ready").is_ready, f"node {index + 1} has rebooted")
    systems.collector.start()

    def missing():
        text = systems.collected()
        return [request for request in requests if f'"requestId":"{request}"' not in text]

    eventually(lambda: not missing(), f"all {len(requests)} requests of the outage are collected", 240)


def test_only_the_key_is_accepted_and_it_only_appends(systems):
    node, folder = systems.nodes[2], "/etc/send-logs"

    def refusals():
        return do(node, "journalctl --unit send-logs").count("Permission denied")

    ssh = f"ssh -T -i {folder}/key -o UserKnownHostsFile={folder}/known_hosts gala-logs@{HOSTS[3]}"
    result = node.call(f"echo cut short | gzip | head -c -4 | {ssh} cat {FILE}")
    assert result.returncode != 0 and not result.stdout, "the key runs another command"
    assert "cut short" not in systems.collected(), "an incomplete batch is stored"
    do(node, f"mkdir right && mv {folder}/key* right && ssh-keygen -q -t ed25519 -N '' -f {folder}/key")
    systems.site(2, "stranger").ask("GET", "/v1/events")
    eventually(refusals, "the collector refuses another key")
    do(node, f"cp right/* {folder}")
    eventually(lambda: "stranger" in systems.collected(), "the line arrives with the right key")


def test_rotation_removes_old_lines(systems):
    collector, rotate = systems.collector, "logrotate --force /etc/logrotate.d/gala"
    assert do(collector, f"stat -c '%U %a' {FILE}").strip() == "gala-logs 600"
    search = blocks("logs", "Follow a request")[0].replace(EXAMPLE_ID, "gift-0")
    for day in range(1, 32):
        assert do(collector, search), f"a line is gone after {day - 1} rotations"
        do(collector, rotate)
        systems.site(0, f"day-{day}").ask("GET", "/v1/events")
        wait_for(lambda day=day: collector.call(f"grep -q day-{day} {FILE}").returncode == 0, f"day {day} is logged")
    assert not do(collector, search), "a line outlives 31 rotations"
