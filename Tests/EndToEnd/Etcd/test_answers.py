"""The same seeded requests give the same responses and watch events from Gala's gateway and from etcd.

Each seed runs through JSON and through gRPC, and ends with compactions.
Requests go to Gala's nodes in turn, while its namespace is split between the keys and before the leases. Before the
comparison, revisions and leases are replaced by their ranks, and the events of one revision are sorted by key.
Errors are compared by status and code, and by text if it is one of etcd's own, which clients match.
"""

import base64
import collections
import concurrent.futures
import itertools
import json
import random
import threading
import time

import pytest
from harness import Failed, say, wait_for

from .generator import KEYS, Generator, Lease, Revision, encoded
from .protocols import GRPC, JSON
from .systems import Etcd

FUTURE = 1 << 61
UNKNOWN_LEASE = 12345
WATCHES = 12
REVISION_MEMBERS = ["revision", "create_revision", "mod_revision", "compact_revision", "rev"]
EVERYTHING = {"key": encoded(b"\0"), "range_end": encoded(b"\0")}


class Side:
    """One system, and the numbers that it has given to revisions and leases."""

    def __init__(self, connections):
        self.connections = itertools.cycle(connections)
        self.revisions, self.leases = [], []
        self.revisions.append(int(self.send("kv/range", EVERYTHING).json["header"]["revision"]))

    def render(self, body):
        def number(symbol):
            if isinstance(symbol, Revision):
                value = FUTURE if symbol.rank is None else self.revisions[symbol.rank]
            else:
                value = UNKNOWN_LEASE if symbol.rank is None else self.leases[symbol.rank]
            return str(value) if symbol.is_text else value

        return body if isinstance(body, bytes) else json.dumps(body, default=number).encode()

    def send(self, path, body):
        return next(self.connections).call(path, self.render(body))

    def normalized(self, value, name=None):
        if isinstance(value, list):
            items = [self.normalized(item) for item in value]
            return sorted(items, key=str) if name in ("keys", "leases") else items
        if isinstance(value, dict):
            if name == "header":
                revision = value.get("revision")
                # In both systems, a step before a transaction's first write reports the commit's revision minus one.
                if value == {"revision": str(self.revisions[-1] - 1)}:
                    revision = str(self.revisions[-2])
                return {"members": sorted(value), "revision": self.normalized(revision, "revision")}
            if "grantedTTL" in value:
                value = value | {"TTL": 0 < int(value["TTL"]) <= int(value["grantedTTL"])}
            return {name: self.normalized(member, name) for name, member in value.items()}
        numbers = dict.fromkeys(REVISION_MEMBERS, self.revisions)
        known = (numbers | {"ID": self.leases, "lease": self.leases}).get(name, [])
        return f"#{known.index(int(value))}" if known and isinstance(value, str) and int(value) in known else value


class Watch:
    """Reads a stream on a thread."""

    def __init__(self, side, body):
        self.side, self.messages = side, []
        stream = next(side.connections).stream("watch", side.render(body))
        self.created = next(stream)
        threading.Thread(target=self.messages.extend, args=(stream,), daemon=True).start()

    def events(self):
        assert all("events" in message.get("result", {}) for message in self.messages), self.messages[-1]
        return [event for message in self.messages for event in message["result"]["events"]]

    def finish(self, rank):
        """Returns everything, once an event of the revision with that rank has arrived."""
        revision = self.side.revisions[rank]
        wait_for(lambda: any(int(event["kv"]["mod_revision"]) == revision for event in self.events()), "the last event")
        commits = itertools.groupby(self.events(), lambda event: event["kv"]["mod_revision"])
        events = [sorted(events, key=lambda event: base64.b64decode(event["kv"]["key"])) for _, events in commits]
        return self.side.normalized([self.created, *events])


class Run:
    def __init__(self, seed, etcd, gala):
        self.seed, self.etcd, self.gala = seed, etcd, gala
        self.generator = Generator(random.Random(seed))
        self.watches = []
        self.outcomes = collections.Counter()

    def expect_equal(self, what, expected, found):
        if expected != found:
            raise Failed(
                f"seed {self.seed}, after {self.outcomes.total()} requests: {what}\netcd: {expected}\nGala: {found}"
            )

    def send(self, path, body):
        expected, found = self.etcd.send(path, body), self.gala.send(path, body)
        what = f"{path} {body}"
        self.expect_equal(f"{what}\n{expected}\n{found}", expected.status, found.status)
        self.outcomes[expected.status] += 1
        if "error" in expected.json:
            names = ["code", "error", "message"] if expected.json["error"].startswith("etcdserver:") else ["code"]
            return self.expect_equal(what, *([answer.json[name] for name in names] for answer in (expected, found)))
        has_written = int(expected.json.get("header", {}).get("revision", 0)) > self.etcd.revisions[-1]
        for side, answer in ((self.etcd, expected.json), (self.gala, found.json)):
            if has_written:
                assert int(answer["header"]["revision"]) > side.revisions[-1], what
                side.revisions.append(int(answer["header"]["revision"]))
            if path == "lease/grant":
                side.leases.append(int(answer["ID"]))
        self.generator.revisions, self.generator.leases = len(self.etcd.revisions), len(self.etcd.leases)
        return self.expect_equal(what, self.etcd.normalized(expected.json), self.gala.normalized(found.json))

    def watch(self, body):
        self.watches.append((body, Watch(self.etcd, body), Watch(self.gala, body)))

    def finish(self):
        """Ends with a put and a deletion of every key, so that each watch has a last event. Returns their number."""
        self.send("lease/grant", {"TTL": 3600})
        lease = Lease(len(self.etcd.leases) - 1, is_text=True)
        self.send("kv/txn", {"success": [{"request_put": {"key": encoded(key), "lease": lease}} for key in KEYS]})
        self.send("lease/revoke", {"ID": lease})
        count = 0
        for body, *watches in self.watches:
            last = -2 if body["create_request"].get("filters") in ([1], ["NODELETE"]) else -1
            expected, found = (watch.finish(last) for watch in watches)
            for pair in itertools.zip_longest(expected, found):
                self.expect_equal(f"watch {body}", *pair)
            count += sum(map(len, expected[1:]))
        return count

    def compact(self, requests):
        """This comes last, because it depends on timing whether a compaction overtakes an open watch."""
        self.send("kv/compaction", {"revision": Revision(len(self.etcd.revisions) // 2, is_text=True)})
        for number in range(requests):
            if number % 10 == 0:
                self.send("kv/compaction", {"revision": self.generator.revision()})
            self.send(*self.generator.request())
        ends = []
        for side in (self.etcd, self.gala):
            watch = Watch(side, {"create_request": EVERYTHING | {"start_revision": Revision(1, is_text=True)}})
            end = side.normalized(wait_for(watch.messages.copy, "the watch is cancelled")[0]["result"])
            ends.append((end.get("canceled"), end.get("compact_revision")))
        self.expect_equal("a watch below the compaction", *ends)


def compare(host, gala, protocol, name, seed, requests):
    etcd = Etcd(host, protocol.peer)
    namespace, secret = gala.create(name)
    run = Run(seed, Side([protocol(etcd.url)]), Side([protocol(url, secret) for url in gala.urls.values()]))
    run.watch({"create_request": EVERYTHING | {"prev_kv": True}})
    # Tables 1 and 3 have the keys and the leases.
    cuts = [b"\3", *(b"\1" + key for key in run.generator.random.sample(KEYS, 3))]
    with etcd.process, concurrent.futures.ThreadPoolExecutor(1) as operator:
        splits = []
        for number in range(requests):
            if number % (requests // WATCHES) == 1:
                run.watch(run.generator.watch())
            if number and number % (requests // 5) == 0 and cuts:
                splits.append(operator.submit(gala.split, namespace, cuts.pop()))
            run.send(*run.generator.request())
        # On a slow host, the splits take longer.
        while not splits[-1].done():
            run.send(*run.generator.request())
        for split in splits:
            split.result()
        events = run.finish()
        run.compact(requests // 5)
        etcd.remove()
    say(f"seed {seed}: {dict(sorted(run.outcomes.items()))} by status, {events} events, {len(splits)} splits")


class Stalls(threading.Thread):
    """Counts the times at which the whole host stood still for long enough to make a request time out."""

    count = 0

    def run(self):
        while True:
            began = time.monotonic()
            time.sleep(0.2)
            self.count += time.monotonic() - began > 3


@pytest.mark.parametrize("protocol", [JSON, GRPC])
def test_random_requests_get_the_same_answers(host, gala, options, protocol):
    stalls = Stalls(daemon=True)
    stalls.start()
    for seed in range(options.seed, options.seed + options.seeds):
        for attempt in itertools.count():
            before = stalls.count
            try:
                compare(host, gala, protocol, f"{protocol.__name__.lower()}-{seed}-{attempt}", seed, options.requests)
                break
            except (AssertionError, OSError):
                time.sleep(0.5)
                if stalls.count == before or attempt == 3:
                    raise
                say(f"seed {seed} begins again, because the host stood still")
