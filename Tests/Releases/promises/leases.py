"""Steps for leases, locks and keys with a TTL, in the namespace of namespaces.py."""
from .actor import Actor
from .namespaces import SHOP, TRANSACT, encoded, put

HOLDER = SHOP + "/leases/${saved.holder}"
LEADER = SHOP + "/locks/leader"
CLEANER = SHOP + "/locks/cleaner"
SHORT_SECONDS = 3


def grant(app, variable, seconds=7200, **more):
    app("a lease", f"POST {SHOP}/leases", {"ttlSeconds": seconds}, save=variable, **more)


def acquire(app, name, lock, lease, seconds=0, **more):
    body = {"lease": f"${{{lease}}}", "value": encoded(lease), "waitSeconds": seconds, "stayQueued": True}
    app(name, "POST " + lock, body, **more)


def write_fenced(app, name, token="saved.fence", **more):
    checks = [{"lock": "leader", "token": f"${{{token}}}"}]
    app(name, TRANSACT, {"checks": checks, "writes": [{"key": "report", "value": encoded(name)}]}, **more)


def steps(story):
    app = Actor(story, "saved.shop")
    for lease in ("saved.holder", "saved.waiter", "saved.revoked"):
        grant(app, lease)
    put(app, "a key with a lease", "services/a?lease=${saved.holder}", "10.0.0.1")
    put(app, "another", "services/b?lease=${saved.holder}", "10.0.0.2")
    put(app, "it becomes permanent", "services/b", "10.0.0.2")
    put(app, "a key with a TTL", "sessions/17?ttlSeconds=86400", "open")
    app("a renewal", f"POST {HOLDER}/renewals")
    acquire(app, "a free lock", LEADER, "saved.revoked", keep={"saved.staleFence": "/token"})
    app("its lease is revoked", f"DELETE {SHOP}/leases/${{saved.revoked}}")
    acquire(app, "the next holder", LEADER, "saved.holder", keep={"saved.fence": "/token"})
    acquire(app, "a waiter stays queued", LEADER, "saved.waiter", refused=True)
    inspect(app)
    app.reads(SHOP + "/kv/sessions/17", SHOP + "/kv/services/b")


def inspect(app):
    for path in (SHOP + "/leases", HOLDER, SHOP + "/locks", LEADER):
        app("the present state", "GET " + path)
    write_fenced(app, "the holder writes")
    write_fenced(app, "an earlier holder cannot", "saved.staleFence", refused=True)
    app("an ended lease", f"POST {SHOP}/leases/${{saved.revoked}}/renewals", refused=True)


def leave_expiring(story):
    """The last steps before the kill."""
    app = Actor(story, "saved.shop")
    grant(app, "saved.expiring", SHORT_SECONDS)
    put(app, "a key with a TTL", f"temporary/timed?ttlSeconds={SHORT_SECONDS}", "x")
    put(app, "a key with a lease", "temporary/leased?lease=${saved.expiring}", "x")
    acquire(app, "a lock", CLEANER, "saved.expiring")


def resume(story):
    """Lets one stored lease expire, and continues the others."""
    app = Actor(story, "saved.shop")
    app.waits("temporary keys expire", SHOP + "/kv?prefix=temporary/", {"/items": []})
    app.waits("so does their lock", CLEANER, {"status": 404}, refused=True)
    inspect(app)
    app("a stored lease is renewed", f"POST {HOLDER}/renewals")
    acquire(app, "its holder gets the same token", LEADER, "saved.holder")
    put(app, "it gets another key", "services/c?lease=${saved.holder}", "10.0.0.3")
    app("it is revoked", "DELETE " + HOLDER)
    app("only the permanent key stays", f"GET {SHOP}/kv?prefix=services/")
    acquire(app, "the stored waiter follows", LEADER, "saved.waiter", 60, keep={"fence": "/token"})
    write_fenced(app, "the stored token is stale", refused=True)
    app("the lock is released", f"DELETE {LEADER}?token=${{fence}}")
    app("it is free", "GET " + LEADER, refused=True)


def after_restore(story):
    app = Actor(story, "saved.shop")
    app("a leased key remains", f"GET {SHOP}/kv/services/a")
    app("an earlier cursor", f"GET {SHOP}/watch?prefix=config/&cursor=${{saved.cursor}}", refused=True)
    Actor(story, "root")("the wait is ended", f"POST {SHOP}/resumption")
    app("an earlier lease", f"POST {HOLDER}/renewals", refused=True)
    write_fenced(app, "an earlier token", refused=True)
    grant(app, "successor")
    acquire(app, "the lock is granted anew", LEADER, "successor", 60)
