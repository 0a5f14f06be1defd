#!/usr/bin/env python3
"""Measures Gala's etcd gateway beside etcd 3.5, with etcd's Go client on both sides.

  lists    a count, a paged list and a watch's replay of 10,000 keys, by one client
  updates  Kubernetes' conditional updates: on one connection, which is etcd's best; on one for each client; and through
           a follower
  json     ranges and puts through the JSON gateways, with Go's HTTP client
  pause    the longest time without an acknowledged write when the leader is killed

Each system has three nodes, with its default timeouts and no login. The systems alternate, and the one that waits is
idle. Reads are linearizable.

Exit codes: 0, measured; 1, a request failed or a write was lost; 2, the measurement could not run.
"""

import argparse
import json
import pathlib
import signal
import statistics
import subprocess
import sys
import time
from typing import Any

import namespaces
import peers
from clusters import untyped_donations, untyped_peers

FIRST_PORT = 27_800
PARTS = ("lists", "updates", "json", "pause")
NAMESPACE = "gateway"


class Gala(namespaces.Gala):
    def gateway_port(self, node: int) -> int:
        return self.first_port + 20 + node

    def configuration(self, node: int, security: pathlib.Path) -> Any:
        listener = {"listen": f"127.0.0.1:{self.gateway_port(node)}", "namespace": NAMESPACE}
        return super().configuration(node, security) | {"etcd": listener}


class EtcdGateway:
    """Gala's nodes, with the gateways' ports."""

    def __init__(self, gala: Gala) -> None:
        self.gala, self.port = gala, gala.gateway_port

    def leader(self) -> int:
        return int(self.gala.partition_of(namespaces.NAMESPACE_KEYS)["leader"])

    def __getattr__(self, name: str) -> Any:
        return getattr(self.gala, name)


def create_namespace(gala: Gala) -> EtcdGateway:
    gala.call("POST", "/v1/namespaces", {"name": NAMESPACE, "quotaBytes": 1 << 40, "keyMetadata": True}, gala.token)
    gala.await_calm()
    return EtcdGateway(gala)


class Comparison(namespaces.Measurement):
    def __init__(self, options: argparse.Namespace, systems: dict[str, Any]) -> None:
        super().__init__(options)
        self.systems = systems

    def targets(self, *flags: str, protocol: str = "etcd") -> list[namespaces.Target]:
        return [namespaces.Target(name, peer, (f"-system={protocol}", *flags)) for name, peer in self.systems.items()]

    def fill(self) -> None:
        for target in self.targets("-shared"):
            self.run(target, "fill", self.options.clients, 0)

    def compare_lists(self) -> None:
        # The replayed events then have previous values.
        self.fill()
        titles = {"count": "count", "list": "list in pages of 500", "replay": "replay with previous values"}
        for workload, title in titles.items():
            self.compare(f"{title}, 10,000 keys", self.targets(), workload, 1, self.options.seconds)

    def compare_updates(self) -> None:
        ways = {"one connection": ["-shared"], "many connections": [], "through a follower": ["-shared", "-node=1"]}
        for way, flags in ways.items():
            title = f"conditional update, {way}"
            self.compare(title, self.targets(*flags), "update", self.options.clients, self.options.seconds)

    def compare_json(self) -> None:
        targets = self.targets(protocol="gateway")
        for workload, title in {"get": "range", "put": "put"}.items():
            self.compare(f"{title}, JSON", targets, workload, self.options.clients, self.options.seconds)

    def compare_pause(self) -> None:
        rounds = [[kill_leader(target) for target in self.targets()] for _ in range(self.options.kills)]
        rows = []
        for name, runs in zip(self.systems, zip(*rounds, strict=True), strict=False):
            pauses, lost = [run["pause"] for run in runs], sum(run["lost"] for run in runs)
            figures = [statistics.median(pauses), min(pauses), max(pauses), lost]
            rows.append([name, *(f"{figure:,.0f}" for figure in figures)])
            self.has_failed |= lost > 0
        title = f"pause after {self.options.kills} killed leaders"
        untyped_donations.table([title, "median ms", "least", "most", "lost writes"], rows, {title})


def kill_leader(target: namespaces.Target) -> Any:
    """Returns the writers' figures. The killed node leads all of Gala's partitions."""
    peer, victim = target.peer, target.peer.leader()
    peer.gather(victim)
    load = [f"-endpoints={target.endpoints()}", "-clients=8", "-duration=4s", "pause"]
    # The client logs each failed write.
    command = [str(namespaces.PROGRAM), *target.flags, *load]
    with (
        open(peer.directory / "writers.log", "w+") as log,
        subprocess.Popen(command, stdout=subprocess.PIPE, stderr=log) as writers,
    ):
        time.sleep(1)
        peer.signal(victim, signal.SIGKILL)
        output, _ = writers.communicate()
        if writers.returncode:
            log.seek(0)
            sys.exit(f"{target.label}: {log.read()[-1000:]}")
    peer.start_node(victim)
    peer.wait_until_ready()
    return json.loads(output)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--programs", default=str(peers.ROOT / ".build/release"), help="directory with the programs")
    parser.add_argument("--clients", type=int, default=64, help="concurrent requests")
    parser.add_argument("--only", nargs="+", choices=PARTS, default=PARTS, help="the parts to run")
    parser.add_argument("--rounds", type=int, default=3, help="runs of each system and workload")
    parser.add_argument("--seconds", type=float, default=1.5, help="of a run")
    parser.add_argument("--kills", type=int, default=3, help="leaders that are killed in each system")
    options = parser.parse_args()
    namespaces.build_generator()
    print(untyped_peers.describe_machine())
    print(f"etcd {untyped_peers.Etcd().version()}")
    print(f"medians (and extremes) of {options.rounds} runs of {options.seconds:g} s; ratios are to the first row")
    with (
        namespaces.running(untyped_peers.Etcd()) as etcd,
        namespaces.running(Gala("gateway", options.programs, FIRST_PORT)) as gala,
    ):
        comparison = Comparison(options, {"etcd": etcd, "Gala": create_namespace(gala)})
        comparison.fill()
        for part in PARTS:
            if part in options.only:
                getattr(comparison, f"compare_{part}")()
                sys.stdout.flush()
    sys.exit(comparison.has_failed)


if __name__ == "__main__":
    untyped_peers.run(main)
