import Synchronization  // impure: a metric, on which no decision depends

/// Counts how often this process has checked a transaction's draft against the limits, on any thread.
package enum DraftChecks {
    private static let counter = Atomic(0)

    /// The checks so far.
    package static var count: Int { counter.load(ordering: .relaxed) }

    static func note() { counter.add(1, ordering: .relaxed) }
}
