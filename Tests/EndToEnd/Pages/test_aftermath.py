"""The cluster after all journeys."""

import os
import pathlib
import time


def processor_seconds(node):
    fields = pathlib.Path(f"/proc/{node.process.pid}/stat").read_text().rpartition(")")[2].split()
    return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")


def test_no_feed_keeps_a_node_busy_after_its_window_has_closed(cluster):
    # A node notices a closed connection at the latest with its next heartbeat.
    time.sleep(12)
    before = {node.id: processor_seconds(node) for node in cluster}
    time.sleep(4)
    assert [node.id for node in cluster if processor_seconds(node) - before[node.id] > 1] == []


def test_verify_finds_no_violation(cluster):
    cluster.galactl("verify")
