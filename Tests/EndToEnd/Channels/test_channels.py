"""Checks Web Push and Twilio messages of a real cluster against independent libraries. See README.md."""

import base64
import datetime
import json
import time

import harness
import jwt
from cryptography.hazmat.primitives.asymmetric import ec
from harness import PASSWORD, Sandbox, check, eventually
from twilio.base.exceptions import TwilioRestException
from twilio.rest import Client

from .conftest import ACCOUNT, API_KEY, API_SECRET, SENDER, start_cluster
from .receiver import LOST, Subscriber

PHONE = "+4915112345678"
MESSAGES = f"/2010-04-01/Accounts/{ACCOUNT}/Messages.json"
SUBSCRIPTIONS = "/v1/users/me/push-subscriptions"
SETTINGS = "/v1/users/me/notification-settings"


def change_settings(user, change):
    user.call("PATCH", SETTINGS, change, version=user.send("GET", SETTINGS).headers["ETag"])


def notify(user):
    """Causes `password-changed`, which ends the user's other sessions."""
    user.call("PUT", "/v1/users/me/password", {"currentPassword": PASSWORD, "newPassword": PASSWORD})


def deliveries(cluster, channel):
    return cluster.operator.call("GET", f"/v1/deliveries?channel={channel}")["items"]


def twilio_client(url):
    client = Client(API_KEY, API_SECRET, ACCOUNT)
    client.api.base_url = url
    client.http_client.session.trust_env = False
    return client


def check_like_twilio(receiver, request, what):
    form = request.form
    more = {"validity_period": int(form["ValidityPeriod"])} if "ValidityPeriod" in form else {}
    twilio_client(receiver.url).messages.create(to=PHONE, from_=SENDER, body=form["Body"], **more)
    official = receiver.at(MESSAGES)[-1]
    receiver.requests.remove(official)
    ignored = {"user-agent", "x-twilio-client", "accept-encoding", "connection"}
    ours, theirs = ({k: v for k, v in each.headers.items() if k not in ignored} for each in (request, official))
    same = (ours, request.body) == (theirs, official.body)
    check(same, f"{what} equals the request of the twilio package", (request, official))


def check_token(receiver, request, key):
    scheme, _, rest = request.headers["authorization"].partition(" ")
    fields = dict(field.strip().split("=") for field in rest.split(","))
    point = ec.EllipticCurvePublicKey.from_encoded_point(ec.SECP256R1(), base64.urlsafe_b64decode(key + "="))
    claims = jwt.decode(fields["t"], point, algorithms=["ES256"], audience=receiver.url, options={"require": ["exp"]})
    valid = scheme == "vapid" and fields["k"] == key and claims["exp"] <= time.time() + 86_400
    check(valid and claims["sub"] == "mailto:gala@example.test", "PyJWT verifies the VAPID token", claims)


def test_web_push(cluster, client, receiver):
    user = client.sign_up("ada")
    keys = {user.send("GET", "/v1/push-key", node=node.id).content for node in cluster}
    check(len(keys) == 1, "all nodes have one key", keys)
    key = json.loads(keys.pop())["publicKey"]

    def subscribe(name, *responses, session=user):
        subscriber = Subscriber(receiver, name)
        receiver.responses[subscriber.path] = list(responses)
        session.call("POST", SUBSCRIPTIONS, subscriber.subscription)
        return subscriber

    def endpoints():
        return [item["endpoint"] for item in user.call("GET", SUBSCRIPTIONS)["items"]]

    plain = subscribe("plain")
    busy = subscribe("busy", (429, {"Retry-After": "4"}, b""))
    small = subscribe("small", (413, {}, b""))
    gone = subscribe("gone", (410, {}, b""))
    other = client.sign_in("ada")
    left = subscribe("left", session=other)
    eventually(lambda: plain.requests and left.requests, "a new subscription gets a message")
    check(plain.decrypt(plain.requests[0])["kind"] == "push-enabled", "http_ece decrypts it")
    check_token(receiver, plain.requests[0], key)
    eventually(lambda: len(busy.requests) == 2, "429 is retried")
    check(busy.requests[1].at - busy.requests[0].at > 3.5, "after Retry-After")
    eventually(lambda: len(small.requests) == 2, "413 is retried")
    check([bool(small.decrypt(each)["text"]) for each in small.requests] == [True, False], "with the title alone")
    eventually(lambda: gone.subscription["endpoint"] not in endpoints(), "410 removes the subscription")

    other.call("DELETE", "/v1/sessions/current")
    check(left.subscription["endpoint"] not in endpoints(), "so does signing out")
    change_settings(user, {"language": "fr"})
    notify(user)
    eventually(lambda: len(plain.requests) == 2, "a notification is pushed")
    request = plain.requests[1]
    check(plain.decrypt(request)["title"] == "Le mot de passe a été modifié", "in the user's language")
    check((request.headers["ttl"], request.headers["urgency"]) == ("86400", "normal"), "to be kept for a day")
    eventually(
        lambda: all(each["status"] in ("delivered", "failed") for each in deliveries(cluster, "push")), "all end"
    )
    check(len(left.requests) == len(gone.requests) == 1, "removed subscriptions get nothing")


def test_twilio(cluster, client, receiver):
    user = client.sign_up("alan")
    change_settings(user, {"phone": PHONE, "language": "de", "topics": {"account": ["email", "sms"]}})
    eventually(lambda: any("Code" in each.form["Body"] for each in receiver.at(MESSAGES)), "a new number gets a code")
    request = next(each for each in receiver.at(MESSAGES) if "Code" in each.form["Body"])
    check_like_twilio(receiver, request, "its request")
    user.call("POST", "/v1/users/me/phone/confirm", {"code": request.form["Body"].split()[1]})

    check_offer(client, receiver, user)

    count = len(receiver.at(MESSAGES))
    receiver.responses[MESSAGES] = [(429, {}, b'{"code": 20429, "message": "Too Many Requests"}'), LOST]
    notify(user)
    eventually(lambda: len(receiver.at(MESSAGES)) == count + 3, "429 and a lost response are retried")
    eventually(lambda: deliveries(cluster, "sms")[0]["status"] == "delivered", "until Twilio accepts the message")
    check(deliveries(cluster, "sms")[0]["repeat"], "which is marked as a possible duplicate")

    receiver.responses[MESSAGES] = [(400, {}, b'{"code": 21610, "message": "Unsubscribed recipient"}')]
    notify(user)
    eventually(lambda: user.call("GET", SETTINGS)["phoneOptedOut"], "21610 marks the number")


def check_offer(client, receiver, associate):
    subscriber = Subscriber(receiver, "associate")
    associate.call("POST", SUBSCRIPTIONS, subscriber.subscription)
    change_settings(associate, {"topics": {"orders": ["inbox", "sms", "push"]}})
    eventually(lambda: subscriber.requests, "an associate subscribes")
    manager, requester = client.sign_up("mia"), client.sign_up("rita")
    organization = "/v1/organizations/" + manager.call("POST", "/v1/organizations", {"name": "Help"})["id"]
    client.cluster.operator.must("POST", f"{organization}/approve")
    place = {"latitude": 52.52, "longitude": 13.405}
    zone = {"name": "Mitte", "radiusMeters": 5000, **place}
    draft = {"name": "Tür & Tor ~ 24/7 🔑", "currency": "EUR", "zones": [zone], "offerSeconds": 60}
    service = manager.call("POST", f"{organization}/services", draft)["id"]
    user = associate.call("GET", "/v1/users/me")["id"]
    texts = len(receiver.at(MESSAGES))
    manager.call("PUT", f"{organization}/associates/{user}", {"skills": []})
    eventually(
        lambda: len(subscriber.requests) > 1 and len(receiver.at(MESSAGES)) > texts, "an engagement is announced"
    )
    associate.call("PUT", "/v1/associates/me/shift", {"online": True})
    now = datetime.datetime.now(datetime.UTC).isoformat(timespec="milliseconds")
    associate.call("PUT", "/v1/users/me/position", {**place, "accuracyMeters": 5, "at": now})
    count, start = len(receiver.at(MESSAGES)), time.monotonic()
    requester.call("POST", "/v1/dispatch/requests", {"serviceId": service, "place": place}, key="request")
    eventually(
        lambda: len(subscriber.requests) > 2 and len(receiver.at(MESSAGES)) > count, "an offer reaches the phone"
    )
    push, text = subscriber.requests[2], receiver.at(MESSAGES)[count]
    print(f"    push after {push.at - start:.2f} s, text after {text.at - start:.2f} s: {text.form['Body']!r}")
    check(subscriber.decrypt(push)["kind"] == "order-offer" and push.headers["urgency"] == "high", "it is urgent")
    lifetimes = [int(push.headers["ttl"]), int(text.form["ValidityPeriod"])]
    check(all(0 < seconds <= 60 for seconds in lifetimes), "both messages end with the offer", lifetimes)
    page = client.send("GET", subscriber.decrypt(push)["url"])
    check(page.headers.get("Location", "").startswith("/sign-in?next="), "its link asks a stranger to sign in")
    check_like_twilio(receiver, text, "its text message")
    associate.call("PUT", "/v1/associates/me/shift", {"online": False})


def test_the_sandbox_stands_in_for_both_services(own_host):
    sandbox = Sandbox(own_host).start()
    user = harness.Client(start_cluster(own_host, sandbox.url, size=1)).sign_up("sam")
    user.call("POST", SUBSCRIPTIONS, sandbox.call("GET", "/web-push/sam"))
    eventually(
        lambda: "Notifications are on" in json.dumps(sandbox.outbox(kind="push", to="sam")),
        "the sandbox decrypts a push message",
    )
    change_settings(user, {"phone": "+15551234567"})
    eventually(
        lambda: "is your code" in json.dumps(sandbox.outbox(kind="sms", to="+15551234567")), "it shows a text message"
    )
    messages = twilio_client(sandbox.url).messages
    check(messages.create(to=PHONE, from_=SENDER, body="ü + &").body == "ü + &", "the twilio package can use it")
    code = None
    try:
        messages.create(to="+15005550004", from_=SENDER, body="a")
    except TwilioRestException as error:
        code = error.code
    check(code == 21610, "and reads its errors", code)


def test_verify(cluster):
    cluster.galactl("verify")
