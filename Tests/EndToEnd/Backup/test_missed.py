"""A backup that has stopped is mailed to the admins, through a private Exim. Both cases share one wait.

    stopped      one node with two destinations, one of whose continuous backups is killed
    recovered    three nodes that lose their majority together with their continuous backup
"""

import email.policy
import json
import time

from Backup.following import ContinuousBackup
from harness import Client, Cluster, check, eventually, manual, say, wait_for
from Integrations.exim import Exim

EXAMPLE_CODE = "5f0c21d7"
# The cluster notices the silence within a minute. The finding must then last for two grace periods.
GRACE_PERIODS = 2
SLACK_SECONDS = 150


def start(host, exim, name, size, grace):
    """Returns a cluster whose admin has the cluster's name."""
    cluster = Cluster(host, name, size).configure(exim.settings | {"incidents": {"graceSeconds": grace}}).bootstrap()
    path = f"/v1/users/{Client(cluster).sign_up(name).id}"
    version = cluster.operator.ask("GET", path).headers["ETag"]
    cluster.operator.must("PUT", f"{path}/roles", {"roles": ["admin"]}, version=version)
    return cluster


def follow(cluster, name):
    (cluster.directory / name).mkdir(exist_ok=True)
    backup = ContinuousBackup(cluster, f"galactl backup follow {cluster.directory / name} --interval 1")
    eventually(lambda: states(cluster).get(name) == "verified", f"{cluster.name}: {name} is verified", seconds=120)
    return backup


def states(cluster):
    found = cluster.operator.must("GET", "/v1/backup")["destinations"]
    return {each["destination"].split(" on ")[0].split("/")[-1]: each["state"] for each in found}


def mails(exim, cluster):
    return [mail for mail in exim.delivered("Gala-Notice", "incident") if f"{cluster.name}@" in mail["To"]]


def recover(cluster):
    report, confirm, _, release = manual("Recover from the loss of a majority")
    # It is refused while the survivor has heard a lost node recently.
    plan = wait_for(lambda: cluster.run(f"{report} --output json", code=None).stdout, "a report", interval=1)
    cluster.run(confirm.replace(EXAMPLE_CODE, json.loads(plan)["code"]), words="recovered")
    cluster[1].restart()
    cluster.run("galactl verify")
    cluster.run(release)


def test_a_missing_continuous_backup_is_mailed(host, options):
    exim = Exim(host)
    with exim.running():
        stopped = start(host, exim, "stopped", 1, options.grace)
        recovered = start(host, exim, "recovered", 3, options.grace)
        follow(stopped, "offsite")
        for backup in (follow(stopped, "nas"), follow(recovered, "nas")):
            backup.process.kill()
        since = time.time()
        recovered[2].kill()
        recovered[3].kill()
        recover(recovered)
        check(states(recovered) == {"nas": "unverified"}, "the recovered cluster still expects its backup")
        recovered.run("galactl doctor", code=None, words="no follower has run since")
        eventually(lambda: "\ngala_backup_lag_seconds " in recovered[1].metrics(), "it has a lag")

        least = GRACE_PERIODS * options.grace
        for cluster in (recovered, stopped):
            (mail,) = wait_for(lambda c=cluster: mails(exim, c), "a mail", seconds=least + SLACK_SECONDS, interval=1)
            seconds = mail.get_date() - since
            check(least <= seconds <= least + SLACK_SECONDS, f"{cluster.name}: a mail after {seconds:.0f} seconds")
            message = email.message_from_bytes(mail.as_bytes(), policy=email.policy.default)
            text = message.get_body(("plain",)).get_content()
            say(text)
            check("needs repair" in message["Subject"] and "/nas" in text, "it names the destination")
        check([name for name, state in states(stopped).items() if state == "verified"] == ["offsite"], "one goes on")

        follow(recovered, "nas")
        stopped.run(f"galactl backup unfollow {stopped.directory / 'nas'}")
        check(states(stopped) == {"offsite": "verified"}, "unfollow ends one expectation")
        for cluster in (stopped, recovered):
            check(len(mails(exim, cluster)) == 1, f"{cluster.name}: there was one mail")
            check(not cluster.operator.must("GET", "/v1/backup")["holdsEffects"], "and it is not taken for a copy")
