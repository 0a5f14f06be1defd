"""Steps for support cases, teams and inbound mail."""
from . import sandbox
from .actor import Actor
from .charities import OWNED
from .meetings import MAIL, upload

CASES = "/v1/support/cases"
CASE = CASES + "/${saved.case}"


def steps(story):
    root, agent = Actor(story, "root"), Actor(story, "abe")
    agent.signs_up()
    root("the user", "GET /v1/users/${abe}", keep={"version": "ETag"})
    root("an agent", "PUT /v1/users/${abe}/roles", {"roles": ["donor", "agent"]}, headers={"If-Match": "${version}"})
    story.refresh("abe")
    for team in ("old", "money"):
        root("a team", "PUT /v1/support/teams/" + team, {"members": ["${abe}"], "categories": [team]})
    root("it is dissolved", "DELETE /v1/support/teams/old")
    conversation(Actor(story, "noa"), agent)
    rating(Actor(story, "mia"), Actor(story, "hal"), agent)
    inbound(Actor(story), agent)
    agent.reads("/v1/support/teams", CASES, CASES + "?assigneeId=${abe}&status=pending&q=twice")


def conversation(noa, agent):
    upload(noa, "statement")
    case = {"subject": "Charged twice?", "text": "My bank shows it twice.", "category": "money"}
    noa("a case", "POST " + CASES, {**case, "attachmentIds": ["${statement}"]}, "case", save="saved.case")
    noa("a duplicate", "POST " + CASES, case, save="duplicate")
    agent("it is merged", f"POST {CASES}/${{duplicate}}/merge", {"into": "${saved.case}"})
    agent("the case is claimed", f"POST {CASE}/claim", key="claim")
    agent.edits("its priority", CASE, {"priority": "high"})
    agent("a timestamp", "GET /v1/events/${roof}/totals", keep={"before": "/at"})
    agent("a note", f"POST {CASE}/messages", {"text": "One is a reservation.", "internal": True}, "note")
    agent("an answer", f"POST {CASE}/messages", {"text": "Is one still pending?"})
    for step in ("close", "reopen", "wait"):
        agent(step, f"POST {CASE}/{step}")
    noa("the feed has the answer, not the note", f"GET {CASE}/feed", events=1, headers={"Last-Event-ID": "${before}"})
    noa.reads(CASES, CASE, CASE + "/messages")
    agent.reads(CASE, CASE + "/messages", CASE + "/history", "/v1/attachments/${statement}")


def rating(mia, hal, agent):
    one = CASES + "/${rated}"
    mia("an organization's case", "POST " + CASES, {"subject": "Door", "text": "No scan.", **OWNED}, save="rated")
    hal("it is not closed", f"POST {one}/rating", {"score": 5}, refused=True)
    agent("it is closed", f"POST {one}/close")
    hal("a colleague rates it", f"POST {one}/rating", {"score": 5, "comment": "Quick."}, "rating")
    mia.reads(CASES + "?organizationId=${saved.charity}")


def mail(run, identifier, *headers):
    lines = [f"From: Kim <kim-{run}@example.org>", "To: gala@example.org", "Subject: Receipt",
             f"Message-ID: <{identifier}-{run}@example.org>", *headers, "", "Where is my receipt?", ""]
    return "\r\n".join(lines)


def inbound(anybody, agent):
    for name in ("a mail opens a case", "the same mail again"):
        anybody(name, "POST /v1/inbound", mail("${run}", "first"), keep={"mailed": "/caseId"}, **MAIL)
    chat = {"id": "chat-${run}", "from": "@kim", "subject": "", "text": "When do the doors open?"}
    anybody("a chat message", "POST /v1/inbound", chat, signed=sandbox.AS_MAIL_SERVER)
    agent.reads(CASES + "/${mailed}/messages")
