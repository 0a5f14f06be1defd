"""The phases of cold.py in which nodes with capped memory fail, are replaced, backed up and restored."""

import base64
import contextlib
import importlib
import json
import pathlib
import random
import shutil
import signal
import time
from collections.abc import Iterator

import clusters
import cold_disk
import peers
from clusters import untyped_peers
from cold_cluster import ORIGINAL, Cluster, key, latencies, value

memory = importlib.import_module("harness.memory")

RETENTION_SECONDS = 30
OUTAGE_SECONDS = 5
TIMEOUT_SECONDS = 3_600
PAGE_KEYS = 1_000


class RestoreTarget(Cluster):
    """A new cluster of one node, which is not ready before its restore."""

    cluster_id = "restored"

    def __init__(self, source: Cluster) -> None:
        super().__init__(source.directory / "scratch/restored", str(source.binaries), source.first_port)
        self.nodes = [1]

    def command(self, node: int, is_first: bool) -> list[str]:
        return [*super().command(node, is_first), "--restore"]

    def await_ready(self) -> None:
        def has_leaders() -> bool:
            partitions = self.partitions()
            return len(partitions) > 1 and all(partition["leader"] for partition in partitions)

        clusters.wait_for("the new cluster's leaders", has_leaders)


class LightLoad:
    """Reads random keys, and overwrites others one at a time. Any snapshot must hold a prefix of these writes."""

    def __init__(self, cluster: Cluster) -> None:
        self.cluster = cluster
        self.tag = random.randbytes(len(ORIGINAL))
        self.unwritten = list(range(cluster.contents.keys))
        random.shuffle(self.unwritten)
        self.written: list[int] = []

    def read(self) -> None:
        self.cluster.check(random.randrange(self.cluster.contents.keys))

    def write(self) -> None:
        if self.unwritten:
            number = self.unwritten.pop()
            self.cluster.send("PUT", f"/kv/{key(number)}", value(number, self.tag))
            self.written.append(number)

    @contextlib.contextmanager
    def during(self, step: str) -> Iterator[None]:
        start, lost = time.monotonic(), self.cluster.lost_quorums()
        with (
            self.cluster.disk.evicting(),
            cold_disk.repeating(self.read, interval=0.02) as reads,
            cold_disk.repeating(self.write, interval=0.05) as writes,
        ):
            yield
        print(f"{step}: {time.monotonic() - start:.0f} s, lost quorums: {self.cluster.lost_quorums() - lost}")
        print(f"  {len(reads):,} gets: {latencies(reads)}\n  {len(writes):,} puts: {latencies(writes)}")


def cap(cluster: Cluster, nodes: list[int], cleanup: contextlib.ExitStack) -> None:
    try:
        for node in nodes:
            cluster.caps[node] = memory.capping_prefix(f"{cluster.name}-{node}", cold_disk.MEMORY_BYTES, cleanup)
    except memory.Failed as error:
        raise peers.Trouble(str(error)) from error


def kill(cluster: Cluster, load: LightLoad) -> None:
    node = cluster.nodes[0]
    with load.during(f"node {node} is killed, restarted after {OUTAGE_SECONDS} s, and ready"):
        time.sleep(1)
        untyped_peers.Gala.signal(cluster, node, signal.SIGKILL)
        time.sleep(OUTAGE_SECONDS)
        cluster.restart(node)


def replace(cluster: Cluster, load: LightLoad) -> None:
    lost = cluster.nodes[-1]
    new = lost + 1

    def is_complete() -> bool:
        if cluster.running() != cluster.nodes:
            raise SystemExit(f"a node has ended; see the logs in {cluster.directory}")
        view = cluster.view()
        has_replicas = all(sorted(map(int, each["replicas"])) == cluster.nodes for each in view["partitions"])
        return has_replicas and not view.get("underWay")

    untyped_peers.Gala.signal(cluster, lost, signal.SIGKILL)
    cluster.nodes = cluster.nodes[:-1]
    with load.during(f"node {lost} is replaced"):
        # The order is refused while the node appears to be running.
        time.sleep(OUTAGE_SECONDS)
        files = ["--directory", cluster.directory / f"join{new}", "--security", cluster.directory / "security"]
        cluster.galactl("node", "replace", lost, "--yes", *files, "--settings", cluster.directory / "node1.json")
        (cluster.directory / f"data{lost}").rename(cluster.directory / "scratch/lost")
        cluster.nodes.append(new)
        cluster.configure(new)
        untyped_peers.Gala.start_node(cluster, new)
        clusters.wait_for("the new node's replicas", is_complete, TIMEOUT_SECONDS, interval=1)
        cluster.await_ready()


def back_up(cluster: Cluster, load: LightLoad, folder: pathlib.Path) -> int:
    """Returns the number of the load's writes that were acknowledged before the backup began."""

    def collections() -> float:
        return sum(cluster.counts(node)["gala_transactions_collections_total"] for node in cluster.nodes)

    start, acknowledged, collected = time.time(), len(load.written), collections()
    with load.during("backup, including its read-back"):
        cluster.galactl("backup", "create", folder, timeout=TIMEOUT_SECONDS)
    files = [path.stat() for path in folder.rglob("*") if path.is_file()]
    # The last file is the manifest.
    seconds = sorted(file.st_mtime for file in files)[-2] - start
    print(f"  {sum(file.st_size for file in files) / 1e9:.2f} GB written in {seconds:.0f} s")
    print(f"  batches of garbage collection meanwhile: {collections() - collected:.0f}")
    if seconds <= RETENTION_SECONDS:
        print(f"warning: the backup did not outlast the history of {RETENTION_SECONDS} s; use more keys")
    return acknowledged


def compare(target: Cluster, load: LightLoad, acknowledged: int) -> None:
    keys = target.contents.keys
    overwritten = set()

    def compare_page(first: int) -> None:
        numbers = range(first, min(first + PAGE_KEYS, keys))
        bounds = f"&start={key(first)}" if first else ""
        bounds += f"&end={key(numbers.stop)}" if numbers.stop < keys else ""
        items, cursor = [], ""
        while True:
            page = json.loads(target.send("GET", f"/kv?limit={PAGE_KEYS}{bounds}{cursor}"))
            items += page["items"]
            if not page.get("nextCursor"):
                break
            cursor = f"&cursor={page['nextCursor']}"
        if [item["key"] for item in items] != [key(number) for number in numbers]:
            raise SystemExit(f"the restored page from {key(first)} has missing or extra keys")
        for number, item in zip(numbers, items, strict=True):
            found = base64.b64decode(item["value"])
            if found != value(number, tag=found[: len(load.tag)]):
                raise SystemExit(f"{key(number)} was restored with a wrong value")
            if found.startswith(load.tag):
                overwritten.add(number)

    start = time.monotonic()
    clusters.in_parallel(compare_page, range(0, keys, PAGE_KEYS), workers=4)
    if len(overwritten) < acknowledged:
        raise SystemExit(f"{acknowledged} writes preceded the backup, but only {len(overwritten)} were restored")
    if overwritten != set(load.written[: len(overwritten)]):
        raise SystemExit("the backup is not a snapshot: it has a write, but lacks an earlier one")
    print(f"all {keys:,} keys are right, compared in {time.monotonic() - start:.0f} s")
    print(f"  with the first {len(overwritten)} of {len(load.written)} puts; {acknowledged} preceded the backup")


def measure(cluster: Cluster, phases: list[str]) -> None:
    print(f"\nnodes capped at {cold_disk.MEMORY_BYTES >> 20:,} MiB, with a history of {RETENTION_SECONDS} s")
    cluster.settings["store"] = {"retentionSeconds": RETENTION_SECONDS}
    load, scratch = LightLoad(cluster), cluster.directory / "scratch"
    shutil.rmtree(scratch, ignore_errors=True)
    scratch.mkdir()
    with contextlib.ExitStack() as cleanup:
        cap(cluster, [*cluster.nodes, cluster.nodes[-1] + 1], cleanup)
        with cluster.serving():
            if "kill" in phases:
                kill(cluster, load)
            if "replace" in phases:
                replace(cluster, load)
            if "backup" in phases:
                acknowledged = back_up(cluster, load, scratch / "backup")
        if "backup" in phases:
            target = RestoreTarget(cluster)
            cap(target, target.nodes, cleanup)
            with target.serving(), target.disk.evicting():
                start = time.monotonic()
                target.galactl("backup", "restore", scratch / "backup", timeout=TIMEOUT_SECONDS)
                print(f"restore into one node: {time.monotonic() - start:.0f} s")
                target.contents = cluster.contents
                compare(target, load, acknowledged)
    shutil.rmtree(scratch)
