"""A namespace with key metadata takes values of 1.5 MiB on every path."""

import base64
import random

from harness import Cluster

from .application import Application

LARGEST = random.Random(1).randbytes(3 << 19)
ENCODED = base64.b64encode(LARGEST).decode()


def test_the_largest_value_is_watched_exported_reverted_and_restored(own_host):
    source = Cluster(own_host).configure().bootstrap()
    app = Application.create(source, "large", keyMetadata=True)
    # A batch of the restore is almost full before the largest value.
    app.must("PUT", "/kv/a", bytes(850_000))
    cursor = app.cursor()
    app.must("PUT", "/kv/b", LARGEST)
    app.ask("PUT", "/kv/b", LARGEST + b"!").expect(413)
    written = app.must("POST", "/transactions", {"writes": [{"key": "c", "value": ENCODED}]})["timestamp"]
    for node in source:
        page = app.must("GET", f"/watch?cursor={cursor}", nodes=[node.id])
        assert page["items"][0]["events"][0]["value"] == ENCODED

    export = own_host.directory / "export.jsonl"
    export.write_text(source.run("galactl kv export --namespace large").stdout)
    for command in [f"import {export}", f"revert --at {written} --yes"]:
        app.must("DELETE", "/kv?prefix=")
        source.run(f"galactl kv {command} --namespace large")
        assert app.ask("GET", "/kv/c").content == LARGEST

    folder = own_host.directory / "backup"
    source.galactl("backup", "create", folder)
    source.kill()
    target = Cluster(own_host, "restored", size=1).configure().start("--bootstrap", "--restore", probe="/livez")
    target.galactl("backup", "restore", folder)
    target[1].wait_until_ready()
    assert Application(target, "large", app.secret).ask("GET", "/kv/b").content == LARGEST
