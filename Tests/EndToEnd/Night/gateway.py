"""Gives the sandbox's gateway the latency and the rate limits of a real one, and counts the nodes' calls."""

import asyncio
import collections
import contextlib
import json
import re
import time

from harness import reserve_port

from . import wire

REFUSAL = {"error": {"type": "invalid_request_error", "code": "rate_limit", "message": "Too many requests."}}


class TokenBucket:
    """Holds the calls of one second."""

    def __init__(self, rate):
        self.rate, self.tokens, self.filled = rate, rate, time.monotonic()

    def is_empty(self):
        now = time.monotonic()
        self.tokens, self.filled = min(self.rate, self.tokens + (now - self.filled) * self.rate), now
        return self.tokens < 1


class Gateway:
    """A proxy between the nodes and the sandbox. Half of the latency precedes a call's effect, and half follows it."""

    def __init__(self, sandbox, latency_seconds, rate, endpoint_rate):
        self.sandbox, self.latency_seconds = sandbox, latency_seconds
        self.port = reserve_port()
        self.url = f"http://127.0.0.1:{self.port}"
        self.account = TokenBucket(rate)
        self.endpoints = collections.defaultdict(lambda: TokenBucket(endpoint_rate))
        # Both by endpoint. The calls include the refused ones.
        self.calls, self.refused = collections.Counter(), collections.Counter()
        # The event loop holds its tasks only weakly.
        self.relays = set()

    async def listen(self):
        return await asyncio.start_server(self.relay, "127.0.0.1", self.port, backlog=1024)

    async def relay(self, reader, writer):
        self.relays.add(task := asyncio.current_task())
        task.add_done_callback(self.relays.discard)
        with contextlib.closing(writer), contextlib.suppress(OSError, EOFError, asyncio.CancelledError):
            while True:
                request = await wire.read(reader)
                await asyncio.sleep(self.latency_seconds / 2)
                response = self.refusal(request) or await self.forward(request)
                await asyncio.sleep(self.latency_seconds / 2)
                writer.write(response.encoded())

    def refusal(self, request):
        """Counts a call, and returns a 429 if it exceeds a limit."""
        method, target, _ = request.head.split(" ", 2)
        endpoint = method + " " + re.sub(r"/[a-z]+_\w*\d\w*", "/ID", target.partition("?")[0])
        self.calls[endpoint] += 1
        buckets = {"global-rate": self.account, "endpoint-rate": self.endpoints[endpoint]}
        for reason, bucket in buckets.items():
            if bucket.is_empty():
                self.refused[endpoint] += 1
                headers = {"Content-Type": "application/json", "Stripe-Rate-Limited-Reason": reason}
                return wire.message("HTTP/1.1 429 Too Many Requests", headers, json.dumps(REFUSAL).encode())
        for bucket in buckets.values():
            bucket.tokens -= 1
        return None

    async def forward(self, request):
        reader, writer = await asyncio.open_connection("127.0.0.1", self.sandbox.port)
        with contextlib.closing(writer):
            writer.write(request.encoded())
            return await wire.read(reader)
