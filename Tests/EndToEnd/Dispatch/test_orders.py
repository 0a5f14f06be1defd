"""Takes orders through their life cycle on a real three-node cluster, with each party on another node.

Checks tracking across nodes and across the death of a node, concurrent guesses of the code, the timers, the sequence
and signatures of webhook requests, posts from social networks, and erasure. Prints how long events and timers take.
"""

import base64
import collections
import concurrent.futures
import datetime
import hmac
import http.client
import http.server
import json
import queue
import statistics
import threading
import time

from Dispatch.parties import PLACE, User, seconds
from harness import PASSWORD, Cluster, Failed, check, eventually, random_key, write_json


def signature(secret, message_id, timestamp, body):
    digest = hmac.digest(base64.b64decode(secret[6:]), f"{message_id}.{timestamp}.".encode() + body, "sha256")
    return "v1," + base64.b64encode(digest).decode()


def move(user, latitude):
    """Reports a position, and returns the time at which it was sent."""
    time.sleep(1.05)
    at = datetime.datetime.now(datetime.UTC)
    body = {**PLACE, "latitude": latitude, "accuracyMeters": 5, "at": at.isoformat()}
    user.call("PUT", "/v1/users/me/position", body)
    return at.timestamp()


class Feed:
    """An order's tracking feed on a user's node."""

    def __init__(self, user, order, after=None):
        resume = {"Last-Event-ID": after} if after else {}
        stream = user.cluster[user.node].events(f"{order}/feed", user.headers | resume, timeout=120)
        self.events = queue.Queue()
        self.last_id = after
        self.received_at = 0.0
        threading.Thread(target=self.read, args=(stream,), daemon=True).start()

    def read(self, stream):
        with stream as events:
            for event in events:
                self.events.put((event["event"], event["id"], json.loads(event["data"]), time.time()))
        self.events.put(None)

    def next(self, wanted):
        """Returns the data of the next event of a type, or None at the end of the stream."""
        while event := self.events.get(timeout=90):
            name, self.last_id, data, self.received_at = event
            if name == wanted:
                return data
        return None


class Receiver(http.server.BaseHTTPRequestHandler):
    """Refuses the first request, so that the later ones have to wait for its retry."""

    requests: list = []

    def do_POST(self):
        self.requests.append((self.headers, self.rfile.read(int(self.headers["Content-Length"]))))
        self.send_response(500 if len(self.requests) == 1 else 204)
        self.end_headers()


class Scene:
    def __init__(self, cluster):
        self.cluster = cluster
        self.mia, self.alan, self.rita = User(cluster, "mia", 1), User(cluster, "alan", 2), User(cluster, "rita", 3)
        self.organization = "/v1/organizations/" + self.mia.call("POST", "/v1/organizations", {"name": "Help"})["id"]
        cluster.operator.must("POST", f"{self.organization}/approve")
        hook = {"url": cluster.host.serve_http(Receiver) + "/hook"}
        self.webhook_secret = self.mia.call("POST", f"{self.organization}/webhooks", hook)["secret"]
        self.mia.call("PUT", f"{self.organization}/associates/{self.alan.id}", {"skills": []})
        self.alan.call("PUT", "/v1/associates/me/shift", {"online": True})

    def order(self, **terms):
        """Returns the path of an accepted order, and the body with its code."""
        zones = [{"name": "City", **PLACE, "radiusMeters": 9_000}]
        body = {"name": "Cheer", "currency": "USD", "zones": zones, "baseFee": 1_000, "cancelFee": 500, **terms}
        service = self.mia.call("POST", f"{self.organization}/services", body)["id"]
        move(self.alan, 47.02)
        self.rita.call("POST", "/v1/dispatch/requests", {"serviceId": service, "place": PLACE, "note": "Ring twice"})
        eventually(lambda: self.alan.call("GET", "/v1/associates/me")["offer"], "the associate gets an offer", 10)
        offer = self.alan.call("GET", "/v1/associates/me")["offer"]["id"]
        order = "/v1/orders/" + self.alan.call("POST", f"/v1/offers/{offer}/accept")["id"]
        return order, {"code": self.rita.call("GET", order)["code"]}


def tracking(scene):
    alan, rita, cluster = scene.alan, scene.rita, scene.cluster
    order, code = scene.order()
    feed = Feed(rita, order)
    check(feed.next("order")["status"] == "accepted", "the feed begins with the order")
    check(feed.next("position")["arrivalMinutes"] == 7, "and with a position that another node received")
    check(alan.ask("POST", f"{order}/arrive").json["code"] == "too-far", "nobody arrives from 2 km away")
    delays = []
    for step in range(9, -1, -1):
        latitude = round(47 + step / 1_000, 6)
        # A feed sends one update a second, and that pause is no part of the delay.
        time.sleep(1)
        sent = move(alan, latitude)
        if feed.next("position")["latitude"] != latitude:
            raise Failed(f"the feed lacks the position {latitude}")
        delays.append(1_000 * (feed.received_at - sent))
    figures = f"median {statistics.median(delays):.0f} ms, at most {max(delays):.0f} ms"
    check(max(delays) < 2_000, f"10 positions reach the feed on another node: {figures}")

    cluster[rita.node].kill()
    check(feed.next("order") is None, "the feed ends with its node")
    alan.call("POST", f"{order}/arrive")
    alan.call("POST", f"{order}/start", code)
    dead, rita.node = rita.node, 1
    feed = Feed(rita, order, after=feed.last_id)
    missed = [feed.next("order")["status"] for _ in range(2)]
    check(missed == ["arrived", "started"], "it resumes on another node with the missed statuses", missed)
    sent = time.time()
    alan.call("POST", f"{order}/stop")
    ended = feed.next("order")
    check(ended["status"] == "unpaid", f"the end reaches it {1_000 * (feed.received_at - sent):.0f} ms after the stop")
    check(feed.next("position") is None and rita.ask("GET", f"{order}/feed").status == 410, "then tracking is over")
    cluster[dead].start()
    rita.node = dead
    alan.call("POST", f"{order}/cash", {"received": True})
    return order


def timers(scene):
    order, code = scene.order(maximumMinutes=1, paymentSeconds=3)
    scene.alan.call("POST", f"{order}/arrive", code)
    started = seconds(scene.alan.call("POST", f"{order}/start", code)["startedAt"])
    time.sleep(max(0, started + 65 - time.time()))
    check(scene.rita.call("GET", order)["status"] == "started", "no timer stops the work after maximumMinutes")
    check(scene.alan.call("POST", f"{order}/stop")["minutes"] == 1, "but no more than maximumMinutes are billed")
    check(
        scene.rita.ask("DELETE", "/v1/users/me", {"password": PASSWORD}).json["code"] == "open-orders", "no erasure yet"
    )
    eventually(lambda: not scene.alan.call("GET", "/v1/associates/me")["order"], "a timer releases the associate", 15)
    times = {entry["event"]: seconds(entry["at"]) for entry in scene.mia.call("GET", f"{order}/history")["items"]}
    late = round(1_000 * (times["released"] - times["stopped"] - 3))
    check(0 <= late < 5_000, f"it is late by {late} ms")
    scene.mia.call("POST", f"{order}/waive", {"reason": "Charity"})


def guesses(scene):
    order, code = scene.order(noShowSeconds=0)
    scene.alan.call("POST", f"{order}/arrive", code)
    wrong = [f"{(int(code['code']) + number) % 10_000:04}" for number in range(1, 31)]

    def guess(number):
        options = {"key": f"guess-{number}", "nodes": [number % 3 + 1], "final": [429]}
        return scene.alan.client.ask("POST", f"{order}/start", {"code": wrong[number]}, **options).status

    with concurrent.futures.ThreadPoolExecutor(len(wrong)) as pool:
        statuses = collections.Counter(pool.map(guess, range(len(wrong))))
    check(statuses == {422: 5, 429: 25}, "of 30 concurrent wrong codes on three nodes, five are tried", statuses)
    move(scene.alan, PLACE["latitude"])
    check(scene.alan.call("POST", f"{order}/no-show")["bill"]["total"] == 500, "a no-show costs the fee")
    scene.alan.call("POST", f"{order}/cash", {"received": True})


def webhooks(scene, order):
    def types():
        # A request is repeated until its success is recorded.
        messages = {headers["webhook-id"]: json.loads(body) for headers, body in Receiver.requests[1:]}
        return [each["type"][6:] for each in messages.values() if order.endswith(each["data"]["id"])]

    expected = ["accepted", "arrived", "started", "unpaid", "closed"]
    eventually(lambda: types() == expected, "the webhook gets each status in sequence, although it refused the first")
    signed = [
        headers["webhook-signature"]
        == signature(scene.webhook_secret, headers["webhook-id"], headers["webhook-timestamp"], body)
        for headers, body in Receiver.requests
    ]
    check(all(signed), f"all {len(signed)} requests are signed")


def feedback(scene, order, secret):
    body = json.dumps({"network": "mastodon", "postId": "1", "text": f"Thanks! #gala {order.split('/')[-1]}"}).encode()

    def post(node, age=0):
        now = str(int(time.time()) - age)
        headers = {"webhook-id": "m", "webhook-timestamp": now, "webhook-signature": signature(secret, "m", now, body)}
        headers["Content-Type"] = "application/json"
        response = scene.cluster[node].send("POST", "/v1/social/posts", body, headers)
        return response.status, response.json

    check(post(1, age=400)[1]["code"] == "bad-signature", "a post with an old signature is refused")
    with concurrent.futures.ThreadPoolExecutor(3) as pool:
        results = list(pool.map(post, scene.cluster.nodes))
    check(results == [results[0]] * 3 and results[0][1]["status"] == "matched", "a post counts once", results)
    scene.rita.call("POST", f"{order}/feedback", {"rating": 5, "comment": "Lovely"})
    check(scene.alan.call("GET", "/v1/associates/me")["rating"] == 5, "a rating reaches the associate's mean")

    def comments():
        return [item["comment"] for item in scene.mia.call("GET", f"{order}/feedback")["items"]]

    check(len(comments()) == 2 and all(comments()), "the manager reads both")
    scene.rita.call("DELETE", "/v1/users/me", {"password": PASSWORD})
    eventually(lambda: comments() == [None, None], "erasure removes their text")
    eventually(lambda: scene.mia.call("GET", order)["place"] is None, "and the order's place")


def test_the_life_cycle_of_orders_across_nodes(own_host):
    secret = "whsec_" + random_key()
    settings = {
        "store": {"partitions": 2},
        "dispatch": {"socialSecrets": write_json(own_host.directory / "social.json", {"secrets": [secret]})},
        "webhooks": {"privateAddresses": "allow"},
    }
    scene = Scene(Cluster(own_host).configure(settings, defaults=None).bootstrap())
    order = tracking(scene)
    timers(scene)
    guesses(scene)
    webhooks(scene, order)
    feedback(scene, order, secret)
    scene.cluster.galactl("verify")
