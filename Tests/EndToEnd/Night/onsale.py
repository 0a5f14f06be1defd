"""Tickets go on sale, on the site of appeal.py: more guests than seats open one event's page within seconds.

Each guest comes from an address of their own at a random moment, and takes one to three seconds to choose a seat. Those
who get a hold pay by card. The wait for the page includes the TLS handshake, and ends before its assets are loaded.
"""

import asyncio
import collections
import ipaddress
import random
import time

from .appeal import SETTLE_SECONDS, TIMEOUT_SECONDS, allow_all_files, percentile_ms
from .guest import Guest
from .site import Site

PRICE = 2_500
# Linux routes all of 127.0.0.0/8 to loopback.
FIRST_ADDRESS = ipaddress.ip_address("127.1.0.1")
CHOOSING_SECONDS = (1, 3)


class Buyer(Guest):
    def __init__(self, number, event_url, gateway_url, tls):
        super().__init__(number, event_url, gateway_url, tls)
        self.address = str(FIRST_ADDRESS + number)
        self.choosing_seconds = random.Random(number).uniform(*CHOOSING_SECONDS)
        self.was_turned_away = False

    async def buy(self, due, typing_seconds, timeout_seconds):
        await self.visit(due, timeout_seconds, lambda: self.buy_on_pages(typing_seconds))

    async def buy_on_pages(self, typing_seconds):
        began = time.monotonic()
        await self.load(self.cause_url)
        self.seconds["event's page"] = time.monotonic() - began
        await self.load_assets()
        if b"Sold out" not in self.page.body:
            await asyncio.sleep(self.choosing_seconds)
            form = self.form(places1="1", name=self.name, email=self.email)
            await self.step("hold or refusal", self.cause_url + "?send", form, self.is_decided)
        self.was_turned_away = not self.has_hold()
        if self.has_hold():
            await self.pay(self.url + "?send", self.form(source="card"), typing_seconds, thanks=b"You have one ticket")

    def has_hold(self):
        return b"is held for you" in self.page.body

    def is_decided(self):
        return self.has_hold() or b"not enough tickets left" in self.page.body


class OnSale:
    """After `run`, `figures` has the measurements, and `violations` says which guarantees were broken."""

    def __init__(self, host, plan):
        self.plan, self.site = plan, Site(host, plan)
        self.event, self.guests, self.figures, self.violations = None, [], {}, []
        self.calls = collections.Counter()

    def run(self):
        allow_all_files()
        asyncio.run(self.sell())
        return self

    async def sell(self):
        site = self.site
        server = await site.gateway.listen()
        try:
            await asyncio.to_thread(site.start)
            await asyncio.to_thread(self.create_event)
            url = site.cause_url.replace(f"/causes/{site.cause}", f"/events/{self.event}")
            self.guests = [Buyer(number, url, site.sandbox.url, site.tls) for number in range(self.plan.guests)]
            if self.plan.rivals is not None:
                site.starve(self.plan.rivals)
            await self.measure()
            site.end_rivals()
            self.violations = await asyncio.to_thread(lambda: list(self.check()))
        finally:
            server.close()

    def create_event(self):
        owner = self.site.owner
        starts = time.strftime("%Y-%m-%dT19:00:00Z", time.gmtime(time.time() + 30 * 86_400))
        event = {"name": "A concert", "currency": "USD", "organizationId": self.site.charity, "startsAt": starts}
        self.event = owner.must("POST", "/v1/events", event, key="concert")["id"]
        seat = {"name": "Seat", "price": PRICE, "quantity": self.plan.seats}
        owner.must("POST", f"/v1/events/{self.event}/ticket-types", seat, key="seat")

    async def measure(self):
        plan, generator = self.plan, random.Random(1)
        await asyncio.sleep(SETTLE_SECONDS)
        before = await asyncio.to_thread(self.site.counts)
        began = time.monotonic()
        async with asyncio.TaskGroup() as group:
            for guest in self.guests:
                due = began + plan.seconds * generator.random()
                group.create_task(guest.buy(due, plan.typing_seconds * generator.uniform(0.32, 1), TIMEOUT_SECONDS))
            await asyncio.sleep(plan.seconds)
            after = await asyncio.to_thread(self.site.counts)
        for step in ("event's page", "hold or refusal", "card page", "thanks"):
            for percent in (50, 99):
                self.figures[f"p{percent} ms to the {step}"] = percentile_ms(self.waits(step), percent / 100)
        processor_seconds = sum(after[node]["processor"] - before[node]["processor"] for node in after)
        self.figures |= {
            "guests with a ticket": len(self.waits("thanks")),
            "guests turned away": sum(guest.was_turned_away for guest in self.guests),
            "error pages": sum(len(guest.errors) for guest in self.guests),
            "nodes while guests arrive, % of a core": 100 * processor_seconds / plan.seconds,
            "load generator's lag, p99 ms": percentile_ms(self.waits("lag"), 0.99),
        }

    def waits(self, step):
        return [guest.seconds[step] for guest in self.guests if step in guest.seconds]

    def check(self):
        if failures := [guest.failure for guest in self.guests if guest.failure]:
            yield f"{len(failures)} guests got neither a ticket nor a refusal, first {failures[0]}"
        cluster, expected = self.site.cluster, min(self.plan.seats, self.plan.guests)
        places = cluster.operator.must("GET", f"/v1/events/{self.event}/availability")["capacity"]
        counts = {
            "guests have a ticket": len(self.waits("thanks")),
            "seats are sold": places["sold"],
            "cards were charged": self.site.charges().total(),
        }
        for text, count in counts.items():
            if count != expected:
                yield f"{count} {text}, instead of {expected}"
        if (verification := cluster.galactl("verify", code=None)).code:
            yield f"galactl verify failed: {verification.output}"
