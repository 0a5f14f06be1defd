#!/usr/bin/env python3
"""A tour of Gala on the local cluster, with sample data and a steady stream of gifts.

  run        starts the cluster if needed, creates the demo data on first use, and simulates donations, ticket
             sales and a helper until Ctrl-C. Stops the cluster afterwards if it started it
  failover   kills the node that leads the most partitions under load, reports the impact, and restarts it

Both can be repeated. Everything is under var/, as for `make run`; `make clean-data` deletes it.
"""
import argparse
import base64
import collections
import concurrent.futures
import datetime
import http.client
import importlib
import json
import os
import pathlib
import random
import signal
import statistics
import subprocess
import sys
import threading
import time
import urllib.parse

import tour
from sampling import TIME_ZONE, Demo, evening
from simulated_helper import SimulatedHelper

PLACE = pathlib.Path(__file__).resolve().parent
ROOT = PLACE.parent.parent
NODES = (1, 2, 3)
PORTS = {node: 7000 + node for node in NODES}
PASSWORD = "correct horse battery"
ORGANIZER = "demo-organizer"
SITE = f"http://127.0.0.1:{PORTS[1]}"
# A killed node closes its connections at once. Repeating a request that is only slow would add to the load.
TIMEOUT_SECONDS = 120


class Trouble(Exception):
    """The demo cannot go on; the text says what to do."""


class Person:
    """Asks any node until one has answered, as a browser and a patient user do together."""

    def __init__(self, username, password=PASSWORD, **profile):
        """Signs up if a profile is given, and logs in."""
        self.username, self.password = username, password
        self.headers = {"Content-Type": "application/json"}
        if profile:
            account = {"username": username, "password": password, "email": f"{username}@example.org", **profile}
            status, answer = self.ask("POST", "/v1/users", account)
            if status not in (201, 409):
                raise Trouble(f"{username} cannot sign up: {answer}")
        self.log_in()

    def get(self, path):
        return self.succeed("GET", path)

    def items(self, path):
        return self.get(path)["items"]

    def post(self, path, body):
        return self.succeed("POST", path, body, f"demo-{time.time_ns()}")

    def patch(self, path, body, unless=None):
        """Changes the current version. Returns None if the validation error `unless` refuses the change."""
        status, answer = self.ask("PATCH", path, body, headers={"If-Match": self.version(path)})
        if unless and any(error["code"] == unless for error in answer.get("errors", [])):
            return None
        if status != 200:
            raise Trouble(f"PATCH {path}: {answer}")
        return answer

    def version(self, path):
        connection = http.client.HTTPConnection("127.0.0.1", PORTS[1], timeout=TIMEOUT_SECONDS)
        try:
            connection.request("GET", path, headers=self.headers)
            return connection.getresponse().headers.get("ETag", "")
        finally:
            connection.close()

    def upload(self, method, path, content, media_type):
        status, answer = self.ask(method, path, content, headers={"Content-Type": media_type})
        if not 200 <= status < 300:
            raise Trouble(f"{method} {path}: {answer}")
        return answer

    def succeed(self, method, path, body=None, key=None):
        status, answer = self.ask(method, path, body, key)
        if not 200 <= status < 300:
            raise Trouble(f"{method} {path}: {answer}")
        return answer

    def log_in(self):
        credentials = {"username": self.username, "password": self.password}
        status, answer = self.ask("POST", "/v1/sessions", credentials)
        if status != 201:
            raise Trouble(f"{self.username} cannot log in: {answer}")
        self.headers["Authorization"] = f"Bearer {answer['accessToken']}"
        # An operator has no profile that would tell its id.
        claims = answer["accessToken"].split(".")[1]
        self.id = json.loads(base64.urlsafe_b64decode(claims + "=="))["sub"]

    def ask(self, method, path, body=None, key=None, headers=None):
        """The first answer that tells what became of the request. With the same key it has one effect, however often it
        is sent."""
        headers = self.headers | (headers or {})
        if key:
            headers["Idempotency-Key"] = key
        text = body if body is None or isinstance(body, bytes) else json.dumps(body)
        end, said = time.monotonic() + TIMEOUT_SECONDS, "nothing"
        while time.monotonic() < end:
            try:
                status, answer = request(random.choice(NODES), method, path, text, headers)
            except (OSError, http.client.HTTPException) as error:
                said = error
                continue
            if status == 401 and "Authorization" in headers and path != "/v1/sessions":
                self.log_in()
                headers["Authorization"] = self.headers["Authorization"]
            elif status < 500 and status != 429 and answer.get("code") != "request-in-flight":
                return status, answer
            said = answer
            time.sleep(0.05)
        raise Trouble(f"{method} {path} got no response within {TIMEOUT_SECONDS} s: {said}")


def request(node, method, path, text=None, headers={}):
    connection = http.client.HTTPConnection("127.0.0.1", PORTS[node], timeout=TIMEOUT_SECONDS)
    try:
        connection.request(method, path, text, headers)
        response = connection.getresponse()
        body = response.read()
        is_json = "json" in response.headers.get("Content-Type", "")
        return response.status, json.loads(body) if body and is_json else {}
    finally:
        connection.close()


def is_ready(node):
    try:
        return request(node, "GET", "/readyz")[0] == 200
    except (OSError, http.client.HTTPException):
        return False


class Scene:
    """What the demo's organizers have put up. What is there from an earlier time is used again."""

    def __init__(self, samples):
        self.samples = samples
        self.organizer = Person(ORGANIZER, name=samples["organization"])
        name = samples["organization"]
        own = [self.organizer.ask("GET", f"/v1/organizations/{item['organizationId']}")[1] for item in self.organizer.items("/v1/organizations")]
        known = next((organization for organization in own if organization["name"] == name), None)
        self.organization = (known or self.organizer.post("/v1/organizations", {"name": name}))["id"]
        there = {event["name"]: event["id"] for event in self.organizer.items(f"/v1/events?organizationId={self.organization}&status=open")}
        self.causes = [there.get(cause["name"]) or self.make_cause(cause) for cause in samples["causes"]]
        self.events = [there.get(event["name"]) or self.make_event(event) for event in samples["events"]]
        self.tickets = {event: self.organizer.items(f"/v1/events/{event}/ticket-types") for event in self.events}

    def make_cause(self, cause):
        goal = {"amount": cause["goal"], "currency": "USD"}
        return self.organizer.post("/v1/events", {**cause, "goal": goal, "currency": "USD", "organizationId": self.organization})["id"]

    def make_event(self, event):
        body = {key: event[key] for key in ("name", "description", "location", "capacity")}
        body |= {"currency": "USD", "organizationId": self.organization,
                 "startsAt": evening(event["days"]), "endsAt": evening(event["days"], event["hours"]), "timeZone": TIME_ZONE}
        made = self.organizer.post("/v1/events", body)["id"]
        for ticket in event["tickets"]:
            self.organizer.post(f"/v1/events/{made}/ticket-types", ticket)
        return made


class Crowd:
    """Donors who give again and again, each at his own pace."""

    def __init__(self, scene, kind="donor"):
        self.scene = scene
        self.is_over = threading.Event()
        self.lock = threading.Lock()
        # When each gift was accepted, and how long its donor has waited for that.
        self.gifts = []
        self.cents = 0
        self.tickets = 0
        self.trouble = None
        names = scene.samples["donors"]
        year = datetime.date.today().year

        def sign_up(number, name):
            return Person(f"demo-{kind}-{number}", name=name, dateOfBirth=f"{year - 31 - number % 12}-06-15")

        # Password hashes are most of the demo's start.
        with concurrent.futures.ThreadPoolExecutor(4) as pool:
            self.donors = list(pool.map(sign_up, range(1, len(names) + 1), names))
        self.threads = []

    def start(self, pause):
        """Everybody waits for `pause` seconds between gifts, more or less."""
        for donor in self.donors:
            self.spawn(self.live, donor, pause)

    def spawn(self, activity, *arguments):
        """Runs an activity in a thread. Its failure ends the demo."""
        def run():
            try:
                activity(*arguments)
            except Trouble as trouble:
                self.trouble = trouble
                self.is_over.set()

        self.threads.append(threading.Thread(target=run, daemon=True))
        self.threads[-1].start()

    def end(self):
        self.is_over.set()
        for thread in self.threads:
            thread.join(65)

    def recorded(self):
        """How many gifts the cluster knows of these donors."""
        count = 0
        for donor in self.donors:
            cursor = ""
            while cursor is not None:
                _, answer = donor.ask("GET", f"/v1/users/me/donations?limit=1000{cursor}")
                count += len(answer["items"])
                cursor = answer["nextCursor"] and f"&cursor={urllib.parse.quote(answer['nextCursor'])}"
        return count

    def live(self, donor, pause):
        # Not all at once.
        self.is_over.wait(random.uniform(0, pause))
        while not self.is_over.is_set():
            self.buy(donor) if random.random() < 0.05 else self.give(donor)
            self.is_over.wait(random.expovariate(1 / pause))

    def give(self, donor):
        samples = self.scene.samples
        amount = random.choice(samples["amounts"])
        body = {"allocations": [{"eventId": random.choice(self.scene.causes), "amount": amount}], "currency": "USD",
                "source": {"type": "wallet"}, "anonymous": random.random() < 0.2}
        if random.random() < 0.4:
            body["message"] = random.choice(samples["messages"])
        began = time.monotonic()
        status, answer = donor.ask("POST", "/v1/donations", body, f"demo-{time.time_ns()}")
        if answer.get("code") == "insufficient-funds":
            return self.top_up(donor)
        if status != 201:
            raise Trouble(f"a gift was refused: {answer}")
        with self.lock:
            self.gifts.append((time.monotonic(), time.monotonic() - began))
            self.cents += amount

    def top_up(self, donor):
        body = {"amount": 100_000, "currency": "USD", "source": "tok_ok"}
        donor.ask("POST", "/v1/wallet/top-ups", body, f"demo-{time.time_ns()}")

    def buy(self, donor):
        event, types = random.choice(list(self.scene.tickets.items()))
        body = {"eventId": event, "items": [{"ticketTypeId": random.choice(types)["id"], "quantity": 1}]}
        status, held = donor.ask("POST", "/v1/reservations", body, f"demo-{time.time_ns()}")
        if status != 201:
            return  # Sold out.
        if held["status"] == "held":
            path = f"/v1/reservations/{held['id']}/payment"
            status, _ = donor.ask("POST", path, {"source": {"type": "wallet"}}, f"demo-{time.time_ns()}")
        if status in (200, 201):
            with self.lock:
                self.tickets += 1
        else:
            self.top_up(donor)


def administrator():
    try:
        account = json.loads((ROOT / "var/admin.json").read_text())
    except FileNotFoundError:
        return None
    return Person(account["username"], account["password"])


def make_agent(user, admin):
    path = f"/v1/users/{user.id}"
    roles = admin.get(path)["roles"]
    if "agent" not in roles:
        version = {"If-Match": admin.version(path)}
        status, answer = admin.ask("PUT", f"{path}/roles", {"roles": [*roles, "agent"]}, headers=version)
        if status != 200:
            raise Trouble(f"{user.username} cannot become an agent: {answer}")
        user.log_in()
    return user


def cast(crowd):
    scene, admin = crowd.scene, administrator()
    # The organizer also answers support cases, so that one account serves for the tour of the site.
    agent = admin and make_agent(scene.organizer, admin)
    return Demo(scene.organizer, admin, agent, crowd.donors, scene.organization, scene.causes, scene.events)


def add_samples(demo):
    """Runs the modules `sample_*.py`, and returns the pages that each names."""
    if demo.admin:
        # Without approval, the samples' invitations would use up the organizer's mail quota.
        demo.admin.post(f"/v1/organizations/{demo.organization}/approve", {})
        demo.admin.ask("POST", "/v1/namespaces", {"name": tour.NAMESPACE})
    names = sorted(file.stem for file in PLACE.glob("sample_*.py"))
    samples = {}
    for number, name in enumerate(names, 1):
        label = name.removeprefix("sample_").replace("_", " ")
        report(f"Creating sample {number} of {len(names)}: {label} …")
        samples[label] = importlib.import_module(name).create(demo)
    return samples


def report(line):
    """Prints a status line. On a terminal, it replaces the previous one."""
    if sys.stdout.isatty():
        print(f"\r{line}\x1b[K", end="", flush=True)
    else:
        print(line, flush=True)


def introduce(demo, samples, shows_all_links):
    """Prints the tour, and serves its start page."""
    stops = tour.stops(demo, collections.ChainMap(*samples.values()))
    if shows_all_links:
        for name, pages in samples.items():
            print(f"\n{name.capitalize()}", *(f"  {label:<22} {SITE}{path}" for label, path in pages.items()), sep="\n")
    print(f"""
  start page             {tour.serve(tour.page(stops, samples, SITE, PASSWORD), SITE)}

{tour.lines(stops, SITE)}

The start page says what to try. Each user's password is: {PASSWORD}
Run the commands in another terminal. Ctrl-C ends the demo.
""", flush=True)


def local(*arguments):
    result = subprocess.run([ROOT / "cluster/local/run.sh", *arguments], capture_output=True, text=True, start_new_session=True)
    if result.returncode != 0:
        raise Trouble(f"the local cluster failed to {arguments[0]}:\n{result.stderr}")


def show(pause, shows_all_links):
    """The demo itself."""
    is_ours = not any(is_ready(node) for node in NODES)
    # A second Ctrl-C must not keep the cluster from ending.
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    try:
        if is_ours:
            print("Starting three nodes …", flush=True)
            local("start", "--background")
        print("Creating users and causes …", flush=True)
        scene = Scene(json.loads((PLACE / "samples.json").read_text()))
        crowd = Crowd(scene)
        demo = cast(crowd)
        samples = add_samples(demo)
        report("The sample data is ready.")
        crowd.spawn(SimulatedHelper(demo).run, crowd.is_over)
        introduce(demo, samples, shows_all_links)
        crowd.start(pause)
        tell(crowd, demo.admin)
    except KeyboardInterrupt:
        print("\nVerifying the ledger …", flush=True)
        print(operate("verify").strip().splitlines()[-1], flush=True)
    finally:
        signal.signal(signal.SIGINT, signal.SIG_IGN)
        if is_ours:
            print("Stopping the cluster …", flush=True)
            local("stop")


def tell(crowd, admin):
    """Reports the totals every five seconds."""
    try:
        while not crowd.is_over.wait(5):
            with crowd.lock:
                waits = [wait for when, wait in crowd.gifts if when > time.monotonic() - 5]
                count, dollars, tickets = len(crowd.gifts), crowd.cents / 100, crowd.tickets
            if admin:
                admin.ask("PUT", f"/v1/namespaces/{tour.NAMESPACE}/kv/gifts", count)
            longest = f"{max(waits) * 1000:.0f} ms" if waits else "-"
            report(f"gifts: {count} ({dollars:,.2f} USD); tickets: {tickets}; longest wait in the last 5 s: {longest}")
    finally:
        crowd.end()
    if crowd.trouble:
        raise crowd.trouble


def operate(*arguments):
    """What galactl says."""
    command = [ROOT / ".build/release/galactl", *arguments]
    result = subprocess.run(command, capture_output=True, text=True, cwd=ROOT, start_new_session=True)
    if result.returncode != 0:
        raise Trouble(f"galactl {' '.join(arguments)}: {result.stdout}{result.stderr}")
    return result.stdout


def leader():
    """The node that leads most partitions."""
    partitions = json.loads(operate("--output", "json", "status"))["partitions"]
    leaders = collections.Counter(partition.get("leader") for partition in partitions)
    node, count = next((int(node), count) for node, count in leaders.most_common() if node)
    return node, count


def fail_over(seconds):
    """Kills a node, and tells what donors notice."""
    if not all(is_ready(node) for node in NODES):
        raise Trouble("three nodes must be ready: start them with make demo, or wait a moment")
    node, partitions = leader()
    process = int((ROOT / f"var/node{node}.pid").read_text())
    arguments = pathlib.Path(f"/proc/{process}/cmdline").read_text().split("\0")[:-1]
    if f"cluster/local/node{node}.json" not in " ".join(arguments):
        raise Trouble(f"var/node{node}.pid does not name node {node}")
    print("Signing in donors, who give before and after a node is killed …", flush=True)
    # Others than those of `make demo`, so that their gifts can be counted.
    crowd = Crowd(Scene(json.loads((PLACE / "samples.json").read_text())), "visitor")
    known = crowd.recorded()
    crowd.start(0.1)
    time.sleep(seconds)
    print(f"kill -9 {process}: node {node}, which leads {partitions} partitions", flush=True)
    killed = time.monotonic()
    os.kill(process, signal.SIGKILL)
    time.sleep(seconds)
    with open(ROOT / f"var/node{node}.log", "ab") as log:
        command = [argument for argument in arguments if argument != "--bootstrap"]
        started = subprocess.Popen(command, cwd=ROOT, stdin=subprocess.DEVNULL, stdout=log, stderr=log, start_new_session=True)
    (ROOT / f"var/node{node}.pid").write_text(f"{started.pid}\n")
    began = time.monotonic()
    while not is_ready(node):
        if time.monotonic() > began + 60 or started.poll() is not None:
            raise Trouble(f"node {node} did not restart; see var/node{node}.log")
        time.sleep(0.1)
    back = time.monotonic()
    crowd.end()
    if crowd.trouble:
        raise crowd.trouble
    recorded = crowd.recorded() - known
    if recorded != len(crowd.gifts):
        raise Trouble(f"{len(crowd.gifts)} gifts were acknowledged, but the cluster has {recorded}")
    before = [wait for when, wait in crowd.gifts if when < killed]
    after = [wait for when, wait in crowd.gifts if when >= killed]
    times = [killed] + [when for when, _ in crowd.gifts if when >= killed]
    gap = max(later - earlier for earlier, later in zip(times, times[1:]))
    print(f"""
  before   {len(before)} gifts; median latency {statistics.median(before) * 1000:.0f} ms, maximum {max(before) * 1000:.0f} ms
  after    {len(after)} gifts; median latency {statistics.median(after) * 1000:.0f} ms, maximum {max(after) * 1000:.0f} ms
  for {gap * 1000:.0f} ms no gift at all arrived; the cluster has all {recorded} gifts, each once
  node {node} was started again, and ready after {back - began:.1f} s
""", flush=True)


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("what", choices=("run", "failover"))
    parser.add_argument("--pause", type=float, default=6, help="seconds between the gifts of a donor (default: 6)")
    parser.add_argument("--seconds", type=float, default=5, help="time to observe before and after the kill (default: 5)")
    parser.add_argument("--all-links", action="store_true", help="print the pages of every sample")
    options = parser.parse_args()
    # galactl must act as the administrator, also in a shell that has exported an application's key.
    os.environ.pop("GALA_TOKEN", None)
    try:
        show(options.pause, options.all_links) if options.what == "run" else fail_over(options.seconds)
    except Trouble as trouble:
        sys.exit(f"demo: {trouble}")


if __name__ == "__main__":
    main()
