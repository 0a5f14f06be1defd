"""One `gala` process."""

import json
import threading

from .checks import Failed, wait_for
from .files import merged, write_json
from .host import tail
from .ports import reserve_port
from .transport import connect, event_stream, request


class Node:
    """Runs `PREFIX PROGRAMS/gala ARGUMENTS` in `directory`. A test may change these attributes between starts."""

    def __init__(self, cluster, id):
        self.cluster, self.host, self.id = cluster, cluster.host, id
        self.prefix = []
        self.programs = cluster.programs
        self.arguments = ["--config", "node.json"]
        self.environment = {}
        self.directory = cluster.directory / f"node{id}"
        self.log = cluster.directory / f"node{id}.log"
        self.address = f"127.0.0.1:{reserve_port()}"
        self.peer_address = f"127.0.0.1:{reserve_port()}"
        # The client's SSLContext, if the node serves HTTPS.
        self.tls = None
        self.process = None
        # Whether an exit would be unexpected.
        self.should_run = False
        # Whether a load balancer would send requests to it.
        self.is_serving = False
        # Orders a test's signals and the supervisor's restarts.
        self.lock = threading.RLock()

    @property
    def url(self):
        return f"{'https' if self.tls else 'http'}://{self.address}"

    @property
    def data(self):
        return self.directory / "data"

    @property
    def settings(self):
        file = self.directory / "node.json"
        return json.loads(file.read_text()) if file.exists() else {}

    def configure(self, *layers):
        """Merges settings into node.json, for the next start."""
        self.directory.mkdir(exist_ok=True)
        write_json(self.directory / "node.json", merged(self.settings, *layers))

    def launch(self, *flags):
        """Starts the process without waiting. The flags apply only to this start."""
        command = [*self.prefix, self.programs / "gala", *self.arguments, *flags]
        with self.lock:
            self.process = self.host.spawn(command, self.directory, self.environment, self.log)
            self.should_run, self.is_serving = True, False

    def start(self, *flags):
        self.launch(*flags)
        self.wait_until_ready()

    def wait_until_ready(self, probe="/readyz"):
        def responds():
            if not self.should_run:
                raise Failed(f"node {self.id} is not running:\n{tail(self.log)}")
            try:
                return self.send("GET", probe, timeout=5).status == 200
            except OSError:
                return False

        wait_for(responds, f"node {self.id} responds to {probe}", interval=0.1)
        self.is_serving = True

    def retire(self):
        """Takes the node out of service, and allows it to exit."""
        with self.lock:
            self.should_run = self.is_serving = False

    def stop(self):
        """Sends SIGTERM, and expects a clean exit."""
        self.retire()
        self.process.terminate()
        self.expect_exit(0)

    def kill(self):
        self.retire()
        if self.process:
            self.process.kill()

    def restart(self, programs=None):
        self.stop()
        self.programs = programs or self.programs
        self.start()

    def expect_exit(self, code, words=""):
        found = self.process.wait(60)
        if found != code or words not in self.log.read_text(errors="replace")[-4000:]:
            raise Failed(f"node {self.id} exited with {found}; expected {code} and {words!r}:\n{tail(self.log)}")

    def expect_refusal(self, words, *flags):
        """Starts the node, which must exit with a configuration error."""
        with self.lock:
            self.launch(*flags)
            self.retire()
        self.expect_exit(2, words)

    def expect_no_crash(self):
        with self.lock:
            if self.should_run and not self.cluster.supervisor and self.process.poll() is not None:
                raise Failed(f"node {self.id} exited with {self.process.returncode}:\n{tail(self.log)}")

    def metrics(self):
        return self.cluster.operator.send("GET", "/metrics", node=self.id).expect().text

    def events(self, path, headers=None, timeout=60):
        return event_stream(connect(self.url, timeout, self.tls), path, headers)

    def send(self, method, path, body=None, headers=None, **options):
        try:
            return request(method, self.url + path, body, headers, tls=self.tls, **options)
        except OSError:
            self.expect_no_crash()
            raise
