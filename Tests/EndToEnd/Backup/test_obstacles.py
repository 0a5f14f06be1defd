"""Oversized settings, a drill whose terminal closes, a bucket that refuses reads, and an old disk image."""

import http.server
import os
import shutil
import signal
import threading
import time

import pytest
from Backup.watched import Destination
from harness import Client, Cluster, Sandbox, check, eventually, faketime, wait_for


@pytest.fixture(scope="module")
def cluster(host):
    return Cluster(host, size=1).configure({"store": {"partitions": 2}}, sandbox=Sandbox(host)).bootstrap()


@pytest.fixture(scope="module")
def single(cluster):
    """A single backup whose settings were too large."""
    single = Destination(cluster, "single", is_encrypted=True)
    (single.settings / "core").write_bytes(bytes(9 << 20))
    single.run("create", f"--settings {single.settings}", code=2, words="move core elsewhere")
    return single


def test_oversized_settings_leave_a_backup_of_the_data(cluster, single):
    single.run("verify")
    cluster.run("galactl doctor", code=None, words="The latest backup lacks the settings")


def test_a_hang_up_removes_the_drills_data(cluster, single):
    work = cluster.directory / "work"
    work.mkdir()
    command = single.command("drill", f"--work-directory {work}")
    drill = cluster.spawn(f"echo $$ > drill.pid; exec env --default-signal=HUP {command}")
    wait_for(lambda: list(work.glob("*/data")), "the drill's node runs")
    os.kill(int((cluster.directory / "drill.pid").read_text()), signal.SIGHUP)
    check(drill.wait(30) == 1 and not list(work.iterdir()), "the drill has failed, and left nothing")


def test_a_refused_read_names_the_refusal(cluster, single):
    class Capped(http.server.BaseHTTPRequestHandler):
        def do_GET(self):
            is_manifest = self.path.endswith("manifest.json")
            self.send_response(200 if is_manifest else 403)
            self.end_headers()
            refusal = b"<Error><Code>AccessDenied</Code></Error>"
            self.wfile.write((single.folder / "manifest.json").read_bytes() if is_manifest else refusal)

    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), Capped) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        access = f"AWS_ENDPOINT_URL=http://127.0.0.1:{server.server_port} AWS_ACCESS_KEY_ID=a AWS_SECRET_ACCESS_KEY=b"
        cluster.run(f"{access} galactl backup verify s3://b/gala --key-file {single.key}", code=1, words="AccessDenied")
        server.shutdown()


def test_after_a_long_stop_mail_waits_for_the_continuous_backups_verdict(host, cluster):
    node, nas, image = cluster[1], Destination(cluster, "nas"), cluster.directory / "image"

    def stop():
        nas.await_doctor("can be restored")
        nas.backup.stop()
        node.stop()

    def count_mails():
        return len(cluster.sandbox.outbox(kind="mail"))

    def start(minutes, user):
        node.prefix, before = faketime(host, f"+{minutes}m"), count_mails()
        node.start()
        cluster.sign_in_operator()
        Client(cluster).sign_up(user)
        time.sleep(3)
        check(count_mails() == before, "the welcome mail waits")
        nas.follow()
        return before

    nas.follow()
    stop()
    shutil.copytree(node.data, image)
    before = start(5, "ada")
    eventually(lambda: count_mails() > before, "a machine that was only off sends it", seconds=20)
    stop()
    shutil.rmtree(node.data)
    image.rename(node.data)
    before = start(10, "bob")
    eventually(lambda: cluster.operator.must("GET", "/v1/backup")["holdsEffects"], "the image holds its effects")
    time.sleep(3)
    check(count_mails() == before, "and has sent nothing")
