"""Debian systems in directories, each booted with its own systemd in a namespace container.

Each system has its own network namespace, so its ports cannot conflict with the host's.
"""
import contextlib
import ctypes
import os
import pathlib
import shutil
import subprocess
import time

from harness import Failed, say
from harness.tools import debian_mirror


def run(*command, **options):
    """Runs a command of this machine; its output goes with the exception where it fails."""
    result = subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True, text=True, **options)
    if result.returncode != 0:
        raise Failed(f"{' '.join(command)}\n{result.stdout[-2000:]}{result.stderr[-2000:]}")
    return result.stdout


ENVIRONMENT = {"PATH": "/usr/sbin:/usr/bin:/sbin:/bin", "HOME": "/root", "LC_ALL": "C", "DEBIAN_FRONTEND": "noninteractive"}


def make_base(directory, suite, *packages):
    """A new Debian system with nothing but what it must have, and these packages."""
    if directory.exists():
        return directory
    directory.parent.mkdir(parents=True, exist_ok=True)
    draft = directory.with_suffix(".draft")
    shutil.rmtree(draft, ignore_errors=True)
    include = [f"--include={','.join(packages)}"] if packages else []
    run("debootstrap", "--variant=minbase", *include, suite, str(draft), debian_mirror())
    return draft.rename(directory)


def fetch_dependencies(base, package):
    """Has a system fetch what the package depends on, so that it can be installed without a network."""
    depends, fetched = run("dpkg-deb", "--field", str(package), "Depends"), base / "root/fetched"
    if fetched.exists() and fetched.read_text() == depends:
        return
    shutil.copy(package, base / "root/gala.deb")
    for command in ("apt-get update", "apt-get install --yes --no-install-recommends --download-only /root/gala.deb"):
        run("chroot", str(base), *command.split(), env=ENVIRONMENT)
    (base / "root/gala.deb").unlink()
    fetched.write_text(depends)


def groups(name):
    """Where a control group lies: in one tree or in several, as the kernel is set up."""
    for tree in (pathlib.Path("/sys/fs/cgroup"), *pathlib.Path("/sys/fs/cgroup").glob("*")):
        if tree.name in ("cgroup", "systemd", "unified") and (tree / "cgroup.procs").exists():
            yield tree / name


def enter_group(name):
    """Puts this process into a control group of its own: several systemds in one would end each other's services."""
    for group in groups(name):
        group.mkdir(exist_ok=True)
        (group / "cgroup.procs").write_text("0")


def remove_group(name):
    """Removes the control group of a system that has ended."""
    for group in groups(name):
        for place, _, _ in os.walk(group, topdown=False):
            try:
                os.rmdir(place)
            except OSError:
                pass  # The kernel may still be clearing up; an empty group does no harm.


class Machine:
    """A system that was copied from a base."""

    def __init__(self, base, directory, name, network=None, mounts=()):
        """`mounts` are folders of the host, each as `SOURCE:TARGET`."""
        self.mounts = mounts
        self.name, self.root, self.network = name, directory / name, network
        shutil.rmtree(self.root, ignore_errors=True)
        run("cp", "-a", "--reflink=auto", str(base), str(self.root))
        (self.root / "etc/hostname").write_text(name + "\n")
        # Keeps its log, for whoever looks why the trial has failed.
        (self.root / "var/log/journal").mkdir(exist_ok=True)
        self.process = self.leader = None

    def start(self):
        """Boots it, and waits until systemd has started everything."""
        network = f"--network-namespace-path={self.network}" if self.network else "--private-network"
        command = ["systemd-nspawn", "--quiet", "--register=no", "--keep-unit", "--link-journal=no", network,
                   "--machine", self.name, "--directory", str(self.root), "--boot",
                   *(f"--bind={mount}" for mount in self.mounts)]
        with open(self.root.with_suffix(".console"), "ab") as console:
            self.process = subprocess.Popen(
                command, stdin=subprocess.DEVNULL, stdout=console, stderr=console, start_new_session=True,
                preexec_fn=lambda: enter_group(self.name),
            )
        end = time.monotonic() + 120
        while time.monotonic() < end and self.process.poll() is None:
            children = pathlib.Path(f"/proc/{self.process.pid}/task/{self.process.pid}/children").read_text().split()
            self.leader = children[0] if children else None
            if self.leader and self.call("systemctl is-system-running").stdout.strip() in ("running", "degraded"):
                return
            time.sleep(0.2)
        raise Failed(f"{self.name} did not boot; see {self.root.with_suffix('.console')}")

    def inside(self, command):
        return ["nsenter", "--target", self.leader, "--all", "--wdns=/root", "--", "/bin/sh", "-c", command]

    def call(self, command, text=None):
        """Runs a shell's command inside, as root."""
        return subprocess.run(
            self.inside(command),
            input=text or "", capture_output=True, text=True, timeout=300,
            env=ENVIRONMENT,
        )

    def stop(self):
        """Shuts it down as an operator would."""
        if self.process is None or self.process.poll() is not None:
            return
        self.call("systemctl poweroff")
        try:
            self.process.wait(90)
            remove_group(self.name)
        except subprocess.TimeoutExpired:
            self.end()

    def end(self):
        """Ends it at once, whatever it does."""
        if self.process is None or self.process.poll() is not None:
            return
        if self.leader:
            subprocess.run(["kill", "-KILL", self.leader], check=False)
        self.process.kill()
        self.process.wait()
        remove_group(self.name)


class Network:
    """A bridge with a place for each of some machines, in namespaces that nothing else uses."""

    def __init__(self, prefix, count):
        self.bridge = f"{prefix}-bridge"
        self.places = [f"{prefix}-{number}" for number in range(1, count + 1)]
        self.addresses = [f"10.77.0.{number}" for number in range(1, count + 1)]

    def make(self):
        self.remove()
        run("ip", "netns", "add", self.bridge)
        run("ip", "-n", self.bridge, "link", "add", "bridge", "type", "bridge")
        run("ip", "-n", self.bridge, "link", "set", "bridge", "up")
        for number, (place, address) in enumerate(zip(self.places, self.addresses), 1):
            run("ip", "netns", "add", place)
            run("ip", "-n", self.bridge, "link", "add", f"port{number}", "type", "veth", "peer", "host", "netns", place)
            run("ip", "-n", self.bridge, "link", "set", f"port{number}", "master", "bridge", "up")
            run("ip", "-n", place, "address", "add", f"{address}/24", "dev", "host")
            for link in ("lo", "host"):
                run("ip", "-n", place, "link", "set", link, "up")

    def path(self, number):
        return f"/run/netns/{self.places[number - 1]}"

    @contextlib.contextmanager
    def entered(self, number):
        """Moves this thread, and the processes that it starts, into a machine's network."""

        def enter(file):
            if ctypes.CDLL(None, use_errno=True).setns(file.fileno(), 0) != 0:
                raise OSError(ctypes.get_errno(), f"cannot enter {file.name}")

        with open("/proc/thread-self/ns/net") as own, open(self.path(number)) as other:
            enter(other)
            try:
                yield
            finally:
                enter(own)

    def remove(self):
        for place in (self.bridge, *self.places):
            if os.path.exists(f"/run/netns/{place}"):
                run("ip", "netns", "delete", place)


def base_system(cache, suite, *packages):
    """Returns a bootable system that can install these packages without a network."""
    say(f"preparing {suite}, which takes some minutes the first time")
    base = make_base(cache / suite, suite, "systemd", "systemd-sysv", "dbus", "curl", "ca-certificates")
    for package in packages:
        fetch_dependencies(base, package)
    return base


def do(machine, command, text=None):
    """A command that must succeed."""
    result = machine.call(command, text)
    assert result.returncode == 0, f"{machine.name}: {command}\n{result.stdout[-3000:]}{result.stderr[-3000:]}"
    return result.stdout


def install(machine, package):
    shutil.copy(package, machine.root / "root/gala.deb")
    return do(machine, "apt-get install --yes --no-install-recommends /root/gala.deb")


def form_cluster(machines, bases, directory, network, names, package):
    """Follows docs/operating/install.md. Each machine is added to `machines`, which the caller must end."""
    network.make()
    for number, base in enumerate(bases, 1):
        machine = Machine(base, directory, network.places[number - 1], network.path(number))
        machines.append(machine)
        hosts = "".join(f"{address} {name}\n" for address, name in zip(network.addresses, names))
        (machine.root / "etc/hosts").write_text(f"127.0.0.1 localhost\n{hosts}")
        machine.start()
        install(machine, package)
    do(machines[0], f"/usr/share/gala/new-cluster {' '.join(names)}")
    made = machines[0].root / "root/cluster"
    for number, machine in enumerate(machines, 1):
        do(machine, "systemctl stop gala && rm -r /etc/gala/* /var/lib/gala/*")
        for file in (made / str(number)).iterdir():
            shutil.copy(file, machine.root / "etc/gala")
    shutil.copy(made / "admin.json", machines[0].root / "etc/gala")
    # One after the other, as people do: the first one waits for the others.
    for machine in machines:
        do(machine, "systemctl start gala")
