"""A helper who accepts each offer, approaches and works, so that one window shows a whole order."""

import datetime
import math
import threading
import time

from sampling import JSON, Demo

ME = "/v1/associates/me"
HOME = {"latitude": 47.3715, "longitude": 8.5417}
APPROACH_DEGREES = 0.0054  # 600 m
# The seconds that an order spends in each status. In the last, the helper counts announced cash.
SECONDS = {"accepted": 20, "arrived": 6, "started": 20, "unpaid": 3}


class SimulatedHelper:
    """Derives each step from the order as it is now, so it follows cancellations and resumes after a restart."""

    def __init__(self, demo: Demo) -> None:
        self.demo, self.user = demo, demo.donors[-1]
        self.stage = ("", "", "")
        self.stage_began = 0.0

    def run(self, is_over: threading.Event) -> None:
        # A node takes one position a second.
        while not is_over.wait(1.1):
            me = self.user.get(ME)
            for assignment in me["assignments"]:
                if not assignment["accepted"]:
                    self.attempt(f"{ME}/assignments/{assignment['requestId']}/accept", {})
            if me["order"]:
                self.work(me["order"])
            elif me["offer"]:
                self.attempt(f"/v1/offers/{me['offer']['id']}/accept", {})
            else:
                self.await_offers(me["online"])

    def attempt(self, path: str, body: JSON) -> None:
        """Ignores a refusal: the visitor may just have cancelled, stopped or paid."""
        self.user.ask("POST", path, body, f"demo-{time.time_ns()}")

    def move(self, place: JSON) -> None:
        now = datetime.datetime.now(datetime.UTC).isoformat(timespec="milliseconds")
        self.user.ask("PUT", "/v1/users/me/position", {**place, "accuracyMeters": 10, "at": now})

    def await_offers(self, is_online: bool) -> None:
        """Leaves the offers to a visitor who is online as a helper."""
        self.move(HOME)
        helpers = self.demo.organizer.items(f"/v1/organizations/{self.demo.organization}/associates")
        is_needed = not any(each["reachable"] and each["userId"] != self.user.id for each in helpers)
        if is_online != is_needed:
            self.user.ask("PUT", f"{ME}/shift", {"online": is_needed})
        # An order that is paid late is no longer the helper's current one.
        for order in self.user.items("/v1/orders?limit=5"):
            self.take_cash(order)

    def work(self, order: JSON) -> None:
        path, status, progress = f"/v1/orders/{order['id']}", order["status"], self.progress(order)
        distance = APPROACH_DEGREES * (1 - progress) if status == "accepted" else 0
        latitude = order["place"]["latitude"]
        self.move({**order["place"], "latitude": latitude - math.copysign(distance, latitude)})
        if progress < 1:
            return
        if status == "accepted":
            self.attempt(f"{path}/arrive", {})
        elif status == "arrived":
            self.start(path, order["requester"]["userId"])
        elif status == "started":
            self.attempt(f"{path}/stop", {})
        else:
            self.take_cash(order)

    def progress(self, order: JSON) -> float:
        """Returns the part of the order's current stage that has passed, from 0 to 1."""
        stage = (order["id"], order["status"], payment_status(order))
        if stage != self.stage:
            self.stage, self.stage_began = stage, time.monotonic()
        return min(1, (time.monotonic() - self.stage_began) / SECONDS.get(order["status"], 1))

    def start(self, path: str, requester: str) -> None:
        """Reads the code as its requester. The organizer sees those of their own orders and of callers."""
        reader = next((donor for donor in self.demo.donors if donor.id == requester), self.demo.organizer)
        if code := reader.get(path).get("code"):
            self.attempt(f"{path}/start", {"code": code})
        else:
            print(f"\nThe simulated helper cannot see your code. Ask as {self.demo.donors[0].username}.", flush=True)
            self.attempt(f"{path}/cancel", {})

    def take_cash(self, order: JSON) -> None:
        if payment_status(order) == "awaiting-cash":
            self.attempt(f"/v1/orders/{order['id']}/cash", {"received": True})


def payment_status(order: JSON) -> str:
    return str(order["payment"]["status"]) if order.get("payment") else ""
