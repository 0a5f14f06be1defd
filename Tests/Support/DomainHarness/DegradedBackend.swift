package import Domain
package import KVStore
package import ModelStore

/// A store in which one home cannot be read for lack of a leader, or whose time estimate lags.
package struct DegradedBackend: TransactionBackend {
    private let model: ModelBackend
    private let home: Home?
    private let delay: Duration

    /// - Parameters:
    ///   - home: The unavailable home, if any.
    ///   - delay: The lag of the time estimate.
    package init(_ model: ModelBackend, at home: Home? = nil, behindBy delay: Duration = .zero) {
        self.model = model
        self.home = home
        self.delay = delay
    }

    private func requireLeader(_ key: [UInt8]) throws(TransactionError) {
        guard let home, key.count > 2, key[0] == DomainKey.space else { return }
        if Home(of: Bucket(UInt16(key[1]) << 8 | UInt16(key[2]))) == home { throw .noLeader }
    }

    package var now: MonotonicTime { model.now }

    package var level: FeatureLevel { model.level }

    package func timestamp(patience: Duration) async throws(TransactionError) -> Timestamp {
        try await model.timestamp(patience: patience)
    }

    package func read(
        _ keys: [[UInt8]],
        at timestamp: Timestamp,
        patience: Duration
    ) async throws(TransactionError) -> [StoredEntry?] {
        for key in keys { try requireLeader(key) }
        return try await model.read(keys, at: timestamp, patience: patience)
    }

    package func scan(
        _ range: KeyRange,
        at timestamp: Timestamp,
        limit: ScanLimit,
        patience: Duration
    ) async throws(TransactionError) -> EntryPage {
        try requireLeader(range.lower)
        return try await model.scan(range, at: timestamp, limit: limit, patience: patience)
    }

    package func commit(
        _ draft: TransactionDraft,
        _ attempt: TransactionAttempt,
        patience: Duration
    ) async throws(TransactionError) -> Timestamp {
        try await model.commit(draft, attempt, patience: patience)
    }

    package func readLocking(
        _ key: [UInt8],
        _ attempt: inout TransactionAttempt,
        patience: Duration
    ) async throws(TransactionError) -> StoredEntry? {
        try requireLeader(key)
        return try await model.readLocking(key, &attempt, patience: patience)
    }

    package func changes(
        in ranges: [KeyRange],
        after cursor: Timestamp,
        limit: Int,
        wait: Duration
    ) async throws(TransactionError) -> Changes {
        for range in ranges { try requireLeader(range.lower) }
        return try await model.changes(in: ranges, after: cursor, limit: limit, wait: wait)
    }

    package func leads(_ key: [UInt8]) -> Bool { model.leads(key) }

    package func partitionRange(of key: [UInt8]) -> KeyRange? { model.partitionRange(of: key) }

    package var estimatedNow: Timestamp {
        Timestamp(milliseconds: model.estimatedNow.instant.advanced(by: .zero - delay).milliseconds)
    }

    package func abandon(_ attempt: TransactionAttempt) { model.abandon(attempt) }

    package func attempt(age: TransactionAge?) -> TransactionAttempt { model.attempt(age: age) }
}
