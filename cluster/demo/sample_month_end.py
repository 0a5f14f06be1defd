"""A closed month with a deposit, and card gifts that the sandbox has paid out."""

import contextlib
import datetime
import http.client

from sampling import Demo

SANDBOX_PORT = 7201
CHEQUES = {"Harold Finch": 12_000, "Priya Raman": 7_500}
CARD_GIFTS = (2_500, 10_000, 4_250)


def close_last_month(demo: Demo, api: str) -> None:
    # Two days back, so that the month is over in every time zone.
    month = (datetime.date.today() - datetime.timedelta(days=2)).replace(day=1) - datetime.timedelta(days=1)
    cheque = {"eventId": demo.causes[0], "date": str(month.replace(day=12)), "method": "cheque"}
    gifts = [
        demo.organizer.post(f"{api}/offline-gifts", cheque | {"amount": amount, "donor": {"name": name}})["id"]
        for name, amount in CHEQUES.items()
    ]
    deposit = {"date": str(month.replace(day=14)), "reference": "Slip 7", "giftIds": gifts}
    demo.organizer.post(f"{api}/deposits", deposit)
    demo.organizer.post(f"{api}/closed-months", {"month": f"{month:%Y-%m}"})


def pay_out_card_gifts(demo: Demo) -> None:
    source = {"type": "card", "token": "tok_ok"}
    for donor, amount in zip(demo.donors, CARD_GIFTS, strict=False):
        allocations = [{"eventId": demo.causes[0], "amount": amount}]
        donor.post("/v1/donations", {"allocations": allocations, "currency": "USD", "source": source})
    with contextlib.closing(http.client.HTTPConnection("127.0.0.1", SANDBOX_PORT, timeout=10)) as sandbox:
        headers = {"Content-Type": "application/x-www-form-urlencoded"}
        sandbox.request("POST", "/dashboard/automatic-payout", "currency=usd", headers)
        sandbox.getresponse().read()


def create(demo: Demo) -> dict[str, str]:
    root = f"/organizations/{demo.organization}"
    if not demo.organizer.items(f"/v1{root}/closed-months"):
        pay_out_card_gifts(demo)
        close_last_month(demo, f"/v1{root}")
    return {"the books": f"{root}/books", "payouts": f"{root}/books/payouts"}
