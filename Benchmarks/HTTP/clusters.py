"""A Gala cluster on ports of its own, which can grow, with the orders and the accounts that benchmarks need."""

import concurrent.futures
import ctypes
import dataclasses
import http.client
import json
import pathlib
import re
import subprocess
import time
from collections.abc import Callable, Iterable
from typing import Any, TypeVar

import costs
import donations
import peers

# These modules have no type annotations.
untyped_costs: Any = costs
untyped_donations: Any = donations
untyped_peers: Any = peers

Item = TypeVar("Item")
Result = TypeVar("Result")
Partition = dict[str, Any]

META_PARTITION = "1"
REPLICAS = 3
BUCKETS = 1 << 16
BUCKETS_PER_HOME = 1 << 10


@dataclasses.dataclass(frozen=True)
class Account:
    id: str
    refresh_token: str


def in_parallel(function: Callable[[Item], Result], items: Iterable[Item], workers: int = 16) -> list[Result]:
    with concurrent.futures.ThreadPoolExecutor(workers) as pool:
        return list(pool.map(function, items))


def wait_for(what: str, condition: Callable[[], object], seconds: float = 60, interval: float = 0.1) -> None:
    end = time.monotonic() + seconds
    while not condition():
        if time.monotonic() > end:
            raise peers.Trouble(f"timed out waiting for {what}")
        time.sleep(interval)


def first_key(bucket: int) -> str:
    """Returns the first key of a bucket in hexadecimal, as partitions' bounds are written."""
    return {0: "10", BUCKETS: "11"}.get(bucket, f"10{bucket:04x}")


def processor_seconds(process: int) -> float:
    """Reads the CPU-time clock of a process. /proc counts in steps of 10 ms, which is too coarse for an idle node."""
    clock = ctypes.c_int()
    if ctypes.CDLL(None).clock_getcpuclockid(process, ctypes.byref(clock)):
        raise peers.Trouble(f"process {process} has ended")
    return time.clock_gettime(clock.value)


class Cluster(peers.Gala):
    """Node n serves HTTP on `first_port + n`, and its peers on `first_port + 50 + n`."""

    # For a build without `bench-users`. That of the next release will do, because the two may share a cluster.
    spare_bench_users: pathlib.Path | None = None

    def __init__(self, name: str, binaries: str, first_port: int, **settings: dict[str, Any]) -> None:
        self.name = name
        untyped_peers.Gala.__init__(self, pathlib.Path(binaries).resolve())
        self.first_port = first_port
        self.nodes = list(peers.NODES)
        self.settings = settings

    # Processes

    def peer_address(self, node: int) -> str:
        return f"127.0.0.1:{self.first_port + 50 + node}"

    def configuration(self, node: int, security: pathlib.Path) -> Any:
        configuration = untyped_peers.Gala.configuration(self, node, security) | self.settings
        configuration["cluster"]["peers"] = {str(other): self.peer_address(other) for other in self.nodes}
        configuration["node"]["listen"] = self.peer_address(node)
        if node not in peers.NODES:
            configuration["node"]["join"] = True
        configuration["security"]["tokenSeconds"] = 86_400
        return configuration

    def begin(self) -> None:
        untyped_peers.Gala.prepare(self)
        self.launch(is_first=True)

    def launch(self, is_first: bool) -> None:
        """Starts all nodes on the data that the directory has."""
        self.token = json.loads((self.directory / "admin.json").read_text())["token"]
        for node in self.nodes:
            self.configure(node)
            untyped_peers.Gala.start_node(self, node, is_first)
        self.await_ready()

    def configure(self, node: int) -> None:
        configuration = self.configuration(node, self.directory / "security")
        (self.directory / f"node{node}.json").write_text(json.dumps(configuration, indent=1))

    def add_node(self) -> None:
        """Adds a node, and waits until replicas have moved to it."""
        node = len(self.nodes) + 1
        files = ["--directory", self.directory / f"join{node}", "--security", self.directory / "security"]
        addresses = ["--listen", self.peer_address(node), "--http", f"127.0.0.1:{self.first_port + node}"]
        self.galactl("node", "join", *files, *addresses)
        self.nodes.append(node)
        self.configure(node)
        self.restart(node)
        wait_for(f"a replica on node {node}", lambda: any(str(node) in each["replicas"] for each in self.partitions()))
        self.await_calm(seconds=3)

    def restart(self, node: int) -> None:
        untyped_peers.Gala.start_node(self, node)
        self.await_ready()

    def running(self) -> list[int]:
        return [node for node in self.nodes if self.processes[node].poll() is None]

    def await_ready(self) -> None:
        def is_ready() -> bool:
            if self.running() != self.nodes:
                raise peers.Trouble(f"a node has ended; see the logs in {self.directory}")
            return all(untyped_peers.Gala.is_ready(self, node) for node in self.nodes)

        wait_for("the nodes to be ready", is_ready, seconds=180)

    def counts(self, node: int) -> dict[str, float]:
        """Returns a node's metrics, and its processor time in ms under the names of `costs`."""
        text = self.metrics(node)
        found = {name: float(value) for name, value in re.findall(r"^(gala_\w+) (\S+)$", text, re.MULTILINE)}
        for name, value in untyped_costs.of_process(self.processes[node].pid):
            found[name] = found.get(name, 0) + value
        return found | {"processor": processor_seconds(self.processes[node].pid) * 1_000}

    # Requests and orders

    def call(
        self, method: str, path: str, body: object = None, token: str = "", key: str = "", node: int | None = None
    ) -> Any:
        """Returns the JSON of a successful response. Retries for a minute while the cluster is unavailable."""
        headers = {"Content-Type": "application/json"}
        headers |= {"Authorization": f"Bearer {token}"} if token else {}
        headers |= {"Idempotency-Key": key} if key else {}
        content = None if body is None else json.dumps(body)
        end = time.monotonic() + 60
        while True:
            try:
                target = node or self.running()[0]
                status, response = untyped_peers.Gala.ask(self, target, method, path, content, headers, timeout=30)
            except (OSError, http.client.HTTPException) as error:
                status, response = 0, str(error).encode()
            if 200 <= status < 300:
                return json.loads(response) if response else None
            is_transient = status in (0, 429, 503, 504) or b"request-in-flight" in response
            if not is_transient or time.monotonic() > end:
                raise peers.Trouble(f"{method} {path} returned {status} {response[:400]!r}")
            time.sleep(0.1)

    def galactl(self, *arguments: object, timeout: float = 300) -> str:
        endpoints = ",".join(f"http://127.0.0.1:{self.port(node)}" for node in self.running())
        command = [str(self.binaries / "galactl"), *map(str, arguments), "--endpoint", endpoints]
        environment = untyped_peers.environment() | {"GALA_TOKEN": self.token}
        done = subprocess.run(command, env=environment, capture_output=True, text=True, timeout=timeout)
        if done.returncode:
            raise peers.Trouble(f"{' '.join(command)} exited with {done.returncode}: {done.stdout}{done.stderr}")
        return done.stdout

    def view(self) -> Any:
        return self.call("GET", "/v1/cluster", token=self.token)

    def partitions(self) -> list[Partition]:
        return list(self.view()["partitions"])

    def partition_of(self, key: str) -> Partition:
        """Returns the partition of a key that is given in hexadecimal."""
        with_keys = [partition for partition in self.partitions() if partition.get("keys")]
        return next(each for each in with_keys if each["keys"]["lower"] <= key < each["keys"]["upper"])

    def await_calm(self, seconds: float = 2) -> None:
        """Waits until every partition has had the same leader and the same three replicas for so long."""
        last: object = None
        since = time.monotonic()

        def is_calm() -> bool:
            nonlocal last, since
            view = self.view()
            state = [(partition["leader"], partition["replicas"]) for partition in view["partitions"]]
            is_complete = all(leader and len(replicas) == REPLICAS for leader, replicas in state)
            if state != last or view.get("underWay") or not is_complete:
                last, since = state, time.monotonic()
            return time.monotonic() - since >= seconds

        wait_for("leaders and replicas to settle", is_calm, seconds=180, interval=0.5)

    # Accounts

    def sign_up(self, name: str) -> str:
        user = {"username": name, "password": donations.PASSWORD, "name": name, "email": f"{name}@example.org"}
        return str(self.call("POST", "/v1/users", user, key=name)["id"])

    def create_accounts(self, count: int) -> list[Account]:
        """Runs `bench-users` in place of node 1. Without that program, each account costs two password hashes.

        The program reaches only partitions of which its node has a replica, so call this before adding nodes.
        """

        def log_in(number: int) -> Account:
            user = self.sign_up(f"bench{number}")
            session = self.call("POST", "/v1/sessions", {"username": f"bench{number}", "password": donations.PASSWORD})
            return Account(user, session["refreshToken"])

        program = self.binaries / "bench-users"
        if not program.exists():
            program = self.spare_bench_users or program
        if not program.exists():
            if count > 100:
                raise peers.Trouble(f"{program} not found, and more than 100 accounts are too slow without it")
            return in_parallel(log_in, range(count), workers=2)
        self.processes[1].terminate()
        self.processes[1].wait()
        command = [str(program), "--config", str(self.directory / "node1.json"), "--count", str(count)]
        done = subprocess.run(command, env=untyped_peers.environment(), capture_output=True, text=True)
        if done.returncode:
            raise peers.Trouble(f"bench-users failed: {done.stderr[-2000:]}")
        self.restart(1)
        return [Account(*line.split()[:2]) for line in done.stdout.splitlines()]

    def open_wallet(self, account: Account, tokens: int = 1, node: int | None = None) -> list[str]:
        """Fills an account's wallet, and returns so many access tokens. It uses up the account's refresh token."""
        found, refresh_token = [], account.refresh_token
        for _ in range(tokens):
            session = self.call("POST", "/v1/sessions/refresh", {"refreshToken": refresh_token}, node=node)
            found.append(session["accessToken"])
            refresh_token = session["refreshToken"]
        top_up = {"amount": 10**10, "currency": "USD", "source": "tok_ok"}
        self.call("POST", "/v1/wallet/top-ups", top_up, found[0], "opening", node)
        return found

    def create_event(self, name: str, token: str, node: int | None = None) -> str:
        return str(self.call("POST", "/v1/events", {"name": name, "currency": "USD"}, token, name, node)["id"])
