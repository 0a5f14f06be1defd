import KVStore
import ModelStore
import NIOConcurrencyHelpers

/// One node's view of the store during one request. Each call waits for the scheduler. The node may crash before any
/// call, or between a commit and its response.
final class CrashingBackend: TransactionBackend {
    private let model: ModelBackend
    private let scheduler: SeededScheduler
    private let number: Int
    private let callsLeft: NIOLockedValueBox<Int>

    /// - Parameter calls: The number of calls before the crash.
    init(_ model: ModelBackend, _ scheduler: SeededScheduler, _ number: Int, calls: Int) {
        self.model = model
        self.scheduler = scheduler
        self.number = number
        callsLeft = NIOLockedValueBox(calls)
    }

    var isDead: Bool { callsLeft.withLockedValue { $0 <= 0 } }

    private func call() async throws(TransactionError) {
        await scheduler.pause(number)
        let lives = callsLeft.withLockedValue { calls -> Bool in
            calls -= 1
            return calls >= 0
        }
        if !lives { throw .stopping }
    }

    var now: MonotonicTime { model.now }

    var level: FeatureLevel { model.level }

    func timestamp(patience: Duration) async throws(TransactionError) -> Timestamp {
        try await call()
        return try await model.timestamp(patience: patience)
    }

    func read(
        _ keys: [[UInt8]],
        at timestamp: Timestamp,
        patience: Duration
    ) async throws(TransactionError) -> [StoredEntry?] {
        try await call()
        return try await model.read(keys, at: timestamp, patience: patience)
    }

    func scan(
        _ range: KeyRange,
        at timestamp: Timestamp,
        limit: ScanLimit,
        patience: Duration
    ) async throws(TransactionError) -> EntryPage {
        try await call()
        return try await model.scan(range, at: timestamp, limit: limit, patience: patience)
    }

    func commit(
        _ draft: TransactionDraft,
        _ attempt: TransactionAttempt,
        patience: Duration
    ) async throws(TransactionError) -> Timestamp {
        try await call()
        let timestamp = try await model.commit(draft, attempt, patience: patience)
        if isDead { throw .stopping }
        return timestamp
    }

    func readLocking(
        _ key: [UInt8],
        _ attempt: inout TransactionAttempt,
        patience: Duration
    ) async throws(TransactionError) -> StoredEntry? {
        try await call()
        return try await model.readLocking(key, &attempt, patience: patience)
    }

    func changes(
        in ranges: [KeyRange],
        after cursor: Timestamp,
        limit: Int,
        wait: Duration
    ) async throws(TransactionError) -> Changes {
        try await call()
        return try await model.changes(in: ranges, after: cursor, limit: limit, wait: wait)
    }

    func leads(_ key: [UInt8]) -> Bool { model.leads(key) }

    func partitionRange(of key: [UInt8]) -> KeyRange? { model.partitionRange(of: key) }

    var estimatedNow: Timestamp { model.estimatedNow }

    func abandon(_ attempt: TransactionAttempt) { model.abandon(attempt) }

    func attempt(age: TransactionAge?) -> TransactionAttempt { model.attempt(age: age) }
}
