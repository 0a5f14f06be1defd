import Synchronization

/// Makes table files of sealed tables and gives them to RocksDB, one after another, on a thread of its own.
///
/// What fails is tried again every second, and whenever somebody wants a flush. Until it succeeds, whoever writes is told why.
/// The table stays in memory, so nothing is lost; and as none gets ahead of it, RocksDB may get it twice without harm.
///
/// As a rule nobody waits for a file, so the thread has a low priority and makes pauses. It makes none while somebody does wait,
/// or while another table is full.
final class FlushThread: @unchecked Sendable {
    /// What has been done for a table.
    enum Step: CaseIterable {
        case begun
        case written
        case ingested
    }

    /// Is called after each step. What it throws counts as a failure of the next one.
    typealias Watcher = @Sendable (Step) throws(EngineError) -> Void

    /// When no table has come for so long, no memory is kept for what will be written. Load comes in bursts, and the
    /// first use of new pages is slow, most of all on virtual machines.
    private static let secondsUntilRest = 60

    private let tables: RecentTables
    private let mostWaiting: Int
    private let watcher: Watcher
    private let pacer: Pacer
    private var thread: NamedThread?
    /// Tells writers without a lock that there is a failure.
    private let isFailing = Atomic(false)

    private let lock = ConditionLock()
    // Guarded by `lock`.
    /// The oldest first.
    private var waiting: [RecentWrites] = []
    private var sealedCount = 0
    /// Somebody has waited for the first so many tables.
    private var awaitedCount = 0
    private var failure: EngineError?
    /// How often a table was begun.
    private var attemptCount = 0
    /// The number of the last attempt that failed.
    private var failedAttempt = 0
    private var mustRetry = false
    private var isEnding = false

    /// - Parameter mostWaiting: So many sealed tables wait before writers do.
    init(_ tables: RecentTables, mostWaiting: Int, pacer: Pacer, watcher: @escaping Watcher) {
        self.tables = tables
        self.mostWaiting = mostWaiting
        self.pacer = pacer
        self.watcher = watcher
    }

    func start(_ database: RocksDatabase) {
        lock.withLock { isEnding = false }
        thread = NamedThread("engine-flush") { [self] in
            NamedThread.giveWay()
            while let table = next() { flush(table, database) }
        }
    }

    /// Ends the thread when it has done with the table at which it is. What waits goes on waiting.
    func stop() {
        guard let thread else { return }
        lock.withLock {
            isEnding = true
            hurry()
            lock.wakeAll()
        }
        thread.join()
        self.thread = nil
    }

    /// Throws what has failed, if it has not succeeded since.
    func checkFailure() throws(EngineError) {
        guard isFailing.load(ordering: .relaxed) else { return }
        try lock.withLock { () throws(EngineError) in if let failure { throw failure } }
    }

    /// Takes a table that was sealed after all others.
    func add(_ table: RecentWrites) {
        lock.withLock {
            waiting.append(table)
            sealedCount += 1
            updatePace()
            lock.wakeAll()
        }
    }

    /// Waits until another table may be sealed.
    func awaitRoom() throws(EngineError) {
        try lock.withLock { () throws(EngineError) in
            while waiting.count >= mostWaiting {
                if let failure { throw failure }
                hurry()
                lock.wait()
            }
        }
    }

    /// Waits until RocksDB has all tables that were sealed before.
    func flushAll() throws(EngineError) {
        try lock.withLock { () throws(EngineError) in
            let last = sealedCount
            let attemptsBefore = attemptCount
            mustRetry = true
            hurry()
            lock.wakeAll()
            while sealedCount - waiting.count < last {
                // What failed before counts only if it fails again.
                if failedAttempt > attemptsBefore, let failure { throw failure }
                lock.wait()
            }
        }
    }

    /// Has the tables that are sealed now written without pauses. The caller holds `lock`.
    private func hurry() {
        awaitedCount = sealedCount
        updatePace()
    }

    /// The caller holds `lock`.
    private func updatePace() { pacer.isUrgent = waiting.count > 1 || sealedCount - waiting.count < awaitedCount }

    // MARK: On the thread

    /// Waits for the next table; returns nil at the end.
    private func next() -> RecentWrites? {
        lock.withLock {
            var isResting = false
            while !isEnding {
                if let table = waiting.first, failure == nil || mustRetry {
                    mustRetry = false
                    attemptCount += 1
                    return table
                }
                if failure != nil {
                    if !lock.wait(seconds: 1) { mustRetry = true }
                } else if isResting {
                    lock.wait()
                } else if !lock.wait(seconds: Self.secondsUntilRest) {
                    isResting = true
                    tables.rest()
                }
            }
            return nil
        }
    }

    private func flush(_ table: RecentWrites, _ database: RocksDatabase) {
        do throws(EngineError) {
            try write(table, to: database)
        } catch {
            lock.withLock {
                failure = error
                failedAttempt = attemptCount
                isFailing.store(true, ordering: .relaxed)
                lock.wakeAll()
            }
            return
        }
        tables.removeLast()
        lock.withLock {
            waiting.removeFirst()
            updatePace()
            failure = nil
            isFailing.store(false, ordering: .relaxed)
            lock.wakeAll()
        }
    }

    private func write(_ table: RecentWrites, to database: RocksDatabase) throws(EngineError) {
        try watcher(.begun)
        try database.awaitCompactions()
        let file = try RocksSortedFile(database, path: "\(database.sortedFiles)/writes.sst", .whole)
        try file.add(table.rows, pacedBy: pacer)
        try file.finish()
        file.readBack()
        try watcher(.written)
        // The file's name goes with its owner.
        try withExtendedLifetime(file) { () throws(EngineError) in try database.ingest(path: file.takePath()) }
        try watcher(.ingested)
    }
}
