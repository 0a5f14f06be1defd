"""Tests card payments against third-party implementations of Stripe's API.

The official client creates, confirms and refunds payments at `gala sandbox`, and verifies the signatures of its
callbacks; a node verifies signatures made by the official client. Then localstripe replaces the sandbox.
"""

import json
import sys
from datetime import UTC, datetime, timedelta
from http.server import BaseHTTPRequestHandler

import pytest
import stripe
from harness import (
    check,
    eventually,
    gift,
    request,
)

# localstripe's own program listens on all interfaces. Its log tells what became of callbacks.
LOCALSTRIPE = (
    "import logging, sys; from aiohttp import web; from localstripe.server import app; "
    "logging.basicConfig(level=logging.INFO); web.run_app(app, host='127.0.0.1', port=int(sys.argv[1]))"
)


class Callbacks(BaseHTTPRequestHandler):
    """Takes callbacks, as somebody does who uses the official client."""

    secret = None
    events = []
    faults = []

    def do_POST(self):
        body = self.rfile.read(int(self.headers["Content-Length"]))
        try:
            event = stripe.Webhook.construct_event(body, self.headers["Stripe-Signature"], self.secret)
            self.events.append(event.type)
        except (ValueError, stripe.SignatureVerificationError) as error:
            self.faults.append(str(error))
        self.send_response(200)
        self.end_headers()


def by_card(event, token):
    return gift(event, 1_000, {"type": "card", "token": token})


def renew(user, event):
    """A recurring donation whose next date comes in a few seconds."""
    monthly = {**by_card(event, "pm_card_visa"), "interval": "monthly"}
    made = user.send("POST", "/v1/recurring-gifts", monthly, key="recurring").expect(201).json
    check(made["status"] == "active", "a recurring donation begins")
    date = datetime.now(UTC) + timedelta(seconds=3)
    path = f"/v1/recurring-gifts/{made['id']}"
    user.send("PATCH", path, {"nextAt": date.isoformat()}, version=user.send("GET", path).headers["ETag"]).expect(200)

    def is_given():
        donations = user.send("GET", "/v1/users/me/donations").json["items"]
        return [each["status"] for each in donations if each.get("recurringGiftId") == made["id"]] == ["succeeded"] * 2

    eventually(is_given, "the card is charged again")
    late = (datetime.now(UTC) - date).total_seconds()
    check(late < 10, f"the charge follows the due date by {late:.1f} s")
    check(user.send("DELETE", path).status == 204, "it is cancelled")


def test_the_official_client_works_with_the_sandbox_and_a_node(own_host, sandbox, start_cluster):
    Callbacks.secret = sandbox.callback_secret
    sandbox.callbacks = [own_host.serve_http(Callbacks) + "/"]
    cluster = start_cluster(sandbox.start().url)
    user = cluster.operator
    client = stripe.StripeClient(sandbox.api_key, base_addresses={"api": sandbox.url}, max_network_retries=0).v1

    customer = client.customers.create()
    first = client.payment_intents.create(
        params={
            "amount": 1_000,
            "currency": "usd",
            "customer": customer.id,
            "setup_future_usage": "off_session",
            "payment_method": "pm_card_visa",
            "payment_method_types": ["card"],
            "metadata": {"order": "1"},
        }
    )
    check(first.status == "requires_confirmation", "the client creates an unconfirmed payment")
    paid = client.payment_intents.confirm(first.id, params={"expand": ["latest_charge.balance_transaction"]})
    check(
        paid.status == "succeeded" and paid.latest_charge.balance_transaction.fee == 10,
        "it is paid, and reports its fee",
    )
    again = client.payment_intents.create(
        params={
            "amount": 500,
            "currency": "usd",
            "customer": customer.id,
            "payment_method": paid.payment_method,
        }
    )
    again = client.payment_intents.confirm(again.id, params={"off_session": True})
    check(again.status == "succeeded", "the card is charged again off-session")
    refund = client.refunds.create(params={"payment_intent": first.id, "amount": 400})
    check(refund.status == "succeeded", "a part is refunded")
    declined = client.payment_intents.create(
        params={
            "amount": 500,
            "currency": "usd",
            "payment_method": "pm_card_visa_chargeDeclined",
        }
    )
    with pytest.raises(stripe.CardError) as raised:
        client.payment_intents.confirm(declined.id)
    check(raised.value.code == "card_declined", "a declined card is a CardError")
    client.payment_methods.detach(paid.payment_method)
    eventually(lambda: Callbacks.events.count("payment_intent.succeeded") >= 2, "callbacks have valid signatures")
    check(not Callbacks.faults, f"no signature is invalid {Callbacks.faults or ''}".rstrip())

    body = json.dumps({"id": "evt_1", "type": "payment_intent.succeeded", "data": {"object": {"id": first.id}}})
    header = stripe.WebhookSignature.generate_signature_header(body, sandbox.callback_secret)
    for kind, text, status in (("signed", body, 200), ("modified", body + " ", 400)):
        fields = {"Content-Type": "application/json", "Stripe-Signature": header}
        answer = cluster[1].send("POST", "/v1/gateway/callbacks", text.encode(), fields)
        check(answer.status == status, f"a node returns {status} for a {kind} callback")
    event = user.call("POST", "/v1/events", {"name": "A well", "currency": "USD"})
    before = client.balance.retrieve().available[0].amount
    user.send("POST", "/v1/donations", by_card(event["id"], "tok_ok"), key="gift").expect(201)
    check(client.balance.retrieve().available[0].amount == before + 990, "the client sees the donation in the balance")
    renew(user, event["id"])


def test_localstripe_can_replace_the_sandbox(own_host, sandbox, start_cluster):
    """As far as it goes: it keeps no cards for later."""
    own_host.serve("localstripe", [sys.executable, "-c", LOCALSTRIPE, sandbox.port], sandbox.port)
    cluster = start_cluster(sandbox.url)
    user = cluster.operator
    hook = {"url": f"{cluster[2].url}/v1/gateway/callbacks", "secret": sandbox.callback_secret}
    assert request("POST", f"{sandbox.url}/_config/webhooks/gala", hook).status == 200
    money = {"amount": 5_000, "currency": "USD", "source": "pm_card_visa"}
    user.send("POST", "/v1/wallet/top-ups", money, key="top-up").expect(201)
    event = user.call("POST", "/v1/events", {"name": "A well", "currency": "USD"})
    donation = user.send("POST", "/v1/donations", by_card(event["id"], "pm_card_visa"), key="gift").expect(201).json
    # The only test card that localstripe declines when it is charged.
    user.send("POST", "/v1/donations", by_card(event["id"], "pm_card_chargeCustomerFail"), key="declined").expect(402)
    refund = user.send("POST", f"/v1/donations/{donation['id']}/refunds", {}, key="refund").expect(201).json
    check(refund["to"] == "card", "the donation goes back to the card")
    log = own_host.directory / "localstripe.log"
    eventually(lambda: "successfully delivered" in log.read_text(errors="replace"), "a node accepts its callbacks")
    report = user.call("POST", "/v1/verify")
    check(report["holds"], "verification passes")
