"""A manager connects other programs to their organization at phone width: API keys and webhooks."""

from .sample import HOSTILE
from .steps import PHONE
from .test_donors import charity


def pages(sample):
    """Returns a name, who looks, and the address of each page."""
    fay = sample.fay
    scopes = ["gifts:read", "tickets:read", "gifts:record", "tickets:check-in"]
    fay.post("/v1/api-keys", {"name": HOSTILE[:60], "organizationId": fay.id, "scopes": scopes})
    return [("organization-api-keys", fay, f"/organizations/{fay.id}/api-keys")]


def open_organization(visitor, organization):
    visitor.go("/organize")
    visitor.activate(visitor.page.locator(f'main a[href="/organizations/{organization}"]').first)


def test_an_organizations_api_key_from_creation_to_revocation(scene):
    manager, organization, _ = charity(scene, "key-keeper")
    api = f"/v1/organizations/{organization}"
    with scene.visitor(manager, width=PHONE) as kim:
        open_organization(kim, organization)
        kim.navigate("Team", "API keys")
        kim.expand("Create a key")
        kim.fill("Name", "Our CRM")
        kim.fill("Days until it expires", "never")
        kim.press("Create the key")
        kim.sees("Choose at least one.", "Must be a whole number.")
        scene.inspect(kim, "organization-api-key-refused")
        kim.tick("Read gifts and donors")
        kim.fill("Days until it expires", "30")
        kim.press("Create the key")
        scene.inspect(kim, "organization-api-key-secret")
        secret = kim.page.locator("#secret").inner_text()
        scene.client.ask("GET", f"{api}/gifts", token=secret).expect(200)

        kim.follow("Done")
        kim.sees("Our CRM", "Valid until")
        assert secret not in kim.page.content()
        scene.inspect(kim, "organization-api-key-listed")
        kim.expand("Our CRM")
        kim.press("Revoke")
        assert "Our CRM" not in kim.text()
    scene.client.ask("GET", f"{api}/gifts", token=secret).expect(401)


def test_a_webhook_leaves_out_payouts_and_then_gets_every_type(scene):
    manager, organization, _ = charity(scene, "wes")

    def subscribed():
        [webhook] = manager.must("GET", f"/v1/organizations/{organization}/webhooks")["items"]
        return webhook.get("events")

    with scene.visitor(manager, width=PHONE) as wes:
        open_organization(wes, organization)
        wes.navigate("More", "Webhooks")
        wes.expand("New webhook")
        wes.fill("URL", scene.cluster.sandbox.url.replace("http:", "ftp:"))
        wes.field("payout.paid").uncheck()
        wes.press("Add the webhook")
        assert wes.page.locator("[aria-invalid]").count() == 1, "not only the URL is marked"
        scene.inspect(wes, "webhook-refused")
        wes.fill("URL", scene.cluster.sandbox.url + "/hooks/wes")
        wes.press("Add the webhook")
        scene.inspect(wes, "webhook-secret")
        first = subscribed()
        assert {"donation.received", "donation.refunded"} <= set(first) and "payout.paid" not in first

        wes.follow("Continue")
        wes.expand("Change the URL")
        wes.tick("payout.paid")
        wes.press("Save")
        wes.sees("Your changes are saved.")
        scene.inspect(wes, "webhook-saved")
        assert subscribed() is None, "a webhook with all types ticked must get those of later releases too"
