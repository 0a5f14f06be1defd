"""Steps about nodes and their cluster, about addresses, and about who may ask for what."""

USERS = """
GET /v1/users/me
PATCH /v1/users/me
PUT /v1/users/me/password
DELETE /v1/sessions/current
GET /v1/users/me/donations
GET /v1/wallet
GET /v1/wallet/entries
POST /v1/wallet/top-ups
GET /v1/wallet/top-ups/7
POST /v1/donations
GET /v1/donations/7
GET /v1/transactions/7
GET /v1/outcomes/abc
POST /v1/events
PATCH /v1/events/7
POST /v1/events/7/close
POST /v1/events/7/cancel
GET /v1/events/7/donations
GET /v1/organizations
POST /v1/organizations
GET /v1/organizations/7
PATCH /v1/organizations/7
GET /v1/organizations/7/members
PUT /v1/organizations/7/members/7
DELETE /v1/organizations/7/members/7
"""
OPERATORS = """
GET /v1/users
GET /v1/users/7
PUT /v1/users/7/roles
GET /v1/kv
PUT /v1/kv
DELETE /v1/kv
GET /v1/kv/a
PUT /v1/kv/a
DELETE /v1/kv/a
GET /v1/kv/transactions
PUT /v1/kv/transactions
DELETE /v1/kv/transactions
POST /v1/kv/transactions
GET /v1/kv-transactions/a
POST /v1/verify
GET /v1/cluster
POST /v1/cluster/partitions/2/transfer-leadership
POST /v1/cluster/nodes/3/drain
POST /v1/cluster/nodes/3/undrain
POST /v1/cluster/upgrade/finalize
DELETE /v1/users/7/sessions
GET /v1/payouts
POST /v1/payouts/7/approve
GET /v1/ledger/balances
GET /v1/ledger/transfers
GET /v1/deliveries
GET /v1/config
GET /v1/jobs
"""


def steps(story):
    health(story)
    addresses(story)
    access(story)
    documentation(story)
    ledger(story)
    configuration(story)
    jobs(story)
    cluster(story)


def health(story):
    story.ask("the process is alive", "GET /livez")
    story.ask("the node is ready", "GET /readyz")
    story.ask("each thing that makes it ready", "GET /readyz?verbose", form=["/body"])
    story.ask("its measures", "GET /metrics", who="root")


def addresses(story):
    trace = "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01"
    headers = {"X-Request-Id": "my-request.1", "traceparent": trace}
    story.ask("a request with a name", "GET /v1/events/7", headers=headers)
    story.ask("an address that there is not", "GET /v1/nothing")
    story.ask("a method that nobody knows", "PROPFIND /v1/events")
    for path in ("/livez", "/v1/users", "/v1/events", "/v1/events/7", "/v1/donations", "/v1/wallet"):
        story.ask(f"a method that {path} does not know", f"DELETE {path}")
    story.ask("a head alone", "HEAD /v1/events/7")


def access(story):
    forged = {"Authorization": "Bearer a.b.c"}
    for request in USERS.split("\n")[1:-1] + OPERATORS.split("\n")[1:-1]:
        story.ask("no token", request)
    story.ask("a token that does not hold", "GET /v1/wallet", headers=forged)
    story.ask("a token that does not hold, where none is needed", "GET /v1/events", headers=forged)
    for request in OPERATORS.split("\n")[1:-1]:
        story.ask("for operators only", request, who="ada")


def documentation(story):
    # The entity tags of these two are hashes of prose.
    story.ask("the OpenAPI document", "GET /openapi.json", form=["/headers/etag"])
    story.ask("a public page", "GET /docs", form=["/headers/etag"])
    pages = (
        "/", "/sign-up", "/sign-in", "/forgot-password", "/password-reset", "/causes/${event}",
        "/events/${concert}", "/events/${concert}/calendar.ics",
    )
    for page in pages:
        story.ask("a public page", "GET " + page)
    for page in ("/me", "/me/tickets", "/me/recurring", "/organize", "/console"):
        story.ask("a page that needs a session", "GET " + page)


def ledger(story):
    story.ask("platform accounts", "GET /v1/ledger/balances", who="root", form=["/body"], keep={"at": "/at"})
    story.ask("transfers", "GET /v1/ledger/transfers?limit=5&at=${at}", who="root", omit=["/body/items"])


def configuration(story):
    story.ask("all settings", "GET /v1/config", who="root")
    story.ask("one setting", "GET /v1/config/effects", who="root", keep={"version": "ETag"})
    story.ask("an unknown setting", "GET /v1/config/colour", who="root")
    change, seen = {"value": "run", "comment": "No change"}, {"If-Match": "${version}"}
    story.ask("a setting is changed", "PUT /v1/config/effects", change, "root", seen)
    story.ask("a stale version", "PUT /v1/config/effects", change, "root", seen)


def find_job(story, who):
    """Keeps the id of a job that can be dropped or run early without harm: the expiry of a password reset link."""
    story.ask("a reset schedules a job", "POST /v1/password-resets", {"username": who + "-${run}"})
    story.ask(
        "waiting jobs of one kind", "GET /v1/jobs?status=waiting&kind=password-reset-over", who="root",
        until={"/items/0/status": "waiting"}, keep={"job": "/items/0/id"}, form=["/body/items"],
    )


def jobs(story):
    find_job(story, "ben")
    story.ask("a job is dropped", "DELETE /v1/jobs/${job}", who="root")
    story.ask("it no longer exists", "POST /v1/jobs/${job}/replay", who="root")
    find_job(story, "cleo")
    story.ask("a job runs early", "POST /v1/jobs/${job}/replay", who="root")
    story.ask("no job has failed", "GET /v1/jobs?status=dead", who="root")
    story.ask("an unknown kind", "GET /v1/jobs?kind=colour", who="root")


def cluster(story):
    nodes = {"form": ["/body/nodes", "/body/partitions", "/body/level"]}
    story.ask("the cluster", "GET /v1/cluster", who="root", **nodes)
    story.ask("as another node sees it", "GET /v1/cluster", who="root", node=2, **nodes)
    for node in (2, 1):
        transfer = "POST /v1/cluster/partitions/2/transfer-leadership"
        story.ask(f"node {node} leads a partition", transfer, {"to": str(node)}, "root")
    story.ask("a partition that there is not", "POST /v1/cluster/partitions/999999/transfer-leadership", {}, "root")
    story.ask("a node that is none", "POST /v1/cluster/partitions/2/transfer-leadership", {"to": "x"}, "root")
    story.ask("node 3 is drained", "POST /v1/cluster/nodes/3/drain", who="root")
    story.ask("node 3 may lead again", "POST /v1/cluster/nodes/3/undrain", who="root")
    for order in ("drain", "undrain"):
        story.ask("a node that there is not", f"POST /v1/cluster/nodes/77/{order}", who="root")
