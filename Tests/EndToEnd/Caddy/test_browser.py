"""Chromium downloads a file through Caddy, from a mock node that dies halfway."""

import http.server

import pytest

from .proxy import Caddy

FILE = b"date,amount\n" * 20_000


class MockNode(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        body = FILE if self.path.endswith(".csv") else b'<a href="whole.csv">whole</a> <a href="cut.csv">cut</a>'
        self.send_response(200)
        self.send_header("Content-Length", str(len(body)))
        self.send_header(*(("Content-Disposition", "attachment") if body is FILE else ("Content-Type", "text/html")))
        self.end_headers()
        self.wfile.write(body[: len(body) // 2] if self.path == "/cut.csv" else body)


@pytest.mark.parametrize("link", ["whole", "cut"])
def test_chromium_saves_only_a_whole_file(own_host, chromium, link):
    caddy = Caddy(own_host, own_host.serve_http(MockNode).rpartition(":")[2])
    with chromium.new_context(ignore_https_errors=True) as context:
        page = context.new_page()
        alternatives = page.goto(caddy.url).header_value("Alt-Svc")
        with page.expect_download() as download:
            page.get_by_text(link).click()
        saved = None if download.value.failure() else download.value.path().stat().st_size
    assert saved == (len(FILE) if link == "whole" else None)
    assert alternatives == "clear", "a later download could use HTTP/3"
