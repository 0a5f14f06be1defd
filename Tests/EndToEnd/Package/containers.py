"""Emulates cluster/container/Containerfile and compose.yaml in directories, for machines without a container engine.

Only the features that these files use are supported; anything else is an error.
"""
import json
import os
import pathlib
import re
import shlex
import shutil
import signal
import subprocess

import yaml

from harness import ROOT, Failed
from machine import ENVIRONMENT, run

FILES = ROOT / "cluster/container"
SUITE = re.search(r"^FROM debian:(\w+)-slim$", (FILES / "Containerfile").read_text(), re.MULTILINE)[1]


class Image:
    """A root directory, and what is to be run in it."""

    def __init__(self, base, root, package):
        self.root, self.user, self.place, self.entrypoint, self.command = root, "0:0", "/", [], []
        run("cp", "-a", "--reflink=auto", str(base), str(root))
        text = "\n".join(line for line in (FILES / "Containerfile").read_text().splitlines() if not line.startswith("#"))
        for line in text.replace("\\\n", " ").splitlines():
            instruction, _, rest = line.partition(" ")
            match instruction:
                case "FROM" | "EXPOSE" | "VOLUME": pass
                case "COPY":
                    source, target = rest.split()
                    if source != "gala.deb":
                        raise Failed(f"the build context has no {source}")
                    shutil.copy(package, f"{root}{target}")
                case "RUN": run("unshare", "--pid", "--fork", f"--mount-proc={root}/proc", "chroot", str(root), "/bin/sh", "-c", rest, env=ENVIRONMENT)
                case "USER": self.user = rest
                case "WORKDIR": self.place = rest
                case "ENTRYPOINT": self.entrypoint = json.loads(rest)
                case "CMD": self.command = json.loads(rest)
                case _: raise Failed(f"unsupported instruction: {instruction}")


class Project:
    """The services of compose.yaml: one that ends before the others start, and nodes.

    `directory` takes the place of the one that contains compose.yaml.
    """

    name = "node1"

    def __init__(self, base, directory, package, network):
        self.directory = directory
        (directory / "secrets").mkdir(parents=True)
        self.image = Image(base, directory / "root", package)
        self.volumes, self.network, self.processes = directory / "volumes", network, {}
        self.services = yaml.safe_load((FILES / "compose.yaml").read_text())["services"]
        self.nodes = [name for name in self.services if name != "setup"]
        hosts = "".join(f"{address} {name}\n" for address, name in zip(network.addresses, self.nodes))
        (self.image.root / "etc/hosts").write_text(f"127.0.0.1 localhost\n{hosts}")

    def volume(self, name, target):
        """A named volume begins with what the image has at its place, owner and mode included."""
        volume = (self.directory if name.startswith("./") else self.volumes) / name
        place = pathlib.Path(f"{self.image.root}{target}")
        if not volume.exists():
            self.volumes.mkdir(exist_ok=True)
            if place.exists():
                run("cp", "-a", str(place), str(volume))
            else:
                volume.mkdir()
        place.mkdir(parents=True, exist_ok=True)
        return f"mount --bind {volume} {place}"

    def inside(self, name, *words):
        """What runs a command in a service's container."""
        service, root = self.services[name], self.image.root
        mounts = [self.volume(*text.split(":")[:2]) for text in service["volumes"]]
        user = {"root": "0:0"}.get(service.get("user"), self.image.user)
        script = " && ".join([
            *mounts, f"mount -t proc proc {root}/proc", f"mount --bind /dev {root}/dev",
            f'exec chroot --userspec={user} {root} /bin/sh -c {shlex.quote(f"cd {self.image.place} && exec " + chr(34) + "$@" + chr(34))} sh "$@"',
        ])
        number = self.nodes.index(name) + 1 if name in self.nodes else 1
        files = [(self.directory / entry["path"], entry["required"]) for entry in service.get("env_file", [])]
        variables = [line for file, required in files if required or file.exists() for line in file.read_text().splitlines()]
        return ["env", *variables, "nsenter", f"--net={self.network.path(number)}", "unshare", "--mount", "--pid", "--fork", "--kill-child",
                "/bin/sh", "-c", script, "sh", *[word.replace("$$", "$") for word in words]]

    def words(self, name):
        service = self.services[name]
        return [*service.get("entrypoint", self.image.entrypoint), *service.get("command", [])]

    def up(self):
        run(*self.inside("setup", *self.words("setup")), env=ENVIRONMENT)
        for name in self.nodes:
            with open(self.volumes / f"{name}.log", "ab") as log:
                self.processes[name] = subprocess.Popen(
                    self.inside(name, *self.words(name)), env=ENVIRONMENT, stdin=subprocess.DEVNULL, stdout=log, stderr=log
                )

    def is_healthy(self, name):
        kind, *words = self.services[name]["healthcheck"]["test"]
        if kind != "CMD":
            raise Failed(f"unsupported health check type: {kind}")
        return subprocess.run(self.inside(name, *words), env=ENVIRONMENT, capture_output=True, timeout=10).returncode == 0

    def execute(self, name, *words):
        return run(*self.inside(name, *words), env=ENVIRONMENT)

    def call(self, command, text=None):
        """Runs a shell command with the host's programs, in the first node's network."""
        return subprocess.run(
            ["nsenter", f"--net={self.network.path(1)}", "/bin/sh", "-c", command],
            input=text or "", capture_output=True, text=True, timeout=300, env=ENVIRONMENT,
        )

    def down(self):
        """Ends nodes as an engine does: the first process of each gets SIGTERM."""
        for process in self.processes.values():
            if process.poll() is None:
                for child in pathlib.Path(f"/proc/{process.pid}/task/{process.pid}/children").read_text().split():
                    os.kill(int(child), signal.SIGTERM)
        for process in self.processes.values():
            try:
                process.wait(45)
            except subprocess.TimeoutExpired:
                process.kill()
        self.processes = {}
