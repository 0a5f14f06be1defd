import HTTPTypes
import TestAssertions
import Testing

@testable import APITestSupport

extension RouteAccess.Part {
    static let support = Self(
        table: [
            "GET /v1/support/cases": .ownData, "POST /v1/support/cases": .ownData,
            "GET /v1/support/cases/:case": .users(foreign: 404), "PATCH /v1/support/cases/:case": .users(foreign: 404),
            "GET /v1/support/cases/:case/messages": .users(foreign: 404),
            "POST /v1/support/cases/:case/messages": .users(foreign: 404),
            "GET /v1/support/cases/:case/feed": .users(foreign: 404),
            "GET /v1/support/cases/:case/history": .users(foreign: 404),
            "POST /v1/support/cases/:case/claim": .users(foreign: 404),
            "POST /v1/support/cases/:case/wait": .users(foreign: 404),
            "POST /v1/support/cases/:case/close": .users(foreign: 404),
            "POST /v1/support/cases/:case/reopen": .users(foreign: 404),
            "POST /v1/support/cases/:case/merge": .users(foreign: 404),
            "POST /v1/support/cases/:case/rating": .users(foreign: 404),
            "PUT /v1/support/cases/:case/requester": .users(foreign: 404),
            "DELETE /v1/support/cases/:case": .users(foreign: 404),
            "POST /v1/support/questions": .everybody,
            // Agents may use these too.
            "POST /v1/support/calls": .admins,
            "GET /v1/support/held": .admins, "POST /v1/support/held/:mail/release": .admins,
            "DELETE /v1/support/held/:mail": .admins,
            "GET /v1/support/teams": .admins,
            "PUT /v1/support/teams/:name": .admins, "DELETE /v1/support/teams/:name": .admins,
        ],
        bodies: [
            "PUT /v1/support/cases/:case/requester": #"{"requester": "eve@example.org"}"#,
            "POST /v1/support/calls": #"{"requester": "eve@example.org", "subject": "Help", "text": "Hello"}"#,
            "POST /v1/support/cases/:case/messages": #"{"text": "Hello"}"#,
            "POST /v1/support/cases/:case/merge": #"{"into": "5"}"#,
            "POST /v1/support/cases/:case/rating": #"{"score": 5}"#,
        ],
        hiddenFromOwners: ["GET /v1/support/cases/:case/history"]
    ) { user, client, ids in
        let body = #"{"subject": "Help", "text": "Hello"}"#
        let id = try require(try await client.send(.post, "/v1/support/cases", as: user, body: body).json["id"].string)
        ids["cases"] = id
    }
}
