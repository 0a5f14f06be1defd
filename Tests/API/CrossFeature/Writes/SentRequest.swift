import Domain
import HTTPTypes

@testable import APIRequestHandling
@testable import APITestSupport

/// A request and its response, for repeating it.
struct SentRequest: Sendable {
    let method: HTTPRequest.Method
    let uri: String
    var headers: HTTPFields
    let body: [UInt8]
    let response: APIResponse

    /// Returns the request's idempotency key, without a fingerprint.
    func key(of caller: UserID) -> RequestKey {
        let scope = "\(method.rawValue) \(uri.prefix { $0 != "?" })"
        return RequestKey(caller: caller, route: scope, key: headers[.idempotencyKey] ?? "", fingerprint: [])
    }

    func repeated(by client: TestServer.Client) async throws -> APIResponse {
        try await client.send(method, uri, headers, body: body)
    }
}
