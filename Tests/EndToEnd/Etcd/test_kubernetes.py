"""Two kube-apiservers and a controller manager keep their state in Gala, with the flags of the manual.

The tests build on each other. During each of the first ones, a node is killed and the namespace splits. Until the
restore, a writer changes one ConfigMap through both API servers, and one watch must report each acknowledged write
once, in order. Each node's memory is capped at 2 GB.
"""

import concurrent.futures
import contextlib
import itertools
import random
import re
import threading
import time

import pytest
from harness import eventually, memory, say

from .control_plane import ControlPlane, Watch, names
from .generator import encoded
from .systems import Gala, example

MEMORY_BYTES = 2_000_000_000
MEBIBYTE = 1 << 20
CONFIG_MAPS, EVENTS, PODS, SECRETS, LIMIT_RANGES = (
    f"/api/v1/namespaces/default/{kind}" for kind in ("configmaps", "events", "pods", "secrets", "limitranges")
)
DEPLOYMENTS = "/apis/apps/v1/namespaces/default/deployments"
WIDGETS = "/apis/example.org/v1/namespaces/default/widgets"


def named(name, **members):
    return {"metadata": {"name": name}, **members}


def revision(found):
    return int(found["metadata"]["resourceVersion"])


def in_parallel(function, items):
    with concurrent.futures.ThreadPoolExecutor(4) as pool:
        list(pool.map(function, items))


class Store(Gala):
    def __init__(self, host, retention):
        super().__init__(host, tls=True, settings={"store": {"retentionSeconds": retention}})
        self.id, _ = self.create("kubernetes")

    def configure(self, name):
        cluster = super().configure(name)
        for node in cluster:
            memory.cap(node, MEMORY_BYTES)
        return cluster

    def flags(self):
        key = self.api_key("kubernetes")["id"]
        self.certificate(key)
        replacements = {f"https://db{id}.example.org:2379": url for id, url in self.urls.items()}
        replacements |= {"/etc/kubernetes/pki/gala": self.security, "7043512345": key}
        return example("kubernetes.md", "kube-apiserver", replacements).split()

    @contextlib.contextmanager
    def faults(self, id, split):
        """Kills a node soon after the block begins, restarts it, and splits the namespace at a key."""

        def inject():
            time.sleep(0.5)
            memory.expect_peak_below(self.cluster[id], MEMORY_BYTES)
            self.cluster[id].kill()
            time.sleep(2)
            self.cluster[id].start()
            self.split(self.id, b"\1/registry/" + split.encode())

        with concurrent.futures.ThreadPoolExecutor(1) as pool:
            injected = pool.submit(inject)
            yield
            injected.result()


class Writer(threading.Thread):
    """Sends each number once, so that a failed write may take effect later, or never, but not twice."""

    def __init__(self, plane):
        super().__init__(daemon=True)
        self.plane, self.stopping = plane, threading.Event()
        self.acknowledged, self.times, self.attempts = [], [], 0
        plane.must("POST", CONFIG_MAPS, named("counter"))
        self.watch = Watch(plane.servers[0], CONFIG_MAPS, "counter")
        # Nothing of this kind is written until the end.
        self.idle_watch = Watch(plane.servers[0], LIMIT_RANGES, "late")
        self.start()

    def run(self):
        while not self.stopping.wait(0.1):
            self.attempts += 1
            with contextlib.suppress(OSError):
                response = self.plane.send("PATCH", f"{CONFIG_MAPS}/counter", {"data": {"number": str(self.attempts)}})
                if response.status == 200:
                    self.acknowledged.append(response.json)
                    self.times.append(time.monotonic())

    def stop(self):
        self.stopping.set()
        self.join()


@pytest.fixture(scope="module")
def store(host, options):
    return Store(host, options.retention)


@pytest.fixture(scope="module")
def plane(host, store, options):
    return ControlPlane(host, [*store.flags(), f"--etcd-compaction-interval={options.retention * 2 // 3}s"])


@pytest.fixture(scope="module", autouse=True)
def writer(plane):
    writer = Writer(plane)
    yield writer
    writer.stop()


def scale(plane, deployment, replicas):
    plane.must("PATCH", f"{DEPLOYMENTS}/{deployment}", {"spec": {"replicas": replicas}})
    eventually(lambda: len(plane.list(PODS)) == replicas, f"{deployment} has {replicas} pods")


def test_deployments_get_and_lose_their_pods(store, plane):
    plane.kubectl("create", "deployment", "old", "--image=none")
    plane.kubectl("create", "deployment", "web", "--image=none", "--replicas=0")
    scale(plane, "old", 2)
    with store.faults(1, split="pods/default/old-m"):
        scale(plane, "old", 30)
        plane.must("DELETE", f"{DEPLOYMENTS}/old")
        eventually(lambda: not plane.list(PODS), "the garbage collector deletes the pods")
        scale(plane, "web", 3)


def test_custom_resources(store, plane):
    schema = {"openAPIV3Schema": {"type": "object", "x-kubernetes-preserve-unknown-fields": True}}
    spec = {
        "group": "example.org",
        "scope": "Namespaced",
        "names": {"plural": "widgets", "kind": "Widget"},
        "versions": [{"name": "v1", "served": True, "storage": True, "schema": schema}],
    }
    plane.must(
        "POST", "/apis/apiextensions.k8s.io/v1/customresourcedefinitions", named("widgets.example.org", spec=spec)
    )
    eventually(lambda: all(server.cached_names(WIDGETS) == [] for server in plane.servers), "widgets are served")
    widgets = [named(f"w{number:03}", apiVersion="example.org/v1", kind="Widget") for number in range(200)]
    with store.faults(2, split="example.org/widgets/default/w100"):
        in_parallel(lambda widget: plane.must("POST", WIDGETS, widget), widgets)
    assert names(plane.list(WIDGETS, limit=30)) == names(widgets)
    read = plane.must("GET", f"{WIDGETS}/w000")
    plane.must("PUT", f"{WIDGETS}/w000", read | {"color": "blue"})
    plane.send("PUT", f"{WIDGETS}/w000", read | {"color": "red"}).expect(409)


def test_events(store, plane, options):
    subject = {"kind": "Pod", "namespace": "default", "name": "web"}
    events = [named(f"e{number:05}", involvedObject=subject, reason="Trial") for number in range(options.events)]
    with store.faults(3, split=f"events/default/e{options.events // 2:05}"):
        # One server attaches up to 1,000 events to one lease.
        plane.servers[1].is_serving = False
        in_parallel(lambda event: plane.must("POST", EVENTS, event), events)
        plane.servers[1].is_serving = True
    assert names(event for event in plane.list(EVENTS) if event["reason"] == "Trial") == names(events)


def content(name):
    return {"content": encoded(random.Random(name).randbytes(MEBIBYTE))}


def test_a_config_map_of_the_largest_size(plane):
    plane.must("POST", CONFIG_MAPS, named("large", binaryData=content("first")))
    plane.must("PATCH", f"{CONFIG_MAPS}/large", {"binaryData": content("second")})
    assert plane.must("GET", f"{CONFIG_MAPS}/large")["binaryData"] == content("second")


def secret_names(options):
    return [f"s{number:04}" for number in range(options.secrets)]


def expect_secrets(server, expected):
    eventually(lambda: server.cached_names(SECRETS) == expected, f"{server.name} has {len(expected)} secrets")
    for name in expected[::10]:
        assert server.send("GET", f"{SECRETS}/{name}?resourceVersion=0").expect().json["data"] == content(name)


def test_an_api_server_restarts_with_many_secrets(store, plane, options):
    expected = secret_names(options)
    with store.faults(1, split=f"secrets/default/{expected[len(expected) // 2]}"):
        in_parallel(lambda name: plane.must("POST", SECRETS, named(name, data=content(name))), expected)
    plane.servers[1].kill()
    began = time.monotonic()
    plane.servers[1].start()
    say(f"ready {time.monotonic() - began:.0f} s after the restart")
    for server in plane.servers:
        expect_secrets(server, expected)


def test_an_idle_watch_outlasts_the_retention(store, plane, writer, options):
    time.sleep(max(0, writer.times[0] + 2 * options.retention - time.monotonic()))
    old = f"{EVENTS}?limit=1&resourceVersionMatch=Exact&resourceVersion={revision(writer.acknowledged[0])}"
    eventually(lambda: plane.send("GET", old).status == 410, "the first revision has expired")
    # Whichever node serves the API server's watch, that has to resume.
    for id, split in ((1, "configmaps/default/a"), (2, "configmaps/default/d"), (3, "limitranges/default/a")):
        with store.faults(id, split):
            assert plane.list(LIMIT_RANGES) == []
    plane.must("POST", LIMIT_RANGES, named("late", spec={"limits": []}))
    late = plane.must("GET", f"{LIMIT_RANGES}/late")
    assert writer.idle_watch.through(late) == [late]


def test_the_watch_has_every_acknowledged_write_once_and_in_order(plane, writer):
    writer.stop()
    seen = writer.watch.through(writer.acknowledged[-1])
    assert all(revision(earlier) < revision(later) for earlier, later in itertools.pairwise(seen))
    assert len({each["data"]["number"] for each in seen}) == len(seen)
    numbers = {each["data"]["number"] for each in writer.acknowledged}
    assert [each for each in seen if each["data"]["number"] in numbers] == writer.acknowledged
    pause = max(later - earlier for earlier, later in itertools.pairwise(writer.times))
    say(f"{len(numbers)} of {writer.attempts} writes were acknowledged; the longest pause was {pause:.1f} s")
    assert len(numbers) > 0.9 * writer.attempts
    assert plane.controllers.poll() is None, "the controller manager has lost its leadership"


def test_progress_responses_let_the_cache_serve_consistent_lists(plane):
    metrics = plane.servers[0].send("GET", "/metrics").expect().text
    assert re.search(r'apiserver_watch_cache_consistent_read_total\{fallback="false".*success="true"', metrics)


def test_running_api_servers_follow_a_restore(host, store, plane, options):
    def caches_have(name):
        return {name in (server.cached_names(CONFIG_MAPS) or []) for server in plane.servers}

    store.cluster.galactl("backup", "create", host.directory / "backup")
    lost = plane.must("POST", CONFIG_MAPS, named("lost"))
    eventually(lambda: caches_have("lost") == {True}, "both caches have a write that the backup lacks")
    for node in store.cluster:
        memory.expect_peak_below(node, MEMORY_BYTES)
    store.cluster.kill()

    store.cluster = store.configure("restored").start("--bootstrap", "--restore", probe="/livez")
    # The earlier kills have moved cluster time some seconds ahead, so the backup can be newer than the clock.
    store.cluster.galactl("backup", "restore", host.directory / "backup", "--advance-clock")
    for process in [*store.cluster, *plane.servers]:
        process.wait_until_ready()
    store.cluster.run(example("kubernetes.md", "After a restore or recovery", {}))
    plane.controllers.kill()
    plane.start_controllers()

    assert revision(plane.must("POST", CONFIG_MAPS, named("later"))) > revision(lost)
    eventually(lambda: caches_have("later") == {True}, "both caches have a later write")
    assert caches_have("lost") == {False}
    for server in plane.servers:
        expect_secrets(server, secret_names(options))
    scale(plane, "web", 5)
    for node in store.cluster:
        memory.expect_peak_below(node, MEMORY_BYTES)
    store.cluster.galactl("verify")
