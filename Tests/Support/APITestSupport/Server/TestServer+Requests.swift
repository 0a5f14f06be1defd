import HTTPTypes
import NIOConcurrencyHelpers
import TestAssertions
import Testing

@testable import APIRequestHandling

extension TestServer.Client {
    func newIdempotencyKey() -> String {
        keyCount.withLockedValue { count in
            count += 1
            return "key-\(count)"
        }
    }

    /// Posts with an idempotency key, by default a new one.
    ///
    /// - Parameter user: Nil for the administrator.
    func postOnce(_ uri: String, _ body: String?, as user: TestUser?, key: String? = nil) async throws -> APIResponse {
        var headers: HTTPFields = [.idempotencyKey: key ?? newIdempotencyKey()]
        headers[.authorization] = user?.authorization
        return try await send(.post, uri, headers, body: body.map { Array($0.utf8) })
    }

    /// Replaces a user's platform roles, as the administrator.
    func setRoles(_ roles: String..., of id: String) async throws {
        let path = "/v1/users/\(id)"
        let tag = try require(try await send(.get, path).headers[.eTag])
        let answer = try await send(.put, path + "/roles", [.ifMatch: tag], body: #"{"roles": \#(roles)}"#)
        try requireComparison(answer.status, ==, 200, "\(answer.text)")
    }

    /// Changes a setting to a JSON value.
    @discardableResult
    func configure(_ name: String, _ value: String, expecting status: Int = 200) async throws -> APIResponse {
        let path = "/v1/config/\(name)"
        let tag = try require(try await send(.get, path).headers[.eTag])
        let answer = try await send(.put, path, [.ifMatch: tag], body: #"{"value": \#(value)}"#)
        expectEqual(answer.status, status, "\(name): \(answer.text)")
        return answer
    }

    /// Creates an event and returns its id.
    func event(as user: TestUser) async throws -> String {
        let answer = try await send(.post, "/v1/events", as: user, body: #"{"name": "A well", "currency": "USD"}"#)
        return try require(answer.json["id"].string)
    }
}
