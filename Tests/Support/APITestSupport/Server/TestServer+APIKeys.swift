import Domain
import HTTPTypes
import TestAssertions
import Testing

struct TestAPIKey: Sendable {
    let id: String
    let secret: String

    var headers: HTTPFields { [.authorization: "Bearer \(secret)"] }
}

extension TestServer.Client {
    func createNamespace(_ name: String) async throws {
        let answer = try await send(.post, "/v1/namespaces", body: #"{"name": "\#(name)"}"#)
        try requireComparison(answer.status, ==, 201, "\(answer.text)")
    }

    /// Creates a namespace's key. `more` has further members, each after a comma.
    func apiKey(in namespace: String, _ scopes: [APIKeyScope], _ more: String = "") async throws -> TestAPIKey {
        try await apiKey(#""namespace": "\#(namespace)"\#(more)"#, scopes, [:])
    }

    func apiKey(of organization: String, _ scopes: [APIKeyScope], as user: TestUser) async throws -> TestAPIKey {
        try await apiKey(#""organizationId": "\#(organization)""#, scopes, [.authorization: user.authorization])
    }

    func clusterKey(_ scopes: APIKeyScope...) async throws -> TestAPIKey {
        try await apiKey(#""prefix": """#, scopes, [:])
    }

    private func apiKey(_ owner: String, _ scopes: [APIKeyScope], _ headers: HTTPFields) async throws -> TestAPIKey {
        let body = #"{"name": "Sync", \#(owner), "scopes": \#(scopes.map(\.rawValue))}"#
        let answer = try await send(.post, "/v1/api-keys", headers, body: body)
        try requireComparison(answer.status, ==, 201, "\(answer.text)")
        return try TestAPIKey(id: require(answer.json["id"].string), secret: require(answer.json["secret"].string))
    }
}
