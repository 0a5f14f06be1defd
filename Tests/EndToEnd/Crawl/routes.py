"""The pages that exist, from the access matrix, which a Swift test keeps complete."""

import functools
import pathlib
import re

HERE = pathlib.Path(__file__).parent
MATRIX = HERE.parents[1] / "Support/PageAccess/pages.txt"

# Downloads, and what scripts fetch.
NOT_A_PAGE = re.compile(r"\.\w+$|/(live|feed|offers|total|logo|export|file|door/list|paddles/name)$|/(files|pictures)/")
# The pages that have the organizer's menus.
WORKSPACE = re.compile(r"/(organize|organizations|dashboards|dispatch|reports|reports/of|report-\w+)/\*")
ORGANIZERS = re.compile(
    r"/(organiz|dashboards|dispatch|report|meetings|webhooks|embed|c/)|.*/(door|paddles|screen|history)"
)


def rows(file):
    """Skips comments, and the lines that prepare a row of the matrix."""
    return [line.split() for line in file.read_text().splitlines() if line and not line.startswith(("#", "let ", " "))]


@functools.cache
def access():
    """Returns the access level of each GET route. A parameter is written `*`."""
    return {re.sub(r"\{.*?\}", "*", row[2].partition("?")[0]): row[0] for row in rows(MATRIX) if "GET" in row[1]}


@functools.cache
def route_of(path):
    """Returns None for a path outside the pages, such as the API's reference."""
    matches = [route for route in access() if re.fullmatch(re.escape(route).replace(r"\*", "[^/]+"), path)]
    return min(matches, key=lambda route: route.count("*"), default=None)


def unlinked():
    return {row[0] for row in rows(HERE / "unlinked.txt")}


def role_of(route):
    level = access()[route]
    if level in ("admins", "operator"):
        return "admin"
    if ORGANIZERS.match(route):
        return "organizer"
    # An account has all its tickets on one page, so only a guest is led to a single one, and to its paddle.
    if route.startswith(("/guest/", "/promisers/")) or route == "/tickets/*":
        return "guest"
    if route.startswith("/associate"):
        return "helper"
    return "visitor" if level == "public" else "donor"


def pages_of(role):
    """Returns the routes that a role must reach. Those of the level `link` need a secret from an email."""
    pages = {route for route, level in access().items() if level != "link" and not NOT_A_PAGE.search(route)}
    return {route for route in pages - unlinked() if role_of(route) == role}
