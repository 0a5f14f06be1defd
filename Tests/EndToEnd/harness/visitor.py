"""A simulated user with a browser context of their own."""

import contextlib
import re

from playwright.sync_api import Error

from .checks import Failed, wait_for
from .client import PASSWORD

# Only a failing test waits this long, so it allows for a saturated host.
TIMEOUT_SECONDS = 90
# Pages and scripts handle a 4xx response to these. Any other request is for an asset.
HANDLED_REQUESTS = ("document", "fetch", "xhr", "eventsource")
LOCAL_SCHEMES = ("data:", "blob:", "chrome:", "chrome-extension:")


def has_focus(elements):
    return elements.evaluate_all("elements => elements.includes(document.activeElement)")


def is_page(response):
    is_html = response.headers.get("content-type", "").startswith("text/html")
    return is_html and response.request.resource_type == "document" and not 300 <= response.status < 400


class Visitor:
    """Each navigation, and the end of a `with` block, fails if the browser has met an error.

    `pages` has the address of each page that the user has faced, including the gateway's; reloads and pages that
    forward at once do not count. `typed` has the labels of the fields given to `fill`. With `keyboard`, `press`,
    `follow`, `fill`, `tick` and `select` use only keys. A request to any server but `origins` is an error.
    """

    def __init__(self, context, cluster, has_script, keyboard, expects_outage):
        self.context, self.cluster = context, cluster
        self.has_script, self.keyboard, self.expects_outage = has_script, keyboard, expects_outage
        self.origins = [server.url + "/" for server in (cluster, cluster.sandbox) if server]
        self.pages, self.typed, self.errors = [], [], []
        context.set_default_timeout(TIMEOUT_SECONDS * 1_000)
        context.on("weberror", lambda event: self.errors.append(f"script error: {event.error}"))
        context.on("console", self.on_console)
        context.on("request", self.on_request)
        context.on("response", self.on_response)
        context.on("requestfailed", self.on_failure)
        self.page = context.new_page()
        self.page.on("response", self.count)

    def __enter__(self):
        return self

    def __exit__(self, _kind, error, _traceback):
        if isinstance(error, Exception):
            with contextlib.suppress(Error):
                text = " ".join(self.page.inner_text("body", timeout=5_000).split())
                error.add_note("\n".join([f"{self.page.url} shows: {text[:900]}", *self.errors]))
        self.context.close()
        if not error:
            self.expect_no_errors()

    # Watching

    def on_console(self, message):
        # Failed requests are judged below.
        if message.type == "error" and not re.search(r"Failed to load resource|ERR_", message.text):
            self.errors.append(f"console error: {message.text}")

    def on_request(self, request):
        if not request.url.startswith((*self.origins, *LOCAL_SCHEMES)):
            self.errors.append(f"request to another server: {request.url}")

    def on_response(self, response):
        if self.expects_outage and response.status in (502, 503, 504):
            return
        if response.status >= (500 if response.request.resource_type in HANDLED_REQUESTS else 400):
            self.errors.append(f"{response.request.method} {response.url} returned {response.status}")

    def on_failure(self, request):
        # Leaving a page aborts its requests.
        if not self.expects_outage and request.failure != "net::ERR_ABORTED":
            self.errors.append(f"{request.method} {request.url} failed: {request.failure}")

    def expect_no_errors(self):
        errors, self.errors = self.errors, []
        if errors:
            raise Failed("\n".join(errors))

    def count(self, response):
        if not is_page(response) or response.request.frame.parent_frame:
            return
        address = response.url.split("?")[0]
        if not response.headers.get("refresh", "").startswith("0;") and self.pages[-1:] != [address]:
            self.pages.append(address)

    # Acting

    def go(self, path):
        response = self.page.goto(path)
        self.expect_no_errors()
        if response is None or response.status >= 500:
            raise Failed(f"{path} returned {response and response.status}")
        return response

    def sign_in(self, username, password=PASSWORD):
        self.go("/sign-in")
        self.submit_credentials(username, password)

    def submit_credentials(self, username, password=PASSWORD):
        self.field("Username").fill(username)
        self.field("Password").fill(password)
        self.press("Sign in")
        self.page.wait_for_url(lambda url: "/sign-in" not in url)

    def press(self, name, exact=False):
        self.activate(self.page.locator("main").get_by_role("button", name=name, exact=exact).first)

    def follow(self, name, exact=False):
        self.activate(self.page.locator("main").get_by_role("link", name=name, exact=exact).first)

    def navigate(self, *names):
        """Follows links of the sidebar or the tabs. An event's or a record's link precedes others of the same name."""
        for name in names:
            self.unfold(self.page.locator(".sidebar:not([open]) > summary"))
            links = self.page.locator(".sidebar, .menus").get_by_role("link", name=name, exact=True)
            self.activate(links.first if self.page.locator(".sidebar").count() else links.last)

    def open_location(self, name):
        """On a phone, follows the link beside the menu to the first page of the event or the organization."""
        self.activate(self.page.locator(".location").get_by_role("link", name=name))

    def choose_action(self, name):
        """Opens the page's menu of actions, and uses the link or button with this name."""
        self.unfold(self.page.locator("main .overflow:not([open]) > summary").first)
        self.activate(self.page.locator("main .overflow[open] :is(a, button, summary)", has_text=name).first)

    def expand(self, text):
        """Opens the row, the form or the confirmation whose summary has this text."""
        self.activate(self.page.locator("main details:not([open]) > summary:visible", has_text=text).first)

    def unfold(self, summary):
        if summary.is_visible():
            self.activate(summary)

    def open_workspace(self):
        """Follows the link to the user's organization, which is in the sidebar on the staff's pages."""
        if not self.page.locator(".sidebar").count():
            return self.activate(self.page.locator("header .workspace"))
        self.unfold(self.page.locator(".sidebar:not([open]) > summary"))
        from_console = self.page.locator(".sidebar .workspace")
        self.activate(from_console if from_console.count() else self.page.locator("[aria-label=Sections] a").first)

    def menus(self):
        return " ".join(self.page.locator(".sidebar, .menus").text_content().split())

    def activate(self, element):
        if self.keyboard:
            self.tab_to(element)
            element.press("Enter")
        else:
            element.click()
        # A script sends this form, so the click does not wait for its response.
        self.page.locator("form[aria-busy]").wait_for(state="detached")
        self.page.wait_for_load_state()
        self.expect_no_errors()

    def field(self, label):
        """The first visible field with this label, which may also be a locator."""
        found = self.page.get_by_label(label) if isinstance(label, (str, re.Pattern)) else label
        return found.locator("visible=true").first

    def fill(self, label, text):
        self.typed.append(label)
        if not self.keyboard:
            return self.field(label).fill(text)
        self.tab_to(self.field(label))
        if self.field(label).get_attribute("type") == "date":
            # The order in which its parts are typed depends on the browser's language.
            return self.field(label).fill(text)
        self.page.keyboard.press("Control+A")
        self.page.keyboard.type(text)

    def tick(self, label):
        """Checks a checkbox or a radio button."""
        field = self.field(label)
        if not self.keyboard:
            return field.check()
        if field.get_attribute("type") == "radio":
            # Tab stops once in a group, and the arrow keys move within it.
            self.tab_to(self.page.locator(f"input[type=radio][name='{field.get_attribute('name')}']"))
            self.press_until("ArrowDown", lambda: has_focus(field), field)
        else:
            self.tab_to(field)
        if not field.is_checked():
            self.page.keyboard.press("Space")

    def select(self, label, value):
        field = self.field(label)
        if not self.keyboard:
            return field.select_option(value)
        self.tab_to(field)
        self.page.keyboard.press("Home")
        self.press_until("ArrowDown", lambda: field.input_value() == value, f"{value} in {field}")

    def tab_to(self, elements):
        elements.first.wait_for()
        self.press_until("Tab", lambda: has_focus(elements), elements)

    def press_until(self, key, is_reached, goal):
        for _ in range(150):
            if is_reached():
                return
            self.page.keyboard.press(key)
        raise Failed(f"the key {key} does not reach {goal} on {self.page.url}")

    # Reading

    def text(self):
        return self.page.locator("main").inner_text()

    def heading(self):
        return self.page.locator("main h1").first.inner_text()

    def sees(self, *texts):
        """Waits until the page shows all the texts at once."""

        def are_shown():
            shown = " ".join(self.text().split())
            self.expect_no_errors()
            return all(text in shown for text in texts)

        wait_for(are_shown, f"the page shows {texts}", TIMEOUT_SECONDS)
