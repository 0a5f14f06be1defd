"""Damages a sample of each kind of file in each way, while the continuous backup runs and while it is stopped.

After its next read-back, `verify` must reach the time that `doctor` names. The last history is restored.
"""

import itertools
import random
import shutil
import signal
import time

from Backup.history import source_keys_at
from Backup.watched import TICK_KEY, Destination, single_node, ticking
from harness import Cluster, check, say, wait_for


def fulls(history):
    return sorted(history.glob("full/*"))


def checkpoints(history):
    """Returns those that a restore of the present needs."""
    return [file for file in sorted(history.glob("log/*.log")) if file.name[:20] > fulls(history)[-1].name]


TARGETS = {
    "history.json": lambda history: history / "history.json",
    "the settings": lambda history: max(history.glob("settings/*.enc")),
    "the manifest": lambda history: fulls(history)[-1] / "manifest.json",
    "a data file": lambda history: min(fulls(history)[-1].glob("*.lz4*")),
    "an older data file": lambda history: min(fulls(history)[-2].glob("*.lz4*")),
    "the last checkpoint": lambda history: checkpoints(history)[-1],
    "a middle checkpoint": lambda history: checkpoints(history)[-2],
    "the newest full backup": lambda history: fulls(history)[-1],
    "all full backups": lambda history: history / "full",
    "the log": lambda history: history / "log",
    "the history": lambda history: history,
}
WAYS = ("removed", "cut", "changed", "put back")
# The continuous backup waits a minute for a history that has disappeared.
MAX_REPAIR_SECONDS = 120


def damage(path, way, older, generator):
    """A folder is cut by removing half of its files, and changed by changing its last one."""
    files = sorted(file for file in path.rglob("*") if file.is_file() and file.suffix != ".tmp") or [path]
    if way in ("removed", "put back"):
        shutil.rmtree(path) if path.is_dir() else path.unlink()
        if way == "put back":
            (shutil.copytree if older.is_dir() else shutil.copy)(older, path)
    elif way == "cut" and path.is_dir():
        for file in files[len(files) // 2 :]:
            file.unlink()
    else:
        content = bytearray(files[-1].read_bytes())
        content[generator.randrange(len(content))] ^= 1 << generator.randrange(8)
        files[-1].write_bytes(content[: len(content) // 2] if way == "cut" else content)


def make_history(destination):
    """Returns a copy from before the last of its three full backups."""
    older = destination.folder.with_name(f"{destination.name}-older")
    destination.follow().await_doctor("can be restored")
    for secret in ("older", "latest"):
        if secret == "latest":
            shutil.copytree(destination.history, older, ignore=shutil.ignore_patterns("*.tmp"))
        if destination.key:
            destination.set_secret(secret)
        destination.make_full()
        wait_for(lambda: len(checkpoints(destination.history)) >= 3, "three checkpoints")
    return older


def play(destination, target, way, is_running, generator):
    """Returns the timestamp that doctor names after the repair."""
    older, backup = make_history(destination), destination.backup
    if is_running:
        backup.process.send_signal(signal.SIGSTOP)
    else:
        backup.stop()
        assert "is unverified" in (line := destination.doctor()) and "can be restored" not in line, line
    damage(TARGETS[target](destination.history), way, TARGETS[target](older), generator)
    began = time.monotonic()
    backup.process.send_signal(signal.SIGCONT) if is_running else backup.start()
    claim = destination.await_read_back(MAX_REPAIR_SECONDS)
    seconds = time.monotonic() - began
    assert destination.verified(f"--at {claim}") == claim and destination.verified() >= claim
    if destination.key:
        wait_for(lambda: destination.restore_secret() == "latest", "the settings are stored again", seconds=30)
    state = f"{'running' if is_running else 'stopped'}, {'encrypted' if destination.key else 'plain'}"
    report = "after a report of damage" if destination.has_reported_damage() else "without a full backup"
    say(f"ok: {target}, {way} ({state}): verified in {seconds:.0f} s, {report}")
    destination.unfollow()
    return claim


def ticks(cluster, timestamp):
    return {key: row for key, row in source_keys_at(cluster, timestamp).items() if key.endswith(TICK_KEY.encode())}


def test_doctor_names_only_times_that_a_restore_reaches(own_host, options):
    seed = random.randrange(1 << 32) if options.seed is None else options.seed
    say(f"seed {seed}")
    generator = random.Random(seed)
    cases = generator.sample(list(itertools.product(TARGETS, WAYS, (True, False))), options.cases)
    with ticking(single_node(own_host)) as cluster:
        for number, (target, way, is_running) in enumerate(cases):
            destination = Destination(cluster, f"case{number}", target == "the settings" or generator.random() < 0.5)
            claim = play(destination, target, way, is_running, generator)
    expected = ticks(cluster, claim)
    cluster.kill()

    new = Cluster(own_host, "restored", 1).configure().start("--bootstrap", "--restore", probe="/livez")
    result = new.run(destination.command("restore", f"--at {claim}"))
    check(result.stderr.startswith("Plan: ") and result.stdout.startswith("Restored "), "the plan is first", result)
    new.sign_in_operator()
    found = ticks(new, new.operator.must("GET", "/v1/backup")["timestamp"])
    check(found and found == expected, "a restore has the data of the time that doctor has named", (found, expected))
