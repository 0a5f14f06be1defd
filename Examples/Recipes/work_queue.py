#!/usr/bin/env python3
"""Adds jobs to a queue, or works on them. A job whose worker dies or stalls goes to another one, and finishes once."""

import argparse
import time
import uuid
from collections.abc import Iterator
from typing import Any

import gala

QUEUE, JOBS, CLAIMS, FINISHED = "queue/", "queue/jobs/", "queue/claims/", "finished-jobs"


def items(namespace: gala.Namespace, prefix: str, limit: int) -> Iterator[Any]:
    """A page may be short, or even empty, and still have a successor."""
    page = namespace.request("GET", "/kv", prefix=prefix, limit=limit)
    yield from page["items"]
    while page["nextCursor"]:
        page = namespace.request("GET", "/kv", prefix=prefix, limit=limit, cursor=page["nextCursor"])
        yield from page["items"]


def attempt(namespace: gala.Namespace, lease: gala.Lease, **members: object) -> str | None:
    """Returns the transaction's timestamp, or None if another worker has come first."""
    try:
        return str(namespace.transact(lease.valid_until, **members)["timestamp"])
    except gala.Refused as refusal:
        if refusal.code != "check-failed":
            raise
        return None


def perform(text: str, lease: gala.Lease, seconds: int) -> None:
    """Stands for the real work, which must be safe to repeat. A renewal raises an error if the claim may have ended."""
    print(f"started {text}", flush=True)
    for _ in range(seconds):
        time.sleep(1)
        lease.renew()


def work_on_next(namespace: gala.Namespace, lease: gala.Lease, seconds: int) -> bool:
    """Returns False if no job is free."""
    claimed = {item["key"] for item in items(namespace, CLAIMS, 1000)}
    for job in items(namespace, JOBS, min(len(claimed) + 1, 1000)):
        claim = CLAIMS + job["key"].removeprefix(JOBS)
        if claim in claimed:
            continue
        version = attempt(
            namespace,
            lease,
            checks=[{"key": job["key"], "exists": True}],
            writes=[{"key": claim, "value": "", "insert": True, "lease": lease.id}],
        )
        if version is None:
            return True
        text = gala.decoded(job["value"])
        perform(text, lease, seconds)
        finished = attempt(
            namespace,
            lease,
            checks=[{"key": claim, "version": version}],
            writes=[{"key": job["key"], "delete": True}, {"key": claim, "delete": True}],
            adds=[{"key": FINISHED, "delta": 1}],
        )
        if finished:
            print(f"finished {text}", flush=True)
        return True
    return False


def work(namespace: gala.Namespace, lease: gala.Lease, seconds: int) -> None:
    wait = min(max(lease.ttl_seconds // 3, 1), 60)
    while True:
        lease.renew()
        # The cursor is older than the lists, so no new job and no end of a claim is missed.
        cursor = namespace.request("GET", "/kv", prefix=JOBS, limit=1, keysOnly="true")["watchCursor"]
        if not work_on_next(namespace, lease, seconds):
            namespace.request("GET", "/watch", wait=wait, prefix=QUEUE, cursor=cursor, waitSeconds=wait)


def main(namespace: gala.Namespace, options: argparse.Namespace) -> None:
    for text in options.jobs:
        key = f"{JOBS}{time.time_ns():020}-{uuid.uuid4().hex}"
        try:
            namespace.transact(time.monotonic() + 120, writes=[{"key": key, "value": gala.encoded(text)}])
        except TimeoutError:
            raise SystemExit(f"{text} may have been added; the jobs after it were not") from None
    while not options.jobs:
        try:
            with gala.Lease(namespace, options.ttl) as lease:
                work(namespace, lease, options.seconds)
        except gala.Refused as refusal:
            # Start again with a new lease, which frees the old one's claim.
            if refusal.code not in ("conflict", "cursor-expired", "snapshot-too-old"):
                raise


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("jobs", nargs="*", help="to add; without any, this is a worker")
    parser.add_argument("--seconds", type=int, default=0, help="that each job takes")
    parser.add_argument("--ttl", type=int, default=10, help="seconds until a dead worker's job is free again")
    gala.run(parser, main)
