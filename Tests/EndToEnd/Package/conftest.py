"""The package under test, and the cache of base systems."""

import os

import pytest
from harness import ROOT


@pytest.fixture(scope="session")
def package(options):
    path = options.package or ROOT / ".build/package/gala.deb"
    assert path.is_file(), f"{path} does not exist; run `make package`"
    assert os.geteuid() == 0, "this trial needs root"
    return path


@pytest.fixture(scope="session")
def cache(options):
    return options.directory or ROOT / ".build/package-trial"
