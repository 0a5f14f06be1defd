"""A user of the HTTP API.

                one attempt    retried on other nodes
    Response    send           ask
    JSON of 2xx call           must
"""

import base64
import contextlib
import hmac
import random
import threading
import time

from .checks import Failed

PASSWORD = "an otter in the bathtub"
RETRY_SECONDS = 90
# The share of an access token's lifetime after which its client signs in again.
RENEWAL_SHARE = 0.8
# It does so after this time at the latest, because sensitive actions need a login of the last 15 minutes.
RECENT_LOGIN_SECONDS = 720


def profile(name):
    """Returns the body of a sign-up."""
    return {"username": name, "password": PASSWORD, "name": name.title(), "email": f"{name}@example.test"}


def gift(event, amount, source=None):
    """Returns the body of a donation; by default, from the wallet."""
    allocations = [{"eventId": event, "amount": amount}]
    return {"allocations": allocations, "currency": "USD", "source": source or {"type": "wallet"}}


def one_time_code(secret, shift_seconds=0):
    """RFC 6238, by the true time plus the shift of the nodes' clocks."""
    digest = hmac.digest(base64.b32decode(secret), int((time.time() + shift_seconds) // 30).to_bytes(8, "big"), "sha1")
    start = digest[-1] & 15
    return f"{(int.from_bytes(digest[start : start + 4], 'big') & 0x7FFFFFFF) % 1_000_000:06}"


def is_retryable(response):
    return response.status in (429, 503, 504) or (response.status == 409 and b"request-in-flight" in response.content)


class Client:
    """Safe to share between threads. Without a token, it is a guest."""

    def __init__(self, cluster, token=None):
        self.cluster, self.token = cluster, token
        self.id = self.name = self.session = None
        self.recovery_codes = []
        self.credentials, self.renewal_time, self.renewal_lock = None, None, threading.Lock()

    def sign_up(self, name, **members):
        """Creates a user, and returns their client."""
        body = profile(name) | members
        created = self.must("POST", "/v1/users", body, key=f"sign-up-{name}", timeout=90)
        user = self.sign_in(name, body["password"])
        user.id = created["id"]
        return user

    def sign_in(self, name, password=PASSWORD):
        """Returns a client with a new session."""
        user = Client(self.cluster)
        user.name = name
        user.start_session(name, password)
        return user

    def start_session(self, name, password=PASSWORD):
        self.credentials = {"username": name, "password": password}
        self.adopt(Client(self.cluster).must("POST", "/v1/sessions", self.credentials, timeout=90))

    def add_second_factor(self, shift_seconds=0):
        """Signs in again afterwards, so that the token has the roles that need a factor."""
        secret = self.must("POST", "/v1/users/me/second-factor", {"password": PASSWORD})["secret"]
        code = one_time_code(secret, shift_seconds)
        activation = self.must("POST", "/v1/users/me/second-factor/activate", {"code": code})
        self.recovery_codes = activation["recoveryCodes"]
        self.sign_in_again()

    def sign_in_again(self):
        self.adopt(Client(self.cluster).must("POST", "/v1/sessions", self.next_login(), timeout=90))

    def next_login(self):
        """Uses up a recovery code if the user has a second factor, because a node's clock may be shifted."""
        return self.credentials | ({"code": self.recovery_codes.pop()} if self.recovery_codes else {})

    def adopt(self, session):
        self.session, self.token = session, session["accessToken"]
        self.renewal_time = time.monotonic() + min(RENEWAL_SHARE * session["expiresIn"], RECENT_LOGIN_SECONDS)

    def renew_if_due(self, node):
        """Lets a trial outlast an access token. If this attempt fails, the next request repeats it."""
        with self.renewal_lock, contextlib.suppress(OSError):
            if self.session and self.token == self.session["accessToken"] and time.monotonic() > self.renewal_time:
                response = Client(self.cluster).send("POST", "/v1/sessions", self.next_login(), node=node)
                if response.status in (200, 201):
                    self.adopt(response.json)

    def send(self, method, path, body=None, *, token=None, key=None, version=None, headers=None, node=None, **options):
        """Sends a request once; by default, to the first serving node. Raises OSError if there is no response."""
        self.renew_if_due(node)
        token = token or self.token
        fields = {"Authorization": token and f"Bearer {token}", "Idempotency-Key": key, "If-Match": version}
        fields = {name: value for name, value in fields.items() if value} | (headers or {})
        return self.cluster[node or self.cluster.serving()[0]].send(method, path, body, fields, **options)

    def ask(self, method, path, body=None, *, nodes=None, final=(), **options):
        """Sends a request to one of `nodes`, by default a serving one, and to others until the outcome is known.

        The statuses in `final` are never retried.
        """
        failures, node, end = [], None, time.monotonic() + RETRY_SECONDS
        while time.monotonic() < end:
            node = random.choice([other for other in nodes or self.cluster.serving() if other != node] or [node])
            try:
                response = self.send(method, path, body, node=node, **options)
            except OSError as error:
                failures.append(f"node {node}: {error!r}")
            else:
                if response.status in final or not is_retryable(response):
                    response.failures = failures
                    return response
                failures.append(f"node {node}: {response}")
            time.sleep(0.2)
        raise Failed(f"{method} {path} failed {len(failures)} times; last at {failures[-1]}")

    def call(self, method, path, body=None, **options):
        return self.send(method, path, body, **options).expect().json

    def must(self, method, path, body=None, **options):
        return self.ask(method, path, body, **options).expect().json
