"""Steps for queries, reports, schedules and analytics."""
from .actor import Actor
from .charities import CHARITY, OWNED, ROOF
from .guests import DINNER

QUERY = "select event, currency, amount, returned, source from gifts where at >= :from and at < :to order by amount"
SCOPE = {**OWNED, "timeZone": "Asia/Tokyo"}
OF_CHARITY = "?organizationId=${saved.charity}"


def steps(story):
    mia = Actor(story, "mia")
    queries(mia)
    files(mia)
    schedules(mia)
    mia.reads(CHARITY + "/dashboard", ROOF + "/analytics", DINNER + "/analytics")
    mia("the live dashboard", f"GET {CHARITY}/dashboard/feed", events=1)


def queries(mia):
    for query in (
        QUERY, "select type, status, gate from tickets", "select currency, amount, status from refunds",
        "select kind, currency, sum(amount) as total from movements group by kind, currency order by kind",
        "select meeting, answer from answers order by answer", "select service, outcome from orders order by at",
    ):
        mia("a query", "POST /v1/queries", {"query": query, **SCOPE}, reread=True)
    mia("an unknown column", "POST /v1/queries", {"query": "select colour from gifts"}, refused=True)


def files(mia):
    definition, report = "/v1/report-definitions/${saved.definition}", "/v1/reports/${report}"
    draft = {"name": "Draft", "query": QUERY, **OWNED}
    mia("a definition", "POST /v1/report-definitions", draft, save="saved.definition")
    mia("it is deleted", "DELETE " + definition)
    mia("another", "POST /v1/report-definitions", draft, "definition", save="saved.definition")
    mia.edits("its second version", definition, {"name": "Gifts by size"})
    mia.reads(definition)
    mia("all definitions", "GET /v1/report-definitions" + OF_CHARITY, form=["/body"])
    for name, kind in (("${saved.definition}", "json"), ("${saved.definition}", "csv"), ("sales", "pdf")):
        mia("a report", "POST /v1/reports", {"report": name, "format": kind, **SCOPE}, kind, save="report")
        mia.waits("it is ready", report, {"/status": "ready"})
        mia.reads(report, report + "/file")
    mia("it is deleted", "DELETE " + report)


def schedules(mia):
    one = "/v1/report-schedules/${schedule}"
    monthly = {
        "report": "${saved.definition}", "format": "csv", "start": "2080-02-01T08:00", "recurrence": "FREQ=MONTHLY",
        "period": "month", "recipients": ["${mia}"], **SCOPE,
    }
    mia("a schedule", "POST /v1/report-schedules", monthly, save="schedule")
    mia("it is deleted", "DELETE " + one)
    mia("another", "POST /v1/report-schedules", monthly, "schedule", save="schedule")
    mia.edits("it is paused", one, {"status": "paused"})
    mia.reads(one, "/v1/report-schedules" + OF_CHARITY, "/v1/reports" + OF_CHARITY)
