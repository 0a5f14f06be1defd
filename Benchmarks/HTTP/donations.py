#!/usr/bin/env python3
"""Measures donations per second from wallets to one hot cause and to a thousand causes: Gala over HTTP, and PostgreSQL.

A donation moves money from a wallet, which must not go below zero, to a cause, counts it, records it and writes both
histories, in one commit that is durable on a majority of three nodes before the response.

  gala         wrk sends POST /v1/donations to all three nodes. Each request needs a token check and JSON parsing, and
               has a new Idempotency-Key. The commit includes the idempotency record and the job that sends the receipt
  statements   PostgreSQL, primary and two standbys with a synchronous quorum: five statements in one transaction
  function     the same, as one call of a stored function

pgbench drives PostgreSQL over its native protocol with prepared statements, without tokens or idempotency keys. Its
100,000 wallets are rarely contended; Gala's are. The systems alternate, each alone on the machine and with new clusters
in each round. The table shows medians over the rounds. A second table shows the cost of one donation to Gala's nodes.

To compare builds or partition counts, name several; they alternate too. With --reads, clients also read the totals
raised. Latencies and failures then cover all requests, while rates count only donations.
"""
import argparse
import concurrent.futures
import json
import os
import pathlib
import shutil
import statistics
import subprocess
import time

import costs
import peers
import postgresql

HERE = pathlib.Path(__file__).resolve().parent
PASSWORD = "correct horse battery"


class Figures:
    """What one run has come to."""

    def __init__(self, rate, milliseconds, failures, costs=None):
        self.rate = rate
        # Of one donation, by the names of what is counted.
        self.costs = costs or {}
        self.failures = failures
        self.p50 = self.at(milliseconds, 0.50)
        self.p99 = self.at(milliseconds, 0.99)

    @staticmethod
    def at(milliseconds, share):
        return milliseconds[int(share * (len(milliseconds) - 1))] if milliseconds else float("nan")


class GivingGala(peers.Gala):
    """A cluster with donors who have money, and events."""

    def __init__(self, binaries, donors, events, partitions=None, allocations=None, prepared=None, reads=0, retention=None):
        """`events` is how many there are, `allocations` an `AllocationCounter`, `reads` how often one is read for each gift.

        The password hashes of many donors take longer than a run. So a cluster is kept in the directory `prepared` once
        it has them, and begun from there the next time."""
        super().__init__(binaries)
        self.prepared = prepared
        self.donors = donors
        self.events = events
        self.partition_count = partitions
        self.allocations = allocations
        self.reads = reads
        self.retention = retention
        self.memory = None
        self.label = "gala"
        self.runs = 0
        self.answered = 0

    def configuration(self, node, security):
        configuration = super().configuration(node, security)
        if self.partition_count:
            configuration["store"] = {"partitions": self.partition_count}
        if self.memory:
            configuration["memory"] = self.memory
        if self.retention:
            configuration.setdefault("store", {})["retentionSeconds"] = self.retention
        configuration["security"]["tokenSeconds"] = 86_400
        return configuration

    def command(self, node, is_first):
        command = super().command(node, is_first)
        if not self.allocations:
            return command
        return self.allocations.around(command, self.directory / f"allocations{node}")

    def start(self):
        if not self.prepared:
            return super().start()
        if not self.prepared.exists():
            super().start()
            self.end()
            self.prepared.parent.mkdir(parents=True, exist_ok=True)
            shutil.move(self.directory, self.prepared)
        shutil.rmtree(self.directory, ignore_errors=True)
        shutil.copytree(self.prepared, self.directory)
        self.token = json.loads((self.directory / "admin.json").read_text())["token"]
        self.answered = 0
        try:
            for node in peers.NODES:
                self.start_node(node)
            self.wait_until_ready()
            self.wait_until_spread()
            self.confirm_date()
        except BaseException:
            self.end()
            raise

    def confirm_date(self):
        """A cluster that was prepared more than a day ago takes no gift before this."""
        body = json.dumps({"date": time.strftime("%Y-%m-%d")})
        headers = {"Authorization": f"Bearer {self.token}", "Content-Type": "application/json"}
        for node in peers.NODES:
            status, response = self.ask(node, "POST", "/v1/cluster/clock/confirm", body, headers, timeout=15)
            if status >= 300:
                raise peers.Trouble(f"the date was not confirmed: {response}")

    def wait_until_spread(self, seconds=30, calm=2):
        """Whoever started first leads everything, and hands over in steps until each node has its share."""
        end = time.monotonic() + seconds
        leaders, since = [], 0
        while time.monotonic() < end:
            before, leaders = leaders, [partition["leader"] for partition in self.partitions()]
            if leaders != before:
                since = time.monotonic()
            shares = [leaders.count(str(node)) for node in peers.NODES]
            if leaders and max(shares) - min(shares) <= 1 and time.monotonic() - since >= calm:
                return
            time.sleep(0.1)
        raise peers.Trouble(f"partition leadership did not become balanced: {shares}")

    def post(self, number, path, body, token=None, key=None, wanted=201):
        """Asks until it is done; sign-ups and log-ins may have to wait for their turn."""
        headers = {"Content-Type": "application/json"}
        if token:
            headers["Authorization"] = f"Bearer {token}"
        if key:
            headers["Idempotency-Key"] = key
        said = ""
        for attempt in range(100):
            node = peers.NODES[(number + attempt) % len(peers.NODES)]
            try:
                status, answer = self.ask(node, "POST", path, json.dumps(body), headers, timeout=30.0)
            except OSError as error:
                said = str(error)
                continue
            if status == wanted:
                return json.loads(answer)
            said = f"{status} {answer[:300]}"
            if status not in (429, 503, 504):
                break
            time.sleep(0.1)
        raise peers.Trouble(f"{path} returned {said}")

    def donor(self, number):
        name = f"donor{number}"
        self.post(number, "/v1/users", {"username": name, "password": PASSWORD, "name": name, "email": f"{name}@example.org"},
                  key="sign-up")
        token = self.post(number, "/v1/sessions", {"username": name, "password": PASSWORD})["accessToken"]
        self.post(number, "/v1/wallet/top-ups", {"amount": 10**12, "currency": "USD", "source": "tok_ok"}, token, "opening")
        return token

    def begin(self):
        super().begin()
        self.answered = 0
        with concurrent.futures.ThreadPoolExecutor(12) as crowd:
            tokens = list(crowd.map(self.donor, range(self.donors)))
            events = list(crowd.map(lambda number: self.event(number, tokens[number % len(tokens)]), range(self.events)))
        (self.directory / "tokens").write_text("\n".join(tokens) + "\n")
        (self.directory / "events").write_text("\n".join(events) + "\n")

    def event(self, number, token):
        return self.post(number, "/v1/events", {"name": f"Event {number}", "currency": "USD"}, token, f"event{number}")["id"]

    # Whether each donor always gives to the same event, so that few gifts add a donor record.
    has_loyal_donors = False

    def measure(self, events, connections, seconds):
        """Gifts for so long, and what one of them has cost."""
        before = costs.counts(self)
        figures = self.give(events, connections, seconds)
        after = costs.counts(self)
        gifts = round(figures.rate * seconds)
        figures.costs = costs.of_each(before, after, gifts)
        end, drain_seconds = costs.drained(self)
        figures.costs["afterwards"] = costs.of_each(after, end, gifts)["processor"]
        figures.sustained_rate = gifts / (seconds + drain_seconds)
        return figures

    def give(self, events, connections, seconds, nodes=peers.NODES):
        """Gifts for so long, through all nodes: each is asked over its share of the connections by a wrk of its own."""
        self.runs += 1
        chosen = self.directory / f"events-{events}"
        chosen.write_text("".join((self.directory / "events").read_text().splitlines(keepends=True)[:events]))
        running = []
        for place, node in enumerate(nodes):
            share = (connections + len(nodes) - 1 - place) // len(nodes)
            if share == 0:
                continue
            command = [
                "wrk", "-t1", f"-c{share}", f"-d{seconds}s", "--timeout", "5s", "-s", str(HERE / "donations.lua"),
                f"http://127.0.0.1:{self.port(node)}", "--", f"run{self.runs}-{node}", str(self.directory / "tokens"),
                str(chosen), str(self.reads), "loyal" if self.has_loyal_donors else "any",
            ]
            running.append(subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True))
        return self.gather_figures([process.communicate()[0] for process in running])

    def gather_figures(self, outputs):
        rate = failures = 0
        weighed = []
        for output in outputs:
            lines = {line.split(" ", 1)[0]: line.split()[1:] for line in output.splitlines() if line}
            if "told" not in lines or "latencies" not in lines:
                raise peers.Trouble(f"wrk failed:\n{output}")
            requests, microseconds, refused, broken = map(int, lines["told"])
            # Where something is refused, nobody knows whether it was a gift.
            gifts = requests // (1 + self.reads) - refused
            rate += gifts * 1e6 / microseconds
            failures += refused + broken
            self.answered += gifts
            weighed += [(int(step) / 1000, requests) for step in lines["latencies"]]
        weighed.sort()
        whole = sum(weight for _, weight in weighed)
        milliseconds, passed = [], 0
        # A thousand steps for all nodes together, each of which stands for as many gifts.
        for value, weight in weighed:
            passed += weight
            while len(milliseconds) * whole < 1000 * passed:
                milliseconds.append(value)
        return Figures(rate, milliseconds, failures)

    def breach(self):
        """What does not add up; nothing, if all is well. Gifts whose answer wrk did not wait for may be there too."""
        headers = {"Authorization": f"Bearer {self.token}", "Content-Type": "application/json"}
        status, body = self.ask(self.leader(), "POST", "/v1/verify", "{}", headers, timeout=300.0)
        if status != 200:
            return f"verify: {status} {body[:300]}"
        report = json.loads(body)
        if not report["holds"]:
            return f"verify: {report['breaches'][:3]}"
        given = report["counts"]["donations"]
        if not self.answered <= given <= self.answered + 100 * self.runs:
            return f"{given} gifts are there, {self.answered} were answered"
        return ""


def main():
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter,
        epilog="examples:\n  donations.py\n  donations.py --rounds 1 --seconds 3 --clients 64 --events 1 --no-peer\n"
        "  donations.py --no-peer --partitions 2,16\n  donations.py --no-peer --binaries old/.build/release new/.build/release",
    )
    parser.add_argument(
        "--binaries", nargs="+", default=[str(peers.ROOT / ".build/release")], metavar="DIRECTORY",
        help="directory with gala and galactl; several builds are compared, starting from data written by the first",
    )
    parser.add_argument("--rounds", type=int, default=3, help="rounds per system")
    parser.add_argument("--seconds", type=int, default=10, help="duration of each run")
    parser.add_argument("--clients", type=numbers, default="16,64", help="client counts; one connection per client")
    parser.add_argument("--events", type=numbers, default="1,1000", help="numbers of events that receive donations")
    parser.add_argument("--causes", type=int, help=argparse.SUPPRESS)
    parser.add_argument("--partitions", type=numbers, help="Gala's initial partition count; several are compared")
    parser.add_argument("--donors", type=int, default=50, help="number of donors in Gala; creating one costs two password hashes")
    parser.add_argument(
        "--prepared", type=pathlib.Path, metavar="DIRECTORY",
        help="keep the clusters and their donors here, and reuse those of an earlier run; --rounds 0 only creates them",
    )
    parser.add_argument("--reads", type=int, default=0, help="reads of an event's totals per donation (Gala only)")
    parser.add_argument("--systems", default="gala,statements,function", help="any of gala, statements and function")
    parser.add_argument("--no-peer", action="store_true", help="measure Gala alone")
    parser.add_argument("--no-check", action="store_true", help="skip the verification of all balances after each round")
    parser.add_argument("--allocations", action="store_true", help="count the nodes' allocations, which slows them down")
    parser.add_argument("--format", choices=["markdown", "json"], default="markdown")
    options = parser.parse_args()
    if options.causes:
        options.events = [1, options.causes]
    if not shutil.which("wrk"):
        raise peers.Trouble("wrk is not installed: apt-get install wrk")
    wanted = ["gala"] if options.no_peer or options.reads else options.systems.split(",")
    galas = variants(options) if "gala" in wanted else []
    other, forms = None, [form for form in postgresql.FORMS if form in wanted]
    if forms:
        try:
            other = postgresql.PostgreSQL(max(options.events))
        except peers.Trouble as trouble:
            print(f"PostgreSQL is left out: {trouble}")
            forms = []
    if not galas and not other:
        raise peers.Trouble("there is nothing to measure")
    print(peers.describe_machine())
    if galas:
        print(f"gala {galas[0].version()}: three nodes, asked through all of them, {options.donors} donors")
    seen = {}
    turns = [lambda _, gala=gala: turn_of_gala(gala, options, seen) for gala in galas]
    if other:
        turns.append(lambda is_first: turn_of_postgresql(other, forms, options, seen, is_first))
    if not options.rounds:
        for gala in galas:
            gala.start()
            gala.end()
    for turn in range(options.rounds):
        for measure in turns if turn % 2 == 0 else turns[::-1]:
            measure(turn == 0)
    if not options.prepared:
        shutil.rmtree(prepared_place(options), ignore_errors=True)
    if not seen:
        return
    print(f"medians of {options.rounds} runs of {options.seconds} s")
    labels = [gala.label for gala in galas]
    found = rates(options, labels + forms, labels, seen)
    if options.format == "json":
        print(json.dumps(found, indent=1))
        return
    show_rates(found)
    if galas:
        show_costs(options, labels, seen)


def numbers(text):
    found = [int(number) for number in text.split(",")]
    if min(found) < 1:
        raise ValueError("numbers must be at least 1")
    return found


def variants(options):
    """The clusters that are compared: one, unless there are several builds or numbers of partitions."""
    names = distinct([pathlib.Path(place).resolve().parts for place in options.binaries])
    is_kept = options.prepared or options.rounds > 1 or len(names) > 1
    counter = costs.AllocationCounter() if options.allocations else None
    found = []
    for place, name in zip(options.binaries, names):
        for partitions in options.partitions or [None]:
            kind = f"{partitions or 'usual'}-partitions-{options.donors}-donors-{max(options.events)}-events"
            prepared = prepared_place(options) / kind if is_kept else None
            gala = GivingGala(place, options.donors, max(options.events), partitions, counter, prepared, options.reads)
            several = len(options.partitions or []) > 1
            gala.label = " ".join(["gala"] + [name] * bool(name) + [f"{partitions} partitions"] * several)
            found.append(gala)
    return found


def prepared_place(options):
    return options.prepared or peers.place() / "prepared"


def distinct(paths):
    """What tells paths apart: nothing for a single one."""
    if len(paths) < 2:
        return [""] * len(paths)
    paths = [list(path) for path in paths]
    for end in (0, -1):
        while all(len(path) > 1 for path in paths) and len({path[end] for path in paths}) == 1:
            for path in paths:
                path.pop(end)
    return ["/".join(path) for path in paths]


def works(options):
    return [(events, clients) for events in options.events for clients in options.clients]


def turn_of_gala(gala, options, seen):
    gala.start()
    try:
        gala.give(max(options.events), 64, 2)
        for events, clients in works(options):
            seen.setdefault((events, clients, gala.label), []).append(gala.measure(events, clients, options.seconds))
        complain(gala, options)
    finally:
        gala.end()
    gala.stop()


def turn_of_postgresql(other, forms, options, seen, is_first):
    other.start()
    try:
        if is_first:
            print(f"PostgreSQL {other.version()}: {postgresql.WALLETS:,} wallets; {other.settings()}", flush=True)
        other.give(forms[0], max(options.events), 64, 2)
        for events, clients in works(options):
            for form in forms:
                figures = Figures(*other.give(form, events, clients, options.seconds))
                seen.setdefault((events, clients, form), []).append(figures)
        complain(other, options)
    finally:
        other.end()
    other.stop()


def complain(peer, options):
    """Logs and data stay where something is wrong."""
    breach = "" if options.no_check else peer.breach()
    if breach:
        raise peers.Trouble(f"balance verification failed, see {peer.directory}: {breach}")


def rates(options, systems, labels, seen):
    """A row for each system and work, with its ratios to what Gala is compared with: PostgreSQL, and its first variant."""
    def median(key, name):
        return statistics.median(getattr(figures, name) for figures in seen[key])

    rows = []
    for events, clients in works(options):
        for system in systems:
            key = (events, clients, system)
            speeds = [figures.rate for figures in seen[key]]
            row = {
                "events": events, "clients": clients, "system": system, "rate": statistics.median(speeds),
                "slowest": min(speeds), "fastest": max(speeds), "p50": median(key, "p50"), "p99": median(key, "p99"),
                "failures": sum(figures.failures for figures in seen[key]),
            }
            for base in [*postgresql.FORMS, *labels[:1]]:
                other = (events, clients, base)
                if system in labels and other in seen and other != key:
                    row[f"ratio to {base}"] = row["rate"] / median(other, "rate")
                    row[f"p99 ratio to {base}"] = row["p99"] / median(other, "p99")
            if system in labels:
                row["costs"] = costs_of(seen[key])
            rows.append(row)
    return rows


def costs_of(runs):
    """Medians of what a donation has cost in several runs."""
    names = {name for figures in runs for name in figures.costs}
    return {name: statistics.median(figures.costs.get(name, 0) for figures in runs) for name in sorted(names)}


def show_rates(rows):
    ratios = sorted({name for row in rows for name in row if "ratio to" in name}, key=lambda name: name.split(" to ")[::-1])
    names = ["events", "clients", "system", "donations/s", "slowest", "fastest", "p50 ms", "p99 ms", "failed", *ratios]
    table(names, [
        [f"{row['events']:,}", row["clients"], row["system"], f"{row['rate']:,.0f}", f"{row['slowest']:,.0f}",
         f"{row['fastest']:,.0f}", f"{row['p50']:.1f}", f"{row['p99']:.1f}", row["failures"],
         *(f"{row[name]:.2f}" if name in row else "" for name in ratios)]
        for row in rows
    ], texts={"system"})


def show_costs(options, labels, seen):
    columns = [(*work, label) for work in works(options) for label in labels]
    print("\nWhat one donation has cost, over all nodes where nothing else is said:")
    names = [f"{events:,} · {clients} · {label}" for events, clients, label in columns]
    rows = costs.rows([costs_of(seen[column]) for column in columns])
    table(["events · clients · system", *names], [[name, *values] for name, values in rows], texts={"events · clients · system"})


def table(names, rows, texts):
    print("\n| " + " | ".join(names) + " |")
    print("| " + " | ".join("---" if name in texts else "---:" for name in names) + " |")
    for row in rows:
        print("| " + " | ".join(map(str, row)) + " |")


if __name__ == "__main__":
    peers.run(main)
