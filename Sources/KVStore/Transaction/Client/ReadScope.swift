/// Lets the steps of one request share a snapshot and its cache, so that the request reads no key twice.
///
///     first read ──▶ snapshot ──▶ commit ──▶ snapshot at the commit, which knows what it read and wrote
///                        └──────▶ wait, failed transaction, ``renew()`` ──▶ the next read takes a new one
///
/// The snapshot is taken during the request, so the request remains strictly serializable. That relies on two rules:
///
/// - Code that learns something from outside the store, or waits for another task, calls ``renew()`` before it reads
///   again. The store does so itself for commits and the change feed.
/// - A task that reads for other requests too runs ``outside(_:)``, because they may have begun after the snapshot.
///
/// Transactions begin at the shared snapshot, and the cached keys that they use enter their read set. After a renewal, a
/// transaction first tries the outdated snapshot, because its commit checks those versions. Any other result of that
/// attempt is discarded.
///
/// `lock` guards `state`.
///
/// The scope is task-local, so that services need no second form of their methods. It ends with the request, because a
/// longer cache would need invalidation between nodes. It renews itself after five seconds, so a transaction's time can
/// lag by that much. A cache that reaches 4 MiB starts again empty, and reads continue at the same timestamp.
/// Concurrent tasks that miss the same key each read it, so read their common keys before starting them.
package final class ReadScope: @unchecked Sendable {
    /// Limits how far a snapshot's time, which deadlines are compared with, can lag in a slow request.
    private static let maxAge = Duration.seconds(5)

    @TaskLocal private static var current: ReadScope?

    private struct State {
        var snapshot: Snapshot?
        var takenAt = MonotonicTime.zero
        var isOutdated = false
        /// Counts renewals, so that a timestamp which was requested before one is not shared after it.
        var generation = 0
        /// The keys for the first read of the next snapshot.
        var expected: [[UInt8]] = []
        /// Unstructured tasks inherit the scope, and may outlive the request.
        var isClosed = false
    }

    private let database: Database
    private let lock = ReadWriteLock()
    private var state = State()

    private init(_ database: Database) { self.database = database }

    /// Runs a request whose reads of `database` share snapshots.
    ///
    /// - Parameter first: A snapshot that was just taken for this work.
    package static func run<Value>(
        on database: Database,
        from first: Snapshot? = nil,
        _ body: () async throws -> Value
    ) async rethrows -> Value {
        if of(database) != nil { return try await body() }
        let scope = ReadScope(database)
        if let first { scope.share(first.remembering(), requestedIn: 0) }
        defer {
            scope.lock.withExclusive { scope.state = State(isClosed: true) }
            renew()
        }
        return try await $current.withValue(scope) { try await body() }
    }

    /// Runs work that does not use the snapshot of the request that started it.
    package static func outside<Value>(_ body: () async throws -> Value) async rethrows -> Value {
        try await $current.withValue(nil) { try await body() }
    }

    /// Makes the current request's next read see everything that has been committed by now.
    package static func renew() {
        guard let scope = current else { return }
        scope.lock.withExclusive {
            scope.state.isOutdated = true
            scope.state.generation += 1
        }
    }

    /// Like ``Snapshot/expect(_:)``, for the current request's snapshot. Does nothing outside a scope.
    package static func expect(_ keys: @autoclosure () -> [[UInt8]]) {
        guard let scope = current else { return }
        let keys = keys()
        scope.lock.withExclusive {
            if scope.state.isClosed { return }
            guard let snapshot = scope.state.snapshot, !scope.state.isOutdated else {
                scope.state.expected += keys
                return
            }
            snapshot.expect(keys)
        }
    }

    // MARK: For the database

    /// Returns the current request's scope, if it is open and belongs to `database`.
    static func of(_ database: Database) -> ReadScope? {
        guard let scope = current, scope.database.isSame(as: database) else { return nil }
        return scope.lock.withShared { scope.state.isClosed } ? nil : scope
    }

    var generation: Int { lock.withShared { state.generation } }

    /// The last snapshot, unless it is too old.
    var last: (snapshot: Snapshot, isOutdated: Bool)? {
        let now = database.backend.now
        return lock.withShared {
            guard let snapshot = state.snapshot, now - state.takenAt < Self.maxAge else { return nil }
            return (snapshot, state.isOutdated)
        }
    }

    /// Returns the shared snapshot, and takes a new one if it is outdated.
    func snapshot(timeout: Duration) async throws(TransactionError) -> Snapshot {
        if let last, !last.isOutdated { return last.snapshot }
        let generation = generation
        let backend = database.backend
        let timestamp = try await backend.timestamp(patience: timeout)
        let snapshot = Snapshot(backend, at: timestamp, SnapshotCache())
        share(snapshot, requestedIn: generation)
        return snapshot
    }

    /// Continues at a commit's timestamp, which is above that of everything acknowledged before the commit was sent.
    ///
    /// - Parameter generation: The generation at which the commit was sent.
    func advance(to timestamp: Timestamp, by transaction: Transaction, sentIn generation: Int) {
        let snapshot = Snapshot(database.backend, at: timestamp, transaction.knownEntries(committedAt: timestamp))
        Self.renew()
        share(snapshot, requestedIn: generation + 1)
    }

    /// Drops the snapshot after a failed attempt, so that not even a transaction uses it again.
    func discard() {
        lock.withExclusive {
            state.snapshot = nil
            state.generation += 1
        }
    }

    private func share(_ snapshot: Snapshot, requestedIn generation: Int) {
        let now = database.backend.now
        lock.withExclusive {
            guard state.generation == generation, !state.isClosed else { return }
            // Concurrent tasks may finish out of order, and the request must not go back in time.
            if let shared = state.snapshot, shared.timestamp > snapshot.timestamp { return }
            snapshot.expect(state.expected)
            state = State(snapshot: snapshot, takenAt: now, generation: generation)
        }
    }
}
