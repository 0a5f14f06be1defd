"""Steps for keys whose TTL was refreshed, and for a lease that is too large for one commit.

The release keeps an expiry for each refresh, also of a deleted key, so the usage is not recorded.
"""
from . import namespaces
from .actor import Actor
from .leases import SHORT_SECONDS
from .namespaces import BYTES, encoded

CACHE = "/v1/namespaces/${saved.cache}"
MONTH_SECONDS = 30 * 86400
REFRESHES = 5


def put(app, name, key, seconds=None):
    app(name, f"PUT {CACHE}/kv/{key}" + (f"?ttlSeconds={seconds}" if seconds else ""), name, headers=BYTES)


def steps(story):
    app = namespaces.create(story, "cache", maxLeaseSeconds=7200)
    for key in ("sessions/open", "sessions/idle", "sessions/deleted", "sessions/permanent", "ending/shortened"):
        for number in range(REFRESHES):
            put(app, f"refresh {number}", key, MONTH_SECONDS - 60 * (REFRESHES - number))
    app("one is deleted", f"DELETE {CACHE}/kv/sessions/deleted")
    put(app, "one loses its TTL", "sessions/permanent")
    app("a lease", f"POST {CACHE}/leases", {"ttlSeconds": 7200}, save="saved.largeLease")
    for batch in range(3):
        keys = [f"workers/{batch}/{number}" for number in range(100)]
        writes = [{"key": key, "value": encoded("up"), "lease": "${saved.largeLease}"} for key in keys]
        app("its keys", f"POST {CACHE}/transactions", {"id": f"workers-{batch}", "writes": writes}, repeat=False)
    app.reads(CACHE + "/kv?prefix=sessions/", CACHE + "/kv?prefix=workers/2/99")


def leave_expiring(story):
    app = Actor(story, "saved.cache")
    put(app, "a short TTL", "extended", SHORT_SECONDS)
    put(app, "it is extended", "extended", MONTH_SECONDS)
    put(app, "a long TTL is shortened", "ending/shortened", SHORT_SECONDS)


def resume(story):
    app = Actor(story, "saved.cache")
    app.waits("the latest TTL applies", CACHE + "/kv?prefix=ending/", {"/items": []})
    app("an earlier one does not", f"GET {CACHE}/kv/extended")
    put(app, "another refresh", "sessions/open", MONTH_SECONDS)
    put(app, "a deleted key returns", "sessions/deleted", MONTH_SECONDS)
    app("a refreshed key is deleted", f"DELETE {CACHE}/kv/sessions/idle")
    app("the sessions", f"GET {CACHE}/kv?prefix=sessions/")
    app("the large lease is revoked", f"DELETE {CACHE}/leases/${{saved.largeLease}}")
    app.waits("its keys are deleted", CACHE + "/kv?prefix=workers/", {"/items": []})
