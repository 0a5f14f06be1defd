"""A node against an account with PayPal, a minimum balance, standalone fees and a restricted key."""

from urllib.parse import urlsplit

from harness import Cluster, Sandbox, check, eventually, request


def test_an_unusual_account_is_understood_or_reported(own_host):
    sandbox = Sandbox(own_host, api_key="rk_test_trial")
    gateway = sandbox.settings["gateway"] | {"methods": "card,paypal,ideal"}
    settings = {"gateway": gateway, "payments": {"feesBorneBy": "recipient"}}
    cluster = Cluster(own_host, size=1).configure(settings).bootstrap()
    sandbox.call_back(cluster)
    sandbox.start()
    user = cluster.operator
    event = user.send("POST", "/v1/events", {"name": "A well", "currency": "EUR"}, key="event").expect(201).json["id"]

    def give(method):
        source = {"type": "checkout", "returnUrl": "https://gala.example/back"}
        body = {"allocations": [{"eventId": event, "amount": 10_000}], "currency": "EUR", "source": source}
        gift = user.send("POST", "/v1/donations", body, key=method).expect(202).json
        page = sandbox.url + urlsplit(gift["nextAction"]["url"]).path
        request("POST", page, form={"number": "4242 4242 4242 4242", "method": method})
        path = f"/v1/payments/{gift['paymentId']}"
        eventually(lambda: user.call("GET", path).get("gatewayMethod") == method, f"a payment names {method}")

    def findings():
        check(not user.call("POST", "/v1/ledger/reconciliation")["differences"], "the books agree with the gateway")
        checks = user.call("GET", "/v1/cluster/checks")["checks"]
        return {each["name"]: each["detail"] for each in checks if each["status"] != "ok"}

    give("paypal")
    sandbox.dashboard("minimum-balance", amount=2_000)
    check(sandbox.dashboard("automatic-payout", currency="eur")["amount"] == 7_900, "a payout leaves the minimum")
    check(not findings().keys() & {"gateway-adjustment", "gateway-fees", "gateway-key"}, "that is no incident")

    sandbox.dashboard("fail-payout", payout=sandbox.dashboard("payout", currency="eur")["id"])
    check("account_closed" in findings().get("payout-failed", ""), "a failed payout is reported with its reason")

    sandbox.dashboard("fees", state="standalone")
    give("ideal")
    sandbox.dashboard("fee", currency="eur", amount=300)
    check("inline fees" in findings().get("gateway-fees", ""), "standalone fees are reported")

    sandbox.dashboard("permissions", denied="new-sessions")
    check("HTTP 403" in findings().get("gateway-key", ""), "a key that may not open a checkout is reported")
