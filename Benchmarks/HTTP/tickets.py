#!/usr/bin/env python3
"""Measures ticket sales per second for one contended ticket type: Gala over HTTP, and PostgreSQL.

A sale is two commits. The first holds a place, counting it against the available places and the buyer's limit. The
second pays from the wallet, issues the ticket and writes the history. Each is durable on a majority of three nodes
before the response.

  gala         wrk sends POST /v1/reservations and POST /v1/reservations/{id}/payment to all three nodes. Each request
               needs a token check and JSON parsing and has an Idempotency-Key; each ticket gets a signed code
  statements   PostgreSQL, primary and two standbys with a synchronous quorum: single statements in two transactions
  function     the same, as two calls of stored functions

pgbench drives PostgreSQL over its native protocol with prepared statements. The systems alternate, each alone on the
machine and with new clusters in each round. The table shows medians over the rounds. A second table shows the cost of
one sale to Gala's nodes. To compare builds, name several; they alternate too.
"""
import argparse
import json
import pathlib
import shutil
import statistics
import subprocess

import costs
import donations
import peers
import postgresql

HERE = donations.HERE
# What one buyer may have of a ticket type.
MOST_PLACES = 100

DRAWS = "\\set buyer random(1, :wallets)\n"
FORMS = {
    "statements": DRAWS + r"""begin;
insert into owned values (:buyer, 1, 1) on conflict (buyer, type) do update set places = owned.places + 1;
insert into reservations (buyer, type, price) select :buyer, id, price from types where id = 1 returning id as held, price as cost \gset
update types set free = free - 1 where id = 1 and free > 0 returning free as rest \gset
commit;
begin;
update reservations set status = 'paid' where id = :held and status = 'held' and expires > now() returning id as paid \gset
update wallets set balance = balance - :cost where id = :buyer and balance >= :cost returning balance as rest \gset
insert into tickets (reservation, buyer) values (:held, :buyer) returning id as ticket \gset
insert into history (reservation, account, delta) values (:held, 'w' || :buyer, -1 * :cost), (:held, 's1', :cost);
update types set sold = sold + 1, taken = taken + price where id = 1;
commit;
""",
    "function": DRAWS + "select hold(:buyer, 1) as held \\gset\nselect pay(:held);\n",
}


class SellingGala(donations.GivingGala):
    """A cluster with buyers who have money. Each run sells a type of its own."""

    def give(self, _, connections, seconds, nodes=peers.NODES):
        """Sales for so long, through all nodes: each is asked over its share of the connections by a wrk of its own."""
        self.runs += 1
        token = (self.directory / "tokens").read_text().split()[0]
        event = self.event(f"sale {self.runs}", token)
        kind = {"name": "Runner", "price": 10, "maxPerUser": MOST_PLACES}
        kind = self.post(0, f"/v1/events/{event}/ticket-types", kind, token, f"type{self.runs}")["id"]
        running = []
        for place, node in enumerate(nodes):
            share = (connections + len(nodes) - 1 - place) // len(nodes)
            if share == 0:
                continue
            command = [
                "wrk", "-t1", f"-c{share}", f"-d{seconds}s", "--timeout", "5s", "-s", str(HERE / "tickets.lua"),
                f"http://127.0.0.1:{self.port(node)}", "--", f"run{self.runs}-{node}", str(self.directory / "tokens"), event, kind,
            ]
            running.append(subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True))
        return self.gather_figures([process.communicate()[0] for process in running])

    def event(self, number, token):
        return self.post(0, "/v1/events", {"name": f"Event {number}", "currency": "USD"}, token, f"event{number}")["id"]

    def breach(self):
        """What does not add up; nothing, if all is well. Sales whose answer wrk did not wait for may be there too."""
        headers = {"Authorization": f"Bearer {self.token}", "Content-Type": "application/json"}
        status, body = self.ask(self.leader(), "POST", "/v1/verify", "{}", headers, timeout=300.0)
        report = json.loads(body) if status == 200 else {"holds": False, "breaches": [body[:300]]}
        if not report["holds"]:
            return f"verify: {report['breaches'][:3]}"
        sold = report["counts"]["tickets"]
        if not self.answered <= sold <= self.answered + 100 * self.runs:
            return f"{sold} tickets are there, {self.answered} were answered"
        return ""


class SellingPostgreSQL(postgresql.PostgreSQL):
    schema = "tickets.sql"
    forms = FORMS

    def breach(self):
        sums = self.ask_sql("-c", "select (select sum(balance) from wallets) + (select sum(taken) from types),"
                            "(select sum(sold) from types) - (select count(*) from tickets),"
                            "(select sum(free) from types) + (select count(*) from reservations),"
                            "(select count(*) from history) - 2 * (select count(*) from tickets)")
        wanted = f"{postgresql.WALLETS * postgresql.OPENING}|0|{postgresql.OPENING}|0"
        return "" if sums == wanted else f"PostgreSQL: {sums}"


def main():
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter,
        epilog="examples:\n  tickets.py\n  tickets.py --rounds 1 --seconds 5 --clients 64 --no-peer",
    )
    parser.add_argument(
        "--binaries", nargs="+", default=[str(peers.ROOT / ".build/release")], metavar="DIRECTORY",
        help="directory with gala and galactl; several builds are compared, starting from data written by the first",
    )
    parser.add_argument(
        "--prepared", type=pathlib.Path, metavar="DIRECTORY", help="keep the cluster and its buyers here, and reuse those of an earlier run",
    )
    parser.add_argument("--rounds", type=int, default=3, help="rounds per system")
    parser.add_argument("--seconds", type=int, default=10, help="duration of each run")
    parser.add_argument("--clients", type=donations.numbers, default="16,64", help="client counts; one connection per client")
    parser.add_argument("--buyers", type=int, default=200, help=f"number of buyers in Gala; each buys at most {MOST_PLACES} tickets per run")
    parser.add_argument("--no-peer", action="store_true", help="measure Gala alone")
    parser.add_argument("--no-check", action="store_true", help="skip the verification after each round")
    options = parser.parse_args()
    if not shutil.which("wrk"):
        raise peers.Trouble("wrk is not installed: apt-get install wrk")
    options.events = [1]
    prepared = (options.prepared or peers.place()) / f"prepared-sales-{options.buyers}-buyers"
    galas = [SellingGala(place, options.buyers, 1, prepared=prepared) for place in options.binaries]
    for gala, name in zip(galas, donations.distinct([pathlib.Path(place).resolve().parts for place in options.binaries])):
        gala.label = f"gala {name}".strip()
    print(peers.describe_machine())
    print(f"gala {galas[0].version()}: three nodes, asked through all of them, {options.buyers} buyers")
    labels = [gala.label for gala in galas]
    seen, forms = {}, [] if options.no_peer else list(FORMS)
    turns = [lambda _, gala=gala: donations.turn_of_gala(gala, options, seen) for gala in galas]
    if not options.no_peer:
        other = SellingPostgreSQL(1)
        turns.append(lambda is_first: donations.turn_of_postgresql(other, list(FORMS), options, seen, is_first))
    for turn in range(options.rounds):
        for measure in turns if turn % 2 == 0 else turns[::-1]:
            measure(turn == 0)
    if not options.prepared:
        shutil.rmtree(prepared, ignore_errors=True)
    print(f"medians of {options.rounds} runs of {options.seconds} s")
    rows = []
    for clients in options.clients:
        for system in labels + forms:
            runs = seen[(1, clients, system)]
            rate = statistics.median(run.rate for run in runs)
            ratios = [
                f"{rate / statistics.median(run.rate for run in seen[(1, clients, form)]):.2f}" if system in labels else ""
                for form in forms
            ]
            rows.append([clients, system, f"{rate:,.0f}", f"{min(run.rate for run in runs):,.0f}", f"{max(run.rate for run in runs):,.0f}",
                         f"{statistics.median(run.p50 for run in runs):.1f}", f"{statistics.median(run.p99 for run in runs):.1f}",
                         sum(run.failures for run in runs), *ratios])
    names = ["clients", "system", "tickets/s", "slowest", "fastest", "p50 ms", "p99 ms", "failed", *(f"ratio to {form}" for form in forms)]
    donations.table(names, rows, texts={"system"})
    print("\nCost of one sale, summed over all nodes unless stated:")
    columns = [(1, clients, label) for clients in options.clients for label in labels]
    rows = [[name, *values] for name, values in costs.rows([donations.costs_of(seen[column]) for column in columns])]
    donations.table(["clients · system", *(f"{clients} · {label}" for _, clients, label in columns)], rows, texts={"clients · system"})


if __name__ == "__main__":
    peers.run(main)
