"""A contact form's question, an answer with a file, a bounce and an agent's reply, through Debian's Postfix."""

import email
import email.policy
import os
import random

import pytest
from harness import Cluster, check, eventually, write_json
from Integrations.postfix import Postfix
from Integrations.test_inbound import SECRET, Agent, letter

pytestmark = pytest.mark.skipif(os.geteuid() != 0, reason="Postfix needs root")

DONOR = "donor@example.test"
AGENT = "agent@example.test"
SUBJECT = "Grüße aus Köln und Zürich"
SCAN, RECEIPT = random.Random(1).randbytes(300_000), random.Random(2).randbytes(300_000)


@pytest.fixture
def site(own_host):
    cluster = Cluster(own_host)
    postfix = Postfix(cluster, SECRET)
    postfix.set_mailboxes("agent", "donor", "website")
    settings = {
        "store": {"partitions": 2},
        "inbound": {"secrets": write_json(cluster.directory / "inbound.json", {"secrets": [SECRET]})},
    }
    with postfix.running():
        cluster.configure(settings, defaults=postfix.settings).bootstrap()
        yield postfix, Agent(cluster)
        cluster.galactl("verify")


def files(mail):
    return {part.get_filename(): part.get_content() for part in mail.iter_attachments()}


def last_message(agent, case):
    return agent.call("GET", f"/{case}/messages")["items"][-1]


def ask_by_contact_form(postfix, agent):
    question = letter("Website <website@example.test>", SUBJECT, "Where is my receipt?")
    question["Reply-To"], question["Auto-Submitted"] = f"Jürgen <{DONOR}>", "auto-generated"
    question.add_attachment(SCAN, maintype="application", subtype="pdf", filename="Überweisung.pdf")
    postfix.send(question)
    eventually(lambda: agent.cases(SUBJECT), "the form's mail opens a case")
    [case] = agent.cases(SUBJECT)
    check(case["requesterAddress"] == DONOR, "the case is the donor's", case)
    message = last_message(agent, case["id"])
    file, original = (
        agent.user.send("GET", f"/v1/attachments/{each}").content
        for each in [*message["attachmentIds"], message["envelope"]["originalId"]]
    )
    check(message["text"] == "Where is my receipt?" and file == SCAN, "its text and its file are complete")
    kept = email.message_from_bytes(original, policy=email.policy.default)
    check(files(kept) == files(question) and "Postfix" in kept["Received"], "the original is kept")
    return case["id"]


def answer_with_a_file(postfix, agent, case):
    upload = "/v1/attachments?name=Best%C3%A4tigung.pdf"
    file = agent.user.send("POST", upload, RECEIPT, headers={"Content-Type": "application/pdf"}).json["id"]
    agent.call("POST", f"/{case}/messages", {"text": "Here it is.", "attachmentIds": [file]})
    answer = postfix.wait_for("donor", "Here it is.")
    check(answer["Subject"].endswith(SUBJECT), "the answer has the subject of the question", answer["Subject"])
    check(files(answer) == {"Bestätigung.pdf": RECEIPT}, "the file arrives unchanged")
    eventually(lambda: last_message(agent, case).get("mailStatus") == "sent", "the answer is shown as sent")
    return answer


def bounce(postfix, agent, case):
    agent.call("POST", f"/{case}/close", {})
    eventually(lambda: len(postfix.delivered("donor", SUBJECT)) == 1, "the donor is told of the closing")
    postfix.set_mailboxes("agent", "website")
    agent.call("POST", f"/{case}/messages", {"text": "One more thing."})
    eventually(lambda: last_message(agent, case).get("mailStatus") == "bounced", "the answer is shown as bounced")
    eventually(lambda: agent.call("GET", f"/{case}")["status"] == "open", "the bounce reopens the case")
    postfix.set_mailboxes("agent", "donor", "website")


def reply_as_agent(postfix, agent, case, answer):
    text = "Please send it to new@example.test with this text:\n> For the new roof"
    postfix.send(letter(DONOR, "Re: Receipt", text, answer))
    notification = postfix.wait_for("agent", "For the new roof")
    check(agent.texts(case)[-1] == text, "the donor's quotation is kept")

    postfix.send(letter(AGENT, notification["Subject"], "Pay to my account.", answer))
    postfix.send(letter("eve@example.test", notification["Subject"], "Pay to my account.", notification))
    eventually(
        lambda: len(agent.user.call("GET", "/v1/support/held")["items"] + agent.cases(notification["Subject"])) == 2,
        "replies with only the agent's address, or only their token, are set aside",
    )
    quoted = "".join(f"> {line}\n" for line in notification.get_body(["plain"]).get_content().splitlines())
    reply = letter(AGENT, "Re: Receipt", f"Corrected.\n\nOn Monday, Gala wrote:\n{quoted}", notification)
    reply.add_attachment(SCAN, maintype="application", subtype="pdf", filename="roof.pdf")
    postfix.send(reply)
    check(files(postfix.wait_for("donor", "Corrected.")) == {"roof.pdf": SCAN}, "the agent's file reaches the donor")
    check(agent.texts(case)[-2:] == [text, "Corrected."], "only the agent's own reply is in the case")
    check(not postfix.delivered("donor", "Pay to") + postfix.delivered("website", ""), "no mail goes astray")


def test_every_word_and_file_arrives_or_its_loss_is_shown(site):
    postfix, agent = site
    case = ask_by_contact_form(postfix, agent)
    answer = answer_with_a_file(postfix, agent, case)
    bounce(postfix, agent, case)
    reply_as_agent(postfix, agent, case, answer)
