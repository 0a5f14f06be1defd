"""A newer tzdata on the nodes' machines replaces the built-in rules."""

import datetime
import json
import pathlib

import tzdata
from harness import Client, Cluster, Sandbox

RELEASE = pathlib.Path(tzdata.__file__).parent / "zoneinfo"


def findings(cluster):
    output = cluster.galactl("doctor", "--output", "json", code=None).stdout
    return [finding["text"] for finding in json.loads(output) if "zone" in finding["text"]]


def test_vancouver_stays_on_summer_time_after_an_update(own_host):
    folder = own_host.directory / "zoneinfo"
    cluster = Cluster(own_host).configure(sandbox=Sandbox(own_host))
    for node in cluster:
        node.environment["TZDIR"] = str(folder)
    user = Client(cluster.bootstrap()).sign_up("olga")
    year = datetime.date.today().year + 1
    body = {"name": "Board", "start": f"{year}-01-15T18:00", "timeZone": "America/Vancouver"}
    path = "/v1/meetings/" + user.must("POST", "/v1/meetings", body)["id"]
    assert [text.endswith("built in") for text in findings(cluster)] == [True] * 3

    folder.symlink_to(RELEASE)
    assert [text.endswith(f"to use {tzdata.IANA_VERSION}") for text in findings(cluster)] == [True] * 3
    cluster[1].restart()
    assert any("different time zone rules" in text for text in findings(cluster))
    cluster[2].restart()
    cluster[3].restart()
    assert findings(cluster) == [f"time-zones: tzdata {tzdata.IANA_VERSION}, from {folder}"] * 3

    window = f"from={year}-01-01T00:00:00Z&to={year}-02-01T00:00:00Z"
    (occurrence,) = user.must("GET", f"{path}/occurrences?{window}")["items"]
    assert occurrence["startsAt"].startswith(f"{year}-01-16T01:00")
    cluster.galactl("verify")
