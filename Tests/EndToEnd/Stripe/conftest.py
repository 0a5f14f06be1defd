"""A sandbox that each test starts with its own callbacks, and nodes that use any gateway."""

import pytest
from harness import Cluster, Sandbox


@pytest.fixture
def sandbox(own_host):
    return Sandbox(own_host)


@pytest.fixture
def start_cluster(own_host, sandbox):
    def start(gateway_url, **more):
        # The longest wait for the gateway, so that a slow machine does not turn a 201 into a 202.
        gateway = sandbox.settings["gateway"] | {"url": gateway_url, "answerSeconds": 20, **more}
        return Cluster(own_host).configure({"gateway": gateway}).bootstrap()

    return start
