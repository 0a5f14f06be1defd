"""What the recipes of docs/applications/recipes.md share: requests that fail over, a mirror of keys, and a lease."""

import argparse
import base64
import contextlib
import http.client
import json
import math
import os
import signal
import sys
import time
import urllib.parse
import uuid
from collections.abc import Callable, Iterator
from typing import Any, Self

# A node that takes longer to respond is given up for the next one.
TIMEOUT_SECONDS = 3


class Refused(Exception):
    """The request had no effect."""

    def __init__(self, problem: dict[str, Any]) -> None:
        super().__init__(json.dumps(problem))
        self.code: str = problem["code"]


def encoded(text: str) -> str:
    return base64.b64encode(text.encode()).decode()


def decoded(value: str) -> str:
    return base64.b64decode(value).decode(errors="replace")


class Namespace:
    """For keys and values that are text."""

    def __init__(self, endpoints: list[str], name: str, token: str) -> None:
        self.endpoints = [urllib.parse.urlsplit(endpoint) for endpoint in endpoints]
        self.root = f"/v1/namespaces/{name}"
        self.headers = {"Authorization": f"Bearer {token}", "Content-Type": "application/json"}

    def request(
        self, method: str, path: str, body: object = None, *, wait: int = 0, until: float = math.inf, **query: object
    ) -> Any:
        """Tries one node after another until the outcome is known, so the request must be safe to repeat.

        `wait` is how long the request asks a node to wait. TimeoutError is raised at the monotonic time `until`.
        """
        target = self.root + urllib.parse.quote(path) + (f"?{urllib.parse.urlencode(query)}" if query else "")
        while (left := until - time.monotonic()) > 0:
            node = self.endpoints[0]
            connect = http.client.HTTPSConnection if node.scheme == "https" else http.client.HTTPConnection
            try:
                with contextlib.closing(connect(node.netloc, timeout=min(left, wait + TIMEOUT_SECONDS))) as connection:
                    connection.request(method, target, None if body is None else json.dumps(body), self.headers)
                    response = connection.getresponse()
                    content = response.read()
                if response.status < 300:
                    return json.loads(content or "null")
                # A proxy's error says nothing about the outcome.
                if response.status < 500 and response.status != 429 and b'"urn:gala:problem:' in content:
                    raise Refused(json.loads(content))
                failure = f"{response.status} {content.decode(errors='replace')}"
            except (OSError, http.client.HTTPException) as error:
                failure = repr(error)
            print(f"retrying, after {node.netloc} failed with {failure}", file=sys.stderr)
            self.endpoints.append(self.endpoints.pop(0))
            time.sleep(0.25)
        raise TimeoutError(f"{method} {path} has no known outcome")

    def transact(self, until: float = math.inf, **members: object) -> Any:
        """The id makes the transaction take effect once, however often it is sent."""
        # An outcome takes space for 48 hours by default, but only has to outlast the retries.
        seconds = 600 if until < time.monotonic() + 300 else 48 * 3600
        body = {"id": uuid.uuid4().hex, **members}
        return self.request("POST", "/transactions", body, until=until, idSeconds=seconds)

    def mirror(self, prefix: str) -> Iterator[dict[str, str]]:
        """Yields the keys below a prefix, without it: as they are now, and after each transaction that changes them."""
        while True:
            try:
                page = self.request("GET", "/kv", prefix=prefix)
                items, cursor = page["items"], page["watchCursor"]
                while page["nextCursor"]:
                    page = self.request("GET", "/kv", prefix=prefix, cursor=page["nextCursor"])
                    items += page["items"]
                state = {item["key"].removeprefix(prefix): decoded(item["value"]) for item in items}
                yield dict(state)
                while True:
                    page = self.request("GET", "/watch", wait=10, prefix=prefix, cursor=cursor, waitSeconds=10)
                    for commit in page["items"]:
                        for event in commit["events"]:
                            if event["type"] == "put":
                                state[event["key"].removeprefix(prefix)] = decoded(event["value"])
                            else:
                                state.pop(event["key"].removeprefix(prefix), None)
                        yield dict(state)
                    cursor = page["nextCursor"]
            except Refused as refusal:
                # The history is gone, or the cluster was restored: start again from a new snapshot.
                if refusal.code not in ("cursor-expired", "snapshot-too-old"):
                    raise


class Lease:
    """Leaving its `with` block revokes it. Its loss ends the block without an error."""

    def __init__(self, namespace: Namespace, ttl_seconds: int) -> None:
        self.namespace, self.ttl_seconds = namespace, ttl_seconds
        # The TTL counts from before a request is sent, because its response may be delayed.
        sent = time.monotonic()
        # A grant whose response is lost leaves a lease without keys, which ends by itself.
        self.id: str = namespace.request("POST", "/leases", {"ttlSeconds": ttl_seconds})["id"]
        self.valid_until = sent + ttl_seconds

    def renew(self) -> None:
        sent = time.monotonic()
        self.namespace.request("POST", f"/leases/{self.id}/renewals", until=self.valid_until)
        self.valid_until = sent + self.ttl_seconds

    def __enter__(self) -> Self:
        return self

    def __exit__(self, _type: object, error: BaseException | None, _traceback: object) -> bool:
        with contextlib.suppress(Refused, TimeoutError):
            self.namespace.request("DELETE", f"/leases/{self.id}", until=time.monotonic() + TIMEOUT_SECONDS)
        is_refused = isinstance(error, Refused) and error.code in ("lease-not-found", "stale-token")
        return is_refused or isinstance(error, TimeoutError)


def run(parser: argparse.ArgumentParser, main: Callable[[Namespace, argparse.Namespace], None]) -> None:
    """SIGTERM unwinds the program as Ctrl-C does, so that its leases are revoked."""
    parser.add_argument("--endpoint", required=True, help="the nodes' URLs, separated by commas")
    parser.add_argument("--namespace", required=True, help="its API key is in GALA_TOKEN")
    options = parser.parse_args()
    endpoints, token = options.endpoint.split(","), os.environ.get("GALA_TOKEN", "")
    if not all(endpoint.startswith(("http://", "https://")) for endpoint in endpoints):
        parser.error("each URL of --endpoint must begin with http:// or https://")
    if not token:
        parser.error("set GALA_TOKEN to the secret of an API key")
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    try:
        main(Namespace(endpoints, options.namespace, token), options)
    except Refused as refusal:
        sys.exit(str(refusal))
    except KeyboardInterrupt:
        pass
