"""Sends donations while nodes are killed in turn and a mail server and a webhook receiver misbehave, then checks the
delivered notifications. See README.md.
"""
import asyncio, collections, concurrent.futures, contextlib, http.client, json, random, threading, time, types
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import pytest
from aiosmtpd.controller import Controller
from harness import Cluster, gift, random_key, reserve_port, say, wait_for, write_json
from harness.transport import connect
from standardwebhooks.webhooks import Webhook

DELIVERY_SECONDS = 400


class Mails:
    """Takes mails, refuses some for now, and closes some connections after all data have come."""

    def __init__(self):
        self.random = random.Random(1)
        self.isCalm = False
        self.errors = []
        self.taken = collections.defaultdict(list)
        self.lost = collections.Counter()

    async def handle_DATA(self, server, session, envelope):
        head = envelope.content.decode("utf-8", "replace").split("\r\n\r\n")[0]
        fields = dict(line.split(": ", 1) for line in head.split("\r\n") if ": " in line and line[0] != " ")
        draw = 1 if self.isCalm else self.random.random()
        if draw < 0.1:
            return "451 busy"
        if draw < 0.13:
            await asyncio.sleep(35)
            return "451 slow"
        name = fields["Message-ID"]
        if self.taken[name] and "Gala-Repeat" not in fields:
            self.errors.append(f"mail {name} was resent without being marked as a retry")
        self.taken[name].append(fields.get("Gala-About", ""))
        if draw < 0.2:
            self.lost[name] += 1
            server.transport.close()
        return "250 taken"


class Hooks:
    """Takes webhook requests, refuses some, and remembers the order."""

    def __init__(self):
        self.random = random.Random(2)
        self.isCalm = False
        self.errors = []
        self.secret = None
        self.seen = {}
        self.order = []
        self.lock = threading.Lock()
        hooks = self

        class Handler(BaseHTTPRequestHandler):
            def do_POST(self):
                body = self.rfile.read(int(self.headers["Content-Length"]))
                self.send_response(hooks.take(body, self.headers))
                self.end_headers()

            def log_message(self, *_):
                pass

        self.server = ThreadingHTTPServer(("127.0.0.1", 0), Handler)
        threading.Thread(target=self.server.serve_forever, daemon=True).start()

    def take(self, body, headers):
        try:
            message = Webhook(self.secret).verify(body, headers)
        except Exception as error:
            self.errors.append(f"invalid signature: {error!r}")
            return 400
        with self.lock:
            if not self.isCalm and self.random.random() < 0.15:
                return 500
            name = headers["webhook-id"]
            if self.seen.setdefault(name, body) != body:
                self.errors.append(f"{name} was resent with a different body")
            self.order.append((name, message))
        return 200


class Feed(threading.Thread):
    """Follows an event, and goes on where it was: at another node, when one has died or has told enough."""

    def __init__(self, cluster, event, token):
        super().__init__(daemon=True)
        self.cluster, self.event, self.token = cluster, event, token
        self.errors = []
        self.gifts, self.totals, self.last, self.node, self.connections, self.isOver = [], [], None, 1, 0, False

    def run(self):
        while not self.isOver:
            headers = {"Authorization": "Bearer " + self.token} | ({"Last-Event-ID": self.last} if self.last else {})
            try:
                with contextlib.closing(connect(self.cluster[self.node].url, timeout=15)) as connection:
                    connection.request("GET", f"/v1/events/{self.event}/feed", headers=headers)
                    stream = connection.getresponse()
                    if stream.status != 200:
                        raise ConnectionError(stream.status)
                    self.connections += 1
                    self.read(stream)
            except (OSError, ValueError, http.client.HTTPException):
                time.sleep(0.2)
            self.node = self.node % 3 + 1

    def read(self, stream):
        name, kind, isFirst = None, None, True
        until = time.time() + random.uniform(20, 40)
        for line in stream:
            line = line.decode().rstrip("\n")
            if line.startswith("id: "):
                name = line[4:]
            elif line.startswith("event: "):
                kind = line[7:]
            elif line.startswith("data: "):
                self.take(kind, json.loads(line[6:]), isFirst)
                isFirst = False
            elif not line:
                # Only now the event is whole.
                self.last = name or self.last
                if self.isOver or time.time() > until:
                    return

    def take(self, kind, data, isFirst):
        if kind == "donation":
            self.gifts.append(data["id"])
        elif kind == "totals":
            # The first says what holds now; each later one, what was told until then.
            if not isFirst and data["count"] != len(self.gifts):
                self.errors.append(f"the feed reports {data['count']} donations after delivering {len(self.gifts)}")
            self.totals.append(data)
        elif kind == "reset":
            self.errors.append("the feed was reset")


def kill_in_turn(cluster, feed, count):
    """Kills the node that serves the feed, and restarts it once the feed has resumed at another."""
    for number in range(1, count + 1):
        time.sleep(random.uniform(1, 3))
        node, known = cluster[feed.node], len(feed.gifts)
        node.kill()
        begun = time.monotonic()
        wait_for(lambda: len(feed.gifts) > known and feed.node != node.id, "the feed resumes", 60, interval=0.05)
        say(f"kill {number}: node {node.id}; the feed resumes after {time.monotonic() - begun:.1f} s")
        node.start()


@pytest.fixture(scope="session")
def mails():
    mails = Mails()
    controller = Controller(mails, hostname="127.0.0.1", port=reserve_port(), ready_timeout=60)
    mails.url = f"smtp://127.0.0.1:{controller.port}"
    controller.start()
    yield mails
    controller.stop()


@pytest.fixture(scope="session")
def hooks():
    hooks = Hooks()
    yield hooks
    hooks.server.shutdown()


@pytest.fixture(scope="session")
def cluster(host, mails):
    secrets = write_json(host.directory / "secrets.json", {"linkKeys": [random_key()]})
    settings = {
        "mail": {"url": mails.url, "tls": "none"},
        "notifications": {"secrets": secrets, "firstRetrySeconds": 1},
        "webhooks": {"privateAddresses": "allow"},
        "security": {"tokenSeconds": 86_400},
    }
    return Cluster(host).configure(settings).bootstrap()


@pytest.fixture(scope="session")
def run(cluster, client, options, mails, hooks):
    """Donates and renames the event through all failovers. Afterwards the receivers accept everything."""
    cluster.lift_mail_quota()
    user = client.sign_up("ada")
    user.must("POST", "/v1/wallet/top-ups", {"amount": 10**9, "currency": "USD", "source": "tok_ok"}, key="top-up")
    event = user.must("POST", "/v1/events", {"name": "Change 0", "currency": "USD"}, key="event")["id"]
    url = f"http://127.0.0.1:{hooks.server.server_port}/hook"
    hooks.secret = user.must("POST", f"/v1/organizations/{user.id}/webhooks", {"url": url})["secret"]
    feed = Feed(cluster, event, user.token)
    feed.start()
    wait_for(lambda: feed.totals, "the feed begins")

    gifts, names, next_change = [], [], time.monotonic() + 2
    with concurrent.futures.ThreadPoolExecutor(1) as pool:
        killer = pool.submit(kill_in_turn, cluster, feed, options.failovers)
        while not killer.done():
            gifts.append(user.must("POST", "/v1/donations", gift(event, 5), key=f"gift-{len(gifts)}"))
            if time.monotonic() > next_change:
                names.append(f"Change {len(names) + 1}")
                rename(user, f"/v1/events/{event}", names[-1])
                next_change = time.monotonic() + 2
            time.sleep(0.05)
        killer.result()
    mails.isCalm = hooks.isCalm = True
    say(f"{len(gifts)} donations, {options.failovers} kills, {len(names)} changes")
    transactions = {each["transactions"][0]["id"] for each in gifts}
    yield types.SimpleNamespace(event=event, feed=feed, gifts=gifts, transactions=transactions, names=names)
    feed.isOver = True


def rename(user, path, name):
    response = user.ask("PATCH", path, {"name": name}, version=user.ask("GET", path).headers["ETag"])
    # If the response to the first attempt was lost, the second one meets the new version.
    assert response.status == 200 or response.status == 412 and response.failures, response
    assert user.must("GET", path)["name"] == name


def test_each_donation_has_one_mail(run, mails):
    def mailed():
        return [about[0] for about in list(mails.taken.values()) if about and about[0].startswith("donation/")]

    wanted = {f"donation/{each['id']}" for each in run.gifts}
    wait_for(lambda: wanted <= set(mailed()), "each donation has a mail", DELIVERY_SECONDS)
    assert sorted(mailed()) == sorted(wanted)
    assert not mails.errors
    twice = sum(len(times) > 1 for times in list(mails.taken.values()))
    say(f"mails: {len(mails.taken)}, of which {twice} came again, {len(mails.lost)} after a lost response")


def test_the_webhook_gets_each_donation_and_the_updates_in_order(run, hooks):
    def received(kind, member):
        return list(dict.fromkeys(message["data"][member] for _, message in hooks.order if message["type"] == kind))

    wait_for(lambda: run.transactions <= set(received("donation.received", "id")), "each donation arrives", DELIVERY_SECONDS)
    wait_for(lambda: set(run.names) <= set(received("event.updated", "name")), "each update arrives", DELIVERY_SECONDS)
    assert received("event.updated", "name") == run.names
    assert not hooks.errors
    say(f"webhook requests: {len(hooks.seen)}, of which {len(hooks.order) - len(hooks.seen)} came again")


def test_the_feed_delivers_each_donation_once_with_the_totals_of_the_ledger(run, client):
    feed, path = run.feed, f"/v1/events/{run.event}/totals"
    wait_for(lambda: run.transactions <= set(feed.gifts), "the feed delivers each donation", DELIVERY_SECONDS)
    assert sorted(feed.gifts) == sorted(run.transactions)
    assert not feed.errors
    for totals in random.sample(feed.totals, min(100, len(feed.totals))):
        assert client.must("GET", f"{path}?at={totals['at']}") == totals
    totals = client.must("GET", path)
    assert (totals["count"], totals["raised"]["amount"]) == (len(run.gifts), 5 * len(run.gifts))
    say(f"feed: {len(feed.gifts)} donations and {len(feed.totals)} totals over {feed.connections} connections")


def test_verify(run, cluster):
    cluster.galactl("verify")
