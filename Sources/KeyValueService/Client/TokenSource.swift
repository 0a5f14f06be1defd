/// Provides the bearer token.
package protocol TokenSource: Sendable {
    func current() async -> String?

    /// Called after a node has refused the token. Returns whether there is a new one.
    func renew(at endpoint: String) async throws(RenewalUnavailable) -> Bool
}

/// A node neither accepted nor refused the login that renews a token. The request that needed the token had no effect.
package struct RenewalUnavailable: Error, CustomStringConvertible {
    private let reason: String

    package init(_ reason: String) { self.reason = reason }

    package var description: String { "\(reason) (during the login that renews the token)" }
}
