import KVStore

/// One round of storing a namespace's ``QuietRecord``s. After a failure, the watches report them again.
struct QuietRecorder {
    private static let batchSize = 100
    /// Larger records are read and written alone.
    private static let smallRecordBytes = 8 << 10

    private let view: NamespaceView
    private var bytesLeft = QuietRanges.maxBytesPerRound
    /// Watches that were created together share the lookup.
    private var lastLookup: (revision: Timestamp, keys: [[UInt8]]?)?

    private var database: Database { view.database }

    init(_ view: NamespaceView) { self.view = view }

    /// Stores the periods that this node's watches have noted.
    mutating func store() async throws {
        let noted = view.runtime.quietRanges.take()
        for batch in noted.batches(of: Self.batchSize) where bytesLeft > 0 {
            let present = try await view.present()
            // The present revision does not expire, so an idle namespace needs no records.
            let needed = batch.filter { $0.periods[0].first < present.revision }
            for record in try await store(needed, upTo: Self.smallRecordBytes, present) where bytesLeft > 0 {
                _ = try await store([record], upTo: TransactionLimits.largeValueBytes, present)
            }
        }
    }

    /// Deletes the records that end in the expired history.
    func sweep() async throws {
        let snapshot = try await database.snapshot()
        let horizon = horizon(of: snapshot)
        try await snapshot.scanPages(view.layout.range(.quietRanges), limit: Self.batchSize) { page in
            let expired = try page.filter { try QuietRecord($0.entry).periods.allSatisfy { $0.through < horizon } }
            if expired.isEmpty { return true }
            _ = try await database.transact { transaction in
                for item in expired {
                    transaction.check(item.key, .hasVersion(item.entry.version))
                    transaction.delete(item.key)
                }
            }
            return true
        }
    }

    /// Returns those whose rows are larger than `maxBytes`, and were not written.
    private mutating func store(
        _ noted: [QuietRecord],
        upTo maxBytes: Int,
        _ present: Present
    ) async throws -> [QuietRecord] {
        if noted.isEmpty { return [] }
        let keys = noted.map { QuietRecord.key(of: $0.range, view.layout) }
        var large: [QuietRecord] = []
        let written = try await database.transact { transaction in
            large = []
            var bytes = 0
            for (index, entry) in try await transaction.get(keys, valueBytes: maxBytes).enumerated() {
                guard entry?.omittedBytes ?? 0 == 0,
                    case let row = try await merge(noted[index], into: entry, present).encoded, row.count <= maxBytes
                else {
                    large.append(noted[index])
                    continue
                }
                transaction.put(row, at: keys[index])
                bytes += row.count
            }
            // A purge must be the last to write the namespace's rows.
            transaction.check(Catalog.key(.deleted, view.namespace.id), .isAbsent)
            try await view.confirmExists()
            return bytes
        }
        bytesLeft -= written.value
        return large
    }

    private mutating func merge(
        _ noted: QuietRecord,
        into entry: StoredEntry?,
        _ present: Present
    ) async throws -> QuietRecord {
        var record = try QuietRecord(of: noted.range, entry)
        for var period in noted.periods {
            if let known = record.period(containing: period.first) {
                period.first = known.first
                period.keys = known.keys
            } else if let keys = try await keys(writtenAt: period.first, present)?.filter(noted.range.contains),
                keys.reduce(0, { $0 + $1.count }) <= QuietRecord.maxKeyBytes
            {
                period.keys = keys
            } else {
                period.first = period.first.next
            }
            record.add(period)
        }
        record.removePeriods(endingBefore: horizon(of: present.snapshot))
        return record
    }

    /// Returns nil if the history no longer has them.
    private mutating func keys(writtenAt revision: Timestamp, _ present: Present) async throws -> [[UInt8]]? {
        if let lastLookup, lastLookup.revision == revision { return lastLookup.keys }
        let keys = try await view.commits(around: revision, present, listsKeys: true)?.keys
        lastLookup = (revision, keys)
        return keys
    }

    private func horizon(of snapshot: Snapshot) -> Timestamp {
        snapshot.timestamp.retreated(by: view.runtime.shared.retention)
    }
}
