"""Stands in for a container engine: builds cluster/container/Containerfile in a directory, and runs commands there.

A container has its own processes, mounts, host name and network address, and the user and variables that its file gives
it. Nothing restarts one that ends, and there are no published ports, resource limits or seccomp profiles. All state is
in a directory, so that `compose.py` and `kubernetes.py` can be called as `docker` and `kubectl` by the manual's
commands. They support only what those commands and the deployment files use.
"""

import dataclasses
import json
import os
import pathlib
import re
import shlex
import shutil
import signal
import subprocess
import sys

from harness import ROOT, Failed, wait_for
from machine import ENVIRONMENT, Network, run

CONTAINERFILE = (ROOT / "cluster/container/Containerfile").read_text()
SUITE = re.search(r"^FROM debian:(\w+)-slim$", CONTAINERFILE, re.MULTILINE)[1]
LINES = [line for line in CONTAINERFILE.replace("\\\n", " ").splitlines() if not line.startswith("#")]
INSTRUCTIONS = [line.split(" ", 1) for line in LINES]
IMAGE = dict(INSTRUCTIONS)
# Three nodes, the continuous backup, and the operator or a single command.
NETWORK = Network("gala-image", 5)
VISITOR = 5


def build_image(base, root, package):
    run("cp", "-a", "--reflink=auto", str(base), str(root))
    for instruction, rest in INSTRUCTIONS:
        match [instruction, *rest.split()]:
            case ["FROM" | "EXPOSE" | "VOLUME" | "USER" | "WORKDIR" | "ENTRYPOINT" | "CMD", *_]:
                pass
            case ["COPY", "gala.deb", target]:
                shutil.copy(package, f"{root}{target}")
            case ["RUN", *_]:
                isolated = ["unshare", "--pid", "--fork", f"--mount-proc={root}/proc", "chroot", str(root)]
                run(*isolated, "/bin/sh", "-c", rest, env=ENVIRONMENT)
            case _:
                raise Failed(f"unsupported instruction: {instruction} {rest}")
    return root


def require_known(members, known, what):
    if unknown := set(members) - set(known.split()):
        raise Failed(f"{what} has {sorted(unknown)}, which the emulation does not support")


@dataclasses.dataclass
class Container:
    name: str
    hostname: str
    place: int
    words: list[str]
    # Each is the host's path, the container's, and whether it is read-only.
    mounts: list[tuple[str, str, bool]]
    variables: dict[str, str]
    user: str = IMAGE["USER"]
    is_read_only: bool = False


class Engine:
    def __init__(self, directory):
        self.directory = pathlib.Path(directory)
        self.root, self.volumes, self.states = (self.directory / name for name in ("root", "volumes", "containers"))

    def prepare(self, image, hosts, program, script):
        """Gives the places of the network these names, and makes `script` the operator's command `program`."""
        for folder in (self.volumes, self.states, self.directory / "bin", self.directory / "home"):
            folder.mkdir(parents=True)
        self.root.symlink_to(image)
        lines = [f"{address} {name}\n" for address, name in zip(NETWORK.addresses, hosts, strict=False)]
        (self.directory / "hosts").write_text("".join(["127.0.0.1 localhost\n", *lines]))
        command = ["env", f"PYTHONPATH={ROOT}/Tests/EndToEnd", sys.executable, script, str(self.directory)]
        (self.directory / "bin" / program).write_text(f'#!/bin/sh\nexec {shlex.join(command)} "$@"\n')
        (self.directory / "bin" / program).chmod(0o755)

    def command(self, container):
        """Returns the command that runs a container. Its only child is the container's first process."""
        root = self.root.resolve()
        steps = [["hostname", container.hostname], ["mount", "--bind", root, root]]
        # A container's own files end with it.
        if not container.is_read_only:
            steps += [["mount", "-t", "tmpfs", "tmpfs", f"{root}{place}"] for place in ("/tmp", "/var/tmp")]
        (root / "etc/hosts").touch()
        system = [("/dev", "/dev", False), (self.directory / "hosts", "/etc/hosts", True)]
        for source, target, is_read_only in system + container.mounts:
            if not os.path.exists(f"{root}{target}"):
                os.makedirs(f"{root}{target}", exist_ok=True)
            steps.append(["mount", "--bind", "-o", "ro" if is_read_only else "rw", source, f"{root}{target}"])
        steps.append(["mount", "-t", "proc", "proc", root / "proc"])
        if container.is_read_only:
            steps.append(["mount", "-o", "remount,bind,ro", root])
        steps.append(["exec", "chroot", f"--userspec={container.user}", root, *self.inside(container, container.words)])
        script = " && ".join(shlex.join(map(str, step)) for step in steps)
        network = ["nsenter", f"--net={NETWORK.path(container.place)}"]
        return [*network, "unshare", "--mount", "--uts", "--pid", "--fork", "--kill-child", "/bin/sh", "-c", script]

    @staticmethod
    def inside(container, words):
        variables = {"PATH": ENVIRONMENT["PATH"], **container.variables}
        return ["env", "-i", "-C", IMAGE["WORKDIR"], *(f"{name}={value}" for name, value in variables.items()), *words]

    def start(self, *containers):
        """Runs containers in the background, each after the one before it has succeeded."""
        steps = []
        for container in containers:
            state = self.states / container.name
            state.with_suffix(".json").write_text(json.dumps(dataclasses.asdict(container), default=str))
            state.with_suffix(".status").unlink(missing_ok=True)
            state.with_suffix(".pid").unlink(missing_ok=True)
            recorded = shlex.join(["sh", "-c", f'echo $$ >{state}.pid; exec "$@"', "sh", *self.command(container)])
            steps.append(f"{recorded} >>{state}.log 2>&1; s=$?; echo $s >{state}.status; rm {state}.pid; [ $s = 0 ]")
        quiet = dict.fromkeys(("stdin", "stdout", "stderr"), subprocess.DEVNULL)
        subprocess.Popen(" || exit\n".join(steps), shell=True, env=ENVIRONMENT, start_new_session=True, **quiet)
        first = containers[0].name
        wait_for(lambda: self.process(first) or self.status(first) is not None, f"{first} starts")

    def process(self, name):
        """Returns the id of a container's first process, once it runs in the image."""
        try:
            parent = int((self.states / f"{name}.pid").read_text())
            child = int(pathlib.Path(f"/proc/{parent}/task/{parent}/children").read_text())
            return child if os.path.samefile(f"/proc/{child}/root", self.root) else None
        except (OSError, ValueError):
            return None

    def status(self, name):
        """Returns the exit status of a container that has ended."""
        file = self.states / f"{name}.status"
        return int(text) if file.exists() and (text := file.read_text()) else None

    def log(self, name):
        return (self.states / f"{name}.log").read_text()

    def execute(self, name, words, **options):
        """Runs a command in a running container, and returns its exit status."""
        if not (process := self.process(name)):
            raise Failed(f"the container {name} is not running:\n{self.log(name)[-2000:]}")
        container = Container(**json.loads((self.states / f"{name}.json").read_text()))
        user, group = container.user.split(":")
        enter = ["nsenter", "--target", str(process), "--mount", "--uts", "--pid", "--net", "--root", "--wd"]
        return subprocess.call([*enter, "-S", user, "-G", group, *self.inside(container, words)], **options)

    def stop(self, name, seconds):
        """Sends SIGTERM. A container that an engine would have to kill is an error."""
        if process := self.process(name):
            os.kill(process, signal.SIGTERM)
            wait_for(lambda: not (self.states / f"{name}.pid").exists(), f"{name} ends on SIGTERM", seconds)

    def kill_all(self):
        """Ends all containers as a power cut does."""

        def have_ended():
            names = [file.stem for file in self.states.glob("*.pid")]
            for process in filter(None, map(self.process, names)):
                os.kill(process, signal.SIGKILL)
            return not names

        wait_for(have_ended, "all containers end", interval=1)


class Operator:
    """A shell in the containers' network, in a clone of the deployment files."""

    name = "operator"

    def __init__(self, engine, programs):
        self.engine, self.home = engine, engine.directory / "home"
        path = f"{engine.directory}/bin:{programs}:{ENVIRONMENT['PATH']}"
        self.environment = ENVIRONMENT | {"PATH": path, "HOME": str(self.home)}
        self.clone()

    def clone(self):
        """Begins again on a new machine."""
        shutil.rmtree(self.home)
        self.place = self.home
        # Whoever runs the trial may keep real secrets and backups in these folders.
        listing = ["ls-files", "--cached", "--others", "--exclude-standard", "cluster/container", "cluster/kubernetes"]
        for name in run("git", "-c", "safe.directory=*", "-C", str(ROOT), *listing).splitlines():
            if (ROOT / name).is_file():
                (self.home / name).parent.mkdir(parents=True, exist_ok=True)
                shutil.copy(ROOT / name, self.home / name)

    def call(self, command, text=None):
        script = f"mount --bind {self.engine.directory}/hosts /etc/hosts\n{command}"
        script = script.replace("/usr/share/gala/new-cluster", f"{ROOT}/cluster/package/new-cluster")
        isolated = ["nsenter", f"--net={NETWORK.path(VISITOR)}", "unshare", "--mount"]
        return subprocess.run(
            [*isolated, "bash", "-e", "-o", "pipefail", "-c", script],
            input=text or "", capture_output=True, text=True, timeout=600, env=self.environment, cwd=self.place,
        )  # fmt: skip
