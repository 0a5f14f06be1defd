import KVStore

/// Stores the range of revisions that clients of a namespace with key metadata may read: when its history began, and up
/// to which revision they have compacted it.
///
/// The record is the one row of table 16, and ``NamespaceView/prepareHistory()`` writes it. In a snapshot without this
/// row, the revision is the snapshot's timestamp. All nodes agree on whether a snapshot has the row, so they report the
/// same revisions.
struct HistoryRecord {
    /// The row's first commit. It stores zero until it is written again.
    let since: Timestamp
    /// The revision of the last compaction, or zero.
    var floor: Timestamp

    static let initial = HistoryRecord(since: .zero, floor: .zero)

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
        guard !runtime.revisions.isPrepared else { return }
        let now = try await database.snapshot().timestamp
        _ = try await database.commits(in: layout.watched, around: now, upTo: now)
        if namespace.hasKeyMetadata {
            _ = try await database.transact { transaction in
                guard try await HistoryRecord(layout, in: transaction) == nil else { return }
                transaction.put(HistoryRecord.initial.encoded, at: layout.key(.history))
                transaction.allowDiskReserve()
            }
        }
        runtime.revisions.isPrepared = true
    }
}
