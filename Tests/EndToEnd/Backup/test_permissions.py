"""Backups in a bucket that grants exactly the permissions that the manual names."""

import json
import re
import secrets

import pytest
from Backup.bucket import NAME, Bucket
from Backup.following import ContinuousBackup, finding
from Backup.watched import single_node
from harness import ROOT, check, eventually

DESTINATION = f"s3://{NAME}/gala"


def documented_permissions(purpose):
    """Returns the permissions of the manual's row whose purpose begins with these words."""
    rows = [line.split(" | ") for line in (ROOT / "docs/operating/backup-s3.md").read_text().splitlines()]
    (names,) = [row[0] for row in rows if len(row) == 2 and row[1].startswith(purpose)]
    return set(re.findall(r"`(s3:\w+)`", names))


@pytest.fixture(scope="module")
def cluster(host):
    return single_node(host)


@pytest.fixture
def bucket(host):
    bucket = Bucket(host, documented_permissions("every backup"))
    host.environment |= bucket.environment
    return bucket


def test_a_single_backup_needs_each_documented_permission_and_no_other(cluster, bucket):
    cluster.run(f"galactl backup create s3://{NAME}/single")
    cluster.run(f"galactl backup verify s3://{NAME}/single")
    documented = bucket.permissions
    for number, missing in enumerate(sorted(documented)):
        bucket.permissions = documented - {missing}
        cluster.run(f"galactl backup create s3://{NAME}/without-{number}", code=1, words="AccessDenied")


def test_a_continuous_backup_is_verified_with_the_documented_permissions(cluster, bucket):
    def is_verified():
        entries = json.loads(cluster.run("galactl backup status --output json", code=None).stdout or "[]")
        return [entry["state"] for entry in entries] == ["verified"]

    key, settings = cluster.directory / "backup.key", cluster.directory / "settings"
    key.write_text(secrets.token_hex(32))
    settings.mkdir()
    (settings / "node.json").write_text("{}")
    options = f"--key-file {key} --settings {settings} --keep 1 --interval-milliseconds 300 --verify-every-seconds 2"
    backup = ContinuousBackup(cluster, f"galactl backup follow {DESTINATION} {options}")
    eventually(is_verified, f"it is verified with {', '.join(sorted(bucket.permissions))}")
    cluster.run(f"galactl backup verify {DESTINATION} --key-file {key}")
    check(bucket.count_full_backups("gala/") == 1, "it has made one full backup")

    cluster.run(f"galactl backup full {DESTINATION}", words="has a full backup")
    eventually(lambda: "old backups were not removed" in finding(cluster, "continuous-backup")[1], "the old one stays")
    check(finding(cluster, "continuous-backup")[0] == "warning" and is_verified(), "doctor warns, but it is verified")

    bucket.permissions |= documented_permissions("removing old backups")
    eventually(lambda: finding(cluster, "continuous-backup")[0] == "ok", "the permission to delete ends the warning")
    check(bucket.count_full_backups("gala/") == 1, "and the old backup is gone")
    backup.stop()
