package import KVStore

/// One pass of a ``Backfill`` over a table. Indexes get theirs automatically; ``Capability/backfillScans`` has those
/// of other derived rows. The scans of one backfill run in the order of their declarations.
package struct BackfillScan: Sendable {
    /// Gets one page of rows and the snapshot that they are from, and commits its own transactions.
    ///
    /// It must be idempotent, and must not write from a row that has changed since the snapshot. If it throws, it gets
    /// the page again later.
    package typealias Visitor = @Sendable ([EntryPage.Entry], Snapshot, Database) async throws -> Void

    package let backfill: Backfill
    let table: TableDeclaration
    /// Backfills that must be complete before this one starts.
    let prerequisites: [Backfill]
    let visit: Visitor

    /// - Parameter tables: The scan reads only the first of these declarations.
    package init(
        _ backfill: Backfill,
        over tables: some DeclaredTables,
        after prerequisites: [Backfill] = [],
        visit: @escaping Visitor
    ) {
        self.backfill = backfill
        table = tables.declarations[0]
        self.prerequisites = prerequisites
        self.visit = visit
    }

    /// Returns the scans that build the indexes of a table's records.
    static func ofIndexes(of table: TableDeclaration) -> [BackfillScan] {
        let indexes = table.records?.indexes ?? []
        var seen: Set<Backfill> = []
        return indexes.compactMap(\.backfill).filter { seen.insert($0).inserted }.map { backfill in
            let builder = IndexBuilder(indexes: indexes.filter { $0.backfill == backfill })
            return BackfillScan(backfill, over: table) { rows, _, database in try await builder.add(rows, in: database)
            }
        }
    }
}

/// Writes the index entries of existing records.
private struct IndexBuilder {
    private typealias Batch = [(record: EntryPage.Entry, entries: [IndexEntry])]

    let indexes: [IndexDefinition]

    func add(_ records: [EntryPage.Entry], in database: Database) async throws {
        var batch = Batch()
        var operations = 0
        for record in records {
            let entries = try entries(of: record)
            if entries.isEmpty { continue }
            if operations + entries.count + 1 > TransactionLimits.operations {
                try await commit(batch, in: database)
                batch = []
                operations = 0
            }
            batch.append((record, entries))
            operations += entries.count + 1
        }
        if !batch.isEmpty { try await commit(batch, in: database) }
    }

    private func commit(_ batch: Batch, in database: Database) async throws {
        do {
            _ = try await database.transact { txn in
                for (record, entries) in try await incomplete(batch, in: database) {
                    txn.check(record.key, .hasVersion(record.entry.version))
                    for entry in entries { txn.put(entry.value, at: entry.key.bytes) }
                }
            }
        } catch TransactionError.refused(.checkFailed, _) {
            // A writer adds only the entries that differ, so a changed record may still lack its other entries.
            try await retry(batch.map(\.record.key), in: database)
        }
    }

    /// Returns the records that lack an entry. A node that loses a race for a batch thus waits for the winner and then
    /// writes nothing, where a blind retry would take the locks that the winner needs.
    private func incomplete(_ batch: Batch, in database: Database) async throws -> Batch {
        var stored = try await database.snapshot().get(batch.flatMap { $0.entries.map(\.key.bytes) })[...]
        return batch.filter { _, entries in
            defer { stored.removeFirst(entries.count) }
            return zip(entries, stored).contains { $1?.content != .bytes($0.value) }
        }
    }

    /// Reads and commits each half again, so that one changed record does not cost a commit for each of the others.
    private func retry(_ keys: [[UInt8]], in database: Database) async throws {
        if keys.count == 1 { return try await addCurrent(at: keys[0], in: database) }
        for half in [keys[..<(keys.count / 2)], keys[(keys.count / 2)...]] {
            let current = zip(half, try await database.snapshot().get(Array(half)))
            try await add(current.compactMap { key, entry in entry.map { .init(key: key, entry: $0) } }, in: database)
        }
    }

    /// A transaction that reads takes locks after a few conflicts, so a busy record cannot starve the backfill.
    private func addCurrent(at key: [UInt8], in database: Database) async throws {
        _ = try await database.transact { txn in
            guard let current = try await txn.get(key) else { return }
            for entry in try entries(of: .init(key: key, entry: current)) { txn.put(entry.value, at: entry.key.bytes) }
        }
    }

    private func entries(of record: EntryPage.Entry) throws -> [IndexEntry] {
        let row = try ScannedEntry(record)
        return try indexes.flatMap { try $0.entries(row) }
    }
}
