"""The night of a gala, for the trial and for Benchmarks/HTTP/night.py.

    guests ──TLS──▶ nginx ──▶ nodes ──▶ latency and rate limits ──▶ sandbox ──callbacks──▶ nginx
                                └─────▶ mail sink

Every guest has the live totals open throughout. At a random moment of the appeal, they load the form with its assets,
send it, type a card on the gateway's page, and return a second after the callbacks for the thanks. Costs count from the
appeal's start until the last receipt.
"""

import asyncio
import collections
import dataclasses
import math
import random
import resource
import time

from harness import Failed

from .flood import Flood
from .guest import Guest
from .site import Site

# A killed node's jobs wait until their claims have expired.
TIMEOUT_SECONDS = 400
# For the last jobs, and for the metrics to show them.
SETTLE_SECONDS = 3
READ_TRIPS = "gala_transactions_read_trips_total"


@dataclasses.dataclass(frozen=True)
class Plan:
    guests: int = 1_000
    seconds: float = 60
    # Typing a card takes between 32 % of this and all of it.
    typing_seconds: float = 38
    nodes: int = 3
    kills: bool = False
    latency_seconds: float = 0.3
    # Stripe's limits in live mode, in calls a second.
    gateway_rate: int = 100
    endpoint_rate: int = 25
    # To each node, of an application that floods its namespace throughout the measurement.
    flood_connections: int = 0
    # Confines the nodes to one core, which they share with so many busy processes.
    rivals: int | None = None
    # Drains all nodes but the first, which then leads every partition.
    has_one_leader: bool = False
    # For the sale of tickets that takes the appeal's place. See onsale.py.
    seats: int | None = None


async def until(condition, seconds):
    """Returns whether the condition came true in time."""
    end = time.monotonic() + seconds
    while not condition() and time.monotonic() < end:
        await asyncio.sleep(0.25)
    return condition()


def allow_all_files():
    _, most_files = resource.getrlimit(resource.RLIMIT_NOFILE)
    resource.setrlimit(resource.RLIMIT_NOFILE, (most_files, most_files))


def percentile_ms(seconds, share):
    return sorted(seconds)[math.ceil(share * len(seconds)) - 1] * 1_000 if seconds else math.nan


class Appeal:
    """After `run`, `figures` has the measurements, and `violations` says which guarantees were broken."""

    def __init__(self, host, plan):
        self.plan, self.site = plan, Site(host, plan)
        self.guests, self.figures, self.violations = [], {}, []
        self.calls = collections.Counter()

    def run(self):
        allow_all_files()
        asyncio.run(self.open_hall())
        return self

    async def open_hall(self):
        site, feeds = self.site, []
        server = await site.gateway.listen()
        try:
            await asyncio.to_thread(site.start)
            self.guests = [Guest(n, site.cause_url, site.sandbox.url, site.tls) for n in range(self.plan.guests)]
            for guest in self.guests:
                feeds.append(asyncio.create_task(guest.watch()))
                await asyncio.sleep(0.004)
            if not await until(lambda: all(guest.shown_count == 0 for guest in self.guests), 60):
                raise Failed("not every guest could open the live totals")
            flood = self.plan.flood_connections and Flood(site.cluster, self.plan.flood_connections)
            if self.plan.rivals is not None:
                site.starve(self.plan.rivals)
            await self.measure()
            site.end_rivals()
            if flood:
                self.figures |= await asyncio.to_thread(flood.stop)
            self.violations = await asyncio.to_thread(lambda: list(self.check()))
        finally:
            server.close()
            for feed in feeds:
                feed.cancel()

    async def measure(self):
        plan, gateway, generator = self.plan, self.site.gateway, random.Random(1)
        await asyncio.sleep(SETTLE_SECONDS)
        before = await asyncio.to_thread(self.site.counts)
        gateway.calls.clear()
        gateway.refused.clear()
        began, own_seconds = time.monotonic(), time.process_time()
        async with asyncio.TaskGroup() as group:
            for guest in self.guests:
                due = began + plan.seconds * generator.random()
                typing = plan.typing_seconds * generator.uniform(0.32, 1)
                group.create_task(guest.give(due, typing, TIMEOUT_SECONDS))
            if plan.kills:
                group.create_task(self.kill_halfway())
        paid = {guest.email for guest in self.guests if guest.paid_at}
        await until(lambda: paid <= self.mailed().keys(), TIMEOUT_SECONDS)
        await until(lambda: all(guest.shown_count == len(paid) for guest in self.guests), 30)
        await asyncio.sleep(SETTLE_SECONDS)
        after = await asyncio.to_thread(self.site.counts)
        seconds, self.calls = time.monotonic() - began, gateway.calls.copy()
        self.figures = self.costs(before, after) | self.experience()
        self.figures["seconds in all"] = seconds
        self.figures["load generator, % of a core"] = 100 * (time.process_time() - own_seconds) / seconds

    async def kill_halfway(self):
        """The mail server takes mails without replying just before, so that the node dies with some in doubt."""
        await asyncio.sleep(self.plan.seconds / 2 - 2)
        self.site.mail.withhold_replies(True)
        await asyncio.sleep(min(2, self.plan.seconds / 2))
        await asyncio.to_thread(self.site.kill_oracle)
        await asyncio.sleep(0.2)
        self.site.mail.withhold_replies(False)

    def mailed(self):
        """Returns when each address first got a receipt that its sender knows to be delivered."""
        return {mail.recipient: mail.received for mail in reversed(self.site.mail.receipts()) if mail.is_acknowledged}

    def costs(self, before, after):
        def added(name):
            return [after[node][name] - before[node][name] for node in after]

        totals = {
            "gateway calls": self.calls.total(),
            "refused gateway calls": self.site.gateway.refused.total(),
            # Every node has a replica of every partition.
            "log entries": max(added("gala_log_entries_total")),
            "rows written": max(added("gala_engine_rows_written_total")),
            "transactions": sum(added("gala_transactions_attempts_total")),
            "transactions in one round": sum(added("gala_transactions_one_round_total")),
            "timestamps": sum(added("gala_transactions_timestamps_total")),
            "peer messages": sum(added("gala_messages_sent_total")),
            "processor ms": sum(added("processor")) * 1_000,
            "browser requests": sum(guest.requests for guest in self.guests),
            "KB of feeds": sum(guest.feed_bytes for guest in self.guests) / 1_000,
        }
        # Earlier releases lack this metric.
        if all(READ_TRIPS in metrics for metrics in after.values()):
            totals["read trips"] = sum(added(READ_TRIPS))
        return {f"{name} per gift": total / len(self.guests) for name, total in totals.items()}

    def experience(self):
        waits, mailed = collections.defaultdict(list), self.mailed()
        for guest in self.guests:
            for step, seconds in guest.seconds.items():
                waits[step].append(seconds)
            if guest.email in mailed:
                waits["receipt"].append(mailed[guest.email] - guest.paid_at)
        figures = {
            f"p{percent} ms to the {step}": percentile_ms(waits[step], percent / 100)
            for step in ("form", "card page", "thanks", "receipt")
            for percent in (50, 99)
        }
        return figures | {
            "guests thanked": len(waits["thanks"]),
            "error pages": sum(len(guest.errors) for guest in self.guests),
            "duplicate receipts": len(self.site.mail.receipts()) - len(mailed),
            # A connection begins with the current state.
            "most updates of one feed": max(guest.updates - guest.feed_connections for guest in self.guests),
            "load generator's lag, p99 ms": percentile_ms(waits["lag"], 0.99),
        }

    def check(self):
        charges, mailed, message_ids = self.site.charges(), self.mailed(), collections.defaultdict(list)
        for mail in self.site.mail.receipts():
            message_ids[mail.recipient].append(mail.message_id)
        owners = collections.Counter(id for ids in message_ids.values() for id in set(ids) if id)
        guarantees = {
            "were not thanked": lambda guest: "thanks" in guest.seconds,
            "were not charged exactly once": lambda guest: charges[guest.amount] == 1,
            "got no PDF": lambda guest: guest.email in mailed,
            "got two receipts without a kill": lambda guest: self.plan.kills or len(message_ids[guest.email]) <= 1,
            "got receipts with different Message-IDs": lambda guest: len(set(message_ids[guest.email])) <= 1,
            "got no Message-ID of their own": lambda guest: all(owners[id] == 1 for id in message_ids[guest.email]),
            "do not see the last total": lambda guest: guest.shown_count == charges.total(),
        }
        for text, holds in guarantees.items():
            if affected := [guest for guest in self.guests if not holds(guest)]:
                yield f"{len(affected)} guests {text}, first {affected[0].failure or affected[0].name}"
        cluster = self.site.cluster
        totals = cluster.operator.must("GET", f"/v1/events/{self.site.cause}/totals")
        expected = len(self.guests), sum(guest.amount for guest in self.guests)
        if not expected == (charges.total(), sum(charges.elements())) == (totals["count"], totals["raised"]["amount"]):
            yield f"count and sum should be {expected}; the gateway has {charges.total()} charges, the cause {totals}"
        if (numbers := sorted(self.site.receipt_numbers())) != list(range(1, len(self.guests) + 1)):
            yield f"the {len(numbers)} receipts are not numbered from 1 to {len(self.guests)}"
        if (verification := cluster.galactl("verify", code=None)).code:
            yield f"galactl verify failed: {verification.output}"
