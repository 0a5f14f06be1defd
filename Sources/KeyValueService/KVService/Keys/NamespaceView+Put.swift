package import KVStore

/// Puts without a lease that need no read. The store lets the unconditional ones share log entries.
extension NamespaceView {
    /// Starts an unconditional put without a task. Keep the permit until `reply` is called.
    ///
    /// - Returns: Nil, without calling `reply`, unless the put is allowed and can be admitted at once.
    package func beginPut(
        _ value: [UInt8],
        at key: [UInt8],
        timeout: Duration,
        trace: String,
        reply: @escaping @Sendable (Result<KeyVersion, KeyValueError>) -> Void
    ) -> Permit? {
        guard let direct = runtime.shared.direct, !lacksSpace, value.count <= maxValueBytes,
            let put = try? scope.put(value, at: scope.stored(key)), let permit = runtime.admitNow(bytes: value.count)
        else { return nil }
        countPut(value, at: key)
        direct.write(put, timeout: timeout, trace: trace) { [runtime] result in
            if case .success = result { runtime.noteSuccess() }
            reply(result)
        }
        return permit
    }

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
                countPut(value, at: key)
                return committed.timestamp
            } catch TransactionError.refused {
                return nil
            }
        }
    }

    private func countPut(_ value: [UInt8], at key: [UInt8]) {
        let envelopeBytes = scope.hasEnvelopes ? KeyRecord.envelopeBytes : 0
        runtime.countWritten(rows: 1, bytes: key.count + envelopeBytes + value.count)
    }
}
