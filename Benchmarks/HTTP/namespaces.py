#!/usr/bin/env python3
"""Measures the key-value service beside etcd through gRPC: a hot key, a queue, watches, a contended lock, and memory.

The program in kvload/ sends the same load to both, through Go's HTTP client and etcd's own. Each system has three
nodes. The systems alternate, and the one that waits is idle; the tables show medians over the rounds. Memory is
measured on new clusters, one at a time. Processor time is that of all three nodes.

Exit codes: 0, measured; 1, a request failed or a guarantee was broken; 2, the measurement could not run.
"""

import argparse
import collections
import contextlib
import dataclasses
import json
import pathlib
import re
import resource
import statistics
import subprocess
import sys
from collections.abc import Iterator
from typing import Any

import clusters
import peers
from clusters import untyped_donations, untyped_peers

FIRST_PORT = 27_700
PROGRAM = peers.ROOT / ".build/kvload/kvload"
PARTS = ("hot", "queue", "watch", "locks", "memory")
# The first byte of the namespaces' rows.
NAMESPACE_KEYS = "04"
CONTENDERS = 16

Figures = dict[str, float]


@dataclasses.dataclass(frozen=True)
class Target:
    """A way to reach a running cluster."""

    label: str
    peer: Any
    flags: tuple[str, ...] = ()
    token: str = ""

    def variant(self, label: str, *flags: str) -> "Target":
        return dataclasses.replace(self, label=f"{self.label}, {label}", flags=(*self.flags, *flags))

    def endpoints(self) -> str:
        is_gala = isinstance(self.peer, Gala)
        leader = int(self.peer.partition_of(NAMESPACE_KEYS)["leader"]) if is_gala else self.peer.leader()
        nodes = sorted(peers.NODES, key=lambda node: node != leader)
        return ",".join(f"127.0.0.1:{self.peer.port(node)}" for node in nodes)


class Gala(clusters.Cluster):
    def configuration(self, node: int, security: pathlib.Path) -> Any:
        configuration = super().configuration(node, security)
        # A node admits half as many watches.
        configuration["http"]["connections"] = 20_000
        # Like etcd, one leader then serves all keys in every round.
        configuration["placement"] = {"splitRequestsPerSecond": 0}
        return configuration


@contextlib.contextmanager
def running(peer: Any) -> Iterator[Any]:
    peer.start()
    try:
        yield peer
    finally:
        peer.stop()


def create_namespace(gala: Gala) -> Target:
    gala.call("POST", "/v1/namespaces", {"name": "bench", "quotaBytes": 1 << 40}, gala.token)
    key = {"name": "bench", "namespace": "bench", "scopes": ["read", "write"]}
    secret = gala.call("POST", "/v1/api-keys", key, gala.token)["secret"]
    gala.await_calm()
    return Target("Gala", gala, ("-system=gala", "-root=/v1/namespaces/bench"), secret)


@contextlib.contextmanager
def gala_target(binaries: str) -> Iterator[Target]:
    with running(Gala("namespaces", binaries, FIRST_PORT)) as gala:
        yield create_namespace(gala)


@contextlib.contextmanager
def etcd_target() -> Iterator[Target]:
    with running(untyped_peers.Etcd()) as etcd:
        yield Target("etcd", etcd, ("-system=etcd",))


def build_generator() -> None:
    try:
        untyped_peers.tools.go("build", "-o", PROGRAM, ".", directory=pathlib.Path(__file__).with_name("kvload"))
    except subprocess.CalledProcessError as error:
        raise peers.Trouble("the load generator cannot be built") from error


class Measurement:
    def __init__(self, options: argparse.Namespace) -> None:
        self.options = options
        self.has_failed = False

    def run(self, target: Target, workload: str, clients: int, seconds: float) -> Figures:
        """Returns the generator's figures and the processor time, or nothing if the run failed."""

        def generator_seconds() -> float:
            usage = resource.getrusage(resource.RUSAGE_CHILDREN)
            return usage.ru_utime + usage.ru_stime

        processes = ",".join(str(node.pid) for node in target.peer.processes.values())
        load = [f"-endpoints={target.endpoints()}", f"-clients={clients}", f"-duration={seconds}s", workload]
        environment = untyped_peers.environment() | {"GALA_TOKEN": target.token}
        before = generator_seconds()
        try:
            command = [str(PROGRAM), *target.flags, f"-processes={processes}", *load]
            output = subprocess.check_output(command, env=environment, timeout=seconds + 90)
        except subprocess.SubprocessError as error:
            print(f"{target.label}: {error}", file=sys.stderr)
            self.has_failed = True
            return {}
        figures: Figures = json.loads(output)
        generator = 1e6 * (generator_seconds() - before)
        count = figures.get("count", 1)
        return figures | {"nodes": figures["nodes"] / count, "generator": generator / count}

    def compare(self, title: str, targets: list[Target], workload: str, clients: int, seconds: float) -> None:
        """Prints a row for each target. The ratios are to the first one, and are taken within each round."""
        runs: dict[str, list[Figures]] = collections.defaultdict(list)
        for turn in range(self.options.rounds):
            for target in targets[:: -1 if turn % 2 else 1]:
                runs[target.label].append(self.run(target, workload, clients, seconds))

        def cell(values: list[float], digits: int) -> str:
            if not values:
                return ""
            return f"{statistics.median(values):,.{digits}f} ({min(values):,.{digits}f}–{max(values):,.{digits}f})"

        columns = {"rate": ("a second", 0), "p50": ("p50 ms", 1), "p99": ("p99 ms", 1), "nodes": ("nodes' CPU µs", 0)}
        columns["generator"] = ("generator's CPU µs", 0)
        ratios = {"rate": "rate", "p99": "p99", "nodes": "CPU"}
        rows = []
        for label, own in runs.items():
            pairs = list(zip(own, runs[targets[0].label], strict=True))
            row = [cell([run[name] for run in own if name in run], digits) for name, (_, digits) in columns.items()]
            row += [cell([a[name] / b[name] for a, b in pairs if name in a and name in b], 2) for name in ratios]
            rows.append([label, *row])
        head = [title, *(heading for heading, _ in columns.values()), *(f"ratio of {name}" for name in ratios.values())]
        untyped_donations.table(head, rows, {title})

    def hot(self, targets: list[Target]) -> None:
        # etcd is fastest on one connection.
        ways = [each if isinstance(each.peer, Gala) else each.variant("one connection", "-shared") for each in targets]
        self.compare("put to one key", ways[::-1], "hot", self.options.clients, self.options.seconds)

    def queue(self, targets: list[Target]) -> None:
        """Both keep the deleted keys. A new queue shows what etcd would reach after a compaction."""
        jobs = self.options.jobs
        used = [target.variant(f"after {jobs:,} jobs", f"-jobs={jobs}") for target in targets[::-1]]
        for target in used:
            # The duration only extends the timeout.
            self.run(target, "age", 8, jobs / 2_000)
        new = [target.variant("a new queue", "-queue=new") for target in targets[::-1]]
        self.compare("add a job and take the first", used + new, "queue", 1, self.options.seconds)

    def watch(self, targets: list[Target]) -> None:
        title = f"a write to {self.options.watchers:,} watchers; CPU for each delivery, with connecting"
        self.compare(title, targets[::-1], "watch", self.options.watchers, 2 * self.options.seconds)

    def locks(self, targets: list[Target]) -> None:
        title = f"lock and unlock, {CONTENDERS} contenders"
        self.compare(title, targets[::-1], "lock", CONTENDERS, self.options.seconds)

    def memory(self, target: Target) -> list[str]:
        def peaks() -> str:
            files = [pathlib.Path(f"/proc/{node.pid}/status").read_text() for node in target.peer.processes.values()]
            kibibytes = sorted((int(re.findall(r"VmHWM:\s+(\d+)", text)[0]) for text in files), reverse=True)
            return ", ".join(f"{size * 1024 / 1e6:,.0f}" for size in kibibytes)

        idle = peaks()
        figures = self.run(target, "hold", self.options.leases, self.options.hold)
        self.has_failed |= figures.get("leases") != self.options.leases
        counts = [f"{figures[name]:,.0f}" if figures else "" for name in ("leases", "ended")]
        return [target.label, idle, peaks(), *counts]


def parse_options() -> argparse.Namespace:
    parser = argparse.ArgumentParser(
        description=__doc__,
        formatter_class=argparse.RawDescriptionHelpFormatter,
        epilog="example: namespaces.py --only locks --rounds 9",
    )
    parser.add_argument("--programs", default=str(peers.ROOT / ".build/release"), help="where gala and galactl are")
    parser.add_argument("--only", nargs="+", choices=PARTS, default=PARTS, help="the parts to run")
    parser.add_argument("--systems", nargs="+", choices=("gala", "etcd"), default=("gala", "etcd"))
    parser.add_argument("--rounds", type=int, default=3, help="runs of each workload on each system")
    parser.add_argument("--seconds", type=float, default=5, help="duration of a run; twice that for watchers")
    parser.add_argument("--clients", type=int, default=64, help="concurrent writers of the hot key")
    parser.add_argument("--jobs", type=int, default=1_000_000, help="jobs that the queue has had; a multiple of 100")
    parser.add_argument("--watchers", type=int, default=1_000, help="watchers of one key")
    parser.add_argument("--leases", type=int, default=10_000, help="leases, and watches, for the memory")
    parser.add_argument("--hold", type=int, default=25, help="seconds for which they are kept; the TTL is 4/5 of it")
    options = parser.parse_args()
    minima = {"rounds": 1, "seconds": 0.1, "clients": 1, "jobs": 100, "watchers": 1, "leases": 1, "hold": 3}
    for name, least in minima.items():
        if getattr(options, name) < least:
            parser.error(f"--{name} must be at least {least}")
    return options


def main() -> None:
    options = parse_options()
    build_generator()
    _, most_files = resource.getrlimit(resource.RLIMIT_NOFILE)
    resource.setrlimit(resource.RLIMIT_NOFILE, (most_files, most_files))
    starters = {"gala": lambda: gala_target(options.programs), "etcd": etcd_target}
    systems = [start for name, start in starters.items() if name in options.systems]
    print(untyped_peers.describe_machine())
    if "etcd" in options.systems:
        print(f"etcd {untyped_peers.Etcd().version()}")
    print(f"medians (and extremes) of {options.rounds} runs of {options.seconds:g} s; ratios are to the first row")
    measurement = Measurement(options)
    # The writes come last, because their garbage keeps the nodes busy afterwards.
    parts = [getattr(measurement, name) for name in ("watch", "locks", "hot", "queue") if name in options.only]
    with contextlib.ExitStack() as stack:
        targets = [stack.enter_context(start()) for start in systems if parts]
        for part in parts:
            part(targets)
            sys.stdout.flush()
    if "memory" in options.only:
        rows = []
        for start in systems:
            with start() as target:
                rows.append(measurement.memory(target))
        title = f"{options.leases:,} watches and renewed leases"
        head = [title, "nodes' MB before", "nodes' peak MB", "leases at the end", "keys that ended"]
        untyped_donations.table(head, rows, {title})
    sys.exit(measurement.has_failed)


if __name__ == "__main__":
    untyped_peers.run(main)
