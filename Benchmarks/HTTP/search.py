#!/usr/bin/env python3
"""Measures the search of events on the start page as the number of events grows.

Each size has a node of its own, and the nodes take turns, so that a change in the machine's speed affects all alike.
One visitor repeats each search. The processor time is that of the whole process, and the median of the rounds.

Exit codes: 0, measured; 2, the measurement could not run.
"""

import argparse
import collections
import contextlib
import dataclasses
import http.client
import re
import statistics
import time

import clusters
import donations
import pages
import peers
from clusters import untyped_donations, untyped_peers

# An eighth of the events have each common word, and none has two.
SEARCHES = {
    "a rare word": "zyxwick",
    "a common word": "village",
    "a rare and a common word": "village+zyxwick",
    "two common words": "village+school",
    "the beginning of some words": "bade",
    "the beginning of many words": "ba",
}


@dataclasses.dataclass(frozen=True)
class Cost:
    results: int
    milliseconds: float
    round_trips: float


def round_trips(node: pages.Node) -> float:
    metrics = node.metrics(1)
    return float(re.findall(r"^gala_transactions_read_trips_total (\S+)$", metrics, re.MULTILINE)[0])


def measure(node: pages.Node, words: str, seconds: float) -> Cost:
    def search() -> bytes:
        connection.request("GET", f"/?q={words}")
        response = connection.getresponse()
        if response.status != 200:
            raise peers.Trouble(f"the search for {words} returned {response.status}")
        return response.read()

    with contextlib.closing(http.client.HTTPConnection("127.0.0.1", node.port(1), timeout=60)) as connection:
        results = len(set(re.findall(rb'href="/(?:causes|events|c)/([^"/?#]+)', search())))
        process, count, trips = node.processes[1].pid, 0, round_trips(node)
        before, end = clusters.processor_seconds(process), time.monotonic() + seconds
        while time.monotonic() < end:
            search()
            count += 1
        used = clusters.processor_seconds(process) - before
    return Cost(results, used * 1_000 / count, (round_trips(node) - trips) / count)


def describe(costs: list[Cost]) -> str:
    milliseconds = statistics.median(cost.milliseconds for cost in costs)
    return f"{milliseconds:.1f}; {costs[0].results}; {statistics.median(cost.round_trips for cost in costs):.0f}"


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--binaries", default=str(peers.ROOT / ".build/release"), help="directory with the programs")
    parser.add_argument("--sizes", type=donations.numbers, default="100,1000,10000", help="numbers of events")
    parser.add_argument("--rounds", type=int, default=3, help="measurements of each search and size")
    parser.add_argument("--seconds", type=float, default=0.5, help="duration of each measurement")
    parser.add_argument("--port", type=int, default=27000, help="base port; each size uses the next 20")
    options = parser.parse_args()
    untyped_peers.NODES = (1,)
    print(untyped_peers.describe_machine(), flush=True)
    costs = collections.defaultdict(list)
    with contextlib.ExitStack() as stack:
        nodes = []
        for index, size in enumerate(options.sizes):
            nodes.append(node := pages.Node(options.binaries, options.port + 20 * index))
            node.directory = node.directory.with_name(f"search{index}")
            node.start()
            stack.callback(node.stop)
            node.seed()
            node.add_events(size)
        clusters.in_parallel(pages.Node.await_rest, nodes)
        for _ in range(options.rounds):
            for name, words in SEARCHES.items():
                for node in nodes:
                    costs[name, node].append(measure(node, words, options.seconds))
    print("For each search: milliseconds of processor time; results on the page; round trips that read")
    rows = [[name, *(describe(costs[name, node]) for node in nodes)] for name in SEARCHES]
    untyped_donations.table(["search", *(f"{size:,} events" for size in options.sizes)], rows, texts={"search"})


if __name__ == "__main__":
    untyped_peers.run(main)
