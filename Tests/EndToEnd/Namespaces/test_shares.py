"""For each pool of a node, one namespace takes all that it can, and gets an error that names the limit.

Meanwhile another namespace's requests, and gifts, succeed on that node at their first attempt. Each node's memory is
capped at 2 GB.
"""

import contextlib
import http.client
import itertools
import json
import re
import resource
import socket
import time
import uuid

import pytest
from harness import gift, memory, say, wait_for

from .application import Application, encoded

MAX_NODE_BYTES = 2_000_000_000
STREAM = {"Accept": "text/event-stream"}


class Tenant(Application):
    """An application on one node, without retries."""

    node = 1

    def send(self, method, path, body=None):
        return self.client.send(method, f"/v1/namespaces/{self.name}{path}", body, node=self.node)

    def call(self, method, path, body=None):
        return self.send(method, path, body).expect().json

    def metric(self, name):
        text = self.cluster.operator.send("GET", "/metrics", node=self.node).expect().text
        return float(re.search(rf'^gala_namespace_{name}{{namespace="{self.name}"}} (\S+)', text, re.MULTILINE)[1])

    def begin(self, stack, path, headers=None):
        """Sends a GET on a new connection with small buffers, and leaves it open."""
        connection = http.client.HTTPConnection(self.cluster[self.node].address)
        connection.sock = stack.enter_context(socket.socket())
        connection.sock.settimeout(60)
        connection.sock.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 4096)
        connection.sock.setsockopt(socket.IPPROTO_TCP, socket.TCP_MAXSEG, 1400)
        connection.sock.connect((connection.host, connection.port))
        headers = {"Authorization": f"Bearer {self.secret}", "Accept-Encoding": "gzip"} | (headers or {})
        connection.request("GET", f"/v1/namespaces/{self.name}{path}", headers=headers)
        return connection

    def occupy(self, stack, count, path, headers=None):
        """Sends requests, 200 at a time, and reads only the heads. Returns how many were served, and the refusals."""
        served, refusals = 0, set()
        for start in range(0, count, 200):
            for connection in [self.begin(stack, path, headers) for _ in range(min(200, count - start))]:
                response = stack.enter_context(connection.getresponse())
                if response.status == 200:
                    served += 1
                else:
                    assert response.status == 503, response.read()
                    problem = json.load(response)
                    assert "detail" in problem, problem
                    refusals.add(problem["detail"])
                    connection.close()
        say(f"{served} of {count} requests were served; refusals: {refusals}")
        return served, " ".join(refusals)


@pytest.fixture(scope="session")
def settings(options):
    _, max_files = resource.getrlimit(resource.RLIMIT_NOFILE)
    resource.setrlimit(resource.RLIMIT_NOFILE, (max_files, max_files))
    return {"http": {"connections": options.connections}}


@pytest.fixture(scope="session", autouse=True)
def capped_nodes(cluster):
    for node in cluster:
        memory.cap(node, MAX_NODE_BYTES)
        node.restart()


@pytest.fixture(scope="session")
def give(client):
    user = client.sign_up("ada")
    cause = user.must("POST", "/v1/events", {"name": "A well", "currency": "USD"})["id"]
    body = gift(cause, 500, {"type": "card", "token": "tok_ok"})
    return lambda: user.call("POST", "/v1/donations", body, key=str(uuid.uuid4()), node=Tenant.node)


@pytest.fixture(scope="session")
def neighbour(cluster):
    return Tenant.create(cluster, "neighbour")


@pytest.fixture
def greedy(cluster, neighbour, give, request):
    app = Tenant.create(cluster, "-".join(re.findall("[a-z0-9]+", request.node.name)[1:]))
    app.call("PUT", "/kv/small", b"1")
    # The node throttles applications for five seconds after the site was last in use, which would hide the pools.
    time.sleep(6)
    yield app
    wait_for(lambda: not any(map(app.metric, ["waiters", "connections", "held_bytes"])), "the shares are returned", 45)
    for node in cluster:
        memory.expect_peak_below(node, MAX_NODE_BYTES)
        metrics = cluster.operator.send("GET", "/metrics", node=node.id).expect().text
        pause = re.search(r"^gala_loop_longest_pause_seconds (\S+)", metrics, re.MULTILINE)[1]
        say(f"its loop has paused for at most {float(pause):.2f} s")


@pytest.fixture
def stack(greedy):
    with contextlib.ExitStack() as connections:
        yield connections


def expect_service(app, give):
    value = "v" * 200_000
    cursor = app.call("GET", "/kv?prefix=none")["watchCursor"]
    app.call("PUT", "/kv/large", value.encode())
    assert app.send("GET", "/kv/large").expect().text == value
    assert app.call("GET", f"/watch?key=large&cursor={cursor}")["items"][0]["events"][0]["value"] == encoded(value)
    assert app.call("GET", "/kv?prefix=large")["items"][0]["value"] == encoded(value)
    app.call("POST", "/transactions", {"reads": ["large"], "writes": [{"key": "large", "value": encoded(value)}]})
    holder, waiter = (app.call("POST", "/leases", {"ttlSeconds": 60})["id"] for _ in range(2))
    app.call("POST", "/locks/job", {"lease": holder})
    app.send("POST", "/locks/job", {"lease": waiter, "waitSeconds": 1, "stayQueued": True}).expect(409)
    app.call("POST", f"/leases/{waiter}/renewals")
    app.call("DELETE", f"/leases/{holder}")
    app.call("POST", "/locks/job", {"lease": waiter})
    app.call("DELETE", f"/leases/{waiter}")
    for _ in range(3):
        give()


def test_waiters(greedy, neighbour, give, stack, options):
    limit = options.connections // 2
    served, refusal = greedy.occupy(stack, limit + 20, "/watch?key=idle", STREAM)
    assert served == limit and f"watches and waits for locks: at most {limit}" in refusal
    greedy.call("POST", "/locks/free", {"lease": greedy.lease(60)})
    expect_service(neighbour, give)


def test_connections(greedy, neighbour, give, stack, options):
    limit = options.connections * 3 // 5
    lease = greedy.must("POST", "/leases", {"ttlSeconds": 600}, nodes=[2])["id"]
    served, refusal = greedy.occupy(stack, options.connections, "/kv/small")
    assert served == limit and f"connections: at most {limit}" in refusal
    greedy.call("POST", f"/leases/{lease}/renewals")
    expect_service(neighbour, give)


@pytest.mark.parametrize("node", [1, 2])
def test_memory(monkeypatch, greedy, neighbour, give, stack, node):
    """At least one of the nodes has to fetch the values from another."""
    monkeypatch.setattr(Tenant, "node", node)
    for number in range(3):
        greedy.call("PUT", f"/kv/large/{number}", bytes(1 << 20))
    _, refusal = greedy.occupy(stack, 400, "/kv?prefix=large/")
    assert "memory for bodies, responses and events: at most 192 MiB" in refusal
    expect_service(neighbour, give)
    assert greedy.metric("held_bytes") > 180 << 20


def test_stalled_watchers(greedy, neighbour, give, stack, options):
    count, values, size = options.connections * 6 // 100, 25, 200_000
    assert greedy.occupy(stack, count, "/watch?key=large", STREAM) == (count, "")
    for _ in range(values):
        greedy.call("PUT", "/kv/large", bytes(size))
    expect_service(neighbour, give)
    assert greedy.metric("waiters") == count
    assert size <= greedy.metric("held_bytes") <= values * (size + 1000), "the watchers share one copy of each event"


def test_expiry(greedy, neighbour, give, options):
    ttl, leases, numbers = 5, [], itertools.count()

    def write(count, lifetime):
        for lease in leases:
            greedy.call("POST", f"/leases/{lease}/renewals")
        writes = [{"key": f"due/{next(numbers)}", "value": ""} | lifetime for _ in range(count)]
        return greedy.send("POST", "/transactions", {"writes": writes})

    for _ in range(options.leases):
        leases.append(greedy.lease(ttl))
        for _ in range(50):
            write(200, {"lease": leases[-1]}).expect()
    assert re.search("at most 10,?000 keys", write(1, {"lease": leases[-1]}).expect(409).json["detail"])
    for _ in range(40 * options.leases):
        write(250, {"ttlSeconds": ttl}).expect()

    # This lease is due just after all of the others.
    cursor, lease = neighbour.cursor(), neighbour.lease(ttl)
    granted = time.monotonic()
    neighbour.call("PUT", f"/kv/instance?lease={lease}", b"up")
    wait_for(lambda: neighbour.send("GET", "/kv/instance").status == 404, "the lease ends", interval=0.05)
    lasted = time.monotonic() - granted
    say(f"the neighbour's lease of {ttl} s ended after {lasted:.2f} s")
    assert lasted <= ttl * 17 / 16 + 2
    expect_service(neighbour, give)
    assert neighbour.events("instance", cursor) == [("instance", "up"), ("instance", None)]

    def is_empty():
        page = greedy.must("GET", "/kv?prefix=due/&limit=1")
        return not page["items"] and not page["nextCursor"]

    wait_for(is_empty, "all due keys are deleted", interval=1)
