"""Follows links without rendering the pages, which costs a fraction of a browser's time."""

import collections
import html.parser
import urllib.parse

from harness.transport import request

from .routes import NOT_A_PAGE, route_of

# Enough for each kind of event, gift and donor. It also ends the lists of months, which have no last page.
VISITS_PER_ROUTE = 6


class Document(html.parser.HTMLParser):
    """The text and the links that a reader sees. An id that is offered for copying, in <code>, is not in the text."""

    def __init__(self, markup):
        super().__init__()
        self.links, self.sections, self.words = [], [], []
        self.skipped, self.depth, self.in_sections = {"style", "script", "code", "textarea"}, 0, False
        self.classes, self.is_translated = set(), False
        self.feed(markup)
        self.text = " ".join(self.words)

    def handle_starttag(self, tag, attrs):
        attributes = dict(attrs)
        self.depth += tag in self.skipped
        if tag == "body":
            self.classes = set(attributes.get("class", "").split())
            if self.classes & {"door", "bare"}:
                self.skipped |= {"header", "footer"}
        elif tag == "nav":
            self.in_sections = attributes.get("aria-label") == "Sections"
        elif tag == "a" and "hreflang" in attributes:
            self.is_translated = True
        elif tag == "a" and not self.depth and not attributes.get("href", "#").startswith("#"):
            self.links.append(attributes["href"])
            if self.in_sections:
                self.sections.append(attributes["href"])

    def handle_endtag(self, tag):
        self.depth -= tag in self.skipped
        self.in_sections &= tag != "nav"

    def handle_data(self, data):
        if not self.depth:
            self.words += data.split()


def route_at(address):
    return route_of(address.partition("?")[0])


class Crawl:
    """Everything that a person reaches from the start page. `person` is None for a visitor."""

    def __init__(self, cluster, person):
        self.origin, self.person = cluster.url, person
        cookies = "; ".join(f"{c['name']}={c['value']}" for c in person.cookies["cookies"]) if person else ""
        self.headers = {"Accept": "text/html"} | ({"Cookie": cookies} if cookies else {})
        self.pages, self.pdfs, self.routes, self.broken = {}, {}, set(), []
        self.queue, self.seen, self.visits = collections.deque(), set(), collections.Counter()
        self.add("/", "/")
        while self.queue:
            self.fetch(*self.queue.popleft())

    def add(self, link, source):
        url = urllib.parse.urljoin(self.origin + source, link).partition("#")[0]
        address = url.removeprefix(self.origin)
        if not url.startswith(self.origin + "/") or address in self.seen:
            return
        # A personal organization has the same pages as the charity, but no data and no time zone.
        if self.person and address.startswith(f"/organizations/{self.person.id}"):
            return
        self.seen.add(address)
        route = route_at(address) or address
        kind = (route, *sorted(urllib.parse.parse_qs(address.partition("?")[2])))
        self.visits[kind] += 1
        is_readable = route.endswith((".pdf", "/file")) or not NOT_A_PAGE.search(route)
        if is_readable and self.visits[kind] <= VISITS_PER_ROUTE:
            self.queue.append((address, source))

    def fetch(self, address, source):
        response = request("GET", self.origin + address, headers=self.headers)
        if response.status >= 400:
            self.broken.append(f"{source} links to {address}: {response.status}")
            return
        self.routes.add(route_at(address))
        kind = response.headers.get_content_type()
        if response.status >= 300:
            self.add(response.headers["Location"], address)
        elif kind == "application/pdf":
            self.pdfs[address] = response.content
        elif kind == "text/html" and route_at(address):
            self.pages[address] = Document(response.text)
            for link in self.pages[address].links:
                self.add(link, address)

    def leads_to(self, goal, address, steps):
        links = self.pages[address].links if address in self.pages else []
        return goal in links or steps > 1 and any(self.leads_to(goal, link, steps - 1) for link in links)
