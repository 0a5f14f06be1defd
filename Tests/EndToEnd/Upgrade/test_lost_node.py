"""Follows "Recover from a failed upgrade" of docs/operating/upgrade.md, under donations and ticket sales.

One of three nodes of level 2 dies for good. The others migrate their data without it, and a new node takes its place.
"""

from harness import manual
from Nodes.load import Load
from Nodes.procedures import await_calm, configure_three, data_partitions, follow, join
from Upgrade.steps import FINALIZE, programs_of, start_waiting


def test_data_is_migrated_without_a_lost_node(own_host, options):
    old, new = programs_of(2, own_host, options), options.programs
    cluster = configure_three(own_host, programs=old).bootstrap()
    load = Load(cluster)
    load.await_more(options.count)
    cluster[3].kill()
    load.await_more(20)
    status, finalize = manual("Recover from a failed upgrade")
    with load.step("two nodes migrate the data, and a new one joins them", retries=None):
        with load.paused():
            cluster.stop()
            start_waiting(cluster, [cluster[1], cluster[2]])
            cluster.run(status, words="node 3 is down")
            cluster.run(FINALIZE + " --yes", code=1, words="node 3 is down")
            follow(cluster, [finalize + " --yes"])
            for id in (1, 2):
                cluster[id].wait_until_ready()
        load.await_more(20)
        join(cluster, 4)
        await_calm(cluster)
    assert all(sorted(each["replicas"]) == ["1", "2", "4"] for each in data_partitions(cluster))
    for programs in (old, new):
        with load.step(f"the lost node returns with the {'old' if programs == old else 'new'} program, and is refused"):
            cluster[3].programs = programs
            cluster[3].expect_refusal("feature level" if programs == old else "is gone")
    load.finish()
