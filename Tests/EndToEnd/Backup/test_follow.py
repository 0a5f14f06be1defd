"""Follows "Back up continuously", "Rehearse a restore" and "Restore a lost cluster" of the manual.

One node under card gifts, ticket sales and renewals is destroyed with its settings. A copy of its disk from earlier
must notice what it is.
"""

import json
import secrets
import shutil
import time

from Backup.following import ContinuousBackup, finding, seconds_ago, windows
from Backup.payers import Payer
from Backup.test_backup import start_s3
from harness import Client, Cluster, Sandbox, check, eventually, manual, say, wait_for

EXAMPLE = "s3://backups/gala"
MAX_LOSS_SECONDS = 10
# Most of the continuous backup's default interval.
SECONDS_AFTER_CHECKPOINT = 4


def machine(host):
    """Returns a node whose files are laid out as the package's are."""
    cluster = Cluster(host, "lost", 1)
    cluster.security = cluster[1].directory = host.directory / "etc/gala"
    (cluster.security / "backup").mkdir(parents=True)
    (host.directory / "var/lib").mkdir(parents=True)
    sandbox = Sandbox(host)
    settings = {"data": {"directory": host.directory / "var/lib/gala"}}
    for section in ("gateway", "notifications"):
        settings[section] = {"secrets": shutil.copy(sandbox.settings[section]["secrets"], cluster.security)}
    settings["gateway"]["answerSeconds"] = 20
    cluster.configure(settings, sandbox=sandbox).bootstrap()
    shutil.copy(cluster.directory / "var/admin.json", cluster.security)
    (cluster.security / "backup/key").write_text(secrets.token_hex(32))
    return cluster


def commands(host, heading, destination):
    lines = manual(heading, {EXAMPLE: destination})
    return [line.replace(" /etc/", f" {host.directory}/etc/") for line in lines]


def copy_disk(cluster, backup):
    """Stops the continuous backup and the node cleanly, and copies the node."""
    host = cluster.host
    backup.stop()
    cluster.stop()
    image = Cluster(host, "lost", 1, directory=host.directory / "image")
    shutil.copytree(cluster.security, image[1].directory, ignore=shutil.ignore_patterns("node.json"))
    shutil.copytree(host.directory / "var/lib/gala", image[1].data)
    image.security, image.credentials = image[1].directory, cluster.credentials
    image.operator.token = cluster.operator.token
    (image.directory / "var").mkdir()
    image[1].configure(image.identity(image[1]))
    cluster.start()
    backup.start()
    backup.await_line("Continuing history")
    return image


def check_image(image, destination, key):
    before = windows(image, destination)
    image.start()
    backup = ContinuousBackup(image, f"galactl backup follow {destination} --key-file {key}")
    backup.await_line("started from an older copy")
    backup.await_line("is complete")
    check(image.operator.must("GET", "/v1/backup")["holdsEffects"], "an old disk image holds its effects")
    check(windows(image, destination)[:-1] == before, "it leaves the history alone, and begins its own")
    backup.process.kill()
    image.kill()


def test_a_lost_machine_serves_again(host, options):
    cluster = machine(host)
    destination = EXAMPLE if options.weed else host.directory / "nas"
    (follow,) = commands(host, "Back up continuously", destination)
    if options.weed:
        start_s3(cluster, options.weed)
    else:
        cluster.run(follow, code=1, words="mount its disk")
        destination.mkdir()
    key = shutil.copy(cluster.security / "backup/key", cluster.directory / "key")
    payer, backup = Payer(cluster), ContinuousBackup(cluster, follow)
    with payer.paying():
        backup.await_line("is complete")
    eventually(lambda: finding(cluster, "continuous-backup")[0] == "ok", "doctor knows the continuous backup")
    check(("same disk" in finding(cluster, "backup")[1]) != bool(options.weed), "doctor knows the backup's disk")
    image = copy_disk(cluster, backup)
    # Renewals fall due before the last checkpoint, in the gap, and while the machine is lost.
    payer.schedule_renewals(MAX_LOSS_SECONDS)
    with payer.paying():
        time.sleep(MAX_LOSS_SECONDS)
        last = backup.checkpoint(after=0)
        wait_for(lambda: backup.checkpoint(after=last), "the next checkpoint")
        time.sleep(SECONDS_AFTER_CHECKPOINT)
        backup.process.kill()
        cluster.kill()
        lost = time.time()
    for folder in ("etc/gala", "var/lib/gala"):
        shutil.rmtree(host.directory / folder)

    settings, _, restore, verify, *_ = commands(host, "Restore a lost cluster", destination)
    cluster.run(f"galactl backup list {destination}", words="lost")
    cluster.run(settings)
    cluster.run(settings, code=1, words="move the folder away")
    flags = (cluster.security / "first-start").read_text().removeprefix("FIRST_START=").split()
    cluster.start(*flags, probe="/livez")
    (drill,) = commands(host, "Rehearse a restore", destination)
    drilling = cluster.spawn(f"exec {drill} --work-directory {host.directory}")
    restoring = cluster.spawn(f"exec {restore} --output json")
    eventually(lambda: "All keys are loaded" in restoring.stderr.readline() or restoring.poll(), "the keys are loaded")
    eventually(lambda: "All keys are loaded" in drilling.stderr.readline() or drilling.poll(), "and in the drill")
    check_image(image, destination, key)
    cluster.run(restore, code=1, words="several histories")

    output, errors = restoring.communicate(timeout=300)
    check(restoring.returncode == 0, "the restore completes", errors)
    loss = seconds_ago(json.loads(output)["timestamp"], lost)
    check(loss <= MAX_LOSS_SECONDS, f"the last {loss:.1f} s are lost")
    cluster.run(verify)
    payer.user = Client(cluster).sign_in("ada")
    kept = {item["id"] for item in payer.items("donations")}
    due = {id for moment, id in payer.gifts if moment < lost - loss - 0.1}
    check(due and due <= kept, f"the {len(due)} gifts before the checkpoint are there", due - kept)
    payer.settle_gap()
    cluster.run(verify)
    output, errors = drilling.communicate(timeout=300)
    check(drilling.returncode == 0 and "All checks passed" in output, "the drill passes", output + errors)
    say(output.splitlines()[-1])
    check(not list(host.directory.glob("gala-drill-*")), "and leaves nothing behind")
