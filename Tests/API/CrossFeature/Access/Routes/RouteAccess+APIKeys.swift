import HTTPTypes

@testable import APITestSupport

extension RouteAccess.Part {
    static let apiKeys = Self(
        table: [
            "GET /v1/api-keys": .users(foreign: 403), "POST /v1/api-keys": .users(foreign: 403),
            "GET /v1/api-keys/:id": .users(foreign: 404), "DELETE /v1/api-keys/:id": .users(foreign: 404),
        ]
    ) { user, client, ids in
        let body = #"{"name": "CRM", "organizationId": "\#(ids["organizations"] ?? "")", "scopes": ["gifts:read"]}"#
        ids["api-keys"] = try await client.send(.post, "/v1/api-keys", as: user, body: body).json["id"].string
    }
}
