/// MVCC reads at any retained timestamp.
///
/// Concurrent writes do not affect a read: one that needs several lookups uses an engine snapshot, which is a
/// consistent state. The safe point is checked in that state or a later one, which is safe because it only increases.
extension PartitionReader {
    /// Returns a key's latest entry, or nil if it has none.
    ///
    /// - Throws: ``StateMachineError/limit(_:)`` for a key longer than ``TransactionLimits/keyBytes``.
    public func latest(of key: [UInt8]) throws(StateMachineError) -> StoredEntry? {
        try Self.check(key)
        return try latest(of: key, valueBytes: nil)?.entry
    }

    /// Returns a key's entry at a timestamp, or nil if it had none.
    ///
    /// - Throws: ``StateMachineError/belowSafePoint(_:)``, or ``StateMachineError/limit(_:)`` for a key longer than
    ///   ``TransactionLimits/keyBytes``.
    public func entry(of key: [UInt8], at timestamp: Timestamp) throws(StateMachineError) -> StoredEntry? {
        try entry(of: key, at: timestamp, valueBytes: nil)
    }

    /// - Parameter valueBytes: See ``ScanLimit/valueBytes``.
    func entry(of key: [UInt8], at timestamp: Timestamp, valueBytes: Int?) throws(StateMachineError) -> StoredEntry? {
        try Self.check(key)
        guard let latest = try latest(of: key, valueBytes: valueBytes) else {
            try checkSafePoint(timestamp)
            return nil
        }
        if latest.version.timestamp <= timestamp { return latest.entry }
        if let frozen = try frozen() { return try frozen.entry(of: key, at: timestamp, valueBytes: valueBytes) }
        try checkSafePoint(timestamp)
        return try entry(of: key, at: timestamp, before: latest.version)?.truncated(to: valueBytes)
    }

    /// Returns a key's latest version, and its entry with at most `valueBytes` of the value.
    func latest(
        of key: [UInt8],
        valueBytes: Int?
    ) throws(StateMachineError) -> (version: CurrentVersion, entry: StoredEntry?)? {
        do {
            return try reader.withValue(of: keys.current(key)) { row in
                Result { () throws(FieldError) in
                    (
                        version: try CurrentVersion(row: row),
                        entry: try CurrentVersion.entry(of: row, valueBytes: valueBytes)
                    )
                }
            }?.get()
        } catch {
            throw StateMachineError(error)
        }
    }

    /// Reads a key's history. The caller rules out concurrent writes, and checks the safe point.
    func entry(
        of key: [UInt8],
        at timestamp: Timestamp,
        before latest: CurrentVersion
    ) throws(StateMachineError) -> StoredEntry? {
        do {
            return try VersionWalk(keys, reader, at: timestamp).entry(of: key, before: latest)
        } catch {
            throw StateMachineError(error)
        }
    }

    /// Returns the entries of `keys`, in the same order, at `timestamp` or at their latest versions if it is nil.
    ///
    /// - Throws: The errors of ``entry(of:at:)``.
    public func entries(of keys: [[UInt8]], at timestamp: Timestamp?) throws(StateMachineError) -> [StoredEntry?] {
        var entries: [StoredEntry?] = []
        entries.reserveCapacity(keys.count)
        for key in keys {
            if let timestamp {
                entries.append(try entry(of: key, at: timestamp))
            } else {
                entries.append(try latest(of: key))
            }
        }
        return entries
    }

    /// Returns a page of the entries in a range at a timestamp, in key order. A page may end before the limit if many
    /// keys had no value. Continue from its `next` key.
    ///
    /// - Throws: ``StateMachineError/belowSafePoint(_:)``, or ``StateMachineError/limit(_:)`` if a bound is too long or
    ///   the limit is too large or below 1.
    public func entries(
        in range: KeyRange,
        at timestamp: Timestamp,
        limit: ScanLimit = ScanLimit()
    ) throws(StateMachineError) -> EntryPage {
        try Self.check(range, limit)
        let state = try frozen() ?? self
        try state.checkSafePoint(timestamp)
        let budget = ReadBudget(rows: 2 * ReadBudget.rowsPerSeek * limit.entries + 256)
        var walk = RangeWalk(keys, over: range, at: timestamp, isReversed: limit.isReversed, budget: budget)
        do {
            return try walk.page(of: state.reader, limit: limit)
        } catch {
            throw StateMachineError(error)
        }
    }

    /// Returns the partition's metadata.
    public func facts() throws(StateMachineError) -> PartitionMetadata {
        guard let row = try callEngine({ () throws(EngineError) in try reader.value(of: keys.facts) }) else {
            return PartitionMetadata()
        }
        return try damaged { () throws(FieldError) in try PartitionMetadata(encoded: row[...]) }
    }

    /// Returns the outcome recorded under a transaction's primary key, or nil if there is no record.
    public func outcome(of id: TransactionID, primary: [UInt8]) throws(StateMachineError) -> TransactionOutcome? {
        try record(of: id, at: primary)?.outcome
    }

    func record(of id: TransactionID, at key: [UInt8]) throws(StateMachineError) -> TransactionRecord? {
        let row = try callEngine { () throws(EngineError) in try reader.value(of: keys.record(key, id)) }
        guard let row else { return nil }
        return try damaged { () throws(FieldError) in try TransactionRecord(row: row[...]) }
    }

    /// Checks that a user key is within the length limit for commands.
    static func check(_ key: [UInt8]) throws(StateMachineError) {
        guard key.count <= TransactionLimits.keyBytes else {
            throw .limit(FieldError("key", "must be at most \(TransactionLimits.keyBytes) bytes"))
        }
    }

    /// Checks the bounds and limit of a scan.
    static func check(_ range: KeyRange, _ limit: ScanLimit) throws(StateMachineError) {
        do throws(FieldError) { try limit.check() } catch { throw .limit(error) }
        for end in [range.lower, range.upper] where end.count > TransactionLimits.keyBytes + 1 {
            throw .limit(FieldError("range", "must have ends of at most \(TransactionLimits.keyBytes + 1) bytes"))
        }
    }

    /// Returns a reader that sees no later writes, or nil if this one does not.
    private func frozen() throws(StateMachineError) -> PartitionReader? {
        guard let engine = reader as? any Engine else { return nil }
        return PartitionReader(keys, of: try callEngine { () throws(EngineError) in try engine.snapshot() })
    }

    private func checkSafePoint(_ timestamp: Timestamp) throws(StateMachineError) {
        let safePoint = try facts().safePoint
        guard timestamp >= safePoint else { throw .belowSafePoint(safePoint) }
    }
}

/// Runs a decoder over the partition's own rows and reports any failure as corruption.
func damaged<R>(_ body: () throws(FieldError) -> R) throws(StateMachineError) -> R {
    do {
        return try body()
    } catch {
        throw .damaged(error)
    }
}
