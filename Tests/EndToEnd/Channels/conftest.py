"""A cluster that sends its text messages to the receiver."""

import pytest
from harness import Cluster, catalog, ports, reserve_port, write_json

from .receiver import Receiver

ACCOUNT, API_KEY, API_SECRET = "AC" + "1" * 32, "SK" + "2" * 32, "a-secret-for-trials"
SENDER = "+15005550006"


def pytest_configure():
    if first := catalog.current()[1].first_port:
        ports.PORTS = range(first, first + 20)


def start_cluster(host, twilio_url, size=3):
    secrets = write_json(host.directory / "twilio.json", {"apiKey": API_KEY, "apiSecret": API_SECRET})
    settings = {
        "twilio": {"url": twilio_url, "account": ACCOUNT, "from": SENDER, "secrets": secrets},
        "mail": {"from": "Gala <gala@example.test>"},
        "webhooks": {"privateAddresses": "allow"},
        "notifications": {"firstRetrySeconds": 1},
    }
    return Cluster(host, size=size).configure(settings, balancer=True).bootstrap()


@pytest.fixture(scope="session")
def receiver():
    with Receiver(reserve_port()).running() as receiver:
        yield receiver


@pytest.fixture(scope="session")
def cluster(host, receiver):
    return start_cluster(host, receiver.url)
