"""Ports that stay free while their server is down.

The kernel gives ephemeral ports to outgoing connections, so ours come from outside that range. Concurrent test runs
exclude each other with an abstract Unix socket for each port, which the kernel releases when its process ends.
"""

import pathlib
import random
import socket

from .checks import Failed

# Above the local cluster's ports, and below those of the chaos runs and the benchmarks.
PORTS = range(10_100, 17_000)

_locks = []


def reserve_port():
    """Returns a port that belongs to this process until it ends."""
    low, high = map(int, pathlib.Path("/proc/sys/net/ipv4/ip_local_port_range").read_text().split())
    # Ephemeral ports are the last resort, on a host that has widened their range.
    for port in sorted(random.Random().sample(PORTS, len(PORTS)), key=lambda port: low <= port <= high):
        lock = socket.socket(socket.AF_UNIX)
        try:
            lock.bind(f"\0gala-test-port-{port}")
            with socket.socket() as probe:
                probe.bind(("127.0.0.1", port))
        except OSError:
            lock.close()
        else:
            _locks.append(lock)
            return port
    raise Failed(f"no port from {PORTS[0]} to {PORTS[-1]} is free")


def is_listening(port):
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", port)) == 0
