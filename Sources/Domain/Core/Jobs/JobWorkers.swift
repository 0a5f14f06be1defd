import KVStore

/// Runs the jobs of the homes whose partitions this node leads. A ``Home`` is a range of keys with its own job queue.
///
/// Leadership only distributes the work and is not needed for safety: if two nodes work on one home, the second commit
/// on a job is refused. If a node dies, its jobs stay in the store and the next leader finds them.
public actor JobWorkers {
    /// The dependencies that the process injects.
    public struct Dependencies: Sendable {
        /// Suspends for the given duration.
        public let sleep: @Sendable (Duration) async throws -> Void

        public init(sleep: @escaping @Sendable (Duration) async throws -> Void) { self.sleep = sleep }
    }

    /// The interval at which to check which homes this node leads.
    package static let interval = Duration.seconds(1)

    /// The first jobs of a newly used slice wait for at most this many intervals.
    private static let passesPerSliceRead = 5

    package let services: Services
    package let handlers: JobHandlers
    let dependencies: Dependencies
    let effects: EffectsGate
    /// The shared commits of each kind of call that has them.
    let sharedCommits: [UInt8: SharedCommits]
    private var homes: Set<Home> = []
    /// The parts of split homes that have their own job queue: see ``UsedSlices``.
    private var slices: [Home] = []
    /// Nil while a read is under way.
    private var passesUntilSliceRead: Int? = 0
    /// The health of each worker, by its first home.
    private var states: [Home: HomeState] = [:]
    /// When this node began to lead each home. Jobs that were already due then may have crashed the previous leader, so
    /// they run with caution: see ``Takeover``. An entry outlives a worker whose partition has only split or merged.
    private var takeovers: [Home: Takeover] = [:]
    private var permits: [UInt8: CallPermits] = [:]
    /// Whether the permit of ``acquireLastAttemptPermit()`` is taken.
    private var hasLastTry = false
    /// The totals since startup.
    public private(set) var counts = JobCounts()

    /// Creates workers for all job kinds in `handlers`.
    ///
    /// - Parameters:
    ///   - effects: The switch for outbound calls, or nil if calls are never held.
    ///   - holdsEffects: Whether to set the switch to hold on startup.
    public init(
        _ services: Services,
        _ handlers: JobHandlers,
        _ dependencies: Dependencies,
        effects: Effects? = nil,
        holdsEffects: Bool = false
    ) {
        self.services = services
        self.handlers = handlers
        self.dependencies = dependencies
        self.effects = EffectsGate(effects, mustHold: holdsEffects)
        // Without a pacer, which slows background work under load, jobs never wait, not even to share a commit.
        var shared: [UInt8: SharedCommits] = [:]
        for kind in handlers.kinds.map(\.rawValue) where services.pacer != nil && handlers.sharesCommits(kind) {
            guard case .call(let call) = handlers[kind]?.work else { continue }
            shared[kind] = SharedCommits(services, permits: call.limit, sleep: dependencies.sleep)
        }
        sharedCommits = shared
    }

    /// Whether the hold that was requested at startup is not stored yet.
    package var isHoldPending: Bool { get async { await effects.mustHold } }

    /// Keeps this node from making outbound calls, or allows them again. Nothing is stored, and other jobs go on.
    package func setCallsPaused(_ isPaused: Bool) async { await effects.setPaused(isPaused) }

    /// Runs until the task is cancelled, then waits for calls in flight to finish.
    public func run() async {
        await withDiscardingTaskGroup { group in
            group.addTask {
                // `isOpen` also stores the hold that was requested at startup.
                while await self.effects.mustHold, await !self.effects.isOpen(self.services.now) {
                    do { try await self.dependencies.sleep(Self.interval) } catch { return }
                }
            }
            while !Task.isCancelled {
                if beginReadingSlices() { group.addTask { await self.readSlices() } }
                for homes in adoptHomes() {
                    group.addTask { await PartitionWorker(homes, self, isTakingOver: true).run() }
                }
                do { try await dependencies.sleep(Self.interval) } catch { break }
            }
        }
    }

    /// Runs all due jobs regardless of leadership. For tests.
    func drain() async throws {
        let done = counts
        for home in try await services.database.snapshot().homesInUse() {
            try await PartitionWorker([home], self, isTakingOver: false).drain()
        }
        // A job may have scheduled work in a home that was already drained.
        if counts != done { try await drain() }
    }

    private func beginReadingSlices() -> Bool {
        guard let passes = passesUntilSliceRead else { return false }
        passesUntilSliceRead = passes > 1 ? passes - 1 : nil
        return passesUntilSliceRead == nil
    }

    /// Runs in its own task, so that one unavailable partition does not delay the takeover of other homes.
    private func readSlices() async {
        if let found = try? await services.database.snapshot().usedSlices() { slices = found }
        passesUntilSliceRead = Self.passesPerSliceRead
    }

    /// Returns the homes that this node leads and that have no worker, grouped by partition.
    private func adoptHomes() -> [[Home]] {
        var groups: [(partition: KeyRange?, homes: [Home])] = []
        for home in (Home.all + slices).sorted(by: { $0.firstBucket.rawValue < $1.firstBucket.rawValue }) {
            guard leads(home) else {
                takeovers[home] = nil
                continue
            }
            guard homes.insert(home).inserted else { continue }
            let partition = partition(of: home)
            if partition != nil, groups.last?.partition == partition {
                groups[groups.count - 1].homes.append(home)
            } else {
                groups.append((partition, [home]))
            }
        }
        return groups.map(\.homes)
    }

    /// Forgets the worker of these homes, so that the next pass starts a new worker for those that this node leads.
    func leave(_ left: [Home]) {
        for home in left {
            homes.remove(home)
            states[home] = nil
            if !leads(home) { takeovers[home] = nil }
        }
    }

    /// Returns the takeover of a home, which begins now unless this node has led it without interruption.
    func takeover(of home: Home, at now: Instant) -> Takeover {
        let takeover = takeovers[home] ?? Takeover(at: now)
        takeovers[home] = takeover
        return takeover
    }

    /// Records the health of the worker whose first home this is.
    package func note(_ state: HomeState, of home: Home) { states[home] = state }

    /// The health of the jobs in this node's homes.
    public var health: JobHealth {
        get async {
            let first = states.map { $0.value.firstDue }.compactMap { $0 }.min()
            return JobHealth(
                dead: states.reduce(0) { $0 + $1.value.dead },
                overdue: first.map { max(.zero, services.now.duration(since: $0)) } ?? .zero,
                isHeld: await effects.isHeld
            )
        }
    }

    /// Returns whether this node is responsible for a home's jobs.
    nonisolated func leads(_ home: Home) -> Bool { services.database.leads(JobKeys.jobs(at: home).bytes) }

    nonisolated func partition(of home: Home) -> KeyRange? {
        services.database.partitionRange(of: JobKeys.jobs(at: home).bytes)
    }

    // MARK: Call permits

    /// Waits until at least `wanted.lowerBound` permits for calls of a kind are free, and returns the number acquired.
    func acquirePermits(_ wanted: ClosedRange<Int>, of kind: UInt8, limit: Int) async -> Int {
        await withCheckedContinuation { permits[kind, default: CallPermits(free: limit)].acquire(wanted, $0) }
    }

    func releasePermits(_ count: Int, of kind: UInt8) { permits[kind]?.release(count) }

    /// Tries to acquire the node's single permit for the last attempt of a job whose earlier attempts all lost their
    /// node. Such attempts run one at a time, so that a job is not blamed for another job's crash.
    func acquireLastAttemptPermit() -> Bool {
        defer { hasLastTry = true }
        return !hasLastTry
    }

    func releaseLastAttemptPermit() { hasLastTry = false }

    package func count(_ change: @Sendable (inout JobCounts) -> Void) { change(&counts) }
}

/// Limits a node's concurrent calls of one kind. Workers get their permits in order of arrival.
private struct CallPermits {
    private var free: Int
    private var waiting: [(wanted: ClosedRange<Int>, reply: CheckedContinuation<Int, Never>)] = []

    init(free: Int) { self.free = free }

    mutating func acquire(_ wanted: ClosedRange<Int>, _ reply: CheckedContinuation<Int, Never>) {
        waiting.append((wanted, reply))
        release(0)
    }

    mutating func release(_ count: Int) {
        free += count
        while let (wanted, reply) = waiting.first, wanted.lowerBound <= free {
            let taken = min(wanted.upperBound, free)
            free -= taken
            waiting.removeFirst()
            reply.resume(returning: taken)
        }
    }
}

/// Counters of the job workers on this node.
public struct JobCounts: Hashable, Sendable {
    /// Completed jobs.
    public internal(set) var done = 0
    /// Failed attempts that will be retried.
    public internal(set) var failed = 0
    /// Jobs that were given up.
    public internal(set) var dead = 0
    /// Commits that completed commit jobs. Several jobs may share one, and those of call jobs are not counted.
    public internal(set) var commits = 0
}

/// The health of the jobs in a node's homes.
public struct JobHealth: Hashable, Sendable {
    /// The number of dead jobs that await an operator, counting at most 1,000 in each home.
    public let dead: Int
    /// How long the oldest due commit job has been due, or zero if none is.
    public let overdue: Duration
    /// Whether due calls are being held by the effects switch.
    public let isHeld: Bool
}
