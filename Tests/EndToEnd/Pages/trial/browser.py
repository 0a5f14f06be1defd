"""Visitors: simulated users, each with their own browser context, that record errors on the pages."""
import contextlib
import os
import re
import shutil

from axe_playwright_python.base import AXE_SCRIPT
from playwright.sync_api import Error, sync_playwright

from . import markup
from .servers import PASSWORD

RULES = ["wcag2a", "wcag2aa", "wcag21a", "wcag21aa", "wcag22aa", "best-practice"]

# Everything that sticks out of the window, as far as nothing around it scrolls by itself.
TOO_WIDE = """() => {
    const width = document.documentElement.clientWidth;
    if (document.documentElement.scrollWidth <= width) return [];
    const scrolls = element => { for (let e = element.parentElement; e; e = e.parentElement)
        if (e !== document.body && e !== document.documentElement && getComputedStyle(e).overflowX !== 'visible') return true;
        return false; };
    return [...document.body.querySelectorAll('*')]
        .filter(e => e.getBoundingClientRect().right > width + 1 && !scrolls(e))
        .map(e => `${e.tagName.toLowerCase()}.${e.getAttribute('class') || ''} ${Math.round(e.getBoundingClientRect().right)}`);
}"""


class Fault(Exception):
    """A page is not as it must be."""


def expect(holds, text):
    if not holds:
        raise Fault(text)


def chromium():
    path = os.environ.get("CHROMIUM") or shutil.which("chromium") or shutil.which("chromium-browser")
    if not path:
        raise Fault("chromium not found: install Debian's package, or set CHROMIUM to the executable")
    return path


@contextlib.contextmanager
def browser():
    """Debian's Chromium, without a window."""
    # As root it has no sandbox; it only sees pages of this trial.
    more = ["--no-sandbox"] if os.geteuid() == 0 else []
    with sync_playwright() as playwright:
        arguments = [*more, "--use-fake-device-for-media-stream", "--use-fake-ui-for-media-stream"]
        started = playwright.chromium.launch(executable_path=chromium(), args=arguments)
        try:
            yield started
        finally:
            started.close()


def has_focus(elements):
    return elements.evaluate_all("elements => elements.includes(document.activeElement)")


def is_page(response):
    is_html = response.headers.get("content-type", "").startswith("text/html")
    return is_html and response.request.resource_type == "document" and not 300 <= response.status < 400


class Visitor:
    """A person with a browser.

    `faults` has what the browser complained about. `pages` has the address of each page that the person has faced,
    including the gateway's; reloads and pages that forward at once do not count. `typed` has the labels of the fields
    given to `fill`. With `keyboard`, `press`, `follow`, `fill`, `tick` and `select` use only keys.
    """

    def __init__(
        self, browser, site, width=1280, dark=False, script=True, state=None, keyboard=False, locale="en-US", **more
    ):
        self.site = site
        self.has_script = script
        self.keyboard = keyboard
        self.pages = []
        self.typed = []
        self.faults = []
        self.context = browser.new_context(
            base_url=site.url, viewport={"width": width, "height": 844 if width < 700 else 900}, java_script_enabled=script,
            color_scheme="dark" if dark else "light", locale=locale, storage_state=state, reduced_motion="reduce", **more,
        )
        self.context.set_default_timeout(20_000)
        self.page = self.context.new_page()
        self.watch(self.page)

    def __enter__(self):
        return self

    def __exit__(self, _kind, error, _traceback):
        if isinstance(error, Error):
            with contextlib.suppress(Error):
                error.add_note(f"{self.page.url} shows: {' '.join(self.page.inner_text('body').split())[:900]}")
        self.context.close()

    def watch(self, page):
        page.on("pageerror", lambda error: self.faults.append(f"script: {error}"))
        page.on("console", self.hear)
        page.on("request", self.see)
        page.on("response", self.count)
        page.on("requestfinished", self.keep_markup)

    def count(self, response):
        if not is_page(response) or response.request.frame.parent_frame:
            return
        address = response.url.split("?")[0]
        if not response.headers.get("refresh", "").startswith("0;") and self.pages[-1:] != [address]:
            self.pages.append(address)

    def keep_markup(self, request):
        if request.resource_type != "document" or not request.url.startswith(self.site.url + "/"):
            return
        # The browser drops a page's text when it has gone on to the next page.
        with contextlib.suppress(Error):
            response = request.response()
            if response and is_page(response):
                markup.RECEIVED.append((request.url.removeprefix(self.site.url), response.text()))

    def hear(self, message):
        # An answer of 4xx or 5xx is part of some trials; everything else is a mistake of the page.
        if message.type == "error" and not re.search(r"Failed to load resource|ERR_", message.text):
            self.faults.append(f"console: {message.text}")

    def see(self, request):
        if not request.url.startswith((self.site.url + "/", "data:", "blob:", "chrome:", "chrome-extension:")):
            self.faults.append(f"the page requests {request.url}")

    def go(self, path):
        """Opens a page, which must be one."""
        answer = self.page.goto(path)
        expect(answer is not None and answer.status < 500, f"{path} returned {answer and answer.status}")
        return answer

    def sign_in(self, person):
        self.go("/sign-in")
        self.page.get_by_label("User name", exact=False).first.fill(person.username)
        self.page.get_by_label("Password", exact=False).first.fill(PASSWORD)
        self.press("Sign in")
        expect("/sign-in" not in self.page.url, f"{person.username} could not sign in: {self.text()[:300]}")
        return self

    def press(self, name, exact=False):
        self.activate(self.page.locator("main").get_by_role("button", name=name, exact=exact).first)

    def follow(self, name, exact=False):
        self.activate(self.page.locator("main").get_by_role("link", name=name, exact=exact).first)

    def activate(self, element):
        if self.keyboard:
            self.tab_to(element)
            element.press("Enter")
        else:
            element.click()
        self.page.wait_for_load_state()

    def field(self, label):
        """The first visible field with this label, which may also be a locator."""
        found = self.page.get_by_label(label) if isinstance(label, (str, re.Pattern)) else label
        return found.locator("visible=true").first

    def fill(self, label, text):
        self.typed.append(label)
        if not self.keyboard:
            return self.field(label).fill(text)
        self.tab_to(self.field(label))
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
        raise Fault(f"the key {key} does not reach {goal} on {self.page.url}")

    def text(self):
        return self.page.locator("main").inner_text()

    def heading(self):
        return self.page.locator("main h1").first.inner_text()

    def sees(self, *texts):
        shown = " ".join(self.text().split())
        for text in texts:
            expect(text in shown, f"{self.page.url} does not contain “{text}”; it shows: {shown[:600]}")

    # What holds for every page

    def violations(self):
        """What axe finds against WCAG 2.2 AA and its own advice."""
        self.page.evaluate(AXE_SCRIPT)
        options = {"resultTypes": ["violations"], "runOnly": {"type": "tag", "values": RULES}}
        found = self.page.evaluate("options => axe.run(document, options)", options)["violations"]
        return [
            f"axe {violation['id']}: {violation['help']}: {node['target'][0]}: {node.get('failureSummary', '')[:300]}"
            for violation in found for node in violation["nodes"][:4]
        ]

    def too_wide(self):
        return [f"wider than the window: {found}" for found in self.page.evaluate(TOO_WIDE)[:5]]

    def take_faults(self):
        found, self.faults = self.faults, []
        return found
