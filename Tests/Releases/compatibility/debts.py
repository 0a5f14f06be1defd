"""Steps for refunds in the gateway's dashboard, chargebacks, debts and reconciliation.

The debtor, dex, has nothing to do with any other topic, so no other payout depends on these debts.
"""
from .actor import BY_FORM, Actor, at_gateway
from .charities import IBAN
from .money import gift
from .payments import DONATE, by_card

RECONCILIATION = "/v1/ledger/reconciliation"


def steps(story):
    dex, root = Actor(story, "dex"), Actor(story, "root")
    dex.signs_up()
    event_debt(story, dex, root)
    wallet_debt(story, dex, root)
    for debtor, currency in (("users/${dex}", {"currency": "USD"}), ("events/${indebted}", {})):
        for kind in ("write-off", "repayment"):
            settlement = {"reason": "Agreed", "amount": 100, **currency}
            root(kind, f"POST /v1/{debtor}/debt/{kind}", settlement, debtor[0] + kind)
    root.reads("/v1/debts", "/v1/debts/settlements", "/v1/ledger/mode", "/v1/ledger/built-in-top-ups")
    dex.reads("/v1/wallet", "/v1/events/${indebted}/balance", "/v1/events/${indebted}/refunds")
    for method in ("POST", "GET"):
        root("reconciliation", f"{method} {RECONCILIATION}", **BY_FORM)


def find_intent(story):
    at_gateway(story, "the latest charge", "GET /v1/payment_intents?limit=1",
               keep={"intent": "/data/0/id", "ledger": "/data/0/metadata/gala_ledger"})


def event_debt(story, dex, root):
    dex("a cause", "POST /v1/events", {"name": "Indebted", "currency": "USD"}, save="indebted")
    dex("a gift", DONATE, by_card(5000, "tok_ok", "${indebted}"), "to-refund")
    find_intent(story)
    payout = {"from": "gifts", "amount": 4000, "bankAccount": IBAN}
    dex("a payout", "POST /v1/events/${indebted}/payouts", payout, "before-debt", save="payout")
    root("it is approved", "POST /v1/payouts/${payout}/approve")
    root("it is paid", "POST /v1/payouts/${payout}/pay", {"bankReference": "B-19"})
    at_gateway(story, "staff refund the gift", "POST /dashboard/refund", "intent=${intent}&amount=3000")
    dex.waits("the event has a debt", "/v1/events/${indebted}/balance", {"/debt": 2000})


def wallet_debt(story, dex, root):
    dex("another cause", "POST /v1/events", {"name": "Flagged", "currency": "USD"}, save="flagged")
    dex.tops_up(3000, "to-dispute")
    find_intent(story)
    dex("the money is spent", DONATE, gift(3000, "${flagged}"), "spent")
    payout = {"from": "gifts", "amount": 1000, "bankAccount": IBAN}
    dex("a payout", "POST /v1/events/${flagged}/payouts", payout, "flagged", save="saved.flaggedPayout")
    at_gateway(story, "the bank withdraws it", "POST /dashboard/dispute", "intent=${intent}", save="dispute")
    at_gateway(story, "for good", "POST /dashboard/close-dispute", "dispute=${dispute}&outcome=lost")
    dex.waits("the wallet has a debt", "/v1/wallet", {"/balances/0/debt": 3000})
    root.waits("the payout is flagged", "/v1/payouts/${saved.flaggedPayout}", {"/needsOverride": True})
    root("it needs an override", "POST /v1/payouts/${saved.flaggedPayout}/approve", refused=True)
