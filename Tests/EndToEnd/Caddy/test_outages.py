"""Caddy in front of mock nodes that restart, or die with a request."""

import http.server
import json
import ssl
import threading
import time

import pytest
from harness import eventually, reserve_port

from .proxy import PEER, Caddy

SECRET = "s3cr3t"


class MockNode(http.server.BaseHTTPRequestHandler):
    """It runs, but is not ready. It echoes the length of a body sent to /echo, and dies with any other request."""

    protocol_version = "HTTP/1.1"

    def do_GET(self):
        if status := {"/livez": 200, "/readyz": 503}.get(self.path.partition("?")[0]):
            self.respond(status, "")
        self.close_connection = True

    def do_POST(self):
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        self.server.writes.append(self.path)
        if self.path == "/echo":
            self.respond(200, str(len(body)))
        self.close_connection = True

    def do_PUT(self):
        self.do_POST()

    def respond(self, status, text):
        self.send_response(status)
        self.send_header("Content-Length", str(len(text)))
        self.send_header("Connection", "close")
        self.end_headers()
        self.wfile.write(text.encode())

    def log_message(self, *_):
        pass


def start_node(host, address, writes, tls=None):
    server = host.cleanup.enter_context(http.server.ThreadingHTTPServer(address, MockNode))
    server.writes = writes
    if tls:
        server.socket = tls.wrap_socket(server.socket, server_side=True)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    host.cleanup.callback(server.shutdown)


def one_server(host, writes):
    port = reserve_port()
    start_node(host, ("127.0.0.1", port), writes)
    return Caddy(host, port)


def two_servers(host, writes):
    host.run("galactl cert create-ca --directory tls")
    host.run(f"galactl cert create-node 1 --directory tls --host {PEER} --host 127.0.0.1")
    port, tls = reserve_port(), ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    tls.load_cert_chain(host.directory / "tls/node-1.pem", host.directory / "tls/node-1.key")
    for address in ("127.0.0.1", PEER):
        start_node(host, (address, port), writes, tls)
    caddy = Caddy(host, port, host.directory / "tls/ca.pem")
    status = caddy.curl("/", "--data", "x", "--write-out", "%{http_code}")
    eventually(lambda: host.run(status).stdout == "503", "no node is ready, so Caddy reports a lost request as 503")
    writes.clear()
    return caddy


@pytest.mark.parametrize("protocol", ["--http1.1", "--http2"])
def test_posts_of_any_size_wait_for_a_restart(own_host, protocol):
    port, writes, posts = reserve_port(), [], {}
    caddy = Caddy(own_host, port)
    for size in (0, 20, 99_999, 100_000, 5_000_000):
        (own_host.directory / f"body-{size}").write_bytes(b"x" * size)
        posts[size] = own_host.spawn(caddy.curl("/echo", protocol, "--data-binary", f"@body-{size}"))
    # The length of the outage.
    time.sleep(3)
    start_node(own_host, ("127.0.0.1", port), writes)
    assert [post.communicate()[0] for post in posts.values()] == [str(size) for size in posts]
    assert len(writes) == len(posts)


def test_clients_do_not_trust_caddys_503(own_host):
    writes = []
    caddy = two_servers(own_host, writes)
    galactl = f"GALA_TOKEN=t galactl {{}} --authority {caddy.authority} --endpoint {caddy.url},{caddy.url}/"
    own_host.run(galactl.format("namespace create shop"), code=1, words="the outcome is unknown")
    assert len(writes) == 1
    # This command uses GalaClient.
    own_host.run(galactl.format("kv put a b --namespace shop"), code=1, words="may have taken effect")


@pytest.mark.parametrize("servers", [one_server, two_servers])
def test_the_log_has_errors_but_no_secrets(own_host, servers):
    caddy = servers(own_host, [])
    headers = [f"-H{name}: {SECRET}" for name in ("Referer", "Cookie", "Stripe-Signature", "Idempotency-Key")]
    own_host.run(caddy.curl(f"/rsvps/{SECRET}?token={SECRET}", "--request", "PUT", "--data", SECRET, *headers))
    lines = [json.loads(line) for line in caddy.log.read_text().splitlines() if line.startswith("{")]
    assert any(line["level"] == "error" and line.get("request", {}).get("method") == "PUT" for line in lines)
    assert SECRET not in caddy.log.read_text()
