"""The console's settings and the inbox, and journeys through them at phone width that follow only links."""

import re

from harness import wait_for

from .sample import HOSTILE, Person
from .steps import PHONE


def pages(sample):
    """Returns a name, who looks, and the address of each page."""
    hana = sample.hana
    for name, value in [("reports.keepDays", 45), ("support.pendingDays", 10)]:
        tag = hana.ask("GET", f"/v1/config/{name}").headers["ETag"]
        hana.must("PUT", f"/v1/config/{name}", {"value": value, "comment": HOSTILE}, version=tag)
    base = "/console/settings"
    return [
        ("console-settings", hana, base),
        ("console-settings-number", hana, f"{base}/reports.keepDays"),
        ("console-settings-choice", hana, f"{base}/log.level"),
        ("console-settings-json", hana, f"{base}/support.targets"),
        ("console-settings-history", hana, f"{base}/history"),
        ("console-settings-rollback", hana, f"{base}/history/0"),
        ("inbox", sample.ada, "/me/inbox"),
        ("inbox-hostile", sample.eve, "/me/inbox"),
    ]


def test_a_setting_is_changed_and_rolled_back(scene):
    """Without JavaScript, an admin is told the rule, shortens the lifetime of tokens, and goes back."""
    cluster, hana = scene.cluster, scene.sample.hana

    def lifetime():
        credentials = {name: cluster.credentials[name] for name in ("username", "password")}
        return scene.client.must("POST", "/v1/sessions", credentials)["expiresIn"]

    history = hana.get("/v1/config/history")["items"]
    before, seconds = history[0]["version"] if history else 0, lifetime()
    with scene.visitor(hana, width=PHONE, script=False) as admin:
        page = admin.page
        admin.go("/")
        page.get_by_role("link", name="Console", exact=True).click()
        admin.navigate("Settings")
        admin.follow("security.tokenSeconds")
        page.get_by_label("Value").fill("5")
        admin.press("Save")
        admin.sees("must be a whole number from 60 to 86400")
        page.get_by_label("Value").fill("7200")
        page.get_by_label("Reason").fill("An audit asked for it")
        admin.press("Save")
        admin.sees("Saved.", "It is now 7200")
        wait_for(lambda: lifetime() == 7200, "the new lifetime")
        admin.navigate("History")
        admin.sees("by Hana", "An audit asked for it")
        admin.follow(f"Version {before}", exact=True)
        admin.sees("security.tokenSeconds: from 7200 to not stored")
        admin.press("Restore these values")
        admin.sees("The values are restored")
    wait_for(lambda: lifetime() == seconds, "the earlier lifetime")


def test_a_receipt_is_found_in_the_inbox(scene):
    """The navigation counts unread notifications, each leads to its subject, and they can be marked as read."""
    person = Person(scene.cluster, "reader", "Rita Reader", 5_000)
    cause = scene.sample.fay.post("/v1/events", {"name": "Books for the inbox", "currency": "USD"})["id"]
    person.give(cause, 1_200)
    wait_for(lambda: len(person.get("/v1/notifications")["items"]) == 2, "the welcome and the receipt")
    with scene.visitor(person, width=PHONE) as reader:
        reader.go("/")
        reader.page.get_by_role("link", name="Rita Reader").click()
        reader.navigate(re.compile(r"^Inbox\s+\(2"))
        scene.inspect(reader, "inbox")
        reader.page.locator("main .rows a[href^='/me/gifts/']").click()
        reader.page.wait_for_url("**/me/gifts/*")
        reader.sees("Books for the inbox")
        reader.page.go_back()
        reader.press("Mark all as read")
        assert "Inbox (" not in reader.menus(), "notifications are still counted as unread"
        reader.follow("Choose your notifications")
        reader.sees("Meetings", "Support cases", "Reports")
