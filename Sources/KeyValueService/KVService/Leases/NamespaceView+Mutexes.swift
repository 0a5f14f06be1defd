package import KVStore

/// The mutexes of etcd's clients. Each contender creates an empty key with its lease under the mutex's prefix, and the
/// oldest key holds it. They are ordinary keys with metadata, so these functions only save reads; see
/// ``beginGuess(trace:_:reply:)``.
extension NamespaceView {
    /// Records that a snapshot had only one of a mutex's keys.
    package func noteSoleContender(_ key: [UInt8], among contenders: KeySelection, at timestamp: Timestamp) {
        guard let row = try? scope.stored(key), let range = try? scope.stored(contenders) else { return }
        runtime.mutexes.noteSoleContender(row, in: range, at: timestamp)
    }

    /// Creates a contender's key again, if it was recently the only one. The commit checks that the key is absent and
    /// that no other contender has come since, so the record in the reply is the only one among `contenders`.
    package func beginRetaking(
        _ key: [UInt8],
        among contenders: KeySelection,
        lease id: LeaseID,
        trace: String,
        reply: @escaping GuessReply<KeyRecord>
    ) -> Permit? {
        let cache = runtime.mutexes
        guard let row = try? scope.stored(key), let range = try? scope.stored(contenders), range.contains(row),
            let since = cache.takeSoleTimestamp(of: row, in: range),
            since > database.estimatedNow.retreated(by: LockVacancy.maxAge), let lease = try? cachedLease(id),
            let envelope = try? KeyRecord.envelope([], after: nil, lease: id)
        else { return nil }
        return beginGuess(trace: trace) { transaction in
            for others in [KeyRange(range.lower, row), KeyRange(row + [0], range.upper)] where !others.isEmpty {
                transaction.require(others, unchangedSince: since)
            }
            try insert(envelope, at: row, reattachingTo: lease, in: transaction)
        } reply: { [database] result in
            switch result {
            case .success(let timestamp?):
                cache.noteSoleContender(row, in: range, at: timestamp)
                reply(.success(try? KeyRecord(key: key, StoredEntry(.bytes(envelope), version: timestamp))))
            case .success(nil):
                cache.noteWrongGuess(in: range, at: database.estimatedNow)
                reply(.success(nil))
            case .failure(let error): reply(.failure(error))
            }
        }
    }

    /// Deletes a key with metadata, such as a contender's, on the guess that it exists.
    package func beginDelete(_ key: [UInt8], trace: String, reply: @escaping GuessReply<Timestamp>) -> Permit? {
        guard let row = try? scope.stored(key) else { return nil }
        return beginGuess(trace: trace) { transaction in
            transaction.check(row, .exists)
            transaction.delete(row)
            transaction.allowDiskReserve()
        } reply: { [runtime] result in
            // Counting deletions has the namespace measured again.
            if case .success(_?) = result { runtime.countWritten(rows: 1, bytes: 0) }
            reply(result)
        }
    }

    /// Inserts a key whose attachment to the lease remains from its previous life.
    private func insert(
        _ envelope: [UInt8],
        at row: [UInt8],
        reattachingTo lease: Lease,
        in transaction: Transaction
    ) throws {
        try checkSpace()
        transaction.check(layout.key(.leases, lease.id), .exists)
        transaction.check(layout.attachment(of: row, to: lease.id), .exists)
        try transaction.insert(envelope, at: row)
        try attach(key: row, to: lease, isNew: false, in: transaction)
        runtime.countWritten(rows: 4, bytes: row.count + envelope.count)
    }
}
