import API
import GalaNode
import KVStore
import Raft
import Synchronization

/// Implements the operator API of a node: inspection and cluster operations.
final class NodeControl: ClusterInspector, ClusterOperator {
    let node: Node
    let configuration: Configuration
    private let isDrainingForShutdown = Atomic(false)

    init(_ node: Node, _ configuration: Configuration) {
        self.node = node
        self.configuration = configuration
    }

    // MARK: Inspection

    /// How long to wait for the store loop's status. Short, because health probes time out soon after.
    private static let statusTimeout = Duration.milliseconds(500)

    /// Returns the cluster state as seen by this node's replicas.
    func report() async -> ClusterReport {
        let view = await node.look(within: Self.statusTimeout) { View($0) }
        let nodes = nodes(view)
        var report = ClusterReport(
            cluster: configuration.clusterID,
            answeredBy: configuration.nodeID,
            nodes: nodes.filter { $0.state != .gone },
            partitions: view?.partitions ?? [],
            level: (view?.level ?? node.level).rawValue,
            upgrade: view?.upgrade
        )
        report.goneNodes = nodes.filter { $0.state == .gone }
        report.underWay = view?.members?.underWay
        return report
    }

    private func nodes(_ view: View?) -> [ClusterReport.Node] {
        let ids = view?.nodes ?? Array(configuration.peers.keys) + [configuration.nodeID]
        return ids.sorted().map { id in
            let record = view?.members?.topology.node(NodeID(id))
            let isUp = view.map { !$0.silentNodes.contains(id) } ?? false
            let state: ClusterReport.Node.State =
                switch record?.state {
                case _ where view?.goneNodes.contains(id) == true: .gone
                case .leaving: .leaving
                case .joining where isUp || record?.disk == nil: .joining
                default: !isUp ? .down : view?.drainingNodes.contains(id) == true ? .draining : .up
                }
            var node = ClusterReport.Node(
                id: id,
                address: address(of: id, record),
                state: state,
                // A node that is down may be having its binary replaced.
                level: isUp ? view?.levels[id] : nil
            )
            node.freeBytes = view?.freeBytes[id]
            node.zone = record.flatMap { $0.location.zone.isEmpty ? nil : $0.location.zone }
            return node
        }
    }

    private func address(of id: UInt64, _ record: NodeRecord?) -> String {
        if id == configuration.nodeID { return "\(configuration.nodeListen)" }
        return configuration.peers[id]?.description ?? record?.location.address ?? ""
    }

    /// Checks that the store is running, has complete routing and free space, and is not shutting down.
    func readiness() async -> [ReadinessCheck] {
        guard let view = await node.look(within: Self.statusTimeout, { View($0) }) else {
            return [ReadinessCheck("store", holds: false, detail: "the store has stopped or is too busy to respond")]
        }
        let diskDetail = view.shedsWrites ? "disk full: writes are rejected, reads continue" : ""
        let isEnding = isDrainingForShutdown.load(ordering: .relaxed)
        return [
            ReadinessCheck("store", holds: !isEnding, detail: isEnding ? "the node is shutting down" : ""),
            ReadinessCheck("disk", holds: !view.shedsWrites, detail: diskDetail),
            ReadinessCheck("replicas", holds: view.failures == 0, detail: "\(view.failures) do not run"),
            ReadinessCheck("routing", holds: view.knowsRouting, detail: view.trouble ?? ""),
        ] + (view.members?.readiness(of: NodeID(configuration.nodeID)) ?? [])
    }

    /// A snapshot of the store loop's state.
    private struct View: Sendable {
        let partitions: [ClusterReport.Partition]
        /// Including those that are gone.
        let nodes: [UInt64]
        let goneNodes: [UInt64]
        let members: MembersView?
        let silentNodes: [UInt64]
        let drainingNodes: [UInt64]
        let shedsWrites: Bool
        let knowsRouting: Bool
        let trouble: String?
        let failures: Int
        /// The highest feature level that each node's binary supports. Never iterated.
        let levels: [UInt64: UInt32]
        /// Never iterated.
        let freeBytes: [UInt64: Int]
        let level: FeatureLevel
        let upgrade: ClusterReport.Upgrade?

        init(_ loop: StoreLoop) {
            let store = loop.store
            let elsewhere = loop.placementRecords.filter { loop.isRemote($0.descriptor.id) }
            let local = Set(store.partitions).subtracting(elsewhere.map(\.descriptor.id))
            partitions = (local.compactMap { Self.partition($0, loop) } + elsewhere.map { Self.partition($0, loop) })
                .map { partition in
                    var measured = partition
                    let leadership = loop.leadership(of: PartitionID(partition.id))
                    measured.bytes = leadership?.bytes
                    measured.requestsPerSecond = leadership?.requestsPerSecond
                    return measured
                }
                .sorted { $0.id < $1.id }
            silentNodes = store.silentNodes.map(\.rawValue)
            let nodes = [loop.node] + loop.peers
            goneNodes = loop.goneNodes.map(\.rawValue)
            self.nodes = nodes.map(\.rawValue) + goneNodes
            members = MembersView(loop)
            drainingNodes = nodes.filter { loop.state(of: $0)?.isDraining ?? false }.map(\.rawValue)
            shedsWrites = store.shedsWrites
            knowsRouting = loop.routing.isComplete
            trouble = loop.placementTrouble
            failures = store.recovery.failures.count
            levels = nodes.reduce(into: [:]) { $0[$1.rawValue] = loop.levels(of: $1)?.program.rawValue }
            freeBytes = nodes.reduce(into: [:]) { $0[$1.rawValue] = loop.freeBytes(of: $1) }
            level = loop.reportedLevel
            upgrade = (loop.nextLevel ?? loop.possibleLevel).map { level in
                ClusterReport.Upgrade(
                    level: level.rawValue,
                    isUnderWay: loop.nextLevel != nil,
                    obstacles: loop.obstacles(to: level).map(\.description)
                )
            }
        }

        private static func partition(_ id: PartitionID, _ loop: StoreLoop) -> ClusterReport.Partition? {
            guard let status = loop.store.status(of: id) else { return nil }
            let descriptor = loop.routing.descriptor(ofPartition: id)
            let configuration = status.configuration
            var partition = ClusterReport.Partition(
                id: id.rawValue,
                keys: descriptor.map { .init(lower: $0.range.lower, upper: $0.range.upper, epoch: $0.epoch) },
                replicas: configuration.members.filter(configuration.isVoter).map(\.node.rawValue).sorted(),
                leader: status.leader?.node.rawValue,
                term: status.term.rawValue,
                committedIndex: status.committed.rawValue,
                appliedIndex: status.applied.rawValue
            )
            partition.learners = configuration.learners.map(\.id.node.rawValue).sorted()
            return partition
        }

        /// Reports a partition that has no local replica, as its leader has described it.
        private static func partition(_ record: PlacementRecord, _ loop: StoreLoop) -> ClusterReport.Partition {
            let descriptor = record.descriptor
            let members = loop.topology?.group(descriptor.id)?.members
            let voters = members?.filter { $0.role == .voter }.map(\.id.node)
            let leadership = loop.leadership(of: descriptor.id)
            var partition = ClusterReport.Partition(
                id: descriptor.id.rawValue,
                keys: .init(
                    lower: descriptor.range.lower,
                    upper: descriptor.range.upper,
                    epoch: descriptor.epoch
                ),
                replicas: (voters ?? record.replicas).map(\.rawValue).sorted(),
                leader: loop.leader(of: descriptor.id)?.rawValue,
                term: leadership?.term.rawValue ?? 0,
                committedIndex: leadership?.applied.rawValue ?? 0,
                appliedIndex: leadership?.applied.rawValue ?? 0
            )
            partition.learners = (members ?? []).filter { $0.role != .voter }.map(\.id.node.rawValue).sorted()
            return partition
        }
    }

    // MARK: Operations

    /// The timeout of an operation.
    private static let orderTicks = 300

    /// Transfers a partition's leadership, whichever node holds it.
    func transferLeadership(of partition: UInt64, to target: UInt64?) async throws(ClusterOperationError) {
        try await order { loop, reply in
            loop.orderTransfer(
                of: PartitionID(partition),
                to: target.map { NodeID($0) },
                patienceTicks: Self.orderTicks,
                reply: reply
            )
        }
    }

    /// Starts or stops draining. A draining node keeps transferring away its leaderships.
    func setDraining(_ isDraining: Bool, node other: UInt64) async throws(ClusterOperationError) {
        try await order { loop, reply in
            loop.orderDraining(isDraining, of: NodeID(other), patienceTicks: Self.orderTicks, reply: reply)
        }
    }

    /// The timeout for all nodes to persist a new feature level.
    private static let upgradeTicks = 1_000

    /// Makes all nodes log the newest feature level, then activates it.
    func finalizeUpgrade() async throws(ClusterOperationError) {
        try await order { loop, reply in loop.orderUpgrade(patienceTicks: Self.upgradeTicks, reply: reply) }
    }

    func finalizeUpgrade(lost: [UInt64]) async throws(ClusterOperationError) {
        try await order { loop, reply in
            loop.orderUpgrade(lost: lost.map { NodeID($0) }, timeoutTicks: Self.upgradeTicks, reply: reply)
        }
    }

    /// Prepares for shutdown: fails readiness and transfers leaderships on a best-effort basis.
    func retreat() async {
        isDrainingForShutdown.store(true, ordering: .relaxed)
        let isSoleVoter = try? await node.withLoop { loop in
            loop.store.status(of: StoreLoop.metaPartition)?.configuration.voters.count == 1
        }
        if isSoleVoter == true { return }
        try? await setDraining(true, node: configuration.nodeID)
    }

    private func order(
        _ body: @escaping @Sendable (StoreLoop, @escaping (AdminOutcome) -> Void) -> Void
    ) async throws(ClusterOperationError) {
        let outcome: AdminOutcome
        do throws(NodeStopped) {
            outcome = try await node.asking(body)
        } catch {
            throw .refused("the node is shutting down")
        }
        if let error = ClusterOperationError(outcome) { throw error }
    }
}

extension ClusterOperationError {
    /// Returns nil for a success.
    init?(_ outcome: AdminOutcome) {
        switch outcome {
        case .done: return nil
        case .unfinished: self = .outcomeUnknown
        case .notFound(let what): self = .notFound(what)
        case .refused(let why): self = .refused(why)
        case .noLeader: self = .noLeader
        }
    }
}

extension NodeControl {
    func metrics() async -> [MetricFamily] {
        let metrics = node.metrics
        let reads = RocksEngine.readCounts
        let loopMetrics = await node.look(within: Self.statusTimeout) { LoopMetrics($0) }
        func counter(_ name: String, _ help: String, _ value: Int) -> MetricFamily {
            MetricFamily("gala_\(name)_total", .counter, help: help, value: Double(value))
        }
        return [
            counter("messages_sent", "Messages queued on peer connections.", metrics.messagesSent),
            counter(
                "messages_dropped",
                "Messages dropped for lack of a connection or buffer space.",
                metrics.messagesDropped
            ),
            counter("messages_received", "Messages received from other nodes.", metrics.messagesReceived),
            counter("node_bytes_sent", "Bytes sent to other nodes.", metrics.bytesSent),
            counter("node_bytes_received", "Bytes received from other nodes.", metrics.bytesReceived),
            counter("snapshot_bytes_received", "Bytes of snapshots received.", metrics.snapshotBytesReceived),
            counter(
                "node_connections_lost",
                "Peer connections that closed unexpectedly.",
                metrics.connectionsLost
            ),
            counter(
                "node_connections_refused",
                "Incoming peer connections that were rejected.",
                metrics.connectionsRefused
            ),
            counter("loop_rounds", "Store loop iterations that did work.", metrics.loopRounds),
            counter("raft_elections", "Elections won by this node, including leadership transfers.", metrics.elections),
            counter("node_flushes", "Flushes of batched messages to the network.", metrics.flushes),
            counter("log_bytes_written", "Bytes written to the log.", metrics.logBytesWritten),
            syncs(metrics.logSyncs),
            counter("engine_rows_written", "Rows written to the engine, or removed from it.", metrics.rowsWritten),
            counter("engine_lookups", "Single keys looked up in the engine.", metrics.rowsLookedUp),
            counter("engine_misses", "Engine lookups that found no key.", metrics.rowsMissed),
            counter("engine_iterators", "Iterators opened over the engine.", metrics.iterators),
            counter(
                "engine_cache_hits",
                "Lookups in tables that the block cache or the page cache served.",
                reads.cacheHits
            ),
            counter("engine_cache_misses", "Lookups in tables that needed the disk.", reads.cacheMisses),
            counter("engine_disk_reads", "Reads of tables from the disk, including compactions.", reads.diskReads),
            counter(
                "loop_disk_reads",
                "Reads of tables from the disk for which the store loop waited.",
                reads.loopDiskReads
            ),
            counter("engine_scrubbed_bytes", "Bytes of tables read back to find damage.", metrics.scrubbedBytes),
            counter("engine_scrubs", "Passes that have checked every table for damage.", metrics.scrubs),
            MetricFamily(
                "gala_engine_damaged_tables",
                .gauge,
                help: "Damaged tables found by the current or last pass.",
                value: Double(metrics.damagedTables)
            ),
            certificates,
        ] + metrics.stalls.metrics + (loopMetrics.map { Self.families($0) } ?? [])
    }

    /// Metrics that must be read on the store loop. Omitted while the loop is too busy, because a counter that drops to
    /// 0 looks like a restart.
    private struct LoopMetrics {
        let transactions: TransactionCounts
        let entries: Int
        let damagedReplicas: Int
        let underreplicated: Int
        let disk: [MetricFamily]
        let collectionBacklog: Int
        let waitingReads: Int
        let compactionBacklogBytes: Int
        let clocks: [MetricFamily]

        init(_ loop: StoreLoop) {
            collectionBacklog = loop.collectionBacklog
            waitingReads = loop.store.readPool?.waitingCount ?? 0
            compactionBacklogBytes = loop.rocksEngine?.compactionBacklogBytes ?? 0
            clocks = loop.clockReport.map { MetricFamily.ofClocks($0, at: loop.node) } ?? []
            transactions = loop.transactionCounts
            entries = loop.store.appliedEntries
            damagedReplicas = loop.store.recovery.failures.count
            underreplicated = MembersView(loop)?.underreplicated.count ?? 0
            disk = DiskReport(of: loop.node, loop)?.metrics ?? []
        }
    }

    private static func families(_ loopMetrics: LoopMetrics) -> [MetricFamily] {
        [
            MetricFamily(
                "gala_log_entries_total",
                .counter,
                help: "Log entries that the node's replicas have applied.",
                value: Double(loopMetrics.entries)
            ),
            MetricFamily(
                "gala_replicas_damaged",
                .gauge,
                help: "Replicas on this node that are stopped because their files are corrupt.",
                value: Double(loopMetrics.damagedReplicas)
            ),
            MetricFamily(
                "gala_partitions_underreplicated",
                .gauge,
                help: "Partitions with fewer working voters than they should have.",
                value: Double(loopMetrics.underreplicated)
            ),
            MetricFamily(
                "gala_gc_backlog_versions",
                .gauge,
                help: "Old versions written since the last complete collection pass began, where this node leads.",
                value: Double(loopMetrics.collectionBacklog)
            ),
            MetricFamily(
                "gala_engine_waiting_reads",
                .gauge,
                help: "Reads that wait for a reader thread.",
                value: Double(loopMetrics.waitingReads)
            ),
            MetricFamily(
                "gala_engine_compaction_backlog_bytes",
                .gauge,
                help: "Estimated bytes that compactions have yet to rewrite.",
                value: Double(loopMetrics.compactionBacklogBytes)
            ),
        ] + loopMetrics.disk + loopMetrics.clocks + MetricFamily.ofTransactions(loopMetrics.transactions)
    }

    private func syncs(_ histogram: DurationHistogram) -> MetricFamily {
        var total = 0
        var samples: [MetricFamily.Sample] = []
        for (bucket, count) in histogram.counts.enumerated() {
            total += count
            let bound =
                bucket < DurationHistogram.bounds.count ? "\(Double(DurationHistogram.bounds[bucket]) / 1e6)" : "+Inf"
            samples.append(.init(suffix: "_bucket", labels: [.init("le", bound)], value: Double(total)))
        }
        samples.append(.init(suffix: "_sum", value: Double(histogram.sum.nanoseconds) / 1e9))
        samples.append(.init(suffix: "_count", value: Double(total)))
        return MetricFamily(
            "gala_log_sync_seconds",
            .histogram,
            help: "Duration of log syncs.",
            samples: samples
        )
    }
}

extension Store {
    /// The total number of entries applied by local replicas.
    fileprivate var appliedEntries: Int {
        partitions.reduce(0) { $0 + Int(appliedPosition(of: $1)?.index.rawValue ?? 0) }
    }
}
