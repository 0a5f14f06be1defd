"""Checks that an upgrade without new settings leaves the site a platform, and that its public links still work."""
import html

RELEASE = "a32339c"


def visit(player, path):
    return player.send(1, {"method": "GET", "path": path}, {}, None)


def differences(player, expected):
    """`expected` has the links that the release gave out, each with its status and a name that its page shows."""
    site = visit(player, "/v1/site").expect().json
    if site != {"kind": "platform", "name": "Gala", "organizationId": None}:
        yield "/v1/site", "/kind", f"is {site}"
    for path, (status, name) in expected.items():
        response = visit(player, path)
        if response.status != status:
            yield path, "/status", f"is {response.status}, not {status}"
        elif name and name not in html.unescape(response.content.decode()):
            yield path, "/body", f"does not show {name!r}"


def breaks(player, before):
    """Returns what has changed, and a description of what was compared."""
    expected = before["links"]
    found = list(differences(player, expected))
    headers = {"Authorization": "Bearer " + player.variables["ada.token"], "Content-Type": "application/json"}
    made = player.send(1, {"method": "POST", "path": "/v1/events"}, headers, b'{"name": "Mine", "currency": "USD"}')
    if made.status != 201 or made.json.get("organizationId"):
        found.append(("POST /v1/events", "/status", "a user can no longer start a personal cause"))
    return found, f"{len(expected)} links"
