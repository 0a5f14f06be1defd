import HTTPTypes

@testable import APITestSupport

extension RouteAccess.Part {
    static let giving = Self(
        table: [
            "POST /v1/events/:event/pledges": .users(foreign: 403), "GET /v1/events/:event/pledges": .optionalToken,
            "GET /v1/events/:event/pledges/:pledge": .optionalToken,
            "DELETE /v1/events/:event/pledges/:pledge": .users(foreign: 403),
            "PUT /v1/events/:event/pledges/:pledge/marked-paid": .users(foreign: 403),
            "GET /v1/events/:event/supporters": .users(foreign: 200),
            "PUT /v1/reservations/:reservation/gift": .users(foreign: 404),
            "DELETE /v1/reservations/:reservation/gift": .users(foreign: 404),
        ],
        bodies: [
            "PUT /v1/events/:event/pledges/:pledge/marked-paid": #"{"amount": 1}"#,
            "POST /v1/events/:event/pledges": #"{"sponsor": "A", "limit": 1}"#,
            "PUT /v1/reservations/:reservation/gift": #"{"amount": 500}"#,
        ]
    ) { user, client, ids in
        let body = #"{"sponsor": "A", "limit": 1}"#
        let made = try await client.send(.post, "/v1/events/\(ids["events"] ?? "")/pledges", as: user, body: body)
        ids["pledges"] = made.json["id"].string
    }
}
