package import KVStore

extension NamespaceView {
    /// Puts a key with metadata, and without a lease, in one round trip. The partition completes the metadata, so
    /// unconditional puts to one key never conflict.
    ///
    /// - Returns: The timestamp of the commit. Nil if nothing has changed, because the condition does not hold or the
    ///   put is not allowed. A ``RecordTransaction`` then finds out which.
    package func putWithoutReading(
        _ value: [UInt8],
        at key: [UInt8],
        if condition: TransactionDraft.Condition? = nil
    ) async throws -> Timestamp? {
        precondition(namespace.hasKeyMetadata, "only a namespace with metadata has records")
        guard (try? checkSpace()) != nil else { return nil }
        let row = try scope.stored(key)
        let envelope = try KeyRecord.envelope(value, after: nil, lease: nil)
        return try await keys.admitted(bytes: value.count) {
            do {
                let committed = try await database.transact { transaction in
                    if let condition { transaction.check(row, condition) }
                    transaction.putCounted(envelope, at: row)
                }
                runtime.countWritten(rows: 1, bytes: key.count + envelope.count)
                return committed.timestamp
            } catch TransactionError.refused {
                return nil
            }
        }
    }
}
