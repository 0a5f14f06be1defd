"""`gala sandbox`: the mock payment gateway, mail server, and receiver of SMS, push messages and webhooks."""

import email
import email.policy
import urllib.parse

from .files import random_key, write_json
from .ports import reserve_port
from .transport import request


class Sandbox:
    """Runs `PREFIX gala ARGUMENTS` in `directory`. Its addresses and its state survive restarts."""

    def __init__(self, host, name="sandbox", api_key="sk_test_trial"):
        self.host, self.name = host, name
        self.api_key, self.callback_secret = api_key, "whsec_trial"
        self.directory = host.directory / name
        self.directory.mkdir(exist_ok=True)
        self.port = reserve_port()
        self.address, self.smtp_address = f"127.0.0.1:{self.port}", f"127.0.0.1:{reserve_port()}"
        self.url = f"http://{self.address}"
        keys = {"apiKey": api_key, "callbackSecrets": [self.callback_secret]}
        secrets = write_json(self.directory / "gateway.json", keys)
        link_keys = write_json(self.directory / "notifications.json", {"linkKeys": [random_key()]})
        # What a node needs to use it.
        self.settings = {
            "gateway": {"url": self.url, "secrets": secrets},
            "mail": {"url": f"smtp://{self.smtp_address}", "tls": "none"},
            "notifications": {"secrets": link_keys},
        }
        self.prefix = []
        self.arguments = ["sandbox", "--listen", self.address, "--smtp", self.smtp_address, "--outbox", "outbox"]
        self.arguments += ["--directory", "gateway", "--secrets", secrets]
        self.callbacks = []
        self.process = None

    def call_back(self, cluster):
        """Sends the gateway's callbacks to these nodes, from the next start on."""
        self.callbacks = [f"{node.url}/v1/gateway/callbacks" for node in cluster]

    def start(self, *flags):
        callbacks = ["--callbacks", ",".join(self.callbacks)] if self.callbacks else []
        command = [*self.prefix, self.host.programs / "gala", *self.arguments, *callbacks, *flags]
        self.process = self.host.serve(self.name, command, self.port, directory=self.directory)
        return self

    def kill(self):
        self.process.kill()

    def send(self, method, path, form=None):
        return request(method, self.url + path, headers={"Authorization": f"Bearer {self.api_key}"}, form=form)

    def call(self, method, path, form=None):
        return self.send(method, path, form).expect().json

    # The payment gateway

    def enter_card(self, url, number="4242 4242 4242 4242"):
        """Submits the card page of a checkout."""
        return request("POST", self.url + urllib.parse.urlsplit(url).path, form={"number": number})

    def dashboard(self, action, **form):
        """Acts as staff in the gateway's dashboard."""
        return self.call("POST", f"/dashboard/{action}", form)

    def charges(self):
        """Returns the amounts of the latest successful payment intents, by id."""
        intents = self.call("GET", "/v1/payment_intents?limit=100")["data"]
        return {intent["id"]: intent["amount"] for intent in intents if intent["status"] == "succeeded"}

    def balance(self):
        return sum(balance["amount"] for balance in self.call("GET", "/v1/balance")["available"])

    # The outbox

    def outbox(self, **filters):
        """Returns the entries, newest first. The filters are `to`, `kind` and `limit`."""
        return self.call("GET", "/outbox?" + urllib.parse.urlencode({"format": "json", **filters}))["items"]

    def mails(self, to):
        """Returns the parsed messages to an address, newest first."""
        sources = [self.send("GET", f"/outbox/{entry['id']}/source") for entry in self.outbox(kind="mail", to=to)]
        return [email.message_from_bytes(source.expect().content, policy=email.policy.default) for source in sources]
