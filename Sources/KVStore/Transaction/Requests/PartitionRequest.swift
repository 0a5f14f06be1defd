import Raft

/// A request from a coordinating node to a partition's leader. Requests may be lost, duplicated, delayed or sent to a
/// former leader; retries are safe.
enum PartitionRequest: Hashable, Sendable {
    /// Requests `count` timestamps from the meta partition's leader. Carries the sender's wall clock in milliseconds
    /// since 1970, whether its incarnation has received a timestamp, and the term of its meta replica; see
    /// ``RaftCore/isConfirmed(by:in:)``.
    case timestamps(count: Int, clock: UInt64, hasTime: Bool, term: Term)
    /// Reads keys at a timestamp, or their latest versions. The intents of `attempt` do not block the read.
    /// For `valueBytes`, see ``ScanLimit/valueBytes``.
    case read(keys: [[UInt8]], at: Timestamp?, attempt: TransactionID?, valueBytes: Int? = nil)
    /// Reads keys of one namespace, and its revision, without a timestamp.
    case revisionRead(RevisionRead)
    /// Scans a range at a timestamp.
    case scan(KeyRange, at: Timestamp, limit: ScanLimit)
    /// A whole transaction or a primary commit; see ``OneRoundCommit``. The leader fetches its timestamp.
    case commitOnce(OneRoundRequest)
    /// One partition's part of a transaction. The leader sets its floor.
    indirect case prepare(TransactionPrepare)
    /// The commit point.
    case commit(TransactionCommit)
    /// Delivers a transaction's outcome to a participant.
    case resolve(TransactionID, anchor: [UInt8], TransactionFate)
    /// Queries a transaction's outcome, and may roll it back.
    case decide(TransactionID, primary: [UInt8], mustEnd: Bool)
    /// Reports that every participant has resolved a transaction.
    case settle(TransactionID, primary: [UInt8])
    /// Reads the writes to a range.
    case changes(ChangesRequest)
    /// Responds when a range is written after a timestamp.
    case watch(KeyRange, after: Timestamp)
}

/// A transaction whose keys are all in one partition, or the primary's part of one whose other parts are prepared.
struct OneRoundRequest: Hashable, Sendable {
    /// The id of both the transaction and its command.
    var id: TransactionID
    var age: TransactionAge
    /// See ``Command/mintedAt``.
    var mintedAt: LogIndex
    /// The epoch that the request was routed with.
    var epoch: UInt64
    /// The latest allowed commit timestamp.
    var deadline: Timestamp
    let draft: OneRoundDraft
    /// See ``OneRoundCommit/participants``.
    var participants: [[UInt8]] = []
}

extension OneRoundRequest {
    init(
        id: TransactionID,
        age: TransactionAge,
        mintedAt: LogIndex,
        epoch: UInt64,
        deadline: Timestamp,
        draft: TransactionDraft
    ) {
        self.init(
            id: id,
            age: age,
            mintedAt: mintedAt,
            epoch: epoch,
            deadline: deadline,
            draft: OneRoundDraft(draft)
        )
    }
}

/// A partition leader's response.
enum PartitionResponse: Hashable, Sendable {
    /// The requested number of consecutive timestamps, starting at `first`.
    case timestamps(first: Timestamp)
    /// The entries in the order of the requested keys; at least one. If not all fit, the caller requests the rest.
    case entries([StoredEntry?])
    /// The result of a ``RevisionRead``.
    case revised(RevisedEntries)
    /// The leader cannot serve a ``RevisionRead`` now, so the caller must read at a timestamp.
    case needsTimestamp
    /// A page of the range.
    case page(EntryPage)
    /// The writes to a range.
    case changes(ChangesPage)
    /// See ``ChangesRequest/findsBounds``.
    case bounds(CommitBounds)
    /// See ``ChangesRequest/sizeBoundaries``.
    case sizes(SizeChangePage)
    /// The outcome of a step.
    case outcome(TransactionOutcome)
    /// The command is too old to be deduplicated, so it is unknown whether an earlier copy was applied.
    case expired
    /// Retry, at the given leader if one is known. `mayHappen` is true if a copy may be in the log.
    case moved(to: NodeID?, mayHappen: Bool)
    /// The transaction was aborted by the wait-die rule and must restart.
    case died(key: [UInt8])
    /// The request timed out while waiting and had no effect.
    case timedOut(key: [UInt8])
    /// Too many requests are pending; the request had no effect.
    case overloaded
    /// The disk is full; the request had no effect.
    case diskFull
    /// The values that the step replaces do not fit on the disks, whichever node leads. It had no effect.
    case copiesTooMuch
    /// The request is invalid and had no effect.
    case invalid(FieldError)
    /// The timestamp is below the safe point.
    case tooOld
    /// The stored data cannot be read on this node.
    case unreadable(String)
}
