"""Prints the table of docs/operating/backup-s3.md: what a continuous backup with `--verify-every 6` costs in 30 days.

The checkpoints are counted at their real pace. A listing, a read-back and a full backup are counted once each, without
their requests for the log, which grow through the day. Those follow from the measured sizes of a file and of an entry.
"""

import collections
import contextlib
import math
import secrets
import threading
import time

import pytest
from Backup.donors import Donors
from Backup.following import ContinuousBackup
from harness import Cluster, Sandbox, check, gift, say, wait_for
from s3 import BUCKET, start_recorded_s3

DAYS, DAY, PAGE = 30, 86_400, 1_000
# The continuous backup's settings
KEEP, LIST_SECONDS, VERIFY_SECONDS = 7, 600, 6 * 3_600
GIFT_SECONDS = 4


@contextlib.contextmanager
def giving(donors):
    stop = threading.Event()

    def give():
        while not stop.wait(GIFT_SECONDS):
            donors.users[0].must("POST", "/v1/donations", gift(donors.events[0], 100), key=f"gift{next(donors.keys)}")

    thread = threading.Thread(target=give, daemon=True)
    thread.start()
    try:
        yield
    finally:
        stop.set()
        thread.join()


def tally(requests, times=1):
    counts = collections.Counter()
    for each in requests:
        counts.update({each.kind: times, "sent": each.sent * times, "received": each.received * times})
    return counts


def between(requests, is_mark, count=1, seconds=300):
    """Waits for some periods that begin with a marked request, and returns their requests."""
    start = len(requests)

    def marks():
        return [index for index in range(start, len(requests)) if is_mark(requests[index])]

    wait_for(lambda: len(marks()) > count, "the continuous backup's next requests", seconds, 1)
    return requests[marks()[0] : marks()[count]]


def is_log(request):
    return "/log/" in request.name


def is_pruning(request):
    return request.kind == "LIST" and is_log(request) and list(request.query) == ["delimiter", "list-type", "prefix"]


def measure(cluster, requests, command, seconds):
    backup = ContinuousBackup(cluster, command)

    def restart(options):
        backup.process.terminate()
        backup.process.wait(60)
        count = backup.log.read_text().count("can be restored")
        backup.command = f"{command} {options}"
        backup.start()
        backup.await_line("can be restored", count + 1)
        backup.await_checkpoint()

    backup.await_line("can be restored")
    for _ in range(KEEP - 1):
        cluster.run("galactl backup full")
    backup.await_checkpoint()
    start = len(requests)
    cluster.run("galactl backup full")
    backup.await_checkpoint()
    full = requests[start:]

    # The next listing is then ten minutes away.
    restart("")
    start = len(requests)
    time.sleep(seconds)
    first, *_, last = [index for index in range(start, len(requests)) if requests[index].kind == "PUT"]
    steady, seconds = requests[first:last], requests[last].time - requests[first].time
    check(all(map(is_log, steady)), f"{len(steady)} requests in {seconds:.0f} s concern only the log", steady)
    restart("--verify-every-seconds 15")
    read_back = between(requests, is_pruning)
    restart("--list-every-seconds 10")
    listing = between(requests, lambda each: each.name.endswith("/history.json"))
    backup.process.kill()

    stored = [each.sent for each in steady if each.kind == "PUT"]
    files_per_second, file_bytes = len(stored) / seconds, sum(stored) / len(stored)
    pages = sorted((each.entries, each.received) for each in requests if each.kind == "LIST" and is_log(each))
    entry_bytes = (pages[-1][1] - pages[0][1]) / (pages[-1][0] - pages[0][0])
    month = tally(steady, DAYS * DAY / seconds)
    month["DELETE"] = month["PUT"]
    for work, daily in ((full, 1), (read_back, DAY // VERIFY_SECONDS - 1), (listing, DAY // LIST_SECONDS)):
        month += tally([each for each in work if not is_log(each)], DAYS * daily)

    def list_log(age):
        files = age * files_per_second
        month.update({"LIST": DAYS * max(1, math.ceil(files / PAGE)), "received": DAYS * files * entry_bytes})

    for age in range(0, DAY, LIST_SECONDS):
        list_log(age)
    for age in range(0, DAY, VERIFY_SECONDS):
        list_log(age)
        month.update({"GET": DAYS * age * files_per_second, "received": DAYS * age * files_per_second * file_bytes})
        # Pruning lists all that is kept.
        list_log((KEEP - 1) * DAY + (age or DAY))
    full_bytes = sum(each.sent for each in full if each.name.endswith(".lz4.enc"))
    say(f"a checkpoint has {file_bytes:.0f} bytes, its entry {entry_bytes:.0f}, and a full backup {full_bytes}")
    return month


@pytest.mark.parametrize("load", ["idle", "busy"])
def test_monthly_cost(own_host, options, weed, load):
    settings = {"security": {"tokenSeconds": 86_400}}
    cluster = Cluster(own_host, load, 1).configure(settings, sandbox=Sandbox(own_host)).bootstrap()
    requests, donors = start_recorded_s3(cluster, weed), Donors(cluster, 1)
    (cluster.directory / "key").write_text(secrets.token_hex(32))
    (cluster.security / "node.json").write_text("{}")
    command = f"galactl backup follow s3://{BUCKET}/gala --key-file key --settings {cluster.security}"
    with giving(donors) if load == "busy" else contextlib.nullcontext():
        month = measure(cluster, requests, command, options.seconds)
    counts = [f"{month[kind]:,.0f} {kind}" for kind in ("PUT", "LIST", "GET", "DELETE")]
    say(f"{load}: {', '.join(counts)}; {month['sent'] / 1e6:,.0f} MB sent, {month['received'] / 1e6:,.0f} MB received")
