import Domain
import HTTPTypes

@testable import APIRequestHandling

extension TestServer {
    static let socialKey = Array("the key of the social gateway".utf8)

    /// Returns the Standard Webhooks headers for a post.
    static func socialSignature(of body: String, key: [UInt8] = socialKey) -> HTTPFields {
        let time = String(WallClock.now() / 1_000)
        let digest = Base64.encodePadded(SystemSecrets().digest(Array("msg_1.\(time).\(body)".utf8), key: key))
        let values = ["id": "msg_1", "timestamp": time, "signature": "v1," + digest]
        var headers: HTTPFields = [.contentType: "application/json"]
        for (name, value) in values { headers[HTTPField.Name("webhook-\(name)") ?? .server] = value }
        return headers
    }
}

extension DispatchScene {
    func socialPost(
        _ id: String,
        _ text: String,
        _ members: String = "",
        key: [UInt8] = TestServer.socialKey
    )
        async throws -> APIResponse
    {
        let body = #"{"network": "mastodon", "postId": "\#(id)", "text": "\#(text)"\#(members)}"#
        var headers = TestServer.socialSignature(of: body, key: key)
        headers[.authorization] = ""
        return try await client.send(.post, "/v1/social/posts", headers, body: body)
    }
}
