"""Measures a backup under load and a restore, for Gala and for PostgreSQL with as many donations.

The functions add their times to `seconds`, from which `ratios` derives the figures that have targets.
"""

import os
import pathlib
import re
import signal
import subprocess
import sys
import threading
import time

from Backup.following import ContinuousBackup
from harness import ROOT, Failed, reserve_port, wait_for

sys.path.append(str(ROOT / "Benchmarks/HTTP"))

import postgresql  # noqa: E402

CLIENTS = 8
CAUSES = 8
BASELINE_SECONDS = 5
# Several checkpoints.
FOLLOWING_SECONDS = 20


def memory(pid, field):
    """Returns a field of a process's status in MiB, or 0 if the process has ended."""
    try:
        found = re.search(rf"{field}:\s+(\d+)", pathlib.Path(f"/proc/{pid}/status").read_text())
    except OSError:
        return 0
    return int(found[1]) / 1024 if found else 0


class Measured:
    """Follows a process's run time and peak memory."""

    def __init__(self, process):
        self.process, self.began = process, time.monotonic()
        self.seconds = self.peak = 0
        self.output = ""
        self.thread = threading.Thread(target=self.follow, daemon=True)
        self.thread.start()

    def follow(self):
        while self.process.poll() is None:
            self.peak = max(self.peak, memory(self.process.pid, "VmHWM"))
            time.sleep(0.01)
        self.seconds = time.monotonic() - self.began

    def finish(self):
        _, errors = self.process.communicate()
        self.thread.join()
        if self.process.returncode:
            raise Failed(f"{self.process.args} failed: {self.output[-2000:]}{errors}")
        return f"{self.seconds:.1f} s, peak memory {self.peak:.0f} MiB"


def latency(rate, milliseconds):
    ordered = sorted(milliseconds)
    p50, p99 = (ordered[len(ordered) * percent // 100] for percent in (50, 99))
    return f"{rate:.0f} donations/s, p50 {p50:.1f} ms, p99 {p99:.1f} ms"


def size(path):
    files = path.iterdir() if path.is_dir() else [path]
    return f"{sum(file.stat().st_size for file in files) / 2**20:.0f} MiB"


def wrk_latency(process):
    output = process.communicate()[0]
    requests, microseconds, refused, broken = map(int, re.search(r"told (.*)", output)[1].split())
    steps = [int(step) / 1000 for step in re.search(r"latencies (.*)", output)[1].split()]
    return latency(requests / microseconds * 1e6, steps) + f", {refused + broken} failed"


def measure_backup(donors, folder, seconds):
    """Yields the lines of the report."""
    cluster = donors.cluster

    def node_memory():
        return f"{max(memory(node.process.pid, 'VmRSS') for node in cluster):.0f} MiB"

    yield "Gala, three nodes, without a backup: " + wrk_latency(donors.wrk(CLIENTS, BASELINE_SECONDS))
    count, before, load = donors.count(), node_memory(), donors.wrk(CLIENTS, 86_400)
    backup = Measured(cluster.spawn(f"exec galactl backup create {folder}"))
    created, seconds["full backup"] = backup.finish(), backup.seconds
    load.send_signal(signal.SIGINT)
    yield "Gala during the backup: " + wrk_latency(load)
    yield f"galactl backup create, {count} donations: {created}, {size(folder)}"
    yield f"the largest node's memory: {before} before, {node_memory()} after"
    yield "galactl backup verify: " + Measured(cluster.spawn(f"exec galactl backup verify {folder}")).finish()


def cost_of_a_gift(donors, processes):
    """Returns the processor time of the processes for each donation, in ms, and the donors' latency."""

    def used():
        fields = [pathlib.Path(f"/proc/{each.pid}/stat").read_text().rpartition(")")[2].split() for each in processes]
        return sum(int(each[11]) + int(each[12]) for each in fields) * 1_000 / os.sysconf("SC_CLK_TCK")

    count, before = donors.count(), used()
    seen = wrk_latency(donors.wrk(CLIENTS, FOLLOWING_SECONDS))
    return (used() - before) / (donors.count() - count), seen


def measure_following(donors, destination, seconds):
    """Yields the lines of the report."""
    cluster = donors.cluster
    nodes = [node.process for node in cluster]
    destination.mkdir()
    alone, seen = cost_of_a_gift(donors, nodes)
    yield f"without a continuous backup: {alone:.3f} ms of processor time for a donation; {seen}"
    continuous = ContinuousBackup(cluster, f"galactl backup follow {destination}")
    continuous.await_line("is complete", seconds=86_400)
    continuous.await_checkpoint()
    followed, seen = cost_of_a_gift(donors, [*nodes, continuous.process])
    yield f"with a continuous backup, including its own: {followed:.3f} ms, {followed / alone - 1:+.0%}; {seen}"
    continuous.process.terminate()
    continuous.process.wait()
    count, files = donors.count(), set(destination.glob("*/log/*.log"))
    donors.fill(count + count // 100)
    added, began = donors.count() - count, time.monotonic()
    continuous.start()
    wait_for(lambda: set(destination.glob("*/log/*.log")) - files, "a checkpoint", seconds=3_600, interval=0.02)
    seconds["checkpoint of 1 %"] = time.monotonic() - began
    yield f"a checkpoint of {added} donations after {count}: {seconds['checkpoint of 1 %']:.1f} s"
    continuous.process.terminate()
    continuous.process.wait()


def measure_incremental(donors, folder, seconds):
    """Yields the lines of the report."""
    cluster, base = donors.cluster, folder.with_name("base")
    full = Measured(cluster.spawn(f"exec galactl backup create {base}"))
    yield f"galactl backup create without load: {full.finish()}"
    count = donors.count()
    donors.fill(count + count // 100)
    backup = Measured(cluster.spawn(f"exec galactl backup create {folder} --base {base}"))
    yield f"galactl backup create --base, {donors.count() - count} donations later: {backup.finish()}, {size(folder)}"
    cluster.run(f"galactl backup verify {folder}", timeout=None)
    seconds |= {"full backup without load": full.seconds, "incremental backup of 1 %": backup.seconds}


def ratios(seconds):
    """Yields the lines of the report."""
    for name, other in (
        ("full backup", "pg_dump"),
        ("restore into one-node", "pg_restore"),
        ("incremental backup of 1 %", "full backup without load"),
        ("checkpoint of 1 %", "full backup without load"),
    ):
        yield f"{name}: {seconds[name]:.1f} s, {seconds[name] / seconds[other]:.2f} times the {other}"


def measure_restore(target, folder, seconds):
    """Yields the lines of the report."""
    restore = Measured(target.spawn(f"exec galactl backup restore {folder}"))
    loaded = None
    for line in restore.process.stderr:
        restore.output += line
        if "All keys are loaded" in line:
            loaded = time.monotonic()
    waited = f"; verified and loaded after {loaded - restore.began:.1f} s" if loaded else ""
    yield f"galactl backup restore, {target.name}: {restore.finish()}{waited}"
    seconds[f"restore into {target.name}"] = restore.seconds
    yield f"the first node's peak memory: {memory(target.nodes[1].process.pid, 'VmHWM'):.0f} MiB"


class Dumped(postgresql.PostgreSQL):
    def fill(self, count):
        self.ask_sql(
            "-c",
            f"""
            insert into donations (wallet, cause, amount)
                select 1 + n % {postgresql.WALLETS}, 1 + n % {CAUSES}, 1 + n % 100 from generate_series(1, {count}) n;
            insert into history (donation, account, delta)
                select id, 'w' || wallet, -amount from donations
                union all select id, 'c' || cause, amount from donations;
            """,
            "-c",
            "vacuum analyze",
            "-c",
            "checkpoint",
        )

    def client(self, program, *arguments):
        command = [self.binaries / program, "-h", "127.0.0.1", "-p", self.port(1), "-U", "postgres", *arguments]
        pipe = subprocess.PIPE
        return subprocess.Popen(list(map(str, command)), cwd=self.directory, stdout=pipe, stderr=pipe, **self.options)

    def give_while(self, holds):
        """pgbench cannot be interrupted, so it runs for a second at a time."""
        (self.directory / "give.sql").write_text(self.forms["function"])
        options = f"-n -M prepared -c {CLIENTS} -T 1 -D wallets={postgresql.WALLETS} -D causes={CAUSES} -f give.sql -l"
        seconds = 0
        while seconds == 0 or holds(seconds):
            self.client("pgbench", *options.split(), "postgres").communicate()
            seconds += 1
        took = []
        for log in self.directory.glob("pgbench_log*"):
            took += [int(line.split()[2]) / 1000 for line in log.read_text().splitlines()]
            log.unlink()
        return latency(len(took) / seconds, took)


def measure_postgresql(count, seconds):
    """Yields the lines of the report."""
    server = Dumped(CAUSES)
    ports = {node: reserve_port() for node in (1, 2, 3)}
    server.port = ports.get
    server.start()
    try:
        server.fill(count)
        baseline = server.give_while(lambda elapsed: elapsed < BASELINE_SECONDS)
        yield f"PostgreSQL {server.version()}, two standbys, without a dump: {baseline}"
        count = server.ask_sql("-c", "select count(*) from donations")
        dump = Measured(server.client("pg_dump", "--format=custom", "--file=dump", "postgres"))
        yield "PostgreSQL during the dump: " + server.give_while(lambda _: dump.process.poll() is None)
        yield f"pg_dump, {count} donations: {dump.finish()}, {size(server.directory / 'dump')}"
        server.ask_sql("-c", "alter system set synchronous_standby_names = ''", "-c", "select pg_reload_conf()")
        for standby in (2, 3):
            server.signal(standby, signal.SIGQUIT)
        server.ask_sql("-c", "create database restored")
        restore = Measured(server.client("pg_restore", "--dbname=restored", "dump"))
        yield f"pg_restore, one node: {restore.finish()}"
        seconds |= {"pg_dump": dump.seconds, "pg_restore": restore.seconds}
    finally:
        server.stop()
