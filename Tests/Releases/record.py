#!/usr/bin/env python3
"""Records a release in a new folder beside this program. It needs root, and Debian's package faketime.

EXAMPLES
  Tests/Releases/record.py $(git rev-parse --short HEAD) --programs .build/release
  Tests/Releases/record.py $(git rev-parse --short HEAD) --additions
"""
import argparse
import functools
import os
import pathlib
import shutil
import signal
import subprocess
import sys
import tarfile
import tempfile
import time

from compatibility import (
    backups,
    closed,
    commands,
    contents,
    coverage,
    grants,
    installations,
    pending,
    starting,
    surface,
    tables,
    tolerances,
    topics,
    unfinished,
)
from compatibility.accounts import PASSWORD
from compatibility.actor import read_clock
from compatibility.comparison import Comparison, Expectations
from compatibility.contents import play_all
from compatibility.deployment import deployed
from compatibility.folder import Folder, label
from compatibility.player import Player
from compatibility.story import Story
from compatibility.treasury import USERS

from harness import Failed, say  # isort: skip (`compatibility` puts it on the path)

HERE = pathlib.Path(__file__).resolve().parent
# Cluster time never goes back. So on every day before this one, the stored data is as old as it was at the kill.
BEGINNING = "2080-01-01 00:00:00"
WEEK_BEFORE = "2079-12-24 00:00:00"
LATE_JANUARY = "2080-01-20 12:00:00"
ADMIN = {"admin.username": "admin", "admin.password": PASSWORD}
OPERATOR_FILES = ("accounts.json", "token-keys.json")
DIRECTIONS = ("form", "omit", "succeeds", "reread", "repeat")
LAG_SECONDS = 5
STORED_USERS = (*USERS, "bounce")


def prepare(deployment):
    """Creates the operator. Returns a player."""
    options = ["--directory", ".", "--credentials", "admin.json", "--cluster-id", "promises"]
    deployment.cluster.run_program("gala", "create-admin", *options, environment={"GALA_ADMIN_PASSWORD": PASSWORD})
    return Player(deployment, {**ADMIN, "run": contents.RUN})


def begin(deployment):
    """Bootstraps the cluster with clocks in the future, and without TLS: certificates would have expired by then."""
    player = prepare(deployment)
    (deployment.directory / backups.KEY_FILE).touch(0o600)
    (deployment.directory / backups.KEY_FILE).write_text(backups.KEY + "\n")
    deployment.define(starting.nodes(has_tls=False))
    deployment.restart_sandbox("--smtp", "${unused}")
    for clock, story in ((WEEK_BEFORE, unfinished.week_before()), (BEGINNING, unfinished.week_later())):
        deployment.start("--bootstrap", clock=clock)
        play_all(player, story)
        deployment.cluster.stop()
    deployment.define(starting.nodes())
    deployment.restart_sandbox()
    deployment.start()
    return player


def fill(player):
    """Stores records of every kind. Returns the steps that read them and repeat their requests."""
    steps = play_all(player, topics.story_of(*topics.EARLIER)) + contents.use_refresh_tokens(player)
    play_all(player, backups.create("full"))
    split = Story()
    commands.galactl(split, "partition split 4")
    for story in (split, topics.story_of(*topics.LATER), unfinished.with_calls()):
        steps += play_all(player, story)
    return steps + pending.hold_calls(player)


def kill_under_load(player):
    """Returns the steps that read all writes that were acknowledged."""
    load = contents.Load(player)
    pending.leave_timers(player)
    load.begin()
    time.sleep(1)
    try:
        pending.confirm_timers(player)
    finally:
        player.deployment.cluster.kill()
        load.end()
    if not load.keys or not load.gifts:
        raise Failed("no write was acknowledged before the kill")
    return load.steps()


def make_data(folder, programs):
    """Writes the archives, and the steps that depend on their content."""
    table_names = tables.declared(folder.path.name)
    with deployed(programs, starting.nodes()) as deployment:
        player = begin(deployment)
        folder.save("openapi.json.xz", deployment.send(1, "GET", "/openapi.json").expect().json)
        repeated = fill(player)
        # A clean stop writes the tables to files; what comes later is only in the log.
        deployment.cluster.stop()
        deployment.start()
        folder.write("pending", pending.steps(pending.leave_calls(player)))
        reads = contents.Reader(player).everything() + contents.growing_lists(player)
        play_all(player, backups.create("incremental", "--base", "backups/full"))
        folder.save("tables.json", tables.count(player, table_names))
        # Reads come first: a repeated request that was refused may write.
        repeated.sort(key=lambda step: "restored" not in step)
        folder.write("stored", [*contents.log_ins(), *reads, *kill_under_load(player), *repeated])
        deployment.sandbox.kill()
        pack(deployment.directory, folder.path / "data.tar.xz", "node1", "node2", "node3", "gateway")
        pack(deployment.directory, folder.path / "backup.tar.xz", "backups", backups.KEY_FILE)
    save_start(folder, player, nodes=starting.nodes())


def start_at(player, clock, users=()):
    """Advances cluster time, and then runs on the host's clock, which tokens follow."""
    deployment, logins = player.deployment, Story()
    logins.steps = contents.log_ins(users)
    deployment.start("--bootstrap", clock=clock)
    play_all(player, logins)
    deployment.cluster.stop()
    deployment.start()
    play_all(player, logins)


def make_added_data(folder, programs):
    """Stores the added topics on one node. December is in the full backup, and January in its checkpoints."""
    nodes = starting.single_node()
    with deployed(programs, nodes) as deployment:
        player = prepare(deployment)
        start_at(player, WEEK_BEFORE)
        folder.save("openapi.json.xz", deployment.send(1, "GET", "/openapi.json").expect().json)
        # Their idempotency keys have expired by the time of the kill.
        repeated = [step for step in play_all(player, topics.december()) if "restored" in step]
        # A clean stop writes the tables to files; what comes later is only in the log.
        deployment.cluster.stop()
        start_at(player, LATE_JANUARY, USERS)
        (deployment.directory / "backups").mkdir()
        with backups.following(player):
            repeated += play_all(player, topics.january())
        play_all(player, topics.story_of_parts(grants.hold_calls))
        # After a restart, no node remembers that calls were allowed.
        deployment.cluster.stop()
        deployment.start()
        play_all(player, topics.story_of_parts(grants.leave_calls, read_clock))
        deployment.cluster.kill()
        deployment.sandbox.kill()
        repeated.sort(key=lambda step: "restored" not in step)
        folder.write("stored", [*contents.log_ins(STORED_USERS), *repeated])
        pack(deployment.directory, folder.path / "data.tar.xz", "node1", "gateway")
        pack(deployment.directory, folder.path / "backup.tar.xz", "backups")
    save_start(folder, player, nodes=nodes, additions=True)


def save_start(folder, player, **start):
    saved = {name: value for name, value in player.variables.items() if name.startswith("saved.")}
    # `now` was last read after the backup.
    restore = {"nodes": starting.restore_target(), "clock": player.variables["now"][:19].replace("T", " ")}
    folder.save("start.json", {**start, "restore": restore, "variables": ADMIN | saved})


def pack(directory, file, *names, operator=OPERATOR_FILES):
    def without_diagnostics(entry):
        name = os.path.basename(entry.name)
        entry.uid = entry.gid = entry.mtime = 0
        entry.uname = entry.gname = ""
        return None if name.startswith("LOG") or name == "LOCK" else entry

    with tarfile.open(file, "w:xz") as archive:
        for name in (*operator, *names):
            archive.add(directory / name, name, filter=without_diagnostics)


def responses(session, schedule=None):
    """Plays all steps, none before its second in `schedule`. Returns part, step, response and end second of each."""
    results = []
    with session as (player, steps):
        begun = time.monotonic()
        for part, step in steps:
            if schedule:
                time.sleep(max(0, begun + schedule[len(results)] - time.monotonic()))
            response = player.play(step)
            if "error" in response:
                raise Failed(f"{label(step)}: {response}")
            results.append((part, step, response, time.monotonic() - begun))
    return results


def play_twice(session, programs):
    first = responses(session(programs))
    # Both runs begin at the same cluster time. The second one lags, or a timestamp could be equal in both by chance.
    return first, responses(session(programs), [elapsed + LAG_SECONDS for *_, elapsed in first])


def expect(folder, first, second):
    """Writes down what the responses of two runs have in common."""
    expectations = Expectations()
    parts = {}
    for (part, step, one, _), (_, _, other, _) in zip(first, second, strict=True):
        if "expected" not in step:
            step["expected"] = tolerances.applied(step, expectations.expected(one, other, step.get("form", [])))
        if differences := list(Comparison().differences(step["expected"], one)):
            raise Failed(f"the release itself does not respond as expected: {label(step)}: {differences[:3]}")
        parts.setdefault(part, []).append({name: value for name, value in step.items() if name not in DIRECTIONS})
    # The reads of the restored backup are in stored.jsonl.
    for part in parts.keys() - {"restored"}:
        folder.write(part, parts[part])


def record_responses(folder, programs):
    for session in (folder.upgraded, folder.restored):
        say(f"recording the responses of the {session.__name__} cluster")
        expect(folder, *play_twice(session, programs))


def record_additions(folder, programs):
    make_added_data(folder, programs)
    folder.write("pending", topics.resumed())
    folder.write("routes", topics.added_routes())
    folder.write("commands", backups.history_commands())
    folder.write("restore", backups.steps("backups", contents.log_ins(STORED_USERS)))
    record_responses(folder, programs)
    closed.record(folder, programs)


def record_installation(folder, programs, files):
    """`files` is the folder that the installation has written."""
    kind = folder.path.name
    nodes = installations.definitions(files, installations.KINDS[kind][0])
    with deployed(programs, nodes) as deployment:
        shutil.copytree(files, deployment.directory, dirs_exist_ok=True)
        deployment.start(*(["--bootstrap"] if kind == "compose" else []))
        variables = installations.use(deployment, kind)
        deployment.cluster.stop()
        deployment.sandbox.kill()
        folder.path.mkdir()
        pack(deployment.directory, folder.path / "data.tar.xz", "gateway", *sorted(os.listdir(files)), operator=())
    folder.save("start.json", {"nodes": nodes, "clock": installations.now(), "variables": variables})
    folder.write("stored", installations.steps(kind))
    expect(folder, *play_twice(functools.partial(installations.started, folder), programs))


def record_installations(folder, programs):
    for kind in installations.KINDS:
        say(f"recording the installation by {kind}")
        with tempfile.TemporaryDirectory(prefix="gala-release-") as written:
            subprocess.run(["sh", installations.SCRIPT, programs, written, kind], check=True)
            record_installation(Folder(folder.path / kind), programs, pathlib.Path(written))


def record_everything(folder, programs):
    make_data(folder, programs)
    folder.write("routes", topics.routes())
    folder.write("commands", topics.command_lines())
    restore = backups.steps(f"backups/incremental {backups.WITH_KEY}", contents.log_ins())
    folder.write("restore", backups.key_is_needed("backups/incremental") + restore)
    record_responses(folder, programs)
    if missing := coverage.missing(folder, programs):
        raise Failed("no step has these, or none succeeds:\n  " + "\n  ".join(missing))
    say(f"tables without rows: {[name for name, rows in folder.read('tables.json').items() if not rows]}")


def main():
    # Ends nodes and removes files as Ctrl-C does.
    signal.signal(signal.SIGTERM, lambda *_: sys.exit("ended by a signal"))
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("name", help="the release's commit or tag")
    usual = HERE.parents[1] / ".build/release"
    parser.add_argument("--programs", default=usual, help="the release's build directory (default: %(default)s)")
    parser.add_argument("--additions", action="store_true", help="only the topics that no earlier record has")
    options = parser.parse_args()
    folder = Folder(HERE / options.name)
    if folder.path.exists():
        sys.exit(f"{folder.path} is there already; nothing was recorded")
    folder.path.mkdir()
    try:
        folder.save("options.json.xz", surface.commands(options.programs))
        record_installations(folder, options.programs)
        say("storing data")
        (record_additions if options.additions else record_everything)(folder, options.programs)
    except (OSError, Failed, subprocess.CalledProcessError) as failure:
        shutil.rmtree(folder.path)
        sys.exit(f"nothing was recorded: {failure}")
    size = sum(file.stat().st_size for file in folder.path.rglob("*"))
    print(f"{folder.path}: {size >> 10} KiB")


if __name__ == "__main__":
    main()
