"""Steps for the etcd gateway's gRPC interface, as Kubernetes uses it.

Left open for later releases: revisions that the namespace never had, the limits, and the calls that are unimplemented.
"""
from . import grpc_client, namespaces
from .actor import Actor
from .namespaces import encoded

POD, EVENT, OLD = (encoded("/registry/" + name) for name in ("pod", "event", "old"))
ALL = {"key": encoded("/registry/"), "range_end": encoded("/registry0")}
LEASE = {"ID": "${saved.session}"}
COMPARE_MOD_REVISION = 2


def call(story, name, method, body, omit=("*/header/revision",), **more):
    headers = {"token": "${saved.kube.token}"}
    Actor(story)(name, f"POST {grpc_client.PREFIX}{method}", body, headers=headers, omit=["/headers", *omit], **more)


def update(story, name, value, seen, saved):
    """Replaces the revision `seen`, and keeps the response's revision in the variable `saved`."""
    call(story, name, "KV/Txn", {
        "compare": [{"key": POD, "target": COMPARE_MOD_REVISION, "mod_revision": seen}],
        "success": [{"request_put": {"key": POD, "value": encoded(value), "prev_kv": True}}],
        "failure": [{"request_range": {"key": POD}}],
    }, keep={saved: "/header/revision"})


def watch(story, name, revision):
    request = {"create_request": {"key": POD, "start_revision": revision, "prev_kv": True}}
    call(story, name, "Watch/Watch", request, lines=2)


def steps(story):
    app = namespaces.create(story, "kube", keyMetadata=True, maxLeaseSeconds=7200)
    update(story, "a new key", "pending", "0", "saved.created")
    update(story, "its second version", "running", "${saved.created}", "saved.compacted")
    call(story, "a put", "KV/Put", {"key": OLD, "value": encoded("x")}, omit=())
    call(story, "a deletion", "KV/DeleteRange", {"key": OLD, "prev_kv": True}, omit=())
    update(story, "its third version", "ready", "${saved.compacted}", "saved.modified")
    call(story, "a lease", "Lease/LeaseGrant", {"TTL": 7200}, keep={"saved.session": "/ID"})
    call(story, "its key", "KV/Put", {"key": EVENT, "value": encoded("pulled"), "lease": "${saved.session}"})
    call(story, "a compaction", "KV/Compact", {"revision": "${saved.compacted}"})
    inspect(story)
    # A restored cluster has another id.
    call(story, "keys with their metadata", "KV/Range", ALL, omit=["/body/header"], reread=True)
    app.reads("/v1/namespaces/${saved.kube}/kv")


def inspect(story):
    update(story, "a stale update fails", "lost", "${saved.created}", "revision")
    call(story, "a compacted revision", "KV/Range", {"key": POD, "revision": "${saved.created}"}, refused=True)
    call(story, "the oldest that remains", "KV/Range", {**ALL, "revision": "${saved.compacted}"})
    call(story, "a page counts all keys", "KV/Range", {**ALL, "limit": 1, "keys_only": True})
    call(story, "a compaction cannot go back", "KV/Compact", {"revision": "${saved.created}"}, refused=True)
    watch(story, "a watch catches up", "${saved.modified}")
    watch(story, "a compacted one is cancelled", "${saved.created}")
    call(story, "a renewal", "Lease/LeaseKeepAlive", LEASE)
    call(story, "the lease's keys", "Lease/LeaseTimeToLive", {**LEASE, "keys": True}, form=["/body/TTL"])


def resume(story):
    """Uses the stored revisions, compaction and lease."""
    inspect(story)
    update(story, "a fourth version", "done", "${saved.modified}", "revision")
    call(story, "the next compaction", "KV/Compact", {"revision": "${revision}"})
    call(story, "it applies", "KV/Range", {"key": POD, "revision": "${saved.modified}"}, refused=True)
    call(story, "the lease is revoked", "Lease/LeaseRevoke", LEASE)
    call(story, "it takes no key", "KV/Put", {"key": EVENT, "lease": "${saved.session}"}, refused=True)
    call(story, "the remaining key is deleted", "KV/DeleteRange", {**ALL, "prev_kv": True})
