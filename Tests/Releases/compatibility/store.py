"""Steps about the operators' keys."""

BYTES = "AAH/"


def steps(story):
    single_keys(story)
    lists(story)
    key_named_transactions(story)
    transactions(story)
    refused_transactions(story)


def put(story, name, key, value, **more):
    headers = {"Content-Type": "application/octet-stream", **more.pop("headers", {})}
    story.ask(name, f"PUT /v1/kv/{key}", value, "root", headers, **more)


def single_keys(story):
    place = "/v1/kv/${run}%2Fa"
    put(story, "a new key", "${run}%2Fa", "one", headers={"If-None-Match": "*"}, keep={"version": "ETag"})
    put(story, "it is not new any more", "${run}%2Fa", "two", headers={"If-None-Match": "*"})
    put(story, "a version that it has", "${run}%2Fa", "two", headers={"If-Match": "${version}"})
    put(story, "a version that has passed", "${run}%2Fa", "three", headers={"If-Match": "${version}"})
    put(story, "whatever is there", "${run}%2Fa", "Grüße")
    story.ask("its value", "GET " + place, who="root", keep={"version": "ETag"})
    story.ask("nothing has changed", "GET " + place, who="root", headers={"If-None-Match": "${version}"})
    story.ask("as this node has it", "GET " + place + "?consistency=stale", who="root", until={"body": "Grüße"})
    story.ask("a consistency that there is not", "GET " + place + "?consistency=some", who="root")
    story.ask("a condition that has no meaning", "DELETE " + place, who="root", headers={"If-None-Match": "*"})
    story.ask("it is removed", "DELETE " + place, who="root", headers={"If-Match": "${version}"})
    story.ask("nothing is there", "GET " + place, who="root")
    put(story, "a slash is a key", "/", "slash")
    story.ask("its value", "GET /v1/kv//", who="root")
    story.ask("it is removed", "DELETE /v1/kv//", who="root")
    story.ask("no key", "PUT /v1/kv", "value", "root")
    story.ask("no key", "DELETE /v1/kv", who="root")
    story.ask("a key that cannot be read", "GET /v1/kv/%zz", who="root")


def lists(story):
    for key in ("b", "c", "%FFd"):
        put(story, f"the key {key}", "${run}%2F" + key, f"value of {key}")
    story.ask("all keys of a kind", "GET /v1/kv?prefix=${run}/", who="root")
    story.ask("the first", "GET /v1/kv?prefix=${run}/&limit=1", who="root", keep={"cursor": "/nextCursor"})
    story.ask("the second", "GET /v1/kv?prefix=${run}/&limit=1&cursor=${cursor}", who="root")
    story.ask("a cursor of other keys", "GET /v1/kv?prefix=other&cursor=${cursor}", who="root")
    story.ask("a page that is too large", "GET /v1/kv?limit=1000000", who="root")


def key_named_transactions(story):
    """The address of transactions is that of a key, too."""
    put(story, "the key transactions", "transactions", "a value")
    story.ask("its value", "GET /v1/kv/transactions", who="root")
    story.ask("it is removed", "DELETE /v1/kv/transactions", who="root")


def commit(story, name, body, **more):
    story.ask(name, "POST /v1/kv/transactions", body, "root", **more)


def transactions(story):
    write = {
        "id": "write-${run}", "reads": ["${run}/b", "${run}/e"], "checks": [{"key": "${run}/e", "exists": False}],
        "writes": [{"key": "${run}/e", "value": BYTES, "insert": True}, {"key": "${run}/c", "delete": True}],
        "adds": [{"key": "${run}/n", "delta": 7, "floor": 0, "ceiling": "10"}], "deadlineMs": 20000,
    }
    commit(story, "several keys at once", write)
    commit(story, "the same once more", write)
    commit(story, "the id with another body", {**write, "reads": []})
    story.ask("its outcome", "GET /v1/kv-transactions/write-${run}", who="root")
    story.ask("an unknown id", "GET /v1/kv-transactions/never-${run}", who="root")
    # Without an id there is none in the answer; a later release may make one.
    commit(story, "no id", {"reads": ["${run}/n"]}, form=["/body/id"], keep={"version": "/reads/0/version"})
    commit(story, "a version that it has", {
        "id": "version-${run}", "checks": [{"key": "${run}/n", "version": "${version}"}],
        "adds": [{"key": "${run}/n", "delta": "-2"}],
    })
    story.ask("a counter's value", "GET /v1/kv/${run}%2Fn", who="root")


def refused_transactions(story):
    late = {"id": "check-${run}", "checks": [{"key": "${run}/b", "exists": False}], "reads": ["${run}/b"]}
    commit(story, "a check that does not hold", late)
    commit(story, "the refusal is repeated", late)
    story.ask("its outcome", "GET /v1/kv-transactions/check-${run}", who="root")
    few = {"key": "${run}/n", "delta": -100, "floor": 0}
    commit(story, "a counter at its bound", {"id": "bound-${run}", "adds": [few]})
    commit(story, "an addition to bytes", {"id": "type-${run}", "adds": [{"key": "${run}/b", "delta": 1}]})
    put(story, "bytes in a counter's place", "${run}%2Fn", "text")
    commit(story, "nothing to do", {"id": "empty-${run}"})
    commit(story, "a key that is changed twice", {"adds": [few, few]})
    commit(story, "no base64", {"writes": [{"key": "${run}/b", "value": "?"}]})
    commit(story, "an id that cannot be one", {"id": "a b", "reads": ["${run}/b"]})
