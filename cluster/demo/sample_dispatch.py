"""Two services, two helpers, a promo code, and one order that is paid and rated.

The second zone and the search cover the whole earth, so that the browser's own location works wherever the demo runs.
"""

import datetime
import sys
import time

from sampling import JSON, Demo, User
from simulated_helper import SimulatedHelper

PLACE = {"latitude": 47.3769, "longitude": 8.5417}
EARTH_METERS = 20_100_000
ZONES = [
    {"name": "Zurich", **PLACE, "radiusMeters": 15_000},
    {"name": "Anywhere else", **PLACE, "radiusMeters": EARTH_METERS, "surcharge": 500},
]
TERMS = {"currency": "USD", "zones": ZONES, "taxBasisPoints": 800, "cancelFee": 500, "minimumMinutes": 15}
SERVICES: list[JSON] = [
    {"name": "Carry and lift", "skills": ["lifting"], "minuteFee": 40, **TERMS},
    {"name": "Company for a visit", "baseFee": 500, "minuteFee": 25, **TERMS},
]


def put(user: User, path: str, body: JSON) -> None:
    status, answer = user.ask("PUT", path, body)
    if status >= 300:
        sys.exit(f"demo: PUT {path} returned {status}: {answer}")


def wait_for_offer(helper: User) -> str:
    end = time.monotonic() + 60
    while time.monotonic() < end:
        if offer := helper.get("/v1/associates/me")["offer"]:
            return str(offer["id"])
        time.sleep(0.2)
    sys.exit("demo: the helper got no offer within a minute")


def go_online(helper: User, place: JSON) -> None:
    now = datetime.datetime.now(datetime.UTC).isoformat(timespec="milliseconds")
    put(helper, "/v1/users/me/position", {**place, "accuracyMeters": 10, "at": now})
    put(helper, "/v1/associates/me/shift", {"online": True})


def serve_one_order(service: str, requester: User, helper: User) -> None:
    go_online(helper, PLACE)
    details = {"address": "9 Mill Lane", "note": "Twelve folding tables, one flight of stairs.", "minutes": 15}
    requester.post("/v1/dispatch/requests", {"serviceId": service, "place": PLACE, **details})
    order = "/v1/orders/" + helper.post(f"/v1/offers/{wait_for_offer(helper)}/accept", {})["id"]
    code = {"code": requester.get(order)["code"]}
    helper.post(f"{order}/arrive", code)
    helper.post(f"{order}/start", code)
    helper.post(f"{order}/stop", {})
    helper.post(f"{order}/cash", {"received": True, "tip": 200})
    requester.post(f"{order}/feedback", {"rating": 5, "comment": "Quick and careful."})
    helper.post(f"{order}/feedback", {"rating": 5})
    put(helper, "/v1/associates/me/shift", {"online": False})


def create(demo: Demo) -> dict[str, str]:
    organization = f"/v1/organizations/{demo.organization}"
    requester, helper = demo.donors[0], demo.donors[1]
    if not demo.organizer.items(f"{organization}/services"):
        services = [demo.organizer.post(f"{organization}/services", service)["id"] for service in SERVICES]
        put(demo.organizer, f"{organization}/associates/{helper.id}", {"skills": ["lifting"]})
        serve_one_order(services[0], requester, helper)
    # These also apply to the data of an earlier demo.
    put(demo.organizer, f"{organization}/associates/{SimulatedHelper(demo).user.id}", {"skills": ["lifting"]})
    for service in demo.organizer.items(f"{organization}/services"):
        if service["searchMeters"] != EARTH_METERS and any(service["name"] == each["name"] for each in SERVICES):
            demo.organizer.patch(f"{organization}/services/{service['id']}", {"searchMeters": EARTH_METERS})
    if demo.admin and not demo.admin.items("/v1/dispatch/promo-codes"):
        code = {"code": "HELLO", "currency": "USD", "percentOff": 10, "maxDiscount": 500, "budget": 50_000}
        demo.admin.post("/v1/dispatch/promo-codes", code | {"organizationId": demo.organization})
    place = f"{PLACE['latitude']},{PLACE['longitude']}"
    return {
        "ask for help": f"/helpers?place={place}",
        f"help as {helper.username}": "/associate",
        "the board": f"/dispatch/{demo.organization}/board",
    }
