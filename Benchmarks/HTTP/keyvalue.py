#!/usr/bin/env python3
"""Measures puts, linearizable gets and locks over HTTP and gRPC beside etcd 3.5, and prints the manual's tables.

  gets       64 clients read at the leader, and through a follower
  single     one client gets, puts, and takes and releases a lock
  puts       64 clients write at the leader, and through a follower
  sustained  64 clients write for three minutes, while both systems keep a history of 30 seconds. It runs only if it is
             named, on shared cores, and on a new cluster for each row

Each system has three nodes. They first share all cores with the client, and then run on one core while the client runs
on another. The systems alternate, and those that wait are idle. The tables show medians, and each run's figures go to
standard error. Processor time is that of all three nodes. etcd is always called over gRPC, where it is fastest.

Exit codes: 0, measured; 1, a request failed or a value was wrong; 2, the measurement could not run.
"""

import argparse
import collections
import contextlib
import dataclasses
import os
import statistics
import sys
from collections.abc import Iterator
from typing import Any

import etcd_gateway
import namespaces
import peers
from clusters import untyped_donations, untyped_peers
from namespaces import Figures, Target

FIRST_PORT = 27_800
PORTS_PER_BUILD = 100
CLIENTS = 64
PROTOCOLS = ("HTTP", "gRPC")
PLACEMENTS = {"shared": "shared cores", "separate": "nodes on one core"}
ETCD = "etcd"


@dataclasses.dataclass(frozen=True)
class Work:
    title: str
    part: str
    workload: str
    clients: int = CLIENTS
    # The node that is called; 0 is the leader.
    node: int = 0


GETS = Work("gets", "gets", "get")
PUTS = Work("puts", "puts", "put")
LOCK = Work("lock and release", "single", "lock", clients=1)
# The many puts come last, because their compactions keep the nodes busy afterwards.
WORKS = (
    GETS,
    Work("gets through a follower", "gets", "get", node=1),
    Work("get", "single", "get", clients=1),
    Work("put", "single", "put", clients=1),
    LOCK,
    PUTS,
    Work("puts through a follower", "puts", "put", node=1),
)
USUAL_PARTS = ("gets", "single", "puts")

# The medians of each work, by the target's label.
Results = dict[Work, dict[str, Figures]]


class CompactingEtcd(peers.Etcd):
    def __init__(self, retention: int) -> None:
        untyped_peers.Etcd.__init__(self)
        self.flags = ["--auto-compaction-mode=periodic", f"--auto-compaction-retention={retention}s"]

    def command(self, node: int, is_first: bool) -> Any:
        return untyped_peers.Etcd.command(self, node, is_first) + self.flags


def label(build: str, protocol: str) -> str:
    return f"{build}, {protocol}"


def etcd_target(etcd: Any) -> Target:
    return Target(ETCD, etcd, ("-system=etcd", "-shared"))


def gala_target(gala: etcd_gateway.Gala, build: str, protocol: str) -> Target:
    if protocol == "HTTP":
        target = namespaces.create_namespace(gala)
    else:
        target = etcd_target(etcd_gateway.create_namespace(gala))
    return dataclasses.replace(target, label=label(build, protocol))


@contextlib.contextmanager
def on_cores(cores: list[int]) -> Iterator[None]:
    """Processes that start meanwhile stay on these cores, and size their thread pools for them."""
    before = os.sched_getaffinity(0)
    os.sched_setaffinity(0, cores)
    try:
        yield
    finally:
        os.sched_setaffinity(0, before)


class Benchmark:
    def __init__(self, options: argparse.Namespace) -> None:
        self.options = options
        self.builds: dict[str, str] = {"Gala": options.programs} | ({"old Gala": options.old} if options.old else {})
        self.measurement = namespaces.Measurement(options)

    def run(self, target: Target, work: Work, seconds: float) -> Figures:
        routed = dataclasses.replace(target, flags=(*target.flags, f"-node={work.node}"))
        if not (figures := self.measurement.run(routed, work.workload, work.clients, seconds)):
            sys.exit(f"{work.title} failed for {target.label}")
        details = ", ".join(f"{name} {value:,.2f}" for name, value in figures.items())
        print(f"{work.title}, {target.label}: {details}", file=sys.stderr, flush=True)
        return figures

    def fill(self, target: Target) -> None:
        self.run(target, Work("fill", "", "fill"), 0)

    def alternate(self, targets: list[Target], work: Work) -> dict[str, Figures]:
        seconds = self.options.seconds / (2 if work.clients == 1 else 1)
        runs = collections.defaultdict(list)
        for turn in range(self.options.rounds):
            for target in targets[:: -1 if turn % 2 else 1]:
                runs[target.label].append(self.run(target, work, seconds))
        return {
            name: {figure: statistics.median(run[figure] for run in own) for figure in own[0]}
            for name, own in runs.items()
        }

    def start_targets(self, stack: contextlib.ExitStack) -> list[Target]:
        targets = [etcd_target(stack.enter_context(namespaces.running(untyped_peers.Etcd())))]
        for index, (build, programs) in enumerate(self.builds.items()):
            gala = etcd_gateway.Gala(f"keyvalue{index}", programs, FIRST_PORT + index * PORTS_PER_BUILD)
            stack.enter_context(namespaces.running(gala))
            targets += [gala_target(gala, build, protocol) for protocol in self.options.protocols]
        return targets

    def measure(self, placement: str) -> Results:
        cores = sorted(os.sched_getaffinity(0))
        of_nodes, of_client = (cores, cores) if placement == "shared" else (cores[:1], cores[1:2])
        with contextlib.ExitStack() as stack:
            with on_cores(of_nodes):
                targets = self.start_targets(stack)
            with on_cores(of_client):
                for target in targets:
                    self.fill(target)
                return {work: self.alternate(targets, work) for work in WORKS if work.part in self.options.only}

    def sustain(self) -> Results:
        def run(target: Target) -> None:
            self.fill(target)
            results[target.label] = self.run(target, PUTS, self.options.sustained_seconds)

        results: dict[str, Figures] = {}
        with namespaces.running(CompactingEtcd(self.options.retention)) as etcd:
            run(etcd_target(etcd))
        store = {"retentionSeconds": self.options.retention}
        for build, programs in self.builds.items():
            for protocol in self.options.protocols:
                with namespaces.running(etcd_gateway.Gala("keyvalue", programs, FIRST_PORT, store=store)) as gala:
                    run(gala_target(gala, build, protocol))
                    batches = sum(gala.counts(node)["gala_transactions_collections_total"] for node in gala.nodes)
                    print(f"batches of garbage collection: {batches:,.0f}", file=sys.stderr)
        return {PUTS: results}

    def print_loads(self, title: str, results: Results, build: str) -> None:
        rows = []
        for work, medians in results.items():
            for protocol in self.options.protocols if work.clients > 1 else ():
                gala, etcd = medians[label(build, protocol)], medians[ETCD]
                rates = [f"{gala['rate']:,.0f}", f"{etcd['rate']:,.0f}", f"{gala['rate'] / etcd['rate']:.2f}"]
                times = [f"{gala['nodes']:,.0f}", f"{etcd['nodes']:,.0f}", f"{etcd['nodes'] / gala['nodes']:.2f}"]
                rows.append([work.title, protocol, *rates, *times])
        texts = [title, f"{build}'s protocol"]
        of_rates = [f"{build}, a second", "etcd, a second", f"{build} ÷ etcd"]
        of_times = [f"{build}, CPU µs", "etcd, CPU µs", f"etcd ÷ {build}"]
        if rows:
            untyped_donations.table(texts + of_rates + of_times, rows, set(texts))

    def print_latencies(self, title: str, results: Results, build: str) -> None:
        labels = [*(label(build, protocol) for protocol in self.options.protocols), ETCD]
        rows = [
            [work.title, *(f"{medians[name]['p50']:.2f} ms" for name in labels)]
            for work, medians in results.items()
            if work.clients == 1
        ]
        if rows:
            untyped_donations.table([title, *labels], rows, {title})

    def print_readme_rows(self, results: Results) -> None:
        lines = [
            ("puts a second", PUTS, "rate", "{:,.0f}"),
            ("processor time for a put", PUTS, "nodes", "{:,.0f} µs"),
            ("linearizable gets a second", GETS, "rate", "{:,.0f}"),
            ("processor time for a get", GETS, "nodes", "{:,.0f} µs"),
            ("an uncontended lock and its release", LOCK, "p50", "{:.1f} ms"),
        ]
        rows = []
        for title, work, figure, form in lines:
            for protocol in self.options.protocols if work in results else ():
                values = (form.format(results[work][name][figure]) for name in (label("Gala", protocol), ETCD))
                rows.append([title, protocol, *values, "etcd 3.5 over gRPC"])
        texts = {"work", "Gala's protocol", "the peer is"}
        print("\nFor README.md:")
        untyped_donations.table(["work", "Gala's protocol", "Gala", "peer", "the peer is"], rows, texts)


def parse_options() -> argparse.Namespace:
    parser = argparse.ArgumentParser(
        description=__doc__,
        formatter_class=argparse.RawDescriptionHelpFormatter,
        epilog="examples:\n  keyvalue.py --old DIR\n  keyvalue.py --only gets --cores separate --rounds 9\n"
        "  keyvalue.py --only sustained --protocols HTTP",
    )
    parser.add_argument("--programs", default=str(peers.ROOT / ".build/release"), help="where gala and galactl are")
    parser.add_argument("--old", help="the same for another build, to show its figures too")
    parser.add_argument("--only", nargs="+", choices=(*USUAL_PARTS, "sustained"), default=USUAL_PARTS, help="parts")
    parser.add_argument("--protocols", nargs="+", choices=PROTOCOLS, default=PROTOCOLS, help="Gala's protocols")
    parser.add_argument("--cores", nargs="+", choices=PLACEMENTS, default=list(PLACEMENTS), help="of nodes and client")
    parser.add_argument("--rounds", type=int, default=3, help="runs of each work on each system")
    parser.add_argument("--seconds", type=float, default=1.5, help="duration of a run; half of it for one client")
    parser.add_argument("--sustained-seconds", type=int, default=180, help="duration of a sustained run")
    parser.add_argument("--retention", type=int, default=30, help="seconds of history in a sustained run")
    options = parser.parse_args()
    for name in ("rounds", "seconds", "sustained_seconds", "retention"):
        if getattr(options, name) <= 0:
            parser.error(f"--{name.replace('_', '-')} must be positive")
    if "separate" in options.cores and len(os.sched_getaffinity(0)) < 2:
        parser.error("--cores separate needs two cores")
    return options


def main() -> None:
    options = parse_options()
    namespaces.build_generator()
    benchmark = Benchmark(options)
    print(untyped_peers.describe_machine())
    builds = (f"{build}: {programs}" for build, programs in benchmark.builds.items())
    print(*builds, f"etcd {untyped_peers.Etcd().version()}", sep="; ", flush=True)
    for placement in options.cores if set(options.only) & set(USUAL_PARTS) else ():
        results = benchmark.measure(placement)
        for build in benchmark.builds:
            benchmark.print_loads(f"{CLIENTS} clients, {PLACEMENTS[placement]}", results, build)
            benchmark.print_latencies(f"one client, {PLACEMENTS[placement]}", results, build)
        if placement == "shared":
            benchmark.print_readme_rows(results)
        sys.stdout.flush()
    if "sustained" in options.only:
        results = benchmark.sustain()
        title = f"{options.sustained_seconds} s with a history of {options.retention} s"
        for build in benchmark.builds:
            benchmark.print_loads(title, results, build)


if __name__ == "__main__":
    untyped_peers.run(main)
