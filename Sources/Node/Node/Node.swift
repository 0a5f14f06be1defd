public import Glibc
import KVStore
public import Logging
public import Raft

/// A running node: its store loop on a dedicated thread, its files and its peer connections.
///
///     start ──▶ opens and recovers the store ──▶ listens ──▶ ticks, connects to its peers
///     stop  ──▶ transfers leaderships, flushes ──▶ sends goodbyes ──▶ joins its threads
///
/// A store failure is fatal: it is logged with advice for the operator, and `terminate` is called. The outcome of
/// pending requests is then unknown.
public final class Node: Sendable {
    public let id: NodeID
    /// The address on which the node accepts peer connections.
    public let address: NodeAddress
    /// Identifies this run of the process.
    public let incarnation: UInt64

    let thread: LoopThread
    let holder: LoopHolder
    let replies: ReplyBatches
    let transport: Transport
    let view: NodeView
    let attempts: AttemptCounter
    let levels: LevelGauge
    private let counters: NodeCounters
    private let failures: Monitor<[PeerFailure]>
    private let progress: Monitor<Progress>
    private let logger: Logger

    private enum Progress {
        case running
        case ending
    }

    /// A peer connection that failed or was aborted.
    public struct PeerFailure: Hashable, Sendable {
        /// The peer, if known.
        public let peer: NodeID?
        public let reason: ConnectionFailure
    }

    /// The exit code of a process whose store has failed.
    public static let failureCode: Int32 = 70
    /// The exit code of a process whose binary is too old for the cluster's feature level.
    public static let outdatedCode: Int32 = 2
    /// The exit code of a process whose node is gone, or does not have the data that its number belongs to.
    package static let refusedCode: Int32 = 2
    /// The exit code of a process that has found damage which its next start repairs.
    package static let repairCode: Int32 = 75

    private static let maxRecentFailures = 32
    private static let repairHeadline =
        "stored data is damaged, the process ends; its next start rebuilds the data from the other nodes"

    /// Starts a node.
    ///
    /// - Parameter terminate: Exits the process with the given code after a store failure. It should normally exit
    ///   immediately, because destructors may hang while other threads are running.
    /// - Throws: ``NodeStartFailure``. Nothing is left running.
    public static func start(
        _ configuration: NodeConfiguration,
        logger: Logger,
        terminate: @escaping @Sendable (Int32) -> Void = { _exit($0) }
    ) async throws(NodeStartFailure) -> Node {
        try await start(configuration, logger: logger, terminate: terminate) { counters in
            var engine = configuration.engineOptions
            engine.reservedDiskBytes = configuration.loop.compactionFloorBytes
            return DirectoryStorage(
                directory: configuration.directory,
                engine: engine,
                counters: counters,
                logger: logger
            )
        }
    }

    /// Starts a node on custom storage, for example to inject faults.
    static func start(
        _ configuration: NodeConfiguration,
        logger: Logger,
        terminate: @escaping @Sendable (Int32) -> Void,
        storage: @escaping @Sendable (NodeCounters) -> any NodeStorage
    ) async throws(NodeStartFailure) -> Node {
        try configuration.validate()
        var logger = logger
        logger[metadataKey: "node"] = "\(configuration.node)"
        let components = Components(configuration, logger)
        let incarnation: UInt64
        let refusal: NodeRefusal?
        do throws(StoreLoopError) {
            (incarnation, refusal) = try await components.openStore(storage, terminate: terminate)
        } catch {
            await components.end()
            if error.isEngineDamage, components.quarantine.begin() {
                logger.critical("\(Self.repairHeadline)", metadata: ["why": "\(error)"])
                terminate(Self.repairCode)
            }
            throw .store(error)
        }
        do throws(NodeStartFailure) {
            if let refusal {
                let advice = refusal.advice(for: configuration.node)
                throw .configuration(field: configuration.directory, rule: "cannot be used: \(advice)")
            }
            let address = try await components.transport.start(
                configuration.listen,
                incarnation: incarnation,
                events: components.events
            )
            logger.notice("the node listens", metadata: ["address": "\(address)"])
            return Node(components, address: address, incarnation: incarnation)
        } catch {
            await components.end()
            throw error
        }
    }

    private init(_ components: Components, address: NodeAddress, incarnation: UInt64) {
        id = components.configuration.node
        self.address = address
        self.incarnation = incarnation
        attempts = AttemptCounter(incarnation: incarnation)
        thread = components.thread
        holder = components.holder
        replies = ReplyBatches(components.thread)
        transport = components.transport
        levels = components.levels
        view = components.view
        counters = components.counters
        failures = components.failures
        logger = components.logger
        progress = Monitor(.running)
    }

    /// The node's counters since it started.
    public var metrics: NodeMetrics { counters.snapshot }

    /// The most recent connection failures, newest last.
    public var recentFailures: [PeerFailure] { failures.withLock { $0 } }

    /// Changes the address used for future connections to a peer.
    public func setAddress(_ address: NodeAddress, of peer: NodeID) { transport.setAddress(address, of: peer) }

    // MARK: Shutdown

    /// Shuts down gracefully: transfers leaderships, flushes in-memory state, sends goodbyes to peers, and waits for
    /// completion. A second call returns immediately.
    public func stop() async {
        guard beginEnding() else { return }
        logger.notice("the node stops")
        // If the store has failed in the meantime, there is nothing to shut down.
        _ = try? await asking { (loop, reply: @escaping (Bool) -> Void) in loop.end { reply(true) } }
        await transport.stop()
        await endThreads()
        logger.notice("the node has stopped")
    }

    /// Stops as if the process had crashed, without leadership transfers or goodbyes.
    func abandon() async {
        guard beginEnding() else { return }
        await transport.abandon()
        await endThreads()
    }

    private func beginEnding() -> Bool {
        progress.withLock { progress in
            defer { progress = .ending }
            if case .running = progress { return true }
            return false
        }
    }

    private func endThreads() async {
        thread.enqueue { [holder] in holder.detach() }
        await thread.ended()
    }

    // MARK: Components

    /// The components of a node during startup.
    private struct Components: Sendable {
        let configuration: NodeConfiguration
        let logger: Logger
        let counters = NodeCounters()
        let entropy = SystemEntropy()
        let holder = LoopHolder()
        let levels = LevelGauge()
        let view = NodeView()
        let failures = Monitor<[PeerFailure]>([])
        let thread: LoopThread
        let transport: Transport

        init(_ configuration: NodeConfiguration, _ logger: Logger) {
            self.configuration = configuration
            self.logger = logger
            thread = LoopThread(name: "node-\(configuration.node)", counters: counters)
            transport = Transport(
                on: thread.eventLoop,
                cluster: configuration.cluster,
                node: configuration.node,
                peers: configuration.peers,
                security: configuration.security,
                options: configuration.transport,
                entropy: entropy,
                counters: counters,
                logger: logger
            )
        }

        var quarantine: EngineQuarantine { EngineQuarantine(directory: configuration.directory) }

        typealias Opened = (incarnation: UInt64, refusal: NodeRefusal?)

        /// Opens the store on the loop's thread, to which it is confined.
        func openStore(
            _ storage: @escaping @Sendable (NodeCounters) -> any NodeStorage,
            terminate: @escaping @Sendable (Int32) -> Void
        ) async throws(StoreLoopError) -> Opened {
            let result: Result<Opened, StoreLoopError> = await withCheckedContinuation { continuation in
                thread.enqueue {
                    continuation.resume(
                        returning: Result { () throws(StoreLoopError) in
                            try openLoop(on: storage(counters), terminate: terminate)
                        }
                    )
                }
            }
            return try result.get()
        }

        private func openLoop(
            on storage: any NodeStorage,
            terminate: @escaping @Sendable (Int32) -> Void
        ) throws(StoreLoopError) -> Opened {
            let start = monotonicNanoseconds()
            let environment = Environment(
                clock: SystemClock(),
                calendar: SystemCalendar(),
                entropy: entropy,
                executor: thread,
                network: transport,
                storage: storage
            )
            let loop = try StoreLoop(
                node: configuration.node,
                peers: configuration.peers.keys.sorted(),
                environment: environment,
                options: configuration.loop,
                view: view
            ) { [logger, counters] notice in
                counters.count(notice.notice)
                logger.log(notice)
            } onFailure: { [logger, holder, quarantine] error in
                let isRepairable =
                    if case .log(.damaged) = error {
                        quarantine.isRebuildPossible
                    } else {
                        error.isEngineDamage && quarantine.begin()
                    }
                if isRepairable {
                    logger.critical("\(Node.repairHeadline)", metadata: ["why": "\(error)"])
                } else {
                    logger.critical("\(error.headline), the process ends", metadata: error.advice)
                }
                // If `terminate` returns, cancel the pending calls, whose outcome is unknown.
                terminate(isRepairable ? Node.repairCode : error.exitCode)
                holder.detach()
            }
            loop.onTraced = { [logger] trace, work in
                logger.debug("served for another node", metadata: ["requestId": "\(trace)", "work": "\(work)"])
            }
            levels.set(loop.level)
            loop.onLevel = { [levels, transport, logger] level in
                levels.set(level)
                transport.levelRose()
                logger.notice("the cluster has a new feature level", metadata: ["featureLevel": "\(level)"])
            }
            loop.onClocks = { [logger] report in
                guard report.needsConfirmation else { return logger.notice("cluster time follows the clocks again") }
                let waiting = report.isLate ? "payments, timers and expiry" : "timers and expiry"
                logger.error(
                    "the clocks are far ahead of cluster time, so \(waiting) wait: see `galactl doctor`",
                    metadata: ["seconds": "\(report.medianSkew / 1_000)"]
                )
            }
            loop.onMembership = { take($0, terminate: terminate) }
            holder.attach(loop, scrubber: startScrubber(for: loop))
            if loop.topology != nil || !loop.goneNodes.isEmpty { take(.topologyChanged, terminate: terminate) }
            logRecovery(loop, took: .nanoseconds(Int64(monotonicNanoseconds() - start)))
            if quarantine.exists { endQuarantineOnceRebuilt() }
            // Recovery runs on the loop, but is no stall.
            counters.stalls.withLock { $0 = StallHistory(start: monotonicNanoseconds()) }
            sampleStalls()
            return (loop.incarnation, loop.refusal)
        }

        private func sampleStalls() {
            guard let loop = holder.loop else { return }
            let writeStallTime = configuration.loop.tick * loop.store.writeStallTicks
            let slowDiskTime = configuration.loop.tick * loop.store.slowDiskTicks
            counters.stalls.withLock { history in
                history.noteWriteStalls(total: writeStallTime, at: monotonicNanoseconds())
                history.noteSlowDisk(total: slowDiskTime, at: monotonicNanoseconds())
            }
            thread.enqueue(after: .seconds(2)) { sampleStalls() }
        }

        private func endQuarantineOnceRebuilt() {
            thread.enqueue(after: .milliseconds(250)) {
                holder.loop?.confirmCompleteReplicas { isRebuilt in
                    guard isRebuilt else { return endQuarantineOnceRebuilt() }
                    logger.notice("the damaged data has been rebuilt, and its files are deleted")
                    NamedThread.detached("quarantine") { [quarantine] in quarantine.end() }
                }
            }
        }

        /// Returns nil for custom storage, which has no tables.
        private func startScrubber(for loop: StoreLoop) -> Scrubber? {
            guard let engine = loop.rocksEngine else { return nil }
            let responder = ScrubResponder(loop, on: thread, quarantine: quarantine, logger: logger)
            return Scrubber(engine, pace: Scrubber.Pace(), counters: counters) { [thread] event in
                thread.enqueue { responder.handle(event) }
            }
        }

        private func take(_ event: MembershipEvent, terminate: @Sendable (Int32) -> Void) {
            switch event {
            case .topologyChanged:
                guard let loop = holder.loop else { return }
                let addresses = loop.peers.map { peer in
                    (peer, loop.topology?.node(peer).flatMap { NodeAddress($0.location.address) })
                }
                transport.setPeers(Dictionary(uniqueKeysWithValues: addresses))
            case .outvoted(let partition):
                logger.error(
                    "a replica's data differs from the majority's, and is rebuilt; check this machine's memory and disk",
                    metadata: ["partition": "\(partition)"]
                )
            case .disconnect(let peer): transport.disconnect(peer)
            case .peerRefused(let peer, let reason):
                logger.error("a peer is refused", metadata: ["peer": "\(peer)", "why": "\(reason.advice(for: peer))"])
            case .refused(let reason):
                logger.critical(
                    "this node must not take part in the cluster, the process ends",
                    metadata: ["why": "\(reason.advice(for: configuration.node))"]
                )
                terminate(Node.refusedCode)
                holder.detach()
            }
        }

        private func logRecovery(_ loop: StoreLoop, took time: Duration) {
            logger.notice(
                "the store is open",
                metadata: [
                    "partitions": "\(loop.store.partitions.count)",
                    "log": "\(loop.store.logBytes) bytes",
                    "took": "\(time.nanoseconds / 1_000_000) ms",
                ]
            )
            for failure in loop.store.recovery.failures {
                logger.error(
                    "a replica does not run",
                    metadata: ["partition": "\(failure.partition)", "why": "\(failure.reason)"]
                )
            }
            if loop.store.recovery.mayMissReplicas {
                logger.error("the log is damaged; some replicas may have been lost without a trace")
            }
        }

        /// Called on the loop's thread, between its rounds.
        var events: TransportEvents {
            TransportEvents { [holder] peer in
                holder.loop?.connected(to: peer.node, incarnation: peer.incarnation, levels: peer.levels)
            } lost: { [holder] peer in
                holder.loop?.connectionLost(to: peer)
            } received: { [holder] messages in
                holder.loop?.receive(messages)
            } failed: { [failures, holder] peer, reason in
                failures.withLock { failures in
                    if failures.count == Node.maxRecentFailures { failures.removeFirst() }
                    failures.append(PeerFailure(peer: peer, reason: reason))
                }
                if case .handshake(.outdated(let cluster, _)) = reason { holder.loop?.turnedAway(cluster: cluster) }
            } levels: { [holder] in
                holder.loop?.levels ?? .first
            } introduction: { [holder] peer in
                holder.loop?.introduction(to: peer)
            } admit: { [holder] peer in
                guard configuration.loop.membership != nil else { return nil }
                return holder.loop?.admit(peer.node, incarnation: peer.incarnation, peer.introduction) ?? .stranger
            }
        }

        func end() async {
            await transport.abandon()
            thread.enqueue { [holder] in holder.detach() }
            await thread.ended()
        }
    }
}

extension LoopThread {
    /// Stops the loop without blocking the caller's thread.
    func ended() async {
        await withCheckedContinuation { continuation in
            // This thread need not be joined: resuming the continuation is its last action.
            NamedThread.detached("loop-end") {
                self.end()
                continuation.resume()
            }
        }
    }
}

extension StoreError {
    /// The cause and the recommended action, for an operator.
    fileprivate var advice: Logger.Metadata {
        let advice =
            switch self {
            case .log: "check the disk of the data directory, then start the node again: it recovers all durable data"
            case _ where isEngineDamage: EngineQuarantine.adviceWithoutRebuild
            case .stateMachine:
                "check the disk, and start the node again. If it fails again, replace it, or restore a backup if it "
                    + "is the only node"
            case .engine: "check the disk and its free space, then start the node again: the log has everything"
            case .outdated: "start the node again with the program that the others run"
            }
        return ["why": "\(why)", "next": "\(advice)"]
    }

    fileprivate var headline: String {
        if case .outdated = self { "this program is too old for the cluster" } else { "the store has failed" }
    }

    private var why: String {
        guard case .outdated(let cluster, let program) = self else { return "\(self)" }
        return "the cluster is at feature level \(cluster), and this program knows levels up to \(program)"
    }

    fileprivate var exitCode: Int32 { if case .outdated = self { Node.outdatedCode } else { Node.failureCode } }
}
