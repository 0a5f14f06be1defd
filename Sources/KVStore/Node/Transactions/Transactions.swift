import Raft

/// A node's transaction runtime: it serves the partitions that the node leads and coordinates the transactions of local
/// callers.
///
///     callers ──▶ coordinators ──▶ requests ──▶ leaders ──▶ participants ──▶ log, engine
///                     │                            (here or at other nodes)      │
///                     └──▶ batcher ──▶ oracle  ◀─────────── timestamps ──────────┘
///
/// The protocol logic is in pure state machines (``Coordinator``, ``Participant``, ``TimestampOracle``,
/// ``TimestampBatcher``). This class executes their actions on the loop and retries lost requests.
final class Transactions {
    unowned let loop: StoreLoop
    var options: TransactionsOptions
    /// The duration of a tick, cached because converting a `Duration` takes a long division.
    let tickNanoseconds: UInt64
    /// See ``TransactionsOptions/timeToLive``.
    let timeToLiveMilliseconds: UInt64

    /// The locally led partitions. Iterate through ``led``, for determinism.
    var served: [PartitionID: ServedPartition] = [:] {
        didSet { led = served.keys.sorted().compactMap { served[$0] } }
    }
    /// The locally led partitions, ordered by id.
    private(set) var led: [ServedPartition] = []
    var oracle: TimestampOracle?
    /// Pending requests to the local oracle, by number.
    var oracleRequesters: [UInt64: ServedPartition.Requester] = [:]
    var lastOracleRequest: UInt64 = 0

    var batcher = TimestampBatcher<TimestampCaller>()
    var isBatchScheduled = false
    /// No caller in the batcher times out before this tick.
    var nextTimestampTimeout = Int.max
    var clock = ClusterClock() { didSet { frozenTime = nil } }
    /// The cached time while a batch of events is processed; otherwise nil.
    private var frozenTime: NodeTime?
    /// Ticks since the last request to the oracle.
    var ticksWithoutTime = 0

    /// Outstanding requests, by number. Iterate in key order only, for determinism.
    var sends: [UInt64: LeaderRequest] = [:]
    var lastSend: UInt64 = 0
    /// Retry and timeout alarms of the outstanding requests.
    var alarms = AlarmQueue<Alarm>()

    /// Running attempts, by number. Iterate in key order only, for determinism.
    var running: [UInt64: RunningAttempt] = [:]
    /// No attempt times out before this tick.
    var nextExpiryTick = Int.max
    var lastRunning: UInt64 = 0
    /// At most one for each running attempt.
    var settlements: [Settlement] = []
    var lastAttempt: UInt64 = 0
    /// The unconditional puts of this round of the executor, in order of arrival.
    var queuedPuts: [QueuedPut] = []
    /// The leaderships that have queued resolutions in this round of the executor.
    var resolving: [ServedPartition] = []

    /// Pending change feed calls, by number. Iterate in key order only, for determinism.
    var subscribers: [UInt64: ChangesSubscriber] = [:]
    var lastSubscriber: UInt64 = 0
    /// When a slow scan last caused a compaction.
    var scanCompactedAt: MonotonicTime?
    /// The ranges that leaders watch for those calls. Iterate in sorted order only, for determinism.
    var watches: [ChangesWatch: ChangesWatchers] = [:]

    var keyReads = KeyReadQueues()
    var counts = TransactionCounts()
    var copies = CopyAdmission()
    var recordHorizon = RecordHorizon()
    var writeQueue = WriteQueue<QueuedWrite>()
    var retryQueues = RetryQueues()
    /// See ``ReadBudget/loopBytesPerTick``.
    var bytesReadInTick = 0
    var isReadBudgetSpent: Bool { bytesReadInTick >= ReadBudget.loopBytesPerTick }

    struct Alarm: Comparable {
        let tick: Int
        let send: UInt64
        let trial: Int

        static func < (a: Alarm, b: Alarm) -> Bool { (a.tick, a.send, a.trial) < (b.tick, b.send, b.trial) }
    }

    init(_ loop: StoreLoop, options: TransactionsOptions) {
        self.loop = loop
        self.options = options
        tickNanoseconds = UInt64(loop.options.tick.nanoseconds)
        timeToLiveMilliseconds = UInt64(options.timeToLive.nanoseconds / 1_000_000)
    }

    /// Installs the loop's request handler and its hooks for partition descriptors.
    func beginServing() {
        loop.requestHandler = { [unowned self] question, partition, bytes in
            do throws(FieldError) {
                let (request, witness) = try ReadWitness.decode(bytes)
                serve(request, of: partition, from: question.from, witness: witness, for: .node(question))
            } catch {
                loop.respond(PartitionResponse.invalid(error).encoded, to: question)
            }
        }
        loop.describing = PartitionDescribing(
            described: { [unowned self] in contents(of: $0)?.machine.facts.descriptor },
            describe: { [unowned self] in describe($0, $1) }
        )
    }

    private func describe(_ descriptor: PartitionDescriptor, _ completion: @escaping () -> Void) {
        let command = Command(id: loop.newCommandID(), mintedAt: .zero, transaction: .describe(descriptor))
        do throws(RequestRefusal) {
            try loop.submit(command, to: descriptor.id) { _ in completion() }
        } catch {
            completion()
        }
    }

    /// The current tick and cluster time.
    var currentTime: NodeTime {
        frozenTime ?? NodeTime(tick: loop.ticks, cluster: clock.now(loop.environment.clock.now))
    }

    /// Runs `body` with the time frozen, so that the clock is read only once.
    func withFrozenTime(_ body: () -> Void) {
        frozenTime = currentTime
        defer { frozenTime = nil }
        body()
    }

    // MARK: Loop events

    /// Handles a replica event.
    func take(_ notice: StoreNotice) {
        let partition = notice.partition
        switch notice.notice {
        case .becameLeader(let term):
            stepDown(partition)
            if partition == StoreLoop.metaPartition {
                let voters = loop.store.status(of: partition)?.configuration.voters.count ?? 1
                oracle = TimestampOracle(term: term, voters: voters, maxStep: options.maxClockStep)
            }
            let own = ServedPartition(
                partition,
                Participant(term: term, options: options.participant),
                PartitionCollection(
                    options.collection,
                    contents(of: partition)?.machine.garbage,
                    at: loop.ticks,
                    tickLength: loop.options.tick
                )
            )
            // Until it has been measured here, or the partition would look idle after every transfer.
            own.requestsPerSecond = loop.knownLeaders.entries[partition]?.leadership.requestsPerSecond ?? 0
            served[partition] = own
            loop.view.setLeads(partition, true)
            own.participant.begin()
            carryOut(own)
            retrySends(of: partition)
            watchAgain(partition)
        case .steppedDown:
            stepDown(partition)
        case .leaderChanged(.some):
            retrySends(of: partition)
            watchAgain(partition)
        default: break
        }
    }

    func tick() {
        bytesReadInTick = 0
        let now = currentTime
        let visited = leaderships(includingQuiescent: now.tick % Self.tidyTicks == 0)
        for own in visited where !own.isOver && own.participant.isDue(at: now.tick) {
            guard let contents = contents(of: own.partition) else { continue }
            own.participant.tick(now, contents: contents)
            carryOut(own)
        }
        if let actions = oracle?.tick(now: loop.environment.clock.now) { carryOutOracle(actions) }
        continueQueuedWrites()
        continueSends()
        divideOverdueReads()
        sendSettlements()
        keepTime()
        expireTimestampCallers()
        expireAttempts()
        failRetryWaiters(through: now.tick)
        continueCopyAdmission()
        continueCollection()
        continueFeeds(of: visited)
        continueFollowing()
    }

    /// Returns the locally led partitions, ordered by id. Leaving out the quiescent ones is only an optimization.
    func leaderships(includingQuiescent: Bool) -> [ServedPartition] {
        let awake = loop.store.awake.ids
        return includingQuiescent || led.count <= awake.count ? led : awake.compactMap { served[$0] }
    }

    /// Fails all pending transactions and requests at shutdown.
    func end() {
        commitQueuedPuts()
        for number in running.keys.sorted() {
            if let own = running[number] { carryOut(own) { $0.giveUp() } }
        }
        endFollowing()
        failRetryWaiters(through: .max, with: .stopping)
        failTimestampCallers(through: .max, with: .stopping)
        for own in led { stepDown(own.partition) }
    }

    /// Returns a partition's applied state, for its leader's decisions.
    func contents(of partition: PartitionID) -> AppliedContents? {
        loop.store.machine(of: partition).map { AppliedContents(machine: $0, loop: loop) }
    }
}

/// The state of one local leadership of a partition.
final class ServedPartition {
    let partition: PartitionID
    var participant: Participant
    /// Whether the leadership has ended. Later events for it are ignored.
    var isOver = false
    /// The recipients of pending requests, by request number. Never iterated.
    var requesters: [UInt64: Requester] = [:]
    /// The latest request that came with a witness.
    var witnessed: (number: UInt64, witness: ReadWitness)?
    /// Transactions whose outcome is being queried. Never iterated.
    var questions: Set<TransactionID> = []
    var cleanup = CleanupQueue()
    /// The tick at which the queued settlements stop waiting for another entry; nil while no timer is set.
    var settlementTick: Int?
    var feed = ChangeFeed()
    /// The epoch of the partition for which the feed was made.
    var feedEpoch: UInt64?
    let recorder = ChangeRecorder()
    /// Change feed requests that wait for a scan, by number. Iterate in key order only, for determinism.
    var changeRequests: [UInt64: (request: ChangesRequest, reply: (PartitionResponse) -> Void)] = [:]
    /// Range watches, by number. Iterate in key order only, for determinism.
    var watchers: [UInt64: (PartitionResponse) -> Void] = [:]
    /// Whether an application has watched a range; see ``Transactions/wakeWatchers(_:)``.
    var wakesAtOnce = false
    var isCompletingTimeline = false
    var lastSubscriber: UInt64 = 0
    var collection: PartitionCollection
    /// The cursor of the scan for unsettled commits.
    var settling: GarbageCollectionCursor?
    var isScanningUnsettled = false
    var repartition = RepartitionLeadership()
    /// The requests since `sampledAt`, and their rate in the interval before.
    var requests = 0
    var sampledAt: MonotonicTime?
    var requestsPerSecond = 0

    /// The recipient of a response.
    enum Requester {
        /// Another node.
        case node(InboundRequest)
        /// A local request, and the number of this transmission.
        case send(LeaderRequest, trial: Int)
        case caller((PartitionResponse) -> Void)
    }

    init(_ partition: PartitionID, _ participant: Participant, _ collection: PartitionCollection) {
        self.partition = partition
        self.participant = participant
        self.collection = collection
    }
}

/// A node's transaction counters since it started. Each put of a shared draft counts as an attempt.
public struct TransactionCounts: Hashable, Sendable {
    /// Attempts started.
    public internal(set) var attempts = 0
    /// Attempts whose keys were all in one partition.
    public internal(set) var oneRound = 0
    /// Shared drafts started.
    package internal(set) var sharedDrafts = 0
    /// Puts that committed in a shared draft.
    package internal(set) var sharedPuts = 0
    /// Puts that were sent alone after their shared draft had failed.
    package internal(set) var separatedPuts = 0
    /// Attempts that committed.
    public internal(set) var committed = 0
    /// Attempts that failed with a conflict.
    public internal(set) var conflicts = 0
    /// Attempts whose conditions failed.
    public internal(set) var refused = 0
    /// Attempts that ended with an unknown outcome.
    public internal(set) var unknown = 0
    /// Replication rounds that attempts waited for.
    public internal(set) var rounds = 0
    /// Requests resent.
    public internal(set) var retries = 0
    /// Requests that had to wait for a latch, an intent or an older request.
    public internal(set) var waits = 0
    /// Requests of younger transactions aborted by the wait-die rule.
    public internal(set) var deaths = 0
    /// Queries to primaries about blocking transactions.
    public internal(set) var questions = 0
    /// Transactions resolved by a node other than their coordinator.
    public internal(set) var resolutions = 0
    /// Requests sent to the oracle.
    public internal(set) var timestampBatches = 0
    /// Timestamps requested.
    public internal(set) var timestamps = 0
    /// Round trips that read keys or scan ranges, however many partitions each involves.
    package internal(set) var readTrips = 0
    /// Reads of single keys that shared their request with others.
    package internal(set) var sharedReads = 0
    /// Reads of single keys whose request was sent again, because it had no response or its leader had changed.
    package internal(set) var repeatedReads = 0
    /// Reads of single keys that were sent to a partition that no longer had their key or their whole namespace.
    package internal(set) var reroutedReads = 0
    /// Reads of a key and its namespace's revision that a leader served without a timestamp.
    package internal(set) var readsWithoutTimestamp = 0
    /// Such reads that a leader declined to serve without a timestamp.
    package internal(set) var declinedReads = 0
    /// Such reads that took a timestamp.
    package internal(set) var readsWithTimestamp = 0
    /// Requests for a revision that waited for a write that might commit at or below it.
    package internal(set) var revisionWaits = 0
    /// Ranges that were scanned in the engine for the change feed.
    public internal(set) var changeScans = 0
    /// Garbage-collection batches applied.
    public internal(set) var collections = 0

    /// Creates counters at zero.
    public init() {}
}

/// Timing and limits of transactions. Times are in loop ticks unless stated otherwise.
public struct TransactionsOptions: Hashable, Sendable {
    var participant = ParticipantOptions()
    /// The delay before a request without a response is resent. It grows linearly with each try, up to eight times
    /// this.
    public var resendTicks = 40
    /// The maximum number of concurrent attempts.
    public var maxAttempts = 20_000
    /// The number of callers waiting for a timestamp at which new snapshots are refused.
    public var maxTimestampCallers = 20_000
    /// How long a transaction may hold intents before others may abort it.
    public var timeToLive = Duration.seconds(2)
    /// How long an attempt keeps trying to notify its participants after the caller's deadline.
    public var owedTicks = 500
    /// The interval at which an idle node fetches a timestamp to refresh cluster time.
    public var timeTicks = 100
    /// How long a leader watches a range before the request is renewed.
    public var watchTicks = 1_000
    /// Memory of a node for recent writes in followed ranges, in bytes.
    public var recentChangesBytes = 32 << 20
    /// Maximum number of writes that one scan for the change feed returns.
    public var scannedWrites = 50_000
    /// A scan with a higher limit, or one that passes twice as many rows, continues on the read pool.
    package var loopScanEntries = 2_000
    /// The greatest difference between the nodes' clocks and cluster time that is made up without an operator's
    /// confirmation. It is half the time for which an idempotency key is kept.
    package var maxClockStep = Duration.seconds(24 * 3600)
    /// Garbage collection options.
    public var collection = GarbageCollectionOptions()

    /// Creates the default options.
    public init() {}
}
