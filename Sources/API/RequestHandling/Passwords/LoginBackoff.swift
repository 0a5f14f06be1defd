/// Exponential backoff for failed logins. After five consecutive failures for a user name from one address, the delay
/// is one second, and it doubles with each failure up to 15 minutes.
///
/// Failures are counted per name *and* address, so that an attacker cannot lock out a user elsewhere. For users at the
/// same address, see ``DeviceTokens``. A separate limit covers an address's failures across all names.
struct LoginBackoff: Sendable {
    /// The key by which failures are counted.
    struct Source: Hashable, Sendable {
        let username: String
        /// The client's network, because one client controls a whole IPv6 /64.
        let address: String

        /// - Parameter scope: Separates the counts of different ways to try a password.
        init(username: String, address: String, scope: String = "") {
            self.username = username
            self.address = scope + ClientNetwork.name(of: address)
        }
    }

    private struct Failures {
        var count = 0
        var blockedUntil: Int64 = 0
        var expiresAt: Int64 = 0
    }

    private static let freeFailures = 5
    private static let maxDelaySeconds: Int64 = 15 * 60
    private static let retentionSeconds: Int64 = 60 * 60
    private static let sourcesLimit = 10_000

    private var failures: [Source: Failures] = [:]

    /// The number of tracked sources.
    var sources: Int { failures.count }

    /// Returns the seconds that the source must still wait, or zero if it may try now.
    func wait(_ source: Source, now: Int64) -> Int64 { max(0, (failures[source]?.blockedUntil ?? 0) - now) }

    /// Records the start of an attempt. It counts as a failure until it succeeds, so that concurrent attempts are all
    /// counted.
    mutating func attemptBegins(_ source: Source, now: Int64) {
        evictIfFull(now: now)
        var entry = failures[source] ?? Failures()
        if entry.expiresAt <= now { entry = Failures() }
        entry.count += 1
        entry.expiresAt = now + Self.retentionSeconds
        if entry.count >= Self.freeFailures {
            entry.blockedUntil = now + min(Self.maxDelaySeconds, 1 << Int64(min(entry.count - Self.freeFailures, 20)))
        }
        failures[source] = entry
    }

    /// Records a successful login.
    mutating func succeeded(_ source: Source) { failures[source] = nil }

    /// Undoes an attempt whose password was not checked.
    mutating func notTried(_ source: Source) {
        guard var entry = failures[source] else { return }
        entry.count -= 1
        entry.blockedUntil = 0
        failures[source] = entry.count > 0 ? entry : nil
    }

    /// At the limit, evicts expired sources and then the older half, because sources are cheap to invent.
    private mutating func evictIfFull(now: Int64) {
        guard failures.count >= Self.sourcesLimit else { return }
        failures = failures.filter { $0.value.expiresAt > now }
        guard failures.count >= Self.sourcesLimit else { return }
        let ages = failures.values.map(\.expiresAt).sorted()
        let middle = ages[ages.count / 2]
        failures = failures.filter { $0.value.expiresAt > middle }
    }
}
