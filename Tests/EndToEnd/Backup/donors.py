"""The data that is backed up, and the load during a backup."""

import contextlib
import itertools
import random
import threading

from harness import (
    ROOT,
    Client,
    gift,
    wait_for,
)
from harness.transport import connect, exchange


class Donors:
    """Users with money in their wallets, and the events that they give to."""

    def __init__(self, cluster, count):
        self.cluster = cluster
        self.names = [f"donor{number}" for number in range(count)]
        self.keys = itertools.count()
        self.users = [Client(cluster).sign_up(name) for name in self.names]
        for user in self.users:
            top_up = {"amount": 90_000_000, "currency": "USD", "source": "tok_ok"}
            user.must("POST", "/v1/wallet/top-ups", top_up, key="opening")
        causes = [{"name": f"Cause {number}", "currency": "USD"} for number in range(8)]
        self.events = [self.users[0].must("POST", "/v1/events", cause)["id"] for cause in causes]
        (cluster.directory / "tokens").write_text("\n".join(user.token for user in self.users) + "\n")
        (cluster.directory / "events").write_text("\n".join(self.events) + "\n")

    def count(self):
        return sum(Client(self.cluster).must("GET", f"/v1/events/{event}/totals")["count"] for event in self.events)

    def fill(self, count):
        """Donates until there are at least `count` donations."""
        while (missing := count - self.count()) > 20_000:
            self.wrk(256, seconds=missing // 20_000).communicate()
        with self.giving(pause=0):
            wait_for(lambda: self.count() >= count, "the donations arrive", seconds=600)

    def wrk(self, connections, seconds):
        script, url = ROOT / "Benchmarks/HTTP/donations.lua", self.cluster[1].url
        options = f"-t 1 -c {connections} -d {seconds} --timeout 30"
        return self.cluster.spawn(f"exec wrk {options} -s {script} {url} -- wrk{next(self.keys)} tokens events 0")

    @contextlib.contextmanager
    def giving(self, pause=0.005):
        """Donates through node 1 in the background. Yields the list of the responses' statuses."""
        statuses, stop = [], threading.Event()

        def give():
            with contextlib.closing(connect(self.cluster[1].url)) as connection:
                while not stop.wait(pause):
                    body = gift(random.choice(self.events), random.randint(1, 100))
                    token, key = random.choice(self.users).token, f"gift{next(self.keys)}"
                    headers = {"Authorization": f"Bearer {token}", "Idempotency-Key": key}
                    statuses.append(exchange(connection, "POST", "/v1/donations", body, headers).status)

        threads = [threading.Thread(target=give, daemon=True) for _ in range(4)]
        for thread in threads:
            thread.start()
        try:
            yield statuses
        finally:
            stop.set()
            for thread in threads:
                thread.join()
