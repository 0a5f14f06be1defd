"""A single node with default settings uses its disk: space that is about to return stops no writer for long.

Needs root, for tmpfs.
"""

import os
import random
import time

import pytest
from Backup.following import ContinuousBackup, finding
from harness import Cluster, say, wait_for
from Namespaces.application import Application
from Nodes.procedures import mount_tmpfs
from Nodes.test_disk_levels import MEBIBYTE, table_bytes

SMALL_DISK_MEBIBYTES = 2048
KEYS = 40
VALUE_BYTES = 250_000
MAX_WAIT_SECONDS = 60
BINARY = {"Content-Type": "application/octet-stream"}


def start(host, mebibytes):
    cluster = Cluster(host, size=1).configure()
    if not mount_tmpfs(cluster[1], mebibytes):
        pytest.skip("mounting a tmpfs needs root")
    return cluster.bootstrap()


def put_patiently(client, path, value):
    """Repeats a put that is refused, and returns the seconds until it succeeded."""
    began = time.monotonic()
    while (response := client.send("PUT", path, value, headers=BINARY)).status == 503:
        assert time.monotonic() - began < 3 * MAX_WAIT_SECONDS, response
        time.sleep(0.5)
    response.expect()
    return time.monotonic() - began


@pytest.mark.parametrize("space", ["/v1", "/v1/namespaces/large"], ids=["operator", "namespace"])
def test_overwrites_never_wait_for_long(own_host, options, space):
    cluster = start(own_host, SMALL_DISK_MEBIBYTES)
    application = Application.create(cluster, "large", quotaBytes=100 << 30)
    client = cluster.operator if space == "/v1" else application.client
    (cluster.directory / "backup").mkdir()
    backup = ContinuousBackup(cluster, "galactl backup follow backup")
    backup.await_checkpoint()
    # It falls behind the history.
    backup.stop()

    began, waits, values = time.monotonic(), [], {}
    for number in range(options.rounds * SMALL_DISK_MEBIBYTES * MEBIBYTE // VALUE_BYTES):
        path = f"{space}/kv/key-{number % KEYS}"
        values[path] = os.urandom(VALUE_BYTES)
        waits.append(put_patiently(client, path, values[path]))
    seconds, long_waits = time.monotonic() - began, [round(wait) for wait in waits if wait > 5]
    say(f"{len(waits)} puts in {seconds:.0f} s; the waits above 5 s were {long_waits}")
    assert max(waits) <= MAX_WAIT_SECONDS
    assert all(client.send("GET", path).expect().content == value for path, value in values.items())

    backup.start()
    backup.await_line("A full backup of", count=2)
    wait_for(lambda: finding(cluster, "continuous-backup")[0] == "ok", "the continuous backup to recover")
    cluster.run("galactl backup verify backup")


def test_a_compaction_that_fits_refuses_no_put_and_cuts_no_history(own_host):
    cluster = start(own_host, 4096)
    node = cluster[1]
    large, small = Application.create(cluster, "large", quotaBytes=10 << 30), Application.create(cluster, "small")
    small.must("PUT", "/kv/mode", b"first")
    first = small.ask("GET", "/kv/mode").headers["ETag"].strip('"')
    data_bytes, free_bytes = 640 * MEBIBYTE, 1447 * MEBIBYTE

    puts = 0
    # In shuffled order, the tables overlap, and one compaction must merge them all.
    keys = random.Random(1).sample(range(1280), 1280)
    for count, key in enumerate(keys):
        if count % 16 == 0:
            # The log grows too, but only the tables are to take the free space.
            log_bytes = sum(file.stat().st_size for file in (node.data / "log").glob("*.segment"))
            own_host.run(["mount", "-o", f"remount,size={log_bytes + data_bytes + free_bytes}", node.data])
        large.ask("PUT", f"/kv/{key}", os.urandom(data_bytes // len(keys)), final=[503]).expect()
    # Longer than the short history and a pass of garbage collection.
    end = time.monotonic() + 50
    while time.monotonic() < end:
        small.ask("PUT", "/kv/mode", b"later", final=[503]).expect()
        puts += 1
        time.sleep(0.1)
    assert small.ask("GET", f"/kv/mode?at={first}").expect().content == b"first"
    say(f"{len(keys)} large and {puts} small puts passed, with {table_bytes(node) // MEBIBYTE} MiB of tables")
