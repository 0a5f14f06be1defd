"""Reports, the query editor and schedules."""

import csv
import pathlib

from harness import wait_for

from .sample import HOSTILE, Person


def pages(sample):
    """The rows for `looks.pages`."""
    s = sample
    own = {"organizationId": s.organization}
    saved = s.fay.post("/v1/report-definitions", own | {"name": HOSTILE, "query": "select donor from gifts"})["id"]
    report = s.fay.post("/v1/reports", own | {"report": saved, "format": "csv"})["id"]
    wait_for(lambda: s.fay.get(f"/v1/reports/{report}")["status"] == "ready", "the report")
    timing = {"start": "2026-01-05T08:00", "timeZone": "America/Argentina/Buenos_Aires", "recurrence": "FREQ=WEEKLY"}
    content = {"report": saved, "format": "pdf", "period": "week", "recipients": [s.fay.id, s.gil.id]}
    schedule = s.fay.post("/v1/report-schedules", own | timing | content)["id"]
    base = f"/reports/of/{s.organization}"
    return [
        ("reports", s.fay, base),
        ("reports-member", s.gil, base),
        ("reports-one", s.fay, f"/reports/{report}"),
        ("reports-queries", s.fay, f"{base}/queries"),
        ("reports-editor", s.fay, f"{base}/queries/new"),
        ("reports-editor-hostile", s.fay, f"/report-definitions/{saved}"),
        ("reports-schedules", s.fay, f"{base}/schedules"),
        ("reports-schedule-new", s.fay, f"{base}/schedules/new"),
        ("reports-schedule", s.fay, f"/report-schedules/{schedule}"),
        ("reports-schedule-edit", s.fay, f"/report-schedules/{schedule}/edit"),
    ]


def test_reports_are_downloaded_written_and_scheduled(scene):
    """From the start page, an organizer downloads a default report, corrects a query and schedules it."""
    organizer = Person(scene.cluster, "rita", "Rita")
    donor = Person(scene.cluster, "joerg", "Jörg Groß", 10_000)
    event = organizer.post("/v1/events", {"name": "Books for the school", "currency": "USD"})["id"]
    # The report is in the order of ids, which only one node mints in strict time order.
    node = scene.cluster.serving()[:1]
    donor.give(event, 1_250, message="=1+1 is a long message, which has to wrap in the preview", nodes=node)
    donor.give(event, 2_000, nodes=node)
    with scene.visitor(organizer, width=390, timezone_id="Europe/Berlin") as visitor:
        page = visitor.page
        visitor.go("/")
        page.get_by_role("link", name="For organizers").first.click()
        visitor.follow("Organize in your own name")
        visitor.navigate("Reports")
        page.get_by_label("Report", exact=True).select_option(label="Donations")
        page.get_by_label("Period").select_option(label="This year")
        visitor.press("Create the report")
        # The page reloads itself until the link is there.
        link = page.get_by_role("link", name="Download CSV")
        link.wait_for()
        with page.expect_download() as started:
            link.click()
        rows = list(csv.DictReader(pathlib.Path(started.value.path()).read_text("utf-8-sig").splitlines()))
        found = [(row["donor"], row["amount"], row["message"][:5]) for row in rows]
        assert found == [("Jörg Groß", "12.50", "'=1+1"), ("Jörg Groß", "20.00", "")], f"the file has {found}"

        visitor.navigate("Queries")
        visitor.follow("New query")
        query = page.get_by_label("Query", exact=True)
        query.fill("select at, donor, message, currency,\n  amuont from gifts")
        visitor.press("Preview")
        visitor.sees("Line 2, column 3")
        assert page.locator("main mark").inner_text() == "amuont", "the wrong word is not marked"
        page.locator("summary", has_text="all_gifts").click()
        scene.inspect(visitor, "a query with a mistake")
        query.fill("select at, donor, message, currency,\n  amount from gifts")
        visitor.press("Preview")
        visitor.sees("Two rows", "Jörg Groß", "12.50")
        scene.inspect(visitor, "a query with a preview")

        page.get_by_label("Name", exact=True).fill("Messages")
        visitor.press("Save and schedule")
        page.get_by_label("Each report covers").select_option(label="The last whole week")
        page.get_by_label("First report").fill("2026-01-05T08:00")
        page.get_by_label("Repeats").select_option(label="Weekly")
        page.get_by_label("Friday").check()
        page.get_by_label("Monday").check()
        visitor.press("Save the schedule")
        visitor.sees("Messages", "Active", "Monday and Friday, at 8 am (Europe/Berlin)", "Recipients: Rita")
    made = [(item["recurrence"], item["period"]) for item in organizer.get("/v1/report-schedules")["items"]]
    assert made == [("FREQ=WEEKLY;BYDAY=MO,FR", "week")], f"the schedules are {made}"
