"""Invites 1,000 guests and 20 mistyped addresses through an SMTP server that takes 14 mails a second. Meanwhile each
receipt must leave within five seconds, and the invitations at nearly the server's rate. The server takes only XOAUTH2.
"""

import collections
import datetime
import email
import json
import secrets
import threading
import time
import urllib.parse
from http.server import BaseHTTPRequestHandler, HTTPServer

import pytest
from aiosmtpd.controller import Controller
from aiosmtpd.smtp import AuthResult
from harness import Cluster, check, gift, random_key, reserve_port, say, wait_for, write_json

PER_SECOND = 14
GUESTS = [f"guest-{number}@example.org" for number in range(1_000)]
MISTYPED = [f"guest-{number}@example.ogr" for number in range(20)]
USERNAME, CLIENT_SECRET = "gala@example.org", "client secret"
# Gala renews a token a minute early, so several times during the mailing.
TOKEN_SECONDS = 90

Mail = collections.namedtuple("Mail", "at to notice about")


class TokenHandler(BaseHTTPRequestHandler):
    def do_POST(self):
        form = dict(urllib.parse.parse_qsl(self.rfile.read(int(self.headers["Content-Length"])).decode()))
        if (form["grant_type"], form["client_secret"]) != ("client_credentials", CLIENT_SECRET):
            return self.send_error(401)
        token = secrets.token_hex()
        self.server.expiries[f"user={USERNAME}\1auth=Bearer {token}\1\1".encode()] = time.monotonic() + TOKEN_SECONDS
        self.send_response(200)
        self.end_headers()
        self.wfile.write(json.dumps({"access_token": token, "expires_in": TOKEN_SECONDS}).encode())

    def log_message(self, *_):
        pass


class Relay:
    """Takes at most PER_SECOND mails in any one second, without any allowance for bursts."""

    def __init__(self):
        self.mails = []
        self.expiries = {}
        self.deferred = set()
        self.throttled = 0

    async def auth_XOAUTH2(self, server, arguments):
        expiry = self.expiries.get(await server.challenge_auth(""), 0)
        return AuthResult(success=time.monotonic() < expiry, handled=False, auth_data=expiry)

    async def handle_RCPT(self, server, session, envelope, address, options):
        if time.monotonic() >= (session.auth_data or 0):
            return "530 5.7.0 Authentication required"
        if address in MISTYPED:
            self.deferred.add(address)
            return f"450 4.1.2 <{address}>: Recipient address rejected: Domain not found"
        envelope.rcpt_tos.append(address)
        return "250 OK"

    async def handle_DATA(self, server, session, envelope):
        now = time.monotonic()
        if len(self.mails) >= PER_SECOND and now - self.mails[-PER_SECOND].at < 1:
            self.throttled += 1
            return "454 Throttling failure: Maximum sending rate exceeded"
        header = email.message_from_bytes(envelope.content.partition(b"\r\n\r\n")[0])
        self.mails.append(Mail(now, envelope.rcpt_tos[0], header["Gala-Notice"], header["Gala-About"]))
        return "250 OK"

    def taken(self, notice, about=None):
        return [mail for mail in self.mails if mail.notice == notice and about in (None, mail.about)]


@pytest.fixture(scope="session")
def relay():
    relay = Relay()
    tokens = HTTPServer(("127.0.0.1", 0), TokenHandler)
    tokens.expiries = relay.expiries
    threading.Thread(target=tokens.serve_forever, daemon=True).start()
    login = {"auth_require_tls": False, "auth_exclude_mechanism": ["LOGIN", "PLAIN"]}
    smtp = Controller(relay, hostname="127.0.0.1", port=reserve_port(), ready_timeout=60, **login)
    smtp.start()
    relay.url, relay.token_url = f"smtp://127.0.0.1:{smtp.port}", f"http://127.0.0.1:{tokens.server_port}/token"
    yield relay
    smtp.stop()
    tokens.shutdown()


@pytest.fixture(scope="session")
def cluster(host, relay):
    login = {"username": USERNAME, "tokenURL": relay.token_url, "clientID": "gala", "clientSecret": CLIENT_SECRET}
    file = write_json(host.directory / "secrets.json", {"linkKeys": [random_key()], "mail": login})
    settings = {"mail": {"url": relay.url, "tls": "none"}, "notifications": {"secrets": file}}
    return Cluster(host).configure(settings).bootstrap()


def invite(organizer, addresses):
    body = {"name": "Open day", "start": f"{datetime.date.today().year + 2}-01-15T18:00", "timeZone": "Europe/Berlin"}
    path = f"/v1/meetings/{organizer.must('POST', '/v1/meetings', body)['id']}/attendees"
    for start in range(0, len(addresses), 500):
        organizer.must("POST", path, {"attendees": [{"email": each} for each in addresses[start : start + 500]]})


def seconds_to_receipt(donor, cause, relay, key):
    start = time.monotonic()
    about = "donation/" + donor.must("POST", "/v1/donations", gift(cause, 100), key=key)["id"]
    return wait_for(lambda: relay.taken("donation-receipt", about), "the receipt arrives")[0].at - start


def test_receipts_overtake_a_throttled_mailing(cluster, client, relay):
    cluster.lift_mail_quota()
    organizer, donor = client.sign_up("olga"), client.sign_up("ada")
    cause = organizer.must("POST", "/v1/events", {"name": "A well", "currency": "USD"})["id"]
    donor.must("POST", "/v1/wallet/top-ups", {"amount": 10_000, "currency": "USD", "source": "tok_ok"}, key="top-up")
    say(f"a receipt takes {seconds_to_receipt(donor, cause, relay, 'first'):.1f} s before the mailing")

    invite(organizer, MISTYPED + GUESTS)
    delays = []
    for sent in range(1, len(GUESTS), 100):
        wait_for(lambda sent=sent: len(relay.taken("meeting-invited")) >= sent, f"{sent} invitations arrive")
        delays.append(seconds_to_receipt(donor, cause, relay, f"gift-{sent}"))
    wait_for(lambda: len(relay.taken("meeting-invited")) >= len(GUESTS), "all invitations arrive")

    invitations = relay.taken("meeting-invited")
    first, last = invitations[0].at, invitations[-1].at
    rate = sum(first <= mail.at <= last for mail in relay.mails) / (last - first)
    say(f"{rate:.1f} mails a second, {relay.throttled} throttled; the slowest receipt took {max(delays):.1f} s")
    check(max(delays) < 5, "each receipt leaves within five seconds", delays)
    check(rate > 0.8 * PER_SECOND, "the mailing leaves at nearly the server's rate", rate)
    check(0 < relay.throttled < len(GUESTS) / 2, "the nodes slow down when throttled", relay.throttled)
    check(sorted(mail.to for mail in invitations) == sorted(GUESTS), "each guest is invited once")
    check(relay.deferred == set(MISTYPED), "each mistyped address was tried")
    check(len(relay.expiries) > len(cluster.nodes), "access tokens were renewed")
    cluster.galactl("verify")
