"""Takes the destination away until the cluster has collected the continuous backup's changes, while gifts go on."""

import re

from Backup.following import ContinuousBackup, finding, windows
from harness import Client, Cluster, check, eventually, gift


def lag(cluster):
    finding(cluster, "continuous-backup")
    return int(re.search(r"^gala_backup_lag_seconds (\d+)", cluster[1].metrics(), re.MULTILINE)[1])


def test_the_backup_heals_itself(host):
    cluster = Cluster(host, size=1).configure({"store": {"retentionSeconds": 30}}).bootstrap()
    ada = Client(cluster).sign_up("ada")
    ada.must("POST", "/v1/wallet/top-ups", {"amount": 90_000, "currency": "USD", "source": "tok_ok"}, key="opening")
    cause = ada.must("POST", "/v1/events", {"name": "A well", "currency": "USD"})["id"]
    destination, unmounted = host.directory / "nas", host.directory / "unmounted"
    destination.mkdir()
    backup = ContinuousBackup(cluster, f"galactl backup follow {destination} --interval 1")
    backup.await_line("is complete")
    backup.await_checkpoint()
    destination.rename(unmounted)
    ada.must("POST", "/v1/donations", gift(cause, 1), key="first")
    backup.await_line("mount its disk")
    outage = cluster.operator.must("GET", "/v1/backup")["timestamp"]
    gifts = []

    def is_collected():
        gifts.append(ada.must("POST", "/v1/donations", gift(cause, 1), key=f"gift-{len(gifts)}"))
        return cluster.operator.send("POST", f"/v1/verify?at={outage}").status == 410

    eventually(is_collected, "gifts go on, and garbage collection passes the continuous backup", seconds=300)
    check(lag(cluster) >= 30 and not destination.exists(), f"the lag is {lag(cluster)} s")
    # The leaders forget the changes that they had in memory.
    cluster[1].restart()
    unmounted.rename(destination)
    backup.await_line("have expired")
    backup.await_line("is complete", count=2)
    backup.await_checkpoint()
    found = windows(cluster, destination)
    check(len(found) == 2 and found[0]["history"] == found[1]["history"], "a new full backup ends the gap", found)
    check(lag(cluster) < 30, f"the lag is {lag(cluster)} s")
    cluster.run(f"galactl backup verify {destination}")
