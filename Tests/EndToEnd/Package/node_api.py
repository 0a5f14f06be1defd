"""Requests to a node inside a machine."""

import json

from harness import PASSWORD, gift, profile
from machine import do


class Site:
    """The API of a node, asked on its own machine."""

    def __init__(self, machine, address="http://127.0.0.1:7001", options=""):
        self.machine, self.address, self.options = machine, address, options

    def ask(self, method, path, body=None, token=None, key=None):
        headers = ["Content-Type: application/json"]
        if token:
            headers.append(f"Authorization: Bearer {token}")
        if key:
            headers.append(f"Idempotency-Key: {key}")
        command = f"curl -sS --max-time 30 {self.options} -X {method} {' '.join(repr(f'-H{h}') for h in headers)}"
        if body is not None:
            command += " --data-binary @-"
        answer = do(self.machine, f"{command} {self.address}{path}", json.dumps(body) if body is not None else None)
        return json.loads(answer) if answer else None

    def is_ready(self):
        return self.machine.call(f"curl -sf --max-time 5 {self.options} {self.address}/readyz").returncode == 0

    def sign_up(self, name):
        """Returns a new user's token, and a cause of theirs."""
        self.ask("POST", "/v1/users", profile(name))
        token = self.ask("POST", "/v1/sessions", {"username": name, "password": PASSWORD})["accessToken"]
        return token, self.ask("POST", "/v1/events", {"name": "A well for the village", "currency": "USD"}, token)["id"]

    def give(self, name):
        """Somebody signs up and gives 12.50 USD to a new cause."""
        token, event = self.sign_up(name)
        self.ask(
            "POST", "/v1/wallet/top-ups", {"amount": 5000, "currency": "USD", "source": "tok_ok"}, token, f"{name}-1"
        )
        status = self.ask("POST", "/v1/donations", gift(event, 1250), token, f"{name}-2").get("status")
        assert status == "succeeded", f"the donation is {status}"
        return event

    def raised(self, event):
        return self.ask("GET", f"/v1/events/{event}/totals")["raised"]["amount"]
