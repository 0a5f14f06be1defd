/// A request to a partition's leader for the writes to a range in `(after, through]`.
///
/// A response contains whole commits. Only a single commit that is too large for one response is split, and `from` then
/// requests the rest.
struct ChangesRequest: Hashable, Sendable {
    /// Must be within the partition.
    var range: KeyRange
    /// The cursor: writes up to it are known.
    var after: Timestamp
    /// The snapshot that is read; a timestamp that the oracle has issued.
    var through: Timestamp
    /// Commits that exceed it are left out, except for the first commit.
    var limit: ScanLimit
    /// The last entry of the previous response, if that could not hold all entries up to ``through``.
    var from: Position?
    /// If false, a key that was written several times is reported once.
    var includesEveryWrite = false
    /// If true, the response is the ``CommitBounds`` around ``after``, with its keys if ``includesEveryWrite`` is set.
    var findsBounds = false
    /// If set, the response is a ``SizeChangePage`` with these ``TableSizes/boundaries``.
    var sizeBoundaries: [Timestamp]?

    /// A write: a key and its commit.
    struct Position: Hashable, Comparable, Sendable {
        let timestamp: Timestamp
        let key: [UInt8]

        /// By commit, then by key.
        static func < (a: Position, b: Position) -> Bool {
            a.timestamp == b.timestamp ? KeyOrder.compare(a.key, b.key) < 0 : a.timestamp < b.timestamp
        }
    }

    func check() throws(FieldError) {
        try limit.check()
        guard KeyOrder.compare(range.lower, range.upper) <= 0 else {
            throw FieldError("range", "must not end before it begins")
        }
        for end in [range.lower, range.upper] where end.count > TransactionLimits.keyBytes + 1 {
            throw FieldError("range", "must have ends of at most \(TransactionLimits.keyBytes + 1) bytes")
        }
    }
}

/// A leader's response to a ``ChangesRequest``.
struct ChangesPage: Hashable, Sendable {
    /// By commit, then by key.
    var entries: [Changes.Change]
    /// The response covers all writes up to this timestamp.
    var through: Timestamp
    /// False if entries up to ``through`` did not fit and must be requested with ``ChangesRequest/from``.
    var isWhole: Bool
}

extension ChangesRequest {
    func encode(into bytes: inout [UInt8]) throws(FieldError) {
        try bytes.appendBound("range", range.lower)
        try bytes.appendBound("range", range.upper)
        bytes.appendTimestamp(after)
        bytes.appendTimestamp(through)
        bytes.appendNumber(limit.entries)
        bytes.appendNumber(limit.bytes)
        bytes.append(from == nil ? 0 : 1)
        if let from {
            bytes.appendTimestamp(from.timestamp)
            try bytes.appendKey("place", from.key)
        }
    }

    init(from reader: inout FieldReader) throws(FieldError) {
        range = try reader.range("range")
        after = try reader.timestamp("after")
        through = try reader.timestamp("through")
        limit = ScanLimit(
            entries: try reader.count("entries", upTo: ScanLimit.mostEntries),
            bytes: try reader.count("bytes", upTo: ScanLimit.mostBytes)
        )
        if try reader.flag("place") {
            from = Position(timestamp: try reader.timestamp("place"), key: try reader.key("place"))
        }
        try check()
    }
}

extension ChangesPage {
    func encode(into bytes: inout [UInt8]) {
        bytes.appendTimestamp(through)
        bytes.append(isWhole ? 1 : 0)
        bytes.appendNumber(entries.count)
        for change in entries {
            bytes.appendString(change.key[...])
            bytes.append(change.entry == nil ? 0 : 1)
            if let entry = change.entry { entry.encode(into: &bytes) } else { bytes.appendTimestamp(change.timestamp) }
        }
    }

    init(from reader: inout FieldReader) throws(FieldError) {
        through = try reader.timestamp("through")
        isWhole = try reader.flag("whole")
        let count = try reader.count("entries", upTo: ScanLimit.mostEntries)
        entries = []
        entries.reserveCapacity(min(count, reader.remaining / 10))
        for _ in 0..<count {
            let key = try reader.key("key")
            let entry = try reader.flag("entry") ? try StoredEntry(from: &reader) : nil
            let timestamp = if let entry { entry.version } else { try reader.timestamp("timestamp") }
            entries.append(Changes.Change(key: key, timestamp: timestamp, entry: entry))
        }
    }
}
