"""A dinner with a sponsor's table, seated guests and a paddle raise that has begun."""

import datetime

from sampling import TIME_ZONE, Demo, evening

NAME = "Gala dinner"


def prepare(demo: Demo) -> str:
    organizer, today = demo.organizer, datetime.datetime.now(datetime.UTC).date()
    details = {"name": NAME, "currency": "USD", "capacity": 120, "goal": 2_000_000, "organizationId": demo.organization}
    details |= {"startsAt": evening(30), "timeZone": TIME_ZONE}
    event: str = organizer.post("/v1/events", details)["id"]
    api = f"/v1/events/{event}"
    table = organizer.post(f"{api}/ticket-types", {"name": "Table of ten", "price": 150_000, "admits": 10})["id"]
    seat = organizer.post(f"{api}/ticket-types", {"name": "Seat", "price": 17_500})["id"]
    organizer.post(f"{api}/tables", {"tables": [{"number": number, "size": 10} for number in range(1, 13)]})
    orders = [
        {"ticketTypeId": table, "name": "The village bakery", "payment": "cheque", "date": str(today)},
        {"ticketTypeId": seat, "name": "The speaker", "payment": "free"},
    ]
    for number, order in enumerate(orders, 1):
        party = organizer.post(f"{api}/staff-orders", order)["id"]
        organizer.ask("PUT", f"{api}/parties/{party}/table", {"table": number})
    for donor in demo.donors[:3]:
        held = donor.post("/v1/reservations", {"eventId": event, "items": [{"ticketTypeId": seat, "quantity": 2}]})
        donor.post(f"/v1/reservations/{held['id']}/payment", {"source": {"type": "card", "token": "tok_ok"}})
    parties = organizer.post(f"{api}/paddles", {})["parties"]
    for party, amount in zip(parties, (250_000, 100_000, 50_000), strict=False):
        organizer.post(f"{api}/commitments", {"paddle": party["paddle"], "amount": amount})
    return event


def create(demo: Demo) -> dict[str, str]:
    events = demo.organizer.items(f"/v1/events?organizationId={demo.organization}&status=open")
    event = next((each["id"] for each in events if each["name"] == NAME), None) or prepare(demo)
    return {"seating": f"/organize/{event}/seating", "paddles": f"/events/{event}/paddles"}
