import shutil
import socket

import pytest
from harness import ROOT


@pytest.fixture
def clone(own_host):
    """A checkout with the built programs. It has no sources, so nothing in it can start a build."""
    try:
        for port in (7001, 7002, 7003, 7201):
            socket.create_server(("127.0.0.1", port)).close()
    except OSError:
        pytest.skip("a local cluster is running: stop it with make stop")
    root = own_host.directory
    shutil.copytree(ROOT / "cluster", root / "cluster")
    (root / "Benchmarks").mkdir()
    for name in ("Makefile", "Benchmarks/targets.mk"):
        shutil.copy(ROOT / name, root / name)
    (root / ".build").mkdir()
    (root / ".build/release").symlink_to(own_host.programs)
    yield own_host
    own_host.run("cluster/local/run.sh stop")
