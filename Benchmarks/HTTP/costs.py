"""Computes the cost of an operation to a Gala cluster from node and kernel counters, read before and after a run."""
import os
import pathlib
import re
import struct
import subprocess
import time

import peers

SOURCE = pathlib.Path(__file__).resolve().with_name("allocations.c")
TICK_MS = 1000 / os.sysconf("SC_CLK_TCK")

# Threads by their names: what they do for a request.
THREADS = [
    ("HTTP", r"^NIO-"), ("main loop", r"^node-\d+$"), ("log and disk", r"^node-\d+-|^rocksdb|^engine"), ("tasks", r""),
]

# What is shown: its name, what it is counted as, and how many digits matter.
ROWS = [
    ("processor ms", "processor", 3),
    *((f"… of it {name}", f"thread {name}", 3) for name, _ in THREADS),
    ("… afterwards, for jobs", "afterwards", 3),
    ("changes of threads", "switches", 1),
    ("attempts", "gala_transactions_attempts_total", 2),
    ("… in one round", "gala_transactions_one_round_total", 2),
    ("… that conflict", "gala_transactions_conflicts_total", 3),
    ("drafts checked", "gala_transactions_draft_checks_total", 1),
    ("timestamps", "gala_transactions_timestamps_total", 2),
    ("requests for timestamps", "gala_transactions_timestamp_batches_total", 2),
    ("waits for latches and intents", "gala_transactions_waits_total", 3),
    ("log entries, on each node", "gala_log_entries_total", 2),
    ("log bytes, on each node", "gala_log_bytes_written_total", 0),
    ("log syncs, on each node", "gala_log_sync_seconds_count", 2),
    ("messages between nodes", "gala_messages_sent_total", 1),
    ("… bytes", "gala_node_bytes_sent_total", 0),
    ("… times handed to the kernel", "gala_node_flushes_total", 2),
    ("engine rows written, on each node", "gala_engine_rows_written_total", 1),
    ("engine rows looked up, on each node", "gala_engine_lookups_total", 1),
    ("… in vain", "gala_engine_misses_total", 1),
    ("engine iterators, on each node", "gala_engine_iterators_total", 2),
    ("allocations", "allocations", 0),
    ("jobs done", "gala_jobs_done_total", 2),
    ("… commits for them", "gala_job_commits_total", 2),
]


class AllocationCounter:
    """Counts the allocations of nodes, which costs them a little."""

    def __init__(self):
        self.library = peers.place() / "allocations.so"
        subprocess.run(["cc", "-O2", "-shared", "-fPIC", "-o", str(self.library), str(SOURCE)], check=True)

    def around(self, command, file):
        """A command whose allocations are counted in a file."""
        return ["env", f"LD_PRELOAD={self.library}", f"ALLOCATIONS_FILE={file}", *command]


def counts(gala):
    """What has been counted so far, for all nodes together."""
    sums = {}

    def add(name, value):
        sums[name] = sums.get(name, 0) + value

    for node in peers.NODES:
        for name, value in re.findall(r"^(gala_\w+) (\S+)$", gala.metrics(node), re.MULTILINE):
            add(name, float(value))
        for name, value in of_process(gala.processes[node].pid):
            add(name, value)
        file = gala.directory / f"allocations{node}"
        if file.exists():
            add("allocations", struct.unpack("=Q", file.read_bytes())[0])
    return sums


def drained(gala, seconds=300):
    """Waits for the jobs that a load has left. Returns the counts at their end, and the seconds until then."""
    began = changed = time.monotonic()
    found = counts(gala)
    # Longer than receipts wait for each other.
    while time.monotonic() - changed < 4:
        if changed - began > seconds:
            raise peers.Trouble(f"jobs were still running after {seconds} s")
        time.sleep(0.5)
        now = counts(gala)
        if now.get("gala_jobs_done_total") != found.get("gala_jobs_done_total"):
            found, changed = now, time.monotonic()
    return found, changed - began


def settled(gala):
    """The counts once the jobs are done that a load has left."""
    drained(gala)
    return counts(gala)


def of_process(process):
    """Processor time in ms, whole and by threads, and how often threads have changed."""
    yield "processor", ticks(f"/proc/{process}/stat") * TICK_MS
    for thread in pathlib.Path(f"/proc/{process}/task").iterdir():
        try:
            name = (thread / "comm").read_text().strip()
            kind = next(kind for kind, pattern in THREADS if re.search(pattern, name))
            yield f"thread {kind}", ticks(thread / "stat") * TICK_MS
            yield "switches", sum(map(int, re.findall(r"ctxt_switches:\s+(\d+)", (thread / "status").read_text())))
        except (FileNotFoundError, ProcessLookupError):
            # The thread has ended. If its file was open already, the read fails with ESRCH.
            continue


def ticks(file):
    """User's and system's time in a `stat` of /proc."""
    fields = open(file).read().rsplit(")", 1)[1].split()
    return int(fields[11]) + int(fields[12])


def of_each(before, after, number):
    """What one of so many pieces of work has cost."""
    return {name: (value - before.get(name, 0)) / max(1, number) for name, value in after.items()}


def rows(costs):
    """Names, and the costs of several runs in words. Each node does what all replicas do."""
    for name, key, digits in ROWS:
        share = len(peers.NODES) if "each node" in name or name == "… in vain" else 1
        if any(key in cost for cost in costs):
            yield name, [f"{cost[key] / share:,.{digits}f}" if key in cost else "" for cost in costs]
