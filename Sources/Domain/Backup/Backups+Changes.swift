package import KVStore

/// A part of the writes to a range between two checkpoints.
package struct BackupChanges: Sendable {
    package struct Row: Hashable, Sendable {
        package let key: [UInt8]
        /// Nil if the key does not exist.
        package let entry: StoredEntry?
    }

    /// In key order. They replace the rows of earlier parts.
    package let rows: [Row]
    /// The cursor for the next part; nil after the last one.
    package let next: Timestamp?
}

extension Backups {
    /// Keeps each response short, because a leader reads the values on its loop.
    package static let changesPerPartition = 2_000

    /// Returns the keys within a range at which a partition begins, as far as this node knows.
    package func cuts(in range: KeyRange = KeySpace.everything) -> [[UInt8]] {
        var cuts: [[UInt8]] = []
        while let upper = database.partitionRange(of: cuts.last ?? range.lower)?.upper, range.contains(upper) {
            cuts.append(upper)
        }
        return cuts
    }

    /// Returns writes after a cursor. A copy of the range at the cursor that applies all parts equals the range at the
    /// checkpoint, with its versions.
    ///
    /// It pins nothing, so a continuous backup that cannot store its changes costs no disk space.
    ///
    /// - Parameters:
    ///   - checkpoint: A timestamp that the cluster has issued, after the cursor.
    ///   - limit: The number of keys for each partition.
    /// - Throws: `snapshotTooOld` if the cursor is older than the retention.
    package func changes(
        in range: KeyRange,
        after cursor: Timestamp,
        through checkpoint: Timestamp,
        limit: Int = changesPerPartition
    ) async throws(TransactionError) -> BackupChanges {
        let changes = try await database.changes(in: range, after: cursor, limit: limit * (cuts(in: range).count + 1))
        var rows = changes.entries.filter { $0.timestamp <= checkpoint }.map {
            BackupChanges.Row(key: $0.key, entry: $0.entry)
        }
        // The feed reports only a key's last write, which may hide one at or below the checkpoint.
        let overtaken = changes.entries.filter { $0.timestamp > checkpoint }.map(\.key)
        if !overtaken.isEmpty {
            let snapshot = try await database.snapshot(at: checkpoint)
            for start in stride(from: 0, to: overtaken.count, by: TransactionLimits.operations) {
                let keys = Array(overtaken[start...].prefix(TransactionLimits.operations))
                let entries = try await snapshot.get(keys)
                rows += zip(keys, entries).map { BackupChanges.Row(key: $0, entry: $1) }
            }
        }
        rows.sort { $0.key.lexicographicallyPrecedes($1.key) }
        return BackupChanges(rows: rows, next: changes.next < checkpoint ? changes.next : nil)
    }
}
