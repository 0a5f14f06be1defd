"""Sweeps the free space of small disks, with large and small tables and each way of deleting. Needs root, for tmpfs.

In every case, the space returns, or the deletion is refused until the space that `doctor` names has been added.
Meanwhile another namespace renews its lease, and no disk falls below 160 MiB. Each case has its own cluster and
mostly waits for garbage collection, so several run at once. With `--short`, a case ends as soon as its keys are gone.
"""

import itertools
import os
import random
import re
import shutil
import threading
import time
from concurrent.futures import ThreadPoolExecutor

import pytest
from harness import Cluster, say, wait_for
from Namespaces.application import Application
from Nodes.procedures import mount_tmpfs
from Nodes.test_disk_levels import AMPLE_MEBIBYTES, LEVELS, MEBIBYTE, flush_and_trim, leave_free, metric, table_bytes

# The free MiB, and whether they are in addition to the size of the tables. "none" rises through the levels that refuse.
SPACES = {
    "none": (0, False),
    "short": (210, False),
    "scant": (198, True),
    "reserve": (245, True),
    "tight": (400, True),
    "ample": (3000, True),
}
TABLES = {"large": [], "small": ["--tiny-caches"]}
WAYS = ("batches", "range", "keys", "namespace", "lease", "ttl")
VALUE_BYTES = MEBIBYTE // 2
TTL_SECONDS = 45
# Longer than a round of retention, garbage collection and compaction.
STALL_SECONDS = 150
# Concurrent loads would only make each other time out.
LOADING = threading.Lock()


class Case:
    def __init__(self, host, options, space, tables, way):
        self.name, self.options, self.space, self.way = f"{space}-{tables}-{way}", options, space, way
        self.cluster = Cluster(host, size=options.nodes, directory=host.directory / self.name)
        self.cluster.configure({"store": {"retentionSeconds": 30}})
        for node in self.cluster:
            node.arguments += TABLES[tables]
            if not mount_tmpfs(node, AMPLE_MEBIBYTES):
                pytest.skip("mounting a tmpfs needs root")
        self.keys = [f"big/{number}" for number in range(options.mebibytes * MEBIBYTE // VALUE_BYTES)]
        self.is_over = threading.Event()
        self.threads, self.errors = [], []
        self.least_free, self.added, self.renewals = float("inf"), 0, 0

    def run(self):
        try:
            with LOADING:
                self.load()
            began = time.monotonic()
            self.shrink_disks(*SPACES[self.space])
            if self.space == "none":
                self.pass_the_levels_that_refuse()
            else:
                self.watch()
                self.repeat(self.delete, 1)
            if self.options.short:
                self.await_keys_gone()
            else:
                self.await_space()
        finally:
            self.is_over.set()
            for thread in self.threads:
                thread.join()
            self.cluster.kill()
            for node in self.cluster:
                shutil.rmtree(node.data / "engine", ignore_errors=True)
                shutil.rmtree(node.data / "log", ignore_errors=True)
        assert self.least_free >= 160 * MEBIBYTE, f"a disk had only {self.least_free // MEBIBYTE} MiB free"
        assert not self.errors, self.errors[0]
        say(
            f"{self.name}: {time.monotonic() - began:.0f} s, {self.added} MiB added, "
            f"at least {self.least_free // MEBIBYTE} MiB free, {self.renewals} renewals"
        )

    # Setting up

    def load(self):
        self.cluster.bootstrap()
        self.app, self.neighbour = (Application.create(self.cluster, name) for name in ("large", "neighbour"))
        self.kept, self.ended, self.lease = self.neighbour.lease(3600), self.neighbour.lease(3600), self.app.lease(3600)
        self.token = self.neighbour.lock("leader", self.kept)
        self.neighbour.must("PUT", f"/kv/instance?lease={self.ended}", os.urandom(6_000))
        self.api_key = self.cluster.operator.must("POST", "/v1/api-keys", {"name": "old", "scopes": ["cluster"]})["id"]
        query = {"lease": f"?lease={self.lease}", "ttl": f"?ttlSeconds={TTL_SECONDS}"}.get(self.way, "")
        # In shuffled order, the tables overlap, and one compaction must merge them all.
        for key in random.Random(1).sample(self.keys, len(self.keys)):
            self.app.must("PUT", f"/kv/{key}{query}", os.urandom(VALUE_BYTES))

    def leave(self, mebibytes, level):
        for node in self.cluster:
            leave_free(node, mebibytes * MEBIBYTE)
        self.await_level(level)

    def await_level(self, level):
        index = LEVELS.index(level)
        wait_for(lambda: all(metric(node, "gala_disk_level") == index for node in self.cluster), level, 30)
        # For the reports to reach the other nodes.
        time.sleep(1)

    def are_tables_steady(self):
        before = [table_bytes(node) for node in self.cluster]
        time.sleep(3)
        return before == [table_bytes(node) for node in self.cluster]

    def shrink_disks(self, mebibytes, is_beyond_tables):
        flush_and_trim(self.cluster)
        # A compaction or split that the load has started would go on in space that it was given before the shrinking.
        wait_for(self.are_tables_steady, "the end of the load's compactions", STALL_SECONDS)
        for node in self.cluster:
            leave_free(node, mebibytes * MEBIBYTE + (table_bytes(node) if is_beyond_tables else 0))
        time.sleep(2)

    # In the background

    def repeat(self, step, seconds):
        """Repeats a step until it returns true or fails, or the case is over."""

        def work():
            try:
                while not step() and not self.is_over.wait(seconds):
                    pass
            except Exception as error:
                self.errors.append(f"{step.__name__}: {error}")

        self.threads.append(threading.Thread(target=work))
        self.threads[-1].start()

    def watch(self):
        def measure():
            self.least_free = min(self.least_free, *(shutil.disk_usage(node.data).free for node in self.cluster))

        def renew():
            self.neighbour.must("POST", f"/leases/{self.kept}/renewals", final=[503])
            self.renewals += 1

        self.repeat(measure, 0.05)
        self.repeat(renew, 1)

    def is_admitted(self, response):
        if response.status == 503:
            assert response.json["code"] == "disk-full", response
            return False
        # The end of a large lease may take longer than a request.
        response.expect(200, 204, 404, *([504] if self.way == "lease" else []))
        return True

    def delete(self):
        """Returns whether the deletion has been admitted."""
        match self.way:
            case "batches":
                return self.delete_in_batches()
            case "range":
                is_admitted = self.is_admitted(self.app.ask("DELETE", "/kv?prefix=big/", final=[503]))
                return is_admitted or self.delete_in_batches()
            case "keys":
                while self.keys and self.is_admitted(self.app.ask("DELETE", f"/kv/{self.keys[-1]}", final=[503])):
                    self.keys.pop()
                return not self.keys
            case "namespace":
                return self.is_admitted(self.cluster.operator.ask("DELETE", "/v1/namespaces/large", final=[503]))
            case "lease":
                return self.is_admitted(self.app.ask("DELETE", f"/leases/{self.lease}", final=[503, 504]))
            case "ttl":
                return True

    def delete_in_batches(self):
        with self.cluster.spawn("exec galactl kv delete --prefix big/ --namespace large --batches") as process:
            while process.poll() is None:
                if self.is_over.wait(0.2):
                    return False
            errors = process.stderr.read()
        assert process.returncode == 0 or "disk-full" in errors, errors
        return process.returncode == 0

    # The operator

    def pass_the_levels_that_refuse(self):
        self.await_level("full")
        self.repeat(self.delete, 1)
        self.leave(120, "spent")
        self.leave(190, "collecting")
        self.watch()
        assert self.app.refusal("DELETE", "/kv?prefix=big/", status=503) == "disk-full"
        for path in (f"/locks/leader?token={self.token}", f"/leases/{self.ended}"):
            self.neighbour.must("DELETE", path, final=[503])
        self.cluster.operator.must("DELETE", f"/v1/api-keys/{self.api_key}", final=[503])
        self.cluster.run("galactl kv delete greeting", code=1, words="enlarge its disk by")
        self.add_the_missing_space()

    def add_the_missing_space(self):
        report = self.cluster.run("galactl doctor", code=1).stdout
        for node in self.cluster:
            advice = re.search(rf"node {node.id} is at the level .* enlarge its disk by (\d+) MiB", report)
            assert advice, report
            leave_free(node, shutil.disk_usage(node.data).free + int(advice[1]) * MEBIBYTE)
        self.added += int(advice[1])

    def await_keys_gone(self):
        wait_for(lambda: self.errors or not self.app.must("GET", "/kv?limit=1&keysOnly=true")["items"], "no keys", 60)

    def await_space(self):
        if self.way == "ttl":
            # The deletion begins only then.
            time.sleep(TTL_SECONDS)
        least, since = float("inf"), time.monotonic()
        while not self.errors and least > self.options.mebibytes * MEBIBYTE / 8:
            size = max(table_bytes(node) for node in self.cluster)
            if size < least - MEBIBYTE:
                least, since = size, time.monotonic()
            if time.monotonic() - since > STALL_SECONDS:
                assert self.space in ("short", "scant") and not self.added, f"{size // MEBIBYTE} MiB of tables remain"
                self.cluster.operator.send("DELETE", "/v1/kv/greeting").expect(503)
                assert size < (self.options.mebibytes + 16) * MEBIBYTE, "admitted deletions have kept their copies"
                self.add_the_missing_space()
                since = time.monotonic()
            time.sleep(1)


def test_space_returns_or_the_deletion_is_refused(own_host, options):
    chosen = [each for each in itertools.product(SPACES, TABLES, WAYS) if re.search(options.only, "-".join(each))]
    assert chosen, f"no case matches {options.only}"
    cases = [Case(own_host, options, *each) for each in chosen]
    pool = ThreadPoolExecutor(options.jobs)
    # After an interruption, no further case begins.
    own_host.cleanup.callback(pool.shutdown, wait=False, cancel_futures=True)
    runs = {case.name: pool.submit(case.run) for case in cases}
    failures = {name: run.exception() for name, run in runs.items() if run.exception()}
    assert not failures, "\n".join(f"{name}: {error!r}" for name, error in failures.items())
