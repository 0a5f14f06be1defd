public import Raft

/// A transaction step, stored as one entry of a partition's log. Its outcome is determined at apply time from the
/// applied state, so all replicas agree on it.
///
/// A step may be logged more than once but takes effect once. `commitOnce` is deduplicated by command id; the others
/// are idempotent through the records they leave.
public enum TransactionCommand: Hashable, Sendable {
    /// Commits a single-partition transaction in one round. The transaction's id is the command's.
    case commitOnce(OneRoundCommit)
    /// Validates one partition's part of a transaction and writes intents that last until the outcome is known.
    indirect case prepare(TransactionPrepare)
    /// The commit point. Applied on the primary's partition, it commits the pending record written by `prepare` and
    /// resolves that partition's intents.
    case commit(TransactionCommit)
    /// Resolves a partition's intents: they become versions or are removed. A rollback that finds none leaves a
    /// tombstone under `anchor`, so that a late `prepare` is refused.
    case resolve(TransactionID, anchor: [UInt8], TransactionFate)
    /// Queries the primary's partition for a transaction's outcome, and rolls it back if it has expired at `now` or is
    /// unknown. `mustEnd` rolls back a pending transaction regardless of its expiry.
    case decide(TransactionID, primary: [UInt8], now: Timestamp, mustEnd: Bool)
    /// Records that all participants have resolved a committed transaction, so that its record can eventually be
    /// removed.
    case settle(TransactionID, primary: [UInt8])
    /// Raises the safe point and runs one garbage-collection batch, which removes superseded versions below the safe
    /// point, and records and tombstones older than `records`.
    case collect(safePoint: Timestamp, records: Timestamp, from: [UInt8], limit: Int)
    /// Allows the leader to issue timestamps below this limit. Used only in the meta partition.
    case reserveTimestamps(below: Timestamp)
    /// Sets the partition's descriptor.
    case describe(PartitionDescriptor)
}

/// A partition's key range at one epoch.
public struct PartitionDescriptor: Hashable, Sendable {
    public let id: PartitionID
    public let range: KeyRange
    /// Incremented on every change. Requests carry the epoch that they were routed with.
    public let epoch: UInt64

    public init(id: PartitionID, range: KeyRange, epoch: UInt64) {
        self.id = id
        self.range = range
        self.epoch = epoch
    }
}

/// A whole transaction in one entry, or the primary's part of one whose other parts are prepared.
public struct OneRoundCommit: Hashable, Sendable {
    /// The epoch that the request was routed with.
    public var epoch: UInt64
    /// The term of the leader that fetched the timestamp. In any other term, a read may already have been served above
    /// the timestamp.
    public var term: Term
    /// The commit timestamp; for a shared draft, that of its first put.
    public var timestamp: Timestamp
    /// The latest allowed commit timestamp.
    public var deadline: Timestamp
    let draft: OneRoundDraft
    /// The leader's applied index when it found the inserted keys vacant, without even a tombstone. Replicas look up
    /// only the keys written since then. Nil if the leader did not check or found a version.
    var vacantAt: LogIndex?
    /// One key from each prepared partition. If there are any, this is a *primary commit*, which decides for them too.
    var participants: [[UInt8]] = []
    /// Earlier transactions that a primary commit settles, whatever its own outcome.
    var settlements: [CleanupBatch.Settlement] = []

    public init(epoch: UInt64, term: Term, timestamp: Timestamp, deadline: Timestamp, draft: TransactionDraft) {
        self.init(epoch: epoch, term: term, timestamp: timestamp, deadline: deadline, OneRoundDraft(draft))
    }

    init(epoch: UInt64, term: Term, timestamp: Timestamp, deadline: Timestamp, _ draft: OneRoundDraft) {
        self.epoch = epoch
        self.term = term
        self.timestamp = timestamp
        self.deadline = deadline
        self.draft = draft
    }
}

/// One partition's part of a transaction.
public struct TransactionPrepare: Hashable, Sendable {
    /// The epoch that the request was routed with.
    public var epoch: UInt64
    /// The attempt's id.
    public var id: TransactionID
    public var age: TransactionAge
    /// Distinguishes the steps of one attempt in one partition. Repeating a step has no effect.
    public var step: UInt32
    /// The key of the transaction's record. If this partition owns it, the step creates the record.
    public var primary: [UInt8]
    /// The highest timestamp that the leader had seen. The commit timestamp must be above it.
    public var floor: Timestamp
    /// The time after which other transactions may abort this one through its primary.
    public var expires: Timestamp
    /// The latest allowed commit timestamp.
    public var deadline: Timestamp
    /// This partition's part.
    public var draft: TransactionDraft
    /// Whether the intents may share one row. The leader sets this and `vacantAt`; requests carry neither.
    var isPacked = false
    /// See ``OneRoundCommit/vacantAt``.
    var vacantAt: LogIndex?

    public init(
        epoch: UInt64,
        id: TransactionID,
        age: TransactionAge,
        step: UInt32,
        primary: [UInt8],
        floor: Timestamp,
        expires: Timestamp,
        deadline: Timestamp,
        draft: TransactionDraft
    ) {
        self.epoch = epoch
        self.id = id
        self.age = age
        self.step = step
        self.primary = primary
        self.floor = floor
        self.expires = expires
        self.deadline = deadline
        self.draft = draft
    }
}

/// The commit point of a multi-partition transaction.
public struct TransactionCommit: Hashable, Sendable {
    /// The epoch that the request was routed with.
    public var epoch: UInt64
    /// The attempt's id.
    public var id: TransactionID
    /// The key of the transaction's record.
    public var primary: [UInt8]
    /// The commit timestamp, fetched after every participant was prepared.
    public var timestamp: Timestamp
    /// One key from each of the other participating partitions.
    public var participants: [[UInt8]]

    public init(
        epoch: UInt64,
        id: TransactionID,
        primary: [UInt8],
        timestamp: Timestamp,
        participants: [[UInt8]]
    ) {
        self.epoch = epoch
        self.id = id
        self.primary = primary
        self.timestamp = timestamp
        self.participants = participants
    }
}

/// The final outcome of a transaction.
public enum TransactionFate: Hashable, Sendable {
    case committed(Timestamp)
    case rolledBack
}

/// The outcome of a transaction step.
public enum TransactionOutcome: Hashable, Sendable {
    /// The transaction is committed, by this step or an earlier one.
    case committed(Timestamp)
    /// The part is validated, and its intents are held until the outcome is known.
    case prepared
    /// The transaction is rolled back, by this step or an earlier one, or has no record. It will never commit.
    case rolledBack
    /// The transaction is undecided and has not expired.
    case pending(expires: Timestamp)
    /// A condition failed. This is final.
    case refused(TransactionError.Refusal, key: [UInt8])
    /// A key has changed since it was read. Another attempt may succeed.
    case outdated(key: [UInt8])
    /// An undecided transaction holds a conflicting intent.
    case blocked(key: [UInt8], by: IntentHolder)
    /// The timestamp is too low for an existing version, or would push later versions of a counter out of bounds. A
    /// newer timestamp may succeed.
    case needsNewerTimestamp(key: [UInt8])
    /// The timestamp was fetched in another term.
    case wrongTerm
    /// The deadline has passed.
    case tooLate
    /// The start timestamp is below the safe point.
    case tooOld
    /// The partition does not own a key or is at a different epoch. Carries its current epoch.
    case wrongPartition(epoch: UInt64)
    /// A settle, collect, reserve, describe or resolve step succeeded.
    case done
}

/// The transaction that holds an intent, and where to query its outcome.
public struct IntentHolder: Hashable, Sendable {
    /// The attempt's id.
    public let id: TransactionID
    public let age: TransactionAge
    /// The key of the transaction's record.
    public let primary: [UInt8]
    /// The time after which other transactions may abort this one through its primary.
    public let expires: Timestamp

    public init(id: TransactionID, age: TransactionAge, primary: [UInt8], expires: Timestamp) {
        self.id = id
        self.age = age
        self.primary = primary
        self.expires = expires
    }
}
