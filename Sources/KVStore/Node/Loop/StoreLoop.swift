import DequeModule
public import Raft

/// The event loop that drives a node's store: it runs turns, ticks and maintenance, and delivers results.
///
///     messages, requests ──▶ fed at once ──▶ turn: prepare ──▶ log worker: sync ──▶ complete ──▶ results
///                                              └──▶ network        ├ writes that arrive meanwhile share the next turn
///                                                                  └ advance: send and apply ──▶ network, results
///
/// The loop is confined to its executor: all calls must be made there, and all callbacks run there. All I/O goes
/// through ``Environment``, so it behaves identically in simulation and in production.
///
/// A fatal store error stops the loop. `onFailure` is called once, and the owner must then exit the process. Pending
/// requests are never completed, so their outcome is unknown.
public final class StoreLoop {
    public let node: NodeID
    /// The other nodes of the cluster, in ascending order.
    public internal(set) var peers: [NodeID]
    /// The store. Inspect it only on the loop.
    public let store: Store
    /// A random number that identifies this run of the node's process.
    public let incarnation: UInt64

    /// While true, the node transfers all its leaderships away but keeps serving, for example before a restart.
    public var isDraining = false

    /// Handles partition requests from other nodes. The handler calls ``respond(_:to:)`` at most once, immediately or
    /// later. If nil, requests get no response.
    public var requestHandler: ((InboundRequest, PartitionID, [UInt8]) -> Void)?
    /// Called with the trace id when this node does work for a client request that another node received.
    public var onTraced: ((String, TracedWork) -> Void)?
    /// The current trace id; see ``StoreLoop/withTrace(_:_:)``.
    var trace: String?

    /// The cluster's feature level as known to this node. It never decreases, and is ``FeatureLevel/first`` until the
    /// node takes part in the cluster.
    public internal(set) var level = FeatureLevel.first {
        didSet { if level != oldValue { onLevel?(level) } }
    }
    /// Called when ``level`` increases.
    public var onLevel: ((FeatureLevel) -> Void)?

    /// Called with the events of membership that occur after the loop has started.
    package var onMembership: ((MembershipEvent) -> Void)?
    /// Called when cluster time begins or ceases to wait for a confirmation of the nodes' clocks.
    package var onClocks: ((ClockReport) -> Void)?
    var clocksNeedConfirmation = false
    /// Why the loop has stopped or did not start, if this node must not take part in the cluster.
    package internal(set) var refusal: NodeRefusal?
    /// This node's possibly stale map from keys to partitions.
    public var routing = RoutingTable() {
        didSet {
            view.set(routing)
            unsettlePlacement()
        }
    }
    /// State for other threads.
    public let view: NodeView
    /// Reads and proposes partition descriptors; nil if that is disabled.
    var describing: PartitionDescribing?

    /// The weak proxy for work that may outlive the loop.
    let handle = LoopHandle()
    let environment: Environment
    let options: StoreLoopOptions
    package let engine: any Engine
    let readPool: ReadPool
    let logDirectory: any DiskDirectory
    private let onFailure: (StoreError) -> Void
    let onNotice: (StoreNotice) -> Void

    var state = State.idle
    var liveness: NodeLiveness
    /// Actions queued to run between turns.
    var betweenTurns: Deque<Action> = []
    /// The recipients of pending commands, by token.
    var commandRequesters: [UInt64: Requester<CommandResult>] = [:]
    /// The recipients of pending reads, by token.
    var readRequesters: [UInt64: Requester<ReadResult>] = [:]
    var lastToken: UInt64 = 0
    var executions = Executions()
    var seenRequests = SeenRequests()
    var outboundRequests = OutboundRequests()
    var placement: Placement
    var knownLeaders = KnownLeaders()
    var sizes = ReplicaSizes()
    var loads = PartitionLoads()
    var upgrade: ClusterUpgrade
    private(set) var membership: Membership?
    var softState: SoftStateReplication?
    /// Pending administrative operations.
    var adminOperations: [AdminOperation] = []
    /// The sequence number of the last command id minted in this incarnation.
    private var lastCommand: UInt64 = 0
    private(set) lazy var transactions = Transactions(self, options: options.transactions)

    var ticks = 0
    var tickTimer = TickTimer()
    var maintenanceIsDue = false
    /// See ``NodeState/isStalled``.
    var isStalled = false
    /// Set after maintenance, so that continuous maintenance cannot starve turns.
    private var turnIsNext = false
    private var isAdvanceDue = false
    var logBytesAtFlush = 0
    var isFlushing = false
    /// Whether to flush the memtable as soon as possible, regardless of its size.
    var mustFlush = false
    var reclaiming = Reclaiming()
    var repartitioning = Repartitioning()
    var ending: Ending?

    enum State {
        case idle
        /// A turn is enqueued.
        case scheduled
        /// A turn or maintenance is in progress.
        case busy
        /// The loop has failed or shut down.
        case over
    }

    enum Action {
        case create(PartitionID, Configuration, (CreationRefusal?) -> Void)
        case destroy(PartitionID, () -> Void)
        case add(ReplicaName, Configuration)
        case remove(ReplicaName)
        case survey(([ReplicaSurvey]) -> Void)
        case close
    }

    struct Ending {
        let lastTick: Int
        var isClosing = false
        let completion: () -> Void
    }

    /// Opens or creates the node's storage and starts ticking.
    ///
    /// - Parameters:
    ///   - peers: The other nodes of the cluster.
    ///   - view: Receives the state that other threads can read.
    ///   - onNotice: Called for each replica event.
    ///   - onFailure: Called once, with the error that stopped the loop.
    /// - Throws: ``StoreLoopError``, in which case nothing was started.
    public init(
        node: NodeID,
        peers: [NodeID],
        environment: Environment,
        options: StoreLoopOptions = StoreLoopOptions(),
        view: NodeView = NodeView(),
        onNotice: @escaping (StoreNotice) -> Void = { _ in },
        onFailure: @escaping (StoreError) -> Void
    ) throws(StoreLoopError) {
        options.validate()
        self.node = node
        self.peers = peers.sorted()
        self.environment = environment
        self.options = options
        self.view = view
        self.onNotice = onNotice
        self.onFailure = onFailure
        readPool = ReadPool(environment.executor) { [weak handle] in handle?.loop?.wake() }
        placement = Placement(options.placement)
        incarnation = environment.entropy.next()
        liveness = NodeLiveness(peers, silenceTicks: options.store.raft.electionTicks)
        let opened = try OpenedStorage(of: node, peers: peers, environment, options)
        upgrade = ClusterUpgrade(program: options.log.newestLevel, log: opened.log.level)
        engine = opened.engine
        logDirectory = opened.directory
        if let options = options.membership {
            do {
                (membership, refusal) = try Membership.open(options, node: node, run: incarnation, storage: opened)
            } catch {
                throw .log(.disk(error))
            }
        }
        do {
            store = try Store(
                node: node,
                recovering: opened.log,
                opened.found,
                engine: opened.engine,
                options: options.store,
                seed: environment.entropy.next()
            )
        } catch {
            throw .store(error)
        }
        logBytesAtFlush = store.logBytes
        store.readPool = readPool
        handle.loop = self
        transactions.beginServing()
        if refusal != nil {
            state = .over
            return
        }
        view.setRecoveredAt(timestampFloor)
        if options.placement != nil { readClusterRecord() }
        updatePeers()
        findFloor()
        scheduleTicks(1)
    }

    // MARK: Other nodes

    /// Processes messages in arrival order.
    public func receive(_ messages: [StoreMessage]) {
        catchUpTicks()
        guard state != .over else { return }
        for message in messages where listens(to: message.from) {
            if liveness.heard(message.from) { store.nodeReturned(message.from) }
            guard upgrade.mayTakePart || isServedBelowFloor(message) else { continue }
            switch message {
            case .forwarded(let forwarded) where forwarded.to == node: take(forwarded)
            default: store.receive(message)
            }
        }
        wake()
    }

    /// Reports a new connection to a node. Call this before delivering any message from that connection.
    ///
    /// - Parameters:
    ///   - incarnation: The peer's incarnation.
    ///   - levels: The levels that the peer advertised.
    public func connected(to other: NodeID, incarnation: UInt64, levels: NodeLevels = .first) {
        guard state != .over, !goneNodes.contains(other) else { return }
        let isBack = liveness.heard(other)
        let isNew = liveness.met(other, incarnation: incarnation)
        if isNew || isBack { store.nodeReturned(other) }
        if isNew { learn(levels, of: other) }
        failRequests(of: other, before: incarnation)
        wake()
        if isNew { resendSoftState() }
    }

    /// Reports that a connection closed unexpectedly, which suggests that the peer has crashed.
    public func connectionLost(to other: NodeID) {
        catchUpTicks()
        guard state != .over else { return }
        unsettlePlacement()
        store.connectionLost(to: other)
        knownLeaders.forget(other)
        retryExecutions(sentTo: other)
        failRequests(of: other)
        wake()
    }

    /// Returns a command id that is unique across nodes and restarts.
    func newCommandID() -> CommandID {
        lastCommand += 1
        return CommandID(UInt128(incarnation) << 64 | UInt128(lastCommand))
    }

    // MARK: Turns

    /// Schedules a turn if there is work, or advances the turn that is waiting for the disk.
    func wake() {
        if state == .busy { return advanceSoon() }
        guard state == .idle, (store.hasWork && mayRunTurns) || !betweenTurns.isEmpty || maintenanceIsDue else {
            return
        }
        state = .scheduled
        environment.executor.enqueue { [self] in beginTurn() }
    }

    private func beginTurn() {
        // Readers wait for these, so they must not miss the turn's write to the log.
        transactions.proposeResolutions()
        guard state == .scheduled else { return }
        state = .busy
        attempt { () throws(StoreError) in
            while let action = betweenTurns.popFirst() {
                unsettlePlacement()
                try perform(action)
                if state == .over { return }
            }
            if maintenanceIsDue, !turnIsNext || !mayRunTurns { return try beginMaintenance() }
            guard mayRunTurns else {
                state = .idle
                return
            }
            turnIsNext = false
            let turn = try store.prepare()
            send(turn.messages)
            guard turn.needsSync else { return try completeTurn() }
            stayAlert()
            sync()
            advanceSoon()
        }
    }

    /// Defers the advance, so that all input from one executor round shares it.
    private func advanceSoon() {
        guard !isAdvanceDue, store.canAdvance else { return }
        isAdvanceDue = true
        environment.executor.enqueue { [self] in advance() }
    }

    private func advance() {
        isAdvanceDue = false
        guard state == .busy, store.canAdvance else { return }
        attempt { () throws(StoreError) in
            let step = try store.advance()
            send(step.messages)
            reply(step.answers)
        }
    }

    private func send(_ messages: [StoreMessage]) {
        if messages.isEmpty { return }
        for message in messages { liveness.sent(to: message.to) }
        environment.network.send(messages)
    }

    private func reply(_ answers: [StoreResult]) {
        if answers.isEmpty { return }
        transactions.withFrozenTime { for result in answers { reply(result) } }
    }

    private func sync() {
        var failure: StoreError?
        environment.executor.perform(on: .log) { [store] in
            do throws(StoreError) { try store.sync() } catch { failure = error }
        } completion: { [self] in
            store.awaitsSpace = failure == StoreError.log(.noSpace)
            guard let failure else { return attempt { () throws(StoreError) in try completeTurn() } }
            guard failure == .log(.noSpace) else { return fail(failure) }
            shedWrites(.nothing)
            environment.executor.enqueue(after: options.noSpaceRetry) { [self] in syncAgain() }
        }
    }

    /// Retries a sync that ran out of disk space, unless the loop is shutting down.
    private func syncAgain() {
        guard state == .busy else { return }
        if mayClose { endWithoutSpace() } else { sync() }
    }

    private func completeTurn() throws(StoreError) {
        guard state == .busy else { return }
        let turn = try store.complete()
        reply(turn.answers)
        for notice in turn.notices {
            if notice.notice != .quiesced, notice.notice != .woke { unsettlePlacement() }
            if notice.namesNewLeader { redirectExecutions(of: notice.partition) }
            transactions.take(notice)
            noteSettlement(notice)
            onNotice(notice)
        }
        if state == .busy { state = .idle }
        wake()
    }

    // MARK: Maintenance

    private func beginMaintenance() throws(StoreError) {
        maintenanceIsDue = false
        try store.prepareMaintenance()
        var outcome = Result<Bool, StoreError>.success(false)
        var budget: DiskBudget?
        let level = upgrade.due
        let write = membership?.takeWrite(logLevel: upgrade.log)
        var writeFailure: DiskError?
        environment.executor.perform(on: .log) { [store, options, logDirectory, engine] in
            do throws(DiskError) { try write?.perform(in: logDirectory) } catch { writeFailure = error }
            outcome = Result { () throws(StoreError) in
                let hasMore = try store.tidyLog(maxBytes: options.maintenanceBytes)
                if let level { try store.raiseLog(to: level) }
                return hasMore
            }
            budget = DiskBudget.measure(logDirectory, engine, options)
        } completion: { [self] in
            store.completeMaintenance()
            if let write { wroteMemberFile(write, failure: writeFailure) }
            sizes.budget = budget
            if let budget { noteSpace(budget) }
            if store.isEngineFull { handOver(where: quorumHasMoreSpace) }
            switch outcome {
            case .success(let hasMore): maintenanceIsDue = hasMore
            case .failure(.log(.noSpace)): shedWrites(.nothing)
            case .failure(let error): return fail(error)
            }
            if state == .busy { state = .idle }
            turnIsNext = true
            noteLogLevel()
            if writeFailure == nil, membership?.mustWrite == true { writeMemberFile() }
            flushIfGrown()
            wake()
        }
    }

    /// Flushes the memtable if the log has grown enough since the last flush. The threshold is lower when disk space is
    /// low.
    private func flushIfGrown() {
        let bytes = store.logBytes
        logBytesAtFlush = min(logBytesAtFlush, bytes)
        let growth =
            store.diskLevel < .tight ? options.flushLogBytes : max(1, options.flushLogBytes / Self.lowSpaceFlushFactor)
        guard !isFlushing, mustFlush || bytes - logBytesAtFlush >= growth else { return }
        isFlushing = true
        mustFlush = false
        logBytesAtFlush = bytes
        flushEngine { [self] in isFlushing = false }
    }

    /// The factor by which flushes become more frequent when disk space is low.
    private static var lowSpaceFlushFactor: Int { 16 }

    /// Flushes the memtable. Running out of space is not fatal, because the log still has the data.
    func flushEngine(completion: @escaping () -> Void) {
        var failure: EngineError?
        let versionBytes = store.versionBytes
        environment.executor.perform(on: .engine) { [engine] in
            do throws(EngineError) { try engine.flush() } catch { failure = error }
        } completion: { [self] in
            switch failure {
            case nil:
                reclaiming.flushedVersionBytes = versionBytes
                completion()
            case .noSpace:
                shedWrites(min(store.room, .little))
                completion()
            case let error?: fail(.engine(error))
            }
        }
    }

    // MARK: Failure

    func attempt(_ body: () throws(StoreError) -> Void) {
        do throws(StoreError) {
            try body()
        } catch {
            fail(error)
        }
    }

    package func fail(_ error: StoreError) {
        guard state != .over else { return }
        state = .over
        readPool.close()
        onFailure(error)
    }
}

extension StoreNotice {
    fileprivate var namesNewLeader: Bool {
        switch notice {
        case .becameLeader, .leaderChanged(.some): true
        default: false
        }
    }
}
