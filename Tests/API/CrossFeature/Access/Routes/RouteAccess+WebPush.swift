import Domain
import HTTPTypes

@testable import APITestSupport

extension RouteAccess.Part {
    static let webPush = Self(
        table: [
            "GET /v1/push-key": .ownData, "GET /v1/users/me/push-subscriptions": .ownData,
            "POST /v1/users/me/push-subscriptions": .ownData,
            "GET /v1/users/me/push-subscriptions/:subscription": .users(foreign: 404),
            "DELETE /v1/users/me/push-subscriptions/:subscription": .users(foreign: 204),
        ],
        create: { user, client, ids in
            let body = SamplePush.subscription("https://push.example.org/a")
            let answer = try await client.send(.post, SamplePush.path, as: user, body: body)
            ids["push-subscriptions"] = answer.json["id"].string
        }
    )
}
