"""Schemathesis hooks for this API, loaded through test_conformance.py."""
import os
import re

import schemathesis
from schemathesis.checks import not_a_server_error

schemathesis.serializer.alias("message/rfc822", "text/plain")


@schemathesis.hook
def before_load_schema(context, raw_schema):
    """A feed's schema describes the JSON in each event's `data`, but schemathesis would apply it to the whole event."""
    for path in raw_schema["paths"].values():
        content = path.get("get", {}).get("responses", {}).get("200", {}).get("content", {})
        if feed := content.get("text/event-stream"):
            data = {"type": "string", "contentMediaType": "application/json", "contentSchema": feed["schema"]}
            feed["schema"] = {"type": "object", "properties": {"data": data}}


@schemathesis.hook
def before_call(context, case, kwargs):
    """Replaces each address that a node would connect to with one of the trial's: a made-up one may belong to somebody."""
    if not isinstance(case.body, dict):
        return
    texts = {name: value for name, value in case.body.items() if isinstance(value, str)}
    # Other texts are no addresses and must be refused, as must one that is too long: they stay so.
    if "webhooks" in case.path or "push-subscriptions" in case.path:
        for name in ("url", "endpoint"):
            if re.match(r"\s*https?:", url := texts.get(name, ""), re.IGNORECASE):
                case.body = {**case.body, name: os.environ["RECEIVER"].ljust(len(url) if len(url) > 2_000 else 0, "x")}
    if case.path.startswith("/v1/cluster"):
        for name, unused in zip(("address", "http"), os.environ["UNUSED_ADDRESSES"].split()):
            if ":" in texts.get(name, ""):
                case.body = {**case.body, name: unused}


@schemathesis.check
def no_unexpected_server_error(context, response, case):
    """A transaction's own deadline may pass if it is below a second. 503 and 504 are then documented results."""
    is_transaction = case.path == "/v1/kv/transactions" and isinstance(case.body, dict)
    deadline = case.body.get("deadlineMs") if is_transaction else None
    if type(deadline) in (int, float) and 1 <= deadline < 1_000 and response.status_code in (503, 504):
        return None
    return not_a_server_error(context, response, case)
