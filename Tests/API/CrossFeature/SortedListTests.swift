import TestAssertions
import Testing

@testable import APITestSupport

/// In each list, the item that belongs first is the oldest, and more than a page of newer ones follows.
@Suite struct SortedListTests {
    private static func nextPage(of page: Browser.Window, _ browser: Browser) async throws -> Browser.Window {
        let link = try require(page.html.firstMatch(of: #/href="([^"?]*\?cursor=[^"]*)"/#)?.1)
        return try await browser.open(Browser.unescaped(String(link)))
    }

    @Test func aValidTicketComesBeforeNewerOnesThatWereGivenBack() async throws {
        try await CharityScene.run { world in
            let types = "/v1/events/\(world.event)/ticket-types"
            let type = try await world.create(types, #"{"name": "Lawn", "price": 0, "maxPerUser": 20}"#)
            for count in [1, 10, 10, 10, 10, 2] {
                let body =
                    #"{"eventId": "\#(world.event)", "items": [{"ticketTypeId": "\#(type)", "quantity": \#(count)}]}"#
                let id = try await world.create("/v1/reservations", body)
                if count > 1 { try await world.create("/v1/reservations/\(id)/refunds", "{}") }
            }
            let browser = try await world.browser(world.owner)
            let first = try await browser.open("/me/tickets")
            let second = try await Self.nextPage(of: first, browser)
            expectContains(first.html, "Show the code at the door")
            expectEqual([first, second].map { $0.html.ranges(of: ">Cancelled<").count }, [39, 3])
            expectNotContains(second.html, "no upcoming tickets")
            expectNotContains(second.html, "More tickets")
        }
    }

    @Test func theSupportQueueBeginsWithTheMostUrgentOfAllCases() async throws {
        try await SupportScene.run { scene in
            _ = try await scene.raise("Longest wait")
            var newest = ""
            for number in 1...100 {
                newest = try await scene.raise("Later \(number)", by: scene.client.user("user\(number)"))
            }
            let browser = Browser(scene.client.client)
            let login = ["username": scene.gil.username, "password": scene.gil.password]
            _ = try await browser.send(browser.open("/sign-in").form(), login)
            let first = try await browser.open("/support")
            expectContains(first.html, "Longest wait")
            expectNotContains(first.html, "Later 100")
            expect(try await Self.nextPage(of: first, browser).html.contains("Later 100"))
            expect(try await browser.open(String(newest.dropFirst("/v1".count))).html.contains("Longest wait"))
        }
    }

    @Test func theNextMeetingIsOnTheFirstPage() async throws {
        try await CharityScene.run { world in
            for number in 0...100 {
                let (name, year) = number == 0 ? ("Soonest", 2026) : ("Later", 2027)
                let body =
                    #"{"name": "\#(name)", "start": "\#(year)-01-05T10:00", "timeZone": "UTC"}"#
                try await world.create("/v1/meetings", body)
            }
            expect(try await world.browser(world.owner).open("/meetings").html.contains("Soonest"))
        }
    }

    @Test func anOrganizationsNextEventIsOnItsFirstPage() async throws {
        try await CharityScene.run { world in
            try await world.put("/profile", #"{"slug": "river"}"#)
            for number in 0...60 {
                let (name, year) = number == 0 ? ("Soonest", 2026) : ("Later", 2027)
                let body = """
                    {"name": "\(name)", "currency": "USD", "organizationId": "\(world.organization)", \
                    "startsAt": "\(year)-01-05T10:00:00Z"}
                    """
                try await world.create("/v1/events", body)
            }
            expect(try await Browser(world.client.client).open("/o/river").html.contains("Soonest"))
        }
    }
}
