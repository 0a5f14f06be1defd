"""One run of each workload of targets.py, on a new cluster. The loads and their checks are the other benchmarks'."""

import argparse
import contextlib
import dataclasses
import json
import time
from collections.abc import Iterator
from typing import Any

import clusters
import crowd
import idle
import limits
import mailsink
import night
import peers
import receipts
import rush
import tickets
import transactions
from clusters import untyped_costs
from visitors import Loop, Request, Visitor

# These modules have no type annotations.
untyped_tickets: Any = tickets
untyped_transactions: Any = transactions

Figures = dict[str, float]

FIRST_PORT = 27_800
MAILED_GIFTS_PER_SECOND = 17
GIFT_KINDS = ("first", "repeated")


@dataclasses.dataclass(frozen=True)
class Size:
    # Of a run that saturates the nodes. Runs at a fixed rate take longer.
    seconds: int = 10
    guests: int = 1_000
    # The users of the crowd, the donors and buyers, and the events.
    users: int = 1_000
    import_rows: int = 50_000


@contextlib.contextmanager
def running(system: Any) -> Iterator[Any]:
    """Logs and data are kept after an error."""
    system.start()
    try:
        yield system
        if breach := hasattr(system, "breach") and system.breach():
            raise peers.Trouble(f"verification failed, see {system.directory}: {breach}")
    finally:
        system.end()
    system.stop()


def faultless(figures: Any) -> Any:
    if figures.failures or not figures.rate:
        raise peers.Trouble(f"{figures.failures} requests failed, and {figures.rate:.0f} a second succeeded")
    return figures


def open_wallets(cluster: Any, donors: int, events: int) -> tuple[list[str], list[str]]:
    """Returns tokens and events, and leaves them where wrk's scripts look for them."""
    tokens = clusters.in_parallel(lambda account: cluster.open_wallet(account)[0], cluster.create_accounts(donors))
    ids = clusters.in_parallel(lambda n: cluster.create_event(f"Event {n}", tokens[n % donors]), range(events))
    for name, lines in (("tokens", tokens), ("events", ids)):
        (cluster.directory / name).write_text("\n".join(lines) + "\n")
    cluster.await_calm()
    return tokens, ids


def the_night(binaries: str, size: Size) -> Figures:
    whole = night.appeals.Plan()
    appeal = night.measure(binaries, night.appeals.Plan(size.guests, whole.seconds * size.guests / whole.guests))
    return {**appeal.figures, "failed checks": len(appeal.violations)}


def users(binaries: str, size: Size, *flags: str) -> Figures:
    arguments = [f"--binaries={binaries}", f"--users={size.users}", f"--seconds={min(12, 2 * size.seconds)}", *flags]
    with crowd.measured(crowd.parse_options([*arguments, "--phases=steady,failover"])) as (operator, requests, sink):
        figures: Figures = {"failed requests": sum(bool(request.failure) for request in requests)}
        for phase in operator.phases:
            seconds = [request.seconds for request in phase.requests(requests)]
            figures[f"p99 ms, {phase.name}"] = night.appeals.percentile_ms(seconds, 0.99)
            figures[f"receipts a second, {phase.name}"] = phase.mail_rate(sink)
        return figures


def users_at_one_node(binaries: str, size: Size) -> Figures:
    with (
        mailsink.MailSink() as sink,
        running(clusters.Cluster("targets", binaries, FIRST_PORT, **sink.settings)) as cluster,
    ):
        tokens, events = open_wallets(cluster, size.users, rush.EVENTS)
        return rush.measure(cluster, sink, tokens, events, seconds=max(10, 2 * size.seconds))


def mailed_gifts(binaries: str, size: Size) -> Figures:
    def used() -> tuple[float, float]:
        return sum(clusters.processor_seconds(process.pid) for process in cluster.processes.values()), time.monotonic()

    def give(numbers: range) -> None:
        ports, began = [cluster.port(node) for node in cluster.nodes], time.monotonic()
        loop, requests = Loop(ports), []
        gift = {"allocations": [{"eventId": event, "amount": 100}], "currency": "USD", "source": {"type": "wallet"}}
        for index, number in enumerate(numbers):
            headers = f"Authorization: Bearer {tokens[number % len(tokens)]}\r\nIdempotency-Key: {number}\r\n"
            data = crowd.encode("POST", "/v1/donations", headers, gift)
            requests.append(Request("donation", began + index / MAILED_GIFTS_PER_SECOND, data))
        for index, port in enumerate(ports):
            Visitor(loop, iter(requests[index :: len(ports)]), port)
        loop.run()
        if violation := next(crowd.mail_violations(sink, numbers.stop), None):
            raise peers.Trouble(violation)
        # The last deliveries are still being recorded.
        time.sleep(1)

    warm_up, count = 10, 3 * size.seconds * MAILED_GIFTS_PER_SECOND
    with (
        mailsink.MailSink() as sink,
        running(clusters.Cluster("targets", binaries, FIRST_PORT, **sink.settings)) as cluster,
    ):
        tokens, [event] = open_wallets(cluster, min(size.users, warm_up + 2 * count), 1)
        give(range(warm_up))
        # The set-up's jobs would count as idle work.
        untyped_costs.drained(cluster)
        first, rested = used()
        time.sleep(size.seconds)
        before, began = used()
        give(range(warm_up, warm_up + count))
        after, ended = used()
        with idle.following(cluster):
            resumed, _ = used()
            give(range(warm_up + count, warm_up + 2 * count))
            followed = used()[0] - resumed
    idling = (before - first) / (began - rested) * (ended - began)
    return {
        "processor ms, without idle work": (after - before - idling) / count * 1_000,
        "with ÷ without a continuous backup": followed / (after - before),
    }


def import_rate(cluster: Any, token: str, rows: int) -> float:
    """Books gifts of a third as many donors. The time counts from the confirmation."""
    organization = cluster.call("POST", "/v1/organizations", {"name": "Village Wells"}, token, "charity")["id"]
    cause = {"name": "A well", "currency": "USD", "organizationId": organization}
    event = cluster.call("POST", "/v1/events", cause, token, "cause")["id"]
    donors = (row * 7_919 % (rows // 3) for row in range(rows))
    lines = (f"Donor {n},d{n}@example.org,25.00,{2015 + row % 10}-03-14,{row}\n" for row, n in enumerate(donors))
    path = f"/v1/organizations/{organization}/imports?eventId={event}"
    headers = {"Authorization": f"Bearer {token}", "Content-Type": "text/csv"}
    status, body = cluster.ask(1, "POST", path, "Name,Email,Amount,Date,Reference\n" + "".join(lines), headers, 120)
    if status != 201:
        raise peers.Trouble(f"the upload returned {status} {body[:300]!r}")
    path, began = f"/v1/imports/{json.loads(body)['id']}", time.monotonic()
    cluster.call("POST", f"{path}/confirm", token=token, key="confirm")
    clusters.wait_for("the import", lambda: cluster.call("GET", path, token=token)["status"] == "done", seconds=300)
    seconds = time.monotonic() - began
    if (booked := cluster.call("GET", path, token=token)["progress"]["booked"]) != rows:
        raise peers.Trouble(f"the import booked {booked} of {rows} rows")
    return rows / seconds


def imported_gifts(binaries: str, size: Size) -> Figures:
    with running(clusters.Cluster("targets", binaries, FIRST_PORT)) as cluster:
        [token], _ = open_wallets(cluster, 1, 0)
        return {"imported gifts a second": import_rate(cluster, token, size.import_rows)}


def gifts(binaries: str, size: Size) -> Figures:
    """Donors first give to any event, so that nearly every gift adds a donor record, and then each to one event."""
    figures: Figures = {}
    with running(limits.GivingCluster("targets", binaries, FIRST_PORT)) as cluster:
        open_wallets(cluster, size.users, size.users)
        for kind in GIFT_KINDS:
            cluster.has_loyal_donors = kind == "repeated"
            # Also waits for the warm-up's jobs, which would otherwise count as the run's.
            cluster.measure(size.users, 64, min(2, size.seconds))
            run = faultless(cluster.measure(size.users, 64, size.seconds))
            figures[f"{kind} gifts a second, peak"] = run.rate
            figures[f"{kind} gifts a second, with their jobs"] = run.sustained_rate
            figures[f"processor ms per {kind} gift"] = run.costs["processor"] + run.costs["afterwards"]
    return figures


def postgresql_gifts(size: Size) -> Figures:
    figures: Figures = {}
    with running(receipts.ReceiptingPostgreSQL(size.users)) as peer:
        for kind in GIFT_KINDS:
            if kind == "repeated":
                peer.add_loyal_donors()
            peer.measure(kind, 64, min(2, size.seconds))
            peak, sustained = peer.measure(kind, 64, size.seconds)
            figures[f"{kind} gifts a second, peak"] = peak
            figures[f"{kind} gifts a second, with their jobs"] = sustained
    return figures


class SellingCluster(limits.GivingCluster, tickets.SellingGala):
    """Has the load and the checks of the tickets benchmark."""


def sales(binaries: str, size: Size) -> Figures:
    with running(SellingCluster("targets", binaries, FIRST_PORT)) as cluster:
        open_wallets(cluster, size.users, 1)
        cluster.give(1, 64, 1)
        untyped_costs.drained(cluster)
        run = faultless(cluster.measure(1, 64, size.seconds))
        return {"sales a second, peak": run.rate, "sales a second, with their jobs": run.sustained_rate}


def postgresql_sales(size: Size) -> Figures:
    with running(untyped_tickets.SellingPostgreSQL(1)) as peer:
        peer.give("function", 1, 64, 1)
        rate = peer.give("function", 1, 64, size.seconds)[0]
    return {"sales a second, peak": rate, "sales a second, with their jobs": rate}


def two_partitions(binaries: str, size: Size) -> Figures:
    with running(untyped_transactions.SpreadGala(binaries)) as gala:
        node, prefixes = gala.leader(), untyped_transactions.prefixes(gala)
        before = untyped_costs.settled(gala)
        faultless(untyped_transactions.wrk(gala, node, 2, 1, size.seconds, prefixes))
        added = untyped_costs.of_each(before, untyped_costs.settled(gala), 1)
    copies = added["gala_transactions_committed_total"] * clusters.REPLICAS
    return {
        # The second decimal is that of the nodes' idle work.
        "log entries": round(added["gala_log_entries_total"] / copies, 1),
        "rows written": added["gala_engine_rows_written_total"] / copies,
    }


def split_home(binaries: str, size: Size) -> Figures:
    options = argparse.Namespace(binaries=binaries, first_port=FIRST_PORT, seconds=size.seconds)
    options.accounts, options.events, options.clients, options.partitions = 3 * size.users, 4, 64, [1, 8]
    whole, split = (faultless(figures).rate for figures in limits.load_home(options)[1])
    return {"gifts a second, whole": whole, "gifts a second, split": split, "split ÷ whole": split / whole}
