import DequeModule

/// An executor that runs several blocking reads at once. Any other executor runs them on its one reader.
package protocol ConcurrentReadExecutor: LoopExecutor {
    var maxConcurrentReads: Int { get }

    /// Like ``LoopExecutor/perform(on:_:completion:)``, but in no particular order.
    func performRead(_ work: @escaping () -> Void, completion: @escaping () -> Void)
}

/// Schedules the reads that the loop must not wait for. It is confined to the loop.
///
///     the site's lanes ── first ────┐
///     namespace A ──┐               ├──▶ reader threads ──▶ completions, on the loop
///     namespace B ──┼── in turns ───┘
///     maintenance ──┘
///
/// A lane gets at most half of the threads, and a quarter is reserved for the site.
///
/// The pool has up to 64 threads. It always serves outgoing snapshots, checksums and older segments of the log. Other
/// work comes here only after a miss of the memtables, the block cache and the page cache:
///
/// - A read of keys continues here, up to 32 keys at once. Its results never enter ``VersionCache``.
/// - A scan continues here, from a snapshot.
/// - A partition that applies an entry or collects garbage waits while the pool warms its rows; see
///   `Store+Prefetching`.
/// - A leader skips its checks before a proposal, because the entry is checked again when it is applied.
///
/// One thread runs all of a node's Raft groups. If it read the disk, the node would serve one read at a time, and a
/// transaction with a thousand uncached keys would outlast an election timeout.
///
/// The pool reads single keys from the live engine, and the loop checks the replica and its epoch afterwards, because a
/// snapshot would sort the memtable and take RocksDB's main lock for each get. Scans use a snapshot. For the log, the
/// change feed and stale reads, the pool only warms the caches, and the loop then reads as usual.
///
/// The loop still waits for the disk when it opens a replica, prunes gaps, or writes and installs a received snapshot.
/// It also does so for the meta partition's records, the pages of a merge, a counter's additions that commit out of
/// order, and rows that were evicted after their prefetch.
package final class ReadPool {
    /// How much a job reads, and therefore how long it may take on a healthy disk.
    enum Extent {
        /// A few single rows.
        case rows
        /// Any number of blocks, one after the other.
        case range

        /// How many times longer than a lookup the job may take before the disk is suspected.
        fileprivate var timeScale: Int { self == .rows ? 1 : 20 }
    }

    struct Job {
        var extent = Extent.range
        /// Runs on a reader thread.
        let work: () -> Void
        let completion: () -> Void
    }

    private final class Queue {
        let lane: ReadLane
        var waiting: Deque<() -> Job?> = []
        var running = 0

        init(_ lane: ReadLane) { self.lane = lane }
    }

    private struct Start: Equatable {
        let tick: Int
        let extent: Extent
    }

    private let executor: any LoopExecutor
    private let concurrentExecutor: (any ConcurrentReadExecutor)?
    private let threads: Int
    private let onCompletion: () -> Void
    /// The lanes that have jobs, in the order of their turns.
    private var queues: [Queue] = []
    private var isDispatching = false
    private var isClosed = false
    private var now = 0
    /// One for each running job.
    private var starts: [Start] = []

    /// The number of concurrent long reads, besides the site's.
    private static let maxLongReads = 2

    /// - Parameter onCompletion: Called after each job's own completion.
    init(_ executor: any LoopExecutor, onCompletion: @escaping () -> Void = {}) {
        self.executor = executor
        self.onCompletion = onCompletion
        concurrentExecutor = executor as? any ConcurrentReadExecutor
        threads = concurrentExecutor?.maxConcurrentReads ?? 1
    }

    package var waitingCount: Int { queues.reduce(0) { $0 + $1.waiting.count } }

    var runningCount: Int { starts.count }

    func tick() { now += 1 }

    /// For how many ticks the slowest of the running jobs has run, scaled by its extent.
    var longestReadTicks: Int { starts.lazy.map { [now] in (now - $0.tick) / $0.extent.timeScale }.max() ?? 0 }

    /// The number of short reads that one lane runs at once.
    var share: Int { max(1, threads / 2) }

    /// A caller whose number of jobs is not otherwise limited must check this first.
    func hasCapacity(in lane: ReadLane) -> Bool { (queue(of: lane)?.waiting.count ?? 0) < lane.maxWaiting }

    /// Runs a short read. Captured state is handed over, as for ``LoopExecutor/perform(on:_:completion:)``.
    func submit(
        for tenant: ReadTenant,
        extent: Extent = .range,
        _ work: @escaping () -> Void,
        completion: @escaping () -> Void
    ) {
        submit(to: ReadLane(tenant, .short)) { Job(extent: extent, work: work, completion: completion) }
    }

    /// Runs a short read of a replica.
    func read<Value>(
        for tenant: ReadTenant,
        extent: Extent = .range,
        _ work: @escaping () throws(StateMachineError) -> Value,
        completion: @escaping (Result<Value, StateMachineError>) -> Void
    ) {
        var result = Result<Value, StateMachineError>.failure(.engine(.closed))
        submit(for: tenant, extent: extent, { result = Result(catching: work) }, completion: { completion(result) })
    }

    /// Calls `begin` on the loop when it is its turn, possibly at once, and runs the job that it returns.
    func submit(to lane: ReadLane, begin: @escaping () -> Job?) {
        if isClosed { return }
        if queue(of: lane) == nil { queues.append(Queue(lane)) }
        queue(of: lane)?.waiting.append(begin)
        dispatch()
    }

    /// Reads the items concurrently and discards the results, which warms the caches. `completion` is never called
    /// before this returns.
    func warm<Item>(
        _ items: [Item],
        in lane: ReadLane,
        extent: Extent = .range,
        read: @escaping (Item) throws -> Void,
        completion: @escaping () -> Void
    ) {
        let size = min(Self.maxItemsPerJob, items.count / share + 1)
        let starts = Array(stride(from: 0, to: max(1, items.count), by: size))
        var missing = starts.count
        for start in starts {
            let job = Job(extent: extent) {
                // The read that needs the row reports any error.
                for item in items[start...].prefix(size) { try? read(item) }
            } completion: {
                missing -= 1
                if missing == 0 { completion() }
            }
            submit(to: lane) { job }
        }
    }

    func warm(_ extents: [LogExtents], completion: @escaping () -> Void) {
        warm(extents, in: ReadLane(.maintenance, .short), read: { try $0.read() }, completion: completion)
    }

    /// Saves thread switches, without keeping other lanes waiting for long.
    private static var maxItemsPerJob: Int { 4 }

    /// Drops the waiting jobs and all completions, after a failure. After a graceful shutdown they still run, so that
    /// their requests get a response.
    func close() {
        isClosed = true
        for queue in queues { queue.waiting = [] }
    }

    // MARK: Scheduling

    private func queue(of lane: ReadLane) -> Queue? { queues.first { $0.lane == lane } }

    private func running(where matches: (ReadLane) -> Bool) -> Int {
        queues.reduce(0) { $0 + (matches($1.lane) ? $1.running : 0) }
    }

    private func dispatch() {
        // `begin` may submit further jobs.
        if isDispatching { return }
        isDispatching = true
        while let index = nextTurn() {
            let queue = queues.remove(at: index)
            queues.append(queue)
            let begin = queue.waiting.removeFirst()
            if let job = begin() { run(job, of: queue) }
        }
        queues.removeAll { $0.running == 0 && $0.waiting.isEmpty }
        isDispatching = false
    }

    private func nextTurn() -> Int? {
        guard runningCount < threads else { return nil }
        if let site = queues.firstIndex(where: { $0.lane.tenant == .site && isReady($0) }) { return site }
        guard running(where: { $0.tenant != .site }) < threads - threads / 4 else { return nil }
        let admitsLongRead = running { $0.tenant != .site && $0.kind == .long } < Self.maxLongReads
        return queues.firstIndex { isReady($0) && (admitsLongRead || $0.lane.kind != .long) }
    }

    private func isReady(_ queue: Queue) -> Bool {
        !queue.waiting.isEmpty && queue.running < (queue.lane.kind == .long ? 1 : share)
    }

    private func run(_ job: Job, of queue: Queue) {
        let start = Start(tick: now, extent: job.extent)
        starts.append(start)
        queue.running += 1
        let completion = { [weak self, finish = job.completion] in
            guard let self, !isClosed else { return }
            if let index = starts.firstIndex(of: start) { starts.remove(at: index) }
            queue.running -= 1
            finish()
            dispatch()
            onCompletion()
        }
        if let concurrentExecutor {
            concurrentExecutor.performRead(job.work, completion: completion)
        } else {
            executor.perform(on: .reader, job.work, completion: completion)
        }
    }
}

extension StoreLoop {
    /// The number of reads that wait for a reader thread.
    package var waitingReads: Int { readPool.waitingCount }
}
