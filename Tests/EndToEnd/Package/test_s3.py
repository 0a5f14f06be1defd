"""A long history in S3, with the package's galactl and the libraries of Debian 13."""

import os
import secrets
import shlex

from Backup.donors import Donors
from Backup.following import ContinuousBackup, windows
from harness import Cluster, check, say, wait_for
from machine import ENVIRONMENT, base_system, run
from s3 import BUCKET, start_recorded_s3

DESTINATION = f"s3://{BUCKET}/gala"
CHECKPOINTS = 2_100
PAGE = 1_000
SETTINGS = {"security": {"tokenSeconds": 86_400}, "log": {"level": "notice"}}


def use_debian_13(host, cache, package):
    """Installs the package in a directory. From now on, `galactl` in a shell line runs there."""
    root, folder = host.directory / "trixie", host.directory / "bin"
    run("cp", "-a", "--reflink=auto", str(base_system(cache, "trixie", package)), str(root))
    run("cp", str(package), str(root / "root/gala.deb"))
    enter = host.directory / "enter"
    mounts = "".join(f"mkdir -p {root}{each}; mount --bind {each} {root}{each}; " for each in ("/dev", host.directory))
    script = f'set -e; {mounts}mount -t proc proc {root}/proc; exec chroot {root} /usr/bin/env -C "$PWD" "$@"'
    folder.mkdir()
    for file, text in (
        (enter, f'PATH={ENVIRONMENT["PATH"]} exec unshare --mount sh -c {shlex.quote(script)} sh "$@"'),
        (folder / "galactl", f'exec {enter} /usr/bin/galactl "$@"'),
    ):
        file.write_text(f"#!/bin/sh\n{text}\n")
        file.chmod(0o755)
    host.run(f"{enter} apt-get install --yes --no-install-recommends /root/gala.deb", environment=ENVIRONMENT)
    host.environment["PATH"] = f"{folder}{os.pathsep}{host.environment['PATH']}"
    versions = host.run(f"{enter} sh -c 'cat /etc/debian_version; curl --version'").stdout
    check(versions.startswith("13."), f"galactl runs on Debian {' with '.join(versions.split(' (')[0].splitlines())}")


def log_files(requests, kind):
    return {each.name for each in list(requests) if each.kind == kind and each.name.endswith(".log")}


def check_paging(requests, what, action):
    """Returns the result of an action, which must list the whole log."""
    start = len(requests)
    result = action()
    pages = [each for each in requests[start:] if each.kind == "LIST" and each.name.endswith("/log/")]
    later = [each for each in pages if "+" in each.query.get("continuation-token", "")]
    is_paged = len(later) >= CHECKPOINTS // PAGE and max(each.entries for each in pages) == PAGE
    check(is_paged and {each.status for each in pages} == {200}, f"{what}, with {len(later)} tokens", pages[-5:])
    return result


def stop(backup):
    backup.await_checkpoint()
    backup.process.terminate()
    check(backup.process.wait(60) == 0, "the continuous backup ends cleanly")


def books(cluster):
    return cluster.run("galactl ledger export --format csv").stdout


def restore_and_compare(old, name, key):
    new = Cluster(old.host, name, 1).configure(SETTINGS).start("--bootstrap", "--restore", probe="/livez")
    say(new.run(f"galactl backup restore {DESTINATION} {key}", timeout=900).stdout)
    new.run("galactl verify")
    expected = books(old)
    check(books(new) == expected, f"the {len(expected.splitlines())} lines of the restored ledger equal the source's")
    new.kill()


def test_a_long_history_is_listed_pruned_and_restored(host, cache, package, weed):
    use_debian_13(host, cache, package)
    cluster = Cluster(host, "source", 1).configure(SETTINGS).bootstrap()
    requests = start_recorded_s3(cluster, weed)
    cluster.run(f"AWS_SECRET_ACCESS_KEY=wrong galactl backup list {DESTINATION}", code=1, words="SignatureDoesNotMatch")
    say("ok: the server refuses a wrong secret")

    (host.directory / "key").write_text(secrets.token_hex(32))
    key, donors = f"--key-file {host.directory}/key", Donors(cluster, 2)
    backup = ContinuousBackup(cluster, f"galactl backup follow {DESTINATION} {key} --interval-milliseconds 20")
    backup.await_line("can be restored")
    with donors.giving(pause=0.1) as statuses:
        wait_for(lambda: len(log_files(requests, "PUT")) > CHECKPOINTS, f"{CHECKPOINTS} checkpoints", 1_800, 2)
    check(set(statuses) == {201}, f"{len(log_files(requests, 'PUT'))} checkpoints hold {len(statuses)} gifts")
    stop(backup)

    def restart():
        backup.start()
        backup.await_line("Continuing history")
        backup.await_line("can be restored", count=2, seconds=900)

    backup.command = f"galactl backup follow {DESTINATION} {key} --interval 1"
    check_paging(requests, "a restarted continuous backup continues the history, and reads it back", restart)
    check(log_files(requests, "GET") >= set(sorted(log_files(requests, "PUT"))[1:CHECKPOINTS]), "file by file")
    [window] = check_paging(requests, "the history is listed", lambda: windows(cluster, DESTINATION))
    check(backup.log.read_text().count("is complete") == 1, "a restore needs all of it, from one full backup")
    check_paging(requests, "it is restored", lambda: restore_and_compare(cluster, "whole", key))

    cluster.run("galactl backup full")
    with donors.giving(pause=0.1):
        backup.await_checkpoint()
    stop(backup)
    prune = f"galactl backup prune {DESTINATION} {key} --keep 1 --yes"
    say(check_paging(requests, "it is pruned", lambda: cluster.run(prune)).stdout)
    start = len(requests)
    [pruned] = windows(cluster, DESTINATION)
    left = sum(each.entries for each in requests[start:] if each.name.endswith("/log/"))
    removed = log_files(requests, "DELETE")
    check(len(removed) > CHECKPOINTS and left == len(log_files(requests, "PUT") - removed), f"{left} files are left")
    check(pruned["history"] == window["history"] and pruned["from"] >= window["to"], "it begins later", pruned)
    restore_and_compare(cluster, "pruned", key)
    check("damaged" not in backup.log.read_text(), "the continuous backup has seen no damage")
