"""Writes steps down in few words."""


class Story:
    """Steps in the order in which they are carried out. See player.py for what a step is."""

    def __init__(self):
        self.steps = []

    def ask(self, name, request, body=None, who=None, headers=None, **more):
        """A request: `"POST /v1/events"`, with the token that a login of `who` has kept."""
        method, path = request.split(" ", 1)
        fields = {"Authorization": f"Bearer ${{{who}.token}}"} if who else {}
        asked = {"method": method, "path": path, "headers": {**fields, **(headers or {})}}
        if body is not None:
            asked["body"] = body
        for option in ("announced", "base64", "events", "lines", "signed"):
            if option in more:
                asked[option] = more.pop(option)
        self.steps.append({"name": name, "request": asked, **more})

    def once(self, name, request, key, body=None, **more):
        """A request with an Idempotency-Key."""
        headers = {"Idempotency-Key": key + "-${run}", **more.pop("headers", {})}
        self.ask(name, request, body, headers=headers, **more)

    def log_in(self, who, username=None, password="correct horse battery", **more):
        """A session, whose tokens later steps find as `who.token` and `who.refresh`."""
        body = {"username": username or who + "-${run}", "password": password}
        keep = {f"{who}.token": "/accessToken", f"{who}.refresh": "/refreshToken"}
        self.ask(f"{who} logs in", "POST /v1/sessions", body, keep=keep, **more)

    def refresh(self, who):
        """The next tokens of a session."""
        keep = {f"{who}.token": "/accessToken", f"{who}.refresh": "/refreshToken"}
        used = {"refreshToken": f"${{{who}.refresh}}"}
        self.ask(f"{who} refreshes the tokens", "POST /v1/sessions/refresh", used, keep=keep)

    def receives(self, name, kind, find=None, **selector):
        """Waits until the sandbox has received a message. See `sandbox.received` for the selector."""
        step = {"name": name, "outbox": {"kind": kind, **selector}, "until": {"status": 200}}
        self.steps.append({**step, "find": find} if find else step)

    def run(self, name, line, *arguments, **more):
        """A command line: words, and arguments that are not to be split."""
        self.steps.append({"name": name, "run": [*line.split(), *arguments], **more})
