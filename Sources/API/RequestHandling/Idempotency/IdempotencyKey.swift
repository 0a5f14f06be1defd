package import DomainCore
package import HTTPTypes
package import Hummingbird

/// The `Idempotency-Key` of a request.
package enum IdempotencyKey {
    /// The problem for a missing key, as the API's reference lists it.
    package static let missing = Problem.idempotencyKey("")

    /// Returns the key of a request that must have one because it moves money or inventory.
    ///
    /// - Throws: 400 if the key is missing or longer than 255 bytes.
    package static func required(
        _ request: Request,
        _ caller: UserID,
        _ body: JSONInput?
    ) throws(Problem) -> RequestKey {
        guard let key = try optional(request, caller, body) else {
            throw .idempotencyKey("Send an Idempotency-Key header, with a new value for each distinct action.")
        }
        return key
    }

    /// Returns the request's key, or nil if it has none.
    package static func optional(
        _ request: Request,
        _ caller: UserID,
        _ body: JSONInput?
    ) throws(Problem) -> RequestKey? {
        let fields = request.headers[values: .idempotencyKey]
        guard let key = fields.first else { return nil }
        guard fields.count == 1 else { throw .idempotencyKey("Send only one Idempotency-Key header.") }
        guard (1...RequestKey.keyBytesLimit).contains(key.utf8.count) else {
            throw .idempotencyKey("An Idempotency-Key must be 1 to \(RequestKey.keyBytesLimit) bytes.")
        }
        // Paths that differ only in redundant slashes are the same route, so they must share a key scope.
        let path = request.uri.path.split(separator: "/").map { "/" + $0 }.joined()
        let route = Endpoint(method: request.method, path: path).idempotencyScope
        return RequestKey(caller: caller, route: route, key: key, fingerprint: BodyDigest.of(body))
    }
}

extension Problem {
    fileprivate static func idempotencyKey(_ detail: String) -> Problem {
        Problem(
            status: .badRequest,
            code: "idempotency-key-missing",
            title: "The request needs an Idempotency-Key.",
            detail: detail
        )
    }
}

extension HTTPField.Name {
    package static let idempotencyKey = HTTPField.Name("Idempotency-Key") ?? .server
    package static let idempotentReplayed = HTTPField.Name("Idempotent-Replayed") ?? .server
}
