"""A new case, one that waits for its requester, and a closed one with a rating."""

import urllib.parse

from sampling import Demo, User

CASES = "/v1/support/cases"


def raise_once(user: User, subject: str, text: str, caller: str | None = None) -> tuple[str, bool]:
    """Returns the id of the case with this subject, and whether it is new. An agent can log it for a `caller`."""
    for case in user.items(f"{CASES}?{urllib.parse.urlencode({'q': subject})}"):
        if case["subject"] == subject:
            return str(case["id"]), False
    path, requester = ("/v1/support/calls", {"requester": caller}) if caller else (CASES, {})
    return str(user.post(path, {"subject": subject, "text": text, **requester})["id"]), True


def create(demo: Demo) -> dict[str, str]:
    first, last = demo.donors[0], demo.donors[-1]
    if demo.agent:
        # The demo's users soon reach the daily limit of an unconfirmed address, and would not be mailed an answer.
        question = "The door page says “No ticket” for a printed code. What can I do?"
        raise_once(demo.agent, "Ticket does not scan", question, caller="door@example.org")
    twice, is_new = raise_once(first, "Charged twice for one gift?", "My bank shows $50 twice. Did I give $100?")
    if demo.agent and is_new:
        note = "One payment, one charge. The second line is the bank's reservation."
        demo.agent.post(f"{CASES}/{twice}/messages", {"text": note, "internal": True})
        answer = "You gave $50, once. Does your bank still show the second line as pending?"
        demo.agent.post(f"{CASES}/{twice}/messages", {"text": answer})
        demo.agent.post(f"{CASES}/{twice}/wait", {})
    receipt, is_new = raise_once(last, "Where are my receipts?", "I need them for my tax return.")
    if demo.agent and is_new:
        demo.agent.post(
            f"{CASES}/{receipt}/messages", {"text": "Open your page, then Gifts. Each gift has its receipt."}
        )
        last.post(f"{CASES}/{receipt}/close", {})
        last.post(f"{CASES}/{receipt}/rating", {"score": 5, "comment": "Found them, thank you."})
    return {"support": "/support"}
