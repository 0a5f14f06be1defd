"""The receipts, statements and Gift Aid claim that a release has issued keep their bytes after an upgrade.

A charity of each country issues them on one node.
"""

import pytest
from harness import Cluster, Sandbox, say, wait_for
from Receipts.charities import CARD, CHARITIES, NODE_SETTINGS, RECENTLY, Charity, download
from Upgrade.steps import await_backfills, programs_of, upgrade

REGISTER_LEVEL = 4


def sell_tickets(charity):
    dinner = {"name": "Dinner", "price": 15000, "valueReceived": 6000}
    kind = charity.post(f"/v1/events/{charity.cause}/ticket-types", dinner)["id"]
    order = {"eventId": charity.cause, "items": [{"ticketTypeId": kind, "quantity": 2}]}
    sale = "/v1/reservations/" + charity.post("/v1/reservations", order, charity.donor)["id"]
    charity.post(sale + "/payment", {"source": CARD}, charity.donor)
    download(charity.donor, sale + "/receipt")


def issue(charity, level):
    """Returns the readers and paths of its documents."""
    donation = f"/v1/donations/{charity.give(25000)}"
    download(charity.donor, donation + "/receipt")
    refund = charity.post(donation + "/refunds", {"allocations": [{"eventId": charity.cause, "amount": 500}]})
    wait_for(lambda: charity.owner.must("GET", f"/v1/refunds/{refund['id']}")["status"] == "succeeded", "the refund")
    download(charity.donor, donation + "/receipt")
    hidden = {"allocations": [{"eventId": charity.cause, "amount": 700}], "currency": charity.currency}
    anonymous = charity.post("/v1/donations", hidden | {"source": CARD, "anonymous": True}, charity.donor)["id"]
    sell_tickets(charity)
    cheque = charity.record_cheque(2000)
    charity.paper(cheque["id"])
    statement = f"{charity.api}/contacts/{cheque['contactId']}/statement?year={RECENTLY.year}"
    download(charity.owner, statement)

    register = charity.owner.must("GET", charity.api + "/receipts")["items"]
    assert sorted(each["kind"] for each in register) == ["donation", "donation", "offline-gift", "statement", "tickets"]
    papers = [f"{charity.api}/receipts/{each['number']}/paper" for each in register]
    if charity.country == "GB":
        home = {"firstName": "Ann", "lastName": "Lee", "street": "2 Mill Lane", "town": "Bath", "postalCode": "BA1 1AA"}
        if level == REGISTER_LEVEL:
            # Later releases would hold this gift back from the claim.
            home |= {"firstName": "Mr & Mrs", "street": "2", "postalCode": "BA1", "country": "Somerset"}
        declaration = {"donorId": cheque["contactId"], "details": home}
        aid = charity.api + "/gift-aid"
        charity.post(aid + "/declarations", declaration | {"madeOn": str(RECENTLY), "from": str(RECENTLY)})
        wait_for(lambda: len(charity.owner.must("GET", aid + "/next-claim")["gifts"]) == 2, "both declarations")
        papers.append(f"{aid}/claims/{charity.post(aid + '/claims', {})['id']}/schedule.csv")
    own = [donation + "/receipt", f"/v1/donations/{anonymous}/receipt"]
    return [(charity.owner, path) for path in [*papers, statement]] + [(charity.donor, path) for path in own]


@pytest.mark.parametrize("level", [None, 7, REGISTER_LEVEL], ids=["previous", "level-7", "level-4"])
def test_issued_documents_keep_their_bytes(own_host, options, level):
    old = programs_of(level, own_host, options) if level else options.old
    cluster = Cluster(own_host, size=1, programs=old).configure(NODE_SETTINGS, sandbox=Sandbox(own_host)).bootstrap()
    await_backfills(cluster)
    charities = [Charity(cluster, country) for country in CHARITIES]
    issued = [each for charity in charities for each in issue(charity, level)]
    originals = [download(*each) for each in issued]
    upgrade(cluster)
    if level == REGISTER_LEVEL:
        # That release stores no time of a login, and a claim's schedule needs a recent one.
        for charity in charities:
            charity.owner.sign_in_again()
    assert [each[1] for each, original in zip(issued, originals, strict=True) if download(*each) != original] == []
    say(f"{len(issued)} downloads have kept their bytes")
