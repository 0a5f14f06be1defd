#!/usr/bin/env python3
"""Measures three nodes whose data exceeds their memory, on disks whose reads take 1 ms (see cold_disk.py).

One namespace holds incompressible values of 2,000 bytes. Cold requests choose among all keys, and cached ones among
2,000 that are spread evenly over them. Requests go to all nodes. The phases run in this order:

  load         four clients write all keys, in transactions of 1 MB. It runs if there is no data
  gets         cached gets, then cold gets; and one client's gets of a cached key, alone and beside the cold ones
  transaction  five transactions, each of which overwrites 900 random cold keys with 1,000 bytes each
  gifts        cached gets, alone and beside one wallet gift a second
  puts         cached puts, then cold puts
  postgresql   the gets and puts on one PostgreSQL server
  kill         a node is killed and restarted
  replace      a node is lost and replaced
  backup       a backup is restored into one node, and every key is compared

The load has one of these orders:

  ascending         each transaction continues where the previous one ended
  shuffled-batches  each transaction has consecutive keys, and the transactions are sent in random order
  shuffled-keys     each transaction has random keys, so it spans the partitions

The last three phases run under light load, with a history of 30 seconds, on nodes that control groups cap at 1 GiB.
That needs root. The default size needs about 30 GB of free space.

Exit codes: 0, measured; 1, a value was wrong, a node ended or a request kept failing; 2, the measurement could not run.
"""

import argparse
import contextlib
import dataclasses
import http.client
import io
import json
import os
import pathlib
import random
import re
import shutil
import subprocess
import sys
import time
import uuid
from collections.abc import Iterator, Sequence
from contextlib import AbstractContextManager
from typing import Any

import clusters
import cold_cluster
import cold_disk
import cold_postgresql
import cold_recovery
import donations
import peers
import throughput
from clusters import untyped_peers
from cold_cluster import CACHED_KEYS, VALUE_BYTES, Cluster, latencies

# This module has no type annotations.
untyped_throughput: Any = throughput

RATE_PHASES = ("gets", "transaction", "gifts", "puts")
RECOVERY_PHASES = ("kill", "replace", "backup")
PHASES = ("load", *RATE_PHASES, "postgresql", *RECOVERY_PHASES)
ORDERS = ("ascending", "shuffled-batches", "shuffled-keys")
BATCH_KEYS = 500
TRANSACTION_KEYS = 900
SHOWN_METRICS = re.compile(r"^(gala_\w*(?:loop|election|cache|compaction|stall)\w*) (\S+)$", re.MULTILINE)


def batches(keys: int, order: str) -> list[Sequence[int]]:
    """Returns the keys of each transaction of a load. Every run has the same ones."""
    numbers, generator = list(range(keys)), random.Random(0)
    if order == "shuffled-keys":
        generator.shuffle(numbers)
    found: list[Sequence[int]] = [numbers[first : first + BATCH_KEYS] for first in range(0, keys, BATCH_KEYS)]
    if order == "shuffled-batches":
        generator.shuffle(found)
    return found


class Measurement:
    def __init__(self, cluster: Cluster, options: argparse.Namespace) -> None:
        self.cluster = cluster
        self.options = options
        self.noise_file = cluster.directory / "noise"
        self.noise_file.write_bytes(cold_cluster.NOISE)

    def run(self) -> None:
        cluster = self.cluster
        before = cluster.totals()
        if not cluster.contents.keys:
            self.create_users()
            if self.options.partitions:
                self.cut_partitions()
            self.load()
        for _ in range(self.options.rounds):
            for phase in RATE_PHASES:
                if phase in self.options.phases:
                    print()
                    cluster.settle(self.options.settle_seconds)
                    getattr(self, phase)()
        print(f"\nin all: {cold_cluster.describe_failures(cluster.totals() - before)}")
        metrics = [dict(SHOWN_METRICS.findall(cluster.metrics(node))) for node in cluster.nodes]
        for name in metrics[0]:
            print(f"{name} by node: {', '.join(each.get(name, 'none') for each in metrics)}")

    def create_users(self) -> None:
        cluster = self.cluster
        cluster.call("POST", "/v1/namespaces", {"name": "bench", "quotaBytes": 1 << 40}, cluster.token)
        api_key = {"name": "bench", "namespace": "bench", "scopes": ["read", "write"]}
        cluster.contents.api_key = cluster.call("POST", "/v1/api-keys", api_key, cluster.token)["secret"]
        donor = clusters.Account(cluster.sign_up("donor"), self.log_in()["refreshToken"])
        cluster.contents.event = cluster.create_event("Cause", cluster.open_wallet(donor)[0])
        cluster.await_calm()

    def log_in(self) -> Any:
        return self.cluster.call("POST", "/v1/sessions", {"username": "donor", "password": donations.PASSWORD})

    def commit(self, body: bytes) -> float:
        """Returns a transaction's duration in ms, including its retries."""
        start = time.monotonic()
        self.cluster.send("POST", "/transactions", body)
        return 1_000 * (time.monotonic() - start)

    def cut_partitions(self) -> None:
        """Gives the namespace partitions of equal size, as docs/operating/scaling.md advises before a load."""
        cluster, keys, count = self.cluster, self.options.keys, self.options.partitions
        namespace = int(cluster.call("GET", cold_cluster.NAMESPACE, token=cluster.token)["id"])
        first_keys = (cold_cluster.key(keys * index // count) for index in range(1, count))
        cuts = [f"04{namespace:016x}01{key.encode().hex()}" for key in first_keys]
        for cut in [f"04{namespace:016x}", *cuts, f"04{namespace + 1:016x}"]:
            cluster.galactl("partition", "split", cluster.partition_of(cut)["id"], "--at", cut)
        cluster.await_calm()

    def load(self) -> None:
        cluster, keys = self.cluster, self.options.keys
        transactions = batches(keys, self.options.order)
        start, before = time.monotonic(), cluster.totals()

        def cost(loaded_keys: int) -> str:
            increase, loaded_bytes = cluster.totals() - before, loaded_keys * VALUE_BYTES
            written = (f"{increase[f'written {node}'] / loaded_bytes:.2f}" for node in cluster.nodes)
            processor = increase["processor"] / 1e6 / (loaded_bytes / 1e9)
            return (
                f"after {time.monotonic() - start:.0f} s; bytes written per byte by node: {', '.join(written)}; "
                f"CPU seconds per GB on all nodes: {processor:.1f}"
            )

        def write(index: int) -> float:
            if index and index % 250 == 0:
                print(f"  {index * BATCH_KEYS:,} keys {cost(index * BATCH_KEYS)}")
            return self.commit(cold_cluster.transaction(transactions[index]))

        with cluster.disk.evicting():
            durations = clusters.in_parallel(write, range(len(transactions)), workers=4)
            rate = keys * VALUE_BYTES / 1e6 / (time.monotonic() - start)
        cluster.contents.keys = keys
        cluster.contents_file.write_text(json.dumps(dataclasses.asdict(cluster.contents)))
        print(f"load, {self.options.order}: {rate:.1f} MB/s, {keys:,} keys {cost(keys)}")
        print(f"  transactions: {latencies(durations)}")
        print(cluster.describe(cluster.totals() - before, len(durations)))
        # Longer than the interval at which a leader considers a split.
        cluster.settle(self.options.settle_seconds, calm_seconds=12)
        print(f"  settled with {len(cluster.partitions())} partitions {cost(keys)}")

    def wrk(self, method: str, keys: int, seconds: int) -> Any:
        contents = self.cluster.contents
        ports = [str(self.cluster.port(node)) for node in self.cluster.nodes]
        command = ["wrk", f"-t{len(ports)}", f"-c{self.options.clients}", f"-d{seconds}s", "--latency", "--timeout=60s"]
        command += ["-s", str(pathlib.Path(__file__).with_suffix(".lua")), f"http://127.0.0.1:{ports[0]}", "--"]
        command += map(str, [method, contents.api_key, keys, contents.keys // keys, self.noise_file])
        command.append(str(random.getrandbits(30)))
        output = subprocess.check_output(command, env=os.environ | {"PORTS": " ".join(ports)}, text=True)
        return untyped_throughput.Figures(output)

    def rate(self, name: str, method: str, keys: int, beside: AbstractContextManager[None] | None = None) -> float:
        """Prints one run, and returns its successful requests a second."""
        seconds, before = self.options.seconds, self.cluster.totals()
        with beside or contextlib.nullcontext():
            figures = self.wrk(method, keys, seconds)
        rate = float(figures.rate - figures.failures / seconds)
        times = f"p50 {figures.p50:.1f} ms, p99 {figures.p99:.1f} ms"
        print(f"{name}: {rate:,.0f} a second, {times}, {figures.failures} failed")
        print(self.cluster.describe(self.cluster.totals() - before, rate * seconds))
        if rate <= 0:
            raise SystemExit(f"no request succeeded; see the logs in {self.cluster.directory}")
        return rate

    def cached_rate(self, name: str, method: str) -> float:
        """Warms the caches until a second passes almost without a miss, for at most ten, and then measures."""
        for _ in range(10):
            before = self.cluster.disk.delayed_reads()
            requests = self.wrk(method, CACHED_KEYS, seconds=1).rate
            if (self.cluster.disk.delayed_reads() - before)["random"] < requests / 50:
                break
        return self.rate(name, method, CACHED_KEYS)

    @contextlib.contextmanager
    def reading_cached_key(self, circumstance: str) -> Iterator[None]:
        cluster = self.cluster
        headers = {"Authorization": f"Bearer {cluster.contents.api_key}"}
        connections = [http.client.HTTPConnection("127.0.0.1", cluster.port(node), 60) for node in cluster.nodes]
        failures = 0

        def read() -> None:
            nonlocal failures
            connection = random.choice(connections)
            connection.request("GET", f"{cold_cluster.NAMESPACE}/kv/{cold_cluster.key(0)}", headers=headers)
            response = connection.getresponse()
            response.read()
            failures += response.status != 200

        with cold_disk.repeating(read, interval=0.05) as durations:
            yield
        for connection in connections:
            connection.close()
        print(f"a cached key {circumstance}: {latencies(durations)}, {failures} failed")

    def gets(self) -> None:
        cached = self.cached_rate("cached gets", "GET")
        with self.reading_cached_key("alone"):
            time.sleep(1)
        with self.cluster.disk.evicting():
            # Fills the caches with indexes and filters, as on a node that has been running for a while.
            self.wrk("GET", self.cluster.contents.keys, seconds=2)
            probe = self.reading_cached_key("beside cold gets")
            cold = self.rate("cold gets", "GET", self.cluster.contents.keys, beside=probe)
        print(f"cold gets keep {cold / cached:.0%} of the cached rate")

    def puts(self) -> None:
        cached = self.cached_rate("cached puts", "PUT")
        self.cluster.settle(self.options.settle_seconds)
        with self.cluster.disk.evicting():
            cold = self.rate("cold puts", "PUT", self.cluster.contents.keys)
        print(f"cold puts keep {cold / cached:.0%} of the cached rate")

    def transaction(self) -> None:
        before, durations = self.cluster.totals(), []
        for _ in range(5):
            numbers = random.sample(range(self.cluster.contents.keys), TRANSACTION_KEYS)
            with self.cluster.disk.evicting():
                durations.append(self.commit(cold_cluster.transaction(numbers, cold_cluster.HALVED)))
                # Followers apply the transaction after its response.
                time.sleep(1)
        print(f"{TRANSACTION_KEYS} cold keys in a transaction: {', '.join(f'{each:,.0f}' for each in durations)} ms")
        print(self.cluster.describe(self.cluster.totals() - before, len(durations)))

    def gifts(self) -> None:
        cluster = self.cluster
        alone = self.cached_rate("cached gets without gifts", "GET")
        token = self.log_in()["accessToken"]
        allocation = {"eventId": cluster.contents.event, "amount": 100}
        gift = {"allocations": [allocation], "currency": "USD", "source": {"type": "wallet"}}

        def give() -> None:
            cluster.call("POST", "/v1/donations", gift, token, str(uuid.uuid4()), random.choice(cluster.nodes))

        with cold_disk.repeating(give, interval=1) as durations:
            beside = self.cached_rate("cached gets beside one gift a second", "GET")
        print(f"the application keeps {beside / alone:.0%} of its rate; gifts: {latencies(durations)}")


def parse_options() -> argparse.Namespace:
    parser = argparse.ArgumentParser(
        description=__doc__,
        formatter_class=argparse.RawDescriptionHelpFormatter,
        epilog="examples:\n  cold.py --directory /var/tmp/cold --phases load\n"
        "  cold.py --directory /var/tmp/cold --phases gets,puts,postgresql --rounds 3\n"
        "  cold.py --phases load --keys 250000 --order shuffled-batches --partitions 4",
    )
    programs = str(peers.ROOT / ".build/release")
    parser.add_argument("--programs", "--binaries", default=programs, help="directory with gala and galactl")
    parser.add_argument("--phases", type=lambda text: text.split(","), default=PHASES, help="by default, all")
    parser.add_argument("--keys", type=int, default=1_500_000, help="number of keys to load")
    parser.add_argument("--order", choices=ORDERS, default=ORDERS[0], help="order of the load")
    parser.add_argument("--partitions", type=int, help="cut the namespace into so many partitions before the load")
    parser.add_argument("--seconds", type=int, default=6, help="duration of each run")
    parser.add_argument("--rounds", type=int, default=1, help="repetitions of the phases from gets to puts")
    parser.add_argument("--clients", type=int, default=63, help="number of connections; a third go to each node")
    parser.add_argument("--directory", type=pathlib.Path, help="keep the cluster here, or reuse an earlier one")
    parser.add_argument("--settle-seconds", type=int, default=60, help="longest wait for compactions before a phase")
    parser.add_argument("--first-port", type=int, default=28_600, help="the first of 100 loopback ports")
    options = parser.parse_args()
    if not set(options.phases) <= set(PHASES):
        parser.error(f"--phases must be some of {','.join(PHASES)}")
    if options.keys < CACHED_KEYS or options.clients < 3:
        parser.error(f"--keys must be at least {CACHED_KEYS}, and --clients at least 3")
    if min(options.seconds, options.rounds, options.settle_seconds) < 1:
        parser.error("all numbers must be positive")
    if options.partitions is not None and not 1 <= options.partitions <= options.keys:
        parser.error("--partitions must be between 1 and --keys")
    return options


def main() -> None:
    options = parse_options()
    if set(options.phases).intersection(RATE_PHASES) and not shutil.which("wrk"):
        raise peers.Trouble("wrk is not installed: apt-get install wrk")
    if isinstance(sys.stdout, io.TextIOWrapper):
        sys.stdout.reconfigure(line_buffering=True)
    directory = (options.directory or untyped_peers.place() / f"cold-{os.getpid()}").resolve()
    cluster, phases = Cluster(directory / "gala", options.programs, options.first_port), set(options.phases)
    needs_load = not cluster.contents.keys and phases != {"postgresql"}
    if needs_load and (cluster.directory / "security").exists():
        raise peers.Trouble(f"the load of {cluster.directory} has not finished; remove that directory")
    print(untyped_peers.describe_machine())
    print(subprocess.check_output([cluster.binaries / "gala", "--version"], text=True).strip())
    print(f"{' '.join(cold_disk.memory_flags(cluster.binaries)) or 'fixed cache sizes'}; files in {directory}")
    if needs_load or phases.intersection(RATE_PHASES):
        with cluster.serving():
            Measurement(cluster, options).run()
    if "postgresql" in phases:
        cold_postgresql.measure(directory / "postgresql", cluster.contents.keys or options.keys, options)
    if phases.intersection(RECOVERY_PHASES):
        cold_recovery.measure(cluster, options.phases)
    # A failed run keeps its logs and data.
    if not options.directory:
        shutil.rmtree(directory)


if __name__ == "__main__":
    untyped_peers.run(main)
