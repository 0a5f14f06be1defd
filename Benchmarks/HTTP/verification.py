#!/usr/bin/env python3
"""Measures `galactl verify` as the number of donations grows.

Donations are added in one burst for each size. The first verification starts right after the burst, while the nodes
still send its receipts. The second one starts when they are idle. Memory is the growth of the verifying node's
anonymous resident memory, which includes its caches.

Exit codes: 0, measured; 1, a verification failed or miscounted; 2, the measurement could not run.
"""

import argparse
import json
import os
import pathlib
import re
import subprocess
import sys
import time
from typing import Any

import donations
import peers

# These modules have no type annotations.
untyped_peers: Any = peers
untyped_donations: Any = donations
GivingGala: Any = donations.GivingGala

CONNECTIONS = 64
IDLE_CORES = 0.1


class Cluster(GivingGala):  # type: ignore[misc]
    def configuration(self, node: int, security: pathlib.Path) -> dict[str, Any]:
        settings: dict[str, Any] = super().configuration(node, security)
        addresses = {str(other): f"127.0.0.1:{self.first_port + 10 + other}" for other in peers.NODES}
        settings["cluster"]["peers"] = addresses
        settings["node"]["listen"] = addresses[str(node)]
        return settings

    def processor_seconds(self) -> float:
        stats = (pathlib.Path(f"/proc/{process.pid}/stat").read_text().split() for process in self.processes.values())
        return sum(int(fields[13]) + int(fields[14]) for fields in stats) / os.sysconf("SC_CLK_TCK")

    def memory_mib(self) -> float:
        status = pathlib.Path(f"/proc/{self.processes[1].pid}/status").read_text()
        return int(re.findall(r"RssAnon:\s+(\d+)", status)[0]) / 1024

    def grow(self, size: int) -> None:
        while self.answered < size:
            if not self.give(self.events, CONNECTIONS, 1, peers.NODES).rate:
                raise peers.Trouble(f"no donation succeeds; see {self.directory}")

    def wait_until_idle(self) -> None:
        while True:
            before = self.processor_seconds()
            time.sleep(2)
            if self.processor_seconds() - before < 2 * IDLE_CORES * len(self.processes):
                return

    def verify(self) -> list[str]:
        """Returns the donations, the seconds, the time and processor time for each donation, and the memory."""
        command = [self.binaries / "galactl", "verify", "--endpoint", f"http://127.0.0.1:{self.port(1)}"]
        environment = untyped_peers.environment() | {"GALA_TOKEN": self.token}
        began, processor, memory = time.monotonic(), self.processor_seconds(), [self.memory_mib()]
        with subprocess.Popen([*command, "--output", "json"], env=environment, stdout=subprocess.PIPE) as process:
            while process.returncode is None:
                memory.append(self.memory_mib())
                try:
                    output = process.communicate(timeout=0.1)[0]
                except subprocess.TimeoutExpired:
                    continue
        seconds, processor = time.monotonic() - began, self.processor_seconds() - processor
        if process.returncode:
            sys.exit(f"galactl verify exited with {process.returncode}: {output[:1000]!r}")
        count = json.loads(output)["counts"]["donations"]
        # wrk does not wait for the responses that are outstanding at the end of a run.
        if not self.answered <= count <= self.answered + CONNECTIONS * self.runs:
            sys.exit(f"{count} donations were verified, but {self.answered} were acknowledged")
        each = [f"{value * 1e6 / count:.0f}" for value in (seconds, processor)]
        return [f"{count:,}", f"{seconds:.1f}", *each, f"{max(memory) - memory[0]:.0f}"]


def main() -> None:
    parser = argparse.ArgumentParser(
        description=__doc__,
        formatter_class=argparse.RawDescriptionHelpFormatter,
        epilog="examples:\n  verification.py\n  verification.py --sizes 20000,40000 --nodes 1 --events 1",
    )
    parser.add_argument("--binaries", default=peers.ROOT / ".build/release", help="directory with gala and galactl")
    parser.add_argument("--sizes", type=donations.numbers, default="20000,150000,1000000", help="numbers of donations")
    parser.add_argument("--nodes", type=int, choices=[1, 3], default=3)
    parser.add_argument("--donors", type=int, default=50)
    parser.add_argument("--events", type=int, default=100)
    parser.add_argument("--port", type=int, default=27000, help="base port; the next 13 are used")
    options = parser.parse_args()
    untyped_peers.NODES = peers.NODES[: options.nodes]
    cluster = Cluster(options.binaries, options.donors, options.events)
    cluster.first_port = options.port
    print(untyped_peers.describe_machine(), flush=True)
    rows = []
    cluster.start()
    try:
        for size in sorted(options.sizes):
            cluster.grow(size)
            rows.append(["after the burst", *cluster.verify()])
            cluster.wait_until_idle()
            rows.append(["idle", *cluster.verify()])
        cluster.stop()
    finally:
        cluster.end()
        names = ["nodes", "donations", "seconds", "µs each", "processor µs each", "added MiB"]
        untyped_donations.table(names, rows, texts={"nodes"})


if __name__ == "__main__":
    untyped_peers.run(main)
