"""The staff's journey of the trial `setup`, on a local node."""

import pytest
from harness import PASSWORD, Cluster, Sandbox, check
from Pages.staff_logins import StrictSite, check_staff_logins

EMAIL = "amelie@example.test"


@pytest.fixture(scope="session")
def cluster(host):
    settings = {"store": {"partitions": 2}, "log": {"level": "info"}}
    return Cluster(host, size=1).configure(settings, sandbox=Sandbox(host)).bootstrap()


def test_staff_logins(host, cluster, client, browser):
    cluster.run(f"galactl user create-admin amelie --name Amelie --email {EMAIL}", input=PASSWORD)
    with browser.visitor() as founder:
        founder.sign_in("amelie")
        founder.go(cluster.operator.must("POST", "/v1/site/setup-link")["path"])
        founder.fill("Charity name", "Helping Hands")
        founder.page.select_option("#country", "GB")
        founder.fill("Time zone", "Europe/London")
        founder.fill("Email address for donors", "hello@example.test")
        founder.fill("Cause name", "A well for the village")
        founder.press("Open the site")
    charity = client.must("GET", "/v1/site")["organizationId"]
    site = StrictSite(
        visitor=browser.visitor,
        galactl=lambda arguments: cluster.run("galactl " + arguments).stdout,
        subjects=lambda address: [mail["Subject"] for mail in cluster.sandbox.mails(address)],
        admin_email=EMAIL,
        home=f"/organizations/{charity}",
    )
    check_staff_logins(site)

    client.send("POST", "/v1/sessions", {"username": "amelie", "password": "a guess"}).expect(401)
    check("wrong password" in site.galactl("security-log --refusals --user amelie"), "galactl lists a refused login")
    lines = "".join(log.read_text() for log in host.logs)
    check(all(f'"security":"{name}"' in lines for name in ("user-roles-set", "wrong-password")), "so does the JSON log")
    site.galactl("verify")
