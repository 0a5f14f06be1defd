/// The store's client interface: strictly serializable transactions over any keys, from any thread of any node.
///
///     let receipt = try await database.transact { txn in
///         try txn.add(-500, to: wallet, floor: 0)
///         try txn.add(500, to: cause)
///         try txn.insert(record, at: gift)
///     }
///
/// **Retries.** After a conflict, the closure runs again on a newer snapshot, until the deadline. It must therefore
/// have no side effects. After ``lockingAfter`` conflicts it takes locks on what it reads, so that it finishes even
/// under heavy contention. A burst on one of the domain's keys first waits in a queue.
///
/// **Outcomes.** A normal return means committed and durable. Every error except `unknown` means that nothing changed
/// and nothing will. To run exactly once despite `unknown`, a transaction inserts a record under an idempotency key and
/// is retried with the same key.
public struct Database: Sendable {
    /// The number of failed attempts after which a transaction takes locks.
    public static let lockingAfter = 3

    let backend: any TransactionBackend
    private let permanentKeys = PermanentKeys()

    public init(_ backend: any TransactionBackend) { self.backend = backend }

    /// The cluster's feature level, which determines the formats that may be written. Reading it is cheap and
    /// thread-safe. It may lag, and it never decreases.
    public var level: FeatureLevel { backend.level }

    /// Runs a transaction, retrying after conflicts until the timeout `patience` expires.
    ///
    /// - Throws: ``TransactionError``, or the error thrown by `body`, in which case nothing changes.
    public func transact<Value>(
        patience: Duration = .seconds(5),
        _ body: (Transaction) async throws -> Value
    ) async throws -> Committed<Value> {
        let deadline = backend.now + min(patience, TransactionLimits.longestPatience)
        var attempt = backend.attempt(age: nil)
        var timeoutError = TransactionError.overloaded
        var contention = Contention()
        var permit = RetryPermit()
        defer { permit.release() }
        let scope = ReadScope.of(self)
        while true {
            let transaction = Transaction(
                backend,
                attempt: attempt,
                isLocking: contention.needsLockingReads,
                deadline: deadline,
                permanentKeys: permanentKeys,
                scope: contention.needsLocks ? nil : scope
            )
            do {
                return try await run(body, transaction, after: contention, deadline, scope)
            } catch is OutdatedAttempt {
                scope?.discard()
            } catch {
                scope?.discard()
                guard case TransactionError.conflict(let key) = error else { throw error }
                // Without a key, the attempt was only too slow.
                if !key.isEmpty { timeoutError = .conflict(key: key) }
                guard backend.remaining(until: deadline) > .zero else { throw timeoutError }
                if !permit.expectsConflict(on: key) { contention.noteConflict(on: key, of: transaction) }
                if key.first == KeySpace.domain, transaction.rewrites(key) {
                    try await permit.acquire(for: key, from: backend, until: deadline)
                    scope?.discard()
                }
            }
            attempt = backend.attempt(age: attempt.age)
        }
    }

    /// An attempt on an outdated snapshot has not committed, so it says nothing about the present.
    private struct OutdatedAttempt: Error {}

    private func run<Value>(
        _ body: (Transaction) async throws -> Value,
        _ transaction: Transaction,
        after contention: Contention,
        _ deadline: MonotonicTime,
        _ scope: ReadScope?
    ) async throws -> Committed<Value> {
        let value: Value
        let draft: TransactionDraft
        var waitingHook: (any CommitHook)?
        do {
            if contention.needsLocks { try await transaction.lock(contention.keys, and: contention.ranges) }
            value = try await body(transaction)
            if let hook = Self.commitHook { waitingHook = try await transaction.run(hook) }
            if let failure = transaction.lockFailure { throw failure }
            try transaction.requireCurrentTime()
            draft = transaction.draft
            do throws(FieldError) { try draft.validate() } catch { throw TransactionError.invalid(error) }
        } catch {
            backend.abandon(transaction.attempt)
            if transaction.isOutdated { throw OutdatedAttempt() }
            throw error
        }
        let isReadOnly = draft.changes.isEmpty && draft.checks.isEmpty
        if transaction.isOutdated, isReadOnly || transaction.hasUsedTime {
            backend.abandon(transaction.attempt)
            throw OutdatedAttempt()
        }
        if isReadOnly, transaction.attempt.primary == nil {
            // Snapshot reads are consistent at one timestamp, which is after every earlier acknowledged commit. Locking
            // reads happen at different times, so only a commit proves that no lock expired before the last of them.
            backend.abandon(transaction.attempt)
            return Committed(value: value, at: draft.start ?? .zero)
        }
        let timeout = backend.remaining(until: deadline)
        let generation = scope?.generation ?? 0
        let timestamp: Timestamp
        do throws(TransactionError) {
            timestamp = try await backend.commit(draft, transaction.attempt, patience: timeout)
        } catch {
            ReadScope.renew()
            if transaction.isOutdated, case .refused = error { throw OutdatedAttempt() }
            throw error
        }
        waitingHook?.didCommit()
        if let scope { scope.advance(to: timestamp, by: transaction, sentIn: generation) } else { ReadScope.renew() }
        return Committed(value: value, at: timestamp)
    }

    /// Whether both are copies of one value.
    func isSame(as other: Database) -> Bool { permanentKeys === other.permanentKeys }

    /// Returns a read-only snapshot, at the current time or at an earlier timestamp. Its reads block no writers. Reads
    /// at a timestamp that the store has not issued yet are refused.
    public func snapshot(
        at timestamp: Timestamp? = nil,
        patience: Duration = .seconds(5)
    ) async throws(TransactionError) -> Snapshot {
        if let timestamp { return Snapshot(backend, at: timestamp) }
        if let scope = ReadScope.of(self) { return try await scope.snapshot(timeout: patience) }
        return Snapshot(backend, at: try await backend.timestamp(patience: patience))
    }
}

/// The result of a committed transaction.
public struct Committed<Value> {
    /// The value that the closure returned.
    public let value: Value
    /// The transaction's position in the serial order. Zero if it neither read nor wrote anything.
    public let timestamp: Timestamp

    init(value: Value, at timestamp: Timestamp) {
        self.value = value
        self.timestamp = timestamp
    }
}

extension Committed: Sendable where Value: Sendable {}
