"""A charity of each country profile. It uses only what feature level 4 has, so that a release can run it too."""

import datetime
import uuid
from typing import Any

from harness import Client, Cluster, gift

CARD = {"type": "card", "token": "tok_ok"}
# The name, currency, time zone, address and number of each charity.
CHARITIES = {
    "US": ("Prairie Homes Inc.", "USD", "America/Chicago", "5 Lake Street\nPeoria IL 61602", "12-3456789"),
    "CA": ("Harbour Homes", "CAD", "America/Halifax", "5 Water Street\nHalifax NS B3J 1A1", "123456789RR0001"),
    "FR": ("Un Toit pour Tous", "EUR", "Europe/Paris", "5 quai Saint-Vincent\n69001 Lyon", "W691234567"),
    "GB": ("Otter Valley Trust", "GBP", "Europe/London", "5 Quay Street\nBristol\nBS1 2JL", "1234567"),
    "DE": ("Obdach Ulm e.V.", "EUR", "Europe/Berlin", "Hafengasse 5\n89073 Ulm", "88041/12345"),
}
SETTINGS = {
    "US": {"signatory": "Ruth Miller, treasurer"},
    "CA": {"signatory": "Amelie Roy, treasurer", "placeOfIssue": "Halifax"},
    "FR": {
        "signatory": "Claire Martin, trésorière",
        "placeOfIssue": "Lyon",
        "purpose": "Hébergement d’urgence",
        "category": "Organisme d’intérêt général",
    },
    "GB": {},
    "DE": {
        "signatory": "Karin Roth, Schatzmeisterin",
        "placeOfIssue": "Ulm",
        "purpose": "Förderung des Wohlfahrtswesens",
        "taxOffice": "Ulm",
        "exemptionNotice": "Freistellungsbescheid für die letzten drei Jahre",
    },
}
HOMES = {
    "US": {"street": "1 Main Street", "town": "Springfield", "region": "IL", "postalCode": "62701"},
    "CA": {"street": "1 Spring Road", "town": "Halifax", "region": "NS", "postalCode": "b3h1a1"},
    "FR": {"street": "1 rue Haute", "town": "Lyon", "postalCode": "69001"},
    "GB": {"street": "1 Mill Lane", "town": "Bath", "postalCode": "ba11aa"},
    "DE": {"street": "Ringstraße 3", "town": "Ulm", "postalCode": "89073"},
}
NODE_SETTINGS = {"gateway": {"currencies": "USD,CAD,EUR,GBP"}}
RECENTLY = datetime.datetime.now(datetime.UTC).date() - datetime.timedelta(days=2)


class Charity:
    def __init__(self, cluster: Cluster, country: str, tag: str = "") -> None:
        name, self.currency, zone, address, number = CHARITIES[country]
        self.country = country
        self.owner = Client(cluster).sign_up(f"owner-{country.lower()}{tag}")
        self.donor = Client(cluster).sign_up(f"dora-{country.lower()}{tag}")
        if country in ("DE", "FR"):
            for user in (self.owner, self.donor):
                path = "/v1/users/me/notification-settings"
                user.must("PATCH", path, {"language": country.lower()}, version=user.ask("GET", path).headers["ETag"])
        self.id = self.post("/v1/organizations", {"name": name})["id"]
        self.api = f"/v1/organizations/{self.id}"
        cluster.operator.must("POST", self.api + "/approve")
        profile = {"address": address, "registrationNumber": number, "timeZone": zone, "country": country}
        self.owner.must("PUT", self.api + "/profile", profile)
        self.set_up()
        cause = {"name": "Winter shelter", "currency": self.currency, "organizationId": self.id}
        self.cause = self.post("/v1/events", cause)["id"]

    def post(self, path: str, body: Any, user: Client | None = None) -> Any:
        return (user or self.owner).must("POST", path, body, key=uuid.uuid4().hex)

    def set_up(self, **more: str) -> None:
        settings = {"country": self.country} | SETTINGS[self.country] | more
        self.owner.must("PUT", self.api + "/receipt-settings", settings)

    def give(self, amount: int) -> str:
        """Gives by card, with an address, and returns the donation's id."""
        body = gift(self.cause, amount, CARD) | {"currency": self.currency}
        body["taxReceipt"] = {"firstName": "Dora", "lastName": "Giver"} | HOMES[self.country]
        if self.country == "GB":
            body["giftAid"] = {"eventId": self.cause, "covers": "all"}
        return str(self.post("/v1/donations", body, self.donor)["id"])

    def record_cheque(self, amount: int, **more: Any) -> Any:
        donor = {"name": "Grace Hopper", "address": "2 Hill Road\n" + HOMES[self.country]["town"]}
        body = {"eventId": self.cause, "amount": amount, "date": str(RECENTLY), "method": "cheque", "donor": donor}
        return self.post(self.api + "/offline-gifts", body | more)

    def paper(self, gift_id: str) -> str:
        """Issues the receipt of a gift, and returns the path of its PDF file."""
        number = self.owner.must("GET", f"{self.api}/gifts/{gift_id}/receipt")["number"]
        return f"{self.api}/receipts/{number}/paper"


def download(user: Client, path: str) -> bytes:
    return bytes(user.ask("GET", path).expect(200).content)
