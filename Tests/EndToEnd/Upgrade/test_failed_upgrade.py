"""Follows "Recover from a failed upgrade" of docs/operating/upgrade.md, under donations and ticket sales.

Three nodes of an older release are upgraded one by one, and rolled back. During the second attempt, a node dies for
good. The upgrade is finalized without it, and a new node takes its place.
"""

from harness import manual, wait_for
from Nodes.load import Load
from Nodes.procedures import configure_three, follow, join


def test_an_upgrade_is_finalized_without_a_dead_node(own_host, options):
    old, new = [options.old, *options.via][-1], options.programs
    cluster = configure_three(own_host, programs=old).bootstrap()
    load = Load(cluster)
    status, finalize = manual("Recover from a failed upgrade")
    with load.step("all nodes are upgraded"):
        for node in (1, 2, 3):
            cluster[node].restart(new)
        cluster.run(status, words="is available")
    with load.step("all nodes are rolled back"):
        for node in (3, 2, 1):
            cluster[node].restart(old)
    with load.step("the upgrade is finalized without a dead node, which a new one replaces"):
        for node in (1, 2):
            cluster[node].restart(new)
        cluster.run(finalize, code=1, words="refused")
        cluster[3].kill()
        wait_for(lambda: cluster.run("galactl status").stdout.count(" down ") == 1, "node 3 to be down")
        cluster.run("galactl upgrade finalize", code=1, words="node 3 is down")
        follow(cluster, [finalize])
        join(cluster, 4)
    for programs in (old, new):
        with load.step(f"the lost node returns with the {'old' if programs == old else 'new'} program, and is refused"):
            cluster[3].programs = programs
            cluster[3].expect_refusal("feature level" if programs == old else "is gone")
    load.finish()
