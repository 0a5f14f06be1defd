"""A new case, one that waits for its requester, and a closed one with a rating."""

import urllib.parse

from sampling import Demo, User

CASES = "/v1/support/cases"


def raise_once(user: User, subject: str, text: str) -> tuple[str, bool]:
    """Returns the id of the user's case with this subject, and whether it is new."""
    for case in user.items(f"{CASES}?{urllib.parse.urlencode({'q': subject})}"):
        if case["subject"] == subject:
            return str(case["id"]), False
    return str(user.post(CASES, {"subject": subject, "text": text})["id"]), True


def create(demo: Demo) -> dict[str, str]:
    first, last = demo.donors[0], demo.donors[-1]
    raise_once(
        demo.organizer, "Ticket does not scan", "The door page says “No ticket” for a printed code. What can I do?"
    )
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
