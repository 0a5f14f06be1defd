package import KVStore

/// Writes a record together with its index entries and timers.
///
/// The old entries are computed from the old record and not read. That record must therefore be the stored one: read or
/// last saved in this transaction, or guarded by a check of its version.
extension Transaction {
    /// Adds a record. The transaction is refused with `check-failed` if its key exists.
    ///
    /// - Parameter isNew: See ``Transaction/insert(_:at:isNew:)-([UInt8],_,_)``.
    package func insert<R: TableRecord>(_ record: R, isNew: Bool = false) async throws(TransactionError) {
        let key = R.table.key(record)
        try insert(encode(record), at: key.bytes, isNew: isNew)
        try await updateDerivedRows(from: nil, to: record, at: key)
    }

    /// - Parameter old: Nil if the record is known to be absent.
    package func save<R: TableRecord>(_ record: R, replacing old: R?) async throws(TransactionError) {
        let key = R.table.key(record)
        precondition(old.map(R.table.key) ?? key == key, "a record's key never changes")
        put(encode(record), at: key.bytes)
        try await updateDerivedRows(from: old, to: record, at: key)
    }

    package func remove<R: TableRecord>(_ record: R) async throws(TransactionError) {
        let key = R.table.key(record)
        delete(key)
        try await updateDerivedRows(from: record, to: nil, at: key)
    }

    // These overloads make a write that bypasses the indexes a compile error, since warnings are errors.

    @available(*, deprecated, message: "use save(_:replacing:), which keeps indexes and timers up to date")
    package func put(_ record: some TableRecord, at key: DomainKey) { put(encode(record), at: key.bytes) }

    @available(*, deprecated, message: "use insert(_:), which keeps indexes and timers up to date")
    package func insert(_ record: some TableRecord, at key: DomainKey, isNew: Bool = false) throws(TransactionError) {
        try insert(encode(record), at: key.bytes, isNew: isNew)
    }

    private func updateDerivedRows<R: TableRecord>(
        from old: R?,
        to new: R?,
        at key: DomainKey
    ) async throws(TransactionError) {
        for index in R.table.indexes {
            if let old, let new, index.hasSameEntries?(old, new) == true { continue }
            let before = old.map(index.entries) ?? []
            let after = new.map(index.entries) ?? []
            if before == after { continue }
            if let backfill = index.definition.backfill, try await !maintains(backfill) { continue }
            try update(index.definition, from: before, to: after)
        }
        for timer in R.table.timers {
            updateTimer(from: old.flatMap(timer.job), to: new.flatMap(timer.job), at: Home(of: key.bucket))
        }
    }

    private func update(
        _ index: IndexDefinition,
        from old: [IndexEntry],
        to new: [IndexEntry]
    ) throws(TransactionError) {
        if old.isEmpty, !index.isUnique {
            for entry in new { put(entry.value, at: entry.key.bytes) }
            return
        }
        var stored = Dictionary(old.map { ($0.key, $0.value) }) { first, _ in first }
        let kept = Set(new.map(\.key))
        for entry in old where !kept.contains(entry.key) { delete(entry.key) }
        for entry in new {
            switch stored.updateValue(entry.value, forKey: entry.key) {
            case entry.value: break
            case nil where index.isUnique: try insert(entry.value, at: entry.key.bytes)
            default: put(entry.value, at: entry.key.bytes)
            }
        }
    }

    /// The new job has no condition. A concurrent change of the record may choose the same key, and must then conflict
    /// and retry instead of being refused.
    private func updateTimer(from old: TimerJob?, to new: TimerJob?, at home: Home) {
        if old?.identity == new?.identity, old?.due == new?.due { return }
        if let old { delete(old.key(at: home)) }
        if let new { put(JobRecord(content: new.content), at: new.key(at: home)) }
    }
}
