"""Finds the changes between two OpenAPI documents that can break a client of the older one.

A request must accept all that it accepted. A response must keep its members and their types; it may get new members,
statuses and enum values. References are resolved, so components may be renamed.
"""
import json
import math
import re

from . import texts

LOWER_BOUNDS = ("minimum", "exclusiveMinimum", "minLength", "minItems")
UPPER_BOUNDS = ("maximum", "exclusiveMaximum", "maxLength", "maxItems")
ALL_TYPES = ("array", "boolean", "null", "number", "object", "string")
# An operation has it only while it needs a newer feature level than a serving cluster may have.
TEMPORARY_CODE = "upgrade-not-finished"
# Response members that were removed on purpose, by route.
REMOVED_MEMBERS = {"GET /v1/cluster/checks": "/advice", "GET /v1/cluster/diagnostics": "/advice"}
TEMPLATE = re.compile(r"\{(\w+)\}")


def breaks(old, new):
    """Yields the operation, the location in it, and the change."""
    current = {TEMPLATE.sub("{}", route): operation for route, operation in operations(new).items()}
    for route, before in operations(old).items():
        after = current.get(TEMPLATE.sub("{}", route))
        for location, change in of_operation(before, after) if after else [("operation", "was removed")]:
            if route not in REMOVED_MEMBERS or not location.endswith(REMOVED_MEMBERS[route]):
                yield route, location, change


def operations(document):
    return {
        f"{method.upper()} {path}": {**operation, "path": path}
        for path, methods in resolved(document["paths"], document).items()
        for method, operation in methods.items()
    }


def resolved(value, document):
    if isinstance(value, list):
        return [resolved(each, document) for each in value]
    if not isinstance(value, dict):
        return value
    value = {name: resolved(each, document) for name, each in value.items()}
    if reference := value.pop("$ref", None):
        kind, name = reference.removeprefix("#/components/").split("/")
        return resolved(document["components"][kind][name], document) | value
    return closed(value)


def closed(value):
    """Turns the known values of an open member into an enum, so that losing one is reported."""
    if known := value.pop("x-extensible-enum", None):
        value["enum"] = known
    if codes := value.pop("x-problem-codes", None):
        value["content"]["application/problem+json"]["schema"]["properties"]["code"]["enum"] = codes
    return value


def of_operation(old, new):
    if old["operationId"] != new["operationId"]:
        yield "operationId", f"was {old['operationId']}, and is {new['operationId']}"
    if needs_token(new) and not needs_token(old):
        yield "security", "now needs a token"
    yield from of_parameters(parameters(old), parameters(new))
    before, after = old.get("requestBody", {}), new.get("requestBody", {})
    if after.get("required") and not before.get("required"):
        yield "request", "now needs a body"
    yield from of_content(before, after, "request", of_input)
    for status, before in old["responses"].items():
        after = new["responses"].get(status)
        if after is None:
            if problem_codes(before) != [TEMPORARY_CODE]:
                yield status, "was removed"
            continue
        for header in sorted(before.get("headers", {}).keys() - after.get("headers", {}).keys()):
            yield f"{status} header {header}", "was removed"
        yield from of_content(before, after, status, of_output)


def problem_codes(response):
    return texts.at(response.get("content", {}).get("application/problem+json"), "/schema/properties/code/enum")


def needs_token(operation):
    return bool(operation.get("security")) and {} not in operation["security"]


def parameters(operation):
    """A client knows a path parameter only by its position, and a header in any case."""
    def key(parameter):
        if parameter["in"] == "path":
            return TEMPLATE.findall(operation["path"]).index(parameter["name"]) + 1
        return parameter["name"].lower() if parameter["in"] == "header" else parameter["name"]

    return {f"{each['in']} {key(each)}": each for each in operation.get("parameters", [])}


def of_parameters(old, new):
    for name in old:
        yield from of_input(old[name]["schema"], new[name]["schema"], name) if name in new else [(name, "was removed")]
    for name in new:
        if new[name].get("required") and not old.get(name, {}).get("required"):
            yield name, "is now required"


def of_content(old, new, location, compare):
    for media_type, before in old.get("content", {}).items():
        if after := new.get("content", {}).get(media_type):
            yield from compare(before["schema"], after["schema"], location)
        else:
            yield f"{location} {media_type}", "was removed"


# Schemas


def variants(schema):
    """Returns the alternatives of a schema, each with one type."""
    rest = {name: each for name, each in schema.items() if name not in ("allOf", "anyOf", "oneOf")}
    for part in schema.get("allOf", []):
        rest = merged(rest, part)
    if alternatives := schema.get("anyOf") or schema.get("oneOf"):
        return [variant for each in alternatives for variant in variants(merged(rest, each))]
    if "const" in rest:
        rest["enum"] = [rest["const"]]
    types = rest.get("type", ALL_TYPES)
    types = [types] if isinstance(types, str) else types
    return [{"type": "null"} if name == "null" else {**rest, "type": name} for name in types]


def merged(one, other):
    properties = one.get("properties", {}) | other.get("properties", {})
    return {**one, **other, "properties": properties, "required": one.get("required", []) + other.get("required", [])}


def fits(narrow, wide):
    return narrow["type"] == wide["type"] or (narrow["type"], wide["type"]) == ("integer", "number")


def of_input(old, new, location):
    if old == new:
        return
    for before in variants(old):
        candidates = [list(narrowings(before, after, location)) for after in variants(new) if fits(before, after)]
        yield from min(candidates, key=len, default=[(location, f"no longer accepts the type {before['type']}")])


def of_output(old, new, location):
    if old == new:
        return
    for after in variants(new):
        candidates = [list(losses(before, after, location)) for before in variants(old) if fits(after, before)]
        yield from min(candidates, key=len, default=[(location, f"can now have the type {after['type']}")])


def narrowings(old, new, location):
    changed = [
        *(name for name in LOWER_BOUNDS if new.get(name, -math.inf) > old.get(name, -math.inf)),
        *(name for name in UPPER_BOUNDS if new.get(name, math.inf) < old.get(name, math.inf)),
        *(name for name in ("pattern", "format") if name in new and new[name] != old.get(name)),
    ]
    if "enum" in new and "enum" not in old:
        changed.append("enum")
    if new.get("additionalProperties") is False and old.get("additionalProperties") is not False:
        changed.append("additionalProperties")
    yield from of_keywords(changed, old, new, location)
    for name in sorted({*new.get("required", [])} - {*old.get("required", [])}):
        yield f"{location}/{name}", "is now required"
    yield from of_parts(old, new, location, of_input)


def losses(old, new, location):
    changed = [name for name in ("pattern", "format") if name in old and old[name] != new.get(name)]
    yield from of_keywords(changed, old, new, location)
    for name in old.get("required", []):
        if name in new.get("properties", {}) and name not in new.get("required", []):
            yield f"{location}/{name}", "can now be absent"
    yield from of_parts(old, new, location, of_output)


def of_keywords(names, old, new, location):
    for name in names:
        yield location, f"{name} was {json.dumps(old.get(name))}, and is {json.dumps(new.get(name))}"


def of_parts(old, new, location, compare):
    for value in old.get("enum", []):
        if value not in new.get("enum", [value]) and value != TEMPORARY_CODE:
            yield location, f"has lost the value {json.dumps(value)}"
    for name, before in old.get("properties", {}).items():
        if name in new.get("properties", {}):
            yield from compare(before, new["properties"][name], f"{location}/{name}")
        else:
            yield f"{location}/{name}", "was removed"
    for keyword in ("items", "additionalProperties"):
        before, after = old.get(keyword, {}), new.get(keyword, {})
        if isinstance(before, dict) and isinstance(after, dict):
            yield from compare(before, after, location + "/*")
