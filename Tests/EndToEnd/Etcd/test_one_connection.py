"""Concurrent puts on one connection of etcd's Go client each take effect once.

Go pings after most responses. If a server takes that for a flood, and its GOAWAY denies streams that it has accepted,
Go sends their puts again. Many writers fill the connection's streams, and few cause the most pings.
"""

import json
import pathlib

import pytest
from harness import tools

PUTS = 5_000


@pytest.mark.parametrize("writers", [PUTS, 16])
def test_each_put_counts_once(host, gala, writers):
    program = host.directory / "puts"
    tools.go("build", "-o", program, ".", directory=pathlib.Path(__file__).with_name("puts"))
    _, secret = gala.create(f"writers-{writers}")
    command = [program, f"-endpoint={gala.urls[1]}", f"-puts={PUTS}", f"-writers={writers}"]
    result = json.loads(host.run(command, environment={"PASSWORD": secret}).stdout)
    assert result == {"version": PUTS, "revisions": PUTS, "reconnections": 0}
