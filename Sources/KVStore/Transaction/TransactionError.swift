/// The reason a transaction did not commit, or that its outcome is unknown.
public enum TransactionError: Error, Hashable, Sendable {
    /// A field is invalid. Nothing changed.
    case invalid(FieldError)
    /// A condition failed. Final: nothing changed and nothing will.
    case refused(Refusal, key: [UInt8])
    /// The transaction conflicted with others until it timed out. Final: nothing changed and nothing will.
    ///
    /// A single attempt reports an empty key if it must restart for another reason, such as a delay or a split.
    case conflict(key: [UInt8])
    /// The snapshot is older than the retention period. Take a newer one.
    case snapshotTooOld
    /// A required partition has no known leader. Nothing changed; retry shortly.
    case noLeader
    /// Too many requests are pending, or the disks are too busy. Nothing changed; retry shortly.
    case overloaded
    /// The cluster is out of disk space. Nothing changed.
    case diskFull
    /// The node is shutting down. Nothing changed; retry on another node.
    case stopping
    /// The writes would carry a wrong date; see ``Database/isTimeLate``. Nothing changed.
    case timeIsLate
    /// The outcome is unknown: the transaction may have committed, or may commit later.
    case unknown
    /// This program cannot read the stored data.
    case unreadable(String)

    /// The kind of condition that failed.
    public enum Refusal: String, Hashable, Sendable, CaseIterable {
        /// A key's existence or version is not as required.
        case checkFailed = "check-failed"
        /// A counter would exceed its bounds or overflow 64 bits.
        case boundReached = "bound-reached"
        /// An addition to a key that holds bytes, or bytes written to or read from a counter.
        case wrongType = "wrong-type"
    }
}

extension TransactionError {
    /// An attempt has had no effect and may be repeated, but is not known to have met another writer.
    static let interrupted = TransactionError.conflict(key: [])
}
