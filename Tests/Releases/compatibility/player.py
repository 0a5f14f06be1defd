"""Carries out recorded requests and command lines, and brings their answers into a form that can be compared.

A step is data:

    name      what it does, in a few words
    request   {"method", "path", "headers"?, "body"? or "base64"?, "announced"?, "events"? or "lines"?, "signed"?}, or
    outbox    a message that the sandbox must receive (see sandbox.py), or
    run       a command line, with "input"? and "environment"?; with "serves", a node that is stopped once it is ready
    node      which node is asked, or "sandbox"; 1 by default. Paths below /v3, and gRPC methods, go to the etcd gateway
    keep      variables for later steps: {"event": "/id", "version": "ETag"}, from the body or from a header field
    find      variables for later steps: the first group of a regular expression, searched in the body
    until     the step is repeated, three minutes at most, until the answer has this: {"/status": "succeeded"};
              `true` stands for any value that is not empty
    copies    so many requests are sent at the same time, and the answer that has what `until` says is taken
    looks     a command line that changes nothing, and may be repeated
    fails     a command line that exits with an error
    restored  the step must give the same response on the restored backup
    verbatim  the output of the command line is a list of lines; by default, output that is not JSON counts as prose

These only direct the recording:

    form      parts of the response of which only the form is recorded
    omit      patterns for parts that are not recorded
    succeeds  whether the status must be below 400, or must not
    reread    the request is also made on the stored data
    repeat    false if a request with an idempotency key is not to be repeated on the stored data
"""
import base64
import concurrent.futures
import json
import re
import time

from . import confirmations, documents, sandbox, texts

# A change of leader can delay a job by a minute, until its claim expires.
REPEAT_SECONDS = 180
# What a client reads in an answer's head. All others belong to the connection.
FIELDS = (
    "allow", "cache-control", "content-type", "date", "etag", "idempotent-replayed", "location", "ratelimit",
    "ratelimit-policy", "retry-after", "server", "traceparent", "www-authenticate", "x-request-id",
)
LISTS = ("allow", "cache-control")
TOKEN = re.compile(r"([\w-]{10,})\.([\w-]{10,})\.[\w-]{10,}")

PROSE = "a text for people"
# Members that hold prose, by another member that identifies their object: notifications, payments, delivery
# attempts and jobs.
PROSE_MEMBERS = {"about": ("title", "text"), "purpose": ("reason",), "at": ("error",), "tries": ("lastError",)}
# Random parts of values that have no fixed form: the sandbox's port, its payment ids, and webhook secrets.
RANDOM_PARTS = (
    (re.compile(r"^http://127\.0\.0\.1:\d+/"), "http://sandbox/"),
    (re.compile(r"/pay/pi_\w+$"), "/pay/…"),
    (re.compile(r"/checkout/cs_\w+$"), "/checkout/…"),
    (re.compile(r"^whsec_[\w+/=]{32,}$"), "whsec_…"),
)


class Player:
    """Plays steps on a cluster."""

    def __init__(self, deployment, variables=None):
        self.deployment = deployment
        self.variables = {**deployment.variables, **(variables or {})}

    def play(self, step):
        """The answer to a step, ready to be compared."""
        end = time.monotonic() + REPEAT_SECONDS
        while True:
            raw, answer = self.once(step)
            if self.is_awaited(step, raw):
                break
            if time.monotonic() > end:
                answer["error"] = f"timed out after {REPEAT_SECONDS} s waiting for {step['until']}"
                break
            time.sleep(0.1)
        if "succeeds" in step and step["succeeds"] != (raw["status"] < 400):
            answer["error"] = f"unexpected status {raw['status']}: {raw['body']}"
        for name, pointer in step.get("keep", {}).items():
            self.variables[name] = self.part(raw, pointer)
        for name, pattern in step.get("find", {}).items():
            match = re.search(pattern, raw.get("text") or json.dumps(raw["body"]))
            self.variables[name] = match and match.group(1)
        return self.named(answer)

    def once(self, step):
        """An answer as it came, and as it is compared."""
        if "run" in step:
            return self.run(step)
        if "outbox" in step:
            entry, summary = sandbox.received(self.deployment.sandbox, texts.filled(step["outbox"], self.variables))
            status = 200 if entry else 404
            return {"status": status, "body": entry}, {"status": status, "body": self.comparable(summary)}
        if "copies" not in step:
            return self.ask(step)
        with concurrent.futures.ThreadPoolExecutor(step["copies"]) as senders:
            answers = list(senders.map(self.ask, [step] * step["copies"]))
        return next((answer for answer in answers if self.is_awaited(step, answer[0])), answers[0])

    def is_awaited(self, step, raw):
        found = [(self.part(raw, pointer), value) for pointer, value in step.get("until", {}).items()]
        return all(bool(part) if value is True else part == value for part, value in found)

    @staticmethod
    def part(raw, pointer):
        """The body or a part of it, the status, or a header field."""
        if pointer.startswith("/"):
            return texts.at(raw["body"], pointer)
        return raw[pointer] if pointer in ("status", "body") else raw["headers"].get(pointer.lower())

    def named(self, value):
        """With `${run}` where the run's own name stands: it is part of names and keys."""
        text = json.dumps(value, ensure_ascii=False)
        return json.loads(text.replace(self.variables["run"], "${run}") if "run" in self.variables else text)

    # Requests

    def ask(self, step):
        request = texts.filled(step["request"], self.variables)
        headers = dict(request.get("headers", {}))
        body = request.get("body")
        if body is not None and not isinstance(body, str):
            body = json.dumps(body, ensure_ascii=False)
            headers.setdefault("Content-Type", "application/json")
        if "signed" in request:
            headers |= sandbox.signature(body, **request["signed"])
        if "announced" in request:
            headers["Content-Length"] = str(request["announced"])
        content = None if body is None else body.encode()
        if "base64" in request:
            content = base64.b64decode(request["base64"])
        response = self.send(step.get("node", 1), request, headers, content)
        fields = {name.lower(): value for name, value in response.headers.items()}
        parsed = self.parsed(response.content, fields.get("content-type", ""))
        answer = {"status": response.status, "headers": self.fields(fields)}
        if response.content:
            answer["body"] = self.comparable(parsed)
        raw = {"status": response.status, "headers": fields, "body": parsed}
        if fields.get("content-type", "").startswith("text/calendar"):
            raw["text"] = response.text.replace("\r\n ", "")
        return raw, answer

    def send(self, node, request, headers, body):
        """Sends once more what a node has refused for the moment: 503 means that nothing was done."""
        end = time.monotonic() + REPEAT_SECONDS
        limits = {name: request.get(name) for name in ("events", "lines")}
        while True:
            response = self.deployment.send(node, request["method"], request["path"], body, headers, **limits)
            if response.status != 503 or time.monotonic() > end:
                return response
            time.sleep(0.1)

    @staticmethod
    def fields(fields):
        """The header fields that clients read. Lists become objects, so that they may grow; waiting times are 0."""
        seen = {}
        for name in FIELDS:
            if name not in fields:
                continue
            value = fields[name]
            if name in LISTS:
                value = {part.strip(): True for part in value.split(",")}
            elif name in ("ratelimit", "retry-after"):
                value = re.sub(r"\d+", "0", value)
            seen[name] = value
        return seen

    @staticmethod
    def parsed(content, media_type):
        if "json" in media_type and content:
            value = json.loads(content)
            return documents.operations(value) if isinstance(value, dict) and "openapi" in value else value
        if "event-stream" in media_type:
            return documents.events(content.decode())
        if media_type.startswith("text/csv"):
            return documents.rows(content)
        if content and media_type.split(";")[0] in documents.MARKERS:
            return documents.summary(content, media_type)
        if "version=0.0.4" in media_type:
            # Of measures, what dashboards ask for: names and kinds.
            lines = [line.split() for line in content.decode().splitlines() if line.startswith("# TYPE ")]
            return {name: kind for _, _, name, kind in lines}
        try:
            return content.decode()
        except UnicodeDecodeError:
            return {"base64": base64.b64encode(content).decode()}

    def comparable(self, value, is_problem=False):
        """Tokens as what they say; texts for people and limits, which may change, as what they are."""
        if isinstance(value, list):
            return [self.comparable(each, is_problem) for each in value]
        if isinstance(value, dict):
            is_problem = is_problem or str(value.get("type")).startswith("urn:gala:problem:")
            prose = [name for marker, names in PROSE_MEMBERS.items() if marker in value for name in names]
            return {
                name: PROSE if name in prose and each else self.member(name, each, is_problem)
                for name, each in value.items()
            }
        token = TOKEN.fullmatch(value) if isinstance(value, str) else None
        if token:
            return {"header": self.decoded(token.group(1)), "claims": self.decoded(token.group(2))}
        if isinstance(value, str):
            for pattern, replacement in RANDOM_PARTS:
                value = pattern.sub(replacement, value)
        return value

    def member(self, name, value, is_problem):
        if is_problem and name in ("title", "detail") and value:
            return PROSE
        if is_problem and name == "limitBytes":
            return 0
        return self.comparable(value, is_problem)

    @staticmethod
    def decoded(part):
        return json.loads(base64.urlsafe_b64decode(part + "=" * (-len(part) % 4)))

    # Command lines

    def run(self, step):
        program, *arguments = confirmations.added(texts.filled(step["run"], self.variables))
        environment = texts.filled(step.get("environment", {}), self.variables)
        if "serves" in step:
            return self.serve(arguments, environment)
        text = texts.filled(step.get("input", ""), self.variables)
        ended = self.deployment.cluster.run_program(program, *arguments, environment=environment, input=text, code=None)
        try:
            output = json.loads(ended.stdout)
        except ValueError:
            output = PROSE if ended.stdout else ""
            if step.get("verbatim"):
                output = ended.stdout.splitlines()
        raw = {"status": ended.code, "headers": {}, "body": output}
        answer = {"status": ended.code, "body": self.comparable(output)}
        if ended.code and not step.get("fails"):
            answer["error"] = ended.output[-1500:]
        return raw, answer

    def serve(self, arguments, environment):
        """Starts a single node, and stops it once it is ready. The harness raises an error if either fails."""
        node = self.deployment.alone
        node.arguments, node.environment = arguments, environment
        node.start()
        node.stop()
        answer = {"status": 0, "body": {"ready": True}}
        return {**answer, "headers": {}}, answer
