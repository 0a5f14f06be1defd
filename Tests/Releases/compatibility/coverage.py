"""Looks whether a record leaves out anything that the release offers."""
import re

from . import openapi, surface, texts

# Operations that need no successful step of their own.
EXEMPT = {
    # Reached through galactl.
    "PUT /v1/restore", "PUT /v1/restore/rows", "PUT /v1/restore/completion", "POST /v1/cluster/comparison",
    "POST /v1/cluster/partitions/{id}/split", "POST /v1/cluster/partitions/{id}/merge", "POST /v1/cluster/nodes",
    "POST /v1/cluster/nodes/{id}/decommission", "POST /v1/cluster/nodes/{id}/recommission",
    # These need lost nodes, a fourth node, a late clock or a live ledger. galactl's exit code shows their refusal.
    "POST /v1/cluster/recovery", "POST /v1/cluster/nodes/{id}/replace", "POST /v1/cluster/partitions/{id}/move",
    "POST /v1/cluster/clock/confirm", "POST /v1/ledger/test-money/accept", "POST /v1/ledger/test-money/write-off",
    # Needs an optional decoder on the node.
    "POST /v1/events/{event}/door/frames",
}


def missing(folder, programs):
    """Routes without a step that succeeds, and commands and options that stand in no command line."""
    return [*routes(folder), *options(folder, programs)]


def routes(folder):
    """Operations of the recorded OpenAPI document for which no request succeeds."""
    steps = folder.steps("pending") + folder.steps("routes")
    steps = [step for step in steps if "request" in step and step["expected"].get("status", 400) < 400]
    document = openapi.operations(folder.read("openapi.json.xz"))
    asked = [f"{step['request']['method']} {path(step)}" for step in steps]
    for route in sorted(document.keys() - EXEMPT):
        pattern = "[^/]+".join(re.escape(part) for part in re.split(r"\{\w+\}", route))
        # `GET /v1/users/me` is an operation of its own, and does not count for `GET /v1/users/{id}`.
        candidates = [request for request in asked if request == route or request not in document]
        if not any(re.fullmatch(pattern, request) for request in candidates):
            yield route


def path(step):
    """A request's path as routes have it: without a query, variables or slashes at its end."""
    text = step["request"]["path"].split("?")[0].rstrip("/")
    while texts.PLACE.search(text):
        text = texts.PLACE.sub("x", text)
    return text


def options(folder, programs):
    lines = [step["run"] for step in folder.steps("commands") + folder.steps("restore") if "run" in step]
    # What starts the nodes counts, too.
    lines += [["gala", *node["arguments"]] for node in folder.start["nodes"].values()]
    lines.append(["gala", "--restore"])
    for command, spellings in surface.commands(programs).items():
        # `serve` need not be named.
        program, *named = (word for word in command.split() if word != "serve")
        own = [set(line) for line in lines if line[0] == program and set(named) <= set(line)]
        if not own:
            yield command
        yield from (" ".join([command, *names]) for names in spellings if all(line.isdisjoint(names) for line in own))
