"""The fixtures that the journeys need, here and in the smoke tier."""

import pytest
from harness import write_json

from .dispatch import SOCIAL_KEY
from .sample import Person


@pytest.fixture(scope="session")
def settings(host):
    return {
        "store": {"partitions": 8},
        "security": {"tokenSeconds": 86_400},
        # Journeys set up their data by card, and go on as soon as they have the response.
        "gateway": {"answerSeconds": 20},
        "dispatch": {"socialSecrets": write_json(host.directory / "social.json", {"secrets": ["whsec_" + SOCIAL_KEY]})},
        # The journeys' organizers are new, and their sums have no fees.
        "events": {"listing": "all"},
        "payments": {"feesBorneBy": "platform"},
        # The sandbox receives them.
        "webhooks": {"privateAddresses": "allow"},
        "log": {"level": "notice"},
    }


@pytest.fixture(scope="session")
def hana(cluster):
    """An admin."""
    hana = Person(cluster, "hana", "Hana")
    version = cluster.operator.ask("GET", f"/v1/users/{hana.id}").headers["ETag"]
    cluster.operator.must("PUT", f"/v1/users/{hana.id}/roles", {"roles": ["donor", "admin"]}, version=version)
    hana.renew_session()
    return hana
