"""Removes or damages each kind of file in the directory of a single node, and starts that node three times.

It must serve every acknowledged write, or else refuse. A start that fails must change no table, manifest or log
segment, and putting the file back must restore everything.
"""

import hashlib
import os
import shutil

import pytest
from harness import Cluster, say, wait_for
from Nodes.test_tables import table_sizes

REFUSALS = {2, 70}
# Each pattern names one file or directory. Of several, the test takes the largest, and of those the newest.
KINDS = [
    "engine", "engine/CURRENT", "engine/MANIFEST-*", "engine/*.sst", "engine/OPTIONS-*", "engine/IDENTITY",
    "engine/*.log", "log", "log/catalog", "log/*.segment", "log/*.ledger", "log/members",
]
PROTECTED = ["engine/*.sst", "engine/MANIFEST-*", "engine/CURRENT", "log/*.segment"]


def remove(path):
    if path.is_dir():
        shutil.rmtree(path)
    else:
        path.unlink()


def empty(file):
    os.truncate(file, 0)


def halve(file):
    os.truncate(file, len(file.read_bytes().rstrip(b"\0")) // 2)


def cut_end(file):
    os.truncate(file, max(0, len(file.read_bytes().rstrip(b"\0")) - 10))


def flip_bit(file):
    content = bytearray(file.read_bytes() or b"\0")
    content[len(content.rstrip(b"\0")) // 2] ^= 1
    file.write_bytes(content)


CASES = [(kind, remove) for kind in KINDS]
CASES += [(kind, damage) for kind in KINDS if "/" in kind for damage in (empty, halve, cut_end, flip_bit)]


def put_values(cluster, values, count):
    for _ in range(count):
        key, value = f"key-{len(values):05}", os.urandom(200_000)
        headers = {"Content-Type": "application/octet-stream"}
        cluster.operator.ask("PUT", f"/v1/kv/{key}", value, headers=headers).expect()
        values[key] = value


@pytest.fixture(scope="module")
def killed(host):
    """A node, a copy of its directory, and its values. Some are only in tables, and others only in the log."""
    cluster = Cluster(host, "single", size=1).configure().bootstrap()
    node, values = cluster[1], {}
    for _ in range(3):
        put_values(cluster, values, 300)
        node.restart()
    # A table that a split or a compaction is still writing would not be needed.
    wait_for(lambda: table_sizes(node) == table_sizes(node), "steady tables")
    put_values(cluster, values, 20)
    node.kill()
    original = node.directory / "original"
    node.data.rename(original)
    return node, original, values


def digests(node):
    files = [file for pattern in PROTECTED for file in node.data.glob(pattern)]
    return {file.name: hashlib.sha1(file.read_bytes()).digest() for file in files}


def is_ready(node):
    try:
        return node.send("GET", "/readyz", timeout=5).status == 200
    except OSError:
        return False


def serves(node, values):
    """Starts the node. Returns whether it serves all values, and false if it refuses."""
    before = digests(node)
    node.launch()
    node.retire()
    try:
        wait_for(lambda: node.process.poll() is not None or is_ready(node), "a start or a refusal", 30, interval=0.05)
        if node.process.poll() is not None:
            assert node.process.returncode in REFUSALS
            assert digests(node) == before, "a start that failed has changed files"
            return False
        headers = {"Authorization": f"Bearer {node.cluster.operator.token}"}
        for key, value in values.items():
            assert node.send("GET", f"/v1/kv/{key}", headers=headers).expect().content == value, key
        return True
    except OSError:
        # A damaged block is found only when it is read.
        assert node.process.wait(30) == 70
        return False
    finally:
        node.kill()


@pytest.mark.parametrize(("kind", "damage"), CASES, ids=[f"{kind} {damage.__name__}" for kind, damage in CASES])
def test_a_single_node_serves_every_write_or_refuses(killed, kind, damage):
    node, original, values = killed
    shutil.rmtree(node.data, ignore_errors=True)
    shutil.copytree(original, node.data)
    source = max(original.glob(kind), key=lambda file: (file.stat().st_size, file.name))
    target = node.data / source.relative_to(original)
    damage(target)

    outcomes = [serves(node, values) for _ in range(3)]
    say("serves" if all(outcomes) else "refuses: " + node.log.read_text().splitlines()[-1][:200])
    if all(outcomes):
        return
    if source.is_dir():
        shutil.copytree(source, target, dirs_exist_ok=True)
    else:
        shutil.copy(source, target)
    assert serves(node, values)
