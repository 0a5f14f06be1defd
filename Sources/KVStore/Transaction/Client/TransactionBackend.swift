/// The interface between asynchronous client code and the transaction protocol. It may be called from any thread of any
/// node, wherever the data is stored.
public protocol TransactionBackend: Sendable {
    /// The clock against which timeouts are measured.
    var now: MonotonicTime { get }

    /// The cluster's level; see ``Database/level``.
    var level: FeatureLevel { get }

    /// Returns a timestamp above those of all transactions acknowledged before the call.
    func timestamp(patience: Duration) async throws(TransactionError) -> Timestamp

    /// Returns the entries at a timestamp, in the order of `keys`; nil for an absent key.
    func read(
        _ keys: [[UInt8]],
        at timestamp: Timestamp,
        patience: Duration
    ) async throws(TransactionError) -> [StoredEntry?]

    /// Returns the entries of a range at a timestamp, in key order and up to the limit.
    func scan(
        _ range: KeyRange,
        at timestamp: Timestamp,
        limit: ScanLimit,
        patience: Duration
    ) async throws(TransactionError) -> EntryPage

    /// Scans several ranges, each up to the limit. A backend may scan them concurrently.
    func scan(
        _ ranges: [KeyRange],
        at timestamp: Timestamp,
        limit: ScanLimit,
        patience: Duration
    ) async throws(TransactionError) -> [EntryPage]

    /// Makes one attempt to commit a draft, and returns the commit timestamp.
    ///
    /// - Parameter attempt: The attempt's identity and the locks that it holds.
    /// - Throws: `conflict` if another attempt may succeed; this one never will.
    func commit(
        _ draft: TransactionDraft,
        _ attempt: TransactionAttempt,
        patience: Duration
    ) async throws(TransactionError) -> Timestamp

    /// Makes one attempt to commit a draft, with a callback; see ``Database/commit(_:patience:trace:reply:)``.
    func commit(
        _ draft: TransactionDraft,
        _ attempt: TransactionAttempt,
        patience: Duration,
        trace: String,
        reply: @escaping @Sendable (Result<Timestamp, TransactionError>) -> Void
    ) -> Bool

    /// Reads a key and locks it against writes until the attempt ends.
    func readLocking(
        _ key: [UInt8],
        _ attempt: inout TransactionAttempt,
        patience: Duration
    ) async throws(TransactionError) -> StoredEntry?

    /// Releases the locks of an attempt that will not commit. They may be released later, or by other transactions.
    func abandon(_ attempt: TransactionAttempt)

    /// Creates an attempt.
    ///
    /// - Parameter age: The previous attempt's age, so that a retry keeps the transaction's priority.
    func attempt(age: TransactionAge?) -> TransactionAttempt

    /// Returns the writes to ranges after a cursor; see ``Database/changes(in:after:limit:wait:)``.
    func changes(
        in ranges: [KeyRange],
        after cursor: Timestamp,
        limit: Int,
        wait: Duration
    ) async throws(TransactionError) -> Changes

    /// Whether this node leads the partition of a key, as far as it knows.
    func leads(_ key: [UInt8]) -> Bool

    /// Returns the key range of the partition that contains `key`; see ``Database/partitionRange(of:)``.
    func partitionRange(of key: [UInt8]) -> KeyRange?

    /// This node's estimate of cluster time; zero before it has one.
    var estimatedNow: Timestamp { get }

    /// See ``Database/isTimeLate``.
    var isTimeLate: Bool { get }
}

extension TransactionBackend {
    /// By default, a backend has no clocks with which to compare its time.
    public var isTimeLate: Bool { false }

    /// The default implementation does not support callbacks and returns false.
    public func commit(
        _ draft: TransactionDraft,
        _ attempt: TransactionAttempt,
        patience: Duration,
        trace: String,
        reply: @escaping @Sendable (Result<Timestamp, TransactionError>) -> Void
    ) -> Bool { false }

    /// Returns the time until `deadline`, or zero if it has passed.
    func remaining(until deadline: MonotonicTime) -> Duration { max(.zero, deadline - now) }

    /// The default implementation scans the ranges sequentially.
    public func scan(
        _ ranges: [KeyRange],
        at timestamp: Timestamp,
        limit: ScanLimit,
        patience: Duration
    ) async throws(TransactionError) -> [EntryPage] {
        var pages: [EntryPage] = []
        for range in ranges {
            pages.append(try await scan(range, at: timestamp, limit: limit, patience: patience))
        }
        return pages
    }
}

/// A transaction's priority in conflicts: the older transaction wins.
public struct TransactionAge: Hashable, Comparable, Sendable {
    /// The cluster time at which the first attempt began, in milliseconds, as estimated by its node.
    public let milliseconds: UInt64
    /// Orders transactions that began in the same millisecond.
    public let tieBreak: UInt64

    public init(milliseconds: UInt64, tieBreak: UInt64) {
        self.milliseconds = milliseconds
        self.tieBreak = tieBreak
    }

    /// True if `a` began before `b`.
    public static func < (a: TransactionAge, b: TransactionAge) -> Bool {
        (a.milliseconds, a.tieBreak) < (b.milliseconds, b.tieBreak)
    }
}

/// The globally unique identifier of one attempt of a transaction.
public struct TransactionID: Hashable, Comparable, Sendable, CustomStringConvertible {
    /// The coordinating node's incarnation, combined with a sequence number.
    public let rawValue: UInt128

    public init(_ rawValue: UInt128) { self.rawValue = rawValue }

    public static func < (a: TransactionID, b: TransactionID) -> Bool { a.rawValue < b.rawValue }

    /// The number, in hexadecimal.
    public var description: String { String(rawValue, radix: 16) }
}

/// One attempt of a transaction: its identity and its locks.
public struct TransactionAttempt: Hashable, Sendable {
    public let id: TransactionID
    public let age: TransactionAge
    /// The key of the attempt's record; nil until it holds a lock.
    public internal(set) var primary: [UInt8]?
    /// The locked keys, in locking order.
    public internal(set) var locked: [[UInt8]] = []

    /// Creates an attempt without locks.
    public init(id: TransactionID, age: TransactionAge) {
        self.id = id
        self.age = age
    }
}

/// A key's content and version.
public struct StoredEntry: Hashable, Sendable {
    public let content: Content
    /// See `omittedBytes`. It fits in the padding between its neighbours.
    var omitted: UInt32 = 0
    /// The timestamp of the last write; for a counter, of the last addition.
    public let version: Timestamp

    public enum Content: Hashable, Sendable {
        case bytes([UInt8])
        /// The sum of all additions.
        case counter(Int64)
    }

    public init(_ content: Content, version: Timestamp) {
        self.content = content
        self.version = version
    }
}

/// One page of a scan at a timestamp.
public struct EntryPage: Hashable, Sendable {
    public struct Entry: Hashable, Sendable {
        public let key: [UInt8]
        public let entry: StoredEntry

        public init(key: [UInt8], entry: StoredEntry) {
            self.key = key
            self.entry = entry
        }
    }

    /// The entries in key order.
    public let entries: [Entry]
    /// The start of the next page; nil at the end of the range.
    public let next: [UInt8]?
    /// The result of a scan that only counts.
    var counted = RangeSize()
    /// Set only within the leader, which then continues the scan on another thread.
    var interruption: ScanInterruption?

    public init(entries: [Entry], next: [UInt8]?) {
        self.entries = entries
        self.next = next
    }
}
