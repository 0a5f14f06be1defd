import TestAssertions
import Testing

@testable import APITestSupport

@Suite struct EventWaitlistPageTests {
    @Test func organizersSeeWhoWaitsForWhat() async throws {
        try await CharityWorld.run { world in
            let (uri, path) = ("/v1/events/\(world.event)", "/organize/\(world.event)")
            let type = try await world.create(uri + "/ticket-types", #"{"name": "Box", "price": 100, "quantity": 2}"#)
            let browser = try await world.browser(world.owner)
            expect(try await browser.open(path).html.contains(path + "/waitlist"))
            expect(try await browser.open(path + "/waitlist").text.contains("Nobody is waiting."))
            let item = #"{"ticketTypeId": "\#(type)", "quantity": 2}"#
            try await world.create("/v1/reservations", #"{"eventId": "\#(world.event)", "items": [\#(item)]}"#)
            try await world.create(uri + "/waitlist", item, as: world.client.user("berta"))
            let text = try await browser.open(path + "/waitlist").text
            expectContains(text, "Name of berta")
            expectContains(text, "2 × Box")
        }
    }
}
