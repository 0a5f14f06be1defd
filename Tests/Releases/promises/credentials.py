"""Steps for the API keys of the cluster's services, and for the security log. vic becomes an admin.

Later releases log more actions, so only the entries about vic are recorded. No key is used after a restore.
"""
from .actor import BY_FORM, Actor
from .commands import CONNECTION
from .namespaces import issue_key

LOG = "/v1/security-log?userId=${saved.vic}"


def steps(story):
    root, vic = Actor(story, "root"), Actor(story, "vic")
    for name, scope in (("backup", "backup"), ("verify", "cluster"), ("metrics", "metrics"), ("leaked", "cluster")):
        issue_key(root, name, [scope])
    root("one is revoked", "DELETE /v1/api-keys/${saved.leaked.id}")
    root("a user", "GET /v1/users/${vic}", keep={"version": "ETag", "saved.vic": "/id"})
    root("an admin", "PUT /v1/users/${vic}/roles", {"roles": ["donor", "admin"]}, headers={"If-Match": "${version}"})
    story.refresh("vic")
    issue_key(vic, "script", ["cluster"])
    Actor(story)("a wrong password", "POST /v1/sessions", {"username": "vic-${run}", "password": "wrong"}, refused=True)
    root.reads(LOG, LOG + "&list=refusals")


def resume(story):
    def run(name, line, key, **more):
        story.run(name, f"galactl {line} " + CONNECTION.replace("root.token", f"saved.{key}.token"), **more)

    run("the stored key verifies", "verify", "verify", form=["/body/counts", "/body/currencies", "/body/at"])
    run("the stored key makes a backup", "backup create by-key", "backup", **BY_FORM)
    metrics = Actor(story, "saved.metrics")
    metrics("the stored key reads the metrics", "GET /metrics")
    metrics("outside its scope", "GET /v1/backup", refused=True)
    Actor(story, "saved.script")("an admin's key", "GET /v1/cluster", omit=["/body"])
    Actor(story, "saved.leaked")("a revoked key", "GET /v1/cluster", refused=True)
    Actor(story, "root")("the cluster's keys", "GET /v1/api-keys", omit=["/body/items/*/lastUsed*"])


def command_lines(story):
    story.run("the security log", "galactl security-log --user vic-stored " + CONNECTION, **BY_FORM)
    story.run("its refusals", "galactl security-log --refusals --user vic-stored " + CONNECTION)
    story.run("a key of the cluster", "galactl api-key create monitor --scopes metrics " + CONNECTION)
