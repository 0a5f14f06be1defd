"""After a restart with a later clock, the continuous backup runs the checks that are due. Then it is late."""

import http.server
import json

from Backup.following import ContinuousBackup
from harness import Cluster, check, eventually, faketime

GRACE_SECONDS = 5
MONTH_MINUTES = 31 * 24 * 60


def start_webhook(host):
    """Returns the URL, and the list of the incidents that it has received."""
    incidents = []

    class Webhook(http.server.BaseHTTPRequestHandler):
        def do_POST(self):
            incidents.append(json.loads(self.rfile.read(int(self.headers["Content-Length"]))))
            self.send_response(204)
            self.end_headers()

    return host.serve_http(Webhook), incidents


def test_due_checks_run_and_a_late_backup_reaches_the_webhook(host):
    url, incidents = start_webhook(host)
    settings = {
        "store": {"partitions": 2, "maxClockStepSeconds": 31_536_000},
        "incidents": {"graceSeconds": GRACE_SECONDS, "webhook": url},
    }
    cluster = Cluster(host, size=1).configure(settings).bootstrap()
    folder, work = cluster.directory / "nas", cluster.directory / "work"
    folder.mkdir()
    work.mkdir()
    token = cluster.directory / "api-key"
    token.write_text(cluster.operator.must("POST", "/v1/api-keys", {"name": "backup", "scopes": ["backup"]})["secret"])

    def destination():
        return next(iter(cluster.operator.must("GET", "/v1/backup")["destinations"]), {})

    def restart(minutes):
        cluster[1].prefix = faketime(host, f"+{minutes}m")
        cluster[1].restart()
        cluster.sign_in_operator()

    options = f"--token-file {token} --work-directory {work} --interval 1 --check-every-seconds 1"
    backup = ContinuousBackup(cluster, f"galactl backup follow {folder} {options}")
    eventually(lambda: destination().get("state") == "verified", "the backup is verified")
    backup.stop()
    check("is due" not in backup.log.read_text(), "no check is due at first")

    restart(MONTH_MINUTES)
    backup.start()
    backup.await_line("The verification has passed")
    eventually(lambda: list(work.glob("*/data")), "the drill's node runs")
    backup.stop()
    check(not list(work.iterdir()), "stopping the backup ends its drill, and leaves nothing")
    backup.start()
    backup.await_line("The drill has passed", seconds=300)
    check(not destination()["verificationDue"] and not destination()["drillDue"], "the cluster knows of both checks")
    check(backup.log.read_text().count("The verification is due") == 1, "a restart has not repeated the verification")

    backup.process.kill()
    restart(MONTH_MINUTES + 15)
    eventually(lambda: any("/nas" in each["text"] and "is late" in each["text"] for each in incidents), "it is posted")
