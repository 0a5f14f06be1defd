import APIRequestHandling
package import APISharedServices
import NIOConcurrencyHelpers

/// The result of this node's latest verification, for `/metrics`. It is kept only in memory.
package final class VerificationResult: Sendable {
    private let last = NIOLockedValueBox<VerificationReport?>(nil)

    package init() {}

    /// Records a report unless one for a later timestamp is already recorded.
    package func note(_ report: VerificationReport) {
        last.withLockedValue { last in
            if last.map({ $0.at <= report.at }) ?? true { last = report }
        }
    }

    var families: [MetricFamily] {
        let last = last.withLockedValue { $0 }
        return [
            MetricFamily(
                "gala_verification_breaches",
                .gauge,
                help: "Invariant violations found by this node's latest verification. See galactl verify.",
                value: Double(last?.breachCount ?? 0)
            ),
            MetricFamily(
                "gala_verification_timestamp_seconds",
                .gauge,
                help: "Snapshot time of this node's latest verification, or 0 if none has run since startup.",
                value: last.map { Double($0.at.instant.milliseconds) / 1_000 } ?? 0
            ),
        ]
    }
}
