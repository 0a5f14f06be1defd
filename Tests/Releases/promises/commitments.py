"""Steps for the promises that guests make at the dinner of dinners.py, and for their payment in parts."""
from .actor import Actor
from .dinners import DINNER, FRIENDS
from .payments import card

OWN = "/v1/reservations/${saved.booking}/commitments"
GUEST = DINNER + "/promisers/${saved.promiser}"
BALANCES = [f"{DINNER}/{part}" for part in ("promisers", "commitments", "paddle-raise")]


def promise(tess, paddle, amount, variable, **more):
    tess("a paddle is raised", f"POST {DINNER}/commitments", {"paddle": paddle, "amount": amount}, variable,
         save=variable, **more)


def pay_offline(tess, name, key, **payment):
    tess(name, f"POST {DINNER}/commitment-payments", {"method": "transfer", "date": "2080-01-01", **payment}, key)


def steps(story):
    tess, dora = Actor(story, "tess"), Actor(story, "dora")
    tess("the levels", f"PUT {DINNER}/raise-levels", {"levels": [100000, 60000, 25000, 5000]})
    dora("the screen may name her", f"PUT {OWN}/consent", {"showName": True})
    promise(tess, 101, 25000, "open")
    promise(tess, 101, 100000, "misheard")
    tess("that was a mistake", f"POST {DINNER}/commitments/${{misheard}}/undo")
    dora("a part by card", f"POST {OWN}/payment", {"amount": 25000, "part": 10000, "source": card("tok_ok")}, "part")
    promise(tess, 102, 5000, "unpaid")
    tess("it is written off", f"POST {DINNER}/commitments/${{unpaid}}/write-off")
    promise(tess, 102, 60000, "settled")
    pay_offline(tess, "a smaller amount settles it", "settle", commitmentIds=["${settled}"], amount=50000)
    of_a_guest(tess)
    tess.reads(*BALANCES, DINNER + "/raise-levels")
    dora.reads(OWN)


def of_a_guest(tess):
    promise(tess, 103, 100000, "pledged", keep={"saved.promiser": "/promiserId"})
    tess("the guest's address", f"PUT {GUEST}/address", {"email": "hugh-${run}@example.org"})
    pay_offline(tess, "an instalment", "instalment", promiserId="${saved.promiser}", amount=30000, keepRestDue=True)
    gift = {"eventId": "${saved.dinner}", "amount": 20000, "date": "2080-01-01", "method": "cheque"}
    tess("a separate gift", f"POST {FRIENDS}/offline-gifts", {**gift, "donor": {"name": "Bell Fund"}}, "separate",
         save="saved.attached")
    tess("it is attached", f"POST {GUEST}/attached-gifts", {"giftId": "${saved.attached}"})


def resume(story):
    """Pays the stored promises."""
    tess, dora = Actor(story, "tess"), Actor(story, "dora")
    dora("the rest by card", f"POST {OWN}/payment", {"amount": 15000, "source": card("tok_ok")}, "rest")
    tess("a gift is detached", f"DELETE {GUEST}/attached-gifts/${{saved.attached}}")
    pay_offline(tess, "all that is due", "last-instalment", promiserId="${saved.promiser}")
    for path in BALANCES:
        tess("each amount counts once", "GET " + path)
