"""The sample data, and the choice and order of the tests."""

import os

import pytest
from harness import catalog, ports

from .audit import AuditedScene
from .fixtures import hana, settings  # noqa: F401
from .sample import Sample

# Appearance is checked before the journeys change the sample data, and pictures are taken before its lists are filled.
ORDER = {
    "test_looks.py": -2,
    "test_journeys.py": -1,
    "test_pictures.py": 1,
    "test_staff_layout.py": 2,
    "test_aftermath.py": 3,
}


def pytest_configure():
    if first := catalog.current()[1].first_port:
        ports.PORTS = range(first, first + 20)


def is_selected(item, options):
    if options.serve or item.path.name == "test_serve.py":
        return options.serve and item.path.name == "test_serve.py"
    is_named = not options.only or any(part in item.name for part in options.only)
    by_file = {
        "test_looks.py": not options.only_journeys,
        "test_pictures.py": options.pictures,
        "test_aftermath.py": True,
    }
    return by_file.get(item.path.name, is_named and not options.only_looks)


def pytest_collection_modifyitems(items):
    selected = [item for item in items if is_selected(item, catalog.current()[1])]
    items[:] = sorted(selected, key=lambda item: ORDER.get(item.path.name, 0))


@pytest.fixture(scope="session")
def host(host):
    # A debug build reads templates and styles from there for each request.
    if files := os.environ.get("GALA_PAGE_FILES"):
        host.environment["GALA_PAGE_FILES"] = os.path.abspath(files)
    return host


@pytest.fixture(scope="session")
def sample(cluster, hana):  # noqa: F811
    return Sample(cluster, hana)


@pytest.fixture
def scene(browser, cluster, sample, options):
    scene = AuditedScene(browser, options.screenshots, sample)
    yield scene
    # A journey that has failed may have left a node dead.
    for node in cluster:
        if not node.should_run:
            scene.revive(node)
    scene.expect_valid_markup()
