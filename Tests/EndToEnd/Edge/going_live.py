#!/usr/bin/env python3
"""Follows docs/GOING-LIVE.md from the package's settings to the first gift. The sandbox, with a live key, takes the
place of Stripe and of the mail server.

EXAMPLE
  Tests/EndToEnd/Edge/going_live.py --programs .build/debug
"""
import base64
import json
import os
import re
import urllib.parse
import urllib.request
from typing import Any

from harness import NODES, PASSWORD, ROOT, Trial, check, eventually, free_ports, main, profile, server

DECLINES_PER_ADDRESS = 3


def write(trial: Trial, name: str, content: object) -> str:
    path = trial.directory / name
    path.touch(0o600)
    path.write_text(json.dumps(content))
    return str(path)


def follow_manual(trial: Trial, settings: dict[str, Any], smtp_port: int) -> None:
    """Applies the manual's JSON fragments, with its hosts and secrets replaced by local ones."""
    text = (ROOT / "docs/GOING-LIVE.md").read_text().replace("/etc/gala", str(trial.directory))
    for fragment in map(json.loads, re.findall(r"```json\n(.*?)```", text, re.DOTALL)):
        if "apiKey" in fragment:
            write(trial, "gateway.json", {**fragment, "apiKey": "sk_live_trial", "callbackSecrets": ["whsec_trial"]})
        elif "linkKeys" in fragment:
            write(trial, "notifications.json", {"linkKeys": [base64.b64encode(os.urandom(32)).decode()]})
        else:
            for section, members in fragment.items():
                settings.setdefault(section, {}).update(members)
    settings["gateway"]["url"] = f"http://127.0.0.1:{trial.port}"
    settings["mail"] |= {"url": f"smtp://127.0.0.1:{smtp_port}", "tls": "none"}
    settings["security"]["declinesPerAddress"] = DECLINES_PER_ADDRESS


def sandbox(trial: Trial, path: str, form: dict[str, str] | None = None) -> str:
    """Sends a request to the sandbox, and follows no redirect: that would lead to the manual's site."""
    opener = urllib.request.OpenerDirector()
    opener.add_handler(urllib.request.HTTPHandler())
    body = urllib.parse.urlencode(form).encode() if form else None
    with opener.open(f"http://127.0.0.1:{trial.port}{path}", body, timeout=30) as response:
        return str(response.read().decode())


def sign_up(trial: Trial, name: str) -> str:
    trial.call("POST", "/v1/users", body=profile(name))
    return str(trial.call("POST", "/v1/sessions", body={"username": name, "password": PASSWORD})["accessToken"])


def gift(event: str, source: dict[str, str]) -> dict[str, object]:
    return {"allocations": [{"eventId": event, "amount": 500}], "currency": "USD", "source": source}


def check_first_gift(trial: Trial, event: str) -> None:
    donor = sign_up(trial, "dora")
    source = {"type": "checkout", "returnUrl": "https://gala.example.org/"}
    donation = trial.call("POST", "/v1/donations", donor, gift(event, source), key="first")
    location = f"/v1/donations/{donation['id']}"
    eventually(lambda: "nextAction" in trial.call("GET", location, donor), "the gift has a card page")
    page = urllib.parse.urlsplit(trial.call("GET", location, donor)["nextAction"]["url"]).path
    sandbox(trial, page, {"number": "4242 4242 4242 4242"})
    totals = f"/v1/events/{event}/totals"
    eventually(lambda: trial.call("GET", totals)["count"] == 1, "the gift arrives")
    outbox = "/outbox?to=dora@example.test"
    eventually(lambda: "5.00" in sandbox(trial, outbox), "its receipt is mailed")
    check("TEST" not in sandbox(trial, outbox), "the receipt is not marked as a test")
    check(b"Test mode" not in trial.cluster.send(1, "GET", "/").content, "nor is the start page")
    intent = re.findall(r"pi_\w+", sandbox(trial, "/dashboard"))[0]
    sandbox(trial, "/dashboard/refund", {"intent": intent})
    for command in (("ledger", "reconcile"), ("verify",)):
        code, output = trial.galactl(*command)
        check(code == 0, f"galactl {' '.join(command)} passes after a refund in the dashboard", output)
    balance = trial.call("GET", f"/v1/events/{event}/balance", trial.token)
    check(balance["gifts"]["available"] == 0, "the cause has nothing to pay out", balance)


def check_card_testing(trial: Trial, event: str) -> None:
    def decline(name: str, client: str, node: int) -> int:
        headers = {
            "Content-Type": "application/json", "Authorization": f"Bearer {sign_up(trial, name)}",
            "Idempotency-Key": name, "X-Forwarded-For": client,
        }
        body = json.dumps(gift(event, {"type": "card", "token": "tok_declined"})).encode()
        return int(trial.cluster.send(node, "POST", "/v1/donations", headers, body).status)

    statuses = [decline(f"user{n}", "192.0.2.1", n % 3 + 1) for n in range(DECLINES_PER_ADDRESS + 1)]
    expected = [402] * DECLINES_PER_ADDRESS + [429]
    check(statuses == expected, "declines count per client, over accounts and nodes", statuses)
    check(decline("nora", "192.0.2.2", 1) == 402, "another client's card is still tried")


def run(trial: Trial) -> None:
    settings = json.loads((ROOT / "cluster/package/node.json").read_text())
    options = ("--config", write(trial, "node.json", settings), "--gateway-answer-seconds", "20")
    trial.start(*options)
    eventually(lambda: trial.galactl("doctor")[0] == 0, "with the package's settings, doctor passes")
    code, output = trial.galactl("doctor", "--strict")
    warned = set(re.findall(r"^warn +\S+ +([a-z-]+):", output, re.MULTILINE))
    expected = {"site", "client-addresses", "metrics", "mode", "mail", "second-factor", "backup"}
    check(code == 1 and warned == expected, "with --strict it fails, and names the missing steps", output)
    trial.cluster.kill()

    smtp_port = free_ports(1)[0]
    follow_manual(trial, settings, smtp_port)
    write(trial, "node.json", settings)
    command = [
        str(trial.programs / "gala"), "sandbox", "--listen", f"127.0.0.1:{trial.port}", "--outbox", "outbox",
        "--smtp", f"127.0.0.1:{smtp_port}", "--directory", "gateway", "--secrets", "gateway.json",
        "--callbacks", ",".join(f"http://{trial.http[node]}/v1/gateway/callbacks" for node in NODES),
    ]
    with server(command, trial.port, trial.directory / "sandbox.log"):
        trial.start(*options)
        code, output = trial.galactl("backup", "create", str(trial.directory / "backup"))
        check(code == 0, "a first backup is made", output)
        code, output = trial.galactl("doctor", "--strict")
        check(code == 0, "after the manual's steps, doctor --strict passes", output)
        code, output = trial.galactl("mail", "test", "you@example.test")
        check(code == 0, "a test mail is accepted", output)
        event = trial.call("POST", "/v1/events", sign_up(trial, "olga"), {"name": "A well", "currency": "USD"})["id"]
        check_first_gift(trial, event)
        check_card_testing(trial, event)
        code, output = trial.galactl("doctor", "--strict")
        check(code == 0, "doctor --strict still passes", output)


if __name__ == "__main__":
    main(__doc__, run)
