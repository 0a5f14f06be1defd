"""Without Prometheus, an admin gets one mail for each problem, even if the cluster cannot write. Needs root, for tmpfs.

No request breaks the rules of `verify`, so the cluster begins with the restore of one malformed row.
"""

import shutil
import struct
import time

import pytest
from harness import Client, Cluster, Sandbox, check, is_listening, reserve_port, wait_for
from Integrations.test_doctor import sign_again
from Nodes.procedures import mount_tmpfs

GRACE_SECONDS = 5
PROMO_CODE_KEY = bytes.fromhex("1000006d") + bytes(9)


def restore_malformed_row(cluster):
    operator = cluster.operator
    timestamp = int((time.time() - 60) * 1_000) << 18
    operator.must("PUT", "/v1/restore", {"cluster": "lost", "timestamp": str(timestamp), "keys": 1, "level": 5})
    row = struct.pack(">H", len(PROMO_CODE_KEY)) + PROMO_CODE_KEY + struct.pack(">BQIB", 1, timestamp, 1, 0xFF)
    headers = {"Authorization": f"Bearer {operator.token}", "Content-Type": "application/octet-stream"}
    cluster[1].send("PUT", f"/v1/restore/rows?backup={timestamp}&offset=0", row, headers).expect()

    def is_complete():
        return operator.must("PUT", "/v1/restore/completion")["phase"] == "complete"

    wait_for(is_complete, "the restore is complete", seconds=120, interval=2)
    for node in cluster:
        node.wait_until_ready()
    cluster.run("galactl config set effects run")


def resize(node, mebibytes):
    node.host.run(["mount", "-o", f"remount,size={mebibytes}m", node.data])


def test_each_problem_is_mailed_once(host):
    sandbox = Sandbox(host).start()
    settings = {"store": {"partitions": 2}, "incidents": {"graceSeconds": GRACE_SECONDS}}
    cluster = Cluster(host).configure(settings, sandbox=sandbox, certificates=True)
    if not all(mount_tmpfs(node, 4_096) for node in cluster):
        pytest.skip("mounting a tmpfs is not permitted")
    restore_malformed_row(cluster.start("--bootstrap", "--restore", probe="/livez"))
    path = f"/v1/users/{Client(cluster).sign_up('ada').id}"
    ada = cluster.operator.ask("GET", path)
    cluster.operator.must("PUT", f"{path}/roles", {"roles": ["admin"]}, version=ada.headers["ETag"])
    expected = []

    def titles():
        mails = [mail for mail in sandbox.mails(ada.json["email"]) if mail["Gala-Notice"] == "incident"]
        return sorted(mail["Subject"].partition("Action needed: ")[2] for mail in mails)

    def expect(*more):
        expected.extend(more)
        wait_for(lambda: len(titles()) >= len(expected), "the mails arrive", seconds=60, interval=1)
        time.sleep(GRACE_SECONDS)
        check(titles() == sorted(expected), f"one mail each: {'; '.join(more)}", str(titles()))

    cluster.run("galactl verify", code=1)
    sign_again(cluster, 2, days=5)
    resize(cluster[1], 1_500)
    disk, lost = "A disk is running out of space", "A node cannot be reached"
    expect("The data did not pass verification", "A certificate must be replaced", disk)
    cluster[3].kill()
    expect(lost)

    resize(cluster[1], 280)
    expect(disk)
    check(cluster.operator.send("PUT", "/v1/kv/a", 1).json["code"] == "disk-full", "that mail has left a full cluster")
    cluster[2].kill()
    expect(lost, "The cluster is unavailable")


def test_a_node_with_old_accounts_is_an_incident_until_it_has_the_file(host):
    sandbox = Sandbox(host, "accounts-sandbox").start()
    settings = {"store": {"partitions": 2}, "incidents": {"graceSeconds": GRACE_SECONDS}}
    cluster = Cluster(host, "accounts").configure(settings, sandbox=sandbox)
    current, copy = cluster.security / "accounts.json", cluster.directory / "accounts-of-3.json"
    shutil.copy(current, copy)
    cluster[3].configure({"security": {"accounts": copy}})
    cluster.bootstrap()
    path = f"/v1/users/{Client(cluster).sign_up('ada').id}"
    ada = cluster.operator.ask("GET", path)
    cluster.operator.must("PUT", f"{path}/roles", {"roles": ["admin"]}, version=ada.headers["ETag"])

    def doctor():
        return cluster.galactl("doctor", node=3, code=None).output

    def mails():
        return [mail for mail in sandbox.mails(ada.json["email"]) if "differ in who can log in" in mail["Subject"]]

    wait_for(lambda: "nodes 1, 2, 3 have the same accounts" in doctor(), "the nodes agree")
    cluster.run_program("gala", "end-tokens", "--accounts", current)
    wait_for(lambda: "accounts differ between nodes 1, 2 and node 3" in doctor(), "doctor names the node")
    wait_for(mails, "the incident is mailed", seconds=60, interval=1)

    shutil.copy(current, copy)
    # Until it has read the file, the node issues tokens that the file ends.
    wait_for(lambda: cluster.operator.send("GET", "/v1/cluster", node=3).status == 401, "the old token ends")
    cluster.sign_in_operator()
    wait_for(lambda: "have the same accounts" in (text := doctor()) and " differ " not in text, "the incident ends")
    check(len(mails()) == 1, "one mail for all nodes")


def test_an_unencrypted_etcd_gateway_stays_closed_and_is_an_incident(host):
    sandbox, port = Sandbox(host, "etcd-sandbox").start(), reserve_port()
    etcd = {"listen": f"0.0.0.0:{port}", "urls": {"1": f"http://127.0.0.1:{port}"}}
    settings = {"etcd": etcd, "store": {"partitions": 2}, "incidents": {"graceSeconds": GRACE_SECONDS}}
    cluster = Cluster(host, "etcd", 1).configure(settings, sandbox=sandbox).bootstrap()
    path = f"/v1/users/{Client(cluster).sign_up('ada').id}"
    ada = cluster.operator.ask("GET", path)
    cluster.operator.must("PUT", f"{path}/roles", {"roles": ["admin"]}, version=ada.headers["ETag"])

    def mails():
        return [mail for mail in sandbox.mails(ada.json["email"]) if "etcd gateway is closed" in mail["Subject"]]

    cluster.galactl("doctor", code=1, words="set http.certificate and http.key")
    wait_for(mails, "the incident is mailed", seconds=60, interval=1)
    check(not is_listening(port), "the gateway is closed")

    cluster[1].configure({"etcd": {"listen": f"127.0.0.1:{port}"}})
    cluster[1].restart()
    wait_for(lambda: is_listening(port), "the gateway opens on the loopback interface")
