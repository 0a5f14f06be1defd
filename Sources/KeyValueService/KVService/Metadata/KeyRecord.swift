package import KVStore

/// A key of a namespace with ``Namespace/hasKeyMetadata``. Its value is stored in an envelope:
///
///     format: 1 │ created: 8 bytes │ writes: 8 bytes │ lease: 8 bytes │ value
///
/// A write does not know its own timestamp, so the first one stores zero for `created`, and the second one fills it in.
///
/// Keeping the metadata in rows of its own would make every range and watch read two ranges, and every expiry delete
/// one more row.
package struct KeyRecord: Hashable, Sendable {
    package let key: [UInt8]
    package var value: [UInt8]
    /// The number of bytes that the read has left out of ``value``.
    package let omittedBytes: Int
    /// The first write since the key was last absent.
    package let created: Timestamp
    /// The last write. A transaction sees its own writes at ``Timestamp/max``.
    package let modified: Timestamp
    /// The number of writes from ``created`` to ``modified``.
    package let writes: Int64
    package let lease: LeaseID?

    package static let envelopeBytes = 25
    private static let format: UInt8 = 1

    /// - Parameter entry: With its envelope.
    package init(key: [UInt8], _ entry: StoredEntry) throws {
        guard case .bytes(let row) = entry.content, row.count >= Self.envelopeBytes, row[0] == Self.format else {
            throw TransactionError.unreadable("the metadata of a key has an unknown format")
        }
        let created = UInt64(bytes: row[1..<9])
        let lease = UInt64(bytes: row[17..<25])
        self.key = key
        omittedBytes = entry.omittedBytes
        value = Array(row[Self.envelopeBytes...])
        self.created = created == 0 ? entry.version : Timestamp(created)
        modified = entry.version
        writes = Int64(clamping: UInt64(bytes: row[9..<17]))
        self.lease = lease == 0 ? nil : LeaseID(rawValue: lease)
    }

    /// Returns the stored form of a value that replaces `previous`.
    static func envelope(_ value: [UInt8], after previous: KeyRecord?, lease: LeaseID?) throws -> [UInt8] {
        let limit = ServiceLimits.largeValueBytes
        guard value.count <= limit else {
            throw ServiceError.invalid("value", "must be at most \(limit) bytes in a namespace with keyMetadata")
        }
        guard previous?.modified != .max else { throw ServiceError.invalid("key", "must be written only once") }
        var row = [format]
        row.reserveCapacity(envelopeBytes + value.count)
        row += (previous?.created.rawValue ?? 0).bytes
        row += (UInt64(previous?.writes ?? 0) + 1).bytes
        row += (lease?.rawValue ?? 0).bytes
        row += value
        return row
    }
}

extension KeyScope {
    /// Returns a key's entry without its envelope, if it has one.
    func plain(_ entry: StoredEntry) -> StoredEntry {
        guard hasEnvelopes, case .bytes(let row) = entry.content else { return entry }
        let value = Array(row.dropFirst(KeyRecord.envelopeBytes))
        let omittedBytes = max(0, entry.storedBytes - KeyRecord.envelopeBytes - value.count)
        return StoredEntry(prefix: value, omittedBytes: omittedBytes, version: entry.version)
    }

    /// Returns a put without a lease, with its value in an envelope if the namespace has them.
    func put(_ value: [UInt8], at row: [UInt8]) throws -> TransactionDraft.Change {
        guard hasEnvelopes else { return TransactionDraft.Change(key: row, .put(value)) }
        var change = TransactionDraft.Change(key: row, .put(try KeyRecord.envelope(value, after: nil, lease: nil)))
        change.isCounted = true
        return change
    }

    /// Adds a change to a transaction, with its value in an envelope if the namespace has them.
    func write(
        _ change: TransactionDraft.Change.Kind,
        at row: [UInt8],
        lifetime: KeyLifetime = .permanent,
        in transaction: Transaction
    ) throws {
        let lease: LeaseID? = if case .lease(let id) = lifetime { id } else { nil }
        func stored(_ value: [UInt8]) throws -> [UInt8] {
            hasEnvelopes ? try KeyRecord.envelope(value, after: nil, lease: lease) : value
        }
        switch change {
        case .put(let value) where hasEnvelopes: transaction.putCounted(try stored(value), at: row)
        case .put(let value): transaction.put(value, at: row)
        case .insert(let value): try transaction.insert(stored(value), at: row)
        case .delete: transaction.delete(row)
        case .add(let addition):
            if hasEnvelopes { throw noCounters(at: row) }
            try transaction.add(addition.delta, to: row, floor: addition.floor, ceiling: addition.ceiling)
        }
    }

    func noCounters(at row: [UInt8]) -> ServiceError {
        ServiceError(.wrongType, "A namespace with keyMetadata has no counters.", key: known(row))
    }
}
