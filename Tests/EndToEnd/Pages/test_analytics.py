"""The organization's dashboard and an event's analytics."""

from .sample import Person


def pages(sample):
    """The rows for `looks.pages`."""
    s = sample
    # Enough people for the table of ages.
    for number in range(10):
        Person(s.cluster, f"walker{number}", f"Walker {number}").buy(s.walk, {s.walker: 1})
    return [
        ("analytics-organization", s.fay, f"/dashboards/{s.organization}"),
        ("analytics-empty", s.gil, f"/dashboards/{s.gil.id}"),
        ("analytics-cause", s.fay, f"/organize/{s.well}/analytics?days=365"),
        ("analytics-tickets", s.fay, f"/organize/{s.walk}/analytics"),
        ("analytics-hostile", s.fay, f"/organize/{s.hostile}/analytics"),
    ]


def test_analytics_follow_gifts_without_a_reload(scene):
    """An organizer finds the dashboard and the charts by links, and sees gifts arrive on both."""
    organizer = Person(scene.cluster, "ines", "Ines")
    donor = Person(scene.cluster, "jon", "Jon", 10_000)
    event = organizer.post("/v1/events", {"name": "Benches for the park", "currency": "USD"})["id"]
    with scene.visitor(organizer, width=390) as visitor:
        page = visitor.page
        visitor.go("/")
        visitor.open_workspace()
        visitor.follow("Organize in your own name")
        visitor.navigate("Overview")
        visitor.sees("Benches for the park", "0 gifts")
        donor.give(event, 1_250)
        visitor.sees("$12.50 1 gift")
        visitor.follow("Benches for the park")
        visitor.navigate("Analytics")
        visitor.follow("90 days")
        visitor.sees("$12.50 in 90 days", "too few people")
        donor.give(event, 2_000)
        visitor.sees("All days 2 $32.50")
        chart = page.get_by_role("img", name="Raised per day: $32.50")
        assert chart.locator("rect").count() >= 1, "the chart has no bar"
        scene.inspect(visitor, "analytics after a live update")
