"""Steps for a namespace: keys, transactions, watches, exports and reverts.

They send no unknown parameter, no range outside an API key's prefix, and no addition to a key that the same transaction
deletes: later releases refuse those.
"""
import base64

from .actor import Actor

SHOP = "/v1/namespaces/${saved.shop}"
TRANSACT = f"POST {SHOP}/transactions"
BYTES = {"Content-Type": "application/octet-stream"}


def encoded(text):
    return base64.b64encode(text.encode()).decode()


def create(story, name, **options):
    """Keeps the namespace's name in `saved.NAME`, and returns the holder of its API key."""
    Actor(story, "root")("a namespace", "POST /v1/namespaces", {"name": name + "-${run}", **options},
                         keep={"saved." + name: "/name"})
    return issue_key(Actor(story, "root"), name, ["read", "write"], namespace=f"${{saved.{name}}}")


def issue_key(creator, name, scopes, **options):
    """Keeps the id of an API key in `saved.NAME.id`, and returns its holder."""
    creator("an API key", "POST /v1/api-keys", {"name": name, "scopes": scopes, **options}, save=f"saved.{name}.id",
            keep={f"saved.{name}.token": "/secret"})
    return Actor(creator.story, "saved." + name)


def put(app, name, key, value, condition=None, **more):
    app(name, f"PUT {SHOP}/kv/{key}", value, headers=BYTES | (condition or {}), **more)


def steps(story):
    root, app = Actor(story, "root"), create(story, "shop")
    root("its name is taken", "POST /v1/namespaces", {"name": "${saved.shop}"}, refused=True)
    root("its limits", "PATCH " + SHOP, {"quotaBytes": 1 << 26, "maxLeaseSeconds": 7200})
    # A restored namespace waits.
    root.reads(SHOP, omit=["/body/waitsUntil"])
    keys(app)
    transactions(app)
    history(app)
    transfers(root, app)
    app.reads(*(SHOP + path for path in (
        "/kv/config/mode", "/kv/stock", "/kv?prefix=config/", "/kv?start=carts/&end=d&reverse=true&keysOnly=true",
        "/kv?prefix=raw/", "/export?prefix=stock", "/transactions/order-17",
    )))


def keys(app):
    put(app, "a new key", "config/mode", "on", {"If-None-Match": "*"}, keep={"version": "ETag"})
    put(app, "it exists", "config/mode", "on", {"If-None-Match": "*"}, refused=True)
    put(app, "another", "config/old", "x")
    app("a list to watch from", f"GET {SHOP}/kv?prefix=config/",
        keep={"saved.cursor": "/watchCursor", "saved.listedAt": "/at"})
    put(app, "a conditional put", "config/mode", "off", {"If-Match": "${version}"}, keep={"saved.version": "ETag"})
    put(app, "an old version", "config/mode", "on", {"If-Match": "${version}"}, refused=True)
    app("a deletion", f"DELETE {SHOP}/kv/config/old")
    app("it is gone", f"GET {SHOP}/kv/config/old", refused=True, reread=True)
    put(app, "a key that is not UTF-8", "raw/%FF%00", "é")
    for key in ("carts/17/a", "carts/17/b", "carts/18/a", "carts/19/a"):
        put(app, "an item", key, key)
    app("a page", f"GET {SHOP}/kv?prefix=carts/&limit=3", keep={"saved.page": "/nextCursor"})
    app("a range is deleted", f"DELETE {SHOP}/kv?prefix=carts/19/")


def transactions(app):
    app("a counter", TRANSACT, {"id": "delivery", "adds": [{"key": "stock", "delta": 5}]},
        keep={"saved.deliveredAt": "/timestamp"})
    app("every kind of operation", TRANSACT, {
        "id": "order-17",
        "reads": ["stock", "absent"],
        "ranges": [{"prefix": "carts/17/", "limit": 10}],
        "checks": [{"key": "config/mode", "exists": True}, {"prefix": "orders/", "empty": True}],
        "writes": [
            {"key": "orders/17", "value": encoded("two items"), "insert": True},
            {"prefix": "carts/17/", "delete": True},
        ],
        "adds": [{"key": "stock", "delta": -2, "floor": 0}],
    })
    too_many = {"adds": [{"key": "stock", "delta": -4, "floor": 0}]}
    app("a bound", TRANSACT, {"id": "order-18", **too_many}, refused=True)
    app("a reused id", TRANSACT, {"id": "order-17", **too_many}, refused=True)
    app("a range has changed", TRANSACT, {
        "id": "stale", "checks": [{"prefix": "config/", "unchangedSince": "${saved.listedAt}"}],
        "writes": [{"key": "config/mode", "delete": True}],
    }, refused=True)


def history(app):
    app("a past value", f"GET {SHOP}/kv/config/mode?at=${{saved.listedAt}}")
    app("a counter's past", f"GET {SHOP}/kv/stock?at=${{saved.deliveredAt}}")
    app("the next page is of the same snapshot", f"GET {SHOP}/kv?prefix=carts/&limit=3&cursor=${{saved.page}}")
    watch = SHOP + "/watch?prefix=config/"
    app.waits("a watch catches up", watch + "&cursor=${saved.cursor}", {"/items/1": True})
    # The first event reports the progress.
    app("so does a stream", "GET " + watch, events=3, form=[f"/body/{index}/id" for index in range(3)],
        headers={"Accept": "text/event-stream", "Last-Event-ID": "${saved.cursor}"})


def transfers(root, app):
    items = [{"key": "copy/a", "value": encoded("1")}, {"key": "copy/n", "value": encoded("7"), "counter": True}]
    app("an import", f"POST {SHOP}/imports", {"items": items})
    app("an export", f"GET {SHOP}/export?prefix=copy/", keep={"exportedAt": "/at"})
    put(app, "a mistake", "copy/a", "2")
    app("a revert", f"POST {SHOP}/reverts", {"at": "${exportedAt}", "prefix": "copy/"})
    staging = create(root.story, "staging")
    staging("a copy", "POST /v1/namespaces/${saved.staging}/imports", {"items": items})
    root("its namespace is deleted", "DELETE /v1/namespaces/${saved.staging}")
    root("it is gone", "GET /v1/namespaces/${saved.staging}", refused=True, reread=True)


def resume(story):
    """Uses the stored history, cursors and versions."""
    app = Actor(story, "saved.shop")
    Actor(story, "root")("the namespaces", "GET /v1/namespaces")
    history(app)
    put(app, "a stored version", "config/mode", "auto", {"If-Match": "${saved.version}"})
    app.waits("a watch has old and new writes", SHOP + "/watch?prefix=config/&cursor=${saved.cursor}",
              {"/items/2": True})
    app("a revert to a stored time", f"POST {SHOP}/reverts", {"at": "${saved.listedAt}", "prefix": "config/"})
    app("the counter continues", TRANSACT, {"id": "order-19", "adds": [{"key": "stock", "delta": -3, "floor": 0}]})
    app("its value", f"GET {SHOP}/kv/stock")
