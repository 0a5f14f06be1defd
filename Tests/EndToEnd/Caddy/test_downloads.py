"""Every download of a real node, whole and cut off.

    curl ──► Caddy ──► a relay, which on request ends the connection in the middle of a body ──► the node
"""

import contextlib
import http.server
import json
import re
import socket

import pytest
from Crawl.charity import Charity
from harness import Cluster, Sandbox, eventually, say
from Pages.fixtures import hana  # noqa: F401

from . import downloads
from .proxy import Caddy

# curl's exit codes for a partial file, and for an HTTP/2 stream that is shorter than its length.
CUT_OFF = (18, 92)


@pytest.fixture(scope="session")
def cluster(host, options):
    settings = {"gateway": {"answerSeconds": 20}, "webhooks": {"privateAddresses": "allow"}}
    return Cluster(host, size=1, programs=options.nodes).configure(settings, sandbox=Sandbox(host)).bootstrap()


@pytest.fixture(scope="session")
def caddy(host, cluster):
    class Relay(http.server.BaseHTTPRequestHandler):
        def do_GET(self):
            headers = "".join(f"{name}: {value}\r\n" for name, value in self.headers.items())
            with socket.create_connection(cluster[1].address.split(":")) as node:
                node.sendall(f"{self.requestline}\r\n{headers}Connection: close\r\n\r\n".encode())
                head, separator, body = node.makefile("rb").read().partition(b"\r\n\r\n")
            self.wfile.write(head + separator + (body[: len(body) // 2] if "Cut" in self.headers else body))

    return Caddy(host, host.serve_http(Relay).rpartition(":")[2])


@pytest.fixture(scope="session")
def examples(cluster, hana):  # noqa: F811
    return downloads.examples(Charity(cluster, hana))


def test_each_documented_download_has_an_example(client, examples):
    paths = client.call("GET", "/openapi.json")["paths"]
    assert [path for path in paths if downloads.is_download(path, paths[path]) and path not in examples] == []


@pytest.mark.parametrize("protocol", ["--http1.1", "--http2"])
def test_curl_fails_only_if_a_download_is_cut_off(host, caddy, examples, protocol):
    wrong = {}
    for name, (user, path) in examples.items():
        curl = caddy.curl(path, protocol, "--fail", "--output", "/dev/null", "--oauth2-bearer", user.token)
        whole, cut = host.run(curl, code=None), host.run([*curl, "--header", "Cut: 1"], code=None)
        if whole.code != 0 or cut.code not in CUT_OFF:
            wrong[name] = whole.stderr or cut.stderr or "looks complete"
    say(f"{len(examples) - len(wrong)} of {len(examples)} downloads fail only if they are cut off")
    assert not wrong, "\n".join(f"{name}: {reason}" for name, reason in wrong.items())


def held_mebibytes(cluster):
    metrics = cluster.operator.send("GET", "/metrics").text
    return int(re.search(r"^gala_http_held_bytes (\d+)", metrics, re.MULTILINE)[1]) >> 20


@contextlib.contextmanager
def slow_clients(cluster, request):
    """Sends the request on 12 connections, which read only the start of the response."""
    with contextlib.ExitStack() as stack:
        for _ in range(12):
            connection = stack.enter_context(socket.create_connection(cluster[1].address.split(":")))
            connection.sendall(request.encode())
            assert connection.recv(12) == b"HTTP/1.1 200"
        yield
    eventually(lambda: held_mebibytes(cluster) == 0, "the memory is released")


def test_files_for_slow_clients_stay_within_the_memory_budget(cluster, client):
    user = client.sign_up("slow")
    file = user.must("POST", "/v1/attachments?name=large", bytes(9 << 20))["id"]
    request = f"GET /v1/attachments/{file} HTTP/1.1\r\nHost: node\r\nAuthorization: Bearer {user.token}\r\n\r\n"
    with slow_clients(cluster, request):
        # A quarter of the budget holds whole files. The other downloads hold one part each.
        assert 9 <= held_mebibytes(cluster) <= 64 + 12


def test_other_responses_count_against_the_memory_budget_until_they_are_sent(cluster):
    cluster.operator.must("PUT", "/v1/kv/large", bytes(1_000_000))
    # The response has 5 MiB, which is more than a socket buffers.
    body = json.dumps({"reads": ["large"] * 4, "writes": [{"key": "small", "value": ""}]})
    request = (
        f"POST /v1/kv/transactions HTTP/1.1\r\nHost: node\r\nAuthorization: Bearer {cluster.operator.token}\r\n"
        f"Content-Type: application/json\r\nContent-Length: {len(body)}\r\n\r\n{body}"
    )
    with slow_clients(cluster, request):
        assert held_mebibytes(cluster) >= 12 * 5
