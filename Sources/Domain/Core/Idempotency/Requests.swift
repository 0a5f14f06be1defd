public import KVStore

/// Runs idempotent requests and looks up their outcomes.
public struct Requests: Sendable {
    private let database: Database

    public init(_ services: Services) { database = services.database }

    /// The state of a request.
    public enum Outcome: Hashable, Sendable {
        /// The request has a final result.
        case concluded(RequestResult)
        /// The request is in progress. Its top-up, if it has one, holds the current state.
        case begun(TransferID?)
        /// The request is in progress. Its payment holds the current state.
        case paying(PaymentID)
        /// The request is in progress. Its refund holds the current state.
        case refunding(RefundID)
        /// There is no record: the request has not taken effect so far, or its record has expired. See
        /// ``RequestGarbageCollector/kept``.
        case absent
    }

    /// Returns the state of a caller's request.
    public func outcome(caller: UserID, route: String, key: String) async throws(TransactionError) -> Outcome {
        let snapshot = try await database.snapshot()
        let place = RequestKey.place(caller: caller, route: route, key: key)
        guard let record = try await snapshot.record(RequestRecord.self, at: place)?.record else { return .absent }
        if case .concluded(let conclusion) = record.progress { return .concluded(conclusion) }
        if let id: PaymentID = record.subject?.id(of: .payment) { return .paying(id) }
        if let id: RefundID = record.subject?.id(of: .refund) { return .refunding(id) }
        return .begun(record.subject?.id(of: .topUp))
    }

    /// Runs a single-commit request, idempotently if it has a key.
    ///
    /// Without a key, nothing is recorded and an unknown outcome is not retried. With a key, a ``DomainError`` of the
    /// kind `conflict` or `declined` is not thrown: it is recorded and returned as a refusal, which each retry replays.
    ///
    /// - Parameter explain: Maps a refusal by the store and its key to an error.
    package func run(
        _ key: RequestKey?,
        _ subject: RequestSubject,
        _ effect: (Transaction) async throws -> RecordedResponse,
        explaining explain: (TransactionError.Refusal, [UInt8]) async throws -> DomainError? = { _, _ in nil }
    ) async throws -> IdempotentResult {
        guard let key else {
            do {
                let committed = try await database.transact(effect)
                return IdempotentResult(.answered(committed.value), isReplay: false, at: committed.timestamp)
            } catch TransactionError.refused(let reason, let place) {
                if let error = try await explain(reason, place) { throw error }
                throw TransactionError.refused(reason, key: place)
            }
        }
        let once = IdempotentRequest(database: database, key: key)
        let result = try await once.run(
            subject,
            { txn in .concluded(.answered(try await effect(txn))) },
            explaining: explain
        )
        guard case .concluded(let conclusion) = result.progress else {
            throw TransactionError.unreadable("a single-commit request is recorded as in progress")
        }
        return IdempotentResult(conclusion, isReplay: result.isReplay, at: result.at)
    }
}
