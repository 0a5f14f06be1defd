import HTTPTypes
import HummingbirdTesting
import TestAssertions
import Testing

/// A server with the namespaces `shop` and `other`.
struct NamespaceScene: Sendable {
    let server: TestServer
    let client: TestServer.Client

    static func run(
        _ setup: TestingSetup = .router,
        _ script: @Sendable (NamespaceScene) async throws -> Void
    ) async throws {
        let server = try await TestServer()
        try await server.test(setup) { client in
            for name in ["shop", "other"] { try await client.createNamespace(name) }
            try await script(NamespaceScene(server: server, client: client))
        }
    }

    /// - Parameter more: Further members, each after a comma.
    func key(
        _ scopes: String...,
        prefix: String = "",
        of name: String = "shop",
        more: String = ""
    ) async throws -> TestAPIKey {
        let body = #"{"name": "A", "namespace": "\#(name)", "prefix": "\#(prefix)", "scopes": \#(scopes)\#(more)}"#
        return try Self.key(await client.send(.post, "/v1/api-keys", body: body))
    }

    static func key(_ created: APIResponse) throws -> TestAPIKey {
        let secret = try require(created.json["secret"].string, "\(created.text)")
        return TestAPIKey(id: created.json["id"].string ?? "", secret: secret)
    }

    func revoke(_ key: TestAPIKey) async throws {
        try await expectEqual(client.send(.delete, "/v1/api-keys/\(key.id)").status, 204)
        try await server.readRevocations()
    }

    /// Sends `METHOD /path body` to `shop`, by default as the admin.
    @discardableResult
    func send(_ line: String, as key: TestAPIKey? = nil, _ headers: HTTPFields = [:]) async throws -> APIResponse {
        let parts = line.split(separator: " ", maxSplits: 2, omittingEmptySubsequences: false).map(String.init)
        var headers = headers
        headers[.authorization] = key.map { "Bearer \($0.secret)" }
        let method = try require(HTTPRequest.Method(parts[0]))
        let body = parts.dropFirst(2).first
        return try await client.send(
            method,
            "/v1/namespaces/shop" + parts[1],
            headers,
            body: body.map { Array($0.utf8) }
        )
    }

    /// Returns a text member of the response.
    func text(_ member: String, _ line: String, as key: TestAPIKey? = nil) async throws -> String {
        let response = try await send(line, as: key)
        return try require(response.json[member].string, "\(line): \(response.text)")
    }

    func lease(as key: TestAPIKey? = nil) async throws -> String {
        try await text("id", #"POST /leases {"ttlSeconds": 60}"#, as: key)
    }
}
