"""The demo's tour: one stop for each system, in the terminal and on a start page."""

import contextlib
import dataclasses
import html
import http.client
import http.server
import pathlib
import string
import threading
from collections.abc import Mapping

from sampling import Demo

PORT = 7000
NAMESPACE = "tour"
# The files of the site that the start page uses.
ASSETS = ("style.css", "icon.svg", "scene-table-dusk.svg")


@dataclasses.dataclass(frozen=True)
class Stop:
    system: str
    path: str
    user: str
    task: str
    command: str = ""


def stops(demo: Demo, pages: Mapping[str, str]) -> list[Stop]:
    organizer = demo.organizer.username
    return [
        Stop(
            "donations",
            pages["short link"],
            "a guest",
            "Watch the gifts arrive, and give with the card 4242 4242 4242 4242. Your receipt goes to the outbox.",
        ),
        Stop(
            "reservations, tickets",
            f"/events/{demo.events[0]}",
            "a guest",
            "Choose tickets. They are held while you pay with the same card.",
        ),
        Stop("meetings", pages["meeting"], organizer, "Change your answer to a weekly call."),
        Stop(
            "dispatch",
            pages["ask for help"],
            organizer,
            "Ask for a helper, and a simulated one comes. To be the helper yourself, first go online at /associate "
            f"as {demo.donors[1].username}, in a private window.",
        ),
        Stop("support", "/sign-in?next=/support", organizer, "Answer the open case. Your reply goes to the outbox."),
        Stop("reports", pages["reports"], organizer, "Download a report, or run the saved query."),
        Stop(
            "key-value service",
            f"/console/namespaces/{NAMESPACE}",
            "admin",
            "Sign out first, to change users. The demo stores its number of gifts in a key. Follow it in another "
            "terminal:",
            f"env -u GALA_TOKEN .build/release/galactl watch -n {NAMESPACE} gifts",
        ),
        Stop(
            "failover",
            "/console/cluster",
            "admin",
            "Kill a node under load, and see that every gift counts once:",
            "make demo-failover",
        ),
    ]


def lines(tour: list[Stop], site: str) -> str:
    return "\n".join(f"  {stop.system:<22} {stop.command or f'{site}{stop.path}  as {stop.user}'}" for stop in tour)


def page(tour: list[Stop], samples: Mapping[str, Mapping[str, str]], site: str, password: str) -> str:
    def link(label: str, path: str) -> str:
        return f'<a href="{html.escape(site + path)}" target="_blank">{html.escape(label)}</a>'

    items = [
        f'<li class="sheet"><h3>{link(stop.system.capitalize(), stop.path)}</h3>'
        f'<p class="soft small">Visit as {stop.user}</p><p>{stop.task}</p>'
        + (f'<pre class="query"><code>{stop.command}</code></pre>' if stop.command else "")
        for stop in tour
    ]
    more = [
        f"<li><p><b>{name.capitalize()}:</b> {', '.join(link(label, path) for label, path in pages.items())}</p>"
        for name, pages in samples.items()
    ]
    template = string.Template(pathlib.Path(__file__).with_name("tour.html").read_text())
    return template.substitute(stops="\n".join(items), more="\n".join(more), site=site, password=password)


def fetch_asset(site: str, name: str) -> tuple[str, bytes]:
    """Returns the media type and the content of one of the site's files. A node serves them under any version."""
    with contextlib.closing(http.client.HTTPConnection(site.removeprefix("http://"), timeout=120)) as connection:
        connection.request("GET", f"/assets/demo/{name}")
        response = connection.getresponse()
        return response.headers["Content-Type"], response.read()


def serve(content: str, site: str) -> str:
    """Serves the start page until the demo ends, and returns its address.

    The page has its own copy of the site's style sheet and pictures, so it outlives any node that is killed.
    """
    assets = {f"/{name}": fetch_asset(site, name) for name in ASSETS}

    class Handler(http.server.BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            media_type, body = assets.get(self.path, ("text/html; charset=utf-8", content.encode()))
            self.send_response(200)
            self.send_header("Content-Type", media_type)
            self.end_headers()
            self.wfile.write(body)

        def log_message(self, format: str, *arguments: object) -> None:
            pass

    try:
        server = http.server.ThreadingHTTPServer(("127.0.0.1", PORT), Handler)
    except OSError:
        server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    return f"http://127.0.0.1:{server.server_port}"
