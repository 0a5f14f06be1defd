import HTTPTypes
import TestAssertions
import Testing

@testable import APITestSupport

@Suite struct EventDependentsTests {
    @Test func thePagesAndTheAPIShowWhatDependsOnAnEvent() async throws {
        try await TreasurerScene.run { scene in
            let event = "/v1/events/\(scene.event)"
            let browser = try await scene.browser()
            try await browser.open("/organize/\(scene.event)/end").text.expect(
                has: "Close it",
                lacks: "If you close it"
            )

            let type = try await scene.create(event + "/ticket-types", #"{"name": "Seat", "price": 10000}"#)
            let guest = #"{"ticketTypeId": "\#(type)", "name": "Zoë Nair", "payment": "free"}"#
            let party = try await scene.create(event + "/staff-orders", guest)
            try await scene.json(.put, event + "/parties/\(party)/paddle", #"{"paddle": 113}"#)
            try await scene.create(event + "/commitments", #"{"paddle": 113, "amount": 500000}"#)

            let found = try await scene.json(.get, event + "/dependents")["items"].elements
            expectEqual(found.map { $0.cells("kind", "count", "amount") }, [["unpaid-promises", "1", "500000"]])
            try await browser.open("/organize/\(scene.event)/end").text.expect(has: "If you close it", "$5,000")
            try await browser.open("/organize/\(scene.event)/move").text.expect(
                has: "It cannot be moved",
                lacks: "Move it to"
            )

            try await scene.create(event + "/pledges", #"{"sponsor": "Acme", "limit": 100}"#)
            _ = try await scene.post(event + "/promo-codes", #"{"code": "EARLY", "percentOff": 10}"#)
            try await browser.open("/organize/\(scene.event)/copy").text.expect(
                has: "What the copy leaves behind",
                "Promo codes",
                "Matching pledges",
                lacks: "Unpaid promises"
            )
            let admin = try await scene.browser("admin", "secret")
            try await admin.open("/console/moderation/events/\(scene.event)").text.expect(
                has: "While the event is hidden, guests cannot pay them by card"
            )

            try await scene.create(event + "/close")
            try await expectEmpty(scene.json(.get, event + "/dependents?status=closed")["items"].elements)
        }
    }
}
