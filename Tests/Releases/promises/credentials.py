"""Steps for the API keys of a namespace and of an organization, and for a session that outlasts the upgrade."""
from .actor import Actor
from .namespaces import SHOP, issue_key, put
from .treasury import TRUST

REFRESH = "POST /v1/sessions/refresh"


def steps(story):
    root, tess = Actor(story, "root"), Actor(story, "tess")
    issue_key(root, "reader", ["read"], namespace="${saved.shop}", prefix="config/", expiresAt="2080-06-01T00:00:00Z")
    issue_key(root, "leaked", ["read"], namespace="${saved.shop}")
    root("it is revoked", "DELETE /v1/api-keys/${saved.leaked.id}")
    crm = issue_key(tess, "crm", ["gifts:read", "gifts:record"], organizationId="${saved.trust}")
    root.reads("/v1/api-keys?namespace=${saved.shop}")
    tess.reads("/v1/api-keys?organizationId=${saved.trust}", "/v1/api-keys/${saved.crm.id}")
    reader, refused = Actor(story, "saved.reader"), {"refused": True, "reread": True}
    reader.reads(SHOP + "/kv")
    reader("outside its prefix", f"GET {SHOP}/kv/stock", **refused)
    reader("another namespace", "GET /v1/namespaces/${saved.patroni}/kv", **refused)
    put(reader, "outside its scope", "config/mode", "on", **refused)
    Actor(story, "saved.leaked")("a revoked key", f"GET {SHOP}/kv/stock", **refused)
    crm.reads(TRUST + "/donors?prefix=true&q=oka")
    crm("outside its scopes", f"GET {TRUST}/deposits", **refused)
    Actor(story)("a session", REFRESH, {"refreshToken": "${tess.refresh}"}, keep={"saved.refresh": "/refreshToken"})


def resume(story):
    Actor(story)("a stored session continues", REFRESH, {"refreshToken": "${saved.refresh}"})
    crm = Actor(story, "saved.crm")
    collection = {"eventId": "${saved.roof}", "amount": 3300, "date": "2080-01-01", "method": "cash"}
    crm("a stored key records a gift", f"POST {TRUST}/offline-gifts", collection, "collection")
    Actor(story, "tess")("it is revoked", "DELETE /v1/api-keys/${saved.crm.id}")
    crm.waits("it is refused", TRUST + "/donors", {"status": 401}, refused=True)
