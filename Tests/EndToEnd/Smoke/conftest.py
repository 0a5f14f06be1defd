"""The journeys run without the sample data and the audits of the pages trial."""

import pytest
from harness import catalog
from Pages.fixtures import hana, settings  # noqa: F401
from Pages.scene import Scene

from .local import local_cluster


@pytest.fixture
def scene(browser, options):
    return Scene(browser, options.screenshots)


if getattr(catalog.current()[1], "local", False):

    @pytest.fixture(scope="session")
    def cluster(host):
        return local_cluster(host)

    def pytest_collection_modifyitems(items):
        items[:] = [item for item in items if item.name == "test_gift"]
