#!/usr/bin/env python3
"""Backs up a cluster under load, loses it, and restores it into one node and into five. See README.md."""

import argparse
import contextlib
import hashlib
import json
import pathlib
import re
import secrets
import shutil
import signal
import sys
import tempfile
import time

import comparison
from clusters import ROOT, Cluster, Donors, Failed, Machine, check, gift, interrupt, is_listening, wait_for

CARD = {"type": "card", "token": "tok_ok"}
# The export covers all transfers, so long histories need not be read to their end.
HISTORY_PAGES = 10


def manual(machine, page, heading):
    """Returns the commands in a section of the manual that can run here, with their paths in the trial's directory."""
    section = re.split(r"\n## ", (ROOT / "docs" / page).read_text().split(f"\n## {heading}\n")[1])[0]
    lines = [line.strip() for block in re.findall(r"```\n(.*?)```", section, re.DOTALL) for line in block.splitlines()]
    commands = [line.split("  #")[0] for line in lines if line.startswith(("galactl", "(umask"))]
    return [re.sub(r" /(var|etc)/", rf" {machine.directory}/\1/", command) for command in commands]


def start_gateway(machine):
    """Returns the options of a node that uses it."""
    port, file = next(machine.ports), machine.directory / "gateway.json"
    file.touch(0o600)
    file.write_text(json.dumps({"apiKey": "sk_test_trial", "callbackSecrets": ["whsec_trial"]}))
    command = ["gala", "sandbox", "--listen", f"127.0.0.1:{port}", "--directory", "gateway", "--secrets", str(file)]
    machine.serve(command, machine.directory / "sandbox.log")
    wait_for(lambda: is_listening(port), "the sandbox listens")
    return "--gateway-url", f"http://127.0.0.1:{port}", "--gateway-secrets", str(file), "--gateway-answer-seconds", "20"


def start_s3(cluster, weed):
    """Starts SeaweedFS with a bucket, and points the environment at it."""
    machine, folder, secret = cluster.machine, cluster.machine.directory / "s3", secrets.token_hex(16)
    folder.mkdir()
    identity = {"name": "trial", "credentials": [{"accessKey": "trial", "secretKey": secret}], "actions": ["Admin"]}
    (folder / "s3.json").write_text(json.dumps({"identities": [identity]}))
    names = [f"{part}.port{kind}" for part in ("master", "volume", "filer", "s3") for kind in ("", ".grpc")]
    ports = {name: next(machine.ports) for name in names}
    options = """
        server -dir=. -ip=127.0.0.1 -ip.bind=127.0.0.1 -master.peers=none -master.telemetry=false -volume.max=100
        -master.volumeSizeLimitMB=1000 -filer.localSocket=filer.sock -s3 -s3.config=s3.json -s3.port.iceberg=0
        -s3.localSocket=s3.sock
    """.split()
    machine.serve([str(weed.resolve()), *options, *(f"-{name}={port}" for name, port in ports.items())], folder / "log")
    wait_for(lambda: is_listening(ports["s3.port"]), "SeaweedFS listens")
    url = f"http://127.0.0.1:{ports['s3.port']}"
    machine.environment |= {"AWS_ENDPOINT_URL": url, "AWS_ACCESS_KEY_ID": "trial", "AWS_SECRET_ACCESS_KEY": secret}
    signing = f"--aws-sigv4 aws:amz:us-east-1:s3 -u trial:{secret} -H x-amz-content-sha256:UNSIGNED-PAYLOAD"
    cluster.run(f"curl --silent --show-error --fail --retry 5 {signing} -X PUT {url}/backups")


def books(cluster, donors, tokens, at=None):
    """Returns totals, balances and histories, at a timestamp or now."""
    query, option = (f"at={at}", f"--at {at}") if at else ("", "")

    def history(path, token):
        items, cursor = [], ""
        for _ in range(HISTORY_PAGES):
            page = cluster.call("GET", f"{path}?limit=1000&{query}{cursor}", token)
            items += page["items"]
            if not page["nextCursor"]:
                break
            cursor = f"&cursor={page['nextCursor']}"
        return len(items), hashlib.sha256(json.dumps(items).encode()).hexdigest()

    found = {}
    for event in donors.events:
        totals = cluster.call("GET", f"/v1/events/{event}/totals?{query}")
        found[event] = totals["raised"], totals["count"], history(f"/v1/events/{event}/donations", tokens[0])
    for name, token in zip(donors.names, tokens, strict=True):
        balances = cluster.call("GET", f"/v1/wallet?{query}", token)["balances"]
        found[name] = balances, history("/v1/wallet/entries", token), history("/v1/users/me/donations", token)
    found["ledger"] = cluster.run(f"set -o pipefail; galactl ledger export --format csv {option} | sha256sum")
    began = time.monotonic()
    report = json.loads(cluster.run(f"galactl verify --timeout 3600 --output json {option}"))
    print(f"verify, {cluster.name}: {report['counts']['donations']} donations in {time.monotonic() - began:.1f} s")
    found["verify"] = report["currencies"], [report["counts"][name] for name in ("accounts", "entries", "donations")]
    return found


def manifest(folder):
    return json.loads((folder / "manifest.json").read_text())


def make_backups(old, donors, root):
    """Follows the manual while donations go on."""
    full, incremental, verify = manual(old.machine, "BACKUP.md", "Make and verify a backup")
    old.run("galactl kv put kept 1 && galactl kv put deleted 1 && galactl kv put changed 1")
    with donors.giving() as statuses:
        result = json.loads(old.run(full + " --output json"))
        check(sorted(result) == ["bytes", "keys", "time", "timestamp"], f"a full backup: {result}")
        old.run("galactl kv delete deleted && galactl kv put changed 2")
        old.run(incremental)
        old.run(verify)
        for command in manual(old.machine, "BACKUP.md", "Encrypt it"):
            old.run(command)
    check(set(statuses) == {201}, f"{len(statuses)} donations meanwhile have all succeeded", set(statuses))
    rows, keys = sum(file["rows"] for file in manifest(root / "tuesday")["files"]), manifest(root / "tuesday")["keys"]
    check(0 < rows < keys, f"the incremental backup has {rows} rows for {keys} keys")
    check("already holds" in old.run(full, code=1), "a folder with a backup is refused")
    check("--key-file" in old.run(f"galactl backup verify {root}/encrypted", code=1), "an encrypted one needs its key")
    age = re.search(rb"^gala_backup_age_seconds (\d+)", old.send("GET", "/metrics")[1], re.MULTILINE)
    check(age, "gala_backup_age_seconds is reported")


def check_interruption(old, root):
    folder = root / "interrupted"
    process = old.spawn(f"exec galactl backup create {folder}")
    while process.poll() is None and not (folder / "progress.json").exists():
        time.sleep(0.001)
    if not interrupt(process) or not (folder / "progress.json").exists():
        return print("skipped: the backup is too small to be interrupted")
    timestamp = json.loads((folder / "progress.json").read_text())["timestamp"]
    old.kill(1)
    old.run(f"galactl backup create {folder} && galactl backup verify {folder}")
    check(manifest(folder)["timestamp"] == timestamp, "after Ctrl-C a backup continues, although a node is down")
    old.start(nodes=[1]).wait_until_ready()


def check_damage(old, root):
    """Damages the base of a copy of the chain, and returns that copy's incremental backup."""
    copy = old.machine.directory / "damaged"
    for name in ("monday", "tuesday"):
        shutil.copytree(root / name, copy / name)
    file = copy / "monday" / manifest(root / "monday")["files"][-1]["name"]
    content = file.read_bytes()
    changed = content[:50] + bytes([content[50] ^ 1]) + content[51:]
    for verdict, damaged in {"was changed": changed, "was cut": content[:-1], "is missing": None}.items():
        file.write_bytes(damaged) if damaged else file.unlink()
        output = old.run(f"galactl backup verify {copy}/tuesday", code=1)
        check(f"{file} {verdict}" in output, f"verify names a file that {verdict}", output)
    return copy / "tuesday"


def check_nightly(old, root):
    folder = old.machine.directory / "nightly"

    def add(name, **changes):
        (folder / name).mkdir(parents=True)
        (folder / name / "manifest.json").write_text(json.dumps(manifest(root / "monday") | changes, indent=2))

    def names():
        return sorted(path.name for path in folder.glob("[!.]*"))

    add("2000-01-01T000000Z", cluster="lost")
    for name in ("2001-01-01T000000Z", "2001-01-02T000000Z", "2001-01-03T000000Z.partial", "other"):
        add(name)
    script = f"BACKUP_DESTINATION={folder} {ROOT}/cluster/package/backup"
    old.run(f"BACKUP_KEEP=1 BACKUP_KEY_FILE={folder}/absent {script}", code=2)
    check(len(list(folder.glob("200*Z"))) == 3, "a nightly backup that fails removes no other")
    old.run(f"BACKUP_KEEP=2 {script}")
    *earlier, newest, other = names()
    expected = ["2000-01-01T000000Z", "2001-01-02T000000Z", "other"]
    check([*earlier, other] == expected, "the nightly script keeps the newest, and those of other clusters", names())
    old.run(f"galactl backup verify {folder / newest}")
    add("2001-01-01T000000Z", keys=10**12)
    output = old.run(f"sleep 1; BACKUP_KEEP=2 {script}", code=1)
    check("less than half" in output and "2001-01-01T000000Z" in names(), "it keeps one with far more keys", output)


def check_s3(old, donors, key):
    """Returns the address and the timestamp of an incremental backup."""
    address = "s3://backups/gala/tuesday"
    with donors.giving():
        for command in manual(old.machine, "BACKUP.md", "Store it in S3"):
            old.run(command)
        result = old.run(f"galactl backup create {address} --base s3://backups/gala/monday {key} --output json")
    print("ok: a full and an incremental backup to S3")
    output = old.run(f"AWS_SECRET_ACCESS_KEY=wrong galactl backup verify {address} {key}", code=1)
    check("403" in output, "S3 checks the signature", output)
    output = old.run(f"galactl backup verify s3://backups/nothing {key}", code=1)
    check("manifest.json is missing" in output, "a missing object is named", output)
    return address, json.loads(result)["timestamp"]


def pin_one_of_two(machine):
    """Starts a cluster with a short retention. Returns the check to run once it has collected garbage."""
    cluster = Cluster(machine, "short", 1, "--store-retention-seconds", "30").start("--bootstrap")
    cluster.wait_until_ready()
    timestamps = []
    for value in "ab":
        cluster.run(f"galactl kv put key {value}")
        timestamps.append(cluster.call("GET", "/v1/backup", cluster.token)["timestamp"])
    cluster.send("GET", f"/v1/backup/rows?at={timestamps[1]}", cluster.token)
    cluster.run("galactl kv put key c")

    def verify(timestamp):
        return cluster.send("POST", f"/v1/verify?at={timestamp}", cluster.token)[0]

    def finish():
        wait_for(lambda: verify(timestamps[0]) == 410, "an old timestamp expires")
        check(verify(timestamps[1]) == 200, "a pinned timestamp outlives the retention, and an earlier one does not")

    return finish


def check_restored(new, donors, expected):
    tokens = [new.sign_in(name)["accessToken"] for name in donors.names]
    found = books(new, donors, tokens)
    different = {name: (expected[name], found[name]) for name in expected if expected[name] != found[name]}
    check(not different, f"{new.name}: totals, balances and histories are those of the backup", different)
    values = [new.send("GET", f"/v1/kv/{key}", new.token) for key in ("kept", "changed", "deleted")]
    check(values[:2] == [(200, b"1"), (200, b"2")] and values[2][0] == 404, "a deleted key stays deleted", values)
    refresh = {"refreshToken": donors.sessions[0]["refreshToken"]}
    statuses = (
        new.send("GET", "/v1/wallet", donors.tokens[0])[0],
        new.send("POST", "/v1/sessions/refresh", body=refresh)[0],
    )
    check(statuses == (401, 401), "old tokens and sessions are invalid", statuses)
    return tokens


def new_cluster(old, name, size, *options):
    """Starts a cluster for a restore. It has the old one's token keys, so that only its name tells tokens apart."""
    new = Cluster(old.machine, name, size, *old.options, *options)
    shutil.copy(old.directory / "token-keys.json", new.directory)
    new.start("--bootstrap", "--restore")
    check(new.send("GET", "/v1/cluster", old.token)[0] == 401, "the old operator's token is refused")
    return new


def sign_in_operator(new):
    credentials = json.loads((new.directory / "var/admin.json").read_text())
    login = {name: credentials[name] for name in ("username", "password")}
    new.token = new.call("POST", "/v1/sessions", body=login)["accessToken"]


def restore_with_interruptions(old, donors, source, damaged, expected):
    new = new_cluster(old, "one-node", 1, "--store-partitions", "1")
    check("is missing" in new.run(f"galactl backup restore {damaged}", code=1), "a damaged backup is not restored")
    process = new.spawn(f"exec galactl backup restore {source}")
    output = next((line for line in process.stderr if "oaded" in line or "galactl:" in line), "")
    check("oaded" in output and interrupt(process), "a restore is interrupted", output)
    new.kill()
    new.start()
    wait_for(lambda: b"restoring" in new.send("GET", "/v1/events")[1], "a node stays closed without --restore")
    sign_in_operator(new)
    refused = [new.send("PUT", "/v1/kv/early", new.token, 1)[0] for _ in range(2)]
    refused += [new.send("POST", "/v1/sessions", body={"username": donors.names[0], "password": "any"})[0]]
    refused += [new.send("GET", "/readyz")[0]]
    check(set(refused) == {503} and new.send("GET", "/livez")[0] == 200, "meanwhile no user is served", refused)
    new.run(f"galactl backup restore {source}")
    check_restored(new, donors, expected)
    new.kill()


def restore_by_the_manual(old, donors, expected, last_id):
    new = new_cluster(old, "five-nodes", 5, "--store-partitions", "8")
    sign_in_operator(new)
    *restoring, reconcile, release, backup = manual(old.machine, "OPERATIONS.md", "Restore a lost cluster")
    for command in restoring:
        new.run(command)
    tokens = check_restored(new, donors, expected)
    check("hold" in new.run("galactl config get effects"), "effects are held")
    differences = json.JSONDecoder().raw_decode(new.run(reconcile + " --output json", code=1))[0]["differences"]
    found = [(difference["kind"], difference["amount"]) for difference in differences]
    check(found == [("unmatched", 7_700)], "reconciliation finds the card payment after the backup", differences)
    new.run(release)
    gifts = [(token, event) for token in tokens[:8] for event in donors.events]
    made = [new.call("POST", "/v1/donations", t, gift(event, 5, {"type": "wallet"}), key=event) for t, event in gifts]
    check(min(int(donation["id"]) for donation in made) > last_id, "new donations have later ids")
    new.run("galactl verify --timeout 3600")
    new.run(backup)
    print("ok: with other partitions, the books stay consistent and can be backed up again")


def compare(old, donors, folder, count):
    """Measures one backup under load and its restores, and compares their books."""

    def report(lines):
        for line in lines:
            print(line, flush=True)

    old.run("galactl kv put kept 1 && galactl kv put changed 2")
    report(comparison.measure_backup(donors, folder))
    expected = books(old, donors, donors.tokens, manifest(folder)["timestamp"])
    old.kill()
    for name, size in (("one-node", 1), ("five-nodes", 5)):
        new = new_cluster(old, name, size)
        sign_in_operator(new)
        report(comparison.measure_restore(new, folder))
        check_restored(new, donors, expected)
        new.kill()
    report(comparison.measure_postgresql(old.machine, count))
    print("all checks passed")


def run(machine, options):
    root = machine.directory / "var/backups/gala"
    (machine.directory / "etc/gala/backup").mkdir(parents=True)
    key = f"--key-file {machine.directory}/etc/gala/backup/key"
    old = Cluster(machine, "old", 3, *start_gateway(machine)).start("--bootstrap")
    old.wait_until_ready()
    donors = Donors(old, options.donors)
    old.call("POST", "/v1/donations", donors.tokens[0], gift(donors.events[0], 5_500, CARD), key="card before")
    donors.fill(options.donations)
    if options.compare:
        return compare(old, donors, root / "measured", options.donations)
    make_backups(old, donors, root)
    expected = books(old, donors, donors.tokens, manifest(root / "tuesday")["timestamp"])
    source, timestamp = f"{root}/encrypted {key}", manifest(root / "encrypted")["timestamp"]
    if options.weed:
        start_s3(old, options.weed)
        address, timestamp = check_s3(old, donors, key)
        source = f"{address} {key}"
    else:
        print("skipped: S3, because --weed is not given")
    expected_of_source = books(old, donors, donors.tokens, timestamp)
    check_interruption(old, root)
    damaged = check_damage(old, root)
    check_nightly(old, root)
    check("in use" in old.run(f"galactl backup restore {root}/monday", code=1), "a cluster in use takes no backup")
    last = old.call("POST", "/v1/donations", donors.tokens[0], gift(donors.events[0], 7_700, CARD), key="card after")
    old.kill()

    check_pin = pin_one_of_two(machine)
    restore_with_interruptions(old, donors, source, damaged, expected_of_source)
    check_pin()
    restore_by_the_manual(old, donors, expected, int(last["id"]))
    print("all checks passed")


def main():
    signal.signal(signal.SIGTERM, lambda *_: sys.exit("terminated by a signal"))
    # A background job would otherwise pass on its disregard of Ctrl-C.
    signal.signal(signal.SIGINT, signal.default_int_handler)
    parser = argparse.ArgumentParser(description=__doc__)
    path = pathlib.Path
    parser.add_argument(
        "--programs", type=path, default=ROOT / ".build/release", help="directory with gala and galactl"
    )
    parser.add_argument("--donations", type=int, default=15_000, help="before the first backup (default: %(default)s)")
    parser.add_argument("--donors", type=int, default=8, help="each has 900,000 USD (default: %(default)s)")
    parser.add_argument("--weed", type=path, metavar="PROGRAM", help="SeaweedFS, for S3")
    parser.add_argument("--compare", action="store_true", help="instead, measure one backup beside PostgreSQL")
    parser.add_argument("--first-port", type=int, help="use this port and the next 59 (default: any free ports)")
    parser.add_argument("--keep", type=path, metavar="DIRECTORY", help="use this new directory, and leave it")
    options = parser.parse_args()
    if options.keep:
        options.keep.mkdir()
    place = contextlib.nullcontext(options.keep) if options.keep else tempfile.TemporaryDirectory(prefix="gala-backup-")
    with place as directory, Machine(options.programs, path(directory).resolve(), options.first_port) as machine:
        try:
            run(machine, options)
        except (Failed, OSError) as failure:
            sys.exit(f"FAILED: {failure}")


if __name__ == "__main__":
    main()
