"""The console's namespaces, and an admin's journey through them at phone width."""

import base64

from .sample import HOSTILE
from .steps import PHONE


def fill(admin, name):
    """Gives a namespace keys, a lease and a lock. Returns the lease's id."""
    api = f"/v1/namespaces/{name}"
    lease = admin.must("POST", f"{api}/leases", {"ttlSeconds": 3_600})["id"]
    value = base64.b64encode(HOSTILE.encode()).decode()
    writes = [
        {"key": "config/greeting", "value": value},
        {"key": "workers/" + "w" * 200, "value": value, "lease": lease},
        {"keyBase64": "/wA=", "value": "AAEC/w=="},
    ]
    admin.must("POST", f"{api}/transactions", {"writes": writes, "adds": [{"key": "visits", "delta": 7}]})
    admin.must("POST", f"{api}/locks/leader", {"lease": lease, "value": value})
    return lease


def pages(sample):
    """Returns a name, who looks, and the address of each page."""
    hana, base = sample.hana, "/console/namespaces/shop"
    hana.must("POST", "/v1/namespaces", {"name": "shop"})
    lease = fill(hana, "shop")
    hana.must("POST", "/v1/api-keys", {"name": "Till", "namespace": "shop", "prefix": "config/", "scopes": ["read"]})
    sections = ("keys", "leases", "locks", "api-keys", "deletion")
    return [
        ("console-namespaces", hana, "/console/namespaces"),
        ("console-cluster-keys", hana, "/console/cluster/api-keys"),
        ("console-namespace", hana, base),
        ("console-namespace-key", hana, f"{base}/keys?key=config/greeting"),
        ("console-namespace-lease", hana, f"{base}/leases/{lease}"),
        *[(f"console-namespace-{page}", hana, f"{base}/{page}") for page in sections],
    ]


def test_a_namespace_from_creation_to_deletion(scene):
    """Without JavaScript, and following only links."""
    hana = scene.sample.hana
    with scene.visitor(hana, width=PHONE, script=False) as admin:
        page = admin.page
        admin.go("/console")
        admin.navigate("Namespaces")
        admin.expand("Create a namespace")
        admin.fill("Name", "mailer")
        admin.fill("Quota", "a lot")
        admin.press("Create")
        admin.sees("as in 500 MiB")
        scene.inspect(admin, "console-namespace-refused")
        admin.fill("Quota", "500 MiB")
        admin.press("Create")
        admin.sees("of 500 MiB")
        lease = fill(hana, "mailer")

        admin.navigate("API keys")
        admin.expand("Create a key")
        admin.fill("Name", "Sender")
        admin.fill("Prefix", "p" * 257)
        admin.press("Create the key")
        assert page.locator("#prefix[aria-invalid]").count() == 1, "the prefix is not marked"
        scene.inspect(admin, "console-namespace-api-key-refused")
        admin.fill("Prefix", "")
        admin.press("Create the key")
        scene.inspect(admin, "console-namespace-api-key-secret")
        secret = page.locator("#secret").inner_text()
        scene.client.ask("GET", "/v1/namespaces/mailer/kv", token=secret).expect(200)
        admin.follow("Done")
        admin.expand("Sender")
        admin.press("Revoke")
        admin.sees("There are none.")

        admin.navigate("Keys")
        admin.fill("Prefix", r"\xff")
        admin.press("Show the keys")
        admin.follow(r"\xff\x00")
        admin.sees(r"\x00\x01\x02\xff")
        admin.navigate("Locks")
        admin.expand("leader")
        admin.press("Release")
        admin.sees("No lock is held.")
        admin.navigate("Leases")
        admin.follow(lease)
        admin.sees("it ends in about 3")
        admin.choose_action("Revoke it")
        admin.press("Revoke the lease")
        admin.sees("There are none.")

        admin.navigate("Usage")
        admin.choose_action("Delete the namespace")
        admin.fill("Type the namespace", "mailer")
        admin.press("Delete the namespace")
        admin.sees("Create a namespace")
    hana.ask("GET", "/v1/namespaces/mailer").expect(404)
