"""A guest's phone. It follows redirects and `Refresh` headers, and loads each style, script and picture once."""

import asyncio
import asyncio.sslproto
import contextlib
import html
import re
import time
import urllib.parse

from harness import Failed

from . import wire

# The hall's one address. Linux routes all of 127.0.0.0/8 to loopback.
HALL = "127.0.0.2"
ERROR_STATUSES = (429, 502, 503, 504)
# How long a guest waits after an error page, and a browser after the end of a feed.
RELOAD_SECONDS = 3
# From the payment, and so from the gateway's callbacks, until the browser is back at the site.
RETURN_SECONDS = 1
ASSET = re.compile(rb'<(?:script|img|link rel="(?:stylesheet|icon|preload)")[^>]*? (?:src|href)="(/[^"]+)"')
COUNT = re.compile(rb'event: count\ndata: "([\d,]+) gift')

# The default of 256 KiB for each TLS connection would take half a gigabyte.
asyncio.sslproto.SSLProtocol.max_size = 16 << 10


class Guest:
    def __init__(self, number, cause_url, gateway_url, tls):
        self.cause_url, self.gateway_url, self.tls = cause_url, gateway_url, tls
        self.address = HALL
        self.name, self.email = f"Guest {number}", f"guest{number}@example.test"
        # No two guests give the same amount, so it identifies their charge.
        self.amount = 1_000 + number
        self.cookies, self.connections = {}, {}
        self.url = self.page = None
        self.assets = set()
        # The error pages that they have seen, and why they gave up.
        self.errors, self.failure = [], None
        # How long they waited for each step.
        self.seconds = {}
        self.paid_at = self.shown_count = None
        self.requests = self.updates = self.feed_bytes = self.feed_connections = 0

    async def give(self, due, typing_seconds, timeout_seconds):
        await self.visit(due, timeout_seconds, lambda: self.give_on_pages(typing_seconds))

    async def visit(self, due, timeout_seconds, browse):
        await asyncio.sleep(due - time.monotonic())
        self.seconds["lag"] = time.monotonic() - due
        try:
            async with asyncio.timeout(timeout_seconds):
                await browse()
        except (Failed, TimeoutError) as error:
            text = re.sub(r"(?s).*<main[^>]*>|<[^>]*>", " ", self.page.body.decode()) if self.page else ""
            self.failure = f"{self.name} at {self.url}: {error!r}: {' '.join(text.split())[:300]}"
        finally:
            for origin in list(self.connections):
                self.disconnect(origin)

    async def give_on_pages(self, typing_seconds):
        await self.step("form", self.cause_url, None, lambda: b'name="own"' in self.page.body)
        form = self.form(own=f"{self.amount / 100:.2f}", interval="once", name=self.name, email=self.email)
        await self.pay(self.cause_url + "?send", form, typing_seconds, thanks=b"has arrived")

    async def pay(self, url, form, typing_seconds, thanks):
        await self.step("card page", url, form, self.is_at_gateway)
        await asyncio.sleep(typing_seconds)
        self.paid_at = time.monotonic()
        await self.step("payment", self.url, {"number": "4242 4242 4242 4242"}, self.is_sent_back)
        await asyncio.sleep(RETURN_SECONDS)
        await self.step("thanks", self.page.header("location"), None, lambda: thanks in self.page.body)

    def is_at_gateway(self):
        return self.page.status == 200 and self.url.startswith(self.gateway_url)

    def is_sent_back(self):
        return self.page.header("location").startswith("https:")

    def form(self, **typed):
        hidden = re.findall(r'<input type="hidden" name="([^"]+)" value="([^"]*)"', self.page.body.decode())
        return {name: html.unescape(value) for name, value in hidden} | typed

    async def step(self, name, url, form, is_done):
        began = time.monotonic()
        await self.load(url, form)
        while not (self.page.status in (200, 302, 303, 409) and is_done()):
            location, refresh = self.page.header("location"), self.page.header("refresh")
            if not (location or refresh):
                raise Failed(f"a page with status {self.page.status} does not lead to the {name}")
            delay, _, target = refresh.partition("; url=")
            await asyncio.sleep(int(delay or 0))
            await self.load(urllib.parse.urljoin(self.url, location or target))
        if not self.url.startswith(self.gateway_url):
            await self.load_assets()
        self.seconds[name] = time.monotonic() - began

    async def load_assets(self):
        url, page = self.url, self.page
        for path in sorted({html.unescape(path.decode()) for path in ASSET.findall(page.body)} - self.assets):
            await self.load(urllib.parse.urljoin(url, path))
            if self.page.status != 200:
                raise Failed(f"{path} has status {self.page.status}")
            self.assets.add(path)
        self.url, self.page = url, page

    async def load(self, url, form=None):
        """After an error, the guest reloads, which sends a form again."""
        self.url, parts = url, urllib.parse.urlsplit(url)
        while True:
            self.requests += 1
            try:
                self.page = await self.exchange(parts, form)
                if self.page.status not in ERROR_STATUSES:
                    return
                self.errors.append(str(self.page.status))
            except (OSError, EOFError) as error:
                self.errors.append(type(error).__name__)
            self.disconnect(parts.netloc)
            await asyncio.sleep(RELOAD_SECONDS)

    async def exchange(self, url, form):
        if url.netloc not in self.connections:
            self.connections[url.netloc] = await self.connect(url)
        reader, writer = self.connections[url.netloc]
        headers = {"Host": url.netloc, "Accept": "text/html", "Cookie": "; ".join(self.cookies.values())}
        if url.path.startswith("/assets/"):
            headers["Accept-Encoding"] = "gzip"
        if form:
            headers |= {"Origin": f"{url.scheme}://{url.netloc}", "Content-Type": "application/x-www-form-urlencoded"}
        start_line = f"{'POST' if form else 'GET'} {url.path}{url.query and '?'}{url.query} HTTP/1.1"
        writer.write(wire.message(start_line, headers, urllib.parse.urlencode(form or {}).encode()).encoded())
        response = await wire.read(reader)
        for cookie in response.headers("set-cookie"):
            self.cookies[cookie.partition("=")[0]] = cookie.partition(";")[0]
        if response.header("connection") == "close":
            self.disconnect(url.netloc)
        return response

    async def connect(self, url):
        if url.netloc not in (urllib.parse.urlsplit(known).netloc for known in (self.cause_url, self.gateway_url)):
            raise Failed(f"{url.netloc} is neither the site nor the gateway")
        tls = self.tls if url.scheme == "https" else None
        return await asyncio.open_connection(url.hostname, url.port, ssl=tls, local_addr=(self.address, 0))

    def disconnect(self, origin):
        if origin in self.connections:
            self.connections.pop(origin)[1].transport.abort()

    async def watch(self):
        """Keeps the live totals open until it is cancelled."""
        url = urllib.parse.urlsplit(self.cause_url)
        request = wire.message(f"GET {url.path}/live HTTP/1.1", {"Host": url.netloc, "Accept": "text/event-stream"})
        while True:
            with contextlib.suppress(OSError, EOFError):
                reader, writer = await self.connect(url)
                try:
                    writer.write(request.encoded())
                    if (await wire.read_head(reader)).status == 200:
                        self.feed_connections += 1
                        await self.read_feed(reader)
                finally:
                    writer.transport.abort()
            await asyncio.sleep(RELOAD_SECONDS)

    async def read_feed(self, reader):
        rest = b""
        while chunk := await wire.read_chunk(reader):
            self.feed_bytes += len(chunk)
            events, _, rest = (rest + chunk).rpartition(b"\n\n")
            for count in COUNT.findall(events):
                self.shown_count = int(count.replace(b",", b""))
                self.updates += 1
