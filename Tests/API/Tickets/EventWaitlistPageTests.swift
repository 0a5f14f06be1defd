import TestAssertions
import Testing

@testable import APITestSupport

@Suite struct EventWaitlistPageTests {
    @Test func organizersSeeWhoWaitsAndCanReleaseAnOffer() async throws {
        try await CharityScene.run { scene in
            let uri = "/v1/events/\(scene.event)"
            let path = "/organize/\(scene.event)"
            let type = try await scene.create(uri + "/ticket-types", #"{"name": "Box", "price": 100, "quantity": 2}"#)
            let browser = try await scene.browser(scene.owner)
            expect(try await browser.open(path).html.contains(path + "/waitlist"))
            expect(try await browser.open(path + "/waitlist").text.contains("Nobody is waiting."))
            let item = #"{"ticketTypeId": "\#(type)", "quantity": 2}"#
            let held = try await scene.create(
                "/v1/reservations",
                #"{"eventId": "\#(scene.event)", "items": [\#(item)]}"#
            )
            try await scene.create(uri + "/waitlist", item, as: scene.client.user("berta"))
            let text = try await browser.open(path + "/waitlist").text
            expectContains(text, "Name of berta")
            expectContains(text, "2 × Box")

            // Berta gets an offer, which the organizer releases.
            _ = try await browser.send(browser.open("\(path)/sales/\(held)").form("/reservations/\(held)/release"))
            try await scene.runJobs()
            let offered = try await browser.open(path + "/waitlist").text
            expectContains(offered, "yet to pay hold two tickets")
            expectNotContains(offered, "Nobody is waiting")
            let offer = try require(
                try await scene.get(uri + "/sales").json["items"].array?.first { $0["status"].string == "held" }?["id"]
                    .string
            )
            let form = try await browser.open("\(path)/sales/\(offer)").form("/reservations/\(offer)/release")
            try await expectContains(browser.send(form).text, "Released before payment")
            try await expectContains(browser.open(path + "/waitlist").text, "Nobody is waiting.")
        }
    }
}
