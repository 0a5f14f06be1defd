"""Machines that can be lost and bought again, with a shared folder for backups and one sandbox for Stripe and mail."""

import itertools
import json
import shutil

from harness import wait_for
from machine import Machine, Network, do, install, run
from outside import GATEWAY, forward_sandbox
from server import INSTALL, SITE

BACKUPS = "/mnt/backups"
SANDBOX = 5


def host_name(number):
    return f"node{number}.example.org"


def copy(source, path, target, folder="/root"):
    """Copies a file or a folder to another machine, as scp would."""
    run("cp", "-r", f"{source.root}{path}", f"{target.root}{folder}")


class Fleet:
    """The running machines by number. Each has the package and Caddy, and no route to the outside."""

    def __init__(self, directory):
        self.directory, self.backups = directory, directory / "backups"
        self.network, self.serials = Network("gala-settings", SANDBOX), itertools.count(1)
        self.machines, self.sandbox = {}, None

    def __getitem__(self, number):
        return self.machines[number]

    def prepare(self, base, package):
        """Installs the packages once, on the machine that then runs the sandbox. The others are copies of it."""
        self.backups.mkdir()
        self.network.make()
        self.sandbox = Machine(base, self.directory, "gala-settings", self.network.path(SANDBOX))
        hosts = "".join(f"{address} {host_name(number)}\n" for number, address in enumerate(self.network.addresses, 1))
        (self.sandbox.root / "etc/hosts").write_text(f"127.0.0.1 localhost {SITE}\n{hosts}")
        self.sandbox.start()
        install(self.sandbox, package)
        do(self.sandbox, f"{INSTALL} caddy && systemctl stop gala caddy && apt-get clean")
        do(self.sandbox, "rm -rf gala.deb /var/lib/apt/lists /etc/gala /var/lib/gala")
        run("cp", "-a", "--reflink=auto", str(self.sandbox.root), str(self.directory / "image"))
        forward_sandbox(self.sandbox, self.network.addresses[SANDBOX - 1], "127.0.0.1")

    def start_gateway(self, key):
        """The gateway keeps its payments, and refuses any earlier key."""
        self.sandbox.call("systemctl stop sandbox")
        do(self.sandbox, "umask 077; cat > keys.json", json.dumps({"apiKey": key, "callbackSecrets": ["whsec_unused"]}))
        options = "--listen 127.0.0.1:7200 --smtp 127.0.0.1:7202 --outbox outbox --directory cards --secrets keys.json"
        do(self.sandbox, f"systemd-run --collect --unit sandbox --same-dir gala sandbox {options}")
        wait_for(lambda: self.sandbox.call(f"curl -s {GATEWAY}").returncode == 0, "the sandbox listens")

    def add(self, number):
        name, mount = f"gala-settings-{next(self.serials)}", f"{self.backups}:{BACKUPS}"
        machine = Machine(self.directory / "image", self.directory, name, self.network.path(number), [mount])
        self.machines[number] = machine
        machine.start()
        forward_sandbox(machine, "127.0.0.1", self.network.addresses[SANDBOX - 1])
        return machine

    def lose(self, *numbers):
        for number in numbers:
            machine = self.machines.pop(number)
            machine.end()
            shutil.rmtree(machine.root / "usr")

    def end(self):
        for machine in filter(None, [*self.machines.values(), self.sandbox]):
            machine.end()
        self.network.remove()
