"""The cluster and the data of cold.py, and what the nodes count during a phase."""

import base64
import contextlib
import dataclasses
import http.client
import json
import pathlib
import random
import re
import time
from collections import Counter
from collections.abc import Iterable, Iterator
from typing import Any

import clusters
import cold_disk
from clusters import untyped_peers

NAMESPACE = "/v1/namespaces/bench"
VALUE_BYTES = 2_000
CACHED_KEYS = 2_000
ORIGINAL = b"original"
# Values with this tag have half the size, so that 900 of them fit into the body of one transaction.
HALVED = b"halfsize"
NOISE = random.Random(0).randbytes(4 << 20)
LOST_QUORUM = re.compile(r"quorumLost")


def key(number: int) -> str:
    return f"k{number:09d}"


def value(number: int, tag: bytes = ORIGINAL) -> bytes:
    """Returns a tag of eight bytes, and incompressible bytes that depend on the key. cold.lua has the same formula."""
    offset = number * 2003 % (len(NOISE) - VALUE_BYTES)
    size = VALUE_BYTES // 2 if tag == HALVED else VALUE_BYTES
    return tag + NOISE[offset : offset + size - len(tag)]


def transaction(numbers: Iterable[int], tag: bytes = ORIGINAL) -> bytes:
    pairs = ((key(number).encode(), base64.b64encode(value(number, tag))) for number in numbers)
    writes = (b'{"key":"%b","value":"%b"}' % pair for pair in pairs)
    return b'{"writes":[%b]}' % b",".join(writes)


def latencies(milliseconds: list[float]) -> str:
    figures = clusters.untyped_donations.Figures(0, sorted(milliseconds), 0)
    return f"p50 {figures.p50:,.1f} ms, p99 {figures.p99:,.1f} ms, slowest {max(milliseconds, default=0):,.0f} ms"


@dataclasses.dataclass
class Contents:
    """What a load leaves for later runs."""

    keys: int = 0
    api_key: str = ""
    event: str = ""


class Cluster(clusters.Cluster):
    """Nodes on cold disks, whose directory outlasts their processes."""

    def __init__(self, directory: pathlib.Path, programs: str, first_port: int) -> None:
        # Splits by load would give each phase other partitions. Lost quorums are logged at the level `info`.
        settings: dict[str, Any] = {"placement": {"splitRequestsPerSecond": 0}, "log": {"level": "info"}}
        super().__init__(directory.name, programs, first_port, **settings)
        self.directory = directory
        directory.mkdir(parents=True, exist_ok=True)
        self.nodes = sorted(int(path.name.removeprefix("data")) for path in directory.glob("data*")) or self.nodes
        self.disk = cold_disk.ColdDisk(directory, cold_disk.TABLES)
        # For each node, the words that run it in a control group.
        self.caps: dict[int, list[str]] = {}
        self.contents_file = directory / "contents.json"
        self.contents = Contents(**json.loads(self.contents_file.read_text()) if self.contents_file.exists() else {})

    def port(self, node: int) -> int:
        """Each later node has replaced the third, and has its addresses."""
        return self.first_port + min(node, clusters.REPLICAS)

    def peer_address(self, node: int) -> str:
        return super().peer_address(min(node, clusters.REPLICAS))

    def command(self, node: int, is_first: bool) -> list[str]:
        command = untyped_peers.Gala.command(self, node, is_first)
        return [*self.caps.get(node, []), *self.disk.prefix, *command, *cold_disk.memory_flags(self.binaries)]

    @contextlib.contextmanager
    def serving(self) -> Iterator[None]:
        try:
            if self.contents.keys:
                self.launch(is_first=False)
            else:
                self.begin()
            yield
            if self.running() != self.nodes:
                raise SystemExit(f"a node has ended; see the logs in {self.directory}")
            peaks = (f"{self.process_count(node, 'status', 'VmHWM') / 1024:,.0f}" for node in self.nodes)
            print(f"peak resident MiB by node: {', '.join(peaks)}")
        finally:
            untyped_peers.Gala.end(self)

    def send(self, method: str, path: str, body: bytes | None = None) -> bytes:
        """Sends the application's request to any node. Repeats it for two minutes while its failure is transient."""
        kind = "application/json" if method == "POST" else "application/octet-stream"
        headers = {"Authorization": f"Bearer {self.contents.api_key}", "Content-Type": kind}
        end = time.monotonic() + 120
        while True:
            node = random.choice(self.nodes)
            try:
                status, response = untyped_peers.Gala.ask(self, node, method, NAMESPACE + path, body, headers, 60)
            except (OSError, http.client.HTTPException) as error:
                status, response = 0, str(error).encode()
            if 200 <= status < 300:
                return bytes(response)
            if status not in (0, 409, 503, 504) or time.monotonic() > end:
                raise SystemExit(f"{method} {path} returned {status} {response[:400]!r}")
            time.sleep(0.05)

    def check(self, number: int) -> None:
        found = self.send("GET", f"/kv/{key(number)}")
        if found != value(number, tag=found[: len(ORIGINAL)]):
            raise SystemExit(f"{key(number)} has a wrong value")

    def settle(self, seconds: float, calm_seconds: float = 3) -> None:
        """Waits for at most so long until no table file appears, and no partition or leader changes."""
        start = since = time.monotonic()
        last = None
        while time.monotonic() - since < calm_seconds:
            view = self.view()
            state = (self.disk.files(), [partition["leader"] for partition in view["partitions"]])
            if state != last or view.get("underWay"):
                last, since = state, time.monotonic()
            if since - start > seconds:
                print(f"warning: compactions or splits are still under way after {seconds} s")
                return
            time.sleep(0.5)

    # Counters

    def process_count(self, node: int, file: str, name: str) -> int:
        text = pathlib.Path(f"/proc/{self.processes[node].pid}/{file}").read_text()
        return int(re.findall(rf"^{name}:\s+(\d+)", text, re.MULTILINE)[0])

    def lost_quorums(self) -> int:
        return sum(len(LOST_QUORUM.findall(log.read_text())) for log in self.directory.glob("node*.log"))

    def totals(self) -> Counter[str]:
        """Returns the counters whose increase a phase reports. Processor times are in microseconds."""
        found = self.disk.delayed_reads()
        found["lost quorums"] = self.lost_quorums()
        for node in self.nodes:
            counts = self.counts(node)
            found["processor"] += round(1_000 * counts["processor"])
            found[f"loop {node}"] = round(1_000 * counts["thread main loop"])
            found[f"written {node}"] = self.process_count(node, "io", "write_bytes")
            for status, count in re.findall(r'gala_http_requests_total.*status="(\d+)".* (\S+)', self.metrics(node)):
                found[status] += int(float(count))
        return found

    def describe(self, increase: Counter[str], requests: float) -> str:
        loops = [increase[f"loop {node}"] / max(1, requests) for node in self.nodes]
        return (
            f"  {cold_disk.describe(increase, requests)}\n"
            f"  CPU µs per request: {increase['processor'] / max(1, requests):,.0f} on all nodes, "
            f"{sum(loops):,.1f} on their loops, {max(loops):,.1f} on the busiest loop\n"
            f"  {describe_failures(increase)}"
        )


def describe_failures(increase: Counter[str]) -> str:
    return (
        f"lost quorums: {increase['lost quorums']}, conflicts (409): {increase['409']}, "
        f"refused (503): {increase['503']}, unknown (504): {increase['504']}"
    )
