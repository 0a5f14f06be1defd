"""The previous release's galactl, credentials, API key and continuous backup outlast an upgrade, all unchanged."""

import json

from harness import Cluster, eventually
from Namespaces.application import Application
from Upgrade.steps import upgrade

SCRIPT = """
    set -e
    galactl status
    galactl verify
    galactl api-key list
    galactl api-key create script --namespace shop
    galactl backup create "$BACKUP"
    galactl backup verify "$BACKUP"
    galactl cert create-node 1 --directory security
    galactl cert list --directory security
"""


def test_scripts_tokens_and_the_continuous_backup_outlast_an_upgrade(own_host, options):
    old, new = options.old, options.programs
    settings = {"store": {"partitions": 2}, "http": {"metrics": "token", "trustedProxies": ["127.0.0.1"]}}
    cluster = Cluster(own_host, programs=old).configure(settings, certificates=True).bootstrap()
    app = Application.create(cluster, "shop")
    cluster.run("mkdir continuous")
    command = [old / "galactl", "backup", "follow", "continuous", "--interval", "1"]
    backup = own_host.spawn(command, cluster.directory, log=own_host.directory / "continuous-backup.log")
    certificate = (cluster.security / "node-1.pem").read_bytes()

    def await_checkpoint():
        now = int(cluster.operator.must("GET", "/v1/backup")["timestamp"])
        app.must("PUT", "/kv/mark", b"1")

        def is_restorable():
            assert backup.poll() is None
            destinations = cluster.operator.must("GET", "/v1/backup")["destinations"]
            return any(int(each.get("restorable", 0)) > now for each in destinations)

        eventually(is_restorable, "the old continuous backup stores a checkpoint")

    def old_warnings():
        """These make `doctor --strict` fail."""
        findings = json.loads(cluster.run(f"{old}/galactl doctor --output json", code=None).stdout)
        return {finding["text"].split(":")[0] for finding in findings if finding["isWarning"]}

    await_checkpoint()
    warnings = old_warnings()
    upgrade(cluster)
    await_checkpoint()
    assert old_warnings() <= warnings, "the upgrade makes the old doctor warn"

    for name, programs in {"old": old, "new": new}.items():
        cluster.run(SCRIPT, environment={"PATH": f"{programs}:{own_host.environment['PATH']}", "BACKUP": name})
    assert (cluster.security / "node-1.pem").read_bytes() == certificate
    proxied = {"X-Forwarded-For": "192.0.2.1"}
    cluster.operator.ask("GET", "/metrics", headers=proxied).expect()
