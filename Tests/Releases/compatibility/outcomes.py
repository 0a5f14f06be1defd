"""Steps that store responses under idempotency keys, and read them through `/v1/outcomes`.

max then loses both of their roles. The release still returns the bodies to them, so only the status and `Location` of
their requests are recorded.
"""
from .actor import Actor
from .bookings import order
from .support import CASES
from .treasury import OWNED, TRUST

MEMBER = TRUST + "/members/${saved.max}"


def read_outcome(user, request, key, **more):
    user.reads(f"/v1/outcomes/${{outcome {request}|{key}-${{run}}}}", **more)


def staff_requests(who):
    """Returns the request and the body for each idempotency key. The responses have other people's data."""
    meeting = {"name": "Appraisal", "start": "2080-06-01T09:00", "timeZone": "UTC", "link": "https://example.org/a"}
    gift = {
        "eventId": "${saved.roof}", "amount": 1200, "date": "2080-01-02", "method": "cash", "note": "At the door",
        "donor": {"name": "Ida Lowe", "address": "4 Quay\nBristol"},
    }
    return {
        "meeting": ("POST /v1/meetings", {**meeting, **OWNED}),
        "gift": (f"POST {TRUST}/offline-gifts", gift),
        "claim": (f"POST {CASES}/${{{who}Case}}/claim", None),
    }


def set_roles(story, who, roles):
    root, user = Actor(story, "root"), f"/v1/users/${{saved.{who}}}"
    root("the user", "GET " + user, keep={"version": "ETag"})
    root("their roles", f"PUT {user}/roles", {"roles": roles}, headers={"If-Match": "${version}"})
    story.refresh(who)


def january(story):
    tess, former = Actor(story, "tess"), Actor(story, "max")
    tess("a manager", "PUT " + MEMBER, {"role": "manager"})
    for user in (tess, former):
        set_roles(story, user.who, ["donor", "agent"])
        case = {"subject": "My receipt", "text": "Where is it?"}
        Actor(story, "dora")("a case", "POST " + CASES, case, save=user.who + "Case")
    for key, (request, body) in staff_requests("tess").items():
        tess("a manager's " + key, request, body, key)
        read_outcome(tess, request, key)
    for key, (request, body) in staff_requests("max").items():
        former("a former manager's " + key, request, body, key, omit=["/body"])
        read_outcome(former, request, key, omit=["/body/response/body"])
    tess("the manager is removed", "DELETE " + MEMBER)
    set_roles(story, "max", ["donor"])
    # These are stored with placeholders for the client's details.
    read_outcome(Actor(story, "dora"), "POST /v1/dispatch/requests", "confirmed")
    read_outcome(Actor(story, "vic"), f"POST {order('arrived')}/arrive", "arrive-arrived")
