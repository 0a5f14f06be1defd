import KVStore

/// The simulation of one seed: a cluster under faults, its recovery, and the final checks.
public struct SimulationRun: Sendable {
    public let seed: UInt64
    /// The first violation, or nil if the run passed.
    public let violation: String?
    /// A hash of all events. It is the same for every run of this seed with this binary.
    public let traceHash: UInt64
    /// Descriptions of the last events, if requested.
    public let timeline: [String]
    /// The register history that clients observed.
    public let history: RegisterHistory
    public let coverage: SimulationCoverage

    /// Runs the simulation for a seed.
    ///
    /// - Parameters:
    ///   - troubledSeconds: The approximate length of the fault phase, in virtual time.
    ///   - keptLines: The number of events to keep in the timeline. Nil keeps none and is faster.
    ///   - services: The services and clients to run; nil for the store's own workloads.
    public init(
        seed: UInt64,
        faultSeconds: Int = 10,
        timelineLength: Int? = nil,
        services: ServiceWorkloadMaker? = nil
    ) {
        let world = World(
            seed: seed,
            faultSeconds: faultSeconds,
            timelineLength: timelineLength,
            services: services?(seed)
        )
        self.init(running: world, seed: seed)
    }

    /// Runs a ledger on partitions that split and merge all the time, with faults and abandonments aimed at the stages
    /// of those changes.
    package static func repartitioning(seed: UInt64, faultSeconds: Int = 10, timelineLength: Int? = nil) -> Self {
        let world = World(seed: seed, faultSeconds: faultSeconds, timelineLength: timelineLength) {
            $0 = WorldOptions(interruptingChanges: seed, faultSeconds: faultSeconds)
        }
        return Self(running: world, seed: seed)
    }

    private init(running world: World, seed: UInt64) {
        world.run()
        self.seed = seed
        violation = world.violation
        traceHash = world.trace.hash
        timeline = world.trace.timeline
        history = world.registers.history
        world.countTransactions()
        coverage = SimulationCoverage(world)
        world.end()
    }
}

/// Statistics of one or more runs. They show which faults were actually exercised.
public struct SimulationCoverage: Sendable {
    /// Seconds of virtual time.
    public private(set) var virtualSeconds = 0.0
    public private(set) var events: UInt64 = 0
    /// Operations that got a response.
    public private(set) var answered = 0
    /// Operations whose outcome clients never learned.
    public private(set) var unknown = 0
    /// Operations that every node refused.
    public private(set) var refused = 0
    /// The longest operation latency after the last fault, in seconds.
    public private(set) var slowestRecoverySeconds = 0.0
    /// The longest time for which finished transactions left state behind, in seconds.
    public private(set) var slowestCleanupSeconds = 0.0
    /// The named counters of services and their clients.
    private var figureCounts: [String: Int] = [:]
    private var counts: [Int]
    private var transactionCounts = WorldTransactionCounts().named.map(\.count)

    public init() { counts = Trace.Kind.allCases.map { _ in 0 } }

    init(_ world: World) {
        counts = Trace.Kind.allCases.map { world.trace.count($0) }
        virtualSeconds = Double(world.scheduler.now.nanoseconds) / 1e9
        events = world.scheduler.count
        var tally = WorkloadTally()
        for workload in world.workloads {
            tally.add(workload.tally)
            figureCounts.merge(workload.figures, uniquingKeysWith: +)
        }
        figureCounts.merge(world.nodes.figures, uniquingKeysWith: +)
        figureCounts.merge(world.repartitions.figures, uniquingKeysWith: +)
        if world.options.coldRows != nil {
            figureCounts["cache misses"] = world.machines.reduce(0) { $0 + $1.cacheMisses }
        }
        answered = tally.answered
        unknown = tally.unknown
        refused = tally.refused
        slowestRecoverySeconds = Double(tally.slowestRecovery.nanoseconds) / 1e9
        slowestCleanupSeconds = Double(world.slowestCleanup.nanoseconds) / 1e9
        transactionCounts = world.counts.named.map(\.count)
    }

    /// Adds the statistics of another run.
    public mutating func add(_ other: SimulationCoverage) {
        virtualSeconds += other.virtualSeconds
        events += other.events
        answered += other.answered
        unknown += other.unknown
        refused += other.refused
        slowestRecoverySeconds = max(slowestRecoverySeconds, other.slowestRecoverySeconds)
        slowestCleanupSeconds = max(slowestCleanupSeconds, other.slowestCleanupSeconds)
        figureCounts.merge(other.figureCounts, uniquingKeysWith: +)
        for index in counts.indices { counts[index] += other.counts[index] }
        for index in transactionCounts.indices { transactionCounts[index] += other.transactionCounts[index] }
    }

    /// Transaction counters by name, in a fixed order.
    public var transactions: [(name: String, count: Int)] {
        zip(WorldTransactionCounts().named, transactionCounts).map { (name: $0.name, count: $1) }
    }

    /// The counters of services, their clients and the changes of nodes, sorted by name.
    public var figures: [(name: String, count: Int)] {
        figureCounts.sorted { $0.key < $1.key }.map { (name: $0.key, count: $0.value) }
    }

    /// How often each kind of event happened, by name, in a fixed order.
    public var kinds: [(name: String, count: Int)] {
        Trace.Kind.allCases.map { ("\($0)", counts[$0.rawValue]) }
    }
}
