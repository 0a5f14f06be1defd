import KVStore
import ModelStore
import NIOConcurrencyHelpers

/// One process's view of the store. After the crash, its calls have no effect.
final class CrashableNode: ForwardingBackend {
    let model: ModelBackend
    private let state = NIOLockedValueBox(false)
    private let ledKeys: Set<[UInt8]>?

    /// - Parameter ledKeys: Nil if the node leads all keys.
    init(_ model: ModelBackend, leading ledKeys: Set<[UInt8]>? = nil) {
        self.model = model
        self.ledKeys = ledKeys
    }

    var isDead: Bool { state.withLockedValue { $0 } }

    /// Simulates a trap.
    func die() -> any Error {
        state.withLockedValue { $0 = true }
        return TransactionError.stopping
    }

    private func live() throws(TransactionError) {
        if isDead { throw .stopping }
    }

    func timestamp(patience: Duration) async throws(TransactionError) -> Timestamp {
        try live()
        return try await model.timestamp(patience: patience)
    }

    func read(
        _ keys: [[UInt8]],
        at timestamp: Timestamp,
        patience: Duration
    ) async throws(TransactionError) -> [StoredEntry?] {
        try live()
        return try await model.read(keys, at: timestamp, patience: patience)
    }

    func scan(
        _ range: KeyRange,
        at timestamp: Timestamp,
        limit: ScanLimit,
        patience: Duration
    ) async throws(TransactionError) -> EntryPage {
        try live()
        return try await model.scan(range, at: timestamp, limit: limit, patience: patience)
    }

    func commit(
        _ draft: TransactionDraft,
        _ attempt: TransactionAttempt,
        patience: Duration
    ) async throws(TransactionError) -> Timestamp {
        try live()
        return try await model.commit(draft, attempt, patience: patience)
    }

    func readLocking(
        _ key: [UInt8],
        _ attempt: inout TransactionAttempt,
        patience: Duration
    ) async throws(TransactionError) -> StoredEntry? {
        try live()
        return try await model.readLocking(key, &attempt, patience: patience)
    }

    func changes(
        in ranges: [KeyRange],
        after cursor: Timestamp,
        limit: Int,
        wait: Duration
    ) async throws(TransactionError) -> Changes {
        try live()
        return try await model.changes(in: ranges, after: cursor, limit: limit, wait: wait)
    }

    func leads(_ key: [UInt8]) -> Bool { !isDead && ledKeys?.contains(key) != false }
}
