/// A transaction without reads, ready to be committed.
///
/// It is for callers outside a task. Unlike ``Database/transact(patience:_:)``, it is not retried after a conflict.
public struct PreparedTransaction: Sendable {
    let draft: TransactionDraft
    let attempt: TransactionAttempt
}

extension Database {
    /// Builds a transaction without committing it.
    ///
    /// - Throws: The error thrown by `body`.
    public func prepare(
        _ body: (Transaction) throws(TransactionError) -> Void
    ) throws(TransactionError) -> PreparedTransaction {
        let transaction = Transaction(
            backend,
            attempt: backend.attempt(age: nil),
            isLocking: false,
            // The body is synchronous, so the deadline is unused.
            deadline: .zero
        )
        try body(transaction)
        try transaction.requireCurrentTime()
        return PreparedTransaction(draft: transaction.draft, attempt: transaction.attempt)
    }

    /// Makes one attempt to commit.
    ///
    /// - Throws: ``TransactionError``. After `conflict`, nothing has changed and another attempt may succeed.
    public func commit(
        _ prepared: PreparedTransaction,
        patience: Duration = .seconds(5)
    ) async throws(TransactionError) -> Timestamp {
        defer { ReadScope.renew() }
        return try await backend.commit(prepared.draft, prepared.attempt, patience: patience)
    }

    /// Makes one attempt to commit, with a callback instead of a task.
    ///
    /// - Parameters:
    ///   - trace: The trace id of the client request; see ``RequestTrace``.
    ///   - reply: Called once, on any thread.
    /// - Returns: False, without doing anything, if the backend does not support callbacks.
    public func commit(
        _ prepared: PreparedTransaction,
        patience: Duration,
        trace: String,
        reply: @escaping @Sendable (Result<Timestamp, TransactionError>) -> Void
    ) -> Bool {
        backend.commit(prepared.draft, prepared.attempt, patience: patience, trace: trace, reply: reply)
    }
}
