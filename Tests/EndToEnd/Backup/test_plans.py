"""What a restore takes: around bad files, after a question at a terminal, and by the time on the clock."""

import datetime
import json
import os
import pty
import time

from Backup.following import seconds_ago
from Backup.watched import Destination, single_node, ticking
from harness import Client, Cluster, check, eventually

OUTAGE_SECONDS = 20


def clock():
    return datetime.datetime.now(datetime.UTC).isoformat(timespec="milliseconds").replace("+00:00", "Z")


def cut(file):
    os.truncate(file, file.stat().st_size // 2)


def answer(cluster, command, word):
    """Types a word at a terminal. Returns the command's standard output, which is a pipe, and the screen."""
    terminal, device = pty.openpty()
    process = cluster.host.spawn(command, cluster.directory, stdin=device, stderr=device)
    os.write(terminal, f"{word}\n".encode())
    output = process.communicate(timeout=300)[0]
    screen = os.read(terminal, 1 << 16).decode()
    for descriptor in (terminal, device):
        os.close(descriptor)
    return output, screen


def test_only_an_earlier_checkpoint_needs_an_answer(own_host):
    with ticking(single_node(own_host)) as cluster:
        nas = Destination(cluster, "nas").follow()
        nas.await_doctor("can be restored")
        nas.make_full()
        nas.await_read_back()
        nas.backup.stop()
    *_, previous, last = sorted(nas.history.glob("log/*.log"))

    cut(file := min(max(nas.history.glob("full/*")).glob("*.lz4")))
    reached = nas.verified(code=1, words=f"{file} was cut")
    check(reached == int(last.name[:20]), "the older full backup leads to the same checkpoint")
    nas.run("prune", "--keep 1", code=1, words="nothing was removed")

    cut(last)
    earlier = int(previous.name[:20])
    check(not nas.run("verify", code=1, words=f"--allow-earlier, or --at {earlier}").stdout, "a script is refused")
    check(nas.verified("--allow-earlier", code=1) == earlier, "unless it allows an earlier checkpoint")
    output, screen = answer(cluster, nas.command("restore"), "no")
    check(not output and "Take the earlier one?" in screen and "nothing was changed" in screen, "no stops", screen)
    output, screen = answer(cluster, nas.command("verify", "--output json"), "yes")
    check(json.loads(output)["timestamp"] == str(earlier), "yes takes it", screen)


def test_a_restore_asks_for_the_erased_users(own_host):
    source, folder = single_node(own_host), own_host.directory / "backup"
    user = Client(source).sign_up("ada").must("GET", "/v1/users/me")["id"]
    source.run(f"galactl backup create {folder}")
    source.run("echo no | galactl user erase ada", code=2, words="add --yes")
    for word, result in (("no", "nothing was changed"), ("yes", "is erased")):
        shown = "".join(answer(source, "galactl user erase ada", word))
        check(result in shown, f"after {word}: {result}", shown)

    target = Cluster(own_host, "restored", 1).configure()
    target.start("--bootstrap", "--restore", probe="/livez")
    target.save_credentials()
    _, screen = answer(target, f"galactl backup restore {folder}", f"{user}\nyes\n")
    check("Erase ada?" in screen, "the restore names the user", screen)
    erasure = f"/v1/users/{user}/erasure"
    eventually(lambda: target.operator.must("GET", erasure)["status"] != "running", "the user is erased again")
    target.run("galactl user show ada", code=1)


def test_settings_have_versions(own_host):
    with ticking(single_node(own_host)) as cluster:
        nas = Destination(cluster, "nas", is_encrypted=True).follow()
        nas.await_doctor("can be restored")
        nas.set_secret("the gateway's key")
        nas.await_read_back()
        before = clock()
        time.sleep(2)
        nas.set_secret("")
    found = nas.restore_secret(f"--at {before}"), nas.restore_secret()
    check(found == ("the gateway's key", ""), "a secret outlives its deletion", found)


def test_at_is_the_time_on_the_clock_after_an_outage(own_host):
    cluster = Cluster(own_host).configure().bootstrap()
    nas = Destination(cluster, "nas").follow()
    nas.await_doctor("can be restored")
    for id in (2, 3):
        cluster[id].kill()
    time.sleep(OUTAGE_SECONDS)
    for id in (2, 3):
        cluster[id].start()

    def write(value):
        """Returns the timestamps before and after the write, once it is in the backup."""
        before = cluster.operator.must("GET", "/v1/backup")["timestamp"]
        cluster.operator.must("PUT", "/v1/kv/key", value)
        after = cluster.operator.must("GET", "/v1/backup")["timestamp"]
        nas.backup.await_checkpoint()
        return int(before), int(after)

    good, noted, moment = write("good"), clock(), time.time()
    time.sleep(2)
    mistake = write("mistake")
    lead = seconds_ago(mistake[1], moment)
    check(lead > 0, f"in cluster time, the mistake is {lead:.0f} s before the time that was noted before it")
    reached = nas.verified(f"--at {noted}")
    check(good[0] < reached <= mistake[0], "--at takes the checkpoint before the mistake", (good, reached, mistake))
