"""Runs the first steps of the manual as they are written, on this cluster's ports."""

import json
import re

from harness import ROOT

from .application import Application, encoded


def blocks(page, language=""):
    found = re.findall(r"^```(\w*)\n(.*?)^```", (ROOT / page).read_text(), re.DOTALL | re.MULTILINE)
    return [text for kind, text in found if kind == language]


def run(cluster, scripts):
    """Runs scripts in one shell, and returns the output of each."""
    script = "printf '\\f'\n".join(scripts)
    for node in cluster:
        script = script.replace(f"127.0.0.1:700{node.id}", node.address)
    return cluster.run(f"set -euo pipefail\n{script}").stdout.split("\f")


def test_the_manual_puts_watches_and_locks(cluster):
    created, value, watched, locked = run(cluster, blocks("docs/applications/README.md"))
    assert json.loads(created)["name"] == "shop"
    assert value == "blue"
    (commit,) = json.loads(watched)["items"]
    assert [event["value"] for event in commit["events"]] == [encoded("green")]
    assert re.search(r'"outcome":"committed".*"code":"stale-token"', locked, re.DOTALL), locked


def test_the_manuals_transaction_sells_the_last_item_once(cluster):
    app, order = Application.create(cluster, "orders"), json.loads(blocks("docs/applications/http.md", "json")[0])
    app.must("PUT", "/kv/open", b"")
    app.must("POST", "/transactions", {"adds": [{"key": "stock", "delta": 1}]})
    outcome = app.must("POST", "/transactions", order)
    assert outcome["reads"][0]["value"] == encoded("1") and app.must("POST", "/transactions", order) == outcome
    another = json.loads(json.dumps(order).replace("17", "18"))
    assert app.refusal("POST", "/transactions", another, status=409) == "bound-reached"
