import Domain
import FoundationEssentials
import HTTPTypes
import NIOConcurrencyHelpers
import TestAssertions
import Testing

@testable import API
@testable import APIPageFramework
@testable import APISiteServices
@testable import APITestSupport

@Suite struct OrganizerPageTests {
    @Test func anEventIsCreatedOnceAndEdited() async throws {
        try await TestServer().browse { browser async throws in
            try await browser.signUp("fay")
            let form = try await browser.open("/organize/new").form()
            var typed = [
                "name": "Harvest supper", "description": "Soup & bread", "startsAt": "2031-09-20T18:00",
                "endsAt": "2031-09-20T17:00", "timeZone": "Europe/Berlin", "goal": "lots",
            ]
            let wrong = try await browser.send(form, typed)
            expectEqual(wrong.status, 422)
            expectContains(wrong.text, "The end must be after the start.")
            try expectEqual(wrong.form().fields["description"], "Soup & bread")
            typed.merge(["endsAt": "2031-09-20T22:00", "goal": "1,500"]) { $1 }
            let made = try await browser.send(wrong.form(), typed)
            expectSuffix(made.address, "/tickets", "\(made.text)")
            try await expectEqual(browser.send(wrong.form(), typed).address, made.address)
            let dashboard = String(made.address.dropLast("/tickets".count))

            let type = try await browser.open(dashboard + "/tickets/new").form()
            expectEqual(type.fields["transferable"], "yes")
            let types = try await browser.send(type, ["name": "Seat", "price": "12.50", "quantity": "40"])
            expectContains(types.text, "Seat 0 of 40 sold $12.50")
            let page = try await browser.open("/events/" + dashboard.split(separator: "/")[1])
            expectContains(page.text, "Saturday 20 September 2031, 6 pm to 10 pm Berlin time")

            let first = try await browser.open(dashboard + "/edit").form()
            expectEqual(first.fields["startsAt"], "2031-09-20T18:00")
            expectEqual(first.fields["goal"], "1500")
            let changed = try await browser.send(first, ["name": "Late supper", "capacity": "30"])
            expectEqual(changed.address, dashboard, "\(changed.text)")
            expectContains(changed.text, "Late supper")
            // A concurrent change is not silently overwritten.
            let stale = try await browser.send(first, ["name": "Early supper"])
            expectEqual(stale.status, 409)
            expectContains(stale.text, "It now says: Late supper")
            expect(try await browser.send(stale.form()).text.contains("Early supper"))
        }
    }

    @Test func earlierEventsAreOnTheNextPage() async throws {
        let server = try await TestServer()
        try await server.browse { browser async throws in
            try await browser.signUp("fay")
            let name = try require(Username("fay"))
            let user = try require(try await server.users.accounts.user(named: name)).record.id
            let dollar = try require(Currency("USD"))
            for number in 1...51 {
                let details = EventDetails(name: "Supper \(number).")
                let draft = Events.Draft(owner: user, currency: dollar, details: details)
                _ = try await server.platform.events.make(draft, once: nil) { _ in
                    RecordedResponse(status: 201, content: [])
                }
            }
            let newest = try await browser.open("/organize")
            expectContains(newest.text, "Supper 51.")
            expectContains(newest.text, "Supper 2.")
            expectNotContains(newest.text, "Supper 1.")
            let link = try require(newest.html.firstMatch(of: #/href="([^"]*cursor=[^"]*)"/#)?.1)
            let earlier = try await browser.open(String(link))
            expectContains(earlier.text, "Supper 1.")
            expectNotContains(earlier.text, "Supper 2.")
            expectNotContains(earlier.html, "cursor=")
        }
    }

    @Test func giftsAreShownRefundedAndPaidOut() async throws {
        try await TicketScene.run { scene, browser in
            let gate = ["username": "organizer", "password": scene.organizer.password]
            _ = try await browser.send(browser.open("/sign-in").form(), gate)
            let donor = try await scene.client.user("donor")
            let wallet = #"{"amount": 5000, "currency": "USD", "source": "tok_ok"}"#
            let headers: HTTPFields = [.authorization: donor.authorization, .idempotencyKey: "a"]
            _ = try await scene.client.send(.post, "/v1/wallet/top-ups", headers, body: wallet)
            let gift =
                #"{"allocations": [{"eventId": "\#(scene.event)", "amount": 4000}], "currency": "USD", "#
                + #""source": {"type": "wallet"}, "message": "Run <b>fast</b>"}"#
            let given = try await scene.client.send(.post, "/v1/donations", headers, body: gift)
            expectEqual(given.status, 201, "\(given.text)")
            let dashboard = "/organize/\(scene.event)"
            expect(try await browser.open("/organize").text.contains("Run for the well"))
            let overview = try await browser.open(dashboard)
            expectContains(overview.text, "Raised $40")
            expectContains(overview.text, "gift $40")
            let gifts = try await browser.open(dashboard + "/gifts")
            expectContains(gifts.text, "Run <b>fast</b>")
            expectNotContains(gifts.html, "<b>fast")
            let link = try require(gifts.html.firstMatch(of: #/href="([^"]*/gifts/[0-9]+)"/#)?.1)
            let single = try await browser.open(String(link))
            expect(single.text.contains(#/\$40\.00 to Run for the well , (noon|midnight|[0-9])/#), "\(single.text)")
            let form = try single.form()
            expect(
                try await browser.send(form, ["amount": "50"]).text.contains("This is more than remains of this gift.")
            )
            for _ in 0..<2 {
                let money = try await browser.send(form, ["amount": "15", "reason": "Typed 40 instead of 25"])
                expectContains(money.text, "Available now $25.00")
            }
            let request = try await browser.open(dashboard + "/money").form()
            let account = ["amount": "20", "bankAccount": "DE02120300000000202051"]
            let asked = try await browser.send(request, account)
            expectContains(asked.text, "Awaiting approval")
            expectContains(asked.text, "Available now $5.00")
            let cancel = try require(asked.html.firstMatch(of: #/action="([^"]*/cancel)"/#)?.1)
            expect(try await browser.send(asked.form(String(cancel))).text.contains("Request cancelled"))
        }
    }

    @Test func ticketsAreRefundedByTheOrganizer() async throws {
        try await TicketScene.run { scene, guest in
            try await scene.guest(guest)
            let held = try await guest.send(guest.open("/events/\(scene.event)").form(), ["places1": "2"])
            _ = try await guest.send(held.form())
            let browser = Browser(scene.client.client)
            let gate = ["username": "organizer", "password": scene.organizer.password]
            _ = try await browser.send(browser.open("/sign-in").form(), gate)
            let sales = try await browser.open("/organize/\(scene.event)/sales")
            expectContains(sales.text, "Ada Two tickets")
            expectContains(sales.text, "$24.00 Paid")
            let link = try require(sales.html.firstMatch(of: #/href="([^"]*/sales/[0-9]+)"/#)?.1)
            let page = try await browser.open(String(link))
            expect(try await browser.send(page.form()).text.contains("Please choose tickets, type an amount, or both"))
            let box = try require(page.html.firstMatch(of: #/name="(ticket[0-9]+)"/#)?.1)
            let done = try await browser.send(page.form(), [String(box): "yes"])
            expectContains(done.text, "$12.00 Refunded to the wallet")
            try await expectEqual(scene.places().sold, 1)
        }
    }

    @Test func manyHoldsDoNotHideSales() async throws {
        try await TicketScene.run { scene, guest in
            try await scene.guest(guest)
            let address = "/events/\(scene.event)"
            _ = try await guest.send(guest.send(guest.open(address).form(), ["places1": "1"]).form())
            for number in 0..<7 {
                let holder = Browser(scene.client.client)
                try await holder.signUp("holder\(number)")
                _ = try await holder.send(holder.open(address).form(), ["places1": "1"])
            }
            try await expectEqual(scene.places().held, 7)
            let browser = Browser(scene.client.client)
            let gate = ["username": "organizer", "password": scene.organizer.password]
            _ = try await browser.send(browser.open("/sign-in").form(), gate)
            let overview = try await browser.open("/organize/\(scene.event)")
            expectContains(overview.text, "one ticket $12")
        }
    }

    @Test func operatorsSeeTheCluster() async throws {
        let server = try await TestServer()
        try await server.browse { browser async throws in
            _ = try await browser.send(browser.open("/sign-in").form(), ["username": "admin", "password": "secret"])
            let page = try await browser.open("/console/cluster")
            expectContains(page.text, "The cluster is healthy")
            expectContains(page.text, "Node 1 Ready")
            let checked = try await browser.send(page.form("/console/verification"))
            expectContains(checked.text, "The ledger balances")
            let drained = try await browser.send(browser.open("/console/nodes/1/drain").form())
            expectEqual(drained.address, "/console/cluster")
            expectEqual(server.cluster.state.withLockedValue { $0.orders }, ["drain 1"])
            server.cluster.state.withLockedValue { $0.failure = .refused("node 2 is down") }
            let refused = try await browser.send(browser.open("/console/nodes/1/drain").form())
            expectEqual(refused.status, 409)
            expectContains(refused.text, "Node 2 is down")
            expect(try await browser.open("/console/jobs").text.contains("There are none."))
        }
    }

    // MARK: Times

    @Test(
        arguments: [
            ("2031-09-20T18:00", "Europe/Berlin", "2031-09-20T16:00:00.000Z"),
            ("2031-01-20T18:00:30", "America/New_York", "2031-01-20T23:00:30.000Z"),
            ("2031-01-20 18:00", "Asia/Kathmandu", "2031-01-20T12:15:00.000Z"),
            // 2:30 does not exist when daylight saving time starts, and occurs twice when it ends.
            ("2027-03-28T02:30", "Europe/Berlin", "2027-03-28T01:30:00.000Z"),
            ("2027-10-31T02:30", "Europe/Berlin", "2027-10-31T00:30:00.000Z"),
        ]
    )
    func timesAreParsedInTheEventsZone(text: String, zone: String, expected: String) {
        expectEqual(LocalTime.instant(text, in: zone)?.description, expected)
    }

    @Test(arguments: ["", "tomorrow", "2031-02-30T10:00", "2031-09-20"])
    func invalidTimesAreRejected(text: String) { expectNil(LocalTime.instant(text, in: "UTC")) }

    @Test func localTimesRoundTrip() {
        for (text, zone) in [("2031-09-20T18:00", "Europe/Berlin"), ("2031-12-31T23:59", "Pacific/Auckland")] {
            expectEqual(LocalTime.text(LocalTime.instant(text, in: zone), in: zone), text)
        }
    }
}
