"""The settings files that the package's set-up and Compose write, and the sessions that a site has with them.

Each installation is a folder in its release's. Its archive has `nodeN/etc` for /etc/gala, and `nodeN/data` for
/var/lib/gala. The files stay as they were written: a node gets a copy of its settings with other paths, and options
with other addresses.
"""
import contextlib
import json
import re
import time
import urllib.parse

from harness import ROOT

from .accounts import PASSWORD, person
from .actor import FORM, Actor
from .bank_page import Fields
from .contents import RUN, play_all
from .deployment import SANDBOX, deployed
from .money import gift
from .payments import DONATE, card
from .player import Player
from .story import Story

SCRIPT = ROOT / "Tests/EndToEnd/Installations/install.sh"
# The number of nodes, and the operator's credentials.
KINDS = {"package": (1, "node1/etc/admin.json"), "compose": (3, "operator/admin.json")}
# A donor, an organization's owner, and an admin.
USERS = ("ada", "tess", "amelie")
ME = "/v1/users/me"
UNREAD = {"omit": ["/headers", "/body"]}


def relocated(text, node):
    return text.replace("/etc/gala", f"${{directory}}/node{node}/etc").replace(
        "/var/lib/gala", f"${{directory}}/node{node}/data"
    )


def definitions(directory, size):
    """Returns the command lines for the files in `directory`."""
    nodes = range(1, size + 1)
    variables = directory / "operator/settings.env"
    result = {SANDBOX: {"arguments": [
        "sandbox", "--listen", "${sandbox}", "--smtp", "${smtp}", "--outbox", "outbox", "--directory", "gateway",
        "--secrets", "node1/etc/gateway.json", "--callbacks", "http://${http1}/v1/gateway/callbacks",
    ]}}
    for node in nodes:
        arguments = [
            "--config", f"node{node}.json", "--http-listen", f"${{http{node}}}", "--node-listen", f"${{peer{node}}}",
            "--gateway-url", "http://${sandbox}", "--mail-url", "smtp://${smtp}",
        ]
        if size > 1:
            arguments += ["--cluster-peers", ",".join(f"{peer}=${{peer{peer}}}" for peer in nodes)]
        settings = json.loads(relocated((directory / f"node{node}/etc/node.json").read_text(), node))
        lines = relocated(variables.read_text(), node).splitlines() if variables.exists() else []
        result[str(node)] = {
            "arguments": arguments, "environment": dict(line.split("=", 1) for line in lines),
            "files": {f"node{node}.json": settings}, "scheme": "http",
        }
    return result


@contextlib.contextmanager
def started(folder, programs):
    """Yields a player and the steps. The clocks show the time of the recording, so that nothing has expired."""
    with deployed(programs, folder.start["nodes"]) as deployment:
        folder.unpack("data", deployment.directory)
        deployment.start(clock=folder.start["clock"])
        yield Player(deployment, folder.start["variables"]), [("stored", step) for step in folder.steps("stored")]


def sign_in_page(deployment, who):
    """Returns a browser's cookies."""
    form = Fields()
    form.feed(deployment.send(1, "GET", "/sign-in").expect().text)
    login = urllib.parse.urlencode(form.values | {"username": f"{who}-{RUN}", "password": PASSWORD})
    cookies = deployment.send(1, "POST", "/sign-in", login.encode(), FORM).expect(303).headers.get_all("Set-Cookie")
    return "; ".join(cookie.partition(";")[0] for cookie in cookies)


def first_day(kind):
    story = Story()
    ada, tess, amelie = (Actor(story, "saved." + who) for who in USERS)
    for who in USERS[:2] if kind == "package" else USERS:
        Actor(story)("a user", "POST /v1/users", person(who), save=who)
    if kind == "compose":
        root = Actor(story, "saved.root")
        root("the user", "GET /v1/users/${amelie}", keep={"version": "ETag"})
        root("an admin", "PUT /v1/users/${amelie}/roles", {"roles": ["donor", "admin"]},
             headers={"If-Match": "${version}"})
    for who in USERS:
        story.log_in("saved." + who, f"{who}-{RUN}")
    if kind == "package":
        amelie("a secret", f"POST {ME}/second-factor", {"password": PASSWORD}, keep={"totp": "/secret"})
        amelie("a second factor", f"POST {ME}/second-factor/activate", {"code": "${totp ${totp}|${clock}}"},
               keep={"saved.recovery": "/recoveryCodes/0"})
        story.refresh(amelie.who)
    tess("a charity", "POST /v1/organizations", {"name": "Helping Hands"}, save="saved.charity")
    tess("its cause", "POST /v1/events", {"name": "Well", "currency": "GBP", "organizationId": "${saved.charity}"},
         save="cause")
    ada("the first real money", DONATE, gift(2500, "${cause}", "GBP", source=card("tok_ok")), "gift")
    return story


def use(deployment, kind):
    """Signs everybody in on a running installation. Returns the variables with their sessions."""
    operator = json.loads((deployment.directory / KINDS[kind][1]).read_text())
    variables = {f"saved.root.{name}": operator[name] for name in ("username", "password", "token")}
    for key in deployment.directory.glob("node1/etc/*/api-key"):
        variables[f"saved.{key.parent.name}.token"] = key.read_text().strip()
    player = Player(deployment, variables | {"run": RUN})
    play_all(player, first_day(kind))
    for who in USERS[:2]:
        player.variables[f"saved.{who}.cookie"] = sign_in_page(deployment, who)
    return {name: value for name, value in player.variables.items() if re.match(r"saved\.|run$", name)}


def now():
    return time.strftime("%Y-%m-%d %H:%M:%S", time.gmtime(time.time() + 1))


def steps(kind):
    """Compose's admin has no second factor, so her rights are not recorded."""
    story = Story()
    anybody, root = Actor(story), Actor(story, "saved.root")
    for who in USERS:
        user = Actor(story, "saved." + who)
        omitted = ["/body/roles"] if (kind, who) == ("compose", "amelie") else []
        user(f"{who}'s token works", "GET " + ME, omit=omitted)
        anybody(f"{who}'s session goes on", "POST /v1/sessions/refresh", {"refreshToken": f"${{saved.{who}.refresh}}"},
                keep={user.who + ".token": "/accessToken"}, **UNREAD)
        user("so does the next token", "GET " + ME, **UNREAD)
        code = {"code": "${saved.recovery}"} if (kind, who) == ("package", "amelie") else {}
        anybody(f"{who} signs in", "POST /v1/sessions", {"username": f"{who}-{RUN}", "password": PASSWORD, **code},
                **UNREAD)
    for who in USERS[:2]:
        anybody(f"{who}'s browser is signed in", "GET /me", headers={"Cookie": f"${{saved.{who}.cookie}}"}, **UNREAD)
    Actor(story, "saved.ada")("her gift", f"GET {ME}/donations")
    Actor(story, "saved.tess")("her charity", "GET /v1/organizations/${saved.charity}/members")
    anybody("the operator signs in", "POST /v1/sessions",
            {"username": "${saved.root.username}", "password": "${saved.root.password}"}, **UNREAD)
    root("the operator's token works", "GET /metrics", **UNREAD)
    root("the ledger is live", "GET /v1/ledger/mode")
    verifier = "backup" if kind == "package" else "root"
    story.run("the accounts add up", f"galactl verify --endpoint ${{endpoints}} --token ${{saved.{verifier}.token}}")
    if kind == "package":
        Actor(story, "saved.amelie")("the admin has her rights", "GET /v1/users?limit=1", **UNREAD)
        Actor(story, "saved.backup")("the backup's key works", "GET /v1/backup", **UNREAD)
        backup = "backups --key-file node1/etc/backup/key"
        story.run("the backup is whole", "galactl backup verify " + backup)
        story.run("it has the settings", f"galactl backup restore-settings {backup} --to recovered")
    return story.steps
