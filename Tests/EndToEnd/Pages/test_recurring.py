"""Recurring gifts that go wrong, on a phone: a donor repairs one, and staff stop an anonymous one."""

import datetime
import json
import urllib.parse

from harness import Client, wait_for

from .sample import Person
from .steps import GOOD, PHONE, enter_card, mailed_link, mails_to, payer, reach_card_page, wait_for_heading

# The bank wants each payment without the donor confirmed.
NEEDS_CONFIRMATION = "4000 0027 6000 3184"


def charity(scene, username):
    """Returns a treasurer, their organization's id and that of a cause."""
    treasurer = Person(scene.cluster, username, "Tess")
    organization = treasurer.post("/v1/organizations", {"name": f"Roofs of {username}"})["id"]
    cause = treasurer.post("/v1/events", {"name": "A new roof", "currency": "USD", "organizationId": organization})
    return treasurer, organization, cause["id"]


def give_monthly(scene, cause, name, address, card, anonymous=False):
    """A guest gives $40 a month. Returns the gateway's id of the payment."""
    before = scene.cluster.sandbox.charges()
    with payer(scene, None, [4_000]) as guest:
        guest.go(f"/causes/{cause}")
        guest.fill("Your name", name)
        guest.fill("Email", address)
        guest.tick("Every month")
        if anonymous:
            guest.page.locator("[name=anonymous]").evaluate("box => box.closest('details')?.setAttribute('open', '')")
            guest.tick("Hide my name")
        reach_card_page(guest, "^Give")
        enter_card(guest, card)
        wait_for_heading(guest, "Your $40 has arrived")
    return next(intent for intent in scene.cluster.sandbox.charges() if intent not in before)


def renew_soon(scene, address):
    """Moves the next date of a guest's gift to a few seconds from now, with the link in their receipt."""
    link = urllib.parse.urlsplit(mailed_link(scene.cluster, address, "/guest/open"))
    token = urllib.parse.parse_qs(link.query)["token"][0]
    opened = Client(scene.cluster).must("POST", "/v1/guests/sessions", {"token": token})
    guest = Client(scene.cluster, opened["accessToken"])
    path = "/v1/recurring-gifts/" + guest.must("GET", "/v1/donations/" + opened["id"])["recurringGiftId"]
    soon = datetime.datetime.now(datetime.UTC) + datetime.timedelta(seconds=3)
    version = guest.send("GET", path).expect().headers["ETag"]
    guest.must("PATCH", path, {"nextAt": soon.strftime("%Y-%m-%dT%H:%M:%SZ")}, version=version)


def test_a_refused_renewal_is_paid_and_resumed_from_one_link(scene):
    """Staff see the lapse on their overview until the donor has paid."""
    treasurer, organization, cause = charity(scene, "tess-repair")
    address, listed = "rita@example.org", f"/v1/organizations/{organization}/recurring-gifts"
    give_monthly(scene, cause, "Rita Repair", address, NEEDS_CONFIRMATION)
    renew_soon(scene, address)
    link = urllib.parse.urlsplit(mailed_link(scene.cluster, address, "/guest/open", "needs your attention"))
    with scene.visitor(treasurer, width=PHONE) as tess:
        tess.go(f"/dashboards/{organization}")
        tess.follow("Follow up lapsed gifts")
        tess.sees("Rita Repair", "Lapsed", "The bank refused the card")
        scene.inspect(tess, "received-recurring-gifts")

    with payer(scene, None, [4_000]) as rita:
        rita.go(f"{link.path}?{link.query}")
        rita.sees("Pay the missed $40 now", "We will then charge that card every month")
        scene.inspect(rita, "recurring-due")
        reach_card_page(rita, r"^Pay \$40 and continue")
        enter_card(rita, GOOD)
        wait_for_heading(rita, "Your $40 has arrived")
        rita.sees("You give every month, next on")
    states = [gift["status"] for gift in treasurer.get(listed)["items"]]
    assert states == ["active"], f"the recurring gifts are {states}"
    assert scene.raised(cause) == (8_000, 2), "the cause did not get two gifts of $40"


def test_staff_find_and_stop_an_anonymous_monthly_gift(scene):
    """Its amount, its date and its payment's id find it. Its donor's name and address do not, and appear nowhere."""
    treasurer, organization, cause = charity(scene, "tess-anonymous")
    name, address = "Annika Unseen", "unseen@example.org"
    payment = give_monthly(scene, cause, name, address, GOOD, anonymous=True)
    root = f"/organizations/{organization}"
    paid_on = treasurer.get(f"/v1{root}/recurring-gifts")["items"][0]["lastPaidAt"][:10]
    seen = []
    with scene.visitor(treasurer, width=PHONE) as tess:

        def search(label, text):
            tess.go(root + "/gifts")
            tess.navigate("Recurring gifts")
            is_filter = label != "Find recurring gifts"
            if is_filter:
                tess.expand("Filter")
            tess.fill(label, text)
            tess.press("Show these gifts" if is_filter else "Search")

        for words in (name, address):
            search("Find recurring gifts", words)
            tess.sees("No recurring gifts match")
        for label, text in (("Amount", "40"), ("Paid on", paid_on), ("Find recurring gifts", payment)):
            search(label, text)
            tess.sees("These gifts are filtered", "Anonymous", "$40 monthly", "$480 a year")
            seen.append(tess.page.content())
        tess.follow("Anonymous")
        scene.inspect(tess, "received-recurring-gift")
        seen.append(tess.page.content())
        query = {
            "query": "select id, amount, status, donor, donorId from recurring_gifts",
            "organizationId": organization,
        }
        result = treasurer.post("/v1/queries", query)
        assert len(result["rows"]) == 1, f"the query returned {result}"
        seen += [json.dumps(result), json.dumps(treasurer.get(f"/v1{root}/recurring-gifts"))]
        tess.expand("Stop this recurring gift")
        tess.press("Stop it for good")
        tess.sees("This recurring gift has ended")

    mails_to(scene.cluster, address, "has ended your recurring gift")
    wait_for(lambda: not treasurer.get(f"/v1{root}/recurring-gifts")["items"], "the gift leaves the list")
    seen += [
        json.dumps(treasurer.get(path)) for path in (f"/v1{root}/activity", f"/v1{root}/donors", "/v1/notifications")
    ]
    seen += [mail.as_string() for mail in scene.cluster.sandbox.mails("tess-anonymous@example.org")]
    assert not any("unseen" in text.lower() for text in seen), "staff were shown the donor's name or address"


def test_closing_a_cause_and_erasing_a_donor_first_show_the_monthly_gift(scene):
    treasurer, organization, cause = charity(scene, "tess-closing")
    give_monthly(scene, cause, "Clara Close", "clara@example.org", GOOD)
    donors = f"/organizations/{organization}/donors"
    donor = wait_for(lambda: treasurer.get("/v1" + donors)["items"], "the donor is listed")[0]["donor"]["id"]
    with scene.visitor(treasurer, width=PHONE) as tess:
        tess.go(f"/organize/{cause}/end")
        tess.sees("Recurring gifts", "$480", "stop for good")
        scene.inspect(tess, "event-end-recurring")
        tess.go(f"{donors}/{donor}/erase")
        tess.sees("Clara Close", "$40", "The donor is told by email")
        scene.inspect(tess, "erase-donor")
