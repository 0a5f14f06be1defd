import APISharedServices
import KVService
import KVStore

/// Removes the expired outcomes of `/v1/kv/transactions`. ``MaintenanceService`` runs it, one page at a time.
struct TransactionRecordCollector: Sendable {
    /// The minimum retention, during which an ID can be retried safely.
    static let kept = RequestGarbageCollector.kept
    private static let pageEntries = 200

    let database: Database

    /// Processes one page of records.
    ///
    /// - Parameter key: The key to resume from, or nil to start a pass.
    /// - Returns: The number of records removed, and the key to resume from, which is nil at the end of the pass.
    func step(from key: [UInt8]?) async throws -> (removed: Int, next: [UInt8]?) {
        let snapshot = try await database.snapshot()
        let all = TransactionRecord.operatorRange
        let page = try await snapshot.scan(KeyRange(key ?? all.lower, all.upper), limit: Self.pageEntries)
        let expired = page.entries.filter { item in
            snapshot.timestamp.instant.duration(since: item.entry.version.instant) > Self.kept
        }
        return (try await database.removeUnchanged(expired), page.next)
    }
}
