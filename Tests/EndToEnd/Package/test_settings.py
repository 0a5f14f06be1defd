"""A cluster keeps its present settings through every procedure that makes a node, with the manual's commands.

Three machines get new secrets and rules. Then a fourth joins, the one with the backup is lost and replaced, and the
cluster is restored to one machine and to three. After each procedure, on every machine:

  - all shared settings and files are those that the operator has chosen, and no private key is another machine's;
  - the old password, a revoked token, a token of the old key and the lost machines' API keys fail;
  - a gift by card succeeds through Caddy, and reaches the encrypted backup in its old folder.
"""

import json
import re

import pytest
from fleet import BACKUPS, Fleet, copy
from harness import PASSWORD, check, eventually, gift, manual, random_key, say, wait_for
from machine import base_system, do
from node_api import Site
from outside import GATEWAY, MAIL_RELAY
from server import CADDY_AUTHORITY, SITE, URL, fetch_services
from terminal import Terminal

NODE, PROXY = ("https://127.0.0.1:7001", "--cacert /etc/gala/ca.pem"), (URL, f"--cacert {CADDY_AUTHORITY}")
SHARED_FILE = "/etc/gala/setup/other-nodes.json"
OWN_FILES = re.compile(r"node\.(json|pem|key)|ca\.pem|admin\.json|order|setup/.*|.*/api-key|backup/key\.replaced-.*")
NEW_KEY = "(umask 077; openssl rand -hex 32 > /etc/gala/backup/key)"
LOGIN_RULES = {"staffLogins": "strict", "operatorLogin": "direct", "secondFactor": "admins"}
AMOUNT = 1250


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


class Operator:
    """Follows the manual, and remembers which credentials must work and which must fail."""

    def __init__(self, fleet):
        # `main` is the machine with admin.json and the backup.
        self.fleet, self.main = fleet, None
        self.old_password = self.password = self.expected = self.cause = None
        self.old_tokens, self.lost_keys, self.gifts = [], [], 0

    def form_cluster(self):
        self.main, *_ = [self.fleet.add(number) for number in (1, 2, 3)]
        new_cluster, *installation = documented("A cluster")
        do(self.main, new_cluster)
        for number, machine in self.fleet.machines.items():
            copy(self.main, f"/root/cluster/{number}", machine)
            do(machine, " && ".join(installation).replace(" 1/", f" {number}/"))
        do(self.main, f"cp cluster/admin.json /etc/gala && install -d -m 700 /etc/gala/backup && {NEW_KEY}")
        do(self.main, "echo BACKUP_KEY_FILE=/etc/gala/backup/key > /etc/gala/backup/settings")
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

    def repeat_set_up(self):
        """Accepts the saved answers, and agrees to revoke the lost machine's keys."""
        user = Terminal(self.main, "galactl setup")

        def answer_until_done():
            if re.search(r"\]: $", shown := user.read()):
                assert "!!" not in shown or "can be revoked" in shown, user.screen
                user.position += len(shown)
                user.type("yes\n" if "can be revoked" in shown else "\n")
            return user.process.poll() is not None

        wait_for(answer_until_done, "the set-up ends", 300)
        screen = user.finish()
        check(screen.count("is revoked") == len(self.lost_keys), f"{len(self.lost_keys)} keys are revoked", screen)
        self.old_tokens += self.lost_keys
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
        assert LOGIN_RULES.items() <= settings["security"].items(), settings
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
        self.lose(1)
        self.main = self.fleet[2]
        wait_for(lambda: " down " in self.main.call("galactl status").stdout, "node 1 is down")
        self.await_nodes()
        order, _ = documented("Replace a node", {"replace 2": "replace 1", "--security security": "--security cluster"})
        self.start_new_node(1, order)
        self.repeat_set_up()

    def restore(self, *numbers):
        old_id, history = read(self.main, "node.json")["cluster"]["id"], self.verified_history()
        self.lose(*self.fleet.machines)
        machines = [self.fleet.add(number) for number in numbers]
        main = self.main = machines[0]
        do(main, "umask 077; cat > key", self.expected["backup/key"])
        commands = documented("Restore a lost cluster", {"s3://backups/gala": f"{BACKUPS} --history {history}"})
        stop, set_aside, for_one, for_several, install, start, restore, verify, reconcile, _, release, _ = commands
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
        self.repeat_set_up()
        view = json.loads(do(main, "galactl status --output json"))
        check(view["cluster"] != old_id and view["effects"] == "hold", "the cluster is new, and holds effects", view)
        do(main, release)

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
        "the cluster is restored to one machine": lambda: operator.restore(4),
        "the cluster is restored to three machines": lambda: operator.restore(1, 2, 3),
    }
    for title, procedure in procedures.items():
        say(title)
        procedure()
        operator.check_cluster()
