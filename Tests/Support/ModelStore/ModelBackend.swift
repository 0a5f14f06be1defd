public import KVStore
import NIOConcurrencyHelpers

/// A reference implementation of the store's contract for service tests: in memory, under one lock, with immediate
/// commits.
///
/// It keeps every version for historical reads. It returns `conflict`, `refused` and `unknown` as the contract
/// requires, and injects seeded ``failures``. Its clock advances slightly with each call, and by ``advance(by:)``.
public final class ModelBackend: TransactionBackend, RecoveryWitness {
    private let state: NIOLockedValueBox<ModelState>

    /// Creates an empty store.
    ///
    /// - Parameters:
    ///   - seed: Determines which calls fail.
    ///   - startMilliseconds: The initial cluster time, since 1970.
    ///   - failures: The rates of injected failures.
    public init(
        seed: UInt64 = 1,
        startMilliseconds: UInt64 = 1_750_000_000_000,
        failures: FailureOdds = .none
    ) {
        state = NIOLockedValueBox(
            ModelState(seed: seed, startMilliseconds: startMilliseconds, failures: failures)
        )
    }

    // MARK: Test controls

    /// Runs before each timestamp of the current task, so that a test can commit between two snapshots of a request.
    @TaskLocal package static var beforeTimestamp: (@Sendable () async -> Void)?

    public var failures: FailureOdds {
        get { locked { $0.failures } }
        set { locked { $0.failures = newValue } }
    }

    /// The cluster's level: the newest, as in a new cluster, unless a test sets another one.
    public var level: FeatureLevel {
        get { state.withLockedValue { $0.level } }
        set { state.withLockedValue { $0.level = newValue } }
    }

    /// The time of the last recovery that the node took part in.
    package var recoveredAt: Timestamp {
        get { state.withLockedValue { $0.recoveredAt } }
        set { state.withLockedValue { $0.recoveredAt = newValue } }
    }

    /// Whether the cluster was off for long, and waits for a confirmation of the date.
    public var isTimeLate: Bool {
        get { state.withLockedValue { $0.isTimeLate } }
        set { state.withLockedValue { $0.isTimeLate = newValue } }
    }

    public func advance(by duration: Duration) {
        locked { $0.elapsedNanoseconds += UInt64(duration.nanoseconds) }
    }

    /// Makes earlier snapshots unreadable, as garbage collection does.
    public func forget(before timestamp: Timestamp) {
        locked { $0.oldestReadable = max($0.oldestReadable, timestamp) }
    }

    /// Applies all delayed commits that are still valid.
    public func settle() { locked { $0.settleLateCommits(all: true) } }

    /// All current entries, in key order.
    public var contents: [EntryPage.Entry] { locked { $0.contents } }

    /// Writes a key without any checks, to test verification. Nil deletes it.
    public func damage(_ key: [UInt8], _ content: StoredEntry.Content?) {
        locked { _ = $0.write([(key, content)]) }
    }

    /// Adds a key of a backup, with its version.
    package func restore(_ key: [UInt8], _ entry: StoredEntry) { locked { $0.restore(key, entry) } }

    /// Replaces all keys with those of another model, whose clock had run for `elapsedNanoseconds`.
    package func replaceContents(with entries: [EntryPage.Entry], elapsedNanoseconds: UInt64) {
        locked { $0.replaceContents(with: entries, elapsed: elapsedNanoseconds) }
    }

    // MARK: The contract

    /// Time since the model began.
    public var now: MonotonicTime {
        locked { MonotonicTime(nanoseconds: $0.elapsedNanoseconds) }
    }

    /// Returns a timestamp greater than all earlier ones.
    public func timestamp(patience: Duration) async throws(TransactionError) -> Timestamp {
        await Self.beforeTimestamp?()
        return try await call { state throws(TransactionError) in
            try state.begin()
            return state.mint()
        }
    }

    public func read(
        _ keys: [[UInt8]],
        at timestamp: Timestamp,
        patience: Duration
    ) async throws(TransactionError) -> [StoredEntry?] {
        guard 1...TransactionLimits.operations ~= keys.count else {
            throw .invalid(FieldError("keys", "must be from 1 to \(TransactionLimits.operations)"))
        }
        return try await call { state throws(TransactionError) in
            try state.begin()
            try state.checkReadable(timestamp)
            guard 1...TransactionLimits.operations ~= keys.count else {
                throw .invalid(FieldError("keys", "must be from 1 to \(TransactionLimits.operations)"))
            }
            state.reads += 1
            state.rowsRead += keys.count
            state.trips?.append(.read(keys))
            return keys.map { state.entry($0, at: timestamp) }
        }
    }

    public func scan(
        _ range: KeyRange,
        at timestamp: Timestamp,
        limit: ScanLimit,
        patience: Duration
    ) async throws(TransactionError) -> EntryPage {
        try await scan([range], at: timestamp, limit: limit, patience: patience)[0]
    }

    /// One round trip, in which each range takes time and may fail.
    public func scan(
        _ ranges: [KeyRange],
        at timestamp: Timestamp,
        limit: ScanLimit,
        patience: Duration
    ) async throws(TransactionError) -> [EntryPage] {
        try await call { state throws(TransactionError) in
            var pages: [EntryPage] = []
            var keys: [[UInt8]] = []
            for range in ranges {
                try state.begin()
                try state.checkReadable(timestamp)
                let page = state.page(of: range, at: timestamp, limit: limit)
                let passed = state.keys(
                    in: limit.isReversed
                        ? KeyRange(page.next ?? range.lower, range.upper)
                        : KeyRange(range.lower, page.next ?? range.upper)
                )
                state.rowsRead += passed.count
                if state.trips != nil { keys += passed }
                pages.append(page.projected(by: limit))
            }
            if !ranges.isEmpty { state.trips?.append(.scan(ranges, keys: keys)) }
            return pages
        }
    }

    public func commit(
        _ draft: TransactionDraft,
        _ attempt: TransactionAttempt,
        patience: Duration
    ) async throws(TransactionError) -> Timestamp {
        try await call { state throws(TransactionError) in try state.commitOrFail(draft, attempt) }
    }

    /// The callback form, which the fast path uses.
    public func commit(
        _ draft: TransactionDraft,
        _ attempt: TransactionAttempt,
        patience: Duration,
        trace: String,
        reply: @escaping @Sendable (Result<Timestamp, TransactionError>) -> Void
    ) -> Bool {
        reply(
            locked { state in
                state.directCommits += 1
                return Result { () throws(TransactionError) in try state.commitOrFail(draft, attempt) }
            }
        )
        return true
    }

    /// The number of read requests served, without scans.
    public var reads: Int { locked { $0.reads } }

    /// The number of keys that snapshots have read or scanned, including deleted ones.
    package var rowsRead: Int { locked { $0.rowsRead } }

    /// The number of commits that took effect without delay.
    package var commits: Int { locked { $0.commits } }

    /// The number of commits through the callback form.
    public var directCommits: Int { locked { $0.directCommits } }

    /// Reads a key's latest version and locks it.
    public func readLocking(
        _ key: [UInt8],
        _ attempt: inout TransactionAttempt,
        patience: Duration
    ) async throws(TransactionError) -> StoredEntry? {
        let attempt = attempt
        return try await call { state throws(TransactionError) in
            try state.begin()
            state.trips?.append(.read([key]))
            return try state.lock(key, for: attempt)
        }
    }

    public func abandon(_ attempt: TransactionAttempt) {
        locked { $0.release(attempt.id) }
    }

    public func attempt(age: TransactionAge?) -> TransactionAttempt {
        locked { $0.attempt(age: age) }
    }

    /// Runs one call under the lock. Yields after a failure, so that a retry loop cannot starve other tasks on its
    /// thread.
    func call<Value: Sendable>(
        _ body: (inout ModelState) throws(TransactionError) -> Value
    ) async throws(TransactionError) -> Value {
        let result = locked { state in
            Result { () throws(TransactionError) in try body(&state) }
        }
        if case .failure = result { await Task.yield() }
        return try result.get()
    }

    /// Runs `body` under the lock, then resumes the waiters that it has unblocked.
    func locked<Value>(_ body: (inout ModelState) -> Value) -> Value {
        let (value, awake) = state.withLockedValue { (body(&$0), $0.takeAwakened()) }
        for continuation in awake { continuation.resume() }
        return value
    }
}
