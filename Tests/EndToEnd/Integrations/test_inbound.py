"""Holds a support conversation by mail, through a private Exim configured as in docs/operating/inbound-mail.md."""

import concurrent.futures
import email.message
import email.utils
import hmac
import json
import mailbox
import random
import re
import shutil
import smtplib
import time
from typing import Any

import pytest
from harness import (
    ROOT,
    Client,
    Cluster,
    Failed,
    check,
    eventually,
    write_json,
)
from harness.host import Result
from Integrations.exim import SENDER, Exim

SECRET = "the secret of this trial's mail server"
FIXTURES = ROOT / "Tests/MailParsingTests/Fixtures"


class ForwardingExim(Exim):
    """Pipes mail for Gala to `galactl inbound`, and keeps all other mail in a folder."""

    def __init__(self, cluster: Cluster) -> None:
        super().__init__(cluster.host)
        self.secrets = self.folder / "inbound.json"
        self.secrets.write_text(json.dumps({"secrets": [SECRET]}))
        # Exim's user may be unable to reach the build directory.
        self.galactl = shutil.copy(cluster.programs / "galactl", self.folder)
        self.endpoints = cluster.endpoints()

    def forwarding(self):
        text = (ROOT / "docs/operating/inbound-mail.md").read_text()
        blocks = re.search(r"```exim\nbegin routers\n(.*?)begin transports\n(.*?)```", text, re.DOTALL)
        if not blocks:
            raise Failed("docs/operating/inbound-mail.md has no Exim configuration")
        transport = blocks[2]
        for documented, own in (
            ("/usr/bin/galactl", self.galactl),
            ("/etc/gala-inbound.json", self.secrets),
            ("https://gala.example.org", self.endpoints),
            ("Debian-exim", f"{self.user}\n  group = {self.group}"),
        ):
            if documented not in transport:
                raise Failed(f"the transport in docs/operating/inbound-mail.md lacks {documented}")
            transport = transport.replace(documented, str(own))
        return self.running(router=blocks[1], transport=transport)

    def send(self, mail: email.message.EmailMessage) -> None:
        with smtplib.SMTP("127.0.0.1", self.port, local_hostname="client.example.test") as connection:
            connection.send_message(mail)

    def wait_for(self, recipient: str, notice: str) -> mailbox.MaildirMessage:
        def found() -> list[mailbox.MaildirMessage]:
            return [mail for mail in self.delivered("To", recipient) if mail["Gala-Notice"] == notice]

        eventually(found, f"{recipient} gets {notice}")
        return found()[0]

    def pipe(self, mail: bytes) -> Result:
        command = [self.galactl, "inbound", "--secrets", str(self.secrets), "--endpoint", self.endpoints]
        return self.host.run(command, code=None, input=mail, text=False)


class Agent:
    def __init__(self, cluster: Cluster) -> None:
        Client(cluster).sign_up("agent")
        cluster.galactl("user", "role", "agent", "donor", "agent")
        self.user = Client(cluster).sign_in("agent")

    def call(self, method: str, path: str, body: object = None) -> Any:
        return self.user.call(method, "/v1/support/cases" + path, body)

    def cases(self, subject: str) -> list[Any]:
        return [case for case in self.call("GET", "")["items"] if case["subject"] == subject]

    def texts(self, case: str) -> list[str]:
        return [message["text"] for message in self.call("GET", f"/{case}/messages")["items"]]


def letter(sender: str, subject: str, text: str, answering: Any = None) -> email.message.EmailMessage:
    mail = email.message.EmailMessage()
    mail["From"], mail["Subject"] = sender, subject
    mail["Message-ID"] = email.utils.make_msgid(domain="example.test")
    mail["To"] = answering["Reply-To"] if answering else SENDER
    mail.set_content(text)
    return mail


@pytest.fixture(scope="module")
def cluster(host):
    """`exim` starts it, because each needs the other's address."""
    return Cluster(host)


@pytest.fixture(scope="module", autouse=True)
def exim(cluster):
    exim = ForwardingExim(cluster)
    settings = {
        "store": {"partitions": 2},
        "inbound": {"secrets": write_json(cluster.directory / "inbound.json", {"secrets": [SECRET]})},
    }
    with exim.forwarding():
        cluster.configure(settings, defaults=exim.settings).bootstrap()
        yield exim


@pytest.fixture(scope="module")
def agent(cluster):
    return Agent(cluster)


def test_a_mail_opens_a_case_and_replies_join_it(exim: ForwardingExim, agent: Agent) -> None:
    ada, scan = "ada@example.test", random.Random(1).randbytes(10 << 20)
    first = letter(f"Ada <{ada}>", "Reçu manquant", "Où est mon reçu ?")
    first.add_attachment(scan, maintype="application", subtype="pdf", filename="Relevé.pdf")
    exim.send(first)
    eventually(lambda: agent.cases("Reçu manquant"), "a mail with a file of 10 MiB opens a case")
    case = agent.cases("Reçu manquant")[0]["id"]
    [file] = agent.call("GET", f"/{case}/messages")["items"][0]["attachmentIds"]
    download = agent.user.send("GET", f"/v1/attachments/{file}", node=3)
    is_named = download.headers["Content-Disposition"].endswith("Relev%C3%A9.pdf")
    check(download.content == scan and is_named, "another node serves the file unchanged")
    exim.wait_for(ada, "case-created")

    agent.call("POST", f"/{case}/messages", {"text": "Which gift?"})
    answer = exim.wait_for(ada, "case-message")
    check(answer["In-Reply-To"] == first["Message-ID"], "the answer is in the sender's thread", answer)
    exim.send(
        letter(ada, "Another subject", f"Sunday's.\n\nOn Monday, Gala <{SENDER}> wrote:\n> Which gift?\n", answer)
    )
    eventually(lambda: agent.texts(case)[2:] == ["Sunday's."], "a reply joins by its recipient, without its history")

    agent.call("POST", f"/{case}/close", {})
    away = letter(ada, "Out of office", "I am away.", answer)
    away["Auto-Submitted"] = "auto-replied"
    exim.send(away)
    eventually(lambda: len(agent.texts(case)) == 4, "an automatic reply joins the case")
    check(agent.call("GET", f"/{case}")["status"] == "closed", "it does not reopen it")
    exim.send(letter("eve@example.test", "Forwarded to me", "Me too.", answer))
    eventually(lambda: agent.cases("Forwarded to me"), "another sender's reply opens a case of its own")


def test_a_forwarded_invitation_loses_its_link(exim: ForwardingExim, agent: Agent) -> None:
    guest = "forwarder@example.test"
    start = time.strftime("%Y-%m-%dT10:00", time.gmtime(time.time() + 7 * 86_400))
    meeting = agent.user.call("POST", "/v1/meetings", {"name": "Board", "start": start, "timeZone": "UTC"})
    agent.user.call("POST", f"/v1/meetings/{meeting['id']}/attendees", {"attendees": [{"email": guest, "name": "Gus"}]})
    question = letter(guest, "Is this real?", "See the attachment.")
    invitation = exim.wait_for(guest, "meeting-invited").as_bytes()
    question.add_attachment(invitation, maintype="application", subtype="octet-stream", filename="invitation.eml")
    exim.send(question)
    eventually(lambda: agent.cases("Is this real?"), "a forwarded invitation opens a case")
    case = agent.cases("Is this real?")[0]["id"]
    [file] = agent.call("GET", f"/{case}/messages")["items"][0]["attachmentIds"]
    stored = email.message_from_bytes(agent.user.send("GET", f"/v1/attachments/{file}").content)
    parts = b" ".join(part.get_payload(decode=True) or b"" for part in stored.walk())
    tokens = set(re.findall(rb"/rsvps/(\w+)", parts))
    check(tokens == {b"x" * 42}, "the guest's link is masked in every part", tokens)


def test_a_calendar_reply_answers_an_invitation(exim: ForwardingExim, agent: Agent) -> None:
    guest = "guest@example.test"
    start = time.strftime("%Y-%m-%dT10:00", time.gmtime(time.time() + 7 * 86_400))
    meeting = agent.user.call("POST", "/v1/meetings", {"name": "Planning", "start": start, "timeZone": "UTC"})
    attendees = f"/v1/meetings/{meeting['id']}/attendees"
    agent.user.call("POST", attendees, {"attendees": [{"email": guest, "name": "Guest"}]})
    invited = exim.wait_for(guest, "meeting-invited")
    [part] = [part for part in invited.walk() if part.get_content_type() == "text/calendar"]
    lines = re.sub(r"\r?\n ", "", part.get_payload(decode=True).decode()).splitlines()
    kept = [line for line in lines if line.startswith(("UID", "SEQUENCE", "ORGANIZER", "DTSTAMP"))]
    organizer = next(line for line in kept if line.startswith("ORGANIZER")).rpartition("mailto:")[2]
    reply = letter(guest, "Accepted: Planning", "", {"Reply-To": organizer})
    event = ["BEGIN:VEVENT", *kept, f"ATTENDEE;PARTSTAT=ACCEPTED:mailto:{guest}", "END:VEVENT"]
    calendar = "\n".join(["BEGIN:VCALENDAR", "VERSION:2.0", "METHOD:REPLY", *event, "END:VCALENDAR"])
    reply.add_alternative(calendar, subtype="calendar", params={"method": "REPLY"})
    exim.send(reply)
    eventually(
        lambda: [each["answer"] for each in agent.user.call("GET", attendees)["items"]] == ["accepted"],
        "a calendar's reply is the guest's answer",
    )
    check(not agent.cases("Accepted: Planning"), "it opens no case")


def test_concurrent_duplicates_make_one_message(cluster: Cluster, agent: Agent) -> None:
    def post(node: int, media_type: str, body: bytes) -> Any:
        now = int(time.time())
        digest = hmac.new(SECRET.encode(), f"{now}.".encode() + body, "sha256").hexdigest()
        headers = {"Content-Type": media_type, "Gala-Signature": f"t={now},v1={digest}"}
        return cluster[node].send("POST", "/v1/inbound", body, headers).json

    chat = json.dumps({"id": "1", "from": "@ada", "subject": "Chat", "text": "Hello"}).encode()
    mail = (FIXTURES / "gmail-inline-image.eml").read_bytes()
    for media_type, body in (("message/rfc822", mail), ("application/json", chat)):
        with concurrent.futures.ThreadPoolExecutor(6) as pool:
            responses = list(pool.map(post, [*cluster.nodes] * 2, [media_type] * 6, [body] * 6))
        cases = {response.get("caseId") for response in responses}
        is_once = len(cases) == 1 and None not in cases and len(agent.texts(cases.pop())) == 1
        check(is_once, f"six copies of {media_type} on three nodes make one message", responses)


def test_the_forwarder_tells_the_server_when_to_retry(cluster: Cluster, exim: ForwardingExim) -> None:
    ended = exim.pipe((FIXTURES / "postfix-bounce.eml").read_bytes())
    check(ended.stdout == b"ignored\n", "a delivery report opens no case", ended)
    ended = exim.pipe(b"From: ada@example.test\n\n" + b"a" * (40 << 20))
    check(ended.code == 65, "a mail of more than 40 MiB is returned", ended.stderr)
    mail = letter("ben@example.test", "During an outage", "Hello").as_bytes()
    exim.secrets.write_text(json.dumps({"secrets": ["another secret altogether"]}))
    ended = exim.pipe(mail)
    check(ended.code == 75 and b"bad-signature" in ended.stderr, "with a wrong secret the mail is kept", ended)
    exim.secrets.write_text(json.dumps({"secrets": [SECRET]}))
    cluster.galactl("verify")
    cluster[1].kill()
    check(exim.pipe(mail).stdout.startswith(b"case "), "without the first node, the next one takes the mail")
    cluster.kill()
    check(exim.pipe(mail).code == 75, "without any node, the mail is kept")
