"""Cheques and cash that the demo's organization has recorded, with a donor who is entered twice."""

import datetime

from sampling import JSON, Demo

GIFTS: list[JSON] = [
    {
        "amount": 25_000,
        "method": "cheque",
        "reference": "No. 104",
        "donor": {"name": "Margaret Okafor", "address": "12 Orchard Lane\nMillbrook"},
    },
    {"amount": 50_000, "method": "transfer", "donor": {"name": "Millbrook Bakery", "email": "bakery@example.org"}},
    {"amount": 8_640, "method": "cash", "note": "Collection at the summer fair"},
    {"amount": 4_000, "method": "cheque", "donor": {"name": "M. Okafor", "address": "12 Orchard Lane\nMillbrook"}},
]


def create(demo: Demo) -> dict[str, str]:
    root = f"/organizations/{demo.organization}"
    if not demo.organizer.items(f"/v1{root}/gifts?source=offline"):
        for days, gift in enumerate(GIFTS, 1):
            date = datetime.date.today() - datetime.timedelta(days=days)
            demo.organizer.post(f"/v1{root}/offline-gifts", gift | {"eventId": demo.causes[0], "date": str(date)})
    pages = {name: f"{root}/{name}" for name in ("gifts", "donors", "receipts", "imports")}
    return pages | {"duplicates": f"{root}/duplicate-donors"}
