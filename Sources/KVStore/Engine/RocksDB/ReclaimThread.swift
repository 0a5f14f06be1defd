import CRocksDB

/// Compacts ranges one after another, on a thread that exists only while there are any. A range for which the disk lacks
/// the space is tried again after the others, at growing intervals, because each attempt writes until the disk is short.
final class ReclaimThread: @unchecked Sendable {
    private static let retrySeconds = 5...40

    private let lock = ConditionLock()
    // Guarded by `lock`.
    private var waiting: [KeyRange] = []
    private var isRunning = false
    private var pauseSeconds = retrySeconds.lowerBound
    /// The last thread, until it has been joined.
    private var thread: NamedThread?

    func add(_ range: KeyRange, _ database: RocksDatabase) {
        lock.withLock {
            if !waiting.contains(range) { waiting.append(range) }
            pauseSeconds = Self.retrySeconds.lowerBound
            if isRunning { return }
            // It no longer needs the lock.
            thread?.join()
            isRunning = true
            thread = NamedThread("engine-reclaim") { [self] in
                while let range = next() {
                    if !database.compact(range) { postpone(range) }
                }
            }
        }
    }

    /// Cancels all work, and waits until the thread has released the database. Must not run concurrently with `add`.
    func stop(_ database: RocksDatabase) {
        let running = lock.withLock {
            defer {
                waiting = []
                thread = nil
            }
            lock.wakeAll()
            return thread
        }
        guard let running else { return }
        rocksdb_disable_manual_compaction(database.pointer)
        running.join()
        rocksdb_enable_manual_compaction(database.pointer)
    }

    private func postpone(_ range: KeyRange) {
        lock.withLock {
            // `stop` has taken the thread.
            if thread == nil { return }
            if !waiting.contains(range) { waiting.append(range) }
            let seconds = pauseSeconds
            pauseSeconds = min(2 * seconds, Self.retrySeconds.upperBound)
            _ = lock.wait(seconds: seconds)
        }
    }

    private func next() -> KeyRange? {
        lock.withLock {
            isRunning = !waiting.isEmpty
            return isRunning ? waiting.removeFirst() : nil
        }
    }
}
