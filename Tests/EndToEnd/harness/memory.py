"""A memory limit for nodes, as in a container: the kernel kills a node that exceeds it. It needs root."""

import os
import pathlib
import re

from .checks import Failed, say

CONTROL_GROUPS = pathlib.Path("/sys/fs/cgroup")


def cap(node, limit_bytes):
    """Runs the node's later processes in a control group with this limit, which includes the page cache."""
    node.prefix = [*capping_prefix(f"{node.cluster.name}-{node.id}", limit_bytes, node.host.cleanup), *node.prefix]


def capping_prefix(label, limit_bytes, cleanup):
    """Creates a control group, which the exit stack `cleanup` removes. Returns the words that run a command in it."""
    name = f"gala-{os.getpid()}-{label}"
    if own := re.search(r"^\d+:memory:/(.*)", pathlib.Path("/proc/self/cgroup").read_text(), re.MULTILINE):
        group, limit, swap = CONTROL_GROUPS / "memory" / own[1] / name, "memory.limit_in_bytes", "memory.swappiness"
    else:
        group, limit, swap = CONTROL_GROUPS / name, "memory.max", "memory.swap.max"
    try:
        group.mkdir()
        cleanup.callback(group.rmdir)
        (group / limit).write_text(str(limit_bytes))
        if (group / swap).exists():
            (group / swap).write_text("0")
    except OSError as error:
        raise Failed(f"this trial needs root to limit the nodes' memory: {error}") from error
    return ["sh", "-c", 'echo $$ >"$0" && exec "$@"', group / "cgroup.procs"]


def expect_peak_below(node, limit_bytes):
    node.expect_no_crash()
    status = pathlib.Path(f"/proc/{node.process.pid}/status").read_text()
    peak = 1024 * int(re.search(r"VmHWM:\s+(\d+)", status)[1])
    say(f"node {node.id} has used at most {peak / 1e6:,.0f} MB")
    if peak >= limit_bytes:
        raise Failed(f"node {node.id} must stay below {limit_bytes / 1e6:,.0f} MB")
