"""One script of elections gives the same responses and observations from Gala's gateway and from etcd 3.5.

Each call goes to another of Gala's nodes. Revisions and leases are replaced by their ranks, also in keys.
"""

import base64
import concurrent.futures
import itertools
import json
import threading

import pytest
from harness import wait_for

from .generator import encoded
from .protocols import GRPC, JSON
from .systems import Etcd
from .test_answers import EVERYTHING, REVISION_MEMBERS, UNKNOWN_LEASE

JOB = {"name": encoded(b"job")}


class Script:
    """Runs on one system, and records what it responds."""

    def __init__(self, connect, urls):
        self.connect, self.urls = connect, itertools.cycle(urls)
        self.transcript, self.leases = [], []

    def send(self, path, body):
        return self.connect(next(self.urls)).call(path, json.dumps(body).encode())

    def record(self, what, response):
        members = response.json
        if "message" in members:
            members = {name: members[name] for name in ("code", "message")}
        self.transcript.append((what, response.status, members))
        return members

    def call(self, path, body):
        return self.record(path, self.send(path, body))

    def grant(self):
        self.leases.append(self.send("lease/grant", {"TTL": 600}).json["ID"])
        return self.leases[-1]

    def observe(self):
        messages = []
        stream = self.connect(next(self.urls)).stream("election/observe", json.dumps(JOB).encode())
        threading.Thread(target=messages.extend, args=(stream,), daemon=True).start()
        return messages

    def enqueue(self, pool, value):
        """Returns a campaign once it waits."""
        count = self.send("kv/range", EVERYTHING).json["count"]
        call = pool.submit(self.send, "election/campaign", JOB | {"lease": self.grant(), "value": encoded(value)})
        wait_for(lambda: self.send("kv/range", EVERYTHING).json["count"] != count, "the candidate has a key")
        return call

    def run(self):
        self.call("election/leader", JOB)
        self.succession()
        self.rejections()
        self.unusual_campaigns()
        self.call("kv/range", EVERYTHING)
        return self.normalized()

    def succession(self):
        def expect(count):
            wait_for(lambda: len(observed) >= count, f"{count} observations")
            self.call("election/leader", JOB)

        observed = self.observe()
        first = self.call("election/campaign", JOB | {"lease": self.grant(), "value": encoded(b"first")})["leader"]
        expect(1)
        pool = concurrent.futures.ThreadPoolExecutor()
        second, third = self.enqueue(pool, b"second"), self.enqueue(pool, b"third")
        for count, value in enumerate([b"again", b"again", b""], 2):
            self.call("election/proclaim", {"leader": first, "value": encoded(value)})
            expect(count)
        assert not second.done() and not third.done()
        self.call("election/resign", {"leader": first})
        leader = self.record("the second campaign", second.result(30))["leader"]
        expect(5)
        late = self.observe()
        wait_for(late.copy, "a late observer gets the present leader")
        for path in ("election/proclaim", "election/resign"):
            self.call(path, {"leader": first})
        assert not third.done()
        self.call("lease/revoke", {"ID": leader["lease"]})
        leader = self.record("the third campaign", third.result(30))["leader"]
        expect(6)
        wait_for(lambda: len(late) == 2, "the late observer gets the third leader")
        self.call("election/resign", {"leader": leader})
        self.call("election/leader", JOB)
        self.call("election/campaign", JOB | {"lease": self.grant()})
        expect(7)
        wait_for(lambda: len(late) == 3, "the late observer gets the last leader")
        self.transcript += [("observed", message) for message in observed + late]
        pool.shutdown()

    def rejections(self):
        other = {"name": encoded(b"other")}
        self.call("election/campaign", other | {"lease": UNKNOWN_LEASE})
        leader = self.call("election/campaign", other | {"lease": self.grant()})["leader"]
        for path in ("election/proclaim", "election/resign"):
            self.call(path, {})
            for wrong in ({"rev": 1}, {"rev": -1}, {"key": ""}, {"key": encoded(b"other/1")}, {"lease": UNKNOWN_LEASE}):
                self.call(path, {"leader": leader | wrong})

    def unusual_campaigns(self):
        # Without a name or a lease.
        leader = self.call("election/campaign", {"value": encoded(b"old")})["leader"]
        self.leases.append(leader["lease"])
        # A repetition's header differs: etcd reports the revision before its write.
        repeated = self.send("election/campaign", {"lease": leader["lease"], "value": encoded(b"new")})
        assert repeated.json["leader"] == leader
        self.call("election/leader", {})
        # The oldest key leads, although it is not the first.
        for key in (b"plain/b", b"plain/a"):
            self.call("kv/put", {"key": encoded(key)})
        self.call("election/leader", {"name": encoded(b"plain")})

    def normalized(self):
        revisions = set()

        def visit(value, rank, name=None):
            if isinstance(value, list | tuple):
                items = [visit(item, rank) for item in value]
                return sorted(items, key=lambda item: item["key"]) if name == "kvs" else items
            if isinstance(value, dict):
                members = {"revision": value["revision"]} if name == "header" else value
                return {name: visit(member, rank, name) for name, member in members.items()}
            if name == "key":
                prefix, _, last = base64.b64decode(value).decode().rpartition("/")
                return f"{prefix}/{leases.get(str(int(last, 16)), last)}"
            return rank(int(value)) if name in REVISION_MEMBERS else leases[value] if name == "lease" else value

        leases = {lease: f"lease {rank}" for rank, lease in enumerate(self.leases)}
        visit(self.transcript, revisions.add)
        return visit(self.transcript, sorted(revisions).index)


@pytest.mark.parametrize("protocol", [JSON, GRPC])
def test_elections_get_the_same_answers(host, gala, protocol):
    etcd = Etcd(host)
    with etcd.process:
        expected = Script(protocol, [etcd.url]).run()
        etcd.remove()
    _, secret = gala.create(f"elections-{protocol.__name__.lower()}")
    found = Script(lambda url: protocol(url, secret), gala.urls.values()).run()
    for step, (etcds, galas) in enumerate(itertools.zip_longest(expected, found)):
        assert etcds == galas, f"step {step}"
