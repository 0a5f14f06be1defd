/// The store's dependencies on the outside world. All code below the HTTP layer accesses time, randomness, threads, the
/// network and disks only through these, so that a simulation can replace each one:
///
///                                                       production        simulation
///     StoreLoop ──┬── clock      monotonic time         system clock      virtual
///                 ├── calendar   wall-clock time        system clock      virtual and skewed
///                 ├── entropy    secure randomness      kernel            seeded
///                 ├── executor   scheduling             threads           one thread, random order
///                 ├── network    messages to peers      connections       loss, delay, duplicates, partitions
///                 └── storage    log disk and engine    files, RocksDB    disks that lose unsynced data
///
/// A lint rule prevents core code from bypassing them.
public struct Environment {
    public let clock: any MonotonicClock
    public let calendar: any CalendarClock
    public let entropy: any EntropySource
    public let executor: any LoopExecutor
    public let network: any MessageNetwork
    public let storage: any NodeStorage

    public init(
        clock: any MonotonicClock,
        calendar: any CalendarClock,
        entropy: any EntropySource,
        executor: any LoopExecutor,
        network: any MessageNetwork,
        storage: any NodeStorage
    ) {
        self.clock = clock
        self.calendar = calendar
        self.entropy = entropy
        self.executor = executor
        self.network = network
        self.storage = storage
    }
}

/// A monotonic clock. It is the only clock that correctness may depend on.
public protocol MonotonicClock: AnyObject {
    /// The current time. It never decreases on this machine and keeps advancing while the machine is suspended.
    var now: MonotonicTime { get }
}

/// A wall clock. It may be wrong, jump or go backward, and is used only to steer cluster time.
public protocol CalendarClock: AnyObject {
    /// Milliseconds since the Unix epoch, according to this machine.
    var milliseconds: UInt64 { get }
}

/// A source of unpredictable numbers that do not repeat after a restart.
public protocol EntropySource: AnyObject {
    /// Returns 64 random bits.
    func next() -> UInt64
}

/// Runs a node's loop, and runs blocking work off the loop.
///
/// Loop actions run serially, regardless of the thread that enqueued them.
public protocol LoopExecutor: AnyObject {
    /// Runs an action on the loop, after all previously enqueued actions.
    func enqueue(_ action: @escaping () -> Void)

    /// Runs an action on the loop after at least `delay`.
    func enqueue(after delay: Duration, _ action: @escaping () -> Void)

    /// Runs `work` on a worker, after that worker's earlier work, and then runs `completion` on the loop.
    ///
    /// Captured state is handed over, not shared: the caller must not touch anything that `work` uses until
    /// `completion` runs.
    func perform(on worker: LoopWorker, _ work: @escaping () -> Void, completion: @escaping () -> Void)
}

/// A background worker of a node's loop.
public enum LoopWorker: Hashable, Sendable, CaseIterable {
    /// Writes the log.
    case log
    /// Flushes the engine.
    case engine
    /// Performs long engine reads.
    case reader
}

/// Best-effort delivery of messages to other nodes. It never blocks, and drops messages if its queues are full.
public protocol MessageNetwork: AnyObject {
    /// Sends each message to its destination node.
    func send(_ messages: [StoreMessage])
}

/// A node's durable storage.
public protocol NodeStorage: AnyObject {
    /// Returns the log's directory, which is initially empty.
    func logDirectory() throws(DiskError) -> any DiskDirectory

    /// Opens the engine, which is initially empty.
    func openEngine() throws(EngineError) -> any Engine

    /// Reads keys of the closed engine, and changes none of its files.
    ///
    /// - Returns: The values in the order of their keys, or nil if the storage cannot do this.
    func peekEngine(at keys: [[UInt8]]) throws(EngineError) -> [[UInt8]?]?
}

extension NodeStorage {
    public func peekEngine(at keys: [[UInt8]]) throws(EngineError) -> [[UInt8]?]? { nil }
}
