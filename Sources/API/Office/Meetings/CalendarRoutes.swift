package import APIRequestHandling
package import APISiteServices
package import DomainMeetings
import HTTPTypes
package import Hummingbird
import NIOCore

/// The iCalendar files of meetings, and users' feeds.
struct CalendarRoutes: SimpleRouteGroup {
    static let title = "Calendars"
    static let about = """
        Meetings as iCalendar files (RFC 5545). Each file holds whole meetings, with their cancelled and changed \
        occurrences. A feed is a secret URL to which a calendar program subscribes.
        """
    static let problems: [ProblemKind] = []

    private static let token: [String: Schema] = ["token": .string(length: 1...100)]

    let platform: Platform
    private var calendars: MeetingCalendars { platform.meetingCalendars }

    var routes: [Route] { files + feeds }

    private var files: [Route] {
        [
            Route(
                .get("/v1/meetings/{meeting}/calendar.ics"),
                "Returns a meeting as an iCalendar file.",
                details: """
                    An attendee gets their invitation (`REQUEST` or `CANCEL`), and other readers `PUBLISH`.

                    Each part of a split series is an event of its own in a calendar. Ending a series early leaves its \
                    earlier dates there, but cancelling it removes the past dates of the current part too. After an \
                    edit of a series, the file keeps the earlier location and agenda of the last 20 past dates. It \
                    never has minutes or files.
                    """,
                for: .users(foreign: 404),
                reply: .calendar
            ) { call in
                try await calendars.file(for: .user(call.user(), of: call.id("meeting")))
            },
            Route(
                .get("/v1/rsvps/{token}/calendar.ics"),
                "Returns the invitation of a link as an iCalendar file.",
                for: .nobody,
                texts: Self.token,
                reply: .calendar
            ) { call in
                try await calendars.file(for: .token(call.context.parameters.get("token") ?? ""))
            },
        ]
    }

    private var feeds: [Route] {
        let path = Endpoint.renewCalendarFeed.path
        return [
            Route(
                .renewCalendarFeed,
                "Creates a secret URL for the feed of the caller's meetings.",
                details: "The previous URL stops working.",
                for: .users,
                key: .optional,
                reply: .recorded(CalendarSchemas.feed, statuses: [200])
            ) { call in
                try await calendars.renewFeed(of: call.user(), once: call.key, answer: CalendarSchemas.answer)
            },
            Route(
                .get(path),
                "Returns the URL of the caller's feed, or 404 if they have none.",
                details: "A recovery of the account, such as a password reset, ends the feed.",
                for: .users,
                reply: .value(CalendarSchemas.feed),
                problems: [.notFound]
            ) { call in
                guard case .on(let url) = try await calendars.feedState(of: call.user()) else {
                    throw Problem.notFound()
                }
                return url
            },
            Route(.delete(path), "Turns the caller's feed off. Idempotent.", for: .users, reply: .nothing) { call in
                try await calendars.removeFeed(of: call.user())
            },
            Route(
                .get(MeetingCalendars.feedPath + "{token}"),
                "Returns a feed.",
                details: """
                    It has the meetings that its owner hosts, or is invited to and has not rejected: up to 500 of the \
                    newest that ended no more than a year ago.
                    """,
                for: .nobody,
                texts: Self.token,
                reply: .calendar
            ) { call in
                try await calendars.feed(call.context.parameters.get("token") ?? "")
            },
        ]
    }
}

package enum CalendarSchemas {
    static let feed = ResponseSchema<String>(
        "CalendarFeed",
        [.text("url", "Whoever has this URL can read the feed, without signing in.") { $0 }]
    )

    package static func answer(_ url: String) -> RecordedResponse { feed.recorded(url, status: 200) }
}

extension Endpoint {
    package static let renewCalendarFeed = Endpoint.post("/v1/users/me/calendar")
}

extension Platform {
    package var meetingCalendars: MeetingCalendars { registry[MeetingCalendars.self] }
}

extension CalendarFile {
    /// - Throws: 503 if the file is large and the budget is exhausted.
    package func response(in budget: MemoryBudget) throws(Problem) -> Response {
        var headers = Caching.never.headers
        headers[.contentType] = mediaType
        headers[.contentDisposition] = #"attachment; filename="calendar.ics""#
        return Response(status: .ok, headers: headers, body: try .counted(ByteBuffer(string: text), against: budget))
    }
}

extension Reply where Result == CalendarFile {
    fileprivate static var calendar: Reply {
        let success = ResponseDescription(
            status: 200,
            about: "An iCalendar file.",
            schema: .string(),
            mediaType: "text/calendar"
        )
        return Reply([success]) { file, context in try file.response(in: context.budget) }
    }
}
