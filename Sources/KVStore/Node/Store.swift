import DequeModule
public import Raft

/// A node's replicas, sharing one log and one engine. The store executes the effects of all their Raft cores.
///
/// It has no threads, clock or sockets. The driver feeds it input and runs *turns*:
///
///     receive, tick, submit, read …      at any time: only cores are fed
///           │
///     prepare() ── messages ──▶ network  effects are taken, writes are appended to the log
///           │
///     sync()                             one fdatasync for all groups; may run on another thread
///           │  advance() ──▶ both        during the sync, any number of times: work that needs no log
///           │
///     complete() ── results ──▶ clients  writes are reported, committed entries applied
///           │
///     again, while hasWork               messages that waited for the sync are sent in the next turn
///
/// **Concurrency.** Between `prepare()` and `complete()`, `sync()` owns the log, and the store may only be fed and
/// advanced. Between `prepareMaintenance()` and `completeMaintenance()`, it may only be fed. `create`, `destroy` and
/// maintenance run between turns. `sync()` touches only the log.
///
/// **Write ordering.** A write's hard state precedes its entries. A snapshot is durably ingested before its install
/// record is written; ``ReplicaStart`` recovers from a crash between the two. Creating or destroying a replica is
/// durable in the log before it takes effect, and a destroyed replica is never recreated under its id.
///
/// **Clients.** An accepted command completes with its outcome when it is applied, or with an unknown outcome if its
/// replica steps down first. A read is served from the state machine after a quorum has confirmed that it is up to
/// date.
///
/// **Failure.** After a fatal ``StoreError``, every further turn throws it again.
///
/// The implementation is split into `Store+Recovery`, `+Lifecycle`, `+Input`, `+Clients`, `+Turn`, `+Advancing`,
/// `+Applying`, `+Maintenance`, `+Room`, `+SendingSnapshots` and `+ReceivingSnapshots`.
public final class Store {
    /// The node's number, which is also the id of its replicas of generation 0.
    public let node: NodeID
    public let options: StoreOptions
    /// The problems found at startup.
    public internal(set) var recovery = StoreRecovery()
    /// Counts of dropped messages.
    public internal(set) var drops = DropCounts()
    /// The total time for which committed entries have waited for the engine's write buffers.
    package internal(set) var writeStallTicks = 0
    /// The total time for which a sync or a read was overdue.
    package internal(set) var slowDiskTicks = 0

    let log: WriteAheadLog
    let engine: any Engine
    /// The same engine, if its writes can block.
    let bufferingEngine: (any BufferingEngine)?
    /// Nil unless a loop drives the store. All reads are then made on the caller's thread.
    package internal(set) var readPool: ReadPool? {
        didSet { cacheOnly = CacheOnlyScope(engine as? any CachingEngine) }
    }
    private(set) var cacheOnly = CacheOnlyScope.unrestricted
    /// Shared by all replicas.
    let versions: VersionCache
    let journal: ChangeJournal
    var random: SeededGenerator
    var phase = Phase.idle
    var failure: StoreError?

    /// Iterate through ``ids``, for determinism.
    var replicas: [PartitionID: Replica] = [:]
    var ids = SortedIDs()
    /// The destroyed replicas. Never iterated.
    var tombstones: Set<PartitionID> = []
    /// The generation of each partition's latest replica, whether it runs, failed to start or was destroyed. Never
    /// iterated.
    var generations: [PartitionID: UInt32] = [:]
    /// The log's last durable batch. Unlike the log, it may be read during a sync.
    var syncedBatch: UInt64 = 0
    /// Replicas that may have effects.
    var ready = SortedIDs()
    /// Replicas that need ticks.
    var awake = SortedIDs()
    /// Replicas with committed entries to apply, in FIFO order and without duplicates.
    var applyQueue: Deque<PartitionID> = []
    /// Replicas that defer their committed entries, or wait for write buffers. They are not in the apply queue.
    var postponed = SortedIDs()
    /// The replicas that may be computing a checksum.
    var scanning = SortedIDs()
    /// The writes of the current turn.
    var writes: [(partition: PartitionID, id: PersistID)] = []
    var needsSync = false
    /// The tick at which the current turn or maintenance began.
    var turnStart = 0
    /// Whether there is input that ``advance()`` has not processed.
    var isFed = false
    /// The limit for the current maintenance; see ``StoreOptions/toleratedLogBytes``.
    var toleratedLogBytes = 0
    /// Reused across turns.
    var effects = Effects()

    var outbox = Outbox()
    var outgoing = OutgoingSnapshots()
    /// Replicas that are receiving a snapshot.
    var receiving = SortedIDs()
    var answers: [StoreResult] = []
    var notices: [StoreNotice] = []

    /// The current tick.
    var now = 0
    /// The nodes considered silent, in ascending order.
    public internal(set) var silentNodes: [NodeID] = []
    /// The tick at which each other node last restarted or became reachable again. Never iterated.
    var returnTicks: [NodeID: Int] = [:]
    /// Whether a read, or any replica's committed entry, has been waiting for the disk since the previous check.
    var isDiskBusy = false
    var pendingCommands = 0
    var pendingCommandBytes = 0
    var pendingReads = 0
    var lastRead: UInt64 = 0
    /// The free space on the node's disk, which controls admission.
    public var room = DiskSpace.enough
    /// The level at the last check of the free space; see ``diskLevel``.
    var measuredDiskLevel = DiskLevel.ample
    /// The other nodes that report being short of disk space.
    public var nodesWithoutRoom: [NodeID] = []
    /// The levels of the other nodes whose disks are at least tight. Never iterated.
    var peerDiskLevels: [NodeID: DiskLevel] = [:]
    /// The value of ``versionBytes`` at which the allowance for copies ends; see ``DiskBudget/copyBytes``.
    var reserveEnd = 0
    /// The partitions whose logs are next compacted as far as possible.
    var trimmedLogs: [PartitionID] = []
    /// Whether a turn is blocked because the disk has no space even for Raft state.
    var awaitsSpace = false
    /// Whether the engine ran out of space for the last committed batch.
    var isEngineFull = false
    /// The tick at which that batch is retried.
    var nextApplication = 0
    /// Read deadlines, earliest first. Completed reads are removed lazily.
    var readDeadlines: Deque<ReadDeadline> = []

    enum Phase {
        case idle
        /// Writes are appended to the log but not yet durable.
        case prepared
        /// Log maintenance is in progress.
        case tidying
    }

    struct ReadDeadline {
        let tick: Int
        let partition: PartitionID
        let number: UInt64
    }

    /// Recovers a store from a log and an engine.
    ///
    /// The recovered state is durable on return. Problems are reported in ``recovery``.
    ///
    /// - Parameters:
    ///   - log: The node's newly opened or created log. The store takes ownership of it.
    ///   - found: The result of log recovery; nil for a new log.
    ///   - engine: The node's engine.
    ///   - seed: Seeds the randomized timeouts. Use a different one at each start.
    public init(
        node: NodeID,
        recovering log: WriteAheadLog,
        _ found: LogRecovery?,
        engine: any Engine,
        options: StoreOptions = StoreOptions(),
        seed: UInt64
    ) throws(StoreError) {
        options.validate()
        self.node = node
        self.log = log
        self.engine = engine
        bufferingEngine = engine as? any BufferingEngine
        self.options = options
        versions = VersionCache(limitBytes: options.versionCacheBytes)
        journal = ChangeJournal(limitBytes: options.journalBytes)
        random = SeededGenerator(seed: seed)
        if let found { try recover(found) }
        syncedBatch = log.syncedBatch
    }

    /// The partitions with a running local replica, in ascending order.
    public var partitions: [PartitionID] { ids.ids }

    /// Returns a replica's Raft status, which names replicas rather than nodes, or nil if there is no replica.
    public func status(of partition: PartitionID) -> RaftStatus? { replicas[partition]?.core.status }

    /// Returns the node that leads the partition as known to the local replica, which may be this node.
    public func leader(of partition: PartitionID) -> NodeID? { replicas[partition]?.core.leader?.node }

    /// Returns a replica's term, or nil if there is no replica.
    func term(of partition: PartitionID) -> Term? { replicas[partition]?.core.term }

    /// Returns the local replica's witness for a read that has begun, or nil if there is no replica.
    func witness(for partition: PartitionID) -> ReadWitness? {
        replicas[partition].map { ReadWitness(replica: $0.core.id, term: $0.core.term) }
    }

    /// Whether this node led the partition when `node` reported being in `term`; see ``RaftCore/isConfirmed(by:in:)``.
    func isConfirmed(_ partition: PartitionID, by node: NodeID, in term: Term) -> Bool {
        guard let replica = replicas[partition] else { return false }
        return replica.core.isConfirmed(by: replica.core.configuration.voter(on: node), in: term)
    }

    /// Returns a reader of a replica's possibly stale applied state, or nil if there is no replica.
    public func reader(of partition: PartitionID) -> PartitionReader? { replicas[partition]?.machine.reader }

    /// Returns a replica's applied position, at which new commands are minted, or nil if there is no replica.
    public func appliedPosition(of partition: PartitionID) -> LogPosition? {
        replicas[partition]?.machine.state.position
    }

    /// Returns a checksum of a partition's replicated state, or nil if there is no replica. Reads all of its data.
    public func checksum(of partition: PartitionID) throws(StoreError) -> PartitionChecksum? {
        guard let replica = replicas[partition] else { return nil }
        return try callMachine(partition) { () throws(StateMachineError) in try replica.machine.checksum() }
    }

    /// Whether a turn would do any work.
    public var hasWork: Bool {
        phase == .prepared || !ready.isEmpty || (!applyQueue.isEmpty && now >= nextApplication) || !answers.isEmpty
            || outgoing.hasWork(limit: options.maxOutgoingSnapshots, now: now)
    }

    /// Marks a replica that received input: it may have effects and may have left quiescence.
    func touched(_ replica: Replica) {
        ready.insert(replica.partition)
        isFed = true
        if !replica.core.isQuiet { awake.insert(replica.partition) }
    }

    /// Runs `body` unless the store has failed, and records a fatal error.
    func guarded<R>(_ body: () throws(StoreError) -> R) throws(StoreError) -> R {
        if let failure { throw failure }
        do throws(StoreError) {
            return try body()
        } catch {
            if error != .log(.noSpace) { failure = error }
            throw error
        }
    }
}

/// A replica event, for the runtime to act on and log.
public struct StoreNotice: Hashable, Sendable {
    public let partition: PartitionID
    public let notice: Notice

    public init(partition: PartitionID, notice: Notice) {
        self.partition = partition
        self.notice = notice
    }
}

/// How many messages were dropped since the start, by reason.
public struct DropCounts: Hashable, Sendable {
    /// Addressed to another node, or sent by this one.
    public internal(set) var misaddressed = 0
    /// For a partition without a local replica.
    public internal(set) var unknownPartition = 0
    /// For a replica that was destroyed.
    public internal(set) var destroyed = 0
    /// For a replica that could not be started.
    public internal(set) var notRunning = 0
    /// Shed for lack of disk space.
    public internal(set) var shed = 0
}
