package import DomainCore
package import KVStore

/// A node's part in backups: it reads all keys at one timestamp, a page at a time, and records the latest backup.
///
/// `galactl` requests the pages and writes the files. A node keeps no state between pages, so each page can come from
/// another node. Each page *pins* the timestamp for ten more minutes, so that the store keeps its versions. The
/// continuous backup (`galactl backup follow`) also requests the ``BackupChanges`` between two checkpoints.
///
/// The other types of this module are:
///
/// - ``ContinuousBackups``, which keeps a ``ContinuousBackupRecord`` for each destination and admits one continuous
///   backup to it.
/// - ``BackupHealth``, which judges a destination for `galactl doctor`.
/// - ``ClusterRestore``, which fills a new cluster from a backup. ``RestoreState`` records its progress.
package struct Backups: Sendable {
    /// Entries for each scan. At this size, the leader reads from an engine snapshot instead of on its main loop.
    private static let scanEntries = 2_500
    private static let pageBytes = 2 << 20
    private static let pageScans = 16

    let database: Database

    package init(_ database: Database) { self.database = database }

    /// Returns the entries from a key on, and keeps the timestamp pinned. A page may be empty and still have a
    /// successor.
    ///
    /// - Parameters:
    ///   - key: The `next` of the previous page, or nil for the first.
    ///   - end: The first key that is not wanted.
    package func page(
        at timestamp: Timestamp,
        from key: [UInt8]?,
        upTo end: [UInt8] = KeySpace.everything.upper
    ) async throws(TransactionError) -> EntryPage {
        // A cluster that cannot write, because its disks are full, needs a backup most.
        try? await database.pin(timestamp)
        let snapshot = try await database.snapshot(at: timestamp)
        var entries: [EntryPage.Entry] = []
        var next: [UInt8]? = key ?? KeySpace.everything.lower
        var bytes = 0
        for _ in 0..<Self.pageScans {
            guard let from = next, bytes < Self.pageBytes else { break }
            let page = try await snapshot.scan(KeyRange(from, end), limit: Self.scanEntries)
            for item in page.entries {
                bytes += item.key.count
                if case .bytes(let value) = item.entry.content { bytes += value.count }
            }
            entries += page.entries
            next = page.next
        }
        return EntryPage(entries: entries, next: next)
    }

    /// Records that the backup at a timestamp is complete, and ends its pin.
    package func complete(_ timestamp: Timestamp, isOnDataDisk: Bool = false) async throws {
        _ = try await database.transact { txn in
            txn.allowDiskReserve()
            var latest = try await txn.record(LatestBackup.self, at: LatestBackup.key)?.record ?? LatestBackup()
            guard latest.timestamp < timestamp else { return }
            latest.timestamp = timestamp
            latest.isOnDataDisk = isOnDataDisk
            txn.put(latest, at: LatestBackup.key)
        }
        try await database.unpin(timestamp)
    }

    /// Records whether a single backup has stored the settings of a folder.
    package func recordSettings(in folder: String, error: String?) async throws {
        _ = try await database.transact { txn in
            txn.allowDiskReserve()
            try await txn.reportSettings(in: folder, error: error)
        }
    }

    /// Returns the timestamp of the backup that this cluster was restored from, if any.
    package func origin(in snapshot: Snapshot) async throws(TransactionError) -> Timestamp? {
        try await snapshot.record(RestoreState.self, at: RestoreState.key)?.record.source?.timestamp
    }

    /// Returns the latest complete backup, if there is one.
    package func latest(in snapshot: Snapshot) async throws(TransactionError) -> LatestBackup? {
        try await snapshot.record(LatestBackup.self, at: LatestBackup.key)?.record
    }
}

package struct LatestBackup: Record {
    static let key = DomainKey(.settings, in: Bucket(0)).appending("backup")

    package fileprivate(set) var timestamp = Timestamp.zero
    /// Whether the backup would be lost together with the data of the node that recorded it.
    package fileprivate(set) var isOnDataDisk = false
    package var unknownFields = UnknownFields()

    init() {}

    package init(from reader: inout RecordReader) throws(RecordError) {
        timestamp = Timestamp(try reader.number(1))
        isOnDataDisk = try reader.flag(ifPresent: 2) ?? false
    }

    package func write(to writer: inout RecordWriter) {
        writer.number(1, timestamp.rawValue)
        writer.flag(2, isOnDataDisk ? true : nil)
    }
}
