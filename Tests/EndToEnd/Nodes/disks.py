#!/usr/bin/env python3
"""Gives one node of three each kind of disk fault in turn, under donations and ticket sales.

No request may need more than one retry, and nothing may be lost. The node must heal without an operator, other than
after a failed sync. The full disk is a tmpfs, and is skipped without root. Needs a C compiler.
"""

import itertools
import os
import pathlib
import shutil
import subprocess
import time

from harness import Load, expect, main, manual, wait_for

SECTOR = 4096


def segment(cluster, node):
    """Returns the newest segment that has entries, and the length that is in use."""
    for file in sorted((cluster.data(node) / "log").glob("*.segment"), reverse=True):
        if (used := len(file.read_bytes().rstrip(b"\0"))) > 16 * SECTOR:
            return file, used
    raise AssertionError("the log is empty")


def table(cluster, node):
    return max((cluster.data(node) / "engine").glob("*.sst"), key=lambda file: file.stat().st_size)


def overwrite(file, offset, change):
    with file.open("r+b") as stream:
        content = os.pread(stream.fileno(), SECTOR, offset)
        os.pwrite(stream.fileno(), change(content), offset)


def flip(content):
    return bytes([content[0] ^ 1])


def damage_log(change):
    def damage(cluster, node):
        file, used = segment(cluster, node)
        overwrite(file, (used // SECTOR - 8) * SECTOR + (100 if change is flip else 0), change)

    return damage


def misdirect(cluster, node):
    file, _ = segment(cluster, node)
    other = file.read_bytes()[4 * SECTOR : 5 * SECTOR]
    damage_log(lambda _: other)(cluster, node)


def truncate(cluster, node):
    file, used = segment(cluster, node)
    os.truncate(file, used - 6 * SECTOR - 100)


def flip_each(pattern):
    def damage(cluster, node):
        files = list(cluster.data(node).glob(pattern))
        expect(files, f"there is no {pattern}")
        for file in files:
            overwrite(file, 20, flip)

    return damage


def flip_in_table(cluster, node):
    file = table(cluster, node)
    for tenth in range(1, 8):
        overwrite(file, file.stat().st_size * tenth // 10, flip)


# Applied while the node is down. It was killed, unless the tables must hold its data.
DAMAGE = {
    "a flipped bit in the log": damage_log(flip),
    "a lost write in the log": damage_log(lambda _: bytes(SECTOR)),
    "a misdirected write in the log": misdirect,
    "a log segment cut short": truncate,
    "a missing log segment": lambda cluster, node: segment(cluster, node)[0].unlink(),
    "a damaged log header": lambda cluster, node: overwrite(segment(cluster, node)[0], 20, flip),
    "a damaged log manifest": flip_each("log/*.ledger"),
    "a damaged member file": flip_each("log/members"),
    "flipped bits in a table": flip_in_table,
    "a missing table": lambda cluster, node: table(cluster, node).unlink(),
    "a damaged table manifest": flip_each("engine/MANIFEST-*"),
    "all tables missing": lambda cluster, node: shutil.rmtree(cluster.data(node) / "engine"),
}


def heal(cluster, node):
    """Has all data read, as the daily comparison does, until the replicas are equal."""

    def is_sound():
        cluster.await_health()
        return cluster.run(manual("Repair a damaged disk")[0]).stdout.count("nodes 1, 2, 3") == partitions

    partitions = len(cluster.must("galactl partition list").splitlines()) - 1
    wait_for("the replicas to be equal", is_sound)
    wait_for("damaged tables to be deleted", lambda: not (cluster.data(node) / "engine.damaged").exists())
    expect(len(cluster.supervised) == 3, f"a node needs an operator: {cluster.exits}")


def fail_reads(cluster, node):
    cluster.stop(node)
    cluster.start(node)
    link = cluster.directory(node) / "fail-read"
    link.symlink_to(table(cluster, node))
    cluster.run("galactl partition compare")
    wait_for("the node to exit", lambda: (node, 75) in cluster.exits)
    link.unlink()


def fail_sync(cluster, node):
    (cluster.directory(node) / "fail-sync").touch()
    wait_for("the node to exit", lambda: (node, 70) in cluster.exits)
    (cluster.directory(node) / "fail-sync").unlink()
    cluster.start(node)


def stall(cluster, node):
    (cluster.directory(node) / "stall-sync").touch()
    time.sleep(15)
    (cluster.directory(node) / "stall-sync").unlink()


def fill(cluster, _):
    ballast = cluster.data(3) / "ballast"
    subprocess.run(["dd", "if=/dev/zero", f"of={ballast}", "bs=1M"], capture_output=True, check=False)
    time.sleep(10)
    ballast.unlink()


def trial(cluster, options, cleanup):
    library = cluster.root / "faulty-disk.so"
    subprocess.run(
        ["cc", "-shared", "-fPIC", "-o", library, pathlib.Path(__file__).with_name("faulty-disk.c")], check=True
    )
    cluster.environments = {node: {"LD_PRELOAD": str(library)} for node in (1, 2, 3)}
    cluster.configure_three()
    running = {"an unreadable table": fail_reads, "a failed sync": fail_sync, "a disk that stalls for 15 s": stall}
    if (
        subprocess.run(["mount", "-t", "tmpfs", "-o", "size=900m", "none", cluster.data(3)], check=False).returncode
        == 0
    ):
        cleanup.callback(subprocess.run, ["umount", cluster.data(3)])
        running["a disk at 0 bytes for 10 s"] = fill
    else:
        print("skipped: a full disk")
    cluster.start(1, 2, 3, options=["--bootstrap"])
    load = Load(cluster)
    for node, (name, fault) in zip(itertools.cycle((1, 2, 3)), (DAMAGE | running).items()):
        if options.only not in name:
            continue
        time.sleep(2)
        cluster.exits.clear()
        with load.step(name):
            if name in running:
                fault(cluster, node)
            else:
                cluster.stop(node, kill="table" not in name)
                fault(cluster, node)
                cluster.start(node)
            heal(cluster, node)
    load.finish()


def add_options(parser):
    parser.add_argument("--only", default="", metavar="TEXT", help="inject only the faults whose name has this text")


if __name__ == "__main__":
    main(__doc__, trial, add_options)
