"""The interface between the demo and the modules `sample_<capability>.py`.

Each such module has a function `create(demo: Demo) -> dict[str, str]`. It adds its sample data unless that exists
already, and returns the paths of pages that show it, by a short label.
"""
import dataclasses
import datetime
import zoneinfo
from collections.abc import Sequence
from typing import Any, Protocol

JSON = dict[str, Any]
TIME_ZONE = "America/New_York"


def evening(days: int, hours_later: int = 0) -> str:
    """Returns the time in UTC at which it is 6 pm in TIME_ZONE, `days` from today."""
    today = datetime.datetime.now(zoneinfo.ZoneInfo(TIME_ZONE))
    local = today.replace(hour=18, minute=0, second=0) + datetime.timedelta(days=days, hours=hours_later)
    return f"{local.astimezone(datetime.UTC):%Y-%m-%dT%H:%M:%SZ}"


class User(Protocol):
    """A signed-in client. `get`, `items` and `post` end the demo with a message unless they succeed."""

    id: str
    username: str

    def ask(self, method: str, path: str, body: JSON | None = None, key: str | None = None) -> tuple[int, JSON]:
        """Returns the status and body of any response. `key` is the Idempotency-Key."""

    def get(self, path: str) -> JSON: ...

    def items(self, path: str) -> list[JSON]:
        """Returns the first page of a list."""

    def post(self, path: str, body: JSON) -> JSON: ...

    def patch(self, path: str, body: JSON, unless: str | None = None) -> JSON | None:
        """Changes the current version. Returns None if the validation error `unless` refuses the change."""

    def upload(self, method: str, path: str, content: bytes, media_type: str) -> JSON: ...


@dataclasses.dataclass(frozen=True)
class Demo:
    organizer: User
    admin: User | None
    """None if var/admin.json is missing."""
    agent: User | None
    """Answers support cases. None without an admin, who gives the role."""
    donors: Sequence[User]
    organization: str
    causes: Sequence[str]
    events: Sequence[str]
