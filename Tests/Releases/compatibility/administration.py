"""Steps for settings, backups, partitions and membership."""
from .actor import BY_FORM, Actor

SETTING = "/v1/config/reports.keepDays"
JSON = {"Content-Type": "application/json"}


def steps(story):
    """Changes settings. The recorded data gets these changes too."""
    root = Actor(story, "root")
    root.edits("a setting", SETTING, {"value": 60, "comment": "For the audit"}, "PUT", keep={"changed": "/version"})
    root.edits("back to its default", SETTING, None, "DELETE")
    root("that is undone", "POST /v1/config/rollback", '{"version": ${changed}, "comment": "Still needed"}',
         headers=JSON)
    root.edits("a value out of range", SETTING, {"value": 0}, "PUT", refused=True)
    root.reads(SETTING, "/v1/config/history?name=reports.keepDays")


def run_effects(story):
    Actor(story, "root").edits("effects run", "/v1/config/effects", {"value": "run"}, "PUT")


def finalize(story, nodes=(1, 2, 3)):
    """Raises the cluster to the level of the current programs, so that later steps write the current formats."""
    root = Actor(story, "root")
    root("the upgrade is finalized", "POST /v1/cluster/upgrade/finalize", until={"status": 204})
    for node in nodes:
        root.waits("each node knows", "/v1/cluster", {"/upgrade": None}, node=node, omit=["/body"])


def await_changes(root):
    root.waits("nothing is under way", "/v1/cluster", {"/underWay": []}, omit=["/body"])


def cluster(story):
    root = Actor(story, "root")
    root("a backup's timestamp", "GET /v1/backup", keep={"at": "/timestamp"}, **BY_FORM)
    root("its last rows", "GET /v1/backup/rows?at=${at}&from=10ffff", omit=["/body"])
    root("it is complete", "PUT /v1/backup/latest", {"timestamp": "${at}"}, **BY_FORM)
    for path in ("checks", "diagnostics", "comparison"):
        root(path, "GET /v1/cluster/" + path, **BY_FORM)
