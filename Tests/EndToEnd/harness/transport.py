"""One HTTP exchange, without redirects, proxies or retries."""

import contextlib
import dataclasses
import http.client
import json
import urllib.parse

from .checks import Failed


@dataclasses.dataclass(repr=False)
class Response:
    request: str
    status: int
    headers: http.client.HTTPMessage
    content: bytes
    # The earlier attempts, if the request was retried.
    failures: list[str] = dataclasses.field(default_factory=list)

    def __repr__(self):
        return f"{self.request}: {self.status} {self.content[:500]!r}"

    @property
    def text(self):
        return self.content.decode()

    @property
    def json(self):
        return json.loads(self.content or "null")

    def expect(self, *statuses):
        """Returns the response if it has one of the statuses; by default, any 2xx."""
        if self.status not in (statuses or range(200, 300)):
            raise Failed(repr(self))
        return self


def connect(url, timeout=60, tls=None):
    parts = urllib.parse.urlsplit(url)
    if parts.scheme == "https":
        return http.client.HTTPSConnection(parts.netloc, timeout=timeout, context=tls)
    return http.client.HTTPConnection(parts.netloc, timeout=timeout)


def exchange(connection, method, path, body=None, headers=None, form=None, events=None):
    """Sends bytes and files as they are, and any other body as JSON. Raises OSError if there is no response.

    With `events`, the response is a stream of server-sent events, of which that many are read.
    """
    headers = dict(headers or {})
    if form is not None:
        body = urllib.parse.urlencode(form).encode()
        headers.setdefault("Content-Type", "application/x-www-form-urlencoded")
    elif not (body is None or isinstance(body, bytes) or hasattr(body, "read")):
        body = json.dumps(body).encode()
        headers.setdefault("Content-Type", "application/json")
    try:
        connection.request(method, path, body, headers)
        with connection.getresponse() as response:
            content = response.read() if events is None else read_events(response, events)
    except http.client.HTTPException as error:
        raise ConnectionError(repr(error)) from error
    return Response(f"{method} {path}", response.status, response.headers, content)


def read_events(response, count):
    content = b""
    while (content.count(b"\ndata:") < count or not content.endswith(b"\n\n")) and (line := response.readline()):
        content += line
    return content


@contextlib.contextmanager
def event_stream(connection, path, headers=None):
    """Yields an iterator over server-sent events, each a dictionary of its fields. It ends with the connection."""

    def events(lines):
        fields = {}
        with contextlib.suppress(ConnectionError, http.client.HTTPException):
            for line in lines:
                name, _, value = line.decode().strip().partition(":")
                fields[name] = value.strip()
                if name == "data":
                    yield dict(fields)

    with contextlib.closing(connection):
        connection.request("GET", path, headers=headers or {})
        with connection.getresponse() as response:
            if response.status != 200:
                raise ConnectionError(f"GET {path}: {response.status} {response.read()[:500]!r}")
            yield events(response)


def request(method, url, body=None, headers=None, timeout=60, tls=None, **options):
    """An exchange on a connection of its own."""
    path = "/" + url.split("//", 1)[1].partition("/")[2]
    with contextlib.closing(connect(url, timeout, tls)) as connection:
        return exchange(connection, method, path, body, headers, **options)
