"""Configures `gala sandbox`, the mock payment gateway and mail server, and reads the messages that it received."""
import base64
import hashlib
import hmac
import json
import time

CALLBACK_SECRET = "callback secret for tests"
INBOUND_SECRET = "inbound secret for tests"
KEY = base64.b64encode(b"a key of 32 bytes for tests only").decode()
DEFINITION = {
    "arguments": [
        "sandbox", "--listen", "${sandbox}", "--smtp", "${smtp}", "--outbox", "outbox", "--keep", "5000",
        "--inbound", "http://${http2}/v1/inbound", "--inbound-secrets", "inbound.json",
        "--directory", "gateway", "--secrets", "gateway.json", "--callbacks", "http://${http2}/v1/gateway/callbacks",
    ],
    # The nodes read these files too.
    "files": {
        "gateway.json": {"apiKey": "api-key-for-tests", "callbackSecrets": [CALLBACK_SECRET]},
        "inbound.json": {"secrets": [INBOUND_SECRET]},
        "social.json": {"secrets": ["whsec_" + KEY]},
        "twilio.json": {"authToken": "0" * 32},
        "notifications.json": {"linkKeys": [KEY], "sms": "whsec_" + KEY, "push": "whsec_" + KEY},
    },
    "scheme": "http",
}
# The `signed` option of a request, for the routes that take a signature instead of a token.
AS_GATEWAY = {"header": "Stripe-Signature", "secret": CALLBACK_SECRET}
AS_MAIL_SERVER = {"header": "Gala-Signature", "secret": INBOUND_SECRET}
AS_NETWORK = {"header": "webhook-signature", "secret": "whsec_" + KEY}
# Header fields that receivers depend on. Only their presence is compared.
HEADERS = ("message-id", "gala-proof", "list-unsubscribe", "webhook-id", "webhook-timestamp", "webhook-signature")


def signature(body, header, secret):
    """The header fields that sign a body which is sent now."""
    now = int(time.time())
    if header == "webhook-signature":
        fields = {"webhook-id": "msg_1", "webhook-timestamp": str(now)}
        return {**fields, header: webhook_signature(fields, body, secret)}
    return {header: f"t={now},v1={hmac.new(secret.encode(), f'{now}.{body}'.encode(), hashlib.sha256).hexdigest()}"}


def received(sandbox, selector):
    """The oldest message that matches a selector, and the summary that is compared; (None, None) if there is none.

    kind      mail, sms, push or hook
    to        the recipient of a mail
    path      the path of a webhook request
    contains  texts that all occur in the header or the body
    secret    the key with which a request must be signed
    """
    for entry in reversed(sandbox.outbox(limit=1000, kind=selector["kind"], to=selector.get("to", ""))):
        text = json.dumps(entry["headers"]) + entry["text"]
        has_path = "path" not in selector or entry.get("path") == selector["path"]
        if has_path and all(part in text for part in selector.get("contains", [])):
            return entry, summary(entry, selector.get("secret"))
    return None, None


def summary(entry, secret):
    """The parts of a message that are not prose."""
    result = {"headers": {name: True for name in HEADERS if name in entry["headers"]}}
    if entry["kind"] == "mail":
        return {**result, "from": entry["from"], "to": entry["to"]}
    body = json.loads(entry["text"])
    result["body"] = body if entry["kind"] == "hook" else members(body)
    if secret:
        result["signatureIsValid"] = is_signed(entry, secret)
    return result


def members(value):
    """The member names of a JSON object, without the values."""
    return {name: members(each) for name, each in value.items()} if isinstance(value, dict) else True


def is_signed(entry, secret):
    headers = entry["headers"]
    return webhook_signature(headers, entry["text"], secret) in headers.get("webhook-signature", "").split()


def webhook_signature(headers, body, secret):
    """As Standard Webhooks specifies."""
    signed = f"{headers.get('webhook-id')}.{headers.get('webhook-timestamp')}.{body}"
    digest = hmac.digest(base64.b64decode(secret.removeprefix("whsec_")), signed.encode(), "sha256")
    return "v1," + base64.b64encode(digest).decode()
