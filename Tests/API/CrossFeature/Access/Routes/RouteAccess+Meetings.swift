import HTTPTypes
import TestAssertions
import Testing

@testable import APITestSupport

extension RouteAccess.Part {
    static let meetings = Self(
        table: [
            "GET /v1/meetings": .ownData, "POST /v1/meetings": .ownData,
            "GET /v1/meetings/:meeting": .users(foreign: 404), "PATCH /v1/meetings/:meeting": .users(foreign: 404),
            "POST /v1/meetings/:meeting/cancel": .users(foreign: 404),
            "POST /v1/meetings/:meeting/archive": .users(foreign: 404),
            "GET /v1/meetings/:meeting/occurrences": .users(foreign: 404),
            "GET /v1/meetings/:meeting/occurrences/:occurrence": .users(foreign: 404),
            "PATCH /v1/meetings/:meeting/occurrences/:occurrence": .users(foreign: 404),
            "GET /v1/meetings/:meeting/attendees": .users(foreign: 404),
            "POST /v1/meetings/:meeting/attendees": .users(foreign: 404),
            "DELETE /v1/meetings/:meeting/attendees/:attendee": .users(foreign: 404),
            "GET /v1/meetings/:meeting/rsvp": .users(foreign: 404),
            "PUT /v1/meetings/:meeting/rsvp": .users(foreign: 404),
            "GET /v1/meetings/:meeting/feedback": .users(foreign: 404),
            "PUT /v1/meetings/:meeting/feedback": .users(foreign: 404),
            "PATCH /v1/meetings/:meeting/occurrences/:occurrence/following": .users(foreign: 404),
            "DELETE /v1/meetings/:meeting/occurrences/:occurrence/following": .users(foreign: 404),
            "PUT /v1/meetings/:meeting/attendees/:attendee/rsvp": .users(foreign: 404),
            "GET /v1/meetings/:meeting/messages": .users(foreign: 404),
            "POST /v1/meetings/:meeting/hide": .admins, "POST /v1/meetings/:meeting/show": .admins,
            // The token in the path identifies the caller.
            "GET /v1/rsvps/:token": .everybody, "PUT /v1/rsvps/:token": .everybody,
            "PUT /v1/rsvps/:token/feedback": .everybody,
            "GET /v1/rsvps/:token/calendar.ics": .everybody, "GET /v1/calendars/:token": .everybody,
            "GET /v1/meetings/:meeting/calendar.ics": .users(foreign: 404),
            "POST /v1/users/me/calendar": .ownData, "GET /v1/users/me/calendar": .ownData,
            "DELETE /v1/users/me/calendar": .ownData,
        ],
        bodies: [
            "PUT /v1/meetings/:meeting/attendees/:attendee/rsvp": #"{"answer": "accepted"}"#,
            "POST /v1/meetings/:meeting/attendees": #"{"attendees": [{"username": "berta"}]}"#,
            "PUT /v1/meetings/:meeting/rsvp": #"{"answer": "accepted"}"#,
            "PUT /v1/meetings/:meeting/feedback": #"{"rating": 5}"#,
        ]
    ) { user, client, ids in
        let start = "2090-01-02T10:00"
        let body = #"{"name": "Board", "start": "\#(start)", "timeZone": "UTC", "recurrence": "FREQ=WEEKLY"}"#
        let id = try require(try await client.send(.post, "/v1/meetings", as: user, body: body).json["id"].string)
        let guest = #"{"attendees": [{"email": "gus@example.org", "name": "Gus"}]}"#
        let invited = try await client.send(.post, "/v1/meetings/\(id)/attendees", as: user, body: guest)
        // Only an attendee has an answer.
        let own = #"{"attendees": [{"username": "\#(user.username)"}]}"#
        try await expectEqual(client.send(.post, "/v1/meetings/\(id)/attendees", as: user, body: own).status, 200)
        ids["meetings"] = id
        ids["occurrences"] = start
        ids["attendees"] = try require(invited.json["items"].array?.first?["id"].string)
    }
}
