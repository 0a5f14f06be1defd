"""Checks requests, responses and events against the type annotations of the installed `stripe` package.

The package is generated from Stripe's OpenAPI specification. An unknown member, a missing required member and a value
of the wrong type are errors. The annotations do not tell a nullable member from an optional one, so both may be absent.
"""
import ast
import functools
import json
import pathlib
import re
import sys
import types
import typing
from urllib.parse import parse_qsl

import stripe

Session = stripe.checkout.Session
Intent = stripe.PaymentIntent
Webhook = stripe.WebhookEndpoint

# The parameters of each endpoint, and its response. A list stands for a page of that type.
ENDPOINTS = {
    "GET /v1/balance": (stripe.Balance.RetrieveParams, stripe.Balance),
    "GET /v1/balance_transactions": (stripe.BalanceTransaction.ListParams, [stripe.BalanceTransaction]),
    "GET /v1/charges/{id}": (stripe.Charge.RetrieveParams, stripe.Charge),
    "POST /v1/checkout/sessions": (Session.CreateParams, Session),
    "GET /v1/checkout/sessions": (Session.ListParams, [Session]),
    "GET /v1/checkout/sessions/{id}": (Session.RetrieveParams, Session),
    "POST /v1/checkout/sessions/{id}/expire": (Session.ExpireParams, Session),
    "POST /v1/customers": (stripe.Customer.CreateParams, stripe.Customer),
    "POST /v1/customers/{id}": (stripe.Customer.ModifyParams, stripe.Customer),
    "GET /v1/disputes": (stripe.Dispute.ListParams, [stripe.Dispute]),
    "GET /v1/disputes/{id}": (stripe.Dispute.RetrieveParams, stripe.Dispute),
    "POST /v1/payment_intents": (Intent.CreateParams, Intent),
    "GET /v1/payment_intents": (Intent.ListParams, [Intent]),
    "GET /v1/payment_intents/{id}": (Intent.RetrieveParams, Intent),
    "POST /v1/payment_intents/{id}/confirm": (Intent.ConfirmParams, Intent),
    "POST /v1/payment_intents/{id}/cancel": (Intent.CancelParams, Intent),
    "POST /v1/payment_methods/{id}/detach": (stripe.PaymentMethod.DetachParams, stripe.PaymentMethod),
    "GET /v1/payouts/{id}": (stripe.Payout.RetrieveParams, stripe.Payout),
    "POST /v1/refunds": (stripe.Refund.CreateParams, stripe.Refund),
    "GET /v1/refunds": (stripe.Refund.ListParams, [stripe.Refund]),
    "GET /v1/refunds/{id}": (stripe.Refund.RetrieveParams, stripe.Refund),
    "GET /v1/setup_intents/{id}": (stripe.SetupIntent.RetrieveParams, stripe.SetupIntent),
    "POST /v1/webhook_endpoints": (Webhook.CreateParams, Webhook),
    "GET /v1/webhook_endpoints": (Webhook.ListParams, [Webhook]),
    "POST /v1/webhook_endpoints/{id}": (Webhook.ModifyParams, Webhook),
    "DELETE /v1/webhook_endpoints/{id}": (Webhook.DeleteParams, Webhook),
}
# Members that are newer than this package, as later releases of it declare them.
LATER_MEMBERS = {
    stripe.Refund: {"pending_reason": typing.Literal["charge_pending", "insufficient_funds", "processing"] | None},
}
EVENT_OBJECTS = {
    "payment_intent.": Intent, "checkout.session.": Session, "refund.": stripe.Refund, "charge.refund.": stripe.Refund,
    "charge.dispute.": stripe.Dispute, "payout.": stripe.Payout,
}


def endpoint(method, path):
    """Returns the key in ENDPOINTS, or None."""
    request = f"{method} {path}"
    return next((name for name in ENDPOINTS if re.fullmatch(name.replace("{id}", r"\w+"), request)), None)


def request_errors(name, encoded):
    """Checks a form body or a query."""
    parameters, result = ENDPOINTS[name]
    form = parse_form(encoded)
    errors = []
    for path in form.get("expand", []):
        errors += expansion_errors(path, result)
    # Stripe takes a card token this way, and leaves it out of its libraries on purpose:
    # https://github.com/stripe/stripe-node/issues/1264.
    if name == "POST /v1/payment_intents" and "card" in form.get("payment_method_data", {}):
        method = form.pop("payment_method_data")
        if method.keys() != {"type", "card"} or method["type"] != "card" or list(method["card"]) != ["token"]:
            errors.append(f"payment_method_data: {method} is not a card token")
    # The opt-out is newer than this package. Accounts with Managed Payments refuse sessions without it.
    if name == "POST /v1/checkout/sessions" and form.pop("managed_payments", None) != {"enabled": "false"}:
        errors.append("managed_payments[enabled] must be false")
    return errors + check(form, parameters, parameters, "", is_form=True)


def response_errors(name, status, body):
    value = json.loads(body)
    if status >= 400:
        if list(value) != ["error"]:
            return ["an error response must have exactly the member error"]
        # The package's type for the errors of responses has no literals; this one has the same members.
        return check(value["error"], Intent.LastPaymentError, Intent, "error")
    result = ENDPOINTS[name][1]
    if name.startswith("DELETE "):
        is_stub = value == {"id": value.get("id"), "object": result.OBJECT_NAME, "deleted": True}
        return [] if is_stub else [f"{value} is not a deleted object"]
    if isinstance(result, list):
        return check_page(value, result[0], result[0], "")
    return check(value, result, result, "")


def event_errors(body):
    event = json.loads(body)
    errors = check(event, stripe.Event, stripe.Event, "")
    kind = next((kind for prefix, kind in EVENT_OBJECTS.items() if event["type"].startswith(prefix)), None)
    if kind is None:
        return [*errors, f"type: no object is known for {event['type']}"]
    if event["api_version"] != stripe.api_version:
        errors.append(f"api_version: {event['api_version']} is not {stripe.api_version}")
    return errors + check(event["data"]["object"], kind, kind, "data.object")


# Forms


def parse_form(encoded):
    """Nests fields such as `a[b][0][c]` and `a[]`."""
    root = {}
    for name, value in parse_qsl(encoded, keep_blank_values=True):
        node = root
        *parents, last = name.replace("]", "").split("[")
        for key in parents:
            node = node.setdefault(key, {})
        node[last or str(len(node))] = value

    def with_lists(node):
        if not isinstance(node, dict):
            return node
        members = {key: with_lists(value) for key, value in node.items()}
        return list(members.values()) if members and list(members) == [str(n) for n in range(len(members))] else members

    return with_lists(root)


def expansion_errors(path, result):
    """Each step of an `expand` path must name a member that can be an id or an object."""
    steps = path.split(".")
    if isinstance(result, list):
        if steps[0] != "data":
            return [f"expand: {path} must start with data"]
        steps, result = steps[1:], result[0]
    kinds = [result]
    for step in steps:
        options = [alternatives(members(kind)[step], kind) for kind in kinds if step in members(kind)]
        kinds = [kind for each in options if str in each for kind in each if is_object(kind)]
        if not kinds:
            return [f"expand: {step} in {path} cannot be expanded"]
    return [f"expand: {path} has more than four levels"] if path.count(".") > 3 else []


# Annotations


@functools.cache
def namespace(module):
    """A module's names, including those that it imports only for type checkers."""
    names = dict(vars(sys.modules[module]))
    for node in ast.parse(pathlib.Path(names["__file__"]).read_text()).body:
        if isinstance(node, ast.If) and ast.unparse(node.test) == "TYPE_CHECKING":
            exec(compile(ast.Module(node.body, []), module, "exec"), names)
    return names


def alternatives(annotation, owner):
    """Resolves forward references in the module of `owner`, and flattens unions."""
    if isinstance(annotation, typing.ForwardRef):
        annotation = annotation.__forward_arg__
    if isinstance(annotation, str):
        return alternatives(eval(annotation, namespace(owner.__module__)), owner)
    if typing.get_origin(annotation) in (typing.Union, types.UnionType, typing.NotRequired):
        return [each for part in typing.get_args(annotation) for each in alternatives(part, owner)]
    return [annotation]


def is_object(kind):
    return isinstance(kind, type) and issubclass(kind, stripe.StripeObject)


@functools.cache
def members(kind):
    """Omits the client's own options, such as `api_key`, and its class variables."""
    return LATER_MEMBERS.get(kind, {}) | {
        name: annotation for name, annotation in kind.__annotations__.items()
        if name != "OBJECT_NAME" and not name.startswith("_")
        and (is_object(kind) or name not in stripe.RequestOptions.__annotations__)
    }


def is_required(annotation, owner):
    return typing.get_origin(annotation) is not typing.NotRequired and type(None) not in alternatives(annotation, owner)


def check(value, annotation, owner, path, is_form=False):
    """Returns the errors of the alternative that fits best."""
    results = [check_one(value, kind, owner, path, is_form) for kind in alternatives(annotation, owner)]
    return min(results, key=lambda errors: (bool(errors) and errors[0].startswith(f"{path}: "), len(errors)))


def check_one(value, kind, owner, path, is_form):
    origin, arguments = typing.get_origin(kind), typing.get_args(kind)
    mismatch = [f"{path}: {json.dumps(value)[:60]} is not {str(getattr(kind, '__name__', kind))[:60]}"]
    if kind is typing.Any:
        return []
    if origin is typing.Literal:
        return [] if value in arguments else [f"{path}: {json.dumps(value)[:60]} is not one of the allowed values"]
    if origin is stripe.ListObject:
        return check_page(value, arguments[0], owner, path) if isinstance(value, dict) else mismatch
    if origin in (list, dict):
        if not isinstance(value, origin):
            return mismatch
        items = enumerate(value) if origin is list else value.items()
        return [error for key, item in items for error in check(item, arguments[-1], owner, f"{path}[{key}]", is_form)]
    if kind in (str, int, float, bool, type(None)):
        if is_form:
            pattern = {str: r"(?s).*", int: r"-?\d+", float: r"-?\d+(\.\d+)?", bool: "true|false"}.get(kind)
            return [] if pattern and isinstance(value, str) and re.fullmatch(pattern, value) else mismatch
        return [] if type(value) is kind or (kind is float and type(value) is int) else mismatch
    if not isinstance(value, dict) or (hasattr(kind, "OBJECT_NAME") and value.get("object") != kind.OBJECT_NAME):
        return mismatch
    prefix = f"{path}." if path else ""
    errors = [f"{prefix}{name}: unknown member" for name in value if name not in members(kind)]
    for name, annotation in members(kind).items():
        if name in value:
            errors += check(value[name], annotation, kind, prefix + name, is_form)
        elif is_required(annotation, kind):
            errors.append(f"{prefix}{name}: missing member")
    return errors


def check_page(value, item, owner, path):
    if value.keys() != {"object", "url", "has_more", "data"} or value["object"] != "list":
        return [f"{path}: {sorted(value)} are not the members of a list"]
    errors = check(value["has_more"], bool, owner, f"{path}.has_more") + check(value["url"], str, owner, f"{path}.url")
    return errors + [error for n, each in enumerate(value["data"]) for error in check(each, item, owner, f"data[{n}]")]
