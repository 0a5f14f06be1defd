"""Steps for the etcd gateway.

Left open for later releases: the version, the revision in the header of a read, `count` under a limit, the batching of
events, the default limit of leases, and the calls that are unimplemented.
"""
from . import namespaces
from .actor import Actor
from .namespaces import encoded

CONFIG, LEADER = encoded("/db/config"), encoded("/db/leader")
ALL = {"key": encoded("/db/"), "range_end": encoded("/db0")}


def call(story, name, path, body, omit=("*/header/revision",), **more):
    headers = {"Authorization": "${saved.patroni.token}"}
    Actor(story)(name, "POST /v3/" + path, body, headers=headers, omit=list(omit), **more)


def put(story, name, value, **more):
    call(story, name, "kv/put", {"key": CONFIG, "value": encoded(value), "prev_kv": True}, omit=(), **more)


def campaign(story, name):
    call(story, name, "kv/txn", {
        "compare": [{"key": LEADER, "target": "CREATE", "result": "EQUAL", "create_revision": "0"}],
        "success": [{"request_put": {"key": LEADER, "value": encoded("db1"), "lease": "${saved.session}"}}],
        "failure": [{"request_range": {"key": LEADER}}],
    })


def steps(story):
    app = namespaces.create(story, "patroni", keyMetadata=True, maxLeaseSeconds=7200)
    call(story, "a login", "auth/authenticate", {"name": "patroni", "password": "${saved.patroni.token}"})
    call(story, "the members", "cluster/member/list", {}, form=["/body/members"])
    call(story, "the status", "maintenance/status", {}, omit=["*/header/revision", "/body/version"])
    put(story, "a new key", "ttl: 30", keep={"saved.created": "/header/revision"})
    put(story, "its second version", "ttl: 20", keep={"saved.modified": "/header/revision"})
    call(story, "a lease", "lease/grant", {"TTL": 7200}, keep={"saved.session": "/ID"})
    campaign(story, "the first candidate wins")
    inspect(story)
    # A restored cluster has another id.
    call(story, "keys with their metadata", "kv/range", ALL, omit=["/body/header"], reread=True)
    app.reads("/v1/namespaces/${saved.patroni}/kv")


def inspect(story):
    session = {"ID": "${saved.session}"}
    campaign(story, "a later candidate loses")
    call(story, "a past revision", "kv/range", {"key": CONFIG, "revision": "${saved.created}"})
    call(story, "sorted keys", "kv/range", {**ALL, "keys_only": True, "sort_order": "DESCEND", "sort_target": "MOD"})
    call(story, "their number", "kv/range", {**ALL, "count_only": True})
    watch = {"create_request": {"key": CONFIG, "start_revision": "${saved.modified}", "prev_kv": True}}
    call(story, "a watch catches up", "watch", watch, lines=2)
    call(story, "a renewal", "lease/keepalive", session)
    call(story, "the lease's keys", "lease/timetolive", {**session, "keys": True}, form=["/body/TTL"])
    call(story, "the leases", "lease/leases", {})


def resume(story):
    """Uses the stored revisions and the stored lease."""
    inspect(story)
    put(story, "a third version", "ttl: 10")
    call(story, "the lease is revoked", "lease/revoke", {"ID": "${saved.session}"})
    call(story, "it takes no key", "kv/put", {"key": LEADER, "lease": "${saved.session}"}, refused=True)
    call(story, "the remaining key is deleted", "kv/deleterange", {**ALL, "prev_kv": True})
