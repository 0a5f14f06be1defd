"""Follows "Upgrade from below level 8" of CHANGELOG.md with three nodes of level 7, after two false starts.

The new program first runs on one node only, and then on all without a confirmation. Each time, the old one returns.
"""

import time

from Backup.test_plans import answer
from harness import check, manual, say
from Nodes.load import Load
from Nodes.procedures import configure_three
from Upgrade.steps import FINALIZE, await_reason, programs_of, start_waiting

# Longer than a node needs to take a silent peer for down.
WAITING_SECONDS = 15


def go_back(nodes, old):
    for node in nodes:
        node.stop()
    for node in nodes:
        node.programs = old
        node.launch()
    for node in nodes:
        node.wait_until_ready()


def replace_one_node(cluster, load, old):
    node = cluster[3]
    node.stop()
    node.programs = cluster.host.programs
    node.launch()
    await_reason(node, "runs a release of level 7. Stop all nodes")
    check(FINALIZE in node.log.read_text(), "the new node says in /readyz and in its log what to do")
    refusal = cluster.galactl("upgrade", "finalize", "--yes", node=node.id, programs=node.programs, code=1)
    check("level" in refusal.stderr, "it refuses a confirmation", refusal.output)
    time.sleep(WAITING_SECONDS)
    load.await_more(20)
    check(all(cluster[id].process.poll() is None for id in (1, 2)), "the old nodes keep running, and take gifts")
    go_back([node], old)
    # Without node 1, every write needs node 3.
    cluster[1].stop()
    load.await_more(20)
    cluster[1].start()
    say("ok: the old program works on that node's directory again")


def decline_migration(cluster, load, old):
    with load.paused():
        cluster.stop()
        start_waiting(cluster)
        cluster.run("galactl upgrade status", words=FINALIZE)
        screen = "".join(answer(cluster, FINALIZE, "no"))
        assert "Migrate the data?" in screen and "nothing was changed" in screen, screen
        go_back(list(cluster), old)
    load.await_more(20)
    say("ok: after a declined migration, the old program works on all nodes")


def test_old_nodes_run_until_the_migration_is_confirmed(own_host, options):
    old, new = programs_of(7, own_host, options), options.programs
    cluster = configure_three(own_host, programs=old).bootstrap()
    load = Load(cluster)
    load.await_more(20)
    replace_one_node(cluster, load, old)
    decline_migration(cluster, load, old)

    status, finalize = manual("Upgrade from below level 8")
    with load.step("the data is migrated", retries=None), load.paused():
        cluster.stop()
        start_waiting(cluster)
        cluster.run(status, words=FINALIZE)
        answer(cluster, finalize, "yes")
    for node in cluster:
        with load.step(f"node {node.id} refuses the old program"):
            node.stop()
            node.programs = old
            node.expect_refusal("feature level")
            node.programs = new
            node.start()
    load.finish()
