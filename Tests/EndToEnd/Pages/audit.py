"""What every page must meet: accessibility, width and valid markup."""

import contextlib

from axe_playwright_python.base import AXE_SCRIPT
from harness.visitor import is_page
from playwright.sync_api import Error

from . import markup
from .scene import Scene

RULES = ["wcag2a", "wcag2aa", "wcag21a", "wcag21aa", "wcag22aa", "best-practice"]

# Everything that sticks out of the window, as far as nothing around it scrolls by itself.
TOO_WIDE = """() => {
    const width = document.documentElement.clientWidth;
    if (document.documentElement.scrollWidth <= width) return [];
    const scrolls = element => { for (let e = element.parentElement; e; e = e.parentElement)
        if (e !== document.body && e !== document.documentElement
            && getComputedStyle(e).overflowX !== 'visible') return true;
        return false; };
    return [...document.body.querySelectorAll('*')]
        .filter(e => e.getBoundingClientRect().right > width + 1 && !scrolls(e))
        .map(e => `${e.localName}.${e.getAttribute('class') || ''} ${Math.round(e.getBoundingClientRect().right)}`);
}"""


def violations(page):
    """Returns what axe finds against WCAG 2.2 AA and its own best practices."""
    page.evaluate(AXE_SCRIPT)
    options = {"resultTypes": ["violations"], "runOnly": {"type": "tag", "values": RULES}}
    found = page.evaluate("async options => (await axe.run(document, options)).violations", options)
    return [
        f"axe {violation['id']}: {violation['help']}: {node['target'][0]}: {node.get('failureSummary', '')[:300]}"
        for violation in found
        for node in violation["nodes"][:4]
    ]


def too_wide(page):
    return [f"wider than the window: {found}" for found in page.evaluate(TOO_WIDE)[:5]]


class AuditedScene(Scene):
    """Has the sample data, audits each inspected page, and keeps the markup of all pages."""

    def __init__(self, browser, screenshots, sample):
        super().__init__(browser, screenshots)
        self.sample = sample
        self.received = {}

    def visitor(self, person=None, **options):
        visitor = super().visitor(person, **options)
        visitor.page.on("requestfinished", self.keep_markup)
        return visitor

    def inspect(self, visitor, name):
        super().inspect(visitor, name)
        found = too_wide(visitor.page) + (violations(visitor.page) if visitor.has_script else [])
        assert not found, f"{name}: {found}"

    def keep_markup(self, request):
        if request.resource_type != "document" or not request.url.startswith(self.cluster.url + "/"):
            return
        # The browser drops a page's text when it has gone on to the next page.
        with contextlib.suppress(Error):
            response = request.response()
            if response and is_page(response):
                self.received[response.text()] = request.url.removeprefix(self.cluster.url)

    def expect_valid_markup(self):
        received, self.received = self.received, {}
        found = markup.distinct_problems(received)
        assert not found, "\n".join(found)
