"""The fixtures of all trials. A trial is one pytest session, so its tests share one cluster.

A trial that needs other nodes overrides `settings`, or `cluster` itself.
"""

import contextlib
import shutil
import signal
import tempfile

import pytest
from harness import Client, Cluster, Host, Sandbox, catalog
from harness.host import tail

TRIAL, OPTIONS = catalog.current()
HOSTS = pytest.StashKey[list[Host]]()

pytest_plugins = ["harness.browser"] if "chromium" in TRIAL.debian else []


def pytest_configure(config):
    config.stash[HOSTS] = []
    # SIGTERM tears down as Ctrl-C does. A background job would also pass on its disregard of SIGINT to its children.
    for number in (signal.SIGINT, signal.SIGTERM):
        signal.signal(number, signal.default_int_handler)


@pytest.hookimpl(wrapper=True)
def pytest_runtest_makereport(item):
    report = yield
    if report.failed:
        report.sections += [(str(log), tail(log)) for host in item.config.stash[HOSTS] for log in sorted(host.logs)]
    return report


@contextlib.contextmanager
def temporary_host(request):
    """Fails if a node has exited by itself. The directory is kept after a failure."""
    if OPTIONS.keep:
        OPTIONS.keep.mkdir(parents=True, exist_ok=True)
    failures = request.session.testsfailed
    with Host(OPTIONS.programs, tempfile.mkdtemp(prefix=f"gala-{TRIAL.name}-", dir=OPTIONS.keep)) as host:
        request.config.stash[HOSTS].append(host)
        yield host
        request.config.stash[HOSTS].remove(host)
        for cluster in host.clusters:
            for node in cluster:
                node.expect_no_crash()
    if OPTIONS.keep or request.session.testsfailed > failures:
        print(f"\ndata and logs are in {host.directory}")
    else:
        shutil.rmtree(host.directory)


@pytest.fixture(scope="session")
def options():
    """The common options, and those that the trial declares."""
    return OPTIONS


@pytest.fixture(scope="session")
def host(request):
    with temporary_host(request) as host:
        yield host


@pytest.fixture
def own_host(request):
    """A host whose processes end with the test."""
    with temporary_host(request) as host:
        yield host


@pytest.fixture(scope="session")
def settings():
    """Additions to each node.json of `cluster`."""
    return {}


@pytest.fixture(scope="session")
def cluster(host, settings):
    """Three ready nodes behind a load balancer, with the sandbox for payments and mail."""
    return Cluster(host).configure(settings, sandbox=Sandbox(host), balancer=True).bootstrap()


@pytest.fixture(scope="session")
def sandbox(cluster):
    return cluster.sandbox


@pytest.fixture(scope="session")
def client(cluster):
    """A guest. `client.sign_up(name)` returns a user, and `cluster.operator` is the operator."""
    return Client(cluster)
