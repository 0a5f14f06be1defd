"""One node that counts its allocations, with a charity's data, and the requests that the trial sends to it."""

import contextlib
import datetime
import itertools
import mmap
import pathlib

import mailsink
from harness import PASSWORD, ROOT, Client, Cluster, gift, wait_for
from harness.transport import connect, exchange

PRELOADED_SOURCES = [ROOT / "Benchmarks/HTTP/allocations.c", pathlib.Path(__file__).with_name("no_sync.c")]
CAUSES = 12
IMPORTED_DONORS = 50
PROFILE = {"legalName": "Village Wells Trust", "address": "1 Quay Street\nBoston", "contactEmail": "hello@example.test"}
KEY_PATH = "/v1/namespaces/app/kv/greeting"
SETTINGS = {
    # Ids are random. With several partitions, they would decide whether a transaction commits in two phases.
    "store": {"partitions": 1},
    # No token expires during the trial, however slow the machine is.
    "security": {"tokenSeconds": 86_400},
}


def now():
    return datetime.datetime.now(datetime.UTC)


def date_in(days):
    return now().date() + datetime.timedelta(days)


def bearer(token):
    return {"Authorization": f"Bearer {token}"}


class Charity:
    """Has causes, a dinner, imported donors and one donor with a wallet. An application uses the same node."""

    def __init__(self, host):
        self.mail = host.cleanup.enter_context(mailsink.MailSink())
        self.cluster = Cluster(host, size=1)
        self.connection = host.cleanup.enter_context(contextlib.closing(connect(self.cluster.url)))
        self.idempotency_keys = (f"request-{number:04}" for number in itertools.count())
        self.start_node(host)
        self.add_organization()
        self.sign_in_owner()
        self.import_donors()
        self.add_donor()
        self.add_namespace()

    @property
    def allocations(self):
        """The number of allocations since the node started."""
        return self.counter[0]

    # Setting up

    def start_node(self, host):
        library = host.directory / "allocations.so"
        counter_file = host.directory / "allocations"
        host.run(["gcc", "-O2", "-DTOGETHER=1", "-shared", "-fPIC", "-o", library, *PRELOADED_SOURCES])
        self.cluster[1].environment = {"LD_PRELOAD": str(library), "ALLOCATIONS_FILE": str(counter_file)}
        self.cluster.configure(SETTINGS).bootstrap().lift_mail_quota()
        with counter_file.open("rb") as file:
            self.counter = memoryview(mmap.mmap(file.fileno(), 0, access=mmap.ACCESS_READ)).cast("Q")

    def create(self, path, body, **options):
        """Creates something as the owner, and returns its id."""
        return self.owner.must("POST", path, body, key=next(self.idempotency_keys), **options)["id"]

    def add_organization(self):
        self.owner = Client(self.cluster).sign_up("olga")
        self.organization = self.create("/v1/organizations", {"name": "Village Wells"})
        self.owner.must("PUT", f"/v1/organizations/{self.organization}/profile", PROFILE)
        self.cluster.operator.must("POST", f"/v1/organizations/{self.organization}/approve")
        event = {"currency": "USD", "goal": 2_000_000, "organizationId": self.organization}
        causes = [self.create("/v1/events", event | {"name": f"Well {number}"}) for number in range(CAUSES)]
        self.cause = causes[-1]
        self.other_cause = causes[0]
        self.dinner = self.create("/v1/events", event | {"name": "Dinner", "startsAt": f"{date_in(30)}T19:00:00Z"})
        seat = {"name": "Seat", "price": 1_000, "quantity": 1_000, "maxPerUser": 100}
        self.seat = self.create(f"/v1/events/{self.dinner}/ticket-types", seat)

    def sign_in_owner(self):
        form = {"username": self.owner.name, "password": PASSWORD}
        response = Client(self.cluster).ask("POST", "/sign-in", headers={"Origin": self.cluster.url}, form=form)
        cookies = response.expect(303).headers.get_all("Set-Cookie")
        self.owner_cookie = "; ".join(cookie.split(";")[0] for cookie in cookies)

    def import_donors(self):
        rows = [f"Donor {number},donor{number}@example.test,25,{date_in(-3)}\n" for number in range(IMPORTED_DONORS)]
        file = "".join(["Name,Email,Amount,Date\n", *rows]).encode()
        upload = f"/v1/organizations/{self.organization}/imports?eventId={self.cause}"
        path = "/v1/imports/" + self.create(upload, file, headers={"Content-Type": "text/csv"})
        self.create(f"{path}/confirm", {})
        wait_for(lambda: self.owner.must("GET", path)["status"] == "done", "the import is done")

    def add_donor(self):
        self.donor = Client(self.cluster).sign_up("ada")
        top_up = {"amount": 900_000, "currency": "USD", "source": "tok_ok"}
        self.donor.must("POST", "/v1/wallet/top-ups", top_up, key=next(self.idempotency_keys))

    def add_namespace(self):
        self.cluster.operator.must("POST", "/v1/namespaces", {"name": "app"})
        key = {"name": "app", "namespace": "app", "scopes": ["read", "write"]}
        self.api_key = self.cluster.operator.must("POST", "/v1/api-keys", key)["secret"]

    def add_mail_server(self):
        """Restarts the node. The receipts of earlier gifts are not emailed."""
        self.wait_for_jobs()
        self.cluster[1].configure(self.mail.settings)
        self.cluster[1].restart()

    def wait_for_jobs(self):
        def is_none_due():
            jobs = self.cluster.operator.must("GET", "/v1/jobs?limit=1000")["items"]
            return all(datetime.datetime.fromisoformat(job["dueAt"]) > now() for job in jobs)

        wait_for(is_none_due, "no job is due")
        # The node may have closed the idle connection meanwhile. The next request opens a new one.
        self.connection.close()

    # The measured requests. They share a connection, so that they do not include the cost of opening one.

    def send(self, method, path, headers, body=None):
        return exchange(self.connection, method, path, body, headers).expect()

    def put(self):
        self.send("PUT", KEY_PATH, bearer(self.api_key), b"v" * 256)

    def get(self):
        self.send("GET", KEY_PATH, bearer(self.api_key))

    def post_as_donor(self, path, body):
        headers = bearer(self.donor.token) | {"Idempotency-Key": next(self.idempotency_keys)}
        return self.send("POST", path, headers, body).json

    def give(self, cause):
        self.post_as_donor("/v1/donations", gift(cause, 100))

    def buy_ticket(self):
        order = {"eventId": self.dinner, "items": [{"ticketTypeId": self.seat, "quantity": 1}]}
        reservation = self.post_as_donor("/v1/reservations", order)["id"]
        self.post_as_donor(f"/v1/reservations/{reservation}/payment", {"source": {"type": "wallet"}})

    def read_history(self):
        self.send("GET", "/v1/users/me/donations?limit=20", bearer(self.donor.token))

    def open_page(self, path):
        self.send("GET", path, {"Accept": "text/html", "Accept-Encoding": "gzip"})

    def open_staff_page(self, path):
        self.send("GET", path, {"Accept": "text/html", "Accept-Encoding": "gzip", "Cookie": self.owner_cookie})
