/// The position at which garbage collection resumes. It proceeds by user key, visiting each key's history and then its
/// transaction records.
///
///     empty                         the beginning
///     escaped key                   this key
///     escaped key │ id: 16 bytes    this key's records, from this ID on
///
/// From feature level 3 on, versions and records have separate passes. Records are kept for far longer, so a pass that
/// visited both would take longer with every commit. The key of these cursors is empty at the beginning.
///
///     escaped key │ 1                        versions, from this key on
///     escaped key │ 1 │ row: 9 bytes         … and within its history, from this row on
///     escaped key │ 2                        records, from this key on
///     escaped key │ 2 │ id: 16 bytes         … and from this ID on
struct GarbageCollectionCursor: Hashable {
    /// The rows that a pass visits.
    enum Scope: UInt8 {
        case everything = 0
        case versions = 1
        case records = 2
    }

    let key: [UInt8]
    let record: TransactionID?
    let scope: Scope
    /// The end of the engine key of a history row that was found to be garbage, as are all older ones.
    let row: [UInt8]?

    static let maxBytes = 2 * TransactionLimits.keyBytes + 2 + 1 + idBytes
    private static let idBytes = 16

    init(key: [UInt8], record: TransactionID? = nil, scope: Scope = .everything, row: [UInt8]? = nil) {
        self.key = key
        self.record = record
        self.scope = scope
        self.row = row
    }

    init(_ bytes: [UInt8]) throws(FieldError) {
        guard !bytes.isEmpty else {
            self.init(key: [])
            return
        }
        var reader = FieldReader(bytes)
        let key = try reader.escapedKey("position", upTo: TransactionLimits.keyBytes)
        var scope = Scope.everything
        if reader.remaining != 0, reader.remaining != Self.idBytes {
            guard let named = Scope(rawValue: try reader.byte("position")), named != .everything else {
                throw FieldError("position", "must have a known scope")
            }
            scope = named
        }
        guard !key.isEmpty || scope != .everything && reader.remaining == 0 else {
            throw FieldError("position", "must have a key, or be empty")
        }
        var record: TransactionID?
        var row: [UInt8]?
        if reader.remaining > 0, scope == .versions {
            row = Array(try reader.take(HistoryEntry.suffixBytes, "position"))
        } else if reader.remaining > 0 {
            record = TransactionID(try reader.ordered("position", as: UInt128.self))
        }
        try reader.expectEnd("position")
        self.init(key: key, record: record, scope: scope, row: row)
    }

    var encoded: [UInt8] {
        if key.isEmpty, scope == .everything { return [] }
        var bytes: [UInt8] = []
        EscapedKey.append(key[...], to: &bytes)
        EscapedKey.appendTerminator(to: &bytes)
        if scope != .everything { bytes.append(scope.rawValue) }
        if let row { bytes += row }
        if let record { bytes.appendOrdered(record.rawValue) }
        return bytes
    }
}

extension FieldReader {
    mutating func garbageCollectionCursor(_ field: String) throws(FieldError) -> GarbageCollectionCursor {
        try GarbageCollectionCursor(Array(try string(field, upTo: GarbageCollectionCursor.maxBytes)))
    }
}

/// MVCC garbage collection. It runs in bounded batches, each one a log entry, so that replicas stay identical.
///
/// For each key, the newest history row at or below the safe point is kept, because it is the version visible there,
/// and older rows are removed. That row is removed too if the latest version is itself at or below the safe point,
/// except that a counter keeps one addition to record when it had its value. A tombstone is removed once no older row
/// remains that it hides.
///
///     current      history                       safe point 27
///     put 40       put 30 │ put 25 │ put 20      put 20 is removed
///     put 26       put 25 │ put 20               both history rows are removed
///     deleted 26   put 25                        everything is removed
struct GarbageCollector {
    private let keys: PartitionKeys
    private let facts: PartitionMetadata
    private let engine: any Engine
    private let history: any EngineIterator
    private let records: any EngineIterator
    private var hasHistory = false
    private var hasRecord = false
    private var budget: Int

    /// The engine keys of the rows to delete.
    private(set) var removed: [[UInt8]] = []
    /// The user keys that have no rows left.
    private(set) var vanished: [[UInt8]] = []
    /// The size of the history rows and records to delete.
    private(set) var removedBytes = 0

    /// Whether the batch has passed a history row or record that stays.
    private var hasKeptRows = false
    /// If set, latest versions are not read. Their engine keys are listed here, and the results are meaningless.
    var skippedLookups: [[UInt8]]?

    /// The history rows or records to delete, if none between them stays.
    var clearedRun: ClearedRun? {
        guard !hasKeptRows, let first = removed.first else { return nil }
        let space = first[keys.prefix.count]
        let rows = removed.filter { $0[keys.prefix.count] == space }
        guard let last = rows.last, KeyOrder.compare(first, last) < 0 else { return nil }
        return ClearedRun(space: space, range: KeyRange(first, last + [0]), rows: rows.count)
    }

    /// - Parameter limit: The maximum number of rows to delete plus keys and records to skip. At least 1.
    init(
        _ keys: PartitionKeys,
        _ facts: PartitionMetadata,
        in engine: any Engine,
        limit: Int
    ) throws(EngineError) {
        self.keys = keys
        self.facts = facts
        self.engine = engine
        budget = limit
        history = try engine.iterator(over: keys.all(PartitionKeys.Space.history), caching: .bypass)
        records = try engine.iterator(over: keys.all(PartitionKeys.Space.records), caching: .bypass)
    }

    /// Collects from `start` and returns the position to resume from, or nil at the end.
    mutating func run(from start: GarbageCollectionCursor) throws -> GarbageCollectionCursor? {
        try begin(start)
        let scope = start.scope
        if let row = start.row, try !resumeHistory(of: start.key, at: row) { return cursor(within: start.key, scope) }
        while let key = try nextKey() {
            guard budget > 0 else { return GarbageCollectionCursor(key: key, scope: scope) }
            if hasHistory, try historyKey() == key, try !collectHistory(of: key) { return cursor(within: key, scope) }
            if let id = try collectRecords(of: key) {
                return GarbageCollectionCursor(key: key, record: id, scope: scope)
            }
        }
        return nil
    }

    private mutating func begin(_ start: GarbageCollectionCursor) throws {
        if start.scope != .records {
            let inHistory = keys.escapedRange(PartitionKeys.Space.history, of: start.key)
            let first = start.record == nil ? inHistory.lower + (start.row ?? []) : inHistory.upper
            hasHistory = try history.seek(atOrAfter: first)
        }
        if start.scope != .versions {
            let first = start.record.map { keys.record(start.key, $0) }
            hasRecord = try records.seek(atOrAfter: first ?? keys.escaped(PartitionKeys.Space.records, start.key))
        }
    }

    /// Returns the cursor for a history that was not finished.
    ///
    /// Starting the key again would pass over the engine's deletion markers of all earlier batches, and would never get
    /// beyond a key whose versions expire as fast as they are removed.
    private func cursor(within key: [UInt8], _ scope: GarbageCollectionCursor.Scope) -> GarbageCollectionCursor {
        let row = scope == .versions ? Array(history.key.suffix(HistoryEntry.suffixBytes)) : nil
        return GarbageCollectionCursor(key: key, scope: scope, row: row)
    }

    /// Removes a key's history from a row on, and its tombstone if that was all of it. Newer rows stay.
    ///
    /// - Returns: False if the limit was reached first.
    private mutating func resumeHistory(of key: [UInt8], at row: [UInt8]) throws -> Bool {
        let range = keys.escapedRange(PartitionKeys.Space.history, of: key)
        guard try removeHistory(in: range) else { return false }
        guard let current = try current(key), current.kind == .tombstone, current.timestamp <= facts.safePoint else {
            return true
        }
        // The iterator still sees the rows that this batch removes.
        let hasNewerRows =
            try history.seek(atOrAfter: range.lower) && KeyOrder.compare(history.key, range.lower + row) < 0
        hasHistory = try history.seek(atOrAfter: range.upper)
        if hasNewerRows { return true }
        removed.append(keys.current(key))
        vanished.append(key)
        return true
    }

    private mutating func current(_ key: [UInt8]) throws -> CurrentVersion? {
        if skippedLookups != nil {
            skippedLookups?.append(keys.current(key))
            // The newest possible version leaves the least garbage, so the batch gets at least as far.
            return CurrentVersion(.tombstone, .max)
        }
        let row = try engine.withValue(of: keys.current(key)) { row in
            Result { () throws(FieldError) in try CurrentVersion(row: row) }
        }
        return try row?.get()
    }

    /// Removes the rest of a key's history.
    ///
    /// - Returns: False if the limit was reached first.
    private mutating func removeHistory(in range: KeyRange) throws(EngineError) -> Bool {
        while hasHistory, range.contains(history.key) {
            guard budget > 0 else { return false }
            budget -= 1
            remove(at: history)
            hasHistory = try history.next()
        }
        return true
    }

    private mutating func remove(at iterator: any EngineIterator) {
        let key = iterator.key
        let valueBytes = iterator.withValue { $0.count }
        removedBytes += key.count + valueBytes
        // Each 64 KiB count as a further row. Replicas must agree on that, and only those of level 6 have a timeline.
        if facts.timeline != .off { budget -= valueBytes >> 16 }
        removed.append(key)
    }

    private func nextKey() throws -> [UInt8]? {
        let inHistory = hasHistory ? try historyKey() : nil
        let inRecords = hasRecord ? try recordKey().key : nil
        guard let inHistory, let inRecords else { return inHistory ?? inRecords }
        return KeyOrder.compare(inHistory, inRecords) < 0 ? inHistory : inRecords
    }

    private func historyKey() throws -> [UInt8] { try HistoryEntry.parse(history.key.dropFirst(keys.prefix.count)).key }

    private func recordKey() throws -> (key: [UInt8], id: TransactionID) {
        try PartitionKeys.recordKey(records.key.dropFirst(keys.prefix.count))
    }

    /// - Returns: False if the limit was reached before the key's history was finished.
    private mutating func collectHistory(of key: [UInt8]) throws -> Bool {
        let range = keys.escapedRange(PartitionKeys.Space.history, of: key)
        guard let current = try current(key) else { throw FieldError("history", "must have a latest version") }
        let isCounter = if case .counter = current.kind { true } else { false }
        let isCovered = current.timestamp <= facts.safePoint && !isCounter
        if !isCovered { hasKeptRows = true }

        // Skipping a key reads its newest values too. They count as in `remove(at:)`.
        let skippedBytes = isCovered || facts.timeline == .off ? 0 : history.withValue { $0.count }
        let first = isCovered ? range.lower : HistoryEntry.seekKey(range.lower, at: facts.safePoint)
        try advanceHistory(to: first)
        var kept: (key: [UInt8], isTombstone: Bool)?
        if !isCovered, hasHistory, range.contains(history.key) {
            kept = (history.key, try HistoryEntry(history).content == .tombstone)
            hasHistory = try history.next()
        }
        guard try removeHistory(in: range) else { return false }
        budget -= 1 + (skippedBytes >> 16)
        if let kept, kept.isTombstone { removed.append(kept.key) }
        if isCovered, current.kind == .tombstone {
            removed.append(keys.current(key))
            vanished.append(key)
        }
        return true
    }

    /// Advances to the first row at or after a key. Most histories are short, and a seek searches every engine file,
    /// which costs as much as dozens of steps.
    private mutating func advanceHistory(to engineKey: [UInt8]) throws(EngineError) {
        for _ in 0..<Self.stepsBeforeSeek {
            guard hasHistory, KeyOrder.compare(history.key, engineKey) < 0 else { return }
            hasHistory = try history.next()
        }
        hasHistory = try history.seek(atOrAfter: engineKey)
    }

    private static var stepsBeforeSeek: Int { 4 }

    /// - Returns: The record to resume from if the limit was reached, otherwise nil.
    private mutating func collectRecords(of key: [UInt8]) throws -> TransactionID? {
        while hasRecord {
            let (own, id) = try recordKey()
            guard own == key else { return nil }
            guard budget > 0 else { return id }
            budget -= 1
            if try TransactionRecord(row: records.value[...]).isOver(before: facts.records) {
                remove(at: records)
            } else {
                hasKeptRows = true
            }
            hasRecord = try records.next()
        }
        return nil
    }
}
