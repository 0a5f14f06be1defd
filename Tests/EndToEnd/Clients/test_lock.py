"""No process of `galactl lock` outlives the lease, whatever a user does in an interactive shell."""

import contextlib
import os
import pathlib
import pty
import select
import shutil
import signal
import time

import pytest
from harness import Cluster, eventually

from .test_galactl import Application, frozen, is_running

TTL = 4

# Each step ignores SIGTERM, and leaves the job's process group in another way.
JOB = """
step='trap "echo $$ >> terminated" TERM; trap "" HUP; echo $$ >> steps; for _ in $(seq 60); do sleep 1 & wait; done'
echo $PPID > watchdog
sh -c "$step" &
timeout 60 sh -c "$step" &
(setsid sh -c "$step" &)
seq "$1"
until [ -e finish ]; do sleep 0.2; done
"""


class Shell:
    """An interactive bash with job control, on a terminal of its own."""

    def __init__(self, cluster):
        self.app = Application(cluster)
        self.directory = cluster.directory / self.app.name
        self.directory.mkdir()
        (self.directory / "job").write_text(JOB)
        self.lock = f"galactl lock job --endpoint {cluster.url} --ttl {TTL} --"
        self.keyboard, terminal = pty.openpty()
        self.screen = b""
        self.process = cluster.host.spawn(
            ["setsid", "--wait", "--ctty", "bash", "--norc", "-i"],
            self.directory,
            self.app.environment | {"TERM": "xterm", "HISTFILE": ""},
            **dict.fromkeys(("stdin", "stdout", "stderr"), terminal),
        )
        os.close(terminal)

    def type(self, keys, expected=""):
        os.write(self.keyboard, keys.encode())
        while expected.encode() not in self.screen:
            assert select.select([self.keyboard], [], [], 30)[0], self.screen
            self.screen += os.read(self.keyboard, 10000)

    def ids(self, name):
        path = self.directory / name
        return {int(word) for word in path.read_text().split()} if path.exists() else set()

    def start(self, before="", after="", lines=0):
        self.type(f"{before} {self.lock} sh job {lines} {after}; echo status=${{PIPESTATUS[0]}}\n")
        eventually(lambda: len(self.ids("steps")) == 3, "the job's steps run")
        [self.watchdog] = self.ids("watchdog")
        self.galactl = int(pathlib.Path(f"/proc/{self.watchdog}/stat").read_text().split()[3])

    def running(self):
        return set(filter(is_running, self.ids("steps")))

    def check_next_holder_is_alone(self):
        alone = " && ".join(f"test ! -e /proc/{step}" for step in self.ids("steps"))
        self.app.run(f"galactl lock job --wait 30 -- sh -c '{alone}'")


@pytest.fixture(scope="module")
def cluster(host):
    return Cluster(host, "locks", size=1).configure().bootstrap()


@pytest.fixture
def shell(cluster):
    shell = Shell(cluster)
    yield shell
    (shell.directory / "finish").touch()
    os.close(shell.keyboard)
    shell.process.wait(30)


@pytest.mark.parametrize("pager", ["more", "less"])
def test_a_pager_keeps_the_terminal_and_the_job_its_lock(shell, pager):
    if not shutil.which(pager):
        pytest.skip(f"{pager} is not installed")
    # more reads the keyboard only while its pipe has data.
    shell.start(after=f"| {pager}", lines=3000)
    shell.type("", "\n20\r")
    shell.type(" ", "\n40\r")
    shell.app.run(f"galactl lock job --wait {TTL + 2} -- true", code=75)
    assert len(shell.running()) == 3
    (shell.directory / "finish").touch()
    shell.check_next_holder_is_alone()
    shell.type("q", "status=0")


def test_a_suspended_pipeline_is_killed_in_time(shell):
    shell.start(after="| cat")
    shell.type("\x1a", "Stopped")
    shell.check_next_holder_is_alone()
    shell.type("fg\n", "lost job, and stopped the command")


def test_a_command_in_a_pipeline_reads_the_keyboard_and_is_interrupted_once(shell):
    script = "trap 'echo INT >> signals' INT; echo ready; read line; echo got $line; sleep 5; sleep 1; sleep 0.2"
    (shell.directory / "ask").write_text(script)
    shell.type(f"{shell.lock} sh ask | cat\n", "ready")
    shell.type("one\n", "got one")
    shell.type("\x03")
    shell.app.run("galactl lock job -- true")
    assert (shell.directory / "signals").read_text() == "INT\n"


def test_a_stopped_galactl_loses_its_job_before_its_lock(shell):
    shell.start()
    os.kill(shell.galactl, signal.SIGSTOP)
    shell.check_next_holder_is_alone()
    assert shell.ids("terminated") == shell.ids("steps")
    shell.type("fg; echo status=$?\n", "status=76")


@pytest.mark.parametrize("victim", ["galactl", "watchdog"])
def test_the_job_ends_if_one_of_its_supervisors_is_killed(shell, victim):
    shell.start()
    os.killpg(getattr(shell, victim), signal.SIGKILL)
    shell.check_next_holder_is_alone()
    shell.type("", "status=137")
    shell.type("echo alive=$((1 + 1))\n", "alive=2")


@pytest.mark.parametrize("name", ["TERM", "KILL"])
def test_the_job_ends_when_galactl_times_out(shell, name):
    shell.start(before=f"timeout --signal {name} 60")
    # timeout leads the group, and takes SIGALRM for the end of its time.
    os.kill(os.getpgid(shell.galactl), signal.SIGALRM)
    shell.check_next_holder_is_alone()


def test_all_steps_end_within_the_ttl_without_renewals(cluster, shell):
    shell.start()
    with frozen(*cluster):
        deadline = time.monotonic() + TTL
        while shell.running():
            assert time.monotonic() < deadline
            time.sleep(0.02)
    assert shell.ids("terminated") == shell.ids("steps")
    shell.type("", "status=76")


@pytest.mark.skipif(os.geteuid() != 0, reason="starts a process as another user")
def test_a_process_that_cannot_be_signalled_is_named(shell):
    (shell.directory / "other").write_text("setpriv --reuid 65534 sh -c 'echo $$; exec sleep 30' > steps; true")
    shell.type(f"setpriv --bounding-set -kill --inh-caps -kill {shell.lock} sh other\n")
    eventually(shell.running, "the step runs")
    [step] = shell.running()
    try:
        shell.app.run("galactl locks release job --yes")
        shell.type("", f"cannot stop process {step} (sleep): no permission")
        shell.type("", "lost job, and could not stop all")
    finally:
        with contextlib.suppress(ProcessLookupError):
            os.kill(step, signal.SIGKILL)
