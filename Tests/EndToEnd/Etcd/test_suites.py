"""The test suites in the packages of etcd3gw, tooz and aetcd pass the same tests against Gala as against etcd.

They skip their tests if they find no server, so the passes are counted.
"""

import subprocess
import sys
import xml.etree.ElementTree

import pytest
from harness import say, tools

from .systems import Etcd, Gala, path_with_etcdctl

# The module, and the number of its tests that pass against etcd 3.5.16.
SUITES = {"etcd3gw.tests.test_etcd3gw": 23, "tooz.tests.test_coordination": 65}
AETCD = "aetcd==1.0.0"


@pytest.fixture(scope="module")
def ports(host):
    return {"etcd": Etcd(host).port, "Gala": Gala(host, namespace="clients").ports[1]}


def outcomes(host, port, *arguments, directory=None):
    """Returns the outcome of each test, and pytest's output."""
    report = host.directory / "report.xml"
    report.unlink(missing_ok=True)
    environment = path_with_etcdctl(host) | {
        "TEST_ETCD_HTTP_URL": f"http://127.0.0.1:{port}",
        "TOOZ_TEST_URL": f"etcd3+http://127.0.0.1:{port}?api_version=v3",
        "TOOZ_TEST_HTTP_URL": f"http://127.0.0.1:{port}",
        "TOOZ_TEST_ETCD_PORT": str(port),
    }
    command = [sys.executable, "-m", "pytest", *arguments, f"--junitxml={report}"]
    output = host.run(command, code=None, directory=directory, environment=environment, timeout=900).output
    found = {}
    for case in xml.etree.ElementTree.parse(report).iter("testcase"):
        tags = [child.tag for child in case if child.tag in ("skipped", "failure", "error")]
        found[f"{case.get('classname')}.{case.get('name')}"] = tags[0] if tags else "passed"
    return found, output


@pytest.mark.parametrize("module", SUITES)
def test_the_same_tests_pass(host, ports, module):
    results = {}
    for system, port in ports.items():
        # The test that is left out connects to another port.
        results[system], output = outcomes(host, port, "--pyargs", module, "-k", "not bad_host")
        counts = {kind: list(results[system].values()).count(kind) for kind in sorted(set(results[system].values()))}
        say(f"{module} against {system}: {counts}")
        assert counts.get("passed") == SUITES[module], output[-8000:]
    assert results["Gala"] == results["etcd"]


def unpack_aetcd(folder):
    """Only the source package has the tests."""
    download = ["download", "--quiet", "--no-deps", "--no-binary=aetcd", f"--dest={folder}", AETCD]
    subprocess.run([sys.executable, "-m", "pip", *download], check=True)
    subprocess.run(["tar", "--strip-components=1", "-xf", *folder.glob("*.tar.gz")], cwd=folder, check=True)


def test_aetcd_passes_but_for_chosen_lease_ids(host, ports):
    source = tools.cached("aetcd", [AETCD], unpack_aetcd)
    files = [f"tests/integration/test_{name}.py" for name in ("kv", "lease", "lock", "watch")]
    # The test that is left out stops the server's processes.
    arguments = [*files, "-k", "not with_serializable", "-o", "addopts=", "-p", "no:cacheprovider"]
    for system, expected in (("etcd", []), ("Gala", ["test_lease_create_with_already_existing_id"])):
        results, output = outcomes(host, ports[system], *arguments, directory=source)
        failed = [name.rpartition(".")[2] for name, outcome in results.items() if outcome != "passed"]
        say(f"aetcd against {system}: {len(results) - len(failed)} of {len(results)} pass")
        assert (len(results), failed) == (53, expected), output[-8000:]
