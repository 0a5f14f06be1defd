#!/usr/bin/env python3
"""Measures the night of a gala: 1,000 guests behind one address give by card through the pages within a minute.

All have the live totals open, and get a PDF by mail. The nodes have the package's settings, behind the manual's nginx
with TLS. The gateway takes 300 ms for a call, and has Stripe's rate limits. Costs are those of all nodes from the
appeal's start until the last receipt, including their idle work. The trial `night` runs the same code.

Several builds alternate, and the table shows medians. A release without the setting gateway.callsPerSecond paces only
its calls to Stripe's own host, so it runs without its pacer.

With --flood, each night is repeated beside an application that floods its namespace with puts, which the costs include.

With --seats, tickets go on sale instead: the guests open one event's page from addresses of their own, and compete for
so many seats, which they pay by card. Each seat must be sold once.

Exit codes: 0, measured; 1, the first build broke a guarantee to a guest; 2, the measurement could not run.
"""

import argparse
import collections
import dataclasses
import importlib
import os
import shutil
import statistics
import sys
import tempfile
from typing import Any

import peers
from clusters import untyped_donations, untyped_peers

# peers has put these modules on the path. They have no type annotations.
harness: Any = importlib.import_module("harness")
appeals: Any = importlib.import_module("Night.appeal")
sales: Any = importlib.import_module("Night.onsale")

FLOOD_CONNECTIONS = 64


def measure(binaries: str, plan: Any) -> Any:
    """Returns the finished appeal. Its logs are kept if something went wrong."""
    for program in ("/usr/sbin/nginx", f"{binaries}/gala", f"{binaries}/galactl"):
        if not os.access(program, os.X_OK):
            raise peers.Trouble(f"{program} not found")
    directory = tempfile.mkdtemp(prefix="night-", dir=untyped_peers.place())
    try:
        with harness.Host(binaries, directory) as host:
            appeal = (sales.OnSale if plan.seats else appeals.Appeal)(host, plan).run()
    except harness.Failed as failure:
        raise peers.Trouble(f"{failure}; logs are in {directory}") from failure
    if appeal.violations:
        print(f"{binaries}:", *appeal.violations, f"logs are in {directory}", sep="\n  ", file=sys.stderr)
    else:
        shutil.rmtree(directory)
    return appeal


def parse_options() -> argparse.Namespace:
    parser = argparse.ArgumentParser(
        description=__doc__,
        formatter_class=argparse.RawDescriptionHelpFormatter,
        epilog="examples:\n  night.py --nodes 1 --rate 33\n  night.py --kill\n  night.py --binaries new old --rounds 3",
    )
    parser.add_argument(
        "--binaries",
        "--programs",
        nargs="+",
        default=[str(peers.ROOT / ".build/release")],
        help="directories with gala and galactl",
    )
    plan = appeals.Plan()
    parser.add_argument("--rounds", type=int, default=1, help="nights for each build")
    parser.add_argument("--guests", type=int, default=plan.guests, help="number of guests")
    parser.add_argument("--seconds", type=int, default=plan.seconds, help="duration of the appeal")
    parser.add_argument("--typing", type=int, default=plan.typing_seconds, help="most seconds to type a card")
    parser.add_argument("--nodes", type=int, choices=(1, 3), default=plan.nodes)
    parser.add_argument("--kill", action="store_true", help="kill the node with the timestamp oracle halfway")
    parser.add_argument("--rate", type=int, default=plan.gateway_rate, help="the gateway's limit, in calls a second")
    parser.add_argument("--endpoint-rate", type=int, default=plan.endpoint_rate, help="its limit for each endpoint")
    parser.add_argument("--rivals", type=int, help="confine the nodes to one core, with so many busy processes")
    parser.add_argument("--one-leader", action="store_true", help="let one node lead all partitions")
    parser.add_argument("--flood", action="store_true", help="also measure beside an application's flood")
    parser.add_argument("--seats", type=int, help="sell so many seats of one event, in place of the appeal")
    options = parser.parse_args()
    if options.seats is not None and (options.seats < 1 or options.kill or options.flood):
        parser.error("--seats must be at least 1, and cannot be combined with --kill or --flood")
    if options.flood and not shutil.which("wrk"):
        parser.error("--flood needs wrk: apt-get install wrk")
    for name in ("rounds", "guests", "seconds", "typing", "rate", "endpoint_rate"):
        if getattr(options, name) < 1:
            parser.error(f"--{name.replace('_', '-')} must be at least 1")
    if options.kill and options.nodes == 1:
        parser.error("--kill needs three nodes")
    return options


def main() -> None:
    options = parse_options()
    rates = {"gateway_rate": options.rate, "endpoint_rate": options.endpoint_rate}
    plan = appeals.Plan(options.guests, options.seconds, options.typing, options.nodes, options.kill, **rates)
    plan = dataclasses.replace(plan, rivals=options.rivals, has_one_leader=options.one_leader, seats=options.seats)
    print(untyped_peers.describe_machine(), plan, sep="\n", flush=True)
    runs = collections.defaultdict(list)
    plans = {"": plan}
    if options.flood:
        plans[", flood"] = dataclasses.replace(plan, flood_connections=FLOOD_CONNECTIONS)
    variants = [(binaries, suffix) for binaries in options.binaries for suffix in plans]
    for turn in range(options.rounds):
        for binaries, suffix in variants[:: -1 if turn % 2 else 1]:
            runs[binaries + suffix].append(measure(binaries, plans[suffix]))
    columns = [[appeal.figures | appeal.calls for appeal in nights] for nights in runs.values()]
    rows = [["pacer", *("on" if nights[0].site.is_paced else "off" for nights in runs.values())]]
    for name in dict.fromkeys(name for column in columns for figures in column for name in figures):
        medians = [statistics.median(figures.get(name, 0) for figures in column) for column in columns]
        rows.append([name, *(f"{median:,.{2 if 'per gift' in name else 0}f}" for median in medians)])
    untyped_donations.table(["figure", *runs], rows, {"figure"})
    if any(appeal.violations for suffix in plans for appeal in runs[options.binaries[0] + suffix]):
        sys.exit(1)


if __name__ == "__main__":
    untyped_peers.run(main)
