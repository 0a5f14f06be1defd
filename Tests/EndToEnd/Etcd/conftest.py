import pytest

from .systems import Gala


@pytest.fixture(scope="session")
def gala(host):
    """Three gateways without TLS, whose clients log in."""
    return Gala(host)
