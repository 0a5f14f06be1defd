"""A cluster keeps its present settings through every procedure that makes a node, with the manual's commands.

Three machines get new secrets and rules. Then a fourth joins, the one with the backup is lost and replaced, the
secrets of its disk are replaced, and the cluster is restored to one machine and to three. After each procedure, on
every machine:

  - all shared settings and files are those that the operator has chosen, and no private key is another machine's;
  - the old password, a revoked token, a token of the old key and the lost machines' API keys fail;
  - a gift by card succeeds through Caddy, and reaches the encrypted backup in its old folder.
"""

import base64
import json
import re
import shutil

import pytest
from fleet import BACKUPS, Fleet, copy
from harness import PASSWORD, check, eventually, gift, manual, random_key, say, wait_for
from machine import base_system, do, run
from node_api import Site
from outside import GATEWAY, MAIL_RELAY
from server import CADDY_AUTHORITY, SITE, URL, fetch_services
from terminal import Terminal

NODE, PROXY = ("https://127.0.0.1:7001", "--cacert /etc/gala/ca.pem"), (URL, f"--cacert {CADDY_AUTHORITY}")
SHARED_FILE = "/etc/gala/setup/other-nodes.json"
OWN_FILES = re.compile(r"node\.(json|pem|key)|ca\.pem|admin\.json|order|setup/.*|.*/api-key|backup/key\.replaced-.*")
NEW_KEY = "(umask 077; openssl rand -hex 32 > /etc/gala/backup/key)"
AMOUNT = 1250
CONFIRMATIONS = {"can be revoked": "yes", "copy of the key": "yes"}
# The PKCS #8 encoding of an Ed25519 private key, up to its 32 bytes.
ED25519_KEY_PREFIX = bytes.fromhex("302e020100300506032b657004220420")


def documented(heading, replacements=None):
    """The machines' user is root."""
    return [command.replace("sudo ", "") for command in manual(heading, replacements, prefixes="") if command]


def read(machine, name):
    return json.loads((machine.root / "etc/gala" / name).read_text())


def write(machine, name, value):
    do(machine, f"umask 077; cat > /etc/gala/{name}", json.dumps(value))


def shared_settings(machine):
    folder, settings = machine.root / "etc/gala", read(machine, "node.json")
    del settings["cluster"], settings["node"]
    proxies = settings["http"]["trustedProxies"]
    settings["http"]["trustedProxies"] = [proxy for proxy in proxies if not proxy.startswith("10.77.")]
    names = [str(path.relative_to(folder)) for path in folder.rglob("*") if path.is_file()]
    texts = {name: (folder / name).read_text() for name in names if not OWN_FILES.fullmatch(name)}
    return settings | {name: json.loads(text) if name.endswith(".json") else text for name, text in texts.items()}


def log_in(site, username, password):
    return site.ask("POST", "/v1/sessions", {"username": username, "password": password})


def histories(machine):
    entries = json.loads(do(machine, f"galactl backup list {BACKUPS} --output json"))
    return {entry["history"] for entry in entries}


def answer(machine, command, answers):
    """Runs a command at a terminal, and returns its screen. A question that is not in `answers` gets its default."""
    user = Terminal(machine, command)

    def answer_until_done():
        if re.search(r"\]: $", shown := user.read()):
            assert "!!" not in shown or "can be revoked" in shown, user.screen
            user.position += len(shown)
            question = shown.splitlines()[-1]
            user.type(next((text for words, text in answers.items() if words in question), "") + "\n")
        return user.process.poll() is not None

    wait_for(answer_until_done, f"{command} ends", 300)
    return user.finish()


def sign_again(token, token_keys, directory):
    """Returns a token with the same claims, signed with the first key of a token-keys.json."""

    def decode(text):
        return base64.urlsafe_b64decode(text + "==")

    def encode(data):
        return base64.urlsafe_b64encode(data).decode().rstrip("=")

    key = token_keys["keys"][0]
    header, claims, _ = token.split(".")
    header = encode(json.dumps(json.loads(decode(header)) | {"kid": key["kid"]}).encode())
    (directory / "message").write_text(f"{header}.{claims}")
    (directory / "key.der").write_bytes(ED25519_KEY_PREFIX + decode(key["d"]))
    run(*"openssl pkeyutl -sign -rawin -keyform DER -inkey key.der -in message -out signature".split(), cwd=directory)
    return f"{header}.{claims}.{encode((directory / 'signature').read_bytes())}"


def exposed_secrets(machine):
    findings = json.loads(machine.call("galactl doctor --output json").stdout)
    return [finding["text"] for finding in findings if finding["text"].startswith("exposed-secrets")]


class Operator:
    """Follows the manual, and remembers which credentials must work and which must fail."""

    def __init__(self, fleet):
        # `main` is the machine with admin.json and the backup.
        self.fleet, self.main = fleet, None
        self.old_password = self.password = self.expected = self.cause = None
        self.old_tokens, self.lost_keys, self.gifts = [], [], 0
        # A copy of the first machine's /etc/gala.
        self.lost_disk = fleet.directory / "lost-disk"

    def form_cluster(self):
        self.main, *_ = [self.fleet.add(number) for number in (1, 2, 3)]
        new_cluster, *installation = documented("A cluster")
        do(self.main, new_cluster)
        for number, machine in self.fleet.machines.items():
            copy(self.main, f"/root/cluster/{number}", machine)
            do(machine, " && ".join(installation).replace(" 1/", f" {number}/"))
        do(self.main, "cp cluster/admin.json /etc/gala")
        self.fleet.start_gateway("sk_live_old")
        do(self.main, f"echo sk_live_old > live.key; echo '{PASSWORD}' > password")
        self.await_nodes()
        do(
            self.main,
            f"galactl setup --site {SITE} --https local --email amelie@example.test --mail-server {MAIL_RELAY}"
            f" --stripe-key-file live.key --stripe-url {GATEWAY} --currencies USD --backup {BACKUPS}"
            " --admin amelie --admin-name Amelie --admin-password-file password",
        )
        self.apply_elsewhere()
        _, self.cause = Site(self.main, *PROXY).sign_up("olga")

    def await_nodes(self):
        for machine in self.fleet.machines.values():
            wait_for(Site(machine, *NODE).is_ready, f"{machine.name} is ready")

    def apply_elsewhere(self):
        (command,) = documented("Several nodes")
        for machine in self.fleet.machines.values():
            if machine is not self.main:
                copy(self.main, SHARED_FILE, machine)
                do(machine, command)
        self.await_nodes()

    def repeat_set_up(self, command="galactl setup", answers=None):
        """Accepts the other saved answers, and agrees to revoke the lost machine's keys."""
        screen = answer(self.main, command, CONFIRMATIONS | (answers or {}))
        check(screen.count("is revoked") == len(self.lost_keys), f"{len(self.lost_keys)} keys are revoked", screen)
        self.old_tokens += self.lost_keys
        self.lost_keys = []
        self.apply_elsewhere()

    def change_credentials(self):
        main = self.main
        self.old_password = read(main, "admin.json")["password"]
        self.old_tokens.append(read(main, "admin.json")["token"])
        self.old_tokens.append(log_in(Site(main, *NODE), "olga", PASSWORD)["accessToken"])
        do(main, "gala create-admin --directory new --credentials new/admin.json && cp new/token-keys.json /etc/gala")
        do(main, "systemctl restart gala")
        # This token has the new key, so only the accounts file revokes it.
        self.old_tokens.append(log_in(Site(main, *NODE), "admin", self.old_password)["accessToken"])
        do(main, "gala change-password --accounts /etc/gala/accounts.json --credentials /etc/gala/admin.json")
        self.password = read(main, "admin.json")["password"]

    def change_everything(self):
        main = self.main
        do(main, f"cp {SHARED_FILE} outdated.json")
        self.change_credentials()
        self.fleet.start_gateway("sk_live_new")
        write(main, "gateway.json", {"apiKey": "sk_live_new", "callbackSecrets": ["whsec_new"]})
        write(main, "notifications.json", {"linkKeys": [random_key(), *read(main, "notifications.json")["linkKeys"]]})
        write(main, "inbound.json", {"secrets": [random_key()]})
        settings = read(main, "node.json")
        settings["security"]["tokenSeconds"] = 3600
        settings["http"]["trustedProxies"].insert(0, "192.0.2.7")
        settings |= {"inbound": {"secrets": "/etc/gala/inbound.json"}, "events": {"listing": "all"}}
        settings |= {"payments": {"feesBorneBy": "platform"}, "store": {"retentionSeconds": 7200}}
        write(main, "node.json", settings)
        do(main, f"{NEW_KEY} && systemctl restart gala")
        do(main, *documented("Shared settings"))
        self.apply_elsewhere()
        self.expected = shared_settings(main)

    def start_new_node(self, number, order):
        do(self.main, f"{order} --installed")
        machine = self.fleet.add(number)
        copy(self.main, "/root/node4", machine)
        do(machine, " && ".join(documented("Start a new node from the package")))
        self.await_nodes()
        self.check_node(machine)
        wait_for(
            lambda: not json.loads(do(self.main, "galactl status --output json")).get("underWay"), "the moves", 300
        )

    def join(self):
        order, _ = documented("Add a node", {"--security security": "--security cluster"})
        for source in ("cluster/node.json", "outdated.json"):
            result = self.main.call(f"{order} --settings {source}")
            check(result.returncode == 1 and "not the cluster's" in result.stderr, f"{source} is refused", result)
        self.start_new_node(4, order)
        copy(self.main, "/root/outdated.json", self.fleet[4])
        result = self.fleet[4].call("galactl setup --from outdated.json")
        check(result.returncode == 1 and "accounts.json" in result.stderr, "and brings no password back", result)
        self.repeat_set_up()

    def lose(self, *numbers):
        self.lost_keys = do(self.main, "cat /etc/gala/*/api-key").split()
        self.fleet.lose(*numbers)

    def replace_first_machine(self):
        copy(self.main, "/root/cluster", self.fleet[2])
        copy(self.main, "/etc/gala/admin.json", self.fleet[2], "/etc/gala")
        shutil.copytree(self.main.root / "etc/gala", self.lost_disk)
        self.lose(1)
        self.main = self.fleet[2]
        wait_for(lambda: " down " in self.main.call("galactl status").stdout, "node 1 is down")
        self.await_nodes()
        names = {"replace 2": "replace 1 --yes", "--security security": "--security cluster"}
        order, _ = documented("Replace a node", names)
        self.start_new_node(1, order)
        self.repeat_set_up()

    def replace_secrets(self):
        main, earlier = self.main, histories(self.main)
        commands = documented("Replace the secrets", {"/mnt/nas/gala": BACKUPS})
        replace, set_up, status, listing, prune, *inspections = commands
        self.old_tokens += do(main, "cat /etc/gala/*/api-key").split()
        assert self.lost_secrets_that_work() == {"password", "token keys", "backup key"}
        say(answer(main, replace, CONFIRMATIONS))
        self.apply_elsewhere()
        left = exposed_secrets(main)
        check(len(left) == 4, "doctor names the authority, both Stripe secrets and that of inbound mail", left)
        self.replace_authority()
        self.fleet.start_gateway("sk_live_newest")
        write(main, "inbound.json", {"secrets": [random_key()]})
        self.repeat_set_up(set_up, {"Restricted key": "sk_live_newest"})
        self.old_password, self.password = self.password, read(main, "admin.json")["password"]
        self.expected = shared_settings(main)

        assert self.verified_history() not in earlier
        do(main, f"{status} && {listing}")
        for history in earlier:
            self.check_earlier_history(history)
            do(main, prune.replace("5f0c21d7a3b8", history))
        for command in inspections:
            do(main, command)
        left = self.lost_secrets_that_work()
        check(not left, "the lost disk's password, token keys and backup key all fail", left)
        left = exposed_secrets(main) + self.secrets_of(self.lost_disk)
        check(not left, "no secret of the lost disk is in use", left)

    def replace_authority(self):
        _, install = documented("Renew certificates")
        for step in documented("Replace the authority"):
            do(self.main, step)
            for machine in self.fleet.machines.values():
                source, target = self.main.root / "root/cluster", machine.root / "root/renewed"
                shutil.copytree(source, target, ignore=shutil.ignore_patterns("*ca.key"), dirs_exist_ok=True)
                do(machine, install.replace("--from N", "--from renewed"))
            # Nodes reload their files by themselves, but not at once.
            wait_for(lambda: self.main.call("galactl doctor").returncode == 0, "all nodes can be reached")

    def lost_secrets_that_work(self):
        """Tries the lost disk's secrets on every node, and on the present history of the backup."""
        main, directory, working = self.main, self.fleet.directory, set()
        password = json.loads((self.lost_disk / "admin.json").read_text())["password"]
        token = log_in(Site(main, *NODE), "admin", read(main, "admin.json")["password"])["accessToken"]
        forged = sign_again(token, json.loads((self.lost_disk / "token-keys.json").read_text()), directory)
        for machine in self.fleet.machines.values():
            node = Site(machine, *NODE)
            if log_in(node, "admin", password).get("status") != 401:
                working.add("password")
            if node.ask("GET", "/v1/cluster", token=forged).get("status") != 401:
                working.add("token keys")
        shutil.copy(self.lost_disk / "backup/key", main.root / "root/lost.key")
        backup = f"{BACKUPS} --history {self.verified_history()} --key-file lost.key"
        for command in (f"verify {backup}", f"restore-settings {backup} --to $(mktemp -d)"):
            if "encrypted with another key" not in main.call(f"galactl backup {command}").stderr:
                working.add("backup key")
        return working

    def secrets_of(self, folder):
        """Returns the names of the cluster's present secrets that are somewhere in a folder."""
        main = self.main
        gateway = read(main, "gateway.json")
        secrets = {
            "password": read(main, "admin.json")["password"],
            "token key": read(main, "token-keys.json")["keys"][-1]["d"],
            "link key": read(main, "notifications.json")["linkKeys"][-1],
            "Stripe key": gateway["apiKey"],
            "signing secret": gateway["callbackSecrets"][-1],
            "backup key": do(main, "cat /etc/gala/backup/key").strip(),
        }
        text = "".join(path.read_text() for path in folder.rglob("*") if path.is_file()).replace("\\/", "/")
        return [name for name, secret in secrets.items() if secret in text]

    def check_earlier_history(self, history):
        """The lost key opens the history that was current, which must have ended before any secret changed."""
        command = f"galactl backup restore-settings {BACKUPS} --history {history} --key-file lost.key --to {history}"
        result = self.main.call(command)
        assert result.returncode == 0 or "another key" in result.stderr, result
        found = self.secrets_of(self.main.root / "root" / history)
        check(not found, f"history {history} reveals no new secret", found)

    def restore(self, *numbers):
        old_id, history = read(self.main, "node.json")["cluster"]["id"], self.verified_history()
        backup = BACKUPS if histories(self.main) == {history} else f"{BACKUPS} --history {history}"
        self.lose(*self.fleet.machines)
        machines = [self.fleet.add(number) for number in numbers]
        main = self.main = machines[0]
        do(main, "umask 077; cat > key", self.expected["backup/key"])
        commands = documented("Restore a lost cluster", {"s3://backups/gala": backup})
        stop, set_aside, for_one, for_several, install, start, *commands = commands
        restore, verify, reconcile, set_up, release, doctor = commands
        for machine in machines:
            do(machine, f"{stop} && {set_aside}")
        do(main, for_one if len(machines) == 1 else for_several)
        for number, machine in zip(numbers, machines, strict=True):
            if len(machines) > 1:
                copy(main, f"/root/restored/{number}", machine)
                do(machine, install.replace(" 1/", f" {number}/"))
            do(machine, start)
        for command in (restore, verify, reconcile):
            do(main, command)
        self.repeat_set_up(set_up)
        view = json.loads(do(main, "galactl status --output json"))
        check(view["cluster"] != old_id and view["effects"] == "hold", "the cluster is new, and holds effects", view)
        do(main, release)
        do(main, doctor)

    def verified_history(self):
        def status():
            result = self.main.call("galactl backup status --output json")
            return result.returncode == 0 and json.loads(result.stdout)

        (entry,) = wait_for(status, "the backup is verified", 180, interval=2)
        assert entry["destination"] == f"{BACKUPS} on {self.main.name}", entry
        return entry["history"]

    def check_node(self, machine):
        assert shared_settings(machine) == self.expected
        node = Site(machine, *NODE)
        assert "accessToken" in log_in(node, "admin", self.password)
        assert log_in(node, "admin", self.old_password)["status"] == 401
        for token in self.old_tokens:
            assert node.ask("GET", "/v1/cluster", token=token).get("status") == 401
        say(f"ok: {machine.name} has the settings, and refuses the old password and {len(self.old_tokens)} tokens")

    def give(self, machine):
        site = Site(machine, *PROXY)
        wait_for(site.is_ready, f"{machine.name} serves the site")
        assert log_in(site, "admin", self.password)["status"] == 401, "the operator signs in through the proxy"
        token = log_in(site, "olga", PASSWORD)["accessToken"]
        self.gifts += 1
        body = gift(self.cause, AMOUNT, {"type": "card", "token": "tok_ok"})
        donation = site.ask("POST", "/v1/donations", body, token, f"gift-{self.gifts}")
        assert "id" in donation, donation
        eventually(lambda: site.raised(self.cause) == AMOUNT * self.gifts, f"gift {self.gifts} succeeds through Caddy")

    def check_backup(self):
        backup = f"{BACKUPS} --history {self.verified_history()}"
        do(self.main, "galactl backup full")
        do(self.main, f"galactl backup verify {backup} --key-file /etc/gala/backup/key")
        result = self.main.call(f"galactl backup verify {backup}")
        check(result.returncode != 0 and "encrypted" in result.stderr, "the backup goes on, encrypted", result)

    def check_cluster(self):
        machines = self.fleet.machines.values()
        for machine in machines:
            self.check_node(machine)
            self.give(machine)
            assert do(machine, "grep -rl 'PRIVATE KEY' /etc/gala").split() == ["/etc/gala/node.key"]
        assert len({do(machine, "cat /etc/gala/node.key") for machine in machines}) == len(machines)
        self.check_backup()
        say(do(self.main, "galactl doctor"))


@pytest.fixture
def operator(own_host, cache, package):
    fleet = Fleet(own_host.directory)
    try:
        fleet.prepare(fetch_services(base_system(cache, "bookworm", package)), package)
        yield Operator(fleet)
    finally:
        fleet.end()


def test_every_procedure_keeps_the_present_settings(operator):
    operator.form_cluster()
    operator.change_everything()
    procedures = {
        "a node joins": operator.join,
        "the first machine is replaced": operator.replace_first_machine,
        "the lost disk's secrets are replaced": operator.replace_secrets,
        "the cluster is restored to one machine": lambda: operator.restore(4),
        "the cluster is restored to three machines": lambda: operator.restore(1, 2, 3),
    }
    for title, procedure in procedures.items():
        say(title)
        procedure()
        operator.check_cluster()
