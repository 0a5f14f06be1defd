/// Decides up to which time transaction records may be collected.
///
/// A coordinator that lost a response takes a missing record for a rollback. It gives up long before the retention
/// ends, but it counts real time, whereas records expire in cluster time. After cluster time has stepped forward, they
/// are therefore kept for another retention.
///
/// The retention of records is 24 hours, and the rule applies after a step of over 12 hours. For a similar reason, a
/// leader that does not know cluster time yet aborts no transaction that it has no record of: the abort record could be
/// collected before the last copy of the transaction arrives.
struct RecordHorizon {
    private var seen = Timestamp.zero
    private var heldUntil = MonotonicTime.zero

    /// How long a node that has just started waits, because it may have missed a step.
    private static let startDelay = TransactionLimits.longestPatience * 2

    /// Takes the highest timestamp that the node has received.
    mutating func observe(_ timestamp: Timestamp, at now: MonotonicTime, retention: Duration) {
        defer { seen = timestamp }
        if seen == .zero {
            heldUntil = now + min(retention, Self.startDelay)
        } else if timestamp > seen, timestamp > seen.advanced(by: max(retention / 2, TransactionLimits.longestPatience))
        {
            heldUntil = now + retention
        }
    }

    /// Returns the time before which records are no longer needed; zero while all are.
    func limit(at now: MonotonicTime, retention: Duration) -> Timestamp {
        now < heldUntil ? .zero : seen.retreated(by: retention)
    }
}
