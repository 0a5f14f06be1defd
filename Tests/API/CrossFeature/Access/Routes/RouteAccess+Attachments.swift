import HTTPTypes

@testable import APITestSupport

extension RouteAccess.Part {
    static let attachments = Self(
        table: ["POST /v1/attachments": .ownData, "GET /v1/attachments/:attachment": .users(foreign: 404)],
        create: { user, client, ids in
            let file = try await client.send(.post, "/v1/attachments?name=a.txt", as: user, body: "a")
            ids["attachments"] = file.json["id"].string
        }
    )
}
