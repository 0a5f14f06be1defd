#!/usr/bin/env python3
"""Measures how the cost of profile reads and donations, and a node's memory, depend on the number of users.

Each size has its own cluster. `bench-users` writes the rows that sign-ups leave behind, and a sample of donors, spread
evenly over the users, gets sessions and money. The nodes then restart, and the measurement begins once no compaction or
split is under way.

  profile read     GET /v1/users/{id} by an administrator, for a uniformly random user of the whole population
  first donation   each donor's first request since the restart: the node verifies the token's signature, and has not
                   yet read the wallet
  donation         POST /v1/donations by a random donor, from the wallet to one of 1,000 events
  mix              500 profile reads and 50 donations a second. Latencies count from the time a request was due

With --cold, only the mix runs, on the disks of cold_disk.py and with 256 connections. The donors give in random order,
so no wallet is read twice if there are 50 donors for each second.

A node has 1 GiB of memory. Its caches hold most of 100,000 users and few of 10,000,000, but can hold
the donors' wallets at any size. The kernel's page cache may hold all files, compressed; --evict empties it of them at
the start. The client is one Python thread, which checks every answer and may limit the rate of reads. Processor time is
that of the nodes alone, per request of any kind, and includes the jobs that donations leave and the wait for them.

Bytes are those of one node's compressed table files. Bytes per user are taken before any donor has a session. After
splits, they include the rows that have moved, until compactions remove them. Bytes per donation are an upper bound:
they include the receipt, the idempotency record and versions that are not yet collected. They are not given if a
compaction ran meanwhile.

Exit codes: 0, measured; 1, an answer was wrong; 2, the measurement could not run.
"""

import argparse
import collections
import concurrent.futures
import dataclasses
import itertools
import json
import os
import pathlib
import random
import re
import resource
import select
import shutil
import socket
import subprocess
import sys
import time
import uuid
from collections.abc import Iterable, Iterator
from contextlib import ExitStack, closing, contextmanager
from typing import Any

import cold_disk
import costs
import dispatch
import donations
import peers

# These modules have no type annotations.
untyped_costs: Any = costs
untyped_donations: Any = donations
untyped_peers: Any = peers

EVENTS = 1_000
MIX_READS, MIX_DONATIONS = 500, 50
# Enough that a request need not wait for a connection unless latencies approach half a second.
COLD_CLIENTS = 256
# Longer than the interval at which a leader considers a split.
CALM_SECONDS = 12
# An hour less than the lifetime of the donors' access tokens.
TOKEN_SECONDS = 82_800
MEBIBYTE = 1 << 20


def user_id(number: int) -> int:
    """The id that `bench-users --bulk` gives a user; see SyntheticUser.swift."""
    return (1 + 300 * number + number * number % 293) << 22 | number % 3 << 12


def report(message: str) -> None:
    print(message, file=sys.stderr, flush=True)


@dataclasses.dataclass
class Population:
    """What a load has left in a cluster."""

    bytes_per_user: float
    # The donors' access tokens.
    donors: list[str] = dataclasses.field(default_factory=list)
    events: list[str] = dataclasses.field(default_factory=list)
    tokens_issued: float = 0


class Cluster(dispatch.Cluster):
    """A cluster whose directory outlasts its processes."""

    def __init__(self, size: int, parent: pathlib.Path, options: argparse.Namespace) -> None:
        super().__init__(options.binaries, options.first_port)
        self.size = size
        self.settle_seconds: int = options.settle_seconds
        self.directory = parent / f"{size}-users-{options.nodes}-nodes"
        self.initial_partitions: int | None = options.partitions
        self.disk: cold_disk.ColdDisk | None = None

    def command(self, node: int, is_first: bool) -> list[str]:
        prefix = self.disk.prefix if self.disk else []
        return [*prefix, *untyped_peers.Gala.command(self, node, is_first), *cold_disk.memory_flags(self.binaries)]

    def configuration(self, node: int, security: pathlib.Path) -> Any:
        configuration = super().configuration(node, security)
        if self.initial_partitions:
            configuration["store"] = {"partitions": self.initial_partitions}
        return configuration

    @contextmanager
    def running(self, nodes: Iterable[int]) -> Iterator[None]:
        """Runs these nodes, and stops them gracefully, which flushes their memtables."""
        is_new = not self.directory.exists()
        if is_new:
            self.directory.mkdir(parents=True)
            untyped_peers.Gala.prepare(self)
        self.token = json.loads((self.directory / "admin.json").read_text())["token"]
        for node in peers.NODES:
            configuration = self.configuration(node, self.directory / "security")
            (self.directory / f"node{node}.json").write_text(json.dumps(configuration, indent=1))
        try:
            for node in nodes:
                untyped_peers.Gala.start_node(self, node, is_new)
            if len(self.processes) == len(peers.NODES):
                untyped_peers.Gala.wait_until_ready(self, seconds=300)
            yield
        finally:
            untyped_peers.Gala.end(self)

    def bench_users(self, *arguments: object) -> list[str]:
        """Runs `bench-users` in place of node 1, and returns its lines."""
        command = [self.binaries / "bench-users", "--config", self.directory / "node1.json", "--bulk"]
        with self.running(peers.NODES[1:]):
            words = map(str, [*command, "--count", self.size, *arguments])
            done = subprocess.run(list(words), stdout=subprocess.PIPE, text=True)
        if done.returncode:
            raise untyped_peers.Trouble(f"bench-users failed with exit code {done.returncode}")
        return done.stdout.splitlines()

    def connect(self, number: int = 0) -> dispatch.Connection:
        return dispatch.Connection(self.first_port + peers.NODES[number % len(peers.NODES)])

    def status(self) -> Any:
        with closing(self.connect()) as node:
            return node.http("GET", "/v1/cluster", self.token)

    def table_files(self, nodes: Iterable[int] = (1,)) -> dict[pathlib.Path, int]:
        sizes = {}
        for node in nodes:
            for path in (self.directory / f"data{node}").rglob("*.sst"):
                try:
                    sizes[path] = path.stat().st_size
                except FileNotFoundError:
                    continue
        return sizes

    def settle(self) -> bool:
        """Waits until no table file changes and no split is under way. Returns whether that happened in time."""
        start = since = time.monotonic()
        files = self.table_files(peers.NODES)
        while time.monotonic() - since < CALM_SECONDS:
            if since - start > self.settle_seconds:
                report(f"warning: compactions or splits are still under way after {self.settle_seconds} s")
                return False
            time.sleep(1)
            before, files = files, self.table_files(peers.NODES)
            if files != before or self.status().get("underWay", True):
                since = time.monotonic()
        return True

    def evict(self) -> None:
        cold_disk.evict(self.table_files(peers.NODES))

    def processor_seconds(self) -> float:
        return dispatch.processor_seconds([process.pid for process in self.processes.values()])

    def idle_share(self, seconds: int = 3) -> str:
        """The share of a core that the nodes use without requests."""
        before = self.processor_seconds()
        time.sleep(seconds)
        return f"{(self.processor_seconds() - before) / seconds:.1%}"

    def memory(self, field: str = "VmRSS") -> str:
        """The greatest value among the nodes, in MiB."""
        texts = [pathlib.Path(f"/proc/{process.pid}/status").read_text() for process in self.processes.values()]
        kibibytes = max(int(found) for text in texts for found in re.findall(rf"{field}:\s+(\d+)", text))
        return f"{kibibytes / 1024:,.0f}"


def load_users(cluster: Cluster) -> Population:
    def processor_seconds() -> float:
        return sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2])

    with cluster.running(peers.NODES):
        pass
    start, used = time.monotonic(), processor_seconds()
    cluster.bench_users()
    loaded, used_to_load = time.monotonic(), processor_seconds()
    report(f"{cluster.size:,} users loaded in {loaded - start:.0f} s, with {used_to_load - used:.0f} processor seconds")
    with cluster.running(peers.NODES):
        cluster.settle()
    report(f"settled in {time.monotonic() - loaded:.0f} s, with {processor_seconds() - used_to_load:.0f} more")
    return Population(sum(cluster.table_files().values()) / cluster.size)


def enlist_donors(cluster: Cluster, population: Population, count: int, workers: int = 16) -> None:
    """Gives the donors new tokens. Idempotency keys keep a repetition from adding money or events."""
    accounts = sorted(cluster.bench_users("--first", cluster.size, "--sessions", count))

    def enlist(worker: int) -> tuple[list[str], list[str]]:
        donors, events = [], []
        with closing(cluster.connect(worker)) as node:
            for number in range(worker, count, workers):
                user = dispatch.GalaDispatch.log_in(node, accounts[number])
                top_up = {"amount": 10**9, "currency": "USD", "source": "tok_ok"}
                node.http("POST", "/v1/wallet/top-ups", user.token, top_up, "opening")
                donors.append(user.token)
                if number < EVENTS:
                    event = {"name": f"Event {number}", "currency": "USD"}
                    events.append(node.http("POST", "/v1/events", user.token, event, f"event{number}")["id"])
        return donors, events

    population.tokens_issued = time.time()
    with cluster.running(peers.NODES), concurrent.futures.ThreadPoolExecutor(workers) as pool:
        shares = list(pool.map(enlist, range(workers)))
        population.donors = [donor for donors, _ in shares for donor in donors]
        population.events = [event for _, events in shares for event in events]
        with closing(cluster.connect()) as node:
            inbox = node.http("GET", "/v1/notifications", population.donors[0])["items"]
        dispatch.require(inbox[-1]["kind"] == "welcome", f"a user's first notification is {inbox[-1]}")
        untyped_costs.settled(cluster)


def load(cluster: Cluster, donors: int) -> Population:
    """Returns the population of the cluster, after creating whatever it lacks."""
    file = cluster.directory / "population.json"
    if file.exists():
        population = Population(**json.loads(file.read_text()))
    elif cluster.directory.exists():
        raise untyped_peers.Trouble(f"the load of {cluster.directory} has not finished; remove that directory")
    else:
        population = load_users(cluster)
        file.write_text(json.dumps(dataclasses.asdict(population)))
    if len(population.donors) != donors or time.time() - population.tokens_issued > TOKEN_SECONDS:
        enlist_donors(cluster, population, donors)
        file.write_text(json.dumps(dataclasses.asdict(population)))
    return population


@dataclasses.dataclass(frozen=True)
class Request:
    kind: str
    content: bytes
    # The status of the right answer, and a part of its body.
    status: bytes
    evidence: bytes
    # Seconds from the start of the run; None to send it as soon as a connection is free.
    due: float | None = None


class Requests:
    def __init__(self, cluster: Cluster, population: Population) -> None:
        self.cluster = cluster
        self.population = population

    def read(self) -> Request:
        user = user_id(random.randrange(self.cluster.size))
        head = f"GET /v1/users/{user} HTTP/1.1\r\nHost: bench\r\nAuthorization: Bearer {self.cluster.token}\r\n\r\n"
        return Request("profile read", head.encode(), b"200", f'"id":"{user}"'.encode())

    def donation(self, token: str = "") -> Request:
        token = token or random.choice(self.population.donors)
        allocation = f'"eventId":"{random.choice(self.population.events)}","amount":{random.randint(1, 100)}'
        body = f'{{"allocations":[{{{allocation}}}],"currency":"USD","source":{{"type":"wallet"}}}}'
        head = (
            f"POST /v1/donations HTTP/1.1\r\nHost: bench\r\nContent-Type: application/json\r\n"
            f"Authorization: Bearer {token}\r\nIdempotency-Key: {uuid.uuid4()}\r\n"
            f"Content-Length: {len(body)}\r\n\r\n"
        )
        evidence = f'{allocation},"currency":"USD","status":"succeeded"'
        return Request("donation", (head + body).encode(), b"201", evidence.encode())

    def mix(self, seconds: int) -> Iterator[Request]:
        rate = MIX_READS + MIX_DONATIONS
        donors = itertools.cycle(random.sample(self.population.donors, len(self.population.donors)))
        for number in range(rate * seconds):
            request = self.read() if number * MIX_DONATIONS % rate else self.donation(next(donors))
            yield dataclasses.replace(request, due=number / rate)


def lasting(seconds: float, requests: Iterator[Request]) -> Iterator[Request]:
    end = time.monotonic() + seconds
    while time.monotonic() < end:
        yield next(requests)


def receive(connection: socket.socket, request: Request) -> None:
    """Reads one response, and checks it."""
    response, end = b"", None
    while end is None or len(response) < end:
        if not (part := connection.recv(65_536)):
            raise untyped_peers.Trouble("a node closed a connection")
        response += part
        if head := re.search(rb"(?is)content-length: *(\d+).*?\r\n\r\n", response):
            end = head.end() + int(head[1])
    if response[9:12] != request.status or request.evidence not in response:
        dispatch.require(False, f"a {request.kind} lacks {request.evidence!r}: {response!r}")


def send(cluster: Cluster, requests: Iterator[Request], clients: int) -> dict[str, list[float]]:
    """Sends the requests, at most one at a time on each connection, and returns their latencies in ms by kind."""
    latencies = collections.defaultdict(list)
    with ExitStack() as stack:
        free = collections.deque(
            stack.enter_context(closing(cluster.connect(number))).socket for number in range(clients)
        )
        busy: dict[socket.socket, tuple[Request, float]] = {}
        start, request = time.perf_counter(), next(requests, None)
        while request or busy:
            timeout = 60.0
            while request and free:
                now = time.perf_counter()
                due = now if request.due is None else start + request.due
                if due > now:
                    timeout = due - now
                    break
                busy[free[0]] = (request, due)
                free.popleft().sendall(request.content)
                request = next(requests, None)
            ready = select.select(list(busy), [], [], timeout)[0]
            if not ready and timeout == 60:
                raise untyped_peers.Trouble("no answer for a minute")
            now = time.perf_counter()
            for connection in ready:
                answered, due = busy.pop(connection)
                receive(connection, answered)
                latencies[answered.kind].append((now - due) * 1_000)
                free.append(connection)
    return latencies


class Results:
    """The rows of the tables, for one size or for all."""

    def __init__(self) -> None:
        self.requests: list[list[object]] = []
        self.resources: list[list[object]] = []

    def run(self, cluster: Cluster, name: str, requests: Iterator[Request], clients: int) -> int:
        """Measures one workload, and returns its number of donations."""
        start, used = time.monotonic(), cluster.processor_seconds()
        latencies = send(cluster, requests, clients)
        elapsed = time.monotonic() - start
        if "donation" in latencies:
            untyped_costs.settled(cluster)
        cost = (cluster.processor_seconds() - used) * 1_000 / sum(map(len, latencies.values()))
        for kind, values in sorted(latencies.items(), reverse=True):
            figures = untyped_donations.Figures(len(values) / elapsed, sorted(values), 0)
            label = name if len(latencies) == 1 else f"{name}: {kind}"
            times = [f"{figures.p50:.2f}", f"{figures.p99:.2f}", f"{cost:.3f}"]
            row = [f"{cluster.size:,}", label, clients, f"{figures.rate:,.0f}", *times, cluster.memory()]
            self.requests.append(row)
        return len(latencies.get("donation", []))

    def show(self) -> None:
        names = ["users", "request", "clients", "per second", "p50 ms", "p99 ms", "processor ms", "resident MiB"]
        untyped_donations.table(names, self.requests, {"request"})
        names = ["users", "partitions", "tables MiB", "bytes per user", "bytes per donation", "core, idle"]
        if self.resources:
            untyped_donations.table([*names, "resident MiB, idle", "resident MiB, peak"], self.resources, set())
        sys.stdout.flush()


def measure(cluster: Cluster, population: Population, options: argparse.Namespace) -> Results:
    results, requests, seconds, clients = Results(), Requests(cluster, population), options.seconds, options.clients
    reads, gifts = iter(requests.read, None), iter(requests.donation, None)
    with cluster.running(peers.NODES):
        cluster.settle()
    with cluster.running(peers.NODES):
        # The flush at the end of the last process may have made a compaction due.
        is_settled = cluster.settle()
        if options.evict:
            cluster.evict()
        untyped_donations.GivingGala.wait_until_spread(cluster, seconds=120)
        before, idle = cluster.table_files(), [cluster.idle_share(), cluster.memory()]
        partitions = sum(1 for partition in cluster.status()["partitions"] if partition["keys"])
        results.run(cluster, "profile read, after the start", lasting(seconds, reads), clients)
        results.run(cluster, "profile read", lasting(seconds, reads), clients)
        results.run(cluster, "profile read", lasting(seconds, reads), 1)
        donors = random.sample(population.donors, len(population.donors))
        count = results.run(cluster, "first donation", map(requests.donation, donors), clients)
        count += results.run(cluster, "mix", requests.mix(seconds), clients)
        count += results.run(cluster, "donation", lasting(seconds, gifts), 1)
        count += results.run(cluster, "donation", lasting(seconds, gifts), clients)
        peak = cluster.memory("VmHWM")
    after = cluster.table_files()
    # A compaction changes the size of other data too, by more than the donations add.
    is_sound = is_settled and before.keys() <= after.keys()
    per_donation = f"{(sum(after.values()) - sum(before.values())) / count:,.0f}" if is_sound else "n/a"
    sizes = [f"{sum(before.values()) / MEBIBYTE:,.0f}", f"{population.bytes_per_user:,.0f}", per_donation]
    results.resources.append([f"{cluster.size:,}", partitions, *sizes, *idle, peak])
    return results


def measure_cold(cluster: Cluster, population: Population, options: argparse.Namespace) -> Results:
    results = Results()
    cluster.disk = disk = cold_disk.ColdDisk(cluster.directory, cold_disk.TABLES)
    with cluster.running(peers.NODES):
        cluster.settle()
        untyped_donations.GivingGala.wait_until_spread(cluster, seconds=120)
        before = disk.delayed_reads()
        with disk.evicting():
            results.run(cluster, "cold mix", Requests(cluster, population).mix(options.seconds), COLD_CLIENTS)
        print(cold_disk.describe(disk.delayed_reads() - before, (MIX_READS + MIX_DONATIONS) * options.seconds))
        print(f"peak resident memory: {cluster.memory('VmHWM')} MiB")
    return results


def parse_options() -> argparse.Namespace:
    parser = argparse.ArgumentParser(
        description=__doc__,
        formatter_class=argparse.RawDescriptionHelpFormatter,
        epilog="examples:\n  population.py --sizes 20000,200000 --donors 1000 --seconds 2\n"
        "  population.py --directory var/population --load-only\n  population.py --directory var/population",
    )
    parser.add_argument(
        "--binaries",
        "--programs",
        default=str(peers.ROOT / ".build/release"),
        help="directory with gala, galactl and bench-users",
    )
    parser.add_argument("--sizes", type=donations.numbers, default="100000,1000000,10000000", help="numbers of users")
    parser.add_argument("--seconds", type=int, default=10, help="duration of each run")
    parser.add_argument("--clients", type=int, default=16, help="connections of the concurrent runs")
    parser.add_argument("--donors", type=int, default=10_000, help="users who get a session and money")
    parser.add_argument("--nodes", type=int, choices=[1, 3], default=1, help="nodes of each cluster")
    parser.add_argument("--partitions", type=int, help="partitions of a new cluster; more of them save splits")
    parser.add_argument("--directory", type=pathlib.Path, help="keep the clusters here, and reuse earlier ones")
    parser.add_argument("--load-only", action="store_true", help="only create the clusters; needs --directory")
    parser.add_argument("--evict", action="store_true", help="evict the table files from the page cache at the start")
    parser.add_argument("--cold", action="store_true", help="run only the mix, on disks whose reads take 1 ms")
    parser.add_argument("--settle-seconds", type=int, default=1_200, help="longest wait for compactions and splits")
    parser.add_argument(
        "--first-port", type=int, default=27_400, help="the first of 14 ports on the loopback interface"
    )
    options = parser.parse_args()
    if min(options.seconds, options.clients, options.donors, options.settle_seconds) < 1 or options.clients > 500:
        parser.error("all numbers must be positive, with at most 500 clients")
    if options.load_only and not options.directory:
        parser.error("--load-only needs --directory")
    return options


def main() -> None:
    options = parse_options()
    untyped_peers.NODES = peers.NODES[: options.nodes]
    parent = (options.directory or untyped_peers.place() / f"population-{os.getpid()}").resolve()
    print(untyped_peers.describe_machine())
    print(f"gala {untyped_peers.Gala(options.binaries).version()}, nodes: {options.nodes}", flush=True)
    summary = Results()
    for size in options.sizes:
        cluster = Cluster(size, parent, options)
        try:
            population = load(cluster, min(size, options.donors))
            if options.load_only:
                print(f"{size:,} users: {population.bytes_per_user:,.0f} bytes each", flush=True)
                continue
            results = (measure_cold if options.cold else measure)(cluster, population, options)
        finally:
            if not options.directory:
                shutil.rmtree(parent, ignore_errors=True)
        results.show()
        summary.requests += results.requests
        summary.resources += results.resources
    if len(summary.resources) > 1:
        print("\nall sizes")
        summary.show()


if __name__ == "__main__":
    untyped_peers.run(main)
