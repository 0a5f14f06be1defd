"""The steps of docs/operating/upgrade.md that several tests take."""

import contextlib
import re

import pytest
from harness import wait_for

# Data below this level is migrated.
OLDEST_LEVEL = 8
FINALIZE = "galactl upgrade finalize"


def feature_level(host, programs):
    if found := re.search(r"feature level (\d+)", host.run([programs / "gala", "--version"], code=None).stdout):
        return int(found[1])
    # The first two releases do not say it, and only the second has the command `upgrade`.
    return 2 if "\n  upgrade " in host.run([programs / "galactl", "--help"]).stdout else 1


def programs_of(level, host, options):
    """Skips the test unless --earlier has programs of that level."""
    found = [each for each in options.earlier if feature_level(host, each) == level]
    return found[0] if found else pytest.skip(f"--earlier has no programs of level {level}")


def await_backfills(cluster):
    """The old releases serve before theirs are complete, and number receipts only afterwards."""

    def states():
        return {each["state"] for each in cluster.operator.must("GET", "/v1/cluster/backfills")["items"]}

    wait_for(lambda: states() == {"readable"}, "the backfills")


def await_reason(node, words):
    """Waits until /readyz gives this reason for its 503."""

    def says():
        with contextlib.suppress(OSError):
            response = node.send("GET", "/readyz", timeout=5)
            return response.status == 503 and words in response.text

    wait_for(says, f"/readyz of node {node.id} says {words!r}")


def start_waiting(cluster, nodes=None):
    """Starts the new program on stopped nodes. Returns once they wait for the confirmation, and know each other."""
    nodes = nodes or list(cluster)
    cluster.programs = cluster.host.programs
    for node in nodes:
        node.programs = cluster.programs
        node.launch()
    for node in nodes:
        await_reason(node, FINALIZE)

    def have_met():
        views = [cluster.operator.call("GET", "/v1/cluster", node=node.id) for node in nodes]
        return all(len(view["upgrade"]["obstacles"]) == len(cluster.nodes) - len(nodes) for view in views)

    wait_for(have_met, "the nodes have heard of each other")


def confirm(cluster):
    cluster.run(FINALIZE + " --yes", timeout=3600)
    for node in cluster:
        node.wait_until_ready()


def migrate(cluster):
    """Takes a running cluster of an earlier level to the new programs."""
    cluster.stop()
    start_waiting(cluster)
    confirm(cluster)


def upgrade(cluster):
    """Takes a running cluster of any level to the new programs, and to their level."""
    if feature_level(cluster.host, cluster[1].programs) < OLDEST_LEVEL:
        return migrate(cluster)
    for node in cluster:
        node.restart(cluster.host.programs)
    wait_for(lambda: cluster.run(FINALIZE + " --yes", code=None).code == 0, "the newest level")
