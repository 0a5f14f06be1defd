package import DomainCore
import NIOConcurrencyHelpers

/// Remembers the last host that sent a forwarding header without being in `http.trustedProxies`.
///
/// If that host is the site's proxy, all clients have its address, and share the limits on logins, declined cards and
/// held places. It may also be a client that forges the header, and only the operator can tell which.
package final class UnlistedProxies: Sendable {
    /// How long a host is remembered after its last such request.
    static let memory = Duration.hours(1)

    private let now: @Sendable () -> Instant
    private let last = NIOLockedValueBox<(host: String, time: Instant)?>(nil)

    package init(now: @escaping @Sendable () -> Instant) { self.now = now }

    /// The host's IP address, or nil if no such request has come within ``memory``.
    package var recent: String? {
        guard let seen = last.withLockedValue({ $0 }), now() < seen.time.advanced(by: Self.memory) else { return nil }
        return seen.host
    }

    func note(_ host: String) {
        let time = now()
        last.withLockedValue { $0 = (host, time) }
    }
}
