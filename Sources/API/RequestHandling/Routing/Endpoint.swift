package import DomainCore
package import HTTPTypes

/// The method and path of an API operation.
///
/// A form names the endpoints of the routes whose operations it performs, and inherits their access rules. If the form
/// also derives an idempotency key from an endpoint, declare that endpoint as a static member for both to use.
package struct Endpoint: Hashable, Sendable {
    package let method: HTTPRequest.Method
    /// Parameters are in braces: `/v1/events/{event}`.
    package let path: String

    package static func get(_ path: String) -> Endpoint { Endpoint(method: .get, path: path) }
    package static func post(_ path: String) -> Endpoint { Endpoint(method: .post, path: path) }
    package static func put(_ path: String) -> Endpoint { Endpoint(method: .put, path: path) }
    package static func patch(_ path: String) -> Endpoint { Endpoint(method: .patch, path: path) }
    package static func delete(_ path: String) -> Endpoint { Endpoint(method: .delete, path: path) }

    /// The endpoint with its first parameter replaced by `id`.
    package func with(_ id: some Identifier) -> Endpoint {
        guard let start = path.firstIndex(of: "{"), let end = path.firstIndex(of: "}") else {
            preconditionFailure("\(path) has no parameter")
        }
        return Endpoint(method: method, path: "\(path[..<start])\(id)\(path[path.index(after: end)...])")
    }

    /// The scope of idempotency keys: `POST /v1/events/17/payouts`. It is part of stored keys and must not change.
    package var idempotencyScope: String { "\(method.rawValue) \(path)" }
}
