package import KVStore

/// Runs a request at most once, however often it is sent, and returns the same result each time. This holds while its
/// record exists: ``RequestGarbageCollector`` deletes that 48 hours after the result at the earliest.
///
///     ┌─ one commit ──────────────┐
///     │ the effect                │   A duplicate's insert collides with the record, so its whole
///     │ insert the request record │   commit is refused, and it replays the recorded result.
///     └───────────────────────────┘
///
/// The effect and the record are atomic. The record is only read after a refusal, so the first copy of a request, which
/// is almost always the only one, needs no read.
///
/// A business rejection, which is a ``DomainError`` of the kind `conflict` or `declined`, is also a result. It is
/// recorded in its own commit before it is returned. Otherwise a delayed duplicate could succeed after the caller had
/// been told that the request failed.
package struct IdempotentRequest {
    /// The maximum number of attempts with an unknown outcome before `unknown` is thrown. Also the maximum number of
    /// retries after a transient refusal.
    private static let tries = 2

    package let database: Database
    package let key: RequestKey

    package init(database: Database, key: RequestKey) {
        self.database = database
        self.key = key
    }

    /// The recorded state of a request after a run.
    package struct RunResult {
        /// Nil for a business rejection that `run` has recorded. One that `conclude` records keeps its subject.
        package let subject: RequestSubject?
        package let progress: RequestRecord.Progress
        /// Whether an earlier copy of the request produced this state.
        package let isReplay: Bool
        /// The timestamp of the commit that produced this state.
        package let at: Timestamp
    }

    /// Runs an effect unless the request is already recorded.
    ///
    /// - Parameters:
    ///   - subject: The entity that the effect creates or changes.
    ///   - first: The error from committing a transaction made by ``prepare(_:_:_:)``, or nil if none was attempted.
    ///   - effect: The work to commit together with the record. It may run several times.
    ///   - explain: Maps a refusal by the store and its key to an error. Returns nil if the cause has gone away, so
    ///     that a retry may succeed.
    /// - Throws: A ``DomainError`` that is not recorded as a result, or ``TransactionError``, which is `unknown` if any
    ///   attempt may still take effect.
    package func run(
        _ subject: RequestSubject,
        after first: TransactionError? = nil,
        _ effect: (Transaction) async throws -> RequestRecord.Progress,
        explaining explain: (TransactionError.Refusal, [UInt8]) async throws -> DomainError?
    ) async throws -> RunResult {
        var first = first
        var mayHaveHappened = false
        var tries = 0
        var transientRefusals = 0
        while true {
            do {
                tries += 1
                return try await attempt(subject, after: first.take(), effect, explain)
            } catch is TransientRefusal {
                // This attempt had no effect.
                tries -= 1
                transientRefusals += 1
                if transientRefusals > Self.tries { throw mayHaveHappened ? TransactionError.unknown : .overloaded }
            } catch TransactionError.unknown where tries < Self.tries {
                mayHaveHappened = true
            } catch {
                throw mayHaveHappened ? TransactionError.unknown : error
            }
        }
    }

    /// Prepares the effect and its record as one transaction, which the caller commits.
    package func prepare(
        _ subject: RequestSubject,
        _ progress: RequestRecord.Progress,
        _ effect: (Transaction) throws(TransactionError) -> Void
    ) throws(TransactionError) -> PreparedTransaction {
        try database.prepare { txn throws(TransactionError) in
            try effect(txn)
            try txn.insert(RequestRecord(key.fingerprint, subject, progress), at: key.place)
        }
    }

    /// The cause of a refusal has gone away.
    private struct TransientRefusal: Error {}

    private func attempt(
        _ subject: RequestSubject,
        after first: TransactionError?,
        _ effect: (Transaction) async throws -> RequestRecord.Progress,
        _ explain: (TransactionError.Refusal, [UInt8]) async throws -> DomainError?
    ) async throws -> RunResult {
        let refusal: DomainError
        do {
            if let first { throw first }
            let committed = try await database.transact { txn in
                let progress = try await effect(txn)
                txn.requireNotErased(key.caller)
                try txn.insert(RequestRecord(key.fingerprint, subject, progress), at: key.place)
                return progress
            }
            return RunResult(subject: subject, progress: committed.value, isReplay: false, at: committed.timestamp)
        } catch TransactionError.conflict(key.place.bytes) {
            throw DomainError.requestInFlight
        } catch TransactionError.refused(_, Erasure.key(of: key.caller).bytes) {
            throw DomainError.callerErased
        } catch TransactionError.refused(let reason, let place) {
            if let earlier = try await recorded(of: subject) { return earlier }
            guard place != key.place.bytes, let error = try await explain(reason, place) else {
                throw TransientRefusal()
            }
            refusal = error
        } catch TransactionError.timeIsLate {
            // The request may be a retry of one from before the outage.
            guard let earlier = try await recorded(of: subject) else { throw TransactionError.timeIsLate }
            return earlier
        } catch let error as DomainError {
            if let earlier = try await recorded(of: subject) { return earlier }
            refusal = error
        }
        guard refusal.isFinal else { throw refusal }
        // The record of a refusal is not an effect of the request.
        return try await Database.$commitHook.withValue(nil) { try await record(refusal) }
    }

    private func record(_ refusal: DomainError) async throws -> RunResult {
        let progress = RequestRecord.Progress.concluded(.refused(refusal))
        do {
            let committed = try await database.transact { txn in
                try txn.insert(RequestRecord(key.fingerprint, nil, progress), at: key.place)
            }
            return RunResult(subject: nil, progress: progress, isReplay: false, at: committed.timestamp)
        } catch TransactionError.refused {
            guard let earlier = try await recorded(of: nil) else { throw TransientRefusal() }
            return earlier
        }
    }

    /// Returns the result recorded by an earlier copy of the request or an earlier attempt of this copy, if any.
    ///
    /// - Parameter subject: The entity this copy would create. A record with the same new subject was written by this
    ///   copy, so it is not a replay.
    /// - Throws: ``DomainError/keyReused`` if the recorded request had a different body.
    private func recorded(of subject: RequestSubject?) async throws -> RunResult? {
        let snapshot = try await database.snapshot()
        guard let stored = try await snapshot.record(RequestRecord.self, at: key.place) else { return nil }
        let record = stored.record
        guard key.matches(record) else { throw DomainError.keyReused }
        let isOwn = subject.map { !$0.kind.isPreexisting && $0 == record.subject } ?? false
        return RunResult(subject: record.subject, progress: record.progress, isReplay: !isOwn, at: stored.version)
    }

    /// Records the result of a multi-step request in the transaction that completes it. An existing result is kept.
    ///
    /// - Returns: The recorded result, and its commit timestamp if it was recorded earlier.
    package func conclude(
        _ conclusion: RequestResult,
        in txn: Transaction
    ) async throws(TransactionError) -> (RequestResult, since: Timestamp?) {
        guard let stored = try await txn.record(RequestRecord.self, at: key.place) else {
            throw .unreadable("a request was begun and has no record")
        }
        var record = stored.record
        if case .concluded(let earlier) = record.progress { return (earlier, stored.version) }
        record.progress = .concluded(conclusion)
        txn.put(record, at: key.place)
        return (conclusion, nil)
    }
}
