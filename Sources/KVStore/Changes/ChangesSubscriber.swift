import Raft

/// An in-progress call for changes.
final class ChangesSubscriber {
    /// Disjoint.
    let ranges: [KeyRange]
    let limit: Int
    /// When to give up waiting for a change.
    let lastTick: Int
    /// The result so far. It has no entries, because nothing has changed up to its cursor.
    var known: Changes
    /// See ``Database/history(in:after:limit:wait:)``.
    var includesEveryWrite = false
    /// Whether the call is waiting on a watch.
    var isParked = false
    private var reply: ((Result<Changes, TransactionError>) -> Void)?

    init(
        _ ranges: [KeyRange],
        after cursor: Timestamp,
        limit: Int,
        lastTick: Int,
        reply: @escaping (Result<Changes, TransactionError>) -> Void
    ) {
        self.ranges = ranges
        self.limit = limit
        self.lastTick = lastTick
        self.reply = reply
        known = Changes(entries: [], next: cursor, isComplete: false)
    }

    /// Completes the call. Later results are ignored.
    func finish(_ result: Result<Changes, TransactionError>) {
        reply?(result)
        reply = nil
    }
}

/// Identifies a call for changes, so that it can be cancelled. Its fields are used on the loop's thread only.
public final class ChangesTicket: @unchecked Sendable {
    var number: UInt64?
    var isCancelled = false

    public init() {}
}

/// A range that a partition's leader watches for this node. Calls for the same range share one watch.
struct ChangesWatch: Hashable, Comparable {
    let partition: PartitionID
    let range: KeyRange

    static func < (a: ChangesWatch, b: ChangesWatch) -> Bool {
        if a.partition != b.partition { return a.partition < b.partition }
        let order = KeyOrder.compare(a.range.lower, b.range.lower)
        return order == 0 ? KeyOrder.compare(a.range.upper, b.range.upper) < 0 : order < 0
    }
}

/// The calls that wait for a watched range.
struct ChangesWatchers {
    /// The IDs of the calls.
    var waiting: [UInt64]
    /// Counts the requests to leaders, so that responses to earlier ones are ignored.
    var trial = 0
}
