"""The interface between the demo and the modules `sample_<capability>.py`.

Each such module has a function `create(demo: Demo) -> dict[str, str]`. It adds its sample data unless that exists
already, and returns the paths of pages that show it, by a short label.
"""
import dataclasses
from collections.abc import Sequence
from typing import Any, Protocol

JSON = dict[str, Any]
TIME_ZONE = "America/New_York"
# An evening hour in that zone, in UTC.
EVENING = 23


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
