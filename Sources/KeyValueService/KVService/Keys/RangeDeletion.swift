package import KVStore

/// Deletes, in batches and in key order, the keys of a selection that have not been written since a timestamp.
///
/// Each deletion is conditional on the key's version. So a batch can be repeated after any error, and one that commits
/// late spares a newer write too. Each batch has its own snapshot, because all may take longer than the retention.
package struct RangeDeletion {
    /// A check and a deletion each.
    private static let maxBatchKeys = TransactionLimits.operations / 2

    private let view: NamespaceView
    private let began: Timestamp
    private var rest: KeyRange?
    /// Halved after a concurrent write, so that a busy range does not refuse every batch.
    private var batchKeys = maxBatchKeys
    /// The keys of the batches whose outcome is unknown. Those that are gone count as deleted. Its order has no effect.
    private var uncertain: Set<[UInt8]> = []
    package private(set) var mayHaveDeleted = false

    package var isFinished: Bool { rest == nil }

    package init(of selection: KeySelection, unchangedSince began: Timestamp, in view: NamespaceView) throws {
        let range = try view.scope.stored(selection)
        self.view = view
        self.began = began
        rest = range.isEmpty ? nil : range
    }

    /// Returns the keys that it has deleted. There may be none before it is finished.
    package mutating func deleteBatch() async throws -> Set<[UInt8]> {
        guard let range = rest else { return [] }
        try Task.checkCancellation()
        let keys = view.keys
        do {
            let deleted = try await keys.admitted(bytes: 256 * batchKeys, reading: 1) {
                try await deleteFirstKeys(of: range)
            }
            batchKeys = min(2 * batchKeys, Self.maxBatchKeys)
            return Set(deleted.compactMap(view.scope.known))
        } catch TransactionError.refused {
            batchKeys = max(1, batchKeys / 2)
            return []
        }
    }

    private mutating func deleteFirstKeys(of range: KeyRange) async throws -> Set<[UInt8]> {
        let page = try await view.keys.snapshot(at: nil).scan(range, ScanLimit(entries: batchKeys, valueBytes: 0))
        // A recovery may have lost earlier batches.
        try view.runtime.checkCurrent(epoch: view.namespace.epoch)
        let old = page.entries.filter { $0.entry.version <= began }
        let batch = try await old.deleteFirstBatch(sizedBy: \.entry.storedBytes) { try await delete($0) }
        let next = batch.count < old.count ? old[batch.count].key : page.next
        rest = next.map { KeyRange($0, range.upper) }
        let settled = uncertain.filter(KeyRange(range.lower, next ?? range.upper).contains)
        uncertain.subtract(settled)
        return settled.subtracting(page.entries.map(\.key)).union(batch.map(\.key))
    }

    private mutating func delete(_ batch: [EntryPage.Entry]) async throws {
        if batch.isEmpty { return }
        // This has the namespace measured again.
        defer { view.runtime.countWritten(rows: 1, bytes: 0) }
        do {
            _ = try await view.database.transact { transaction in
                for item in batch {
                    transaction.check(item.key, .hasVersion(item.entry.version))
                    transaction.delete(item.key)
                }
                transaction.allowDiskReserve()
            }
            mayHaveDeleted = true
        } catch TransactionError.unknown {
            mayHaveDeleted = true
            uncertain.formUnion(batch.map(\.key))
            throw TransactionError.unknown
        }
    }
}
