"""Backs up a cluster under load, loses it, and restores it into one node and into five."""

import hashlib
import json
import re
import secrets
import shutil
import signal
import time

import pytest
from Backup import comparison
from Backup.donors import Donors
from harness import (
    ROOT,
    Client,
    Cluster,
    Sandbox,
    check,
    gift,
    manual,
    reserve_port,
    say,
    wait_for,
)

CARD = {"type": "card", "token": "tok_ok"}
# The export covers all transfers, so long histories need not be read to their end.
HISTORY_PAGES = 10
SETTINGS = {"security": {"tokenSeconds": 86_400}, "log": {"level": "notice"}}


def documented(host, heading):
    """Returns the commands in a section of the manual, with their paths in the trial's directory."""
    commands = manual(heading)
    return [re.sub(r" /(var|etc)/", rf" {host.directory}/\1/", command) for command in commands]


def interrupt(process):
    """Presses Ctrl-C. Returns whether the process was still running."""
    process.send_signal(signal.SIGINT)
    process.communicate()
    return process.returncode != 0


def start_s3(cluster, weed):
    """Starts SeaweedFS with a bucket, and points the environment at it."""
    host, folder, secret = cluster.host, cluster.host.directory / "s3", secrets.token_hex(16)
    folder.mkdir()
    identity = {"name": "trial", "credentials": [{"accessKey": "trial", "secretKey": secret}], "actions": ["Admin"]}
    (folder / "s3.json").write_text(json.dumps({"identities": [identity]}))
    names = [f"{part}.port{kind}" for part in ("master", "volume", "filer", "s3") for kind in ("", ".grpc")]
    ports = {name: reserve_port() for name in names}
    options = """
        server -dir=. -ip=127.0.0.1 -ip.bind=127.0.0.1 -master.peers=none -master.telemetry=false -volume.max=100
        -master.volumeSizeLimitMB=1000 -filer.localSocket=filer.sock -s3 -s3.config=s3.json -s3.port.iceberg=0
        -s3.localSocket=s3.sock
    """.split()
    command = [weed, *options, *(f"-{name}={port}" for name, port in ports.items())]
    host.serve("seaweedfs", command, ports["s3.port"], directory=folder)
    url = f"http://127.0.0.1:{ports['s3.port']}"
    host.environment |= {"AWS_ENDPOINT_URL": url, "AWS_ACCESS_KEY_ID": "trial", "AWS_SECRET_ACCESS_KEY": secret}
    signing = f"--aws-sigv4 aws:amz:us-east-1:s3 -u trial:{secret} -H x-amz-content-sha256:UNSIGNED-PAYLOAD"
    cluster.run(f"curl --silent --show-error --fail --retry 5 {signing} -X PUT {url}/backups")


def books(cluster, donors, users, at=None):
    """Returns totals, balances and histories, at a timestamp or now."""
    query, option = (f"at={at}", f"--at {at}") if at else ("", "")

    def history(path, user):
        items, cursor = [], ""
        for _ in range(HISTORY_PAGES):
            page = user.must("GET", f"{path}?limit=1000&{query}{cursor}")
            items += page["items"]
            if not page["nextCursor"]:
                break
            cursor = f"&cursor={page['nextCursor']}"
        return len(items), hashlib.sha256(json.dumps(items).encode()).hexdigest()

    found = {}
    for event in donors.events:
        totals = Client(cluster).must("GET", f"/v1/events/{event}/totals?{query}")
        found[event] = totals["raised"], totals["count"], history(f"/v1/events/{event}/donations", users[0])
    for name, user in zip(donors.names, users, strict=True):
        balances = user.must("GET", f"/v1/wallet?{query}")["balances"]
        found[name] = balances, history("/v1/wallet/entries", user), history("/v1/users/me/donations", user)
    found["ledger"] = cluster.run(
        f"set -o pipefail; galactl ledger export --format csv {option} | sha256sum", timeout=None
    ).stdout
    began = time.monotonic()
    report = json.loads(cluster.run(f"galactl verify --timeout 3600 --output json {option}", timeout=None).stdout)
    say(f"verify, {cluster.name}: {report['counts']['donations']} donations in {time.monotonic() - began:.1f} s")
    found["verify"] = report["currencies"], [report["counts"][name] for name in ("accounts", "entries", "donations")]
    return found


def manifest(folder):
    return json.loads((folder / "manifest.json").read_text())


def make_backups(old, donors, root):
    """Follows the manual while donations go on."""
    full, incremental, verify = documented(old.host, "Make and verify a backup")
    old.run("galactl kv put kept 1 && galactl kv put deleted 1 && galactl kv put changed 1")
    with donors.giving() as statuses:
        result = json.loads(old.run(full + " --output json").stdout)
        check(sorted(result) == ["bytes", "keys", "time", "timestamp"], f"a full backup: {result}")
        old.run("galactl kv delete deleted && galactl kv put changed 2")
        old.run(incremental)
        old.run(verify)
        for command in documented(old.host, "Encrypt it"):
            old.run(command)
    check(set(statuses) == {201}, f"{len(statuses)} donations meanwhile have all succeeded", set(statuses))
    rows, keys = sum(file["rows"] for file in manifest(root / "tuesday")["files"]), manifest(root / "tuesday")["keys"]
    check(0 < rows < keys, f"the incremental backup has {rows} rows for {keys} keys")
    check("already holds" in old.run(full, code=1).output, "a folder with a backup is refused")
    check(
        "--key-file" in old.run(f"galactl backup verify {root}/encrypted", code=1).output,
        "an encrypted one needs its key",
    )
    age = re.search(r"^gala_backup_age_seconds (\d+)", old[1].metrics(), re.MULTILINE)
    check(age, "gala_backup_age_seconds is reported")


def check_interruption(old, root):
    folder = root / "interrupted"
    process = old.spawn(f"exec galactl backup create {folder}")
    while process.poll() is None and not (folder / "progress.json").exists():
        time.sleep(0.001)
    if not interrupt(process) or not (folder / "progress.json").exists():
        return say("skipped: the backup is too small to be interrupted")
    timestamp = json.loads((folder / "progress.json").read_text())["timestamp"]
    old[1].kill()
    # It stays the first endpoint, so that galactl has to fail over.
    old[1].is_serving = True
    old.run(f"galactl backup create {folder} && galactl backup verify {folder}")
    check(manifest(folder)["timestamp"] == timestamp, "after Ctrl-C a backup continues, although a node is down")
    old[1].start()


def check_damage(old, root):
    """Damages the base of a copy of the chain, and returns that copy's incremental backup."""
    copy = old.host.directory / "damaged"
    for name in ("monday", "tuesday"):
        shutil.copytree(root / name, copy / name)
    file = copy / "monday" / manifest(root / "monday")["files"][-1]["name"]
    content = file.read_bytes()
    changed = content[:50] + bytes([content[50] ^ 1]) + content[51:]
    for verdict, damaged in {"was changed": changed, "was cut": content[:-1], "is missing": None}.items():
        file.write_bytes(damaged) if damaged else file.unlink()
        output = old.run(f"galactl backup verify {copy}/tuesday", code=1).output
        check(f"{file} {verdict}" in output, f"verify names a file that {verdict}", output)
    return copy / "tuesday"


def check_nightly(old, root):
    folder = old.host.directory / "nightly"

    def add(name, **changes):
        (folder / name).mkdir(parents=True)
        (folder / name / "manifest.json").write_text(json.dumps(manifest(root / "monday") | changes, indent=2))

    def names():
        return sorted(path.name for path in folder.glob("[!.]*"))

    add("2000-01-01T000000Z", cluster="lost")
    for name in ("2001-01-01T000000Z", "2001-01-02T000000Z", "2001-01-03T000000Z.partial", "other"):
        add(name)
    # Named by a clock that was ahead.
    add("2099-01-01T000000Z", timestamp="5")
    script = f"BACKUP_DESTINATION={folder} {ROOT}/cluster/package/backup"
    old.run(f"BACKUP_DESTINATION={folder}/nas/gala {ROOT}/cluster/package/backup", code=1, words="mount its disk")
    old.run(f"BACKUP_KEEP=1 BACKUP_KEY_FILE={folder}/absent {script}", code=2)
    check(len(list(folder.glob("200*Z"))) == 3, "a nightly backup that fails removes no other")
    old.run(f"BACKUP_KEEP=2 {script}")
    *earlier, newest, other = names()
    expected = ["2000-01-01T000000Z", "2001-01-02T000000Z", "other"]
    check([*earlier, other] == expected, "the nightly script keeps the newest, and those of other clusters", names())
    old.run(f"galactl backup verify {folder / newest}")
    add("2001-01-01T000000Z", keys=10**12)
    output = old.run(f"sleep 1; BACKUP_KEEP=2 {script}", code=1).output
    check("less than half" in output and "2001-01-01T000000Z" in names(), "it keeps one with far more keys", output)


def check_s3(old, donors, key):
    """Returns the address and the timestamp of an incremental backup."""
    address = "s3://backups/gala/tuesday"
    with donors.giving():
        for command in documented(old.host, "Store it in S3"):
            old.run(command)
        result = old.run(f"galactl backup create {address} --base s3://backups/gala/monday {key} --output json").stdout
    say("ok: a full and an incremental backup to S3")
    output = old.run(f"AWS_SECRET_ACCESS_KEY=wrong galactl backup verify {address} {key}", code=1).output
    check("403" in output, "S3 checks the signature", output)
    output = old.run(f"galactl backup verify s3://backups/nothing {key}", code=1).output
    check("manifest.json is missing" in output, "a missing object is named", output)
    return address, json.loads(result)["timestamp"]


def pin_one_of_two(host):
    """Starts a cluster with a short retention. Returns the check to run once it has collected garbage."""
    cluster = Cluster(host, "short", 1).configure({"store": {"retentionSeconds": 30}}).bootstrap()
    timestamps = []
    for value in "ab":
        cluster.run(f"galactl kv put key {value}")
        timestamps.append(cluster.operator.must("GET", "/v1/backup")["timestamp"])
    cluster.operator.send("GET", f"/v1/backup/rows?at={timestamps[1]}")
    cluster.run("galactl kv put key c")

    def verify(timestamp):
        return cluster.operator.send("POST", f"/v1/verify?at={timestamp}").status

    def finish():
        wait_for(lambda: verify(timestamps[0]) == 410, "an old timestamp expires")
        check(verify(timestamps[1]) == 200, "a pinned timestamp outlives the retention, and an earlier one does not")
        cluster.kill()

    return finish


def check_restored(new, donors, expected):
    users = [Client(new).sign_in(name) for name in donors.names]
    found = books(new, donors, users)
    different = {name: (expected[name], found[name]) for name in expected if expected[name] != found[name]}
    check(not different, f"{new.name}: totals, balances and histories are those of the backup", different)
    values = [new.operator.send("GET", f"/v1/kv/{key}").expect(200).text for key in ("kept", "changed")]
    check(values == ["1", "2"], "operator keys have their last values", values)
    check(new.operator.send("GET", "/v1/kv/deleted").status == 404, "a deleted key stays deleted")
    refresh = {"refreshToken": donors.users[0].session["refreshToken"]}
    statuses = (
        Client(new, donors.users[0].token).send("GET", "/v1/wallet").status,
        Client(new).send("POST", "/v1/sessions/refresh", refresh).status,
    )
    check(statuses == (401, 401), "old tokens and sessions are invalid", statuses)
    return users


def new_cluster(old, name, size, **store):
    """Starts a cluster for a restore. It has the old one's token keys, so that only its name tells tokens apart."""
    new = Cluster(old.host, name, size).configure({**SETTINGS, "gateway": old[1].settings["gateway"], "store": store})
    shutil.copy(old.security / "token-keys.json", new.security)
    new.start("--bootstrap", "--restore", probe="/livez")
    status = Client(new, old.operator.token).send("GET", "/v1/cluster").status
    check(status == 401, "the old operator's token is refused")
    return new


def restore_with_interruptions(old, donors, source, damaged, expected):
    new = new_cluster(old, "one-node", 1, partitions=1)
    check(
        "is missing" in new.run(f"galactl backup restore {damaged}", code=1).output, "a damaged backup is not restored"
    )
    process = new.spawn(f"exec galactl backup restore {source}")
    output = next((line for line in process.stderr if "oaded" in line or "galactl:" in line), "")
    check("oaded" in output and interrupt(process), "a restore is interrupted", output)
    new.kill()
    new.start(probe="/livez")
    wait_for(lambda: b"restoring" in new[1].send("GET", "/v1/events").content, "a node stays closed without --restore")
    new.sign_in_operator()
    refused = [new.operator.send("PUT", "/v1/kv/early", 1).status for _ in range(2)]
    refused += [Client(new).send("POST", "/v1/sessions", body={"username": donors.names[0], "password": "any"}).status]
    refused += [Client(new).send("GET", "/readyz").status]
    check(
        set(refused) == {503} and Client(new).send("GET", "/livez").status == 200,
        "meanwhile no user is served",
        refused,
    )
    new.run(f"galactl backup restore {source}")
    check_restored(new, donors, expected)
    new.kill()


def restore_by_the_manual(old, donors, expected, last_id):
    new = new_cluster(old, "five-nodes", 5, partitions=8)
    new.sign_in_operator()
    backups = old.host.directory / "var/backups/gala"
    commands = manual("Restore a lost cluster", {"s3://backups/gala --key-file key": backups / "tuesday"})
    *_, restore, verify, reconcile, _, release, _ = commands
    for command in (restore, verify):
        new.run(command)
    users = check_restored(new, donors, expected)
    check(new.operator.must("GET", "/v1/backup")["holdsEffects"], "effects are held")
    report = json.JSONDecoder().raw_decode(new.run(reconcile + " --output json").output)[0]
    check(report["gap"]["rebuiltPayments"] == 1, "reconciliation rebuilds the card payment after the backup", report)
    new.run(release)
    gifts = [(user, event) for user in users[:8] for event in donors.events]
    made = [user.must("POST", "/v1/donations", gift(event, 5), key=event) for user, event in gifts]
    check(min(int(donation["id"]) for donation in made) > last_id, "new donations have later ids")
    new.run("galactl verify --timeout 3600", timeout=None)
    new.run(f"galactl backup create {backups}/after-restore")
    say("ok: with other partitions, the books stay consistent and can be backed up again")


def compare(old, donors, folder, count):
    """Measures one backup under load and its restores, and compares their books."""

    def report(lines):
        for line in lines:
            say(line)

    old.run("galactl kv put kept 1 && galactl kv put changed 2")
    seconds = {}
    report(comparison.measure_backup(donors, folder, seconds))
    expected = books(old, donors, donors.users, manifest(folder)["timestamp"])
    report(comparison.measure_incremental(donors, folder.with_name("incremental"), seconds))
    report(comparison.measure_following(donors, folder.with_name("followed"), seconds))
    old.kill()
    for name, size in (("one-node", 1), ("five-nodes", 5)):
        new = new_cluster(old, name, size)
        new.sign_in_operator()
        report(comparison.measure_restore(new, folder, seconds))
        check_restored(new, donors, expected)
        new.kill()
    report(comparison.measure_postgresql(count, seconds))
    report(comparison.ratios(seconds))


@pytest.fixture(scope="module")
def donors(host, options):
    """Donors who have filled a cluster of three nodes."""
    gateway = Sandbox(host).start().settings["gateway"] | {"answerSeconds": 20}
    donors = Donors(Cluster(host, "old").configure({**SETTINGS, "gateway": gateway}).bootstrap(), options.donors)
    donors.users[0].must("POST", "/v1/donations", gift(donors.events[0], 5_500, CARD), key="card before")
    donors.fill(options.donations)
    return donors


def test_restored_clusters_have_the_books_of_their_backups(host, donors, options):
    old, root = donors.cluster, host.directory / "var/backups/gala"
    if options.compare:
        compare(old, donors, root / "measured", options.donations)
        return
    (host.directory / "etc/gala/backup").mkdir(parents=True)
    key = f"--key-file {host.directory}/etc/gala/backup/key"
    make_backups(old, donors, root)
    expected = books(old, donors, donors.users, manifest(root / "tuesday")["timestamp"])
    source, timestamp = f"{root}/encrypted {key}", manifest(root / "encrypted")["timestamp"]
    if options.weed:
        start_s3(old, options.weed)
        address, timestamp = check_s3(old, donors, key)
        source = f"{address} {key}"
    else:
        say("skipped: S3, because --weed is not given")
    expected_of_source = books(old, donors, donors.users, timestamp)
    check_interruption(old, root)
    damaged = check_damage(old, root)
    check_nightly(old, root)
    check(
        "in use" in old.run(f"galactl backup restore {root}/monday", code=1).output, "a cluster in use takes no backup"
    )
    last = donors.users[0].must("POST", "/v1/donations", gift(donors.events[0], 7_700, CARD), key="card after")
    old.kill()

    check_pin = pin_one_of_two(host)
    restore_with_interruptions(old, donors, source, damaged, expected_of_source)
    check_pin()
    restore_by_the_manual(old, donors, expected, int(last["id"]))
