"""A running `galactl backup follow`, and what its cluster says about it."""

import json
import time

from harness import wait_for


class ContinuousBackup:
    def __init__(self, cluster, command, name="continuous-backup"):
        self.cluster, self.command = cluster, command
        self.log = cluster.directory / f"{name}.log"
        self.start()

    def start(self):
        self.cluster.save_credentials()
        self.process = self.cluster.host.spawn(f"exec {self.command}", self.cluster.directory, log=self.log)

    def stop(self):
        self.process.terminate()
        assert self.process.wait(30) == 0, self.log.read_text()

    def await_line(self, words, count=1, seconds=120):
        wait_for(lambda: self.log.read_text().count(words) >= count, f"the continuous backup says {words!r}", seconds)

    def await_checkpoint(self):
        """Returns once everything that was written before the call is stored, but for an idle cluster's own."""
        now = int(self.cluster.operator.must("GET", "/v1/backup")["timestamp"])
        for _ in range(3):
            now = wait_for(lambda now=now: self.checkpoint(after=now), "a checkpoint is recorded")

    def checkpoint(self, after):
        found = int(self.cluster.operator.must("GET", "/v1/backup").get("follower", {}).get("checkpoint", 0))
        return found if found > after else None


def finding(cluster, name):
    """Returns the status and the text of one of doctor's checks."""
    checks = cluster.operator.must("GET", "/v1/cluster/checks")["checks"]
    return next((check["status"], check["detail"]) for check in checks if check["name"] == name)


def windows(cluster, destination):
    return json.loads(cluster.run(f"galactl backup list {destination} --output json").stdout)


def seconds_ago(timestamp, moment=None):
    return (moment or time.time()) - (int(timestamp) >> 18) / 1000
