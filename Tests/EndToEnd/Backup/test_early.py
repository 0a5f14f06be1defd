"""A new site starts once with its clock two hours ahead, and is backed up before it has a gateway. It then takes three
card gifts, and is lost. Three machines with the right time must serve it, with those gifts.
"""

import json

from harness import Client, Cluster, Sandbox, check, eventually, faketime, gift, manual

CARD = {"type": "card", "token": "tok_ok"}
AMOUNTS = (500, 600, 700)


def test_a_backup_from_the_future_and_before_the_first_payment_is_restored(host):
    sandbox = Sandbox(host).start()
    old = Cluster(host, "lost", 1).configure()
    old[1].prefix = faketime(host, "+2h")
    old.bootstrap().stop()
    old[1].prefix = []
    old.start()
    ada = Client(old).sign_up("ada")
    cause = ada.must("POST", "/v1/events", {"name": "A well", "currency": "USD"})["id"]
    backup = host.directory / "backup"
    old.run(f"galactl backup create {backup}")
    old[1].configure(sandbox.settings)
    old[1].restart()
    ids = [ada.must("POST", "/v1/donations", gift(cause, amount, CARD), key=str(amount))["id"] for amount in AMOUNTS]
    old.kill()

    new = Cluster(host, "new").configure(sandbox=sandbox).start("--bootstrap", "--restore", probe="/livez")
    commands = manual("Restore a lost cluster", {"s3://backups/gala --key-file key": backup})
    *_, restore, verify, reconcile, _, release, _ = commands
    new.run(restore, code=1, words="--advance-clock")
    new.run(f"{restore} --advance-clock")
    report = json.loads(new.run(f"{reconcile} --output json").stdout)
    check(report["gap"]["rebuiltPayments"] == len(AMOUNTS), "the later gifts are rebuilt", report)
    new.run(release)
    new.run("galactl doctor", code=None, words="falls back")

    new.stop()
    new.start()
    ada = Client(new).sign_in("ada")
    for node in new.nodes:
        ids.append(ada.must("POST", "/v1/donations", gift(cause, 100, CARD), key=f"node-{node}", nodes=[node])["id"])
    listed = [(item["id"], item["status"]) for item in ada.must("GET", "/v1/users/me/donations")["items"]]
    check(sorted(listed) == sorted((id, "succeeded") for id in ids), "each node takes gifts, under new ids", listed)
    eventually(lambda: len(sandbox.outbox(kind="mail", to="ada@example.test")) >= len(ids), "receipts are mailed")
    ada.add_second_factor()
    new.run(reconcile)
    new.run(verify)
