public import KVStore

extension Database {
    /// Deletes entries atomically, unless any of them has changed since it was read.
    ///
    /// - Returns: The number of entries deleted: all or none.
    public func removeUnchanged(_ entries: [EntryPage.Entry]) async throws -> Int {
        if entries.isEmpty { return 0 }
        do {
            _ = try await transact { txn in
                for entry in entries {
                    txn.check(entry.key, .hasVersion(entry.entry.version))
                    txn.delete(entry.key)
                }
            }
            return entries.count
        } catch TransactionError.refused {
            // Lost a race. The next scan finds the remaining entries.
            return 0
        }
    }
}
