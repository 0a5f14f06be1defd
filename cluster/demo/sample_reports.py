"""A saved query, a monthly schedule and two reports of the demo's organization."""
from sampling import TIME_ZONE, Demo

QUERY = """select month(at) as month, event, currency, count(*) as gifts, sum(amount) as given
from all_gifts
where at >= :from and at < :to
group by month(at), event, currency
order by month, given desc"""
NAME = "Gifts by month and cause"


def create(demo: Demo) -> dict[str, str]:
    user, own = demo.organizer, {"organizationId": demo.organization}
    selection = f"?organizationId={demo.organization}"
    saved = [item for item in user.items("/v1/report-definitions" + selection) if item["name"] == NAME]
    definition = saved[0] if saved else user.post("/v1/report-definitions", own | {"name": NAME, "query": QUERY})
    if not user.items("/v1/report-schedules" + selection):
        schedule = {
            "report": definition["id"], "format": "pdf", "start": "2026-01-01T08:00", "timeZone": TIME_ZONE,
            "recurrence": "FREQ=MONTHLY", "period": "month", "recipients": [user.id],
        }
        user.post("/v1/report-schedules", {**own, **schedule})
    if not user.items("/v1/reports" + selection):
        user.post("/v1/reports", own | {"report": "donations", "format": "csv"})
        user.post("/v1/reports", own | {"report": definition["id"], "format": "pdf"})
    return {"reports": f"/reports/of/{demo.organization}", "query": f"/report-definitions/{definition['id']}"}
