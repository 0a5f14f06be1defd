"""Takes the disks of three nodes through the levels of free space, beside an application. Needs root, for tmpfs."""

import contextlib
import os
import re
import shutil
import time
from concurrent.futures import ThreadPoolExecutor

import pytest
from Backup.following import ContinuousBackup, finding
from harness import Client, wait_for
from Namespaces.application import Application
from Nodes.procedures import await_health, configure_three, join, mount_tmpfs

MEBIBYTE = 1 << 20
AMPLE_MEBIBYTES = 4096
LEVELS = ("ample", "low", "tight", "reserve", "collecting", "spent", "full")


@pytest.fixture
def cluster(own_host):
    cluster = configure_three(own_host)
    if not all(mount_tmpfs(node, AMPLE_MEBIBYTES) for node in cluster):
        pytest.skip("mounting a tmpfs needs root")
    return cluster.bootstrap()


def leave_free(node, size):
    """Resizes the disk, because filling it would take memory."""
    node.host.run(["mount", "-o", f"remount,size={shutil.disk_usage(node.data).used + size}", node.data])


def table_bytes(node):
    total = 0
    for table in (node.data / "engine").glob("*.sst"):
        with contextlib.suppress(FileNotFoundError):
            total += table.stat().st_size
    return total


def flush_and_trim(cluster):
    """A node flushes when it reaches its reserve, and then trims its log. Both would change the free space later."""

    def shrink():
        for node in cluster:
            leave_free(node, table_bytes(node) + 250 * MEBIBYTE)
        time.sleep(3)
        # The log's last segment stays.
        return all(shutil.disk_usage(node.data).used - table_bytes(node) < 80 * MEBIBYTE for node in cluster)

    wait_for(shrink, "short logs")
    shrink()


def metric(node, name):
    found = re.search(rf"^{name} (\S+)", node.metrics(), re.MULTILINE)
    return found and float(found[1])


def reach(level, mebibytes, *nodes):
    for node in nodes:
        leave_free(node, mebibytes * MEBIBYTE)
    wait_for(lambda: all(metric(node, "gala_disk_level") == LEVELS.index(level) for node in nodes), level)
    # For the reports to reach the other nodes.
    time.sleep(2)


def applied(node):
    """Returns the sum of the node's applied indexes, without the meta partition."""
    partitions = node.cluster.operator.must("GET", "/v1/cluster", nodes=[node.id])["partitions"]
    return sum(int(each["appliedIndex"]) for each in partitions if each.get("keys"))


def use_every_node(app):
    for node in app.cluster.nodes:
        app.must("PUT", "/kv/color", b"blue", nodes=[node], final=[503, 504])
        app.must("POST", "/leases", {"ttlSeconds": 600}, nodes=[node], final=[503, 504])


def test_one_filling_disk_is_named_and_stops_nothing(cluster):
    app, node = Application.create(cluster, "minority"), cluster[3]
    for level, mebibytes, code in (("low", 1500, 0), ("tight", 450, 0), ("reserve", 220, 1), ("spent", 120, 1)):
        reach(level, mebibytes, node)
        use_every_node(app)
        cluster.galactl("doctor", node=1, code=code, words=f"node 3 is at the level {level}")
        assert metric(node, "gala_disk_free_bytes") / MEBIBYTE == pytest.approx(mebibytes, abs=40)
    assert all(each["leader"] != "3" for each in cluster.operator.must("GET", "/v1/cluster")["partitions"])
    before = applied(node)
    use_every_node(app)
    goal = applied(cluster[1])
    assert applied(node) == before < goal
    reach("ample", AMPLE_MEBIBYTES, node)
    wait_for(lambda: applied(node) >= goal, "the node to catch up")
    await_health(cluster)


def test_a_majority_refuses_new_data_and_accepts_essential_writes(cluster):
    app, ttl = Application.create(cluster, "majority"), 10
    app.must("PUT", "/kv/old", b"1")
    user = Client(cluster).sign_up("mallory")
    kept, dropped = app.lease(ttl), app.lease(ttl)
    token = app.lock("leader", kept)
    app.must("PUT", f"/kv/instance?lease={dropped}", b"up")

    reach("tight", 450, cluster[1], cluster[2])
    assert app.refusal("PUT", "/kv/new", b"1", status=503) == "disk-full"
    cluster.operator.must("PUT", "/v1/kv/note", b"1", final=[503])
    for lease in (kept, dropped):
        app.must("POST", f"/leases/{lease}/renewals", final=[503])

    def has_dropped_lease_ended():
        app.must("POST", f"/leases/{kept}/renewals", final=[503])
        return app.ask("GET", "/kv/instance").status == 404

    reach("reserve", 220, *cluster)
    assert cluster.operator.send("PUT", "/v1/kv/note", b"2").expect(503).json["code"] == "disk-full"
    wait_for(has_dropped_lease_ended, "a lease to expire", 2 * ttl)
    assert app.must("GET", "/locks/leader")["token"] == token
    for path in (f"/locks/leader?token={token}", f"/leases/{kept}", "/kv/old"):
        app.must("DELETE", path, final=[503])
    cluster.operator.must("POST", f"/v1/users/{user.id}/block", final=[503])


def test_backups_and_changes_of_nodes_go_on_at_the_reserve(cluster):
    cluster.operator.must("PUT", "/v1/kv/old", b"1")
    reach("reserve", 220, *cluster)
    before = finding(cluster, "backup")
    cluster.run("galactl backup create single")
    assert finding(cluster, "backup") != before

    (cluster.directory / "history").mkdir()
    backup = ContinuousBackup(cluster, "galactl backup follow history --interval 1")
    backup.await_checkpoint()
    cluster.operator.must("DELETE", "/v1/kv/old", final=[503])
    backup.await_checkpoint()
    backup.stop()
    assert "disk-full" not in backup.log.read_text()

    join(cluster, 4)


def test_an_admin_and_their_keys_are_removed_at_the_reserve(cluster):
    ada = Client(cluster).sign_up("ada")
    cluster.run("galactl user role ada admin")
    admin = Client(cluster).sign_in("ada")
    key = admin.must("POST", "/v1/api-keys", {"name": "deploy", "scopes": ["cluster"]})
    program = Client(cluster, key["secret"])
    reach("reserve", 220, *cluster)
    for command in ("role ada donor", "sign-out ada", "block ada --keep-keys", "erase ada --yes"):
        cluster.run(f"galactl user {command}", words="deploy")
    program.must("GET", "/v1/cluster")
    cluster.run(f"galactl user erase {ada.id} --yes --revoke-keys", words=f"API key {key['id']} is revoked")
    wait_for(lambda: program.send("GET", "/v1/cluster").status == 401, "the key is refused")


def test_a_deletion_whose_copies_do_not_fit_is_refused_and_batches_free_the_space(cluster):
    app, neighbour = Application.create(cluster, "large"), Application.create(cluster, "neighbour")
    neighbour.must("PUT", "/kv/color", b"blue")
    for number in range(200):
        app.must("PUT", f"/kv/big/{number}", os.urandom(MEBIBYTE))
    flush_and_trim(cluster)
    # Enough for a compaction of the 200 MiB, but not for their copies as well.
    reach("reserve", 440, *cluster)

    command = "galactl kv delete --prefix big/ --namespace large"
    cluster.run(command, code=1, words="--batches")
    app.ask("GET", "/kv/big/0", final=[503]).expect(200)
    with ThreadPoolExecutor() as pool:
        deletion = pool.submit(cluster.run, f"{command} --batches", words="deleted 200 keys", timeout=600)
        while not deletion.done():
            neighbour.ask("GET", "/kv/color", final=[503]).expect(200)
            time.sleep(0.5)
        deletion.result()
    # Once the nodes have left their reserve, the copies of the last batches stay for the usual retention of an hour.
    wait_for(lambda: all(metric(node, "gala_disk_level") == LEVELS.index("tight") for node in cluster), "tight", 300)
    wait_for(lambda: all(shutil.disk_usage(node.data).free > 440 * MEBIBYTE for node in cluster), "free space")
    cluster.operator.must("PUT", "/v1/kv/greeting", b"hello", final=[503])


def test_a_split_ends_although_its_copy_takes_the_disks_to_their_reserve(cluster):
    for number in range(30):
        cluster.operator.must("PUT", f"/v1/kv/value{number}", os.urandom(MEBIBYTE))
    # The reserve makes the nodes flush. The copy then takes 30 MiB, and so does its share of a compaction.
    reach("reserve", 240, *cluster)
    reach("tight", 360, *cluster)
    reach("tight", 300, *cluster)
    cluster.run("""galactl partition split 2 --at '01"v"' --timeout 30""", timeout=60)
    cluster.operator.ask("GET", "/v1/kv/value0").expect(200)


def test_a_node_that_cannot_start_names_its_disk(cluster):
    node = cluster[3]
    node.stop()
    leave_free(node, 0)
    node.launch()
    node.retire()
    node.expect_exit(1, "data is full: free some space")
    leave_free(node, AMPLE_MEBIBYTES * MEBIBYTE)
    node.start()
