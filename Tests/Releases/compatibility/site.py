"""Checks that an upgrade without new settings leaves the site a platform, and that its public links still work."""
import html


def visit(player, path):
    return player.send(1, {"method": "GET", "path": path}, {}, None)


def links(books):
    """Returns the links that the release gave out, each with its status and a name that its page must show."""
    found = {"/": (200, "Gala")}
    for event in books.items("root", "/v1/events?limit=1000"):
        found[f"/{'events' if event.get('startsAt') else 'causes'}/{event['id']}"] = (200, event["name"])
        if event.get("slug"):
            found["/c/" + event["slug"]] = (303, "")
        if event.get("pictureUrl"):
            found[event["pictureUrl"]] = (200, "")
        profile = visit(books.player, f"/v1/organizations/{event.get('organizationId') or event['ownerId']}/profile")
        # A personal organization has no page.
        if profile.status == 200:
            found[profile.json["path"]] = (200, profile.json["name"])
    return found


def differences(player, expected, stage):
    site = visit(player, "/v1/site").expect().json
    if site != {"kind": "platform", "name": "Gala", "organizationId": None}:
        yield "/v1/site", stage, f"is {site}"
    for path, (status, name) in expected.items():
        response = visit(player, path)
        if response.status != status:
            yield path, stage, f"has status {response.status}, not {status}"
        elif name and name not in html.unescape(response.content.decode()):
            yield path, stage, f"does not show {name!r}"


def breaks(player, before):
    """Yields for the upgrade. Returns what has changed, and a description of what was compared."""
    expected = before["links"]
    found = list(differences(player, expected, "before finalizing"))
    yield
    found += differences(player, expected, "after finalizing")
    headers = {"Authorization": "Bearer " + player.variables["ada.token"], "Content-Type": "application/json"}
    made = player.send(1, {"method": "POST", "path": "/v1/events"}, headers, b'{"name": "Mine", "currency": "USD"}')
    if made.status != 201 or made.json.get("organizationId"):
        found.append(("POST /v1/events", "after finalizing", "a user can no longer start a personal cause"))
    return found, f"{len(expected)} links"
