"""Every kind of installation has the same security settings, and refuses the same ways to take money or donors' data.

Needs root. The nodes' clocks are shifted to age a session and a second factor.
"""

import os
import re

import pytest
from harness import ROOT, Client, eventually, faketime, gift, profile

from . import installed

PROXIED = {"X-Forwarded-For": "192.0.2.1"}
SAVED_ACCOUNT = {"bankAccount": "GB82 WEST 1234 5698 7654 32"}
OTHER_ACCOUNT = {"bankAccount": "DE89 3704 0044 0532 0130 00"}
EXPECTED_OUTCOMES = {
    "metrics without a token": 401,
    "an operator's password through a proxy": 401,
    "a common password": 422,
    "the admin role without a second factor": 403,
    "an API key after a password reset": 403,
    "an approval by the requester's new second account": "waiting-period",
    "a payout to an account that is not saved": "override-needed",
    "a new bank account in a session of two hours": "recent-login-needed",
    "the same after a new login": 200,
}
# These differ by design: where a node keeps its secrets, and which proxy is in front of it.
LOCAL_SETTINGS = {"accounts", "tokenKeys", "listen", "certificate", "key", "trustedProxies"}


def effective_settings(cluster):
    """Returns all run-time settings, and the startup settings about access that replace a built-in value."""
    settings = {each["name"]: each["value"] for each in cluster.operator.must("GET", "/v1/config")["items"]}
    for node in cluster:
        for section in ("security", "http", "webhooks"):
            values = node.settings.get(section, {})
            settings |= {f"{section}.{name}": values[name] for name in values.keys() - LOCAL_SETTINGS}
    return settings


def make_admin(user, by):
    path = f"/v1/users/{user.id}"
    by.must("PUT", path + "/roles", {"roles": ["donor", "admin"]}, version=by.ask("GET", path).headers["ETag"])
    user.sign_in_again()


def shift_clocks(cluster, hours):
    cluster.stop()
    for node in cluster:
        node.prefix = faketime(cluster.host, f"+{hours}h")
    cluster.start()


def try_without_account(cluster):
    guest = Client(cluster)
    login = {name: cluster.credentials[name] for name in ("username", "password")}
    common = profile("carl") | {"password": "password1234"}
    return {
        "metrics without a token": guest.ask("GET", "/metrics").status,
        "an operator's password through a proxy": guest.ask("POST", "/v1/sessions", login, headers=PROXIED).status,
        "a common password": guest.ask("POST", "/v1/users", common).status,
    }


def try_key_after_reset(cluster):
    def reset_token():
        texts = [mail.get_body(["plain"]).get_content() for mail in cluster.sandbox.mails("olga@example.test")]
        return re.findall(r"reset\S*#token=([\w-]+)", "".join(texts))

    guest = Client(cluster)
    olga = guest.sign_up("olga")
    charity = olga.must("POST", "/v1/organizations", {"name": "Wells"}, key="charity")["id"]
    key = olga.must("POST", "/v1/api-keys", {"name": "CRM", "organizationId": charity, "scopes": ["gifts:read"]})
    intruder, donors = Client(cluster, key["secret"]), f"/v1/organizations/{charity}/donors"
    intruder.must("GET", donors)
    guest.ask("POST", "/v1/password-resets", {"username": "olga"}).expect()
    eventually(reset_token, "the link for a reset is mailed")
    completion = {"token": reset_token()[0], "password": "a heron on the roof"}
    guest.ask("POST", "/v1/password-resets/complete", completion).expect()
    # A node may know a key for two seconds.
    eventually(lambda: intruder.ask("GET", donors).status != 200, "the key ends")
    return {"an API key after a password reset": intruder.ask("GET", donors).status}


def request_payout(owner):
    """Returns the paths of the owner's new organization, and of a payout to an account that it has not saved."""
    charity = owner.must("POST", "/v1/organizations", {"name": "Helping Hands"}, key="charity")["id"]
    owner.cluster.operator.must("PUT", f"/v1/organizations/{charity}/bank-account", SAVED_ACCOUNT)
    details = {"name": "A well", "currency": "GBP", "organizationId": charity}
    cause = owner.must("POST", "/v1/events", details, key="cause")["id"]
    donation = gift(cause, 5000, {"type": "card", "token": "tok_ok"}) | {"currency": "GBP"}
    owner.must("POST", "/v1/donations", donation, key="gift")
    eventually(lambda: owner.must("GET", f"/v1/events/{cause}/balance")["gifts"]["payable"], "the gift is payable")
    order = {"from": "gifts", "amount": 1000} | OTHER_ACCOUNT
    payout = owner.must("POST", f"/v1/events/{cause}/payouts", order, key="payout")["id"]
    return f"/v1/organizations/{charity}", f"/v1/payouts/{payout}"


def try_to_take_money(cluster):
    outcomes = {}
    ada, twin = (Client(cluster).sign_up(name) for name in ("ada", "twin"))
    make_admin(ada, by=cluster.operator)
    outcomes["the admin role without a second factor"] = ada.ask("GET", "/v1/users").status
    ada.add_second_factor()
    twin.add_second_factor()
    make_admin(twin, by=ada)
    charity, payout = request_payout(ada)
    approval = twin.ask("POST", payout + "/approve", {"override": True})
    outcomes["an approval by the requester's new second account"] = approval.json.get("code")

    # Two steps, each of less than a day, end the waiting periods and leave Ada with a login of two hours ago.
    shift_clocks(cluster, hours=23)
    ada.sign_in_again()
    shift_clocks(cluster, hours=25)
    ada.adopt(Client(cluster).must("POST", "/v1/sessions/refresh", {"refreshToken": ada.session["refreshToken"]}))
    twin.sign_in_again()
    outcomes["a payout to an account that is not saved"] = twin.ask("POST", payout + "/approve", {}).json.get("code")
    change = ada.ask("PUT", charity + "/bank-account", OTHER_ACCOUNT)
    outcomes["a new bank account in a session of two hours"] = change.json.get("code")
    ada.sign_in_again()
    outcomes["the same after a new login"] = ada.ask("PUT", charity + "/bank-account", OTHER_ACCOUNT).status
    return outcomes


@pytest.fixture(scope="module")
def bare_settings(host):
    cluster = installed.start(host, "bare")
    settings = effective_settings(cluster)
    cluster.stop()
    return settings


@pytest.mark.skipif(os.geteuid() != 0, reason="the installations' scripts need root")
@pytest.mark.parametrize("kind", installed.KINDS)
def test_an_installation_is_as_safe_as_every_other(own_host, bare_settings, kind):
    cluster = installed.start(own_host, kind)
    assert effective_settings(cluster) == bare_settings
    assert try_without_account(cluster) | try_key_after_reset(cluster) | try_to_take_money(cluster) == EXPECTED_OUTCOMES


def test_no_unit_or_manifest_overrides_the_settings_file():
    files = ["systemd/gala.service", "container/Containerfile", "container/compose.yaml"]
    files.append("kubernetes/gala/statefulset.yaml")
    text = re.sub(r"#.*", "", "\n".join((ROOT / "cluster" / file).read_text() for file in files))
    assert set(re.findall(r"\bGALA_\w+", text)) == {"GALA_MEMORY"}
    assert not re.findall(r"--(?:security|http|events|payments|webhooks)-[\w-]+", text)
