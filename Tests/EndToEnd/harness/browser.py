"""The pytest plugin for Debian's Chromium. A script error, a failed asset or a 5xx response fails the test."""

import os
import shutil

import pytest
from playwright.sync_api import sync_playwright

from .checks import Failed
from .visitor import Visitor

ARGUMENTS = [
    "--disable-gpu",
    "--use-fake-device-for-media-stream",
    "--use-fake-ui-for-media-stream",
    # Nothing leaves this machine.
    "--no-proxy-server",
    "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1, EXCLUDE localhost",
]


def launch_options():
    path = os.environ.get("CHROMIUM") or shutil.which("chromium") or shutil.which("chromium-browser")
    if not path:
        raise Failed("chromium not found: install Debian's package, or set CHROMIUM to the executable")
    return {"executable_path": path, "args": ARGUMENTS}


class Browser:
    """Opens the windows of one test."""

    def __init__(self, chromium, cluster, expects_outage):
        self.chromium, self.cluster, self.expects_outage = chromium, cluster, expects_outage
        self.visitors = []

    def visitor(self, width=1280, dark=False, script=True, keyboard=False, profile=None, **options):
        """Opens a private window, or one with the directory `profile`. `options` go to Playwright's context."""
        options = {
            "base_url": self.cluster.url,
            "viewport": {"width": width, "height": 844 if width < 700 else 900},
            "java_script_enabled": script,
            "color_scheme": "dark" if dark else "light",
            "locale": "en-US",
            "reduced_motion": "reduce",
        } | options
        if profile:
            context = self.chromium.browser_type.launch_persistent_context(profile, **launch_options(), **options)
        else:
            context = self.chromium.new_context(**options)
        self.visitors.append(Visitor(context, self.cluster, script, keyboard, self.expects_outage))
        return self.visitors[-1]


def pytest_configure(config):
    config.addinivalue_line("markers", "outage: the test causes lost connections, or responses with 502, 503 or 504")


@pytest.fixture(scope="session")
def chromium():
    with sync_playwright() as playwright, playwright.chromium.launch(**launch_options()) as chromium:
        yield chromium


@pytest.fixture
def browser(chromium, cluster, request):
    browser = Browser(chromium, cluster, bool(request.node.get_closest_marker("outage")))
    yield browser
    left_open = [visitor for visitor in browser.visitors if not visitor.page.is_closed()]
    for visitor in left_open:
        visitor.context.close()
    for visitor in left_open:
        visitor.expect_no_errors()
