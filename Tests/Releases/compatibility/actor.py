"""Writes the steps of one user. The recording fails if such a step is refused unexpectedly."""
from . import accounts

FORM = {"Content-Type": "application/x-www-form-urlencoded"}
CHECKOUT = {"type": "checkout", "returnUrl": "https://example.org/thanks"}
CHECKOUT_SESSION = {"session": r"/checkout/(\w+)"}
BY_FORM = {"form": ["/body"]}
# For an export of personal data, whose lists depend on the jobs that have run.
BY_SECTIONS = {**BY_FORM, "omit": ["/body/*/«each»/*"]}


class Actor:
    """Adds requests to a story, with the token in the variable `WHO.token`, or without a token."""

    def __init__(self, story, who=None):
        self.story = story
        self.who = who
        self.email = f"{who}-${{run}}@example.org"

    def __call__(self, name, request, body=None, key=None, save=None, refused=False, **more):
        """`key` is an idempotency key, and `save` a variable for the id in the response."""
        if save:
            more["keep"] = {save: "/id", **more.get("keep", {})}
        if key:
            self.story.once(name, request, key, body, who=self.who, succeeds=not refused, **more)
        else:
            self.story.ask(name, request, body, self.who, succeeds=not refused, **more)

    def reads(self, *paths, **more):
        """Reads resources. These requests are repeated on the stored data, and on the restored backup."""
        for path in paths:
            self(f"as {self.who or 'anybody'}", "GET " + path, reread=True, **more)

    def waits(self, name, path, until, **more):
        self(name, "GET " + path, until=until, **more)

    def edits(self, name, path, body, method="PATCH", **more):
        self("its version", "GET " + path, keep={"version": "ETag"}, omit=["/body"])
        self(name, f"{method} {path}", body, headers={"If-Match": "${version}"}, **more)

    def signs_up(self):
        Actor(self.story)(f"{self.who} signs up", "POST /v1/users", accounts.person(self.who), save=self.who)
        self.story.log_in(self.who)

    def gets_link(self, variable, path, to=None):
        """Waits for a mail with a link to `path`, and keeps its token."""
        self.story.receives(f"a link to {path}", "mail", to=to or self.email, contains=[path + "?token="],
                            find={variable: path + r"\?token=([\w.-]*[\w-])"})

    def tops_up(self, amount, key):
        self("a top-up", "POST /v1/wallet/top-ups", {"amount": amount, "currency": "USD", "source": "tok_ok"}, key)


def at_gateway(story, name, request, form=None, **more):
    """Acts as a payer, a bank or staff at the sandbox. Only the status is compared."""
    headers = {**FORM, "Authorization": "Bearer api-key-for-tests"}
    Actor(story)(name, request, form, node="sandbox", headers=headers, omit=["/headers", "/body"], **more)


def enter_card(story, number="4242424242424242"):
    at_gateway(story, "the payer enters a card", "POST /checkout/${session}", "number=" + number)


def read_clock(story):
    """Keeps cluster time in the variable `now`."""
    Actor(story)("cluster time", "GET /v1/events/${saved.dinner}/availability", keep={"now": "/at"}, omit=["/body"])
