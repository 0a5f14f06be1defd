import ModelStore
import NIOConcurrencyHelpers

@testable import KVStore

/// Runs `interruption` just before the first matching transaction commits.
struct InterruptedBackend: ForwardingBackend {
    let model: ModelBackend
    /// Selects the transaction by the keys that it writes.
    let isAwaited: @Sendable ([[UInt8]]) -> Bool
    let interruption: @Sendable () async -> Void
    /// Whether only transactions that may use the disk reserve are committed.
    var isFull = false
    private let hasHappened = NIOLockedValueBox(false)

    init(
        _ model: ModelBackend,
        before isAwaited: @escaping @Sendable ([[UInt8]]) -> Bool,
        _ interruption: @escaping @Sendable () async -> Void
    ) {
        self.model = model
        self.isAwaited = isAwaited
        self.interruption = interruption
    }

    func commit(
        _ draft: TransactionDraft,
        _ attempt: TransactionAttempt,
        patience: Duration
    ) async throws(TransactionError) -> Timestamp {
        if isFull, !DraftParts(draft).fitsReserve { throw .diskFull }
        let isFirst =
            isAwaited(draft.changes.map(\.key))
            && hasHappened.withLockedValue { happened in
                defer { happened = true }
                return !happened
            }
        if isFirst { await interruption() }
        return try await model.commit(draft, attempt, patience: patience)
    }
}
