"""An open-loop client for thousands of connections, on one thread.

Each visitor has a schedule, and a connection with one request in flight. Latency counts from the scheduled time, so it
includes connecting, retries, and the wait for the visitor's previous request. Unlike `clients.Loop`, which looks at
every connection in every turn, the loop keeps a heap of timers.
"""

import dataclasses
import errno
import heapq
import itertools
import math
import select
import socket
import time
from collections.abc import Callable, Iterator
from typing import Any

import clients

# This module has no type annotations.
untyped_clients: Any = clients

ATTEMPT_SECONDS = 10
REQUEST_SECONDS = 30
RETRY_SECONDS = 0.05
TRANSIENT_STATUSES = (429, 503, 504)


@dataclasses.dataclass(slots=True)
class Request:
    kind: str
    due: float
    data: bytes
    # The port to send it to. Without one, the visitor stays where it is.
    port: int | None = None
    # Called with the body of a successful response.
    on_success: Callable[[bytes], None] | None = None
    seconds: float = math.inf
    # How late the client itself was in sending it.
    lag_seconds: float = 0
    retries: list[str] = dataclasses.field(default_factory=list)
    failure: str = ""


class Visitor:
    """Sends its requests in order. If a connection breaks or a node is unavailable, it retries at another node."""

    def __init__(self, loop: "Loop", requests: Iterator[Request], port: int) -> None:
        self.loop, self.requests, self.port = loop, requests, port
        self.socket: socket.socket | None = None
        self.is_connecting = False
        # The response to the attempt in flight, if there is one.
        self.answer: Any = None
        self.attempted = self.idle_since = 0.0
        loop.visitors.append(self)
        self.schedule()

    def schedule(self) -> None:
        if request := next(self.requests, None):
            self.request = request
            self.loop.at(request.due, self.begin)
        else:
            self.close()
            self.loop.visitors.remove(self)

    def begin(self) -> None:
        self.request.lag_seconds = time.monotonic() - max(self.request.due, self.idle_since)
        if self.request.port not in (None, self.port):
            self.close()
        self.port = self.request.port or self.port
        self.attempt()

    def attempt(self) -> None:
        self.answer, self.attempted = untyped_clients.Answer(), time.monotonic()
        if self.socket:
            return self.send(self.socket)
        self.socket = socket.socket(type=socket.SOCK_STREAM | socket.SOCK_NONBLOCK)
        self.is_connecting = True
        code = self.socket.connect_ex(("127.0.0.1", self.port))
        self.loop.watched[self.socket.fileno()] = self
        self.loop.epoll.register(self.socket, select.EPOLLOUT)
        if code not in (0, errno.EINPROGRESS):
            self.retry("connection", 0)

    def send(self, connection: socket.socket) -> None:
        try:
            # A request is far smaller than the socket's buffer, which is empty.
            connection.sendall(self.request.data)
        except OSError:
            self.retry("connection", 0)

    def ready(self) -> None:
        assert self.socket
        if self.is_connecting:
            self.is_connecting = False
            self.loop.epoll.modify(self.socket, select.EPOLLIN)
            return self.send(self.socket)
        try:
            data = self.socket.recv(65_536)
        except BlockingIOError:
            return
        except OSError:
            data = b""
        if self.answer is None:
            self.leave()
        elif not data:
            self.retry("connection", 0)
        elif self.answer.feed(data):
            self.answered(self.answer)

    def answered(self, answer: Any) -> None:
        if answer.status < 300:
            if self.request.on_success:
                self.request.on_success(answer.body)
            self.finish()
        elif answer.status in TRANSIENT_STATUSES or b"request-in-flight" in answer.body:
            self.retry(str(answer.status), RETRY_SECONDS)
        else:
            self.finish(failure=f"{answer.status} {answer.body[:200]!r}")

    def retry(self, reason: str, pause_seconds: float) -> None:
        self.leave()
        self.answer = None
        now = time.monotonic()
        if now - self.request.due > REQUEST_SECONDS:
            return self.finish(failure=f"no success within {REQUEST_SECONDS} s: {reason}")
        self.request.retries.append(reason)
        # Only the first retry may be immediate, so that the client does not spin while no node accepts connections.
        self.loop.at(now + (pause_seconds if len(self.request.retries) == 1 else RETRY_SECONDS), self.attempt)

    def finish(self, failure: str = "") -> None:
        self.answer, self.idle_since = None, time.monotonic()
        self.request.seconds, self.request.failure = self.idle_since - self.request.due, failure
        self.request.data = b""
        self.loop.finished.append(self.request)
        self.schedule()

    def leave(self) -> None:
        self.close()
        self.port = self.loop.other_port(self.port)

    def close(self) -> None:
        if self.socket:
            del self.loop.watched[self.socket.fileno()]
            self.socket.close()
            self.socket = None


class Loop:
    def __init__(self, ports: list[int]) -> None:
        self.epoll = select.epoll()
        self.watched: dict[int, Visitor] = {}
        self.visitors: list[Visitor] = []
        self.finished: list[Request] = []
        self.ports = itertools.cycle(ports)
        self.timers: list[tuple[float, int, Callable[[], None]]] = []
        self.numbers = itertools.count()

    def at(self, due: float, action: Callable[[], None]) -> None:
        heapq.heappush(self.timers, (due, next(self.numbers), action))

    def other_port(self, port: int) -> int:
        """Takes the nodes in turn, so that the visitors of a lost node spread over all others."""
        return next(other for other in self.ports if other != port)

    def expire(self) -> None:
        now = time.monotonic()
        for visitor in [each for each in self.visitors if each.answer and now - each.attempted > ATTEMPT_SECONDS]:
            visitor.retry("timeout", 0)
        self.at(now + 0.5, self.expire)

    def run(self) -> None:
        """Returns when no visitor has a request left."""
        self.expire()
        while self.visitors:
            # Few timers at a time, so that a burst of requests does not delay the reading of the first responses.
            for _ in range(32):
                if self.timers[0][0] > time.monotonic():
                    break
                heapq.heappop(self.timers)[2]()
            for number, _ in self.epoll.poll(max(0, self.timers[0][0] - time.monotonic())):
                if visitor := self.watched.get(number):
                    visitor.ready()
        self.epoll.close()
