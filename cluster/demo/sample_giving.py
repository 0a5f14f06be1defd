"""A sponsor matches the gifts to the first cause, and a donor dedicates one."""

from sampling import Demo


def create(demo: Demo) -> dict[str, str]:
    cause = demo.causes[0]
    pledges = f"/v1/events/{cause}/pledges"
    if not demo.organizer.get(pledges)["items"]:
        pledge = demo.organizer.post(pledges, {"sponsor": "The corner bakery", "limit": 500_000})
        gift = {
            "allocations": [{"eventId": cause, "amount": 2_500}],
            "currency": pledge["currency"],
            "source": {"type": "card", "token": "tok_ok"},
            "coverFee": True,
            "showName": True,
            "inHonorOf": "Grandma Rosa",
        }
        # The demo also runs without a payment gateway, and then does without this gift.
        demo.donors[0].ask("POST", "/v1/donations", gift, key="sample-dedicated-gift")
    return {"matching": f"/organize/{cause}/matching"}
