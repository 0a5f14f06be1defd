import TestAssertions
import Testing

@testable import APITestSupport

@Suite struct EventWaitlistPageTests {
    @Test func organizersSeeWhoWaitsAndCanReleaseAnOffer() async throws {
        try await CharityWorld.run { world in
            let uri = "/v1/events/\(world.event)"
            let path = "/organize/\(world.event)"
            let type = try await world.create(uri + "/ticket-types", #"{"name": "Box", "price": 100, "quantity": 2}"#)
            let browser = try await world.browser(world.owner)
            expect(try await browser.open(path).html.contains(path + "/waitlist"))
            expect(try await browser.open(path + "/waitlist").text.contains("Nobody is waiting."))
            let item = #"{"ticketTypeId": "\#(type)", "quantity": 2}"#
            let held = try await world.create(
                "/v1/reservations",
                #"{"eventId": "\#(world.event)", "items": [\#(item)]}"#
            )
            try await world.create(uri + "/waitlist", item, as: world.client.user("berta"))
            let text = try await browser.open(path + "/waitlist").text
            expectContains(text, "Name of berta")
            expectContains(text, "2 × Box")

            // Berta gets an offer, which the organizer releases.
            _ = try await browser.send(browser.open("\(path)/sales/\(held)").form("/reservations/\(held)/release"))
            try await world.runJobs()
            let offered = try await browser.open(path + "/waitlist").text
            expectContains(offered, "yet to pay hold two tickets")
            expectNotContains(offered, "Nobody is waiting")
            let offer = try require(
                try await world.get(uri + "/sales").json["items"].array?.first { $0["status"].string == "held" }?["id"]
                    .string
            )
            let form = try await browser.open("\(path)/sales/\(offer)").form("/reservations/\(offer)/release")
            try await expectContains(browser.send(form).text, "Released before payment")
            try await expectContains(browser.open(path + "/waitlist").text, "Nobody is waiting.")
        }
    }
}
