"""Steps for saved queries that compare money with bare integers. Their text may be rewritten, but not their results."""
from .actor import Actor
from .treasury import OWNED

QUERIES = {
    "compared": "select reference, amount from all_gifts where amount >= 20000 and source = 'cheque' order by amount",
    "grouped": "select currency, sum(amount) as given from all_gifts where source = 'cheque' group by currency "
               "having given > 1000",
    "listed": "select reference from all_gifts where amount in (20000, 75000) or 4000 = amount order by reference",
    "ranged": "select reference, net from all_gifts where net between 1 and 20000 and source = 'cheque' order by net",
    "computed": "select reference from all_gifts where amount - returned > 70000 and returned = 0",
}
WITHOUT_TEXT = {"omit": ["/body/query", "/body/version", "/headers/etag"]}
SCOPE = {**OWNED, "timeZone": "Europe/London"}


def december(story):
    tess = Actor(story, "tess")
    for name, query in QUERIES.items():
        tess("a saved query", "POST /v1/report-definitions", {"name": name, "query": query, **OWNED},
             save=f"saved.{name}Query")
        tess.reads(f"/v1/report-definitions/${{saved.{name}Query}}", **WITHOUT_TEXT)
    monthly = {
        "report": "${saved.comparedQuery}", "format": "csv", "start": "2080-02-01T08:00", "recurrence": "FREQ=MONTHLY",
        "period": "month", "recipients": ["${saved.tess}"], **SCOPE,
    }
    tess("a schedule", "POST /v1/report-schedules", monthly, save="schedule")
    tess.reads("/v1/report-schedules/${schedule}")


def resume(story):
    tess = Actor(story, "tess")
    for name in QUERIES:
        report = {"report": f"${{saved.{name}Query}}", "format": "csv", **SCOPE}
        tess("a saved query runs", "POST /v1/reports", report, save="report", omit=["/body"])
        tess.waits("it is ready", "/v1/reports/${report}", {"/status": "ready"}, omit=["/body"])
        tess("the rows of " + name, "GET /v1/reports/${report}/file")
