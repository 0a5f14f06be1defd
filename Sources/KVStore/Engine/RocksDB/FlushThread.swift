import Synchronization

/// A dedicated thread that writes sealed memtables to SST files and ingests them into RocksDB, in order.
///
/// A failed flush is retried every second and on every explicit flush. Until it succeeds, writes throw its error. The
/// memtable stays in memory, so nothing is lost, and since no later memtable overtakes it, ingesting it twice is
/// harmless.
///
/// Usually no caller is waiting for a flush, so the thread runs at low priority and is paced. Pacing is suspended while
/// a caller waits or while another memtable is full.
final class FlushThread: @unchecked Sendable {
    /// The progress of one memtable's flush.
    enum Step: CaseIterable {
        case begun
        case written
        case ingested
    }

    /// Called after each step. An error that it throws counts as a failure of the next step.
    typealias Watcher = @Sendable (Step) throws(EngineError) -> Void

    /// The idle time after which spare memtable memory is released. It is long because load comes in bursts and
    /// faulting in new pages is slow, especially on virtual machines.
    private static let idleSeconds = 60
    /// The limit for writers while a memtable waits for the flush of another.
    private static let queuedBytesPerSecond = 16 << 20

    private let tables: MemtableList
    private let maxWaiting: Int
    private let watcher: Watcher
    private let pacer: Pacer
    private var thread: NamedThread?
    /// Lets writers check for a failure without taking the lock.
    private let isFailing = Atomic(false)
    /// Lets writers see that there is no backlog without taking the lock.
    private let isBehind = Atomic(false)

    private let lock = ConditionLock()
    // Guarded by `lock`.
    /// Oldest first.
    private var waiting: [Memtable] = []
    private var sealedCount = 0
    /// The number of memtables, counted from the first, that a caller has waited for.
    private var awaitedCount = 0
    /// The number of callers within ``ignoringStalls(_:)``.
    private var stallOverrides = 0
    private var failure: EngineError?
    /// The number of flush attempts started.
    private var attemptCount = 0
    /// The number of the last attempt that failed.
    private var failedAttempt = 0
    private var mustRetry = false
    private var isStopping = false
    private var compactions = CompactionBacklog()

    /// - Parameter maxWaiting: The number of sealed memtables at which writers block.
    init(_ tables: MemtableList, maxWaiting: Int, pacer: Pacer, watcher: @escaping Watcher) {
        self.tables = tables
        self.maxWaiting = maxWaiting
        self.pacer = pacer
        self.watcher = watcher
    }

    func start(_ database: RocksDatabase) {
        lock.withLock { isStopping = false }
        thread = NamedThread("engine-flush") { [self] in
            NamedThread.lowerPriority()
            repeat {
                checkCompactions(database)
                if let table = next() { flush(table, database) }
            } while !lock.withLock({ isStopping })
        }
    }

    /// Stops the thread after the current flush. Queued memtables stay queued.
    func stop() {
        guard let thread else { return }
        lock.withLock {
            isStopping = true
            expedite()
            lock.wakeAll()
        }
        thread.join()
        self.thread = nil
    }

    /// Throws the last flush error, unless a flush has succeeded since.
    func checkFailure() throws(EngineError) {
        guard isFailing.load(ordering: .relaxed) else { return }
        try lock.withLock { () throws(EngineError) in if let failure { throw failure } }
    }

    var compactionBacklog: CompactionBacklog { lock.withLock { compactions } }

    var writeBacklog: WriteBacklog {
        // After a failure, writes do not block but report it.
        guard isBehind.load(ordering: .relaxed), !isFailing.load(ordering: .relaxed) else { return WriteBacklog() }
        let (count, limit) = lock.withLock { (waiting.count, compactions.maxBytesPerSecond) }
        guard count >= maxWaiting else {
            return WriteBacklog(maxBytesPerSecond: count > 1 ? min(limit ?? .max, Self.queuedBytesPerSecond) : limit)
        }
        // The active memtable is the last one. Its final quarter is for a batch that was begun just below the limit.
        let percent = tables.activePercent
        return WriteBacklog(
            buffers: percent < 60 ? .available : percent < 75 ? .reserved : .full,
            maxBytesPerSecond: CompactionBacklog.minBytesPerSecond,
            isLastBuffer: true
        )
    }

    /// Enqueues the most recently sealed memtable.
    func add(_ table: Memtable) {
        lock.withLock {
            waiting.append(table)
            sealedCount += 1
            updatePace()
            lock.wakeAll()
        }
    }

    /// Blocks until another memtable may be sealed.
    func awaitCapacity() throws(EngineError) {
        try lock.withLock { () throws(EngineError) in
            while waiting.count >= maxWaiting {
                if let failure { throw failure }
                expedite()
                lock.wait()
            }
        }
    }

    /// Blocks until all memtables sealed so far have been ingested.
    func flushAll() throws(EngineError) {
        try lock.withLock { () throws(EngineError) in
            let last = sealedCount
            let attemptsBefore = attemptCount
            mustRetry = true
            expedite()
            lock.wakeAll()
            while sealedCount - waiting.count < last {
                // An earlier failure counts only if the retry fails too.
                if failedAttempt > attemptsBefore, let failure { throw failure }
                lock.wait()
            }
        }
    }

    /// Runs `body` while flushes do not wait for compactions, which can take minutes.
    func ignoringStalls(_ body: () throws(EngineError) -> Void) throws(EngineError) {
        lock.withLock { stallOverrides += 1 }
        defer { lock.withLock { stallOverrides -= 1 } }
        try body()
    }

    /// Flushes the currently sealed memtables without pacing. The caller must hold `lock`.
    private func expedite() {
        awaitedCount = sealedCount
        updatePace()
    }

    /// The caller must hold `lock`.
    private func updatePace() {
        pacer.isUrgent = waiting.count > 1 || sealedCount - waiting.count < awaitedCount
        isBehind.store(waiting.count >= min(2, maxWaiting) || compactions.isUrgent, ordering: .relaxed)
    }

    // MARK: Flush thread

    private func checkCompactions(_ database: RocksDatabase) {
        let backlog = database.checkCompactions()
        lock.withLock {
            compactions = backlog
            updatePace()
        }
    }

    /// Blocks until there is a memtable to flush. Returns nil when the thread should exit, or check compactions again.
    private func next() -> Memtable? {
        lock.withLock {
            var isIdle = false
            while !isStopping {
                if let table = waiting.first, failure == nil || mustRetry {
                    mustRetry = false
                    attemptCount += 1
                    return table
                }
                if failure != nil {
                    if !lock.wait(seconds: 1) { mustRetry = true }
                } else if compactions.bytes > 0 || compactions.isUrgent {
                    if !lock.wait(seconds: 1) { return nil }
                } else if isIdle {
                    lock.wait()
                } else if !lock.wait(seconds: Self.idleSeconds) {
                    isIdle = true
                    tables.trim()
                }
            }
            return nil
        }
    }

    private func flush(_ table: Memtable, _ database: RocksDatabase) {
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

    /// Does not wait for compactions that lack disk space, because only a flush lets the log shrink.
    private func awaitCompactions(_ database: RocksDatabase) throws(EngineError) {
        let stops = database.stoppedCompactions
        while try database.isStalled(), database.hasCompactions, database.stoppedCompactions == stops {
            checkCompactions(database)
            let mustContinue = lock.withLock {
                if stallOverrides > 0 || isStopping { return true }
                _ = lock.wait(seconds: 1)
                return false
            }
            if mustContinue { return }
        }
    }

    private func write(_ table: Memtable, to database: RocksDatabase) throws(EngineError) {
        try watcher(.begun)
        try awaitCompactions(database)
        let file = try RocksSortedFile(database, path: "\(database.sortedFiles)/writes.sst", .whole)
        try file.add(table.rows, pacedBy: pacer)
        try file.finish()
        file.readBack()
        try watcher(.written)
        // The file is unlinked when its owner is released.
        try withExtendedLifetime(file) { () throws(EngineError) in try database.ingest(path: file.takePath()) }
        try watcher(.ingested)
    }
}
