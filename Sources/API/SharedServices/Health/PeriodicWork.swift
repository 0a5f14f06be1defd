package import DomainCore

/// Work that must succeed regularly. It is judged by its last success, so it does not matter whether it fails, hangs or
/// never starts.
package struct PeriodicWork: Sendable {
    private let check: String
    private let name: String
    private let limit: Duration
    private let remedy: String

    /// - Parameters:
    ///   - check: The name of `doctor`'s check.
    ///   - name: Completes "… has not succeeded since".
    ///   - limit: The longest time without a success. It leaves room for a failed attempt.
    package init(_ check: String, _ name: String, limit: Duration, remedy: String) {
        self.check = check
        self.name = name
        self.limit = limit
        self.remedy = remedy
    }

    /// Returns a warning if the work is overdue, and otherwise nil.
    ///
    /// - Parameter lastSuccess: If there was none, the time since which the work is expected.
    package func warning(lastSuccess: Instant, at now: Instant) -> SetupCheck? {
        guard now.duration(since: lastSuccess) > limit else { return nil }
        return SetupCheck(check, .warning, "\(name) has not succeeded since \(lastSuccess): \(remedy)")
    }
}
