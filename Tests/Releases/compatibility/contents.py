"""Fills a cluster before it is killed, and finds the steps that look whether everything is still there."""
import base64
import json
import threading
import time

from harness import Failed

from . import accounts, comparison, money, store, texts
from .player import Player
from .story import Story

# What all requests call themselves that fill the cluster.
RUN = "stored"
KIND_MEMBERS = ("account", "channel", "currency", "kind", "label", "status")
PASSWORDS = {"cleo": "incorrect zebra battery"}
PEOPLE = ("ada", "ben", "cleo", "olga", "pat")
# The users whose records are read by `Actor.reads`.
ACTORS = ("mia", "noa", "hal", "abe", "dex", "eda")


def use_refresh_tokens(player):
    """Returns steps that present these tokens again."""
    told = Story()
    told.log_in("old", "ben-" + RUN)
    refresh = "POST /v1/sessions/refresh"
    told.ask("the first use", refresh, {"refreshToken": "${old.refresh}"}, keep={"next": "/refreshToken"})
    told.ask("the second use", refresh, {"refreshToken": "${next}"}, keep={"last": "/refreshToken"})
    play_all(player, told)
    return refreshing(player.variables)


def play_all(player, story):
    """Plays a story. Returns steps that repeat its reads, and its requests that had an idempotency key."""
    repeated = {}
    for step in story.steps:
        request = texts.filled(step.get("request", {"headers": {}}), player.variables)
        answer = player.play(step)
        if "error" in answer:
            raise Failed(f"{step['name']}: {request.get('path')}: {answer['error']}: {answer.get('body')}")
        body = request.get("body")
        has_key = "Idempotency-Key" in request["headers"]
        has_key |= isinstance(body, dict) and request["path"].endswith("/transactions") and "id" in body
        # Whoever repeats it has logged in anew.
        if "Authorization" in request["headers"]:
            request["headers"]["Authorization"] = step["request"]["headers"]["Authorization"]
        again = {"request": request, **{name: step[name] for name in ("form", "omit") if name in step}}
        if step.get("reread"):
            repeated.setdefault(json.dumps(request), {"name": "stored, " + step["name"], **again, "restored": True})
        elif has_key and step.get("repeat", True):
            repeated.setdefault(json.dumps(request), {"name": "once more: " + step["name"], **again})
    return list(repeated.values())


def refreshing(variables):
    """Steps with refresh tokens: one that was not used, one that was used up, and one of a session that has ended."""
    told = Story()
    for name in ("ada.refresh", "cleo.refresh", "old.refresh", "last", "guest.refresh"):
        told.ask(f"the token {name}", "POST /v1/sessions/refresh", {"refreshToken": variables[name]})
    return told.steps


class Load:
    """Requests that are under way when the nodes are killed. What was answered before must be there afterwards."""

    def __init__(self, player):
        self.player = player
        self.keys = []
        self.gifts = []
        self.threads = []
        told = Story()
        told.ask("a donor", "POST /v1/users", accounts.person("busy"))
        told.log_in("busy")
        wealth = {"amount": 10**9, "currency": "USD", "source": "tok_ok"}
        told.once("money", "POST /v1/wallet/top-ups", "wealth", wealth, who="busy")
        told.ask("an event", "POST /v1/events", {"name": "Busy", "currency": "USD"}, "busy", keep={"busy": "/id"})
        for step in told.steps:
            player.play(step)
        self.event = player.variables["busy"]

    def begin(self, writers=4):
        for number in range(writers):
            work = self.give if number % 2 else self.put
            self.threads.append(threading.Thread(target=self.until_killed, args=(work, number)))
            self.threads[-1].start()

    def end(self):
        for thread in self.threads:
            thread.join()

    def until_killed(self, work, number):
        player = Player(self.player.deployment, self.player.variables)
        count = 0
        try:
            while True:
                work(player, f"{number}-{count}", number % 3 + 1)
                count += 1
                # Keeps the recorded data small.
                time.sleep(0.03)
        except (OSError, Failed):
            pass

    def put(self, player, name, node):
        told = Story()
        store.put(told, "a value", "busy%2F" + name, "value " + name)
        raw = player.ask({**told.steps[0], "node": node})[0]
        if raw["status"] == 204:
            value = base64.b64encode(b"value " + name.encode()).decode()
            self.keys.append({"key": "busy/" + name, "value": value, "version": raw["headers"]["etag"].strip('"')})

    def give(self, player, name, node):
        told = Story()
        told.once("a gift", "POST /v1/donations", name, money.gift(5, event=self.event), who="busy")
        raw = player.ask({**told.steps[0], "node": node})[0]
        if raw["status"] == 201:
            self.gifts.append({"id": raw["body"]["id"], "amount": 5, "status": "succeeded"})

    def steps(self):
        """Reads of all that was answered, with what must be in their answers."""
        told = Story()
        told.log_in("busy", "busy-" + RUN)
        told.ask("what was answered before the end", "GET /v1/kv?prefix=busy/&limit=1000", who="root")
        told.ask("what was given before the end", "GET /v1/users/me/donations?limit=1000", who="busy")
        for step, items in zip(told.steps[1:], (self.keys, self.gifts), strict=True):
            step["expected"] = {"status": 200, "body": {"items": {comparison.WITH: items}}}
        return told.steps


class Reader:
    """Reads lists, and all that they name. Each request becomes a step."""

    def __init__(self, player):
        self.player = player
        self.told = Story()
        self.seen = set()

    def everything(self):
        told = self.told
        told.run("the accounts add up", "galactl verify --endpoint ${endpoints} --token ${root.token} "
                 "--authority security/ca.pem --output json", form=["/body/counts", "/body/currencies", "/body/at"])
        for who in PEOPLE:
            self.person(who)
        owners = [self.player.variables[who] for who in PEOPLE]
        for event in self.read("/v1/events?limit=1000", restored=False):
            if event["ownerId"] in owners:
                self.event(event["id"])
        for payout in self.read("/v1/payouts?limit=1000", "root"):
            self.read("/v1/payouts/" + payout["id"], "root")
        self.read("/v1/config", "root", restored=False)
        for user in self.read("/v1/users?limit=1000", "root", restored=False):
            self.read("/v1/users/" + user["id"], "root")
        for entry in self.read(f"/v1/kv?prefix={RUN}/&limit=1000", "root"):
            if "key" in entry:
                self.read("/v1/kv/" + entry["key"], "root")
        for name in ("write", "version", "check", "bound", "type"):
            self.read(f"/v1/kv-transactions/{name}-{RUN}", "root", restored=False)
        self.read("/.well-known/jwks.json")
        return told.steps

    def read(self, path, who=None, restored=True, **more):
        """The items of a list; nothing where the same was read before."""
        if (path, who) in self.seen:
            return []
        self.seen.add((path, who))
        # Every node has stored the same.
        self.told.ask("what was stored", "GET " + path, who=who, node=len(self.seen) % 3 + 1, restored=restored, **more)
        body = self.player.ask(self.told.steps[-1])[0]["body"]
        items = body.get("items", []) if isinstance(body, dict) else []
        # Reading a processing payment by itself would settle it; that is left to its job.
        return [item for item in items if item.get("status") != "processing"]

    def person(self, who):
        self.read("/v1/users/me", who)
        self.read("/v1/wallet", who)
        for membership in self.read("/v1/organizations", who):
            self.read("/v1/organizations/" + membership["organizationId"], who)
            self.read("/v1/organizations/" + membership["organizationId"] + "/members", who)
            self.webhooks(membership["organizationId"], who)
        self.webhooks(self.player.variables[who], who)
        for entry in self.read("/v1/wallet/entries?limit=1000", who):
            self.read("/v1/transactions/" + entry["id"], who)
            if "topUpId" in entry:
                self.read("/v1/wallet/top-ups/" + entry["topUpId"], who)
        for donation in self.read("/v1/users/me/donations?limit=1000", who):
            self.read("/v1/donations/" + donation["id"], who)
        for name in ("payments", "recurring-gifts", "reservations", "tickets"):
            for item in self.read(f"/v1/users/me/{name}?limit=1000", who):
                self.read(f"/v1/{name}/{item['id']}", who)
        self.read("/v1/users/me/waitlist", who)
        self.read("/v1/users/me/notification-settings", who)
        self.read("/v1/notifications?limit=1000", who)
        moment = self.player.variables["moment"]
        self.read("/v1/wallet/entries?at=" + moment, who, restored=False)

    def webhooks(self, organization, who):
        for webhook in self.read(f"/v1/organizations/{organization}/webhooks", who):
            self.read("/v1/webhooks/" + webhook["id"], who)
            self.read(f"/v1/webhooks/{webhook['id']}/deliveries?limit=1000", who)

    def event(self, event):
        self.read("/v1/events/" + event)
        self.read(f"/v1/events/{event}/totals", form=["/body/at"])
        for who in ("ada", "cleo"):
            self.read(f"/v1/events/{event}/donations?limit=1000", who)
        organizer = "olga" if event in (self.player.variables[f"saved.{name}"] for name in ("cause", "show")) else "ada"
        self.read(f"/v1/events/{event}/balance", organizer)
        self.read(f"/v1/events/{event}/payouts", organizer)
        for refund in self.read(f"/v1/events/{event}/refunds", organizer):
            self.read("/v1/refunds/" + refund["id"], organizer)
        if self.read(f"/v1/events/{event}/ticket-types"):
            self.read(f"/v1/events/{event}/availability", form=["/body/at"])
            for name in ("promo-codes", "reservations", "waitlist", "door", "check-ins"):
                self.read(f"/v1/events/{event}/{name}?limit=1000", organizer)


def growing_lists(player):
    """Steps for the cluster-wide lists, to which jobs add items after the restart: one item of each kind must stay."""
    told = Story()
    for path in ("/v1/ledger/transfers", "/v1/deliveries", "/v1/jobs"):
        told.ask("what was stored", f"GET {path}?limit=1000", who="root")
    moment = player.ask(single("GET /v1/ledger/balances"))[0]["body"]["at"]
    told.ask("what was stored", f"GET /v1/ledger/balances?at={moment}", who="root")
    for step in told.steps:
        items = player.play(step)["body"]["items"]
        # A timer of the first hour may have fired on a slow host.
        lasting = [item for item in items if item.get("held") or item.get("dueAt", "9") > "2080-01-01T01"]
        samples = {str([item.get(name) for name in KIND_MEMBERS]): item for item in lasting}
        step["expected"] = {"status": 200, "body": {"items": {comparison.WITH: list(samples.values())}}}
    told.ask("the partitions, after a split", "GET /v1/cluster", who="root")
    ranges = [{"id": each["id"], "keys": each["keys"]} for each in player.play(told.steps[-1])["body"]["partitions"]]
    told.steps[-1]["expected"] = {"status": 200, "body": {"partitions": ranges}}
    return told.steps


def single(request):
    """One step: a request of the administrator."""
    told = Story()
    told.ask(request, request, who="root")
    return told.steps[0]


def log_ins(people=PEOPLE + ACTORS):
    """Steps by which everybody logs in with the password that they have had."""
    told = Story()
    told.log_in("root", "${admin.username}", "${admin.password}")
    for who in people:
        told.log_in(who, f"{who}-{RUN}", PASSWORDS.get(who, accounts.PASSWORD))
    return told.steps
