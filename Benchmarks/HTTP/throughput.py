#!/usr/bin/env python3
"""Measures puts and linearizable gets per second over HTTP with wrk: Gala, and etcd's JSON gateway.

Three nodes and wrk share the machine. There are 10,000 uniformly chosen keys with 256-byte values. Every put is durable
on a majority before the response, and every get is linearizable. The systems alternate, each alone on the machine and
with a new cluster in each round. The table shows medians over the rounds. Requests go to the leader, or with --spread
to all three nodes. For Gala, the leader is that of the keys' partition; other nodes lead the remaining partitions,
including the timestamp oracle's. Processor time is that of all three nodes. To compare builds, name several.
"""
import argparse
import json
import pathlib
import re
import shutil
import statistics
import subprocess

import clients
import costs
import peers

HERE = pathlib.Path(__file__).resolve().parent
KEYS = 10_000


class Figures:
    """What wrk says of one run."""

    def __init__(self, text):
        def number(pattern):
            found = re.search(pattern, text)
            if not found:
                raise peers.Trouble(f"wrk failed:\n{text}")
            return found

        self.rate = float(number(r"Requests/sec:\s+([\d.]+)").group(1))
        self.p50 = self.milliseconds(number(r"50%\s+([\d.]+)(us|ms|s|m)\b"))
        self.p99 = self.milliseconds(number(r"99%\s+([\d.]+)(us|ms|s|m)\b"))
        bad = re.search(r"Non-2xx or 3xx responses: (\d+)", text)
        broken = re.search(r"Socket errors: connect (\d+), read (\d+), write (\d+), timeout (\d+)", text)
        self.failures = (int(bad.group(1)) if bad else 0) + (sum(map(int, broken.groups())) if broken else 0)

    @staticmethod
    def milliseconds(found):
        return float(found.group(1)) * {"us": 0.001, "ms": 1.0, "s": 1000.0, "m": 60000.0}[found.group(2)]


def processor_ms(peer):
    return sum(costs.ticks(f"/proc/{process.pid}/stat") for process in peer.processes.values()) * costs.TICK_MS


def label(peer):
    return getattr(peer, "label", peer.name)


def wrk(peer, verb, connections, seconds, spread):
    """One run; spread over all nodes it is three runs at once, each with a third of the connections."""
    nodes = list(peers.NODES) if spread else [peer.server(b"k0000000")]
    share = max(1, connections // len(nodes))
    threads = min(share, 1 if spread else 2)
    arguments = [verb] + ([peer.token] if peer.name == "gala" else [])
    before = processor_ms(peer)
    running = []
    for node in nodes:
        command = ["wrk", f"-t{threads}", f"-c{share}", f"-d{seconds}s", "--latency", "--timeout", "5s", "-s",
                   str(HERE / f"{peer.name}.lua"), f"http://127.0.0.1:{peer.port(node)}", "--", *arguments]
        running.append(subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True))
    parts = [Figures(process.communicate()[0]) for process in running]
    whole = parts[0]
    whole.rate = sum(part.rate for part in parts)
    whole.microseconds = 1000 * (processor_ms(peer) - before) / max(1, whole.rate * seconds)
    whole.p50 = statistics.median(part.p50 for part in parts)
    whole.p99 = max(part.p99 for part in parts)
    whole.failures = sum(part.failures for part in parts)
    return whole


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--binaries", nargs="+", default=[str(peers.ROOT / ".build/release")], metavar="DIRECTORY",
                        help="directory with gala and galactl; several builds are compared")
    parser.add_argument("--rounds", type=int, default=3, help="rounds per system")
    parser.add_argument("--seconds", type=int, default=10, help="duration of each run")
    parser.add_argument("--connections", default="16,64,256", help="numbers of connections")
    parser.add_argument("--verbs", default="put,get", help="put, get or both")
    parser.add_argument("--systems", default="gala,etcd", help="gala, etcd or both")
    parser.add_argument("--spread", action="store_true", help="send requests to all three nodes, not only the leader")
    parser.add_argument("--format", choices=["markdown", "json"], default="markdown")
    options = parser.parse_args()
    if not shutil.which("wrk"):
        raise peers.Trouble("wrk is not installed: apt-get install wrk")

    systems = []
    for name in options.systems.split(","):
        try:
            if name != "gala":
                systems.append(peers.Etcd())
                continue
            for place in options.binaries:
                systems.append(peers.Gala(place))
                systems[-1].label = f"gala {place}" if len(options.binaries) > 1 else "gala"
        except peers.Trouble as trouble:
            print(f"{name} is left out: {trouble}")
    if not systems:
        raise peers.Trouble("there is nothing to measure")
    print(peers.describe_machine())
    print("; ".join(f"{peer.name} {peer.version()}" for peer in systems))
    print(f"medians of {options.rounds} runs of {options.seconds} s, "
          + ("spread over all nodes" if options.spread else "at the leader"), flush=True)
    seen = {}
    for turn in range(options.rounds):
        for peer in systems if turn % 2 == 0 else systems[::-1]:
            peer.start()
            try:
                clients.fill(peer, [peer.port(peer.server(b"k0000000"))], KEYS, b"v" * 256)
                wrk(peer, "put", 64, 2, options.spread)
                for verb in options.verbs.split(","):
                    for connections in map(int, options.connections.split(",")):
                        figures = wrk(peer, verb, connections, options.seconds, options.spread)
                        seen.setdefault((verb, connections, label(peer)), []).append(figures)
            finally:
                peer.stop()
    report(options, systems, seen)


def report(options, systems, seen):
    def median(key, name):
        return statistics.median(getattr(figures, name) for figures in seen[key])

    rows = []
    for verb in options.verbs.split(","):
        for connections in map(int, options.connections.split(",")):
            for peer in systems:
                key = (verb, connections, label(peer))
                rates = [figures.rate for figures in seen[key]]
                row = {
                    "verb": verb, "connections": connections, "system": label(peer), "rate": statistics.median(rates),
                    "slowest": min(rates), "fastest": max(rates), "p50": median(key, "p50"), "p99": median(key, "p99"),
                    "failures": sum(figures.failures for figures in seen[key]), "microseconds": median(key, "microseconds"),
                }
                other = (verb, connections, "etcd")
                if peer.name == "gala" and other in seen:
                    row["ratio"] = row["rate"] / median(other, "rate")
                    row["p99ratio"] = row["p99"] / median(other, "p99")
                rows.append(row)
    if options.format == "json":
        print(json.dumps(rows, indent=1))
        return
    print()
    print("| work | connections | system | per second | slowest | fastest | p50 ms | p99 ms | failed | CPU µs | rate ÷ etcd's "
          "| p99 ÷ etcd's |")
    print("| --- | ---: | --- | ---: | ---: | ---: | ---: | ---: | ---: | ---: | ---: | ---: |")
    for row in rows:
        ratios = f"{row['ratio']:.2f} | {row['p99ratio']:.2f}" if "ratio" in row else "|"
        print(f"| {row['verb']} 256 B | {row['connections']} | {row['system']} | {row['rate']:,.0f} | {row['slowest']:,.0f} "
              f"| {row['fastest']:,.0f} | {row['p50']:.1f} | {row['p99']:.1f} | {row['failures']} | {row['microseconds']:.0f} | {ratios} |")


if __name__ == "__main__":
    peers.run(main)
