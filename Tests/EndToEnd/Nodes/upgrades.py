#!/usr/bin/env python3
"""Follows "Recover from a failed upgrade" of docs/OPERATIONS.md, under donations and ticket sales.

Three nodes of an older release are upgraded one by one, and rolled back. During the second attempt, a node dies for
good. The upgrade is finalized without it, and a new node takes its place.
"""

import pathlib

from harness import Load, main, manual, wait_for


def switch(cluster, node, programs):
    cluster.stop(node)
    cluster.releases[node] = programs
    cluster.start(node)


def trial(cluster, options, _):
    old = options.old.resolve()
    cluster.configure_three(old)
    cluster.releases = dict.fromkeys((1, 2, 3), old)
    cluster.start(1, 2, 3, options=["--bootstrap"])
    load = Load(cluster)
    status, finalize = manual("Recover from a failed upgrade")
    with load.step("all nodes are upgraded"):
        for node in (1, 2, 3):
            switch(cluster, node, cluster.programs)
        cluster.must(status, words="is available")
    with load.step("all nodes are rolled back"):
        for node in (3, 2, 1):
            switch(cluster, node, old)
    with load.step("the upgrade is finalized without a dead node, which a new one replaces"):
        for node in (1, 2):
            switch(cluster, node, cluster.programs)
        cluster.must(finalize, code=1, words="refused")
        cluster.stop(3, kill=True)
        wait_for("node 3 to be down", lambda: cluster.must("galactl status").count(" down ") == 1)
        cluster.must("galactl upgrade finalize", code=1, words="node 3 is down")
        cluster.follow([finalize])
        cluster.join(4)
    for programs in (old, cluster.programs):
        with load.step(f"the lost node returns with the {'old' if programs == old else 'new'} program, and is refused"):
            cluster.releases[3] = programs
            cluster.launch(3)
            cluster.expect_exit(3, 2, "feature level" if programs == old else "is gone")
    load.finish()


def add_options(parser):
    parser.add_argument("--old", type=pathlib.Path, required=True, help="has gala and galactl of the older release")


if __name__ == "__main__":
    main(__doc__, trial, add_options)
