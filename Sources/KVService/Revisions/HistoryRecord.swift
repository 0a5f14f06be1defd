import KVStore

/// The one row of table 16, which a namespace with key metadata has from feature level 6 on.
///
/// Nodes learn of a level at different times. They agree on whether a snapshot has this row, so it is the row that changes
/// how they report revisions.
struct HistoryRecord {
    /// The row's first commit. It stores zero until it is written again.
    let since: Timestamp
    /// The revision of the last compaction, or zero.
    var floor: Timestamp

    var encoded: [UInt8] { Row([since.rawValue, floor.rawValue]).encoded }
}

extension HistoryRecord {
    init?(_ layout: NamespaceKeys, in source: some EntrySource) async throws {
        guard let entry = try await source.get(layout.key(.history)) else { return nil }
        let numbers = try Row(entry, count: 2).numbers
        self.init(since: numbers[0] == 0 ? entry.version : Timestamp(numbers[0]), floor: Timestamp(numbers[1]))
    }
}

extension NamespaceView {
    /// Starts the partitions' index by time, and then writes the ``HistoryRecord`` if it is missing.
    func prepareHistory() async throws {
        guard database.level >= .timelines, !runtime.revisions.isPrepared else { return }
        let now = try await database.snapshot().timestamp
        _ = try await database.commits(in: layout.watched, around: now, upTo: now)
        if namespace.hasKeyMetadata {
            _ = try await database.transact { transaction in
                guard try await HistoryRecord(layout, in: transaction) == nil else { return }
                transaction.put(HistoryRecord(since: .zero, floor: .zero).encoded, at: layout.key(.history))
                transaction.allowDiskReserve()
            }
        }
        runtime.revisions.isPrepared = true
    }
}
