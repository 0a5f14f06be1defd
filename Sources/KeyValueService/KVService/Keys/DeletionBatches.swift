import KVStore

extension Array {
    /// Passes the first rows to `delete`, and returns them. The batch is halved while the disks lack the space to copy
    /// its values: disks that admit any deletion admit that of one value.
    func deleteFirstBatch(
        sizedBy valueBytes: (Element) -> Int,
        _ delete: ([Element]) async throws -> Void
    ) async throws -> [Element] {
        var batch = prefix(costing: Attachment.batchBytes, valueBytes)
        while true {
            do {
                try await delete(batch)
                return batch
            } catch TransactionError.diskFull where batch.count > 1 {
                batch.removeLast(batch.count / 2)
            }
        }
    }
}
