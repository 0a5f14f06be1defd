"""Leases, locks and watches last through a rolling upgrade and its rollback.

A holder renews a short lease, and writes under its lock's token. A second lease waits for that lock, two others take
turns at another, and one watcher follows the writes through each node.
"""

import base64
import concurrent.futures
import threading
import time

from harness import Cluster, say, wait_for
from Namespaces.application import Application, encoded, fenced
from Upgrade.test_rolling_upgrade import finalize, has_newer_level, switch_back_and_forth

TTL_SECONDS = 10


class LiveApplication:
    def __init__(self, cluster):
        self.app = app = Application.create(cluster, "shop")
        self.is_over = threading.Event()
        self.cursor = app.cursor()
        self.holder, self.waiter, *self.rivals = (app.lease(TTL_SECONDS) for _ in range(4))
        app.must("PUT", f"/kv/instances/holder?lease={self.holder}", b"up")
        self.token = app.lock("leader", self.holder)
        queued = {"lease": self.waiter, "waitSeconds": 1, "stayQueued": True}
        assert app.refusal("POST", "/locks/leader", queued, status=409) == "lock-held"
        self.written, self.tokens = [], []
        self.watched = {node: [] for node in cluster.nodes}

    def start(self, pool):
        tasks = [pool.submit(self.renew), pool.submit(self.write)]
        tasks += [pool.submit(self.take_turns, lease) for lease in self.rivals]
        return tasks + [pool.submit(self.watch, node) for node in self.watched]

    def renew(self):
        while not self.is_over.wait(TTL_SECONDS / 5):
            for lease in (self.holder, self.waiter, *self.rivals):
                self.app.must("POST", f"/leases/{lease}/renewals")

    def write(self):
        while not self.is_over.wait(0.1):
            number = str(len(self.written))
            write = {"id": f"write-{number}", "writes": [{"key": "log", "value": encoded(number)}]}
            self.app.must("POST", "/transactions", fenced("leader", self.token) | write)
            self.written.append(number)

    def take_turns(self, lease):
        while not self.is_over.is_set():
            token = self.app.must("POST", "/locks/turn", {"lease": lease, "waitSeconds": 20})["token"]
            self.tokens.append(int(token))
            time.sleep(0.2)
            assert self.tokens[-1] == int(token), "the lock has two holders"
            self.app.must("DELETE", f"/locks/turn?token={token}")

    def watch(self, node):
        """Continues on another node while its own is down, so that cursors pass between the releases."""
        cursor = self.cursor
        while not self.is_over.is_set():
            nodes = [node] if self.app.cluster[node].is_serving else None
            page = self.app.must("GET", f"/watch?key=log&cursor={cursor}&waitSeconds=1", nodes=nodes)
            events = [event for commit in page["items"] for event in commit["events"]]
            self.watched[node] += [base64.b64decode(event["value"]).decode() for event in events]
            cursor = page["nextCursor"]

    def await_progress(self, tasks):
        writes, turns = len(self.written) + 10, len(self.tokens) + 4

        def has_progressed():
            for task in tasks:
                if task.done():
                    task.result()
            return len(self.tokens) >= turns and all(len(seen) >= writes for seen in self.watched.values())

        wait_for(has_progressed, "writes, events and grants")

    def check_histories(self):
        for seen in self.watched.values():
            assert seen == self.written[: len(seen)]
        assert [value for _, value in self.app.events("log", self.cursor)] == self.written
        assert self.tokens == sorted(set(self.tokens))

    def check_expiry(self):
        """Nobody renews the holder's lease any longer."""
        app = self.app

        def has_passed_on():
            app.must("POST", f"/leases/{self.waiter}/renewals")
            return app.must("GET", "/locks/leader")["lease"] == self.waiter

        wait_for(has_passed_on, "the lock to pass to its waiter", 2 * TTL_SECONDS)
        assert int(app.lock("leader", self.waiter)) > int(self.token)
        assert app.refusal("POST", "/transactions", fenced("leader", self.token), status=409) == "stale-token"
        assert app.events("instances/", self.cursor) == [("instances/holder", "up"), ("instances/holder", None)]


def test_leases_locks_and_watches_outlast_an_upgrade(own_host, options):
    cluster = Cluster(own_host, programs=options.old).configure(certificates=True).bootstrap()
    live = LiveApplication(cluster)
    with concurrent.futures.ThreadPoolExecutor(8) as pool:
        tasks = live.start(pool)
        try:
            live.await_progress(tasks)
            switch_back_and_forth(cluster, options)
            live.await_progress(tasks)
            if has_newer_level(own_host, options):
                finalize(cluster)
                live.await_progress(tasks)
        finally:
            live.is_over.set()
    for task in tasks:
        task.result()
    live.check_expiry()
    live.check_histories()
    cluster.run("galactl verify")
    say(f"{len(live.written)} fenced writes were watched once and in order, beside {len(live.tokens)} grants")
