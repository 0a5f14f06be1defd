import CRocksDB

/// Compacts ranges one after another, on a thread that exists only while there are any.
final class ReclaimThread: @unchecked Sendable {
    private let lock = ConditionLock()
    // Guarded by `lock`.
    private var waiting: [KeyRange] = []
    private var isRunning = false
    /// The last thread, until it has been joined.
    private var thread: NamedThread?

    func add(_ range: KeyRange, _ database: RocksDatabase) {
        lock.withLock {
            if !waiting.contains(range) { waiting.append(range) }
            if isRunning { return }
            // It no longer needs the lock.
            thread?.join()
            isRunning = true
            thread = NamedThread("engine-reclaim") { [self] in
                while let range = next() { database.compact(range) }
            }
        }
    }

    /// Cancels all work, and waits until the thread has released the database. Must not run concurrently with `add`.
    func stop(_ database: RocksDatabase) {
        let running = lock.withLock {
            defer { (waiting, thread) = ([], nil) }
            return thread
        }
        guard let running else { return }
        rocksdb_disable_manual_compaction(database.pointer)
        running.join()
        rocksdb_enable_manual_compaction(database.pointer)
    }

    private func next() -> KeyRange? {
        lock.withLock {
            isRunning = !waiting.isEmpty
            return isRunning ? waiting.removeFirst() : nil
        }
    }
}
