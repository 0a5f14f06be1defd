"""Runs the commands of docs/applications/recipes.md, while each node is killed in turn."""

import contextlib
import itertools
import json
import re
import signal
import time

import pytest
from harness import ROOT, eventually

from .application import Application, encoded, fenced

MANUAL = (ROOT / "docs/applications/recipes.md").read_text()
# The recipes' default.
TTL_SECONDS = 10


class Recipe:
    """A running command of the manual."""

    numbers = itertools.count()

    def __init__(self, app, command):
        host, on = app.cluster.host, f"--namespace={app.name} --endpoint={app.cluster.endpoints()}"
        self.log = host.directory / f"recipe{next(self.numbers)}.log"
        self.process = host.spawn(f"exec {command}", ROOT, {"GALA_TOKEN": app.secret, "on": on}, self.log)

    @property
    def lines(self):
        return [line for line in self.log.read_text().split("\n")[:-1] if not line.startswith("retrying")]

    def expect(self, *lines):
        eventually(lambda: self.lines == list(lines), f"{self.log.name} ends with {lines[-1]}", 3 * TTL_SECONDS)

    def token(self):
        """Waits until the candidate leads."""
        eventually(lambda: self.lines and self.lines[-1].startswith("leading"), "a new leader", 3 * TTL_SECONDS)
        return self.lines[-1].split()[-1]


@pytest.fixture
def start(cluster, request):
    """Starts a command in the test's own namespace, `start.app`."""
    with contextlib.ExitStack() as stack:

        def start(command):
            recipe = Recipe(start.app, command)
            stack.callback(recipe.process.kill)
            return recipe

        start.app = Application.create(cluster, request.node.name.replace("_", "-")[:63])
        yield start


def commands(program):
    return re.findall(rf"^Examples/Recipes/{program} [^#\n]*", MANUAL, re.MULTILINE)


def kills(cluster):
    """Yields while each node is down."""
    for node in cluster:
        node.kill()
        yield node
        node.start()


def test_a_watcher_sees_every_configuration_whole(cluster, start):
    follow, change = commands("configuration.py")
    watcher, expected = start(follow), ["{}"]
    watcher.expect(*expected)
    for node in kills(cluster):
        assert start(change.replace("db2", f"db{node.id}").replace("5433", f"543{node.id}")).process.wait(60) == 0
        expected.append(json.dumps({"host": f"db{node.id}.internal", "port": f"543{node.id}"}))
        watcher.expect(*expected)
    start(follow).expect(expected[-1])


def test_an_instance_is_registered_while_it_lives(cluster, start):
    follow, register = commands("registry.py")
    one, both = '["10.0.0.7:8080"]', '["10.0.0.7:8080", "10.0.0.8:8080"]'
    watcher = start(follow)
    watcher.expect("[]")
    first = start(register)
    watcher.expect("[]", one)
    second = start(register.replace("0.7", "0.8"))
    watcher.expect("[]", one, both)
    for _ in kills(cluster):
        time.sleep(TTL_SECONDS / 2)
    assert watcher.lines == ["[]", one, both] and first.lines == second.lines == ["registered"]
    second.process.kill()
    watcher.expect("[]", one, both, one)
    first.process.terminate()
    assert first.process.wait(TTL_SECONDS) == 0
    assert not start.app.must("GET", "/kv?prefix=services/")["items"]
    watcher.expect("[]", one, both, one, "[]")


def test_one_candidate_leads_at_a_time(cluster, start):
    app, cursor = start.app, start.app.cursor()

    def await_heartbeat(text):
        since = app.cursor()
        eventually(lambda: ("scheduler/heartbeat", text) in app.events("scheduler/", since), f"{text} writes")

    ada_runs, bob_runs = commands("election.py")
    ada = start(ada_runs)
    first = ada.token()
    bob = start(bob_runs)
    for _ in kills(cluster):
        await_heartbeat(f"ada {first}")
    assert len(ada.lines) == 1 and not bob.lines

    ada.process.send_signal(signal.SIGSTOP)
    second = bob.token()
    await_heartbeat(f"bob {second}")
    assert app.must("GET", "/locks/scheduler/leader")["value"] == encoded("bob")
    assert app.refusal("POST", "/transactions", fenced("scheduler/leader", first), status=409) == "stale-token"
    ada.process.send_signal(signal.SIGCONT)
    ada.expect(f"leading with token {first}", "no longer leading")

    bob.process.kill()
    third = ada.token()
    await_heartbeat(f"ada {third}")
    terms = [text for text, _ in itertools.groupby(text for _, text in app.events("scheduler/", cursor))]
    assert terms == [f"ada {first}", f"bob {second}", f"ada {third}"] and int(first) < int(second) < int(third)
    cluster.run("galactl verify")


def test_each_job_of_a_queue_finishes_once(cluster, start):
    work, add = commands("work_queue.py")
    jobs = ["resize-1", "resize-2"]
    stalled = start(f"{work} --seconds=600")
    assert start(add).process.wait(60) == 0
    stalled.expect("started resize-1")
    workers = [start(work)]
    workers[0].expect("started resize-2", "finished resize-2")
    stalled.process.send_signal(signal.SIGSTOP)
    workers.append(start(work))
    for node in kills(cluster):
        more = [f"job-{node.id}-{number}" for number in range(10)]
        assert start(add.replace("resize-1 resize-2", " ".join(more))).process.wait(60) == 0
        jobs += more

    def items(prefix):
        return start.app.must("GET", f"/kv?prefix={prefix}")["items"]

    eventually(lambda: not items("queue/"), "the queue is empty", 6 * TTL_SECONDS)
    assert {line.split()[1] for worker in workers for line in worker.lines} == set(jobs)
    assert items("finished-jobs")[0]["value"] == encoded(str(len(jobs)))
