import KVStore

/// Reads all of an engine's tables back at a slow pace, on a thread of its own. It finds damage in data that nobody
/// reads while the other replicas or a backup can still replace it.
final class Scrubber: Sendable {
    struct Pace {
        var bytesPerSecond = 8 << 20
        /// The time between the end of a pass and the start of the next. The first pass starts at once.
        var interval = Duration.seconds(24 * 60 * 60)
    }

    enum Event: Equatable {
        case damaged(path: String, EngineError)
        /// A table could not be checked, for example for lack of file descriptors.
        case skipped(path: String, EngineError)
        /// A pass has checked every table.
        case completed(damagedTables: Int)
    }

    private let isStopping = Monitor(false)
    private let thread = Monitor<NamedThread?>(nil)
    private let engine: RocksEngine
    private let pace: Pace
    private let counters: NodeCounters
    private let report: @Sendable (Event) -> Void

    /// Starts the thread, which runs until ``stop()`` is called.
    ///
    /// - Parameter report: Called on that thread.
    init(_ engine: RocksEngine, pace: Pace, counters: NodeCounters, report: @escaping @Sendable (Event) -> Void) {
        self.engine = engine
        self.pace = pace
        self.counters = counters
        self.report = report
        let started = NamedThread("engine-scrub") { [self] in
            NamedThread.lowerPriority()
            repeat { scrub() } while sleep(for: pace.interval)
        }
        thread.withLock { $0 = started }
    }

    /// Waits for the read in progress.
    func stop() {
        isStopping.withLock { $0 = true }
        isStopping.signal()
        thread.withLock { $0.take() }?.join()
    }

    /// Runs one pass. Listing the tables fails only once the engine is closed.
    private func scrub() {
        guard let tables = try? engine.tables() else { return }
        var damagedCount = 0
        var isComplete = true
        // In a fixed order, a node that restarts often would never reach the last tables.
        for table in tables.shuffled() {
            do throws(EngineError) {
                try verify(table)
            } catch {
                guard !isStopping.withLock({ $0 }), let current = try? engine.tables() else { return }
                // A compaction may have replaced it.
                guard current.contains(where: { $0.path == table.path }) else { continue }
                if error.isDamage {
                    damagedCount += 1
                    counters.damagedTables.withLock { $0 = max($0, damagedCount) }
                    report(.damaged(path: table.path, error))
                } else {
                    isComplete = false
                    report(.skipped(path: table.path, error))
                }
            }
        }
        guard isComplete else { return }
        counters.damagedTables.withLock { $0 = damagedCount }
        counters.scrubs.add(1)
        report(.completed(damagedTables: damagedCount))
    }

    /// A rebuild is costly, so only a failure that a second reading confirms counts.
    private func verify(_ table: RocksTable) throws(EngineError) {
        do { try read(table) } catch { try read(table) }
    }

    private func read(_ table: RocksTable) throws(EngineError) {
        try table.verify { [self] bytes in
            counters.scrubbedBytes.add(bytes)
            return sleep(for: .seconds(bytes) / pace.bytesPerSecond)
        }
    }

    /// Returns false, at once, if the scrubber is stopped.
    private func sleep(for duration: Duration) -> Bool {
        let end = monotonicNanoseconds() + UInt64(duration.nanoseconds)
        return isStopping.wait { isStopping, deadline -> Bool? in
            if isStopping { return false }
            deadline = end
            return monotonicNanoseconds() < end ? nil : true
        }
    }
}
