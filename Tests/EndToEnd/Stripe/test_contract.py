"""Checks all traffic between three nodes and `gala sandbox` against the types of Stripe's official package.

A proxy in each direction records requests, responses and callbacks while every kind of card payment is made. The
installed `stripe` must be the release for the API version that the nodes request (requirements-contract.txt).
"""
import collections
import contextlib
from datetime import UTC, datetime, timedelta
from http.server import BaseHTTPRequestHandler
from pathlib import Path
from urllib.parse import urlsplit

import stripe
import stripe_types
from harness import Failed, check, eventually, request, say

GOOD_CARD = "4242 4242 4242 4242"
BAD_CARD = "4000 0000 0000 0002"
CHECKOUT = {"type": "checkout", "returnUrl": "https://gala.example/back"}
# The nodes read these lists only for renewals and after a restore.
UNUSED_BY_NODES = ("GET /v1/payment_intents", "GET /v1/checkout/sessions", "GET /v1/disputes")
ONLY_PROBED = {"GET /v1/charges/{id}", "GET /v1/setup_intents/{id}"}

Exchange = collections.namedtuple("Exchange", "method target headers request status response")


def proxy(host, upstream, log):
    """Starts a server that forwards to the URL `upstream`, and returns its own URL."""

    class Handler(BaseHTTPRequestHandler):
        def forward(self):
            body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
            try:
                response = request(self.command, upstream + self.path, body, dict(self.headers), timeout=90)
            except OSError:
                return
            status, content = response.status, response.content
            log.append(Exchange(self.command, self.path, self.headers, body.decode(), status, content.decode()))
            # The caller may have timed out.
            with contextlib.suppress(OSError):
                self.send_response(status)
                self.send_header("Content-Length", str(len(content)))
                self.end_headers()
                self.wfile.write(content)

        do_GET = do_POST = do_DELETE = forward

    return host.serve_http(Handler)


class Scenario:
    """Uses every feature that talks to the gateway."""

    def __init__(self, user, sandbox, requests):
        self.user = user
        self.dashboard = sandbox.dashboard
        self.sandbox = sandbox
        self.requests = requests
        self.keys = 0
        self.event = self.post("/v1/events", {"name": "Brunnen für Zoë & Co", "currency": "USD"}, 201)["id"]

    def post(self, path, body, *statuses):
        self.keys += 1
        return self.user.send("POST", path, body, key=f"contract-{self.keys}").expect(*statuses).json

    def give(self, source, *statuses, path="/v1/donations", **more):
        source = {"type": "card", "token": source} if isinstance(source, str) else source
        gift = {"allocations": [{"eventId": self.event, "amount": 10_000}], "currency": "USD", "source": source}
        return self.post(path, {**gift, **more}, *statuses)

    def enter_card(self, response, number):
        return self.sandbox.enter_card(response["nextAction"]["url"], number).status

    def wait_for(self, path, holds, what):
        eventually(lambda: holds(self.user.send("GET", path).json), what)

    def wait_for_request(self, name, what):
        eventually(lambda: any(endpoint_of(each) == name for each in self.requests), what)

    def newest_intent(self):
        return self.sandbox.call("GET", "/v1/payment_intents")["data"][0]["id"]

    def checkout(self):
        gift = self.give(CHECKOUT, 202)
        check(self.enter_card(gift, BAD_CARD) == 200 and self.enter_card(gift, GOOD_CARD) == 303, "a second card pays")
        self.wait_for(f"/v1/donations/{gift['id']}", lambda found: found["status"] == "succeeded", "the gift succeeds")
        refund = {"allocations": [{"eventId": self.event, "amount": 1_000}]}
        self.post(f"/v1/donations/{gift['id']}/refunds", refund, 201, 202)

        top_up = self.post("/v1/wallet/top-ups", {"amount": 5_000, "currency": "USD", "source": CHECKOUT}, 202)
        self.enter_card(top_up, GOOD_CARD)
        self.wait_for("/v1/wallet", lambda found: any(b["amount"] for b in found["balances"]), "a top-up arrives")

        seat = self.post(f"/v1/events/{self.event}/ticket-types", {"name": "Seat", "price": 1_200}, 201)["id"]
        order = {"eventId": self.event, "items": [{"ticketTypeId": seat, "quantity": 1}]}
        path = f"/v1/reservations/{self.post('/v1/reservations', order, 201)['id']}"
        self.enter_card(self.post(f"{path}/payment", {"source": CHECKOUT}, 202), BAD_CARD)
        self.user.call("DELETE", path)
        self.wait_for_request("POST /v1/checkout/sessions/{id}/expire", "releasing a hold expires its session")

    def recurring(self):
        gift = self.give(CHECKOUT, 202, path="/v1/recurring-gifts", interval="monthly")
        path = f"/v1/recurring-gifts/{gift['id']}"
        self.enter_card(gift, GOOD_CARD)
        self.wait_for(path, lambda found: found["status"] == "active", "a monthly gift starts")
        self.enter_card(self.post(f"{path}/card", {"source": CHECKOUT}, 202), GOOD_CARD)
        self.wait_for_request("POST /v1/payment_methods/{id}/detach", "a new card replaces the old one")
        soon = {"nextAt": (datetime.now(UTC) + timedelta(seconds=2)).isoformat()}
        self.user.call("PATCH", path, soon, version=self.user.send("GET", path).headers["ETag"])
        eventually(lambda: any("off_session=true" in each.request for each in self.requests), "the new card is charged")
        self.give("tok_ok", 201, 202, path="/v1/recurring-gifts", interval="monthly")

    def tokens(self):
        self.give("tok_declined", 402)
        self.give("tok_wrong_mode", 503)
        self.give("tok_late", 201, 202)
        action = self.give({"type": "card", "token": "tok_action", "returnUrl": CHECKOUT["returnUrl"]}, 202)
        self.sandbox.send("GET", urlsplit(action["nextAction"]["url"]).path)
        gift = self.give("tok_refund_late", 201)
        self.dashboard("callbacks", state="lost")
        self.post(f"/v1/donations/{gift['id']}/refunds", {}, 202)
        self.wait_for_request("GET /v1/refunds", "a pending refund is polled")
        self.dashboard("callbacks", state="sent")

    def automatic_payout(self):
        def is_requested(part):
            self.user.send("POST", "/v1/ledger/reconciliation")
            return any(part in each.target and each.status == 200 for each in self.requests)

        payout = self.dashboard("automatic-payout", currency="usd", state="in_progress")["id"]
        eventually(lambda: is_requested(f"/v1/payouts/{payout}"), "an automatic payout is fetched")
        check(not is_requested(f"payout={payout}"), "its transactions are not listed before they are complete")
        self.dashboard("reconcile-payout", payout=payout)
        eventually(lambda: is_requested(f"payout={payout}"), "then they are listed")

    def finding(self, name):
        """Returns what `doctor` objects to under a name, or an empty text."""
        checks = self.user.call("GET", "/v1/cluster/checks")["checks"]
        return " ".join(each["detail"] for each in checks if each["name"] == name and each["status"] != "ok")

    def troubled_account(self):
        self.dashboard("permissions", denied="refunds")
        check("Refunds (write)" in self.finding("gateway-key"), "a missing permission is named")
        self.dashboard("permissions", denied="")
        self.dashboard("account", state="paused")
        self.give("tok_ok", 503)
        check("cannot currently" in self.finding("gateway-key"), "a paused account is found")
        self.dashboard("account", state="active")
        self.dashboard("methods", inactive="paypal")
        self.enter_card(self.give(CHECKOUT, 202), GOOD_CARD)
        check("paypal" in self.finding("gateway-methods"), "an inactive method is reported, and cards still pay")
        self.dashboard("methods", inactive="")

        gift = self.give("tok_ok", 201)
        refunds = f"/v1/refunds?payment_intent={self.newest_intent()}"

        def attempts():
            return [each["status"] for each in self.sandbox.call("GET", refunds)["data"]]

        self.dashboard("funds", state="empty")
        self.post(f"/v1/donations/{gift['id']}/refunds", {}, 202)
        self.dashboard("expire-refunds")
        eventually(lambda: attempts() == ["pending", "failed"], "an unfunded refund is repeated")
        check("Add funds" in self.finding("refund-funds"), "the operator is asked for funds")
        self.dashboard("top-up", currency="usd", amount=10_000)
        eventually(lambda: not self.finding("refund-funds"), "a top-up ends the incident")
        self.dashboard("contribution", currency="usd", amount=30)
        self.dashboard("adjustment", currency="usd", amount=-5)

    def webhook_endpoint(self, gateway, headers, url, received):
        """Sends the requests of `galactl setup`, which needs root. StripeAccountTests ties the file to the client."""
        def send(line, endpoint=""):
            method, target, *form = line.replace("ID", endpoint).replace("URL", url).split()
            return request(method, gateway + target, form[0].encode() if form else None, headers).expect().json

        create, *others = Path(__file__).with_name("webhook-requests.txt").read_text().splitlines()
        made = send(create)
        self.give("tok_ok", 201)
        eventually(lambda: received, "a new endpoint gets events")
        stripe.Webhook.construct_event(received[0].request, received[0].headers["Stripe-Signature"], made["secret"])
        for line in others:
            send(line, made["id"])

    def outside_gala(self):
        self.give("pm_card_visa", 201)
        intent = self.newest_intent()
        self.dashboard("fail-refund", refund=self.dashboard("refund", intent=intent, amount=500)["id"])
        dispute = self.dashboard("dispute", intent=intent)["id"]
        eventually(lambda: "Deadline" in self.finding("dispute"), "a dispute is reported with its deadline")
        self.dashboard("close-dispute", dispute=dispute, outcome="lost", amount=3_000)
        self.dashboard("fee", currency="usd", amount=7)
        self.dashboard("fail-payout", payout=self.dashboard("payout", currency="usd", amount=100)["id"])
        self.dashboard("convert", currency="usd", to="eur", rate="1.17")
        self.give("tok_ok", 201)
        dispute = self.dashboard("dispute", intent=self.newest_intent())["id"]
        self.dashboard("close-dispute", dispute=dispute, outcome="won")
        self.wait_for_request("GET /v1/disputes/{id}", "a dispute is fetched")
        self.dashboard("key", state="expired")
        self.give(CHECKOUT, 503)
        self.dashboard("key", state="valid")

        def is_reconciled():
            report = self.user.send("POST", "/v1/ledger/reconciliation")
            return report.status == 200 and report.json["balances"] and not report.json["differences"]

        eventually(is_reconciled, "reconciliation finds no difference")
        check(self.user.call("POST", "/v1/verify")["holds"], "verification passes")


def endpoint_of(exchange):
    return stripe_types.endpoint(exchange.method, urlsplit(exchange.target).path)


def errors_of(exchange):
    name = endpoint_of(exchange)
    if name is None:
        return ["unknown endpoint"]
    form = exchange.request if exchange.method == "POST" else urlsplit(exchange.target).query
    errors = [f"request: {error}" for error in stripe_types.request_errors(name, form)]
    if exchange.headers["Stripe-Version"] != stripe.api_version:
        errors.append(f"request: Stripe-Version is {exchange.headers['Stripe-Version']}, not {stripe.api_version}")
    return errors + [f"response: {e}" for e in stripe_types.response_errors(name, exchange.status, exchange.response)]


def check_the_check(requests):
    """Damages recorded traffic, so that a check that accepts everything cannot pass."""
    session = next(each for each in requests if each.target == "/v1/checkout/sessions" and "donate" in each.request)
    page = next(each for each in requests if '"reporting_category"' in each.response and "data.source" in each.target)
    damages = [
        (session, "request", "submit_type=", "submit_kind="), (session, "request", "=donate", "=give"),
        (session, "request", "expires_at=", "expires_at=x"), (session, "request", "%5Bcurrency%5D", "%5Bunit%5D"),
        (session, "response", '"payment_status"', '"paid_status"'), (session, "response", '"open"', '"opened"'),
        (session, "request", "%5Benabled%5D=false", "%5Benabled%5D=true"),
        (session, "request", "=paypal", "=cheque"), (session, "request", "descriptor_suffix", "descriptor_end"),
        (page, "target", "data.source.payment_intent", "data.source.amount"),
        (page, "response", '"captured" : true', '"captured" : "yes"'),
    ]
    for exchange, part, old, new in damages:
        damaged = exchange._replace(**{part: getattr(exchange, part).replace(old, new)})
        if not errors_of(damaged):
            raise Failed(f"{new} instead of {old} in a {part} goes unnoticed")
    say(f"{len(damages)} deliberately wrong fields are detected")


def test_all_gateway_traffic_fits_the_official_types(own_host, sandbox, start_cluster):
    requests, callbacks = [], []
    gateway = proxy(own_host, sandbox.url, requests)
    cluster = start_cluster(gateway, methods="card,paypal,ideal")
    sandbox.callbacks = [proxy(own_host, cluster[2].url, callbacks) + "/v1/gateway/callbacks"]
    scenario = Scenario(cluster.operator, sandbox.start("--managed-payments", "on"), requests)
    for part in (
        scenario.checkout, scenario.automatic_payout, scenario.recurring, scenario.tokens, scenario.troubled_account,
        scenario.outside_gala,
    ):
        part()
    headers = {"Authorization": f"Bearer {sandbox.api_key}", "Stripe-Version": stripe.api_version}
    received = []
    scenario.webhook_endpoint(gateway, headers, proxy(own_host, sandbox.url, received) + "/hooks/new", received)
    for name in UNUSED_BY_NODES:
        query = "?customer=cus_none" if "payment_intents" in name else f"?payment_intent={scenario.newest_intent()}"
        request("GET", gateway + name.split()[1] + query, headers=headers)

    requests, callbacks = list(requests), list(callbacks)
    errors = {f"{endpoint_of(each) or each.target}: {error}" for each in requests for error in errors_of(each)}
    errors |= {f"callback: {error}" for each in callbacks for error in stripe_types.event_errors(each.request)}
    if errors:
        raise Failed(f"traffic does not fit stripe {stripe.VERSION}:\n  " + "\n  ".join(sorted(errors)[:40]))
    # The probe of permissions would make every endpoint look used.
    used = {endpoint_of(each) for each in requests if "gala_probe" not in each.target + each.request}
    used |= {endpoint_of(each) for each in requests} & ONLY_PROBED
    unused = stripe_types.ENDPOINTS.keys() - used
    check(not unused, f"all {len(stripe_types.ENDPOINTS)} endpoints are used {sorted(unused) or ''}".rstrip())
    say(f"{len(requests)} requests, their responses and {len(callbacks)} callbacks fit stripe {stripe.VERSION}")
    check_the_check(requests)
