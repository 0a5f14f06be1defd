"""The integration tests of etcd's Go client and of its recipes pass against Gala, but for the documented differences.

Each test gets a new etcd, or a new namespace. Tests that stop or configure the server are left out.
"""

import concurrent.futures
import pathlib
import re
import shutil

import pytest
from harness import say, tools

from .systems import Etcd, Gala

FILES = [
    # It has helpers of the others.
    "clientv3/integration/server_shutdown_test.go",
    *(f"clientv3/integration/{name}_test.go" for name in "kv lease leasing logger mirror namespace txn watch".split()),
    *(f"integration/v3_{name}_test.go" for name in "barrier double_barrier election lock queue stm".split()),
]
SERVER_CONTROL = r"\.Members\[.*\]\.(?!DropConnections)|Learner|QuotaBackend|MaxRequestBytes|v3rpc\.|NotifyInterval"
TESTS = 109
# They expect the revisions 1, 2, 3 and so on.
COUNT_REVISIONS = {
    "TestKVCompact", "TestKVCompactError", "TestKVDelete", "TestKVRange", "TestMirrorSync", "TestNamespaceWatch",
}  # fmt: skip


def without(pattern, source):
    """Removes the functions that match, and those that use them."""
    for function in re.finditer(r"^func (\w+)\([^\n]*?(?: }$|{$.*?^}$)", source, re.MULTILINE | re.DOTALL):
        if re.search(pattern, function[0]):
            return without(rf"{pattern}|\b{function[1]}\b", source.replace(function[0], ""))
    return source


def adapted(source):
    """Returns a file of tests that compiles beside clientv3/cluster.go."""
    source = without(SERVER_CONTROL, re.sub(r"\b(integration|embed)\.(?=[A-Z])", "", source))
    for line in re.finditer(r'^\t(?:(\w+) )?"(?:\S+/)?(\w+)"\n', source, re.MULTILINE):
        package = line[1] or {"recipes": "recipe"}.get(line[2], line[2])
        if not re.search(rf"\b{package}\.[A-Z]", source):
            source = source.replace(line[0], "")
    return source


class Suite:
    def __init__(self, host):
        folder = shutil.copytree(pathlib.Path(__file__).with_name("clientv3"), host.directory / "clientv3")
        for file in FILES:
            original = tools.go_path() / "src/go.etcd.io/etcd" / file
            (folder / original.name).write_text(adapted(original.read_text()))
        self.host, self.program = host, folder / "tests"
        tools.go("test", "-c", "-vet=off", "-o", self.program, directory=folder)
        self.names = host.run([self.program, "-test.list=^Test"]).stdout.split()
        # Each of its cases needs a new server.
        self.names.remove("TestWatchRequestProgress")
        assert len(self.names) == TESTS

    def run(self, name, **environment):
        command = [self.program, f"-test.run=^{name}$", "-test.timeout=60s"]
        return self.host.run(command, code=None, environment=environment)

    def expect_failures(self, expected, run):
        # Most of them wait for timers.
        with concurrent.futures.ThreadPoolExecutor(2) as pool:
            results = dict(zip(self.names, pool.map(run, self.names), strict=True))
        failed = {name for name, result in results.items() if result.code}
        say(f"{len(results) - len(failed)} of {len(results)} pass")
        for name in sorted(failed - expected):
            say(f"{name}: {results[name].output[:1500]}")
        assert failed == expected


@pytest.fixture(scope="module")
def suite(host):
    return Suite(host)


def test_all_pass_against_etcd(own_host, suite):
    def run(name):
        etcd = Etcd(own_host)
        result = suite.run(name, ENDPOINTS=etcd.url)
        etcd.remove()
        return result

    suite.expect_failures(set(), run)


def test_only_those_that_count_revisions_fail_against_gala(own_host, suite):
    gala = Gala(own_host)

    def run(name):
        _, secret = gala.create(name.lower())
        result = suite.run(name, ENDPOINTS=gala.endpoints, TOKEN=secret)
        gala.cluster.operator.must("DELETE", f"/v1/namespaces/{name.lower()}")
        return result

    suite.expect_failures(COUNT_REVISIONS, run)
