import APIRequestHandling
import HTTPTypes
import TestAssertions
import Testing

@testable import APITestSupport

@Suite struct CalendarFeedTests {
    private static let path = "/v1/users/me/calendar"

    static func path(of url: String?) -> String {
        url?.firstMatch(of: #/[/]v1/calendars/.*/#).map { String($0.0) } ?? ""
    }

    @Test func aFeedHasOwnMeetingsUntilItsURLIsReplaced() async throws {
        try await InvitationScene.run { scene in
            let client = scene.client
            try await expectEqual(client.send(.get, Self.path, as: scene.ada).status, 404)
            let headers: HTTPFields = [.authorization: scene.ada.authorization, .idempotencyKey: "first"]
            let url = try await client.send(.post, Self.path, headers).json["url"].string
            try await expectEqual(client.send(.post, Self.path, headers).json["url"].string, url)

            let feed = try await client.send(.get, Self.path(of: url), [.authorization: ""])
            let lines = CalendarLines(feed.text)
            expectEqual(feed.headers[.contentType], "text/calendar; charset=utf-8; method=PUBLISH")
            expectEqual(lines.line("SUMMARY"), "SUMMARY:Board")
            expectEqual(lines.count("ATTENDEE"), 0)
            expectEqual(lines.line("ORGANIZER")?.hasSuffix(":mailto:gala@localhost"), true)
            _ = try await client.send(.put, scene.path + "/rsvp", as: scene.ada, body: #"{"answer": "rejected"}"#)
            expectEqual(CalendarLines(try await client.send(.get, Self.path(of: url)).text).count("UID"), 0)

            let renewed = try await client.send(.post, Self.path, as: scene.ada).json["url"].string
            try await expectEqual(client.send(.get, Self.path(of: url)).status, 404)
            try await expectEqual(client.send(.get, Self.path(of: renewed)).status, 200)
            _ = try await client.send(.delete, Self.path, as: scene.ada)
            try await expectEqual(client.send(.get, Self.path(of: renewed)).status, 404)
        }
    }

    @Test func onlyAnAttendeesFileIsAnInvitation() async throws {
        try await InvitationScene.run { scene in
            let body = #"{"name": "Own", "start": "2090-01-02T10:00", "timeZone": "UTC"}"#
            let id = try await scene.client.send(.post, "/v1/meetings", as: scene.ada, body: body).json["id"].string
            for (path, method) in [(scene.path, "REQUEST"), ("/v1/meetings/\(id ?? "")", "PUBLISH")] {
                let file = try await scene.client.send(.get, path + "/calendar.ics", as: scene.ada)
                expectEqual(CalendarLines(file.text).line("METHOD"), "METHOD:" + method)
            }
        }
    }

    @Test func thePageCreatesAndRemovesTheAddress() async throws {
        try await TestServer().browse { browser in
            try await browser.signUp("ada")
            let form = try await browser.open("/account/calendar").form()
            let page = try await browser.send(form)
            let path = String(try require(page.html.firstMatch(of: #/webcal://[^/]*([^"]*)/#)).1)
            _ = try await browser.send(form)
            expect(try await browser.open(path).html.hasPrefix("BEGIN:VCALENDAR"))
            expect(try await browser.send(page.form(), ["step": "remove"]).text.contains("no longer works"))
            try await expectEqual(browser.open(path).status, 404)
        }
    }
}
