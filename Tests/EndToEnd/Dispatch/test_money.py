"""Pays and refunds orders in every way, on a real three-node cluster with the sandbox gateway.

Wallet, cash, each test card, the hosted page and a bank's confirmation; refunds in Gala and in the gateway's dashboard;
won and lost disputes; a payout and a repayment. Then it checks that:

  - the associate's balance is what the orders, credit notes and chargebacks add up to;
  - the report of orders has the totals and the net tax of the invoices, and pdftotext finds an invoice's text;
  - `galactl ledger reconcile` and `galactl verify` find nothing.
"""

import json

from Dispatch.parties import Associate, Manager, Requester
from harness import Cluster, Sandbox, request, say, wait_for

# 1,000 and 10 minutes at 50, with 8.1 % tax and 15 % commission.
TOTAL, TAX, COMMISSION = 1_622, 122, 225
BACK = "https://gala.example/back"


class Scene:
    def __init__(self, cluster):
        self.cluster, self.sandbox = cluster, cluster.sandbox
        self.manager = Manager(cluster)
        self.associate = Associate(cluster, 0, self.manager)
        self.requester = Requester(cluster, 0)
        self.service = self.manager.service(name="Song & <b>dance</b>", minuteFee=50, minimumMinutes=10)
        self.associate.shift(True)

    def finished(self, **members):
        """Returns the path of an order whose work is done."""
        self.associate.report()
        self.requester.request(self.service, **members)
        offer = wait_for(lambda: self.associate.call("GET", "/v1/associates/me")["offer"], "an offer")
        path = "/v1/orders/" + self.associate.call("POST", f"/v1/offers/{offer['id']}/accept")["id"]
        code = {"code": self.requester.call("GET", path)["code"]}
        for step in ("arrive", "start"):
            self.associate.call("POST", f"{path}/{step}", code)
        self.associate.call("POST", f"{path}/stop")
        return path

    def pay(self, path, source, status, tip=0):
        return self.requester.ask("POST", f"{path}/payment", {"source": source, "tip": tip}).expect(*status).json

    def until(self, path, what, holds):
        return wait_for(lambda: holds(order := self.manager.call("GET", path)) and order, f"{path} to be {what}")

    def reaches(self, path, status):
        return self.until(path, status, lambda order: order["status"] == status)

    def by_card(self, token, tip=0):
        path = self.finished()
        self.pay(path, {"type": "card", "token": token}, (200, 202), tip)
        self.reaches(path, "closed")
        return path

    def refund(self, path, to, **body):
        refund = self.manager.call("POST", f"{path}/refunds", body)

        def has_arrived():
            found = self.manager.call("GET", f"/v1/refunds/{refund['id']}")
            return (found["status"], found["to"]) == ("succeeded", to)

        wait_for(has_arrived, f"a refund to the {to}")
        return refund

    def balance(self):
        return self.associate.call("GET", "/v1/associates/me")["balances"][0]["amount"]

    def download(self, path, accept="*/*"):
        return self.manager.client.send("GET", path, headers={"Accept": accept}, node=2).expect(200).content


def pay_without_cards(scene):
    path = scene.finished()
    scene.pay(path, {"type": "cash"}, (202,), tip=78)
    scene.associate.call("POST", f"{path}/cash", {"received": False})
    assert not scene.associate.call("GET", "/v1/associates/me")["balances"], "unconfirmed cash is the associate's debt"
    assert scene.associate.call("POST", f"{path}/cash", {"received": True})["bill"]["total"] == 1_700, "the tip is lost"
    assert scene.balance() == -TAX - COMMISSION, f"after cash, the balance is {scene.balance()}"
    scene.associate.call("POST", "/v1/wallet/top-ups", {"amount": 100, "currency": "USD", "source": "tok_ok"})
    scene.associate.call("POST", "/v1/associates/me/repayments", {"amount": 100, "currency": "USD"})
    scene.refund(path, "cash", amount=500)

    code = {"code": "spring", "currency": "USD", "percentOff": 10, "maxDiscount": 500, "budget": 1_000}
    code["organizationId"] = scene.manager.path.rsplit("/", 1)[1]
    scene.cluster.operator.call("POST", "/v1/dispatch/promo-codes", code)
    path = scene.finished(promoCode="SPRING")
    invoice = scene.pay(path, {"type": "wallet"}, (200,), tip=200)["invoiceId"]
    note = scene.refund(path, "wallet", amount=659, reason="Late")["creditNoteId"]
    scene.manager.call("POST", f"{scene.finished()}/waive", {"reason": "A gift"})
    say("cash, wallet, promo code and waiver")
    return invoice, note


def pay_with_cards(scene):
    for token in ("tok_ok", "tok_late", "tok_timeout", "tok_twice", "tok_early", "tok_reordered"):
        scene.by_card(token, tip=7)
    path = scene.finished()
    scene.pay(path, {"type": "card", "token": "tok_declined"}, (402,))
    scene.pay(path, {"type": "card", "token": "tok_late_declined"}, (202, 402))
    scene.reaches(path, "unpaid")
    page = scene.pay(path, {"type": "checkout", "returnUrl": BACK}, (202,))
    scene.requester.call("POST", f"/v1/payments/{page['payment']['id']}/cancel")
    scene.reaches(path, "unpaid")
    page = scene.pay(path, {"type": "checkout", "returnUrl": BACK}, (202,))
    scene.sandbox.enter_card(page["nextAction"]["url"]).expect(303)
    scene.reaches(path, "closed")
    path = scene.finished()
    action = scene.pay(path, {"type": "card", "token": "tok_action", "returnUrl": BACK}, (202,))["nextAction"]
    assert request("GET", action["url"]).status < 400
    scene.reaches(path, "closed")
    say("cards: at once, late, without a response, declined, on the hosted page, with a confirmation")


def take_back(scene):
    scene.refund(scene.by_card("tok_ok"), "card")
    scene.refund(scene.by_card("tok_refund_late"), "card", amount=333)
    scene.refund(scene.by_card("tok_refund_fails"), "wallet", amount=777)
    path = scene.by_card("tok_ok")
    intent = scene.requester.call("GET", "/v1/users/me/export")["payments"][0]["gatewayPaymentId"]
    scene.sandbox.dashboard("refund", intent=intent, amount=400)
    scene.until(path, "refunded", lambda order: order["payment"]["refunded"] == 400)
    scene.until(scene.by_card("tok_dispute_lost"), "charged back", lambda order: order["payment"]["disputed"] == TOTAL)
    path = scene.by_card("tok_dispute_won")

    def is_won():
        return [entry["event"] for entry in scene.manager.items(f"{path}/history")].count("dispute-changed") == 2

    wait_for(is_won, "a won dispute")
    say("refunds: to the card, late, failing, in the dashboard; a lost and a won dispute")


def check_books(scene):
    invoices = scene.manager.items(f"{scene.manager.path}/invoices")
    # The repayment and the lost dispute.
    expected = 100 - (TOTAL - TAX - COMMISSION)
    for each in invoices:
        gain = each["bill"]["earnings"] - (each["bill"]["total"] if each["paidBy"] == "cash" else 0)
        expected += gain if each["kind"] == "invoice" else -gain
    assert scene.balance() == expected, f"the balance is {scene.balance()}, and the documents say {expected}"
    body = {"amount": expected, "currency": "USD", "bankAccount": "DE02 1203"}
    payout = scene.associate.call("POST", "/v1/associates/me/payouts", body)["id"]
    assert payout in scene.cluster.galactl("payout", "list").stdout, "galactl does not list the payout"
    scene.cluster.galactl("payout", "approve", payout)
    scene.cluster.galactl("payout", "pay", payout, "--reference", "SEPA-1", "--yes")
    assert scene.balance() == 0, "the payout has left a balance"

    report = {"report": "orders", "format": "json", "organizationId": scene.manager.path.rsplit("/", 1)[1]}
    path = "/v1/reports/" + scene.manager.call("POST", "/v1/reports", report)["id"]
    wait_for(lambda: scene.manager.call("GET", path)["status"] == "ready", "the report")
    table = json.loads(scene.download(f"{path}/file"))
    rows = [dict(zip((column["name"] for column in table["columns"]), row, strict=True)) for row in table["rows"]]
    reported = {row["invoice"]: row["amount"] for row in rows if row["amount"] is not None}
    issued = {each["number"]: each["bill"]["total"] for each in invoices if each["kind"] == "invoice"}
    assert reported == issued, f"the report has {reported}, and the invoices are {issued}"
    tax = sum(each["bill"]["tax"] * (1 if each["kind"] == "invoice" else -1) for each in invoices)
    # The lost dispute has no credit note.
    assert sum(row["netTax"] or 0 for row in rows) == tax - TAX, f"the documents have {tax} of tax, unlike {rows}"
    entries = scene.associate.items("/v1/associates/me/entries")
    assert sum(entry["amount"] for entry in entries) == 0, f"the entries differ from the balance: {entries}"
    scene.cluster.galactl("ledger", "reconcile")
    scene.cluster.galactl("verify")
    say(f"{len(rows)} orders and {len(invoices)} documents tie to the ledger, the gateway and the report")


def check_documents(scene, invoice, note):
    for name, number, total in (("invoice", invoice, "16.59"), ("credit-note", note, "−6.59")):
        page = scene.download(f"/v1/invoices/{number}", "text/html")
        (scene.cluster.directory / f"{name}.html").write_bytes(page)
        assert b"Song &amp; &lt;b&gt;dance" in page and total.encode() in page, f"the {name}'s page is {page}"
        file = scene.cluster.directory / f"{name}.pdf"
        file.write_bytes(scene.download(f"/v1/invoices/{number}/paper"))
        text = scene.cluster.host.run(["pdftotext", "-layout", file, "-"]).stdout
        assert "Song & <b>dance</b>" in text and total in text, f"the {name}'s PDF says {text}"


def test_payments_and_refunds_of_orders_tie_to_the_books(own_host):
    scene = Scene(Cluster(own_host).configure(sandbox=Sandbox(own_host), certificates=True).bootstrap())
    check_documents(scene, *pay_without_cards(scene))
    pay_with_cards(scene)
    take_back(scene)
    check_books(scene)
