"""Runs the nodes of a cluster on free ports of the loopback interface."""
import ctypes
import http.client
import json
import os
import pathlib
import signal
import socket
import ssl
import subprocess
import threading
import time

from . import texts

NODES = (1, 2, 3)
SANDBOX = "sandbox"
START_SECONDS = 90
IDLE_SECONDS = 5


class Trouble(Exception):
    """Something without which nothing can be compared."""


def free_ports(count):
    """Ports that nobody listens on at the moment."""
    sockets = [socket.socket() for _ in range(count)]
    try:
        for each in sockets:
            each.bind(("127.0.0.1", 0))
        return [each.getsockname()[1] for each in sockets]
    finally:
        for each in sockets:
            each.close()


def environment(more=None):
    """This process's environment without what configures Gala, and with something more."""
    inherited = {name: value for name, value in os.environ.items() if not name.startswith("GALA_")}
    return {**inherited, **(more or {})}


def die_with_parent():
    """Has the kernel end a process when this program ends, however it ends."""
    ctypes.CDLL(None).prctl(1, signal.SIGKILL)


def run_program(programs, name, arguments, directory, more_environment=None):
    """What a program writes that must succeed."""
    command = [str(pathlib.Path(programs).resolve() / name), *arguments]
    ended = subprocess.run(
        command, cwd=directory, env=environment(more_environment), capture_output=True, text=True, check=False,
        timeout=120,
    )
    if ended.returncode:
        raise Trouble(f"{' '.join(command)} has failed: {ended.stderr}")
    return ended.stdout


def wait_for(process, address):
    """Whether a node that speaks HTTP without TLS becomes ready."""
    end = time.monotonic() + START_SECONDS
    while process.poll() is None and time.monotonic() < end:
        connection = http.client.HTTPConnection(address, timeout=10)
        try:
            connection.request("GET", "/readyz")
            if connection.getresponse().status == 200:
                return True
        except OSError:
            pass
        finally:
            connection.close()
        time.sleep(0.05)
    return False


def read_events(response, count):
    """Reads a stream of server-sent events up to the end of the given number of events."""
    content = b""
    while content.count(b"\ndata:") < count or not content.endswith(b"\n\n"):
        line = response.readline()
        if not line:
            break
        content += line
    return content


class Cluster:
    """Three nodes, and what they have stored in a directory.

    How each node is started is data: arguments, environment and a file of settings, with `${…}` where ports and paths
    belong. So a release's own command lines are used for every later one.

    `nodes` may also define "sandbox": `gala sandbox`, the mock payment gateway, mail server and webhook receiver. It
    starts and stops with the nodes. A definition with `"scheme": "http"` serves HTTP without TLS.
    """

    def __init__(self, programs, directory, nodes, has_tls=True):
        self.programs = pathlib.Path(programs).resolve()
        self.directory = pathlib.Path(directory).resolve()
        self.nodes = nodes
        self.default_scheme = "https" if has_tls else "http"
        self.processes = {}
        self.variables = {"directory": str(self.directory)}
        self.context = None
        self.idle = threading.local()

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.kill()

    # Starting and ending

    def start(self, more_arguments=(), prefix=(), more_environment=None):
        """Starts all nodes and waits until each is ready. A port that was taken meanwhile is replaced by another."""
        for attempts_left in (2, 1, 0):
            self.choose_ports()
            if SANDBOX in self.nodes:
                self.start_node(SANDBOX)
            for node in NODES:
                self.start_node(node, more_arguments, prefix, more_environment)
            try:
                return self.wait_until_ready()
            except Trouble as trouble:
                self.kill()
                if not attempts_left or "in use" not in str(trouble):
                    raise

    def choose_ports(self):
        ports = free_ports(2 * len(NODES) + 4)
        for node in NODES:
            self.variables[f"http{node}"] = f"127.0.0.1:{ports.pop()}"
            self.variables[f"peer{node}"] = f"127.0.0.1:{ports.pop()}"
        self.variables["alone"] = f"127.0.0.1:{ports.pop()}"
        self.variables["alone-peer"] = f"127.0.0.1:{ports.pop()}"
        self.variables["sandbox"] = f"127.0.0.1:{ports.pop()}"
        self.variables["smtp"] = f"127.0.0.1:{ports.pop()}"
        self.variables["endpoints"] = ",".join(f"{self.scheme(node)}://{self.address(node)}" for node in NODES)

    def scheme(self, node):
        return self.nodes[str(node)].get("scheme", self.default_scheme)

    def address(self, node):
        return self.variables[SANDBOX if node == SANDBOX else f"http{node}"]

    def restart_sandbox(self, more_arguments):
        """Kills the sandbox and starts it on the same ports. The arguments override those of its definition."""
        self.processes[SANDBOX].kill()
        self.processes[SANDBOX].wait()
        self.idle = threading.local()
        self.start_node(SANDBOX, more_arguments)
        self.wait_until_ready()

    def start_node(self, node, more_arguments=(), prefix=(), more_environment=None):
        definition = texts.filled(self.nodes[str(node)], self.variables)
        for name, contents in definition.get("files", {}).items():
            # Gala refuses secret files that other users can read.
            (self.directory / name).touch(mode=0o600)
            (self.directory / name).write_text(json.dumps(contents, indent=2))
        with open(self.log(node), "ab") as log:
            self.processes[node] = subprocess.Popen(
                [*prefix, str(self.programs / "gala"), *definition["arguments"], *more_arguments],
                stdin=subprocess.DEVNULL, stdout=log, stderr=log, cwd=self.directory, preexec_fn=die_with_parent,
                env=environment({**definition.get("environment", {}), **(more_environment or {})}),
            )

    def log(self, node):
        return self.directory / f"node{node}.log"

    def last_lines(self, node):
        lines = self.log(node).read_text(errors="replace").splitlines()
        # A backtrace follows the reason for a crash.
        reasons = [line for line in lines[:-8] if "Fatal error" in line or "Precondition failed" in line]
        return "\n".join(reasons[-1:] + lines[-8:])

    def wait_until_ready(self):
        end = time.monotonic() + START_SECONDS
        for node, process in self.processes.items():
            while not self.is_ready(node):
                if process.poll() is not None or time.monotonic() > end:
                    state = "is not ready in time" if process.poll() is None else f"has ended with {process.returncode}"
                    raise Trouble(f"node {node} {state}; the end of its log:\n{self.last_lines(node)}")
                time.sleep(0.05)

    def is_ready(self, node):
        try:
            return self.send(node, "GET", "/outbox?limit=1" if node == SANDBOX else "/readyz").status == 200
        except OSError:
            return False

    def kill(self):
        """Ends all nodes at once, as a power cut does."""
        for process in self.processes.values():
            process.kill()
        for process in self.processes.values():
            process.wait()
        self.processes = {}
        self.idle = threading.local()

    def stop(self):
        """Ends all nodes in good order."""
        for process in self.processes.values():
            process.terminate()
        for process in self.processes.values():
            process.wait(timeout=60)
        self.processes = {}
        self.idle = threading.local()

    # Asking

    def send(self, node, method, path, headers=None, body=None, announced=None, events=None):
        """Sends a request; the response has been read, and `content` is its body.

        With `announced`, only the head is sent, which says that so many bytes follow. With `events`, the response
        is an event stream, which is closed after that many events.
        """
        connection = self.connection(node)
        try:
            connection.putrequest(method, path, skip_accept_encoding=True)
            for name, value in (headers or {}).items():
                connection.putheader(name, value)
            if announced is not None or body is not None:
                connection.putheader("Content-Length", str(len(body) if announced is None else announced))
            connection.endheaders(body)
            response = connection.getresponse()
            response.content = response.read() if events is None else read_events(response, events)
        except OSError as error:
            connection.close()
            raise self.explained(error, node, f"{method} {path}") from error
        if response.will_close or announced is not None or events is not None:
            connection.close()
        else:
            self.idle.connections[node] = (connection, time.monotonic())
        return response

    def explained(self, error, node, request):
        """Why a node has not answered: perhaps it has crashed."""
        process = self.processes.get(node)
        if process and not isinstance(error, ConnectionRefusedError):
            try:
                code = process.wait(timeout=1)
                why = f"node {node} has ended with {code} at {request}; the end of its log:\n{self.last_lines(node)}"
                return Trouble(why)
            except subprocess.TimeoutExpired:
                pass
        return type(error)(f"node {node} does not answer {request}: {error}")

    def connection(self, node):
        """This thread's last connection to a node, if the node has no reason to have ended it; or a new one."""
        address = self.address(node)
        if not hasattr(self.idle, "connections"):
            self.idle.connections = {}
        known, used = self.idle.connections.pop(node, (None, 0))
        if known and time.monotonic() - used < IDLE_SECONDS and address == f"{known.host}:{known.port}":
            return known
        if self.scheme(node) == "http":
            return http.client.HTTPConnection(address, timeout=60)
        if self.context is None:
            self.context = ssl.create_default_context(cafile=self.directory / "security/ca.pem")
        return http.client.HTTPSConnection(address, timeout=60, context=self.context)
