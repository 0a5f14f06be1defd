import Raft

/// The view of a partition's applied state that its leader needs.
protocol PartitionContents {
    var epoch: UInt64 { get }

    /// The term of the last applied entry.
    var appliedTerm: Term { get }

    /// Whether the partition owns all keys in the range.
    func owns(_ range: KeyRange) -> Bool

    /// Returns the bounds after all applied commits to the keys and locks of a namespace. Returns nil if the
    /// ``Timeline`` is incomplete, or if its row is not cached.
    func lastCommits(in range: KeyRange) -> CommitBounds?

    /// Returns the first transaction other than `attempt` whose intents conflict with the claims, and the conflicting
    /// key.
    func holder(against claims: Claims, except attempt: TransactionID?) -> (holder: IntentHolder, key: [UInt8])?

    /// Returns the transactions that may still write any of the keys at or below `timestamp`, or at any time if it is
    /// nil, without duplicates.
    func holders(changing keys: [[UInt8]], upTo timestamp: Timestamp?, except attempt: TransactionID?) -> [IntentHolder]

    /// Returns the transactions that may still write in the range at or below `timestamp`, without duplicates.
    func holders(changing range: KeyRange, upTo timestamp: Timestamp) -> [IntentHolder]

    /// Returns the expired transactions.
    func holders(expiredAt now: Timestamp) -> [IntentHolder]

    /// Returns any key on which a transaction holds an intent here, or nil if there is none.
    func anchor(of attempt: TransactionID) -> [UInt8]?

    /// Reads keys at a timestamp, or their latest versions if it is nil. Returns as many as fit in one response, up to
    /// the first that is not cached.
    func read(_ keys: [[UInt8]], at timestamp: Timestamp?, valueBytes: Int?) -> PartitionResponse

    /// Scans a range at a timestamp, up to the limit and the size of one response.
    func scan(_ range: KeyRange, at timestamp: Timestamp, limit: ScanLimit) -> PartitionResponse

    /// Returns the outcome in a transaction's record, or nil if there is no record.
    func record(of attempt: TransactionID, primary: [UInt8]) -> TransactionOutcome?
}
