/// A transaction's read set, checks and changes. The store atomically verifies that the reads are still current and the
/// checks hold, and then applies all changes or none.
///
/// Each key has at most one change. Reads were made at ``start``; checks are evaluated at commit.
public struct TransactionDraft: Hashable, Sendable {
    /// The snapshot timestamp; nil if nothing was read.
    public var start: Timestamp?
    /// Keys that were read at ``start`` and must not have changed since.
    public var reads: [[UInt8]]
    /// Ranges that were scanned at ``start`` and in which nothing must have changed since.
    public var ranges: [KeyRange]
    /// Conditions that must hold at commit.
    public var checks: [Check]
    /// The changes. Validation is cheapest if they are in key order.
    public var changes: [Change]
    /// Set if the changes come from a backup.
    var origin: DraftOrigin?
    /// See ``Transaction/allowDiskReserve()``.
    var mayUseReserve = false
    /// See ``Transaction/allowExpiryReserve()``.
    var isExpiry = false
    /// Whether the changes are the unconditional puts of several callers, which commit at consecutive timestamps. Such a
    /// draft has nothing else, is in key order and within one partition, and may repeat a key.
    var isShared = false

    /// The number of consecutive timestamps at which it commits.
    var commitCount: Int { isShared ? changes.count : 1 }

    /// A condition on a key, evaluated at commit.
    public struct Check: Hashable, Sendable {
        public var key: [UInt8]
        public var condition: Condition

        public init(key: [UInt8], _ condition: Condition) {
            self.key = key
            self.condition = condition
        }
    }

    public enum Condition: Hashable, Sendable {
        /// The key has a value.
        case exists
        /// The key has no value.
        case isAbsent
        /// The key has a value that was last written at this timestamp.
        case hasVersion(Timestamp)
    }

    /// A change of one key.
    public struct Change: Hashable, Sendable {
        public var key: [UInt8]
        public var kind: Kind
        /// Whether this inserts a key that can never have existed, as proven by another insert in the same transaction
        /// whose key has the same new id. The store then skips the lookup.
        public var isNew = false
        /// Whether this puts a value that begins with a ``WriteCount``.
        package var isCounted = false

        public enum Kind: Hashable, Sendable {
            /// Sets the value. Refused if the key is a counter.
            case put([UInt8])
            /// Sets the value. Refused if the key exists.
            case insert([UInt8])
            /// Deletes the key, if it exists.
            case delete
            /// Adds to a counter; an absent counter is 0. Refused if the key holds bytes.
            case add(Addition)
        }

        public init(key: [UInt8], _ kind: Kind, isNew: Bool = false) {
            self.key = key
            self.kind = kind
            self.isNew = isNew
        }
    }

    /// An addition to a counter, which commutes with other additions. The result must be within the bounds and fit in
    /// 64 bits, at the commit timestamp and in every later version.
    public struct Addition: Hashable, Sendable {
        public var delta: Int64
        /// The inclusive lower bound of the counter, if any.
        public var floor: Int64?
        /// The inclusive upper bound of the counter, if any.
        public var ceiling: Int64?

        public init(_ delta: Int64, floor: Int64? = nil, ceiling: Int64? = nil) {
            self.delta = delta
            self.floor = floor
            self.ceiling = ceiling
        }
    }

    public init(
        start: Timestamp? = nil,
        reads: [[UInt8]] = [],
        ranges: [KeyRange] = [],
        checks: [Check] = [],
        changes: [Change] = []
    ) {
        self.start = start
        self.reads = reads
        self.ranges = ranges
        self.checks = checks
        self.changes = changes
    }
}

/// Size limits of transactions.
public enum TransactionLimits {
    /// The maximum total number of reads, ranges, checks and changes: 1,000 for the user plus one idempotency record.
    public static let operations = 1_001
    /// The maximum total size of keys and values, in bytes.
    public static let bytes = 4 << 20
    /// The maximum key size, in bytes; the minimum is one. It exceeds the limit for user keys, to allow for a key space
    /// prefix.
    public static let keyBytes = (4 << 10) + 64
    /// The maximum value size, in bytes.
    public static let valueBytes = 1 << 20
    /// The maximum value size in a namespace: etcd's 1.5 MiB, and the key's metadata.
    package static let largeValueBytes = (3 << 19) + 64
    /// The maximum timeout of a transaction.
    public static let longestPatience = Duration.seconds(60)

    /// - Parameter space: The first byte of the key.
    package static func maxValueBytes(inSpace space: UInt8?) -> Int {
        space == KeySpace.namespaces ? largeValueBytes : valueBytes
    }
}

extension TransactionDraft {
    /// Checks that the draft is well formed and within ``TransactionLimits``.
    ///
    /// - Throws: An error for the first invalid field.
    public func validate() throws(FieldError) {
        var limits = try DraftLimits(
            operations: reads.count + ranges.count + checks.count + changes.count,
            hasStart: start != nil || (reads.isEmpty && ranges.isEmpty)
        )
        for key in reads { try limits.add("reads", keyBytes: key.count) }
        for range in ranges { try limits.add(range) }
        for index in checks.indices { try limits.add("checks", keyBytes: checks[index].key.count) }
        for index in changes.indices {
            try limits.add("changes", keyBytes: changes[index].key.count)
            switch changes[index].kind {
            case .put(let value), .insert(let value):
                try limits.add(valueBytes: value.count, inSpace: changes[index].key.first)
            case .add(let addition): try limits.check(addition)
            case .delete: break
            }
        }
        try limits.finish()
        try origin?.validate(
            changes: changes.count,
            operations: reads.count + ranges.count + checks.count + changes.count,
            areOrdered: hasOrderedChanges
        )
        if isShared { return try DraftParts(self).validateShared() }
        if hasOrderedChanges { return }
        var changed = Set<[UInt8]>()
        for change in changes where !changed.insert(change.key).inserted { throw DraftLimits.keyChangedTwice }
    }

    /// Whether the changes' keys are strictly ascending, which rules out duplicates.
    private var hasOrderedChanges: Bool {
        for index in changes.indices.dropFirst()
        where KeyOrder.compare(changes[index - 1].key, changes[index].key) >= 0 {
            return false
        }
        return true
    }
}

/// Enforces ``TransactionLimits`` incrementally over the parts of a draft.
struct DraftLimits {
    /// The total size of keys and values so far.
    private var bytes = 0

    static let keyChangedTwice = FieldError("changes", "must have each key once")

    /// - Parameters:
    ///   - operations: The number of reads, ranges, checks and changes.
    ///   - hasStart: False if the draft has reads but no start timestamp.
    init(operations: Int, hasStart: Bool) throws(FieldError) {
        DraftChecks.note()
        guard operations <= TransactionLimits.operations else {
            throw FieldError("operations", "must be at most \(TransactionLimits.operations)")
        }
        guard hasStart else { throw FieldError("start", "is required if the draft has reads") }
    }

    mutating func add(_ field: String, keyBytes: Int) throws(FieldError) {
        guard 1...TransactionLimits.keyBytes ~= keyBytes else {
            throw FieldError(field, "must have keys of 1 to \(TransactionLimits.keyBytes) bytes")
        }
        bytes += keyBytes
    }

    mutating func add(_ range: KeyRange) throws(FieldError) {
        try add("ranges", keyBytes: range.lower.count)
        try add("ranges", keyBytes: range.upper.count)
    }

    mutating func add(valueBytes: Int, inSpace space: UInt8?) throws(FieldError) {
        let limit = TransactionLimits.maxValueBytes(inSpace: space)
        guard valueBytes <= limit else {
            throw FieldError("changes", "must have values of at most \(limit) bytes")
        }
        bytes += valueBytes
    }

    func check(_ addition: TransactionDraft.Addition) throws(FieldError) {
        if let floor = addition.floor, let ceiling = addition.ceiling, floor > ceiling {
            throw FieldError("changes", "must have floors that are not above their ceilings")
        }
    }

    func finish() throws(FieldError) {
        guard bytes <= TransactionLimits.bytes else {
            throw FieldError("transaction", "must be at most \(TransactionLimits.bytes) bytes of keys and values")
        }
    }
}
