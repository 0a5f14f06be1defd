import ModelStore

@testable import KVStore

/// A backend that passes each call to a model store. A conforming type implements only the calls that it changes.
protocol ForwardingBackend: TransactionBackend {
    var model: ModelBackend { get }
}

extension ForwardingBackend {
    var now: MonotonicTime { model.now }
    var level: FeatureLevel { model.level }
    var estimatedNow: Timestamp { model.estimatedNow }

    func timestamp(patience: Duration) async throws(TransactionError) -> Timestamp {
        try await model.timestamp(patience: patience)
    }

    func read(
        _ keys: [[UInt8]],
        at timestamp: Timestamp,
        patience: Duration
    ) async throws(TransactionError) -> [StoredEntry?] {
        try await model.read(keys, at: timestamp, patience: patience)
    }

    func scan(
        _ range: KeyRange,
        at timestamp: Timestamp,
        limit: ScanLimit,
        patience: Duration
    ) async throws(TransactionError) -> EntryPage {
        try await model.scan(range, at: timestamp, limit: limit, patience: patience)
    }

    func commit(
        _ draft: TransactionDraft,
        _ attempt: TransactionAttempt,
        patience: Duration
    ) async throws(TransactionError) -> Timestamp {
        try await model.commit(draft, attempt, patience: patience)
    }

    func readLocking(
        _ key: [UInt8],
        _ attempt: inout TransactionAttempt,
        patience: Duration
    ) async throws(TransactionError) -> StoredEntry? {
        try await model.readLocking(key, &attempt, patience: patience)
    }

    func changes(
        in ranges: [KeyRange],
        after cursor: Timestamp,
        limit: Int,
        wait: Duration
    ) async throws(TransactionError) -> Changes {
        try await model.changes(in: ranges, after: cursor, limit: limit, wait: wait)
    }

    func leads(_ key: [UInt8]) -> Bool { model.leads(key) }
    func partitionRange(of key: [UInt8]) -> KeyRange? { model.partitionRange(of: key) }
    func abandon(_ attempt: TransactionAttempt) { model.abandon(attempt) }
    func attempt(age: TransactionAge?) -> TransactionAttempt { model.attempt(age: age) }
}
