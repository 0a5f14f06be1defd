import KVStore

/// Making keys end with a TTL.
extension NamespaceView {
    func setExpiry(of row: [UInt8], seconds: Int64, in transaction: Transaction) async throws {
        // Cluster time runs up to a tenth fast while it catches up with the clocks.
        let margin = Duration.seconds(1) + min(.seconds(seconds) / 9, .seconds(60))
        let due = try await transaction.startTimestamp().advanced(by: .seconds(seconds) + margin).rawValue.bytes
        let name = row[NamespaceKeys.headerBytes...]
        transaction.put([], at: layout.key(.expiries, due + name))
        transaction.put(due, at: layout.key(.marks, name))
    }

    /// Returns the TTL that a key has left, without the margin, or nil if its mark has no due time.
    static func secondsLeft(by mark: StoredEntry, at now: Timestamp) -> Int64? {
        guard case .bytes(let due) = mark.content, !due.isEmpty else { return nil }
        let total = (Int64(Timestamp(UInt64(bytes: due[...])).milliseconds) - Int64(now.milliseconds)) / 1_000
        let seconds = total - 1 - min(total / 10, 60)
        return min(max(seconds, ServiceLimits.keySeconds.lowerBound), ServiceLimits.keySeconds.upperBound)
    }

    /// Removes the earlier expiries of keys that get a new TTL. Call it after the transaction's other operations.
    ///
    /// The commit outdates every earlier expiry of these keys, so the read needs no validation, and concurrent puts do
    /// not conflict. The ``ExpirySweep`` removes those that it misses.
    func removeExpiries(replacedBy writes: [TransactionRequest.Write], in transaction: Transaction) async throws {
        let names = writes.compactMap { write in if case .seconds = write.lifetime { write.key } else { nil } }
        guard !names.isEmpty else { return }
        let snapshot = try await database.snapshot(at: transaction.startTimestamp())
        let marks = try await snapshot.get(names.map { layout.key(.marks, $0) })
        let expiries = zip(names, marks).compactMap { name, mark -> [UInt8]? in
            // The mark is empty if the key has a lease, or got its TTL below level 7.
            guard case .bytes(let due)? = mark?.content, !due.isEmpty else { return nil }
            return layout.key(.expiries, due + name)
        }
        transaction.deleteIfPossible(expiries)
    }
}
