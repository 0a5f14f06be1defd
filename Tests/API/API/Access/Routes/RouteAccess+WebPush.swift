import Domain
import HTTPTypes

extension RouteAccess.Part {
    static let webPush = Self(
        table: [
            "GET /v1/push-key": .ownData, "GET /v1/users/me/push-subscriptions": .ownData,
            "POST /v1/users/me/push-subscriptions": .ownData,
            "GET /v1/users/me/push-subscriptions/:subscription": .users(foreign: 404),
            "DELETE /v1/users/me/push-subscriptions/:subscription": .users(foreign: 204),
        ],
        create: { user, client, ids in
            let body = WebPushRouteTests.subscription("https://push.example.org/a")
            let answer = try await client.send(.post, WebPushRouteTests.path, as: user, body: body)
            ids["push-subscriptions"] = answer.json["id"].string
        }
    )
}

/// Takes any 65 bytes for a point. `OutboundTests` covers the cryptography.
extension NoTransport: WebPushTransport {
    func publicKey(of privateKey: [UInt8]) -> [UInt8]? { [4] + privateKey + privateKey }
    func isPublicKey(_ bytes: [UInt8]) -> Bool { bytes.count == 65 }
    func push(_ message: WebPushMessage) async -> CallResult { .refusedForNow(reason: "there is nobody outside") }
}
