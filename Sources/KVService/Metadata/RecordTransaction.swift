package import KVStore

/// A transaction over keys with metadata, whose caller decides what to write from what it has read. Reads see its earlier
/// writes. It may put a key only once.
package final class RecordTransaction {
    let view: NamespaceView
    let transaction: Transaction
    /// Never iterated.
    private var leases: [LeaseID: Lease] = [:]
    private var mostKeys = 0
    /// Whether it has put or deleted a key.
    package private(set) var hasWrites = false
    fileprivate private(set) var added = (rows: 0, bytes: 0)

    fileprivate init(_ view: NamespaceView, _ transaction: Transaction) {
        (self.view, self.transaction) = (view, transaction)
    }

    /// The timestamp of the snapshot that it reads.
    package func start() async throws -> Timestamp { try await transaction.startTimestamp() }

    /// - Parameter past: A time up to ``start()``; nil for the present.
    package func get(_ key: [UInt8], at past: Timestamp? = nil) async throws -> KeyRecord? {
        let row = try view.scope.stored(key)
        return try await source(at: past).get(row).map { try KeyRecord(key: key, $0) }
    }

    /// Passes the first keys of a selection to `body`, in order, a page at a time.
    ///
    /// - Parameter keysOnly: Whether the records have their metadata, but empty values.
    package func scan(
        _ selection: KeySelection,
        at past: Timestamp? = nil,
        limit: Int = .max,
        keysOnly: Bool = false,
        _ body: ([KeyRecord]) throws -> Void
    ) async throws {
        let (range, scope) = (try view.scope.stored(selection), view.scope)
        if range.isEmpty { return }
        let source = try await source(at: past)
        let valueBytes = keysOnly ? KeyRecord.envelopeBytes : nil
        var next: [UInt8]? = range.lower
        var left = limit
        while let lower = next, left > 0 {
            let scanLimit = ScanLimit(entries: min(left, KeyValueLimits.pageEntries), valueBytes: valueBytes)
            let page = try await source.scan(KeyRange(lower, range.upper), scanLimit)
            try body(page.entries.prefix(left).map { try KeyRecord(key: Array($0.key[scope.base.count...]), $0.entry) })
            left -= page.entries.count
            next = page.next
        }
        if past == nil { mostKeys = max(mostKeys, limit - left) }
    }

    /// Counts the keys of a selection. The sizes are those of the caller's keys and values.
    package func size(of selection: KeySelection, at past: Timestamp? = nil) async throws -> RangeSize {
        var size = try await source(at: past).size(of: view.scope.stored(selection))
        size.keyBytes -= size.keys * view.scope.base.count
        size.valueBytes -= size.keys * KeyRecord.envelopeBytes
        if past == nil { mostKeys = max(mostKeys, size.keys) }
        return size
    }

    /// Makes the transaction commit only if the lease exists.
    ///
    /// - Throws: `leaseNotFound` if it does not exist now.
    @discardableResult
    package func require(_ id: LeaseID) async throws -> Lease {
        if let lease = leases[id] { return lease }
        let lease = try await view.require(id, in: transaction)
        leases[id] = lease
        return lease
    }

    /// Returns the record that it replaces.
    package func put(_ value: [UInt8], at key: [UInt8], lease id: LeaseID?) async throws -> KeyRecord? {
        try view.checkSpace()
        let (row, previous) = (try view.scope.stored(key), try await get(key))
        transaction.put(try KeyRecord.envelope(value, after: previous, lease: id, level: transaction.level), at: row)
        if let id { try await view.attach(key: row, to: require(id), in: transaction) }
        added.rows += id == nil ? 1 : 4
        added.bytes += key.count + value.count + KeyRecord.envelopeBytes
        hasWrites = true
        return previous
    }

    package func delete(_ record: KeyRecord) throws {
        transaction.delete(try view.scope.stored(record.key))
        hasWrites = true
    }

    private func source(at past: Timestamp?) async throws -> any EntrySource {
        guard let past else { return transaction }
        return try await view.snapshot(atRevision: past, view.present())
    }

    fileprivate func finish() async throws {
        // Without a read, the transaction would have no timestamp.
        guard hasWrites else {
            _ = try await start()
            return
        }
        // A replica that has just started validates a range by reading it.
        guard mostKeys <= 16_000 else {
            throw ServiceError(.limitExceeded, "A transaction that writes reads at most 16,000 keys of a range.")
        }
        guard transaction.operationCount <= TransactionLimits.operations else {
            throw TransactionPlan.tooManyOperations
        }
        if added.rows == 0 { transaction.allowDiskReserve() }
    }
}

/// The keys of a namespace with ``Namespace/hasKeyMetadata``.
extension NamespaceView {
    /// Runs `body` in a transaction, and again after a conflict.
    ///
    /// - Parameters:
    ///   - bytes: The size of the request.
    ///   - values: The most values that it reads at a time; `.max` if it scans them.
    /// - Returns: The result, and the timestamp of the commit or else of the snapshot.
    package func transact<Value>(
        bytes: Int,
        reading values: Int = 1,
        _ body: (RecordTransaction) async throws -> Value
    ) async throws -> (value: Value, timestamp: Timestamp) {
        try await keys.admitted(bytes: bytes, reading: values) { try await commit(body) }
    }

    /// Puts a key without a lease. Unless another write intervenes, this needs no snapshot, which saves a round trip.
    package func put(_ value: [UInt8], at key: [UInt8]) async throws -> Timestamp {
        precondition(namespace.hasKeyMetadata, "only a namespace with metadata has records")
        let row = try scope.stored(key)
        try checkSpace()
        return try await keys.admitted(bytes: value.count) {
            let previous = try await database.latest(of: row).map { try KeyRecord(key: key, $0) }
            let envelope = try KeyRecord.envelope(value, after: previous, lease: nil, level: database.level)
            do {
                let committed = try await database.transact { transaction in
                    transaction.check(row, previous.map { .hasVersion($0.modified) } ?? .isAbsent)
                    transaction.put(envelope, at: row)
                }
                runtime.countWritten(rows: 1, bytes: key.count + envelope.count)
                return committed.timestamp
            } catch TransactionError.refused {
                return try await commit { try await $0.put(value, at: key, lease: nil) }.timestamp
            }
        }
    }

    /// Returns keys as they were at a past time. It is for watches, which were admitted when they began.
    package func records(of keys: [[UInt8]], at past: Timestamp) async throws -> [KeyRecord?] {
        let entries = try await database.snapshot(at: retained(past)).get(keys.map { try scope.stored($0) })
        return try zip(keys, entries).map { key, entry in try entry.map { try KeyRecord(key: key, $0) } }
    }

    /// Returns the timestamp to read or watch from in place of a past one. Before its creation, the namespace was empty.
    ///
    /// - Throws: `snapshotTooOld` for a time before a restore or recovery.
    package func retained(_ past: Timestamp) throws -> Timestamp {
        try checkHistory(at: past)
        return max(past, namespace.id.createdAt)
    }

    private func commit<Value>(
        _ body: (RecordTransaction) async throws -> Value
    ) async throws -> (value: Value, timestamp: Timestamp) {
        precondition(namespace.hasKeyMetadata, "only a namespace with metadata has records")
        var mayPrune = true
        while true {
            do {
                var added = (rows: 0, bytes: 0)
                let committed = try await database.transact { transaction in
                    let records = RecordTransaction(self, transaction)
                    let value = try await body(records)
                    try await records.finish()
                    added = records.added
                    return value
                }
                if added.rows > 0 { runtime.countWritten(rows: added.rows, bytes: added.bytes) }
                return (committed.value, committed.timestamp)
            } catch let error as TransactionError {
                guard case .refused(_, let key) = error, let rejection = rejection(at: key) else { throw error }
                guard mayPrune, let lease = fullLease(in: error) else { throw rejection }
                try await pruneAttachments(of: lease)
                mayPrune = false
            }
        }
    }
}
