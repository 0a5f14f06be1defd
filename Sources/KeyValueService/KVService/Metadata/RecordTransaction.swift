package import KVStore

/// A transaction over keys with metadata, whose caller decides what to write from what it has read. Reads see its earlier
/// writes. It may put a key only once.
package final class RecordTransaction {
    private let view: NamespaceView
    private let transaction: Transaction
    /// Never iterated.
    private var leases: [LeaseID: Lease] = [:]
    private var mostKeys = 0
    /// Its admission has reserved the memory for one value.
    private var prefetchBytesLeft = KeyValueLimits.valueBytes
    /// Whether it has put or deleted a key.
    package private(set) var hasWrites = false
    fileprivate private(set) var added = (rows: 0, bytes: 0)
    private var deleted = (keys: 0, leased: 0)

    fileprivate init(_ view: NamespaceView, _ transaction: Transaction) {
        self.view = view
        self.transaction = transaction
    }

    /// The timestamp of the snapshot that it reads.
    package func start() async throws -> Timestamp { try await transaction.startTimestamp() }

    package func get(_ key: [UInt8]) async throws -> KeyRecord? { try await records(at: nil).get(key, .values) }

    /// Returns a source for one key or range.
    ///
    /// - Parameter past: A revision up to ``start()``; nil for the present.
    package func records(at past: Timestamp?) async throws -> RecordSource {
        if let past {
            return RecordSource(scope: view.scope, source: try await view.snapshot(atRevision: past, view.present()))
        }
        var keys = 0
        return RecordSource(scope: view.scope, source: transaction) { count in
            keys += count
            self.mostKeys = max(self.mostKeys, keys)
        }
    }

    /// Reads keys in one round trip, so that reading or putting them needs no other unless their values are large.
    /// Invalid keys fail only when they are used.
    ///
    /// - Parameter keys: Each with the lease that it will be put with.
    package func prefetch(_ keys: [(key: [UInt8], lease: LeaseID?)]) async throws {
        var rows: [[UInt8]] = []
        for (key, lease) in keys {
            guard let row = try? view.scope.stored(key) else { continue }
            rows.append(row)
            if let lease { rows.append(view.layout.attachment(of: row, to: lease)) }
        }
        if rows.isEmpty { return }
        let valueBytes = max(KeyRecord.envelopeBytes, prefetchBytesLeft / rows.count)
        for case let entry? in try await transaction.get(rows, valueBytes: valueBytes) {
            prefetchBytesLeft -= entry.storedBytes - entry.omittedBytes
        }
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

    /// Returns the record that it replaces, without its value.
    package func put(_ value: [UInt8], at key: [UInt8], lease id: LeaseID?) async throws -> KeyRecord? {
        try view.checkSpace()
        let row = try view.scope.stored(key)
        let previous = try await records(at: nil).get(key, .metadata)
        transaction.put(try KeyRecord.envelope(value, after: previous, lease: id), at: row)
        if let id { try await view.attach(key: row, to: require(id), in: transaction) }
        added.rows += id == nil ? 1 : 4
        added.bytes += key.count + value.count + KeyRecord.envelopeBytes
        hasWrites = true
        return previous
    }

    /// Puts a key without a lease, as one operation instead of two. The transaction must not read the key afterwards.
    package func putWithoutReading(_ value: [UInt8], at key: [UInt8]) throws {
        try view.checkSpace()
        let row = try view.scope.stored(key)
        transaction.putCounted(try KeyRecord.envelope(value, after: nil, lease: nil), at: row)
        added.rows += 1
        added.bytes += key.count + value.count + KeyRecord.envelopeBytes
        hasWrites = true
    }

    package func delete(_ record: KeyRecord) throws {
        transaction.delete(try view.scope.stored(record.key))
        deleted.keys += 1
        if record.lease != nil { deleted.leased += 1 }
        hasWrites = true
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
            throw ServiceError(
                .limitExceeded,
                """
                A transaction has at most \(TransactionLimits.operations - 1) operations, and this one has \
                \(transaction.operationCount). Each key that it reads or writes counts, and a lease adds more. Split it.
                """
            )
        }
        guard added.rows == 0 else { return }
        // etcd's clients release a lock by deleting its one key, which has a lease.
        if deleted == (keys: 1, leased: 1) { transaction.allowExpiryReserve() } else { transaction.allowDiskReserve() }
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

    private func commit<Value>(
        _ body: (RecordTransaction) async throws -> Value
    ) async throws -> (value: Value, timestamp: Timestamp) {
        precondition(namespace.hasKeyMetadata, "only a namespace with metadata has records")
        do {
            var added = (rows: 0, bytes: 0)
            let committed = try await pruningFullLeases {
                try await database.transact { transaction in
                    let records = RecordTransaction(self, transaction)
                    let value = try await body(records)
                    try await records.finish()
                    added = records.added
                    // Counting deletions has the namespace measured again, whichever node has served them.
                    if records.hasWrites { added.rows = max(1, added.rows) }
                    return value
                }
            }
            if added.rows > 0 { runtime.countWritten(rows: added.rows, bytes: added.bytes) }
            return (committed.value, committed.timestamp)
        } catch let error as TransactionError {
            guard case .refused(_, let key) = error, let rejection = rejection(at: key) else { throw error }
            throw rejection
        }
    }
}
