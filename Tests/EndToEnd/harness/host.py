"""The processes of a test and their logs. No process outlives the test, even if that is killed."""

import concurrent.futures
import contextlib
import http.server
import os
import pathlib
import signal
import subprocess
import tempfile
import threading
import typing

from .checks import Failed, wait_for
from .ports import is_listening, reserve_port

# The parent-death signal is sent when the parent *thread* ends, so one lasting thread starts all processes.
_parent = concurrent.futures.ThreadPoolExecutor(1)


def faketime(host, offset, preload=()):
    """Returns a command prefix that shifts the wall clock, as in "+3d". Unlike faketime(1), it does not fork.

    If `offset` is the path of a file that holds it, the clock follows a change of that file within a second.
    """
    library = next(pathlib.Path("/usr/lib").glob("*/faketime/libfaketimeMT.so.1"), None)
    if not library:
        raise Failed("libfaketime is missing: install the Debian package faketime")
    timers = host.directory / "real_timers.so"
    if not timers.exists():
        host.run(["clang", "-shared", "-fPIC", pathlib.Path(__file__).with_name("real_timers.c"), "-o", timers])
    libraries = ":".join(map(str, [*preload, timers, library]))
    # With libfaketime's workaround for glibc, a timed wait on the monotonic clock can return at once, and then spins.
    real_monotonic = ["FAKETIME_DONT_FAKE_MONOTONIC=1", "FAKETIME_FORCE_MONOTONIC_FIX=0"]
    if isinstance(offset, pathlib.Path):
        shift = [f"FAKETIME_TIMESTAMP_FILE={offset}", "FAKETIME_CACHE_DURATION=1"]
    else:
        shift = [f"FAKETIME={offset}"]
    # libfaketime moves the environment of the first process that loads it, and Swift would then lose its arguments.
    return ["env", f"LD_PRELOAD={libraries}", *shift, *real_monotonic, "env"]


def tail(log, count=25):
    """Returns a log's last lines, and the reason for a crash, which precedes a long backtrace."""
    lines = log.read_text(errors="replace").splitlines() if log.exists() else []
    reasons = [line for line in lines[:-count] if "Fatal error" in line or "Precondition failed" in line]
    return "\n".join(line[:500] for line in reasons[-1:] + lines[-count:])


class Result(typing.NamedTuple):
    code: int
    stdout: str
    stderr: str

    @property
    def output(self):
        return self.stdout + self.stderr


class Process(subprocess.Popen):
    """The leader of a process group. The end of a `with` block terminates it."""

    def kill(self):
        if self.poll() is None:
            with contextlib.suppress(ProcessLookupError):
                os.killpg(self.pid, signal.SIGKILL)
        self.wait()

    def __exit__(self, *_):
        self.terminate()
        self.wait(60)


class Host(contextlib.AbstractContextManager):
    """Starts processes in a directory. On exit, it kills them and then unwinds `cleanup`."""

    def __init__(self, programs, directory):
        self.programs = pathlib.Path(programs).resolve()
        self.directory = pathlib.Path(directory).resolve()
        # Nothing that is inherited may configure Gala or send a request elsewhere.
        self.environment = {"PATH": f"{self.programs}:{os.environ['PATH']}", "HOME": str(self.directory)}
        self.cleanup = contextlib.ExitStack()
        self.clusters = []
        self.logs = set()
        self._processes = []

    def __exit__(self, *_):
        for cluster in self.clusters:
            cluster.kill()
        for process in self._processes:
            process.kill()
        self.cleanup.close()

    def second_disk(self):
        """Returns an empty directory on another file system than the nodes' data, for small backups."""
        return pathlib.Path(self.cleanup.enter_context(tempfile.TemporaryDirectory(prefix="gala-", dir="/dev/shm")))

    def spawn(self, command, directory=None, environment=None, log=None, **options):
        """Starts a list of arguments, or a line for bash. Output is appended to `log`, or else goes to text pipes."""
        arguments = ["bash", "-c", command] if isinstance(command, str) else map(str, command)
        with open(log, "ab") if log else contextlib.nullcontext(subprocess.PIPE) as output:
            process = _parent.submit(
                Process,
                ["setpriv", "--pdeathsig", "KILL", "--", *arguments],
                cwd=directory or self.directory,
                env=self.environment | (environment or {}),
                process_group=0,
                **{"stdin": subprocess.DEVNULL, "stdout": output, "stderr": output, "text": True, **options},
            ).result()
        self._processes.append(process)
        if log:
            self.logs.add(log)
        return process

    def run(self, command, code=0, words="", input=None, timeout=300, **options):
        """Runs a command, which must exit with `code` (None allows any) and print `words`."""
        process = self.spawn(command, stdin=subprocess.PIPE, **options)
        try:
            stdout, stderr = process.communicate(input, timeout)
        finally:
            process.kill()
        result = Result(process.returncode, stdout, stderr)
        if code not in (None, result.code):
            raise Failed(f"{command} exited with {result.code}, not {code}:\n{result.output}")
        if words and words not in result.output:
            raise Failed(f"{command} did not print {words!r}:\n{result.output}")
        return result

    def serve(self, name, command, port, **options):
        """Starts a server that logs to NAME.log, and returns its process once it accepts connections."""
        log = self.directory / f"{name}.log"
        process = self.spawn(command, log=log, **options)
        wait_for(lambda: process.poll() is not None or is_listening(port), f"{name} listens", interval=0.05)
        if process.returncode is not None:
            raise Failed(f"{name} exited with {process.returncode}:\n{tail(log)}")
        return process

    def serve_http(self, handler):
        """Serves a BaseHTTPRequestHandler in this process, without its request log. Returns the URL."""

        class Quiet(handler):
            def log_message(self, *_):
                pass

        server = self.cleanup.enter_context(http.server.ThreadingHTTPServer(("127.0.0.1", reserve_port()), Quiet))
        threading.Thread(target=server.serve_forever, daemon=True).start()
        self.cleanup.callback(server.shutdown)
        return f"http://127.0.0.1:{server.server_port}"
