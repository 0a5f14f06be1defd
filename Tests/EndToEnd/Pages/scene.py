"""What a journey acts on."""

import re
import time

from harness import Client

# An older login could cease to be recent during a journey, and its sensitive actions would ask for a new one.
COOKIE_SECONDS = 600


class Scene:
    def __init__(self, browser, screenshots):
        self.browser, self.screenshots = browser, screenshots
        self.cluster = browser.cluster
        self.client = Client(self.cluster)

    def visitor(self, person=None, **options):
        """Opens a window for a guest, or for a person, who signs in at their first visit."""
        if person and time.monotonic() > person.cookie_time + COOKIE_SECONDS:
            person.cookies = None
        visitor = self.browser.visitor(storage_state=person and person.cookies, **options)
        if person and not person.cookies:
            visitor.sign_in(person.username)
            visitor.pages.clear()
            person.cookies = visitor.context.storage_state()
            person.cookie_time = time.monotonic()
        return visitor

    def inspect(self, visitor, name):
        """Marks a page that only a journey can reach."""
        visitor.page.wait_for_load_state()
        if self.screenshots:
            visitor.page.screenshot(path=self.screenshots / (re.sub(r"\W+", "-", name) + ".png"), full_page=True)
        visitor.expect_no_errors()

    def revive(self, node):
        """Restarts a node that the journey has killed, perhaps from a timer."""
        node.process.wait(20)
        node.start()

    def raised(self, event):
        totals = self.client.must("GET", f"/v1/events/{event}/totals")
        return totals["raised"]["amount"], totals["count"]
