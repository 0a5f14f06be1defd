"""Each role follows every link from the start page: first on a platform, then on the charity's own site."""

import math
import re
import subprocess
import types

import pytest
from harness.browser import Browser
from Pages.audit import too_wide, violations
from Pages.fixtures import hana  # noqa: F401
from Pages.scene import Scene
from Pages.steps import PHONE, wait_for_heading
from Pages.test_guests import begin, open_mailed, pay

from . import routes
from .charity import GUEST, Charity
from .crawler import Crawl, Document, route_at

ROLES = ["visitor", "guest", "donor", "helper", "organizer", "staff", "admin"]
UTC = re.compile(r"(\d|\b([ap]m|noon|midnight|in|zone))[ ,:(]+UTC\b|\dT\d\d:\d\d[\d:.]*Z")
# Two rows of the header, the banner of test mode, and two rows of menus.
FRAME_HEIGHT = 280
# The words that a narrow column spreads over several lines. Addresses and codes may wrap anywhere.
SPLIT_WORDS = r"""() => {
    const texts = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT), range = new Range(), found = [];
    while (texts.nextNode()) {
        const text = texts.currentNode;
        if (text.parentElement.closest('code, pre, .hidden') || !text.parentElement.checkVisibility()) continue;
        for (const word of text.data.matchAll(/(?<!\S)\p{L}{2,16}(?=[.,:]?(\s|$))/gu)) {
            range.setStart(text, word.index);
            range.setEnd(text, word.index + word[0].length);
            if (new Set([...range.getClientRects()].map(box => box.top)).size > 1) found.push(word[0]);
        }
    }
    return found;
}"""


@pytest.fixture(scope="session")
def settings():
    return {
        "security": {"tokenSeconds": 86_400},
        "gateway": {"answerSeconds": 20},
        "webhooks": {"privateAddresses": "allow"},
    }


@pytest.fixture(scope="session")
def charity(cluster, hana):  # noqa: F811
    return Charity(cluster, hana)


@pytest.fixture(scope="session")
def scene(chromium, cluster):
    return Scene(Browser(chromium, cluster, expects_outage=False), screenshots=None)


@pytest.fixture(scope="session")
def guest(scene, charity):
    """A donor without an account, who has opened the link to their gifts."""
    with scene.visitor() as visitor:
        begin(visitor, "Roofs before the rain", GUEST)
        pay(visitor, "^Give £")
        wait_for_heading(visitor, "has arrived")
        visitor.go("/guest")
        visitor.fill("Email", GUEST)
        visitor.press("Send the link")
        open_mailed(visitor, GUEST, "/guest/sign-in")
        visitor.press("Open my gifts and tickets")
        visitor.sees("Roofs before the rain")
        # A guest has no password with which to sign in again, so the scene keeps these cookies.
        return types.SimpleNamespace(id=None, cookies=visitor.context.storage_state(), cookie_time=math.inf)


@pytest.fixture(scope="session")
def crawls(scene, cluster, charity, guest):
    """For each role, the crawl of the platform and that of the charity's site."""
    people = [None, guest, charity.donor, charity.helper, charity.owner, charity.staff, charity.admin]
    for person in filter(None, people):
        scene.visitor(person).context.close()
    charity.wait_for_start_page("Harvest dinner")
    on_platform = [Crawl(cluster, person) for person in people]
    charity.take_over_the_site()
    return {role: (first, Crawl(cluster, first.person)) for role, first in zip(ROLES, on_platform, strict=True)}


def expect_none(findings):
    assert not findings, "\n".join(sorted(set(findings)))


def raw_values(name, text, charity):
    """An id may be part of a link."""
    text = " ".join(re.sub(r"https?://\S+", "", text).split())
    found = [*UTC.finditer(text), *re.finditer("|".join(charity.ids), text)]
    return [f"{name}: …{text[max(0, each.start() - 50) : each.end() + 20]}…" for each in found]


def pdf_text(content):
    return subprocess.run(["pdftotext", "-", "-"], input=content, stdout=subprocess.PIPE, check=True).stdout.decode()


def test_the_exceptions_name_existing_pages():
    expect_none(routes.unlinked() - set(routes.access()))


def test_no_exception_is_needless(crawls):
    expect_none([route for pair in crawls.values() for crawl in pair for route in crawl.routes & routes.unlinked()])


@pytest.mark.parametrize("role", ROLES)
def test_every_page_is_reached_and_no_link_is_broken(crawls, role):
    platform, own = crawls[role]
    print(f"    {role}: {len(platform.pages)} pages on the platform, {len(own.pages)} on the charity's site")
    missing = routes.pages_of(role) - platform.routes - own.routes
    expect_none([f"no link leads to {route}" for route in missing] + platform.broken + own.broken)


@pytest.mark.parametrize("role", ROLES)
def test_every_page_leads_back(crawls, charity, role):
    findings = []
    for crawl in crawls[role]:
        for address, page in crawl.pages.items():
            # The projector's screen, the embedded box and a printout are not for browsing.
            if "bare" in page.classes or address.endswith("/print"):
                continue
            if not crawl.leads_to("/", address, steps=3 if "door" in page.classes else 1):
                findings.append(f"{address} does not lead to the start page")
            # The header links only a user's own teams. The admin visits the charity from the console.
            if role == "admin" and address.startswith(f"/organizations/{charity.id}"):
                if not page.sections or "/console" not in page.links:
                    findings.append(f"the sidebar of {address} does not lead back to the console")
            elif routes.WORKSPACE.match(route_at(address)) or address.startswith("/console"):
                if not page.sections or page.sections[0] not in crawl.pages["/"].links:
                    findings.append(f"the sidebar of {address} does not begin at a link of the header: {page.sections}")
    expect_none(findings)


def test_pages_and_pdfs_have_names_and_local_times(crawls, charity):
    every = [crawl for pair in crawls.values() for crawl in pair]
    pdfs = {address: content for crawl in every for address, content in crawl.pdfs.items()}
    assert {"receipt.pdf", "ticket.pdf", "invoice.pdf", "file"} <= {address.rpartition("/")[2] for address in pdfs}
    texts = [(address, page.text) for crawl in every for address, page in crawl.pages.items()]
    texts += [(address, pdf_text(content)) for address, content in pdfs.items()]
    expect_none([finding for address, text in texts for finding in raw_values(address, text, charity)])


@pytest.mark.usefixtures("crawls")
def test_emails_have_names_and_local_times(sandbox, charity):
    readers = {"text/plain": str, "text/html": lambda markup: Document(markup).text, "application/pdf": pdf_text}
    findings, kinds = [], set()
    for mail in (mail for address in charity.addresses for mail in sandbox.mails(address)):
        for part in mail.walk():
            if read := readers.get(part.get_content_type()):
                kinds.add(part.get_content_type())
                findings += raw_values(mail["Subject"], f"{mail['Subject']} {read(part.get_content())}", charity)
    assert kinds == set(readers)
    expect_none(findings)


def test_donors_see_only_the_charity(crawls):
    findings = []
    for role in ("visitor", "guest", "donor"):
        for address, page in crawls[role][1].pages.items():
            findings += [f"{address} says {word}" for word in re.findall(r"\b(?:Gala|servers?)\b", page.text)]
            findings += [f"{address} links to {link}" for link in page.links if link.startswith(("/docs", "/organiz"))]
            if "Helping Hands" not in page.text:
                findings.append(f"{address} does not name the charity")
    expect_none(findings)


def audit(visitor, address, name, options, with_axe=True):
    visitor.go(address)
    page = visitor.page
    if options.screenshots:
        page.screenshot(path=options.screenshots / (re.sub(r"\W+", "-", name).strip("-") + ".png"), full_page=True)
    found = too_wide(page) + (violations(page) if with_axe else [])
    if words := page.evaluate(SPLIT_WORDS):
        found.append(f"words are split: {words[:5]}")
    if (top := page.evaluate("document.querySelector('main')?.offsetTop ?? 0")) > FRAME_HEIGHT:
        found.append(f"the content begins {top} px down")
    return [f"{name}: {finding}" for finding in found]


@pytest.mark.parametrize("locale", ["en-GB", "de-DE"])
def test_pages_fit_a_phone(scene, crawls, options, locale):
    """One page of each route; under --short, every fourth. German has the same markup, so axe reads only English."""
    findings, seen, is_english = [], set(), locale == "en-GB"
    for role, (_, crawl) in crawls.items():
        with scene.visitor(crawl.person, width=PHONE, locale=locale) as visitor:
            for address, page in crawl.pages.items():
                route = route_at(address)
                # The header differs by role.
                if route in seen and address != "/" or not (is_english or page.is_translated):
                    continue
                seen.add(route)
                if address == "/" or not options.short or len(seen) % 4 == 0:
                    name = f"{locale[:2]} {role} {route.replace('*', 'x')}"
                    findings += audit(visitor, address, name, options, with_axe=is_english)
    expect_none(findings)


@pytest.mark.usefixtures("crawls")
@pytest.mark.parametrize("color", ["#ffffff", "#ffff00", "#000000", "#0000ff"])
def test_any_colour_is_accessible(scene, charity, options, color):
    charity.paint(color)
    charity.wait_for_start_page(f"brand-{color[1:]}.css")
    findings = []
    pages = {"start": "/", "cause": f"/causes/{charity.cause}", "tickets": "/me/tickets", "orders": "/me/orders"}
    for mode in ("light", "dark"):
        with scene.visitor(charity.donor, width=PHONE, dark=mode == "dark") as visitor:
            for name, address in pages.items():
                findings += audit(visitor, address, f"colour {color} {mode} {name}", options)
    expect_none(findings)
