"""Follows docs/operating/containers.md with Compose and with Kubernetes, both emulated (see containers.py).

Three nodes take gifts and are backed up. A node that loses its volume does not begin again, and is replaced. Then all
is lost but the backup and its key, and the manual's steps bring back the gifts, the settings and the secrets.

Needs root and a Debian mirror.
"""

import json
import shutil
import stat
import time

import compose
import containers
import kubernetes
import pytest
from containers import NETWORK, Engine, Operator
from harness import PASSWORD, ROOT, eventually, profile, random_key, say, write_json
from machine import do, make_base
from node_api import Site
from pages import blocks

# The lines are sorted, because a ConfigMap of Kubernetes keeps no other order.
SETTINGS = "GALA_INBOUND_SECRETS=/etc/gala/inbound.json\nGALA_SECURITY_TOKEN_SECONDS=1800\n"
SECRET = {"secrets": [random_key()]}


@pytest.fixture(scope="session")
def image(host, cache, package):
    base = make_base(cache / f"{containers.SUITE}-slim", containers.SUITE)
    root = containers.build_image(base, host.directory / "image", package)
    say("the image's steps succeed")
    return root


@pytest.fixture
def engine(own_host):
    engine = Engine(own_host.directory / "engine")
    NETWORK.make()
    yield engine
    engine.kill_all()
    NETWORK.remove()


def follow(operator, heading):
    return "".join(do(operator, block) for block in blocks("containers", heading))


def write_settings(operator):
    (operator.place / "secrets").mkdir(exist_ok=True)
    write_json(operator.place / "secrets/inbound.json", SECRET)
    (operator.place / "settings.env").write_text(SETTINGS)


def check_settings(operator, sites):
    assert (operator.place / "settings.env").read_text() == SETTINGS
    assert json.loads((operator.place / "secrets/inbound.json").read_text()) == SECRET
    assert stat.S_IMODE((operator.place / "secrets/inbound.json").stat().st_mode) == 0o600
    # A node does not start if it cannot read a secret file that its settings name.
    sites[0].ask("POST", "/v1/users", profile("sam"))
    login = {"username": "sam", "password": PASSWORD}
    assert [site.ask("POST", "/v1/sessions", login)["expiresIn"] for site in sites] == [1800] * 3
    say("settings and secrets reach every node")


def await_backup(operator, galactl):
    """Waits until the continuous backup has read back its history, and has stored everything up to now."""

    def checkpoint():
        # An idle cluster's checkpoints are stored only once a minute.
        do(operator, f"{galactl} kv put mark {time.monotonic()}")
        listed = json.loads(do(operator, f"{galactl} backup list /var/backups/gala --output json"))
        return max((entry["to"] for entry in listed), default="")

    # The second checkpoint from now has begun after the writes that precede this call.
    for _ in range(2):
        before = checkpoint()
        eventually(lambda before=before: checkpoint() > before, "a checkpoint is stored")
    eventually(lambda: "can be restored up to" in operator.call(f"{galactl} doctor").stdout, "the backup is verified")


def check_encryption(folder):
    files = [file for file in folder.rglob("*") if file.is_file()]
    assert any(file.name.endswith(".lz4.enc") for file in files) and not list(folder.rglob("*.lz4"))
    for text in (b"A well for the village", SECRET["secrets"][0].encode()):
        assert not any(text in file.read_bytes() for file in files), f"the backup shows {text}"


def check_restored(operator, sites, events, galactl):
    for site in sites:
        eventually(site.is_ready, f"{site.address} is ready")
        assert [site.raised(event) for event in events] == [1250] * len(events)
    check_settings(operator, sites)
    do(operator, f"{galactl} config set effects run")
    assert sites[0].raised(sites[1].give("after")) == 1250
    await_backup(operator, galactl)
    listed = json.loads(do(operator, f"{galactl} backup list /var/backups/gala --output json"))
    assert len({entry["cluster"] for entry in listed}) == 2, listed
    say("the gifts are back, new ones arrive, and the backup goes on")


def await_replacement(operator, galactl):
    eventually(lambda: do(operator, f"{galactl} status").count(" up ") == 3, "three nodes are up again")


def test_compose(own_host, options, image, engine):
    engine.prepare(image, compose.HOSTS, "docker", compose.__file__)
    operator, share = Operator(engine, options.programs), own_host.directory / "share"
    sites = [Site(operator, f"http://node{number}:7001") for number in (1, 2, 3)]
    galactl = "docker compose exec backup galactl"

    assert follow(operator, "Compose").count(" up ") == 3
    folder = operator.place = operator.home / "cluster/container"
    events = [sites[0].give("first")]
    token, event = sites[0].sign_up("olga")
    headers = f"-H 'Authorization: Bearer {token}' -H 'Content-Type: image/webp'"
    picture = f"-T '{ROOT}/cluster/demo/village-hall.webp' {sites[0].address}/v1/events/{event}/picture"
    do(operator, f"curl -sS --fail-with-body {headers} {picture}")
    await_backup(operator, galactl)
    check_encryption(folder / "backups")
    say("three containers take a gift, convert a picture, and are backed up by default")

    # An engine restarts a container without running `setup`.
    engine.stop("node2", 45)
    for path in (engine.volumes / "gala_data2").iterdir():
        shutil.rmtree(path) if path.is_dir() else path.unlink()
    compose.Project(engine, folder).start(["node2"])
    eventually(lambda: engine.status("node2") == 2, "a node whose volume is lost before a second `up` exits")
    assert "holds no replica" in engine.log("node2") and engine.log("node2").count("a new cluster begins") <= 1
    follow(operator, "Replace a node with Compose")
    await_replacement(operator, galactl)
    assert sites[1].raised(events[0]) == 1250

    destination = blocks("containers", "Choose the destination with Compose")[0].replace("/mnt/nas/gala", str(share))
    share.mkdir()
    (folder / ".env").write_text(destination)
    write_settings(operator)
    do(operator, blocks("containers", "Settings and secrets")[1])
    check_settings(operator, sites)
    events.append(sites[2].give("second"))
    await_backup(operator, galactl)
    check_encryption(share)
    follow(operator, "Check the backup with Compose")
    refusal = operator.call("docker compose run --rm setup restore")
    assert refusal.returncode == 1 and "the volumes hold a cluster" in refusal.stderr, refusal.stderr

    key = (folder / "backup.key").read_text()
    engine.kill_all()
    for volume in engine.volumes.iterdir():
        shutil.rmtree(volume)
    operator.clone()
    operator.place = folder
    (folder / ".env").write_text(destination)
    say("the machine is lost")
    for command, advice in (("up --wait", "setup restore"), ("run --rm setup restore", "as backup.key")):
        refusal = operator.call(f"docker compose {command}")
        assert refusal.returncode == 1 and advice in refusal.stderr, refusal.stderr
    (folder / "backup.key").write_text(key)
    follow(operator, "Restore with Compose")
    check_restored(operator, sites, events, galactl)
    assert not list(engine.volumes.glob("gala_data*/first-start")), "a node could bootstrap again"

    do(operator, "docker compose down --volumes; docker compose run --rm setup new; docker compose up --wait")
    assert sites[0].ask("GET", f"/v1/events/{events[0]}")["status"] == 404
    say("an empty site begins only when it is asked for")


def test_setup_never_creates_a_second_cluster(options, image, engine):
    engine.prepare(image, compose.HOSTS, "docker", compose.__file__)
    operator, setup = Operator(engine, options.programs), "docker compose run --rm setup"
    operator.place = operator.home / "cluster/container"
    do(operator, setup)
    kept = [engine.volumes / "gala_settings3/node.key", engine.volumes / "gala_operator/admin.json"]
    kept.append(engine.volumes / "gala_operator/backup/key")
    before = [file.read_text() for file in kept]

    # This is also the state of a project from before the continuous backup.
    do(operator, f"docker volume rm gala_operator gala_data1 gala_data2 gala_data3; {setup}")
    assert [file.read_text() for file in kept] == before
    assert not list(engine.volumes.glob("gala_data*/*")), "a node could bootstrap again"
    (operator.place / "backup.key").unlink()
    do(operator, setup)
    assert (operator.place / "backup.key").read_text() == before[2]

    for words, advice in (("new", "hold a cluster"), ("replace 4", "1, 2 or 3"), ("replace 1", "no ca.key")):
        refusal = operator.call(f"{setup} {words}")
        assert refusal.returncode == 1 and advice in refusal.stderr, refusal.stderr
    (operator.place / ".env").write_text("BACKUP_DESTINATION=/mnt/nas/gala\n")
    assert "set BACKUP_FOLDER instead" in operator.call(setup).stderr


def test_kubernetes(options, image, engine):
    engine.prepare(image, kubernetes.HOSTS, "kubectl", kubernetes.__file__)
    operator, claim = Operator(engine, options.programs), engine.volumes / "backups-gala-backup-0"
    galactl = "kubectl exec gala-backup-0 -- galactl"

    def sites_of(directory):
        trust = f"--cacert {operator.home}/{directory}/ca.pem"
        return [Site(operator, f"https://gala-{number}.gala:7001", trust) for number in (1, 2, 3)]

    follow(operator, "Kubernetes")
    sites = sites_of("gala")
    events = [sites[0].give("first")]
    assert not list(engine.volumes.glob("data-*/first-start")), "a node could bootstrap again"

    do(operator, "kubectl delete --wait=false pvc/data-gala-2 pod/gala-2")
    eventually(lambda: engine.log("gala-2_settings").count("has no data") == 2, "a pod whose volume is lost waits")
    refusal = operator.call("cluster/kubernetes/first-start.sh")
    assert refusal.returncode == 1 and "not new" in refusal.stderr, refusal.stderr
    assert not list((engine.volumes / "data-gala-2").iterdir())
    # These stand for the operator's /etc/gala.
    do(operator, "mkdir var; cp gala/admin.json var")
    operator.environment["GALA_AUTHORITY"] = f"{operator.home}/gala/ca.pem"
    eventually(lambda: " down " in do(operator, f"{galactl} status"), "the node is down")
    for block in blocks("containers", "Replace or add a node in Kubernetes"):
        do(operator, block.replace("galactl node replace 2", "galactl node replace 2 --yes"))
    do(operator, "kubectl rollout status statefulset/gala")
    await_replacement(operator, galactl)
    assert sites[1].raised(events[0]) == 1250

    write_settings(operator)
    do(operator, blocks("containers", "Settings and secrets")[2])
    check_settings(operator, sites)
    (operator.home / "backup.env").write_text("BACKUP_KEEP=3\n")
    follow(operator, "Choose the destination in Kubernetes")
    events.append(sites[2].give("second"))
    await_backup(operator, galactl)
    assert "--keep\x003" in do(operator, "kubectl exec gala-backup-0 -- cat /proc/1/cmdline")
    check_encryption(claim)
    follow(operator, "Check the backup in Kubernetes")

    key = (operator.home / "backup.key").read_text()
    engine.kill_all()
    do(operator, "kubectl delete secret gala-shared; kubectl delete configmap gala-settings")
    operator.clone()
    (operator.home / "backup.key").write_text(key)
    say("the settings and the operator's files are lost; the manual's first step deletes the volumes")
    follow(operator, "Restore in Kubernetes")
    check_restored(operator, sites_of("restored"), events, galactl)
