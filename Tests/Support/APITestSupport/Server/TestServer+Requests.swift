import HTTPTypes
import TestAssertions
import Testing

extension TestServer.Client {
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
