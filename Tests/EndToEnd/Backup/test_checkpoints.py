"""Three nodes take donations and sell tickets without a pause.

A continuous backup goes through a split, a merge, a killed leader and its own kill. Random checkpoints must then
equal the source.
"""

import json
import random

from Backup import history
from Backup.following import ContinuousBackup
from harness import Cluster, check, wait_for
from Nodes.load import Load


def follow_through_changes(cluster, load, destination, count):
    backup = ContinuousBackup(cluster, f"galactl backup follow {destination} --interval 1")
    backup.await_line("is complete")
    for command in ("galactl partition split 3", "galactl partition merge 3"):
        cluster.run(command)
        backup.await_checkpoint()
    leader = cluster.leader_of(load.cause)
    leader.kill()
    backup.await_checkpoint()
    backup.process.kill()
    leader.start()
    backup.start()
    backup.await_checkpoint()
    wait_for(lambda: len(list(destination.glob("*/log/*.log"))) >= count, f"{count} checkpoints", seconds=120 + count)
    backup.process.terminate()
    check(backup.process.wait(30) == 0, "the continuous backup has gone through a split, a merge and two kills")


def compare_checkpoints(cluster, destination, count):
    (folder,) = destination.iterdir()
    *earlier, latest = sorted(history.checkpoints(folder))
    for timestamp in [*random.sample(earlier, count - 1), latest]:
        stored, source = history.keys_at(folder, timestamp), history.source_keys_at(cluster, timestamp)
        different = [key.hex() for key in stored.keys() | source.keys() if stored.get(key) != source.get(key)]
        check(not different, f"checkpoint {timestamp} has the source's {len(source)} keys", different[:5])
        summary = json.loads(cluster.run(f"galactl backup verify {destination} --at {timestamp} --output json").stdout)
        assert (summary["timestamp"], summary["keys"]) == (str(timestamp), len(source)), summary


def test_checkpoints_equal_their_source(host, options):
    cluster = Cluster(host).configure().bootstrap()
    load = Load(cluster)
    destination = host.directory / "nas"
    destination.mkdir()
    follow_through_changes(cluster, load, destination, options.checkpoints)
    load.finish()
    compare_checkpoints(cluster, destination, options.checkpoints)
