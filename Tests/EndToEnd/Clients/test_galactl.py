"""galactl's commands for namespaces, as docs/applications/galactl.md describes them."""

import base64
import contextlib
import datetime
import itertools
import json
import os
import pathlib
import pty
import re
import select
import signal
import ssl
import time

import pytest
from harness import Cluster, eventually

numbers = itertools.count()


class Application:
    """A shell with a namespace of its own, and an API key for it."""

    def __init__(self, cluster):
        self.cluster, self.name = cluster, f"app-{next(numbers)}"
        cluster.run(f"galactl namespace create {self.name}")
        key = cluster.run(f"galactl api-key create shell --namespace {self.name}").stdout.strip()
        self.environment = {"GALA_NAMESPACE": self.name, "GALA_TOKEN": key}

    def run(self, line, **options):
        return self.cluster.run(line, environment=self.environment, **options)

    def json(self, line):
        return json.loads(self.run(f"{line} --output json").stdout)

    def spawn(self, line):
        self.cluster.save_credentials()
        return self.cluster.host.spawn(f"exec {line}", self.cluster.directory, self.environment)

    def keys(self, arguments=""):
        return [item["key"] for item in self.json(f"galactl kv scan --limit 10000 --keys-only {arguments}")["items"]]

    def hold(self, options="", prelude="", wrapper=""):
        """Returns galactl, the token, and the id of a process that the command has started."""
        script = f"{prelude} sleep 600 & echo $GALA_LOCK_TOKEN $!; wait"
        process = self.spawn(f"galactl lock job {options} -- {wrapper} sh -c '{script}'")
        token, pid = map(int, process.stdout.readline().split())
        return process, token, pid


@pytest.fixture
def app(cluster):
    return Application(cluster)


def is_running(pid):
    with contextlib.suppress(FileNotFoundError, ProcessLookupError):
        return pathlib.Path(f"/proc/{pid}/stat").read_text().split()[2] != "Z"
    return False


@contextlib.contextmanager
def frozen(*nodes):
    for node in nodes:
        node.process.send_signal(signal.SIGSTOP)
    try:
        yield
    finally:
        for node in nodes:
            node.process.send_signal(signal.SIGCONT)
        for node in nodes:
            node.wait_until_ready()


def test_namespaces_and_their_keys_are_managed(cluster):
    run = cluster.run
    run("galactl namespace create shop --quota-bytes 5000000", words="5000000")
    run("galactl namespace create shop", code=1, words="namespace-exists")
    run("galactl namespace set shop --max-lease-seconds 60", words="60 s")
    run("galactl namespace resume shop && galactl namespace show shop && galactl namespace list", words="shop")
    run("galactl api-key create reader --namespace shop --scopes read --prefix a/ > reader.key")
    run("galactl kv put a/1 one -n shop && galactl kv get a/1 -n shop --token-file reader.key", words="one")
    run("galactl kv get b -n shop --token-file reader.key", code=1, words="outside-prefix")
    run("galactl kv put a/1 two -n shop --token-file reader.key", code=1, words="forbidden")
    [key] = json.loads(run("galactl api-key list --namespace shop --output json").stdout)["items"]
    watch = cluster.spawn("exec galactl watch -n shop --token-file reader.key")
    assert "watching" in watch.stderr.readline()
    run(f"galactl api-key revoke {key['id']}")
    assert watch.wait(30) == 1
    run("galactl namespace delete shop", code=2, words="--yes")
    run("galactl namespace delete shop --yes")
    run("galactl namespace show shop", code=1, words="namespace-not-found")


def test_an_organization_gets_a_key(cluster, client):
    ada = client.sign_up("ada")
    organization = ada.must("POST", "/v1/organizations", {"name": "Wells"})["id"]
    create = f"galactl api-key create crm --organization {organization} --scopes gifts:read --token {ada.token}"
    assert cluster.run(create).stdout.startswith("gala_")
    cluster.run(f"galactl api-key list --organization {organization}", words="gifts:read")


def test_keys_have_conditions_ranges_and_a_past(app):
    version = app.json("galactl kv put a old --if-absent")["version"]
    app.run("galactl kv put a new --if-absent", code=1, words="check-failed")
    app.run(f"galactl kv put a new --if-version {version} && galactl kv put b 2 && galactl kv put 'c/ +.' 3")
    app.run(f"galactl kv delete a --if-version {version}", code=1, words="check-failed")
    assert app.run(f"galactl kv get a --at {version}").stdout == "old"
    assert app.run("galactl kv get 'c/ +.'").stdout == "3"
    assert app.keys("--start b --reverse") == ["c/ +.", "b"]
    assert app.keys(f"--at {version}") == ["a"]
    app.run("""galactl kv txn '{"ranges": [{"prefix": "b"}], "adds": [{"key": "n", "delta": 2}]}'""", words="b\t2")
    app.run("galactl kv delete --end c", words="deleted 2 keys")
    app.run("galactl kv put brief 1 --ttl 1")
    eventually(lambda: app.keys() == ["c/ +.", "n"], "the key expires")


def test_a_lease_keeps_its_keys_while_it_is_renewed(app):
    lease = app.run("galactl lease grant --ttl 4").stdout.strip()
    keeper = app.spawn(f"galactl lease renew {lease} --keep-alive")
    app.run(f"galactl kv put web/1 here --lease {lease}")
    time.sleep(7)
    app.run(f"galactl lease show {lease}", words="web/1")
    app.run("galactl lease list", words=lease)
    app.run(f"galactl lease revoke {lease}")
    assert keeper.wait(30) == 1 and app.keys() == []


def test_batches_delete_large_values(cluster, app):
    value = base64.b64encode(bytes(200_000)).decode()
    items = [{"key": f"k/{number:03}", "value": value} for number in range(300)]
    lines = [{"format": "gala-export-1", "namespace": "other", "at": "1"}, *items, {"keys": len(items)}]
    (cluster.directory / "large.jsonl").write_text("".join(json.dumps(line) + "\n" for line in lines))
    app.run("galactl kv import large.jsonl")
    app.run("galactl kv delete --prefix k/ --batches", words="deleted 300 keys")
    assert app.keys() == []


def test_export_import_revert_and_deletion_take_many_keys(cluster, app):
    large = base64.b64encode(bytes(1 << 20)).decode()
    items = [{"key": f"k/{number:04}", "value": "YQ=="} for number in range(2500)]
    items += [{"key": "large", "value": large}, {"key": "n", "value": "NQ==", "counter": True}]
    items += [{"keyBase64": "/wA=", "value": ""}]
    lines = [{"format": "gala-export-1", "namespace": "other", "at": "1"}, *items, {"keys": len(items)}]
    (cluster.directory / "all.jsonl").write_text("".join(json.dumps(line) + "\n" for line in lines))

    def exported():
        first, *found, _ = map(json.loads, app.run("galactl kv export").stdout.splitlines())
        return first["at"], [{name: value for name, value in item.items() if name != "version"} for item in found]

    app.run("head -n 2000 all.jsonl | galactl kv import -", code=1, words="truncated")
    app.run("iconv -t UTF-16 all.jsonl | galactl kv import -", code=1, words="UTF-16")
    app.run("galactl kv import all.jsonl", words="not atomic")
    app.run("galactl kv put temporary 1 --ttl 3600")
    at, (*found, temporary) = exported()
    assert found == items
    assert temporary["key"] == "temporary" and 3500 < temporary["ttlSeconds"] <= 3600
    app.run("galactl kv export > /dev/full", code=1, words="cannot be written")
    app.run("galactl kv delete --prefix k/", code=1, words="--batches")
    app.run("galactl kv delete --prefix k/ --batches", words="deleted 2500 keys")
    app.run("galactl kv put extra 1")
    app.run(f"galactl kv revert --at {at}", code=2, words="--yes")
    preview = app.json(f"galactl kv revert --at {at} --preview")
    assert preview == {"put": 2500, "deleted": 1, "skipped": 0, "refused": 0}
    app.run(f"galactl kv revert --at {at} --yes", words="not atomic")
    _, (*found, temporary) = exported()
    assert found == items and temporary["key"] == "temporary"
    app.run(f"galactl kv export | galactl kv import - --token {cluster.operator.token}", words="0 put")


def test_a_watch_continues_after_a_killed_and_a_frozen_node(cluster, app):
    watch = app.spawn("galactl watch --count 3 --output json")
    cursor = watch.stderr.readline().split()[-1]

    def write_and_see(key):
        app.run(f"galactl kv put {key} 1 --endpoint {cluster[3].url} --timeout 30")
        assert [event["key"] for event in json.loads(watch.stdout.readline())["events"]] == [key]

    write_and_see("a")
    cluster[1].kill()
    write_and_see("b")
    cluster[1].start()
    with frozen(cluster[2]):
        write_and_see("c")
    assert watch.wait(30) == 0
    app.run(f"galactl watch --key b --cursor {cursor} --count 1", words="put b 1")


def test_a_refusal_names_the_source_of_the_token(app):
    app.run("galactl status", code=1, words="unset GALA_TOKEN")
    app.run("galactl kv put a b --token wrong", code=1, words="from --token")


def test_a_lock_passes_on_input_status_and_signals(app):
    app.run("echo hello | galactl lock job -- sh -c 'cat; exit 42'", code=42, words="hello")
    app.run("galactl lock job -- /nonexistent", code=127)
    holder, token, pid = app.hold()
    app.run("galactl lock job --wait 0 -- true", code=75)
    app.run("galactl lock job --wait 1 -- true", code=75)
    waiter = app.spawn("galactl lock job -- true")
    eventually(lambda: app.json("galactl locks show job")["waiters"] == 1, "the waiter queues")
    waiter.terminate()
    assert waiter.wait(30) == 128 + signal.SIGTERM
    assert [(lock["token"], lock["waiters"]) for lock in app.json("galactl locks list")["items"]] == [(str(token), 0)]
    holder.terminate()
    assert holder.wait(30) == 128 + signal.SIGTERM and not is_running(pid)
    app.run("galactl locks show job", code=1, words="free")


def test_the_command_gets_the_terminal_and_gives_it_back(cluster, app):
    keyboard, terminal = pty.openpty()
    script = """galactl lock job -- sh -c 'echo ready; exec sed -u "s/^/got /"'; echo =$?; read b; echo then $b"""
    streams = dict.fromkeys(("stdin", "stdout", "stderr"), terminal)
    command = ["setsid", "--wait", "--ctty", "sh", "-c", script]
    shell = cluster.host.spawn(command, cluster.directory, app.environment, **streams)
    screen = b""
    # Ctrl-Z has no effect, and Ctrl-C ends the command.
    steps = ((b"", b"ready"), (b"\x1aone\n", b"got one"), (b"\x03", b"=130"), (b"two\n", b"then two"))
    for keys, expected in steps:
        os.write(keyboard, keys)
        while expected not in screen:
            assert select.select([keyboard], [], [], 30)[0], screen
            screen += os.read(keyboard, 1000)
    assert shell.wait(30) == 0


def test_the_command_ends_when_its_lock_is_released_or_galactl_dies(app):
    holder, _, pid = app.hold("--ttl 5")
    app.run("galactl locks release job --yes")
    assert holder.wait(30) == 76 and not is_running(pid)
    holder, _, pid = app.hold()
    holder.kill()
    eventually(lambda: not is_running(pid), "the command ends with galactl", seconds=2)


@pytest.mark.parametrize("wrapper", ["timeout 600", "setsid"])
def test_a_command_that_makes_its_own_group_is_still_stopped(app, wrapper):
    holder, _, pid = app.hold(wrapper=wrapper)
    holder.terminate()
    assert holder.wait(30) == 128 + signal.SIGTERM
    eventually(lambda: not is_running(pid), "the command gets galactl's signal", seconds=2)
    holder, _, pid = app.hold(wrapper=wrapper)
    holder.kill()
    eventually(lambda: not is_running(pid), "the command ends with galactl", seconds=2)


def test_a_wait_for_a_lock_ends_with_its_api_key(cluster, app):
    holder, _, _ = app.hold()
    key = json.loads(cluster.run(f"galactl api-key create waiter -n {app.name} --output json").stdout)
    waiter = app.spawn(f"galactl lock job --ttl 600 --token {key['secret']} -- true")
    eventually(lambda: app.json("galactl locks show job")["waiters"] == 1, "the waiter queues")
    cluster.run(f"galactl api-key revoke {key['id']}")
    assert waiter.wait(30) == 1
    assert app.json("galactl locks show job")["waiters"] == 0
    holder.terminate()


def test_holder_and_waiters_outlast_their_killed_node(cluster, app):
    holder, token, pid = app.hold("--ttl 10")
    waiters = []
    for number in range(2):
        waiters.append(app.spawn("galactl lock job --ttl 10 -- printenv GALA_LOCK_TOKEN"))
        eventually(lambda count=number + 1: app.json("galactl locks show job")["waiters"] == count, "a waiter queues")
    queued = int(app.json("galactl kv put now 1")["version"])
    cluster[1].kill()
    time.sleep(13)
    assert is_running(pid) and app.json("galactl locks show job")["token"] == str(token)
    holder.terminate()
    first, second = (int(waiter.communicate(timeout=30)[0]) for waiter in waiters)
    assert token < first < second < queued
    cluster[1].start()


def test_the_command_is_killed_before_its_lease_can_end_in_a_frozen_cluster(cluster, app):
    began = time.monotonic()
    holder, token, pid = app.hold("--ttl 10", prelude='trap "" TERM;')
    with frozen(*cluster):
        # No renewal was confirmed that was sent after this.
        frozen_at = time.monotonic()
        while is_running(pid):
            assert time.monotonic() < frozen_at + 10
            time.sleep(0.02)
        assert time.monotonic() > began + 8
        assert holder.wait(30) == 76
    assert int(app.run("galactl lock job -- printenv GALA_LOCK_TOKEN").stdout) > token


def test_the_client_library_speaks_https_only_to_a_trusted_node(own_host):
    cluster = Cluster(own_host, "secure", size=1)
    certificate, key = (own_host.directory / name for name in ("http.pem", "http.key"))
    request = "req -x509 -newkey rsa:2048 -nodes -days 1 -subj /CN=node -addext subjectAltName=DNS:localhost"
    own_host.run(["openssl", *request.split(), "-keyout", key, "-out", certificate])
    cluster.configure({"http": {"certificate": certificate, "key": key}})
    cluster[1].address = cluster[1].address.replace("127.0.0.1", "localhost")
    cluster[1].tls = ssl.create_default_context(cafile=certificate)
    cluster.bootstrap()
    cluster.credentials["authority"] = str(certificate)
    app = Application(cluster)
    watch = app.spawn("galactl watch --count 1")
    assert "watching" in watch.stderr.readline()
    app.run("galactl lock job -- galactl kv put a secure")
    assert "put a secure" in watch.communicate(timeout=30)[0]

    cluster.credentials.pop("authority")
    refused = app.run("galactl kv put a other --timeout 1; true", words="is not trusted").stderr
    assert "--authority" in refused and "outcome-unknown" not in refused
    put = f"galactl kv put a other --timeout 1 --authority {certificate}"
    app.run(f"{put} --endpoint {cluster.url.replace('localhost', '127.0.0.1')}; true", words="another name")
    assert app.run(f"galactl kv get a --authority {certificate}").stdout == "secure"
    app.run(put)


def test_a_time_gets_a_warning_after_an_outage(own_host):
    cluster = Cluster(own_host, "lagging").configure().bootstrap()
    app = Application(cluster)
    app.run("galactl kv put a good")
    cluster.run("galactl kv put a good")
    cluster[2].kill()
    cluster[3].kill()
    time.sleep(20)
    cluster[2].start()
    app.run("galactl kv put b 1 --timeout 30")
    noted = datetime.datetime.now(datetime.UTC).isoformat(timespec="milliseconds").replace("+00:00", "Z")
    time.sleep(3)
    app.run("galactl kv put a mistake")
    eventually(lambda: app.run(f"galactl kv get a --at {noted} || true").stdout == "mistake", "the time is reached")
    cluster.run(f"galactl kv get a --at {noted}", words="s behind")
    for command in ("get a", "scan", "export", "revert --preview"):
        warning = app.run(f"galactl kv {command} --at {noted}", words="s behind").stderr
    corrected = re.search(r"use about --at (\S+Z)", warning)[1]
    app.run(f"galactl kv revert --at {corrected} --yes")
    assert app.run("galactl kv get a").stdout == "good"


def test_a_restore_lists_revived_keys_and_waiting_namespaces(cluster, own_host, app):
    backup = own_host.directory / "backup"
    cluster.run(f"galactl backup create {backup}")
    [key] = json.loads(cluster.run(f"galactl api-key list -n {app.name} --output json").stdout)["items"]
    cluster.run(f"galactl api-key revoke {key['id']}")
    restored = Cluster(own_host, "restored", size=1).configure().start("--bootstrap", "--restore", probe="/livez")
    keys, namespaces = restored.run(f"galactl backup restore {backup}").stderr.split("These namespaces")
    assert key["id"] in keys and app.name in namespaces
    restored.run(f"galactl lock job -n {app.name} --timeout 1 -- true", code=1, words="namespace-waiting")
    restored.run(f"galactl namespace resume {app.name} && galactl lock job -n {app.name} -- true")
