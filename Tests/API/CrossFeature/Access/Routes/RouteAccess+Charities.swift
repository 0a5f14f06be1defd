import HTTPTypes

@testable import APITestSupport

extension RouteAccess.Part {
    static let charities = Self(
        table: [
            "GET /v1/site": .everybody, "POST /v1/site/setup-link": .admins,
            "PUT /v1/events/:event/organization": .users(foreign: 403),
            "GET /v1/organizations/:id/profile": .everybody,
            "PUT /v1/organizations/:id/profile": .users(foreign: 403),
            "GET /v1/organizations/:id/logo": .everybody,
            "PUT /v1/organizations/:id/logo": .users(foreign: 403),
            "DELETE /v1/organizations/:id/logo": .users(foreign: 403),
            "GET /v1/organizations/:id/bank-account": .users(foreign: 403),
            "PUT /v1/organizations/:id/bank-account": .users(foreign: 403),
            "POST /v1/organizations/:id/invitations": .users(foreign: 403),
            "GET /v1/organizations/:id/invitations": .users(foreign: 403),
            "DELETE /v1/organizations/:id/invitations/:invitation": .users(foreign: 403),
            "POST /v1/users/me/memberships": .ownData,
            "GET /v1/organizations/:id/second-factor": .users(foreign: 403),
            "PUT /v1/organizations/:id/second-factor": .users(foreign: 403),
            "GET /v1/organizations/:id/activity": .users(foreign: 403),
            "GET /v1/organizations/:id/notification-settings": .users(foreign: 403),
            "PUT /v1/organizations/:id/notification-settings": .users(foreign: 403),
            "GET /v1/users/me/statements": .ownData,
            "GET /v1/users/me/statements/:organization": .ownData,
            "GET /v1/organizations/:id/contacts/:contact/statement": .users(foreign: 403),
            "POST /v1/organizations/:id/statement-mailings": .users(foreign: 403),
            "GET /v1/organizations/:id/statement-mailings": .users(foreign: 403),
            "GET /v1/organizations/:id/year-end": .users(foreign: 403),
            "POST /v1/organizations/:id/year-end": .users(foreign: 403),
            "GET /v1/organizations/:id/year-end/donors": .users(foreign: 403),
            "GET /v1/organizations/:id/year-end/letters": .users(foreign: 403),
        ],
        bodies: [
            "PUT /v1/organizations/:id/second-factor": #"{"required": true}"#,
            "PUT /v1/events/:event/organization": #"{"organizationId": "5"}"#,
            "POST /v1/organizations/:id/invitations": #"{"email": "ada@example.org", "role": "owner"}"#,
            "PUT /v1/organizations/:id/notification-settings": #"{"frequency": "daily"}"#,
            "POST /v1/organizations/:id/statement-mailings": #"{"year": 2020}"#,
            "POST /v1/organizations/:id/year-end": #"{"year": 2020, "task": "check"}"#,
        ],
        loggedReads: ["GET /v1/organizations/:id/year-end/letters"],
        create: { user, client, ids in
            let uri = "/v1/organizations/\(ids["organizations"] ?? "")/invitations"
            let body = #"{"email": "ada@example.org", "role": "member"}"#
            ids["invitations"] = try await client.send(.post, uri, as: user, body: body).json["id"].string
        }
    )
}
