"""A private nginx with TLS, configured as in docs/operating/proxy.md, in front of one node."""

import contextlib
import html
import json
import re
import resource

import pytest
from harness import PASSWORD, Cluster, Sandbox, eventually, nginx, profile, reserve_port, say, wait_for
from harness.transport import connect, exchange

# Linux routes all of 127.0.0.0/8 to loopback. nginx connects from the first address.
PROXY, CARELESS, NEIGHBOR, HALL, FULL_HALL = (f"127.0.0.{number}" for number in range(1, 6))
SIGN_UPS_PER_MINUTE = 2
OPEN_PAGES = 1000
# As the manual guarantees.
FEEDS_PER_ADDRESS = 2000


class Visitor:
    """A client with cookies, at a given address."""

    def __init__(self, url, address, tls=None):
        self.url, self.address, self.tls, self.cookies = url, address, tls, {}

    def connect(self):
        connection = connect(self.url, tls=self.tls)
        connection.source_address = (self.address, 0)
        return contextlib.closing(connection)

    def send(self, method, path, body=None, headers=None, form=None):
        headers = (headers or {}) | ({"Origin": self.url} if form else {})
        if self.cookies:
            headers["Cookie"] = "; ".join(self.cookies.values())
        with self.connect() as connection:
            response = exchange(connection, method, path, body, headers, form)
        for cookie in response.headers.get_all("Set-Cookie", []):
            self.cookies[cookie.split("=")[0]] = cookie.split(";")[0]
        return response

    def log_in(self, name, password):
        return self.send("POST", "/v1/sessions", {"username": name, "password": password}).status

    @contextlib.contextmanager
    def open_page(self, path):
        """Loads a page, and yields the response of its feed."""
        with self.connect() as connection:
            page = exchange(connection, "GET", path).expect(200)
            feed = html.unescape(re.search(r'data-feed="([^"]+)"', page.text)[1])
            connection.request("GET", feed, headers={"Accept": "text/event-stream"})
            with connection.getresponse() as response:
                yield response

    def follow(self, response, is_last):
        """Follows redirects and pages that reload themselves, and returns the last response."""

        def step():
            nonlocal response
            if not is_last(response.expect(200, 303)):
                path = next_url(response).removeprefix(self.url) or response.request.split()[1]
                response = self.send("GET", path)
            return is_last(response)

        wait_for(step, f"the pages after {response.request} end")
        return response

    def give(self, cause, sandbox):
        """Gives 73 USD by card, through the form on the cause's page."""
        page = self.send("GET", cause).expect(200)
        hidden = re.findall(r'<input type="hidden" name="([^"]+)" value="([^"]*)"', page.text)
        form = {name: html.unescape(value) for name, value in hidden}
        form |= {"own": "73", "interval": "once", "name": "Grace", "email": "grace@example.test"}
        sent = self.send("POST", f"{cause}?send", form=form).expect(303)
        checkout = next_url(self.follow(sent, lambda page: next_url(page).startswith(sandbox.url)))
        self.follow(sandbox.enter_card(checkout), lambda page: "has arrived" in page.text)


def next_url(response):
    return response.headers.get("Location") or response.headers.get("Refresh", "").partition("url=")[2]


@pytest.fixture(scope="session")
def port():
    return reserve_port()


@pytest.fixture(scope="session")
def cluster(host, port):
    """One node, because limits are counted per node."""
    settings = {
        "http": {"trustedProxies": [PROXY], "signUpsPerMinute": SIGN_UPS_PER_MINUTE},
        "site": {"url": f"https://{PROXY}:{port}"},
        "log": {"level": "debug"},
    }
    return Cluster(host, size=1).configure(settings, sandbox=Sandbox(host), defaults=None).bootstrap()


@pytest.fixture(scope="session")
def visitor(host, cluster, port, options):
    """Starts nginx. `visitor(address)` returns a new client of it."""
    tls = nginx.start(host, cluster, port, manual=options.manual)
    return lambda address: Visitor(f"https://{PROXY}:{port}", address, tls)


@pytest.fixture(scope="session")
def organizer(client):
    return client.sign_up("olga")


@pytest.fixture
def cause(organizer):
    return "/causes/" + organizer.call("POST", "/v1/events", {"name": "A well", "currency": "USD"})["id"]


@pytest.fixture
def open_pages(visitor, cause):
    """`open_pages(address, count)` returns the feeds of that many cause pages, which stay open during the test."""
    _, hard = resource.getrlimit(resource.RLIMIT_NOFILE)
    resource.setrlimit(resource.RLIMIT_NOFILE, (hard, hard))
    feeds = []

    def open_pages(address, count):
        try:
            for _ in range(count):
                feeds.append(stack.enter_context(visitor(address).open_page(cause)))
                assert feeds[-1].status == 200
        finally:
            say(f"{len(feeds)} of {count} pages are open at {address}")
        return feeds

    with contextlib.ExitStack() as stack:
        yield open_pages


def logged(node, route):
    """Returns the clients and statuses in a node's log for a route."""
    lines = [json.loads(line) for line in node.log.read_text().splitlines() if line.endswith("}")]
    return {(line["client"], int(line["status"])) for line in lines if line.get("route") == route and "client" in line}


def test_sign_ups_are_limited_per_client(cluster, visitor):
    careless = visitor(CARELESS)
    statuses = [careless.send("POST", "/v1/users", profile(f"user{n}")).status for n in range(SIGN_UPS_PER_MINUTE + 1)]
    assert statuses == [201] * SIGN_UPS_PER_MINUTE + [429]
    for headers in ({"X-Forwarded-For": NEIGHBOR}, {"Forwarded": f"for={NEIGHBOR}"}):
        for sender in (careless, Visitor(cluster[1].url, CARELESS)):
            sender.send("POST", "/v1/users", profile("another"), headers).expect(429)
    visitor(NEIGHBOR).send("POST", "/v1/users", profile("nina")).expect(201)
    expected = {(CARELESS, 201), (CARELESS, 429), (NEIGHBOR, 201)}
    eventually(lambda: logged(cluster[1], "/v1/users") == expected, "the log names each client", 10)


def test_wrong_passwords_delay_only_their_sender(cluster, visitor):
    careless, neighbor = visitor(CARELESS), visitor(NEIGHBOR)
    neighbor.send("POST", "/v1/users", profile("nora")).expect(201)
    assert any(careless.log_in("nora", "wrong") == 429 for _ in range(12))
    assert neighbor.log_in("nora", PASSWORD) == 201
    response = neighbor.send("POST", "/sign-in", form={"username": "nora", "password": PASSWORD}).expect(303)
    cookies = response.headers.get_all("Set-Cookie", [])
    assert any(cookie.startswith("__Host-gala=") and "Secure" in cookie for cookie in cookies)
    expected = {"/v1/sessions": {(CARELESS, 401), (CARELESS, 429), (NEIGHBOR, 201)}, "/sign-in": {(NEIGHBOR, 303)}}
    eventually(lambda: {path: logged(cluster[1], path) for path in expected} == expected, "the log names each", 10)


def test_open_pages_in_a_hall_do_not_block_a_gift(visitor, open_pages, cause, sandbox):
    feeds = open_pages(HALL, OPEN_PAGES)
    visitor(HALL).give(cause, sandbox)
    eventually(lambda: sandbox.mails("grace@example.test"), "a guest in the hall has given, and gets a mail")
    for feed in feeds:
        wait_for(lambda feed=feed: b"$73" in feed.readline(), "an open page shows the gift", interval=0)


def test_the_limit_on_feeds_refuses_only_feeds_of_that_address(visitor, open_pages, cause, sandbox, client):
    open_pages(FULL_HALL, FEEDS_PER_ADDRESS)
    for address, status in ((FULL_HALL, 503), (NEIGHBOR, 200)):
        with visitor(address).open_page(cause) as feed:
            assert feed.status == status
    # Unlike browsers, clients of the API need not send Accept, so the configuration must know these paths.
    routes = client.call("GET", "/openapi.json")["paths"]
    feeds = [path for path, operations in routes.items() if '"text/event-stream":' in json.dumps(operations)]
    assert feeds
    for path in feeds:
        assert "nginx" in visitor(FULL_HALL).send("GET", re.sub(r"{\w+}", "1", path)).expect(503).text
    visitor(FULL_HALL).give(cause, sandbox)


def test_the_logs_have_failures_but_no_tokens(host, cluster, visitor):
    cluster.stop()
    visitor(NEIGHBOR).send("GET", "/rsvps/s3cr3t?token=s3cr3t", headers={"Referer": "/s3cr3t"}).expect(502)
    cluster.start()
    logs = "".join(log.read_text() for log in host.directory.glob("nginx*.log"))
    assert "s3cr3t" not in logs
    assert "GET 502" in logs
