"""The staff's pages on a phone: every list shows its first row without scrolling, and the menu needs no mouse."""

import datetime

import pytest
from Crawl.crawler import route_at
from harness import wait_for

from .dispatch import Agency, social_post
from .sample import moment
from .steps import PHONE
from .test_namespaces import fill

HEIGHT = 844
ZONE = "Europe/Berlin"
FIRST_ROW = "main :is(.records > li, .records > tbody > tr, .bank > tbody > tr):visible"

# Any other page of the sidebar must show a row.
NO_LISTS = {
    *("/events/*", "/events/*/door", "/support/new", "/organize/*"),
    *(f"/organize/*/{page}" for page in ("analytics", "edit", "money", "share", "story")),
    *(f"/organizations/*/{page}" for page in ("home-page", "notifications", "profile")),
    *(f"/organizations/*/{page}" for page in ("books/codes", "books/first-day", "offline-gifts/new")),
    *("/meetings/*", "/meetings/*/edit", "/meetings/*/notes"),
    *(f"/console/{page}" for page in ("cluster", "mail-test", "meetings", "namespaces/*", "personal-data", "site")),
}
# The sample has no row for these, since one needs a failure or an external service. They are measured if they have one.
EMPTY_LISTS = {
    *(f"/console/{page}" for page in ("debts", "guest-refunds", "jobs", "reconciliation", "test-money")),
    *("/console/dispatch/orders", "/console/moderation/organizations"),
}


def seed_organization(s):
    """Gives the sample's organization a record of each kind."""
    fay, api, own = s.fay, f"/v1/organizations/{s.organization}", {"organizationId": s.organization}
    today = str(datetime.datetime.now(datetime.UTC).date())
    fay.must("PUT", f"{api}/profile", {"address": "4 Mill Lane\nBath BA1 1AA", "registrationNumber": "1123456"})
    fay.must("PUT", f"{api}/receipt-settings", {"country": "GB"})
    cause = fay.post("/v1/events", own | {"name": "Winter coats", "currency": "GBP"})["id"]
    cheque = {"eventId": cause, "amount": 25_000, "date": today, "method": "cheque", "donor": {"name": "Grace Okafor"}}
    deposited, excluded = (fay.post(f"{api}/offline-gifts", cheque)["id"] for _ in range(2))
    fay.post(f"{api}/deposits", {"date": today, "giftIds": [deposited]})
    fay.must("PUT", f"{api}/gift-aid/exclusions/{excluded}")
    file, csv = b"name,amount,date\nBo Birch,10,2020-01-01\n", {"Content-Type": "text/csv"}
    fay.must("POST", f"{api}/imports?eventId={cause}", file, key="layout", headers=csv)
    gift = {"allocations": [{"eventId": cause, "amount": 10_000}], "currency": "GBP"}
    s.ada.post("/v1/donations", gift | {"source": {"type": "card", "token": "tok_ok"}})
    home = {"firstName": "Ada", "lastName": "Example", "street": "1 Mill Lane", "town": "Bath", "postalCode": "BA1 1AA"}
    fay.post(f"{api}/gift-aid/declarations", {"donorId": s.ada.id, "details": home, "madeOn": today, "from": today})
    fay.post(f"{api}/gift-aid/claims", {})
    fay.post(f"{api}/webhooks", {"url": s.cluster.sandbox.url + "/hooks/layout"})
    fay.post("/v1/api-keys", own | {"name": "Our CRM", "scopes": ["gifts:read"]})
    query = fay.post("/v1/report-definitions", own | {"name": "Our donors", "query": "select donor from gifts"})["id"]
    fay.post("/v1/reports", own | {"report": query, "format": "csv"})
    timing = {"start": moment(7, 8)[:16], "timeZone": ZONE, "recurrence": "FREQ=WEEKLY", "period": "week"}
    fay.post("/v1/report-schedules", own | timing | {"report": query, "format": "pdf", "recipients": [fay.id]})


def seed_statement(scene):
    """Only the page leaves a line undecided."""
    file = {"name": "bank.csv", "mimeType": "text/csv", "buffer": b"Date,Name,Amount\n2025-01-14,Cy Cedar,5\n"}
    with scene.visitor(scene.sample.fay, width=PHONE) as fay:
        fay.go(f"/organizations/{scene.sample.organization}/bank")
        fay.page.set_input_files("#file", file)
        fay.press("Upload")
        fay.press("Show its lines")
        fay.sees("Cy Cedar")


def seed_correspondence(s):
    """The year end opens at the last year, so that one needs a gift."""
    api, year = f"/v1/organizations/{s.organization}", datetime.datetime.now(datetime.UTC).year - 1
    cheque = {"eventId": s.well, "amount": 5_000, "date": f"{year}-07-01", "method": "cheque"}
    s.fay.post(f"{api}/offline-gifts", cheque | {"donor": {"name": "Otto Lind"}})
    s.fay.post(f"{api}/year-end", {"task": "check", "year": year})
    wait_for(lambda: s.fay.get(f"{api}/year-end?year={year}")["status"] == "finished", "the year is checked")
    s.cluster.operator.must("POST", f"{api}/approve")
    s.fay.post(f"{api}/messages", {"audience": "donors", "subject": "The well is dug", "text": "Thank you."})


def seed_dinner(s):
    api = f"/v1/events/{s.table}"
    s.fay.post(f"{api}/pledges", {"sponsor": "The corner bakery", "limit": 100_000})
    s.fay.post(f"{api}/tables", {"tables": [{"number": 1, "size": 10}]})
    s.ada.post(f"{api}/waitlist", {"ticketTypeId": s.supporter, "quantity": 1})
    s.ada.give(s.table, 1_000)
    s.fay.post(f"{api}/payouts", {"from": "gifts", "amount": 1_000, "bankAccount": "DE89370400440532013000"})
    s.fay.must("PUT", f"{api}/ticket-questions", {"questions": [{"label": "Meal"}]})
    order = {"ticketTypeId": s.place, "name": "Gus", "email": "gus@example.org", "payment": "invoice"}
    s.fay.post(f"{api}/staff-orders", order)
    s.fay.post(f"{api}/paddles", {})
    s.fay.post(f"{api}/commitments", {"paddle": 101, "amount": 10_000})


def seed_meeting(s):
    """Returns the page of a series that has begun."""
    meeting = {"name": "Trustees", "start": moment(-2, 10)[:16], "timeZone": ZONE, "recurrence": "FREQ=WEEKLY"}
    path = "/meetings/" + s.fay.post("/v1/meetings", meeting | {"organizationId": s.organization})["id"]
    s.fay.post(f"/v1{path}/attendees", {"attendees": [{"username": s.ada.username}]})
    s.ada.must("PUT", f"/v1{path}/rsvp", {"answer": "accepted", "note": "I will bring the minutes."})
    s.ada.must("PUT", f"/v1{path}/feedback", {"rating": 4, "occurrence": meeting["start"]})
    return path


def seed_helpers(s):
    agency = Agency(s.cluster, "layout", 60, employer=(s.fay, s.organization))
    order = agency.order(agency.helper(), s.ada)
    s.ada.post(f"/v1{order}/payment", {"source": {"type": "wallet"}})


def seed_console(s):
    s.hana.must("POST", "/v1/namespaces", {"name": "till"})
    fill(s.hana, "till")
    s.hana.must("POST", "/v1/api-keys", {"name": "Till", "namespace": "till", "scopes": ["read"]})
    s.hana.must("POST", "/v1/api-keys", {"name": "Monitoring", "scopes": ["metrics"]})
    promo = {"code": "AUTUMN", "organizationId": s.organization, "currency": "USD", "amountOff": 300, "budget": 9_000}
    s.hana.post("/v1/dispatch/promo-codes", promo)
    social_post(s.cluster, "layout", "Thanks to the nice helper!")
    setting = "/v1/config/reports.keepDays"
    s.hana.must("PUT", setting, {"value": 60}, version=s.hana.ask("GET", setting).headers["ETag"])
    s.ada.post("/v1/support/cases", {"subject": "A new address", "text": "I have moved."})


def walk(visitor, addresses, seen):
    """Opens these pages, and one page of each route that their sidebars lead to. Yields the routes."""
    while addresses:
        address = addresses.pop(0)
        route = route_at(address)
        if route and route not in seen:
            seen.add(route)
            visitor.go(address)
            links = visitor.page.locator(".sidebar nav:not([aria-label=Main]) a")
            addresses += links.evaluate_all("links => links.map(link => link.getAttribute('href'))")
            yield route


def finding(page, route):
    rows = page.locator(FIRST_ROW)
    if not rows.count():
        return None if route in NO_LISTS | EMPTY_LISTS else f"{route} has no row in a list of the class records"
    bottom = rows.first.evaluate("row => row.getBoundingClientRect().bottom + scrollY")
    return f"the first row of {route} ends {bottom:.0f} px down" if bottom > HEIGHT else None


def test_every_staff_list_shows_its_first_row_on_a_phone(scene):
    s = scene.sample
    seed_organization(s)
    seed_statement(scene)
    seed_correspondence(s)
    seed_dinner(s)
    seed_console(s)
    seed_helpers(s)
    meeting = seed_meeting(s)
    starts = [
        (s.fay, [f"/organize/{s.table}", meeting]),
        (s.hana, ["/console", "/console/namespaces/till", "/support"]),
    ]
    findings, seen = [], set()
    for person, addresses in starts:
        with scene.visitor(person, width=PHONE) as visitor:
            visitor.page.set_viewport_size({"width": PHONE, "height": HEIGHT})
            findings += [finding(visitor.page, route) for route in walk(visitor, addresses, seen)]
    findings += [f"the sidebar does not lead to {route}" for route in (NO_LISTS | EMPTY_LISTS) - seen]
    print(f"    {len(seen)} pages, of which {len(seen - NO_LISTS - EMPTY_LISTS)} must show a row")
    assert not any(findings), "\n".join(filter(None, findings))


@pytest.mark.parametrize("script", [True, False], ids=["with_a_script", "without_a_script"])
def test_the_staff_menu_works_by_keyboard(scene, script):
    s = scene.sample
    with scene.visitor(s.fay, width=PHONE, keyboard=True, script=script) as owner:
        menu, team = owner.page.locator(".sidebar > summary"), owner.page.locator(".sidebar a", has_text="Team")
        owner.go(f"/organize/{s.table}")
        assert not team.is_visible(), "the menu is open before it is asked for"
        owner.activate(menu)
        assert team.is_visible(), "Enter does not open the menu"
        owner.page.keyboard.press("Escape" if script else "Enter")
        assert not team.is_visible(), "the menu does not close"
        for link, current in (("Team", "Members"), ("Activity", "Activity")):
            with owner.page.expect_navigation():
                owner.navigate(link)
            assert owner.heading() == link
            assert owner.page.locator(".sidebar [aria-current=page]").text_content() == current
