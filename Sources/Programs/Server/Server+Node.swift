import API
import GalaCertificates
import GalaNode
import KVStore
import Logging
import Raft
import ServiceLifecycle

extension Server {
    /// Opens the store and connects to the peers.
    ///
    /// - Throws: ``StartFailure``, in which case nothing is left running.
    func openNode(_ logger: Logger, tableDescriptors: Int) async throws -> NodeParts {
        let node: Node
        do {
            var options = try configuration.node
            options.loop.membership?.isCopy = holdsEffects
            options.sizeEngine(for: resources(tableDescriptors: tableDescriptors, logger))
            if hasTinyCaches { options.useTinyCaches() }
            node = try await Node.start(options, logger: logger)
        } catch let error as NodeStartFailure where error.isDiskFull {
            let text = "the disk of \(configuration.dataDirectory) is full: free some space, and start again"
            throw StartFailure(text, code: error.exitCode)
        } catch let error as NodeStartFailure {
            throw StartFailure("\(error)", code: error.exitCode)
        }
        do {
            try await bootstrap(node, logger)
        } catch {
            await node.stop()
            throw error
        }
        let control = NodeControl(node, configuration)
        let stopper = NodeStopper(node)
        return NodeParts(
            store: node,
            inspector: control,
            operations: control,
            database: Database(node),
            service: CleanupService { await stopper.stop() },
            retreat: DrainService(control: control, stopper: stopper),
            liveNodes: {
                await node.look(within: .seconds(1)) { loop in
                    1 + loop.peers.count { !loop.store.silentNodes.contains($0) }
                }
            },
            migrationObstacle: { try? await node.withLoop { $0.migrationObstacle } }
        )
    }

    private func resources(tableDescriptors: Int, _ logger: Logger) -> NodeResources {
        let resources = NodeResources(memoryBytes: configuration.memoryBytes, tableDescriptors: tableDescriptors)
        logger.notice(
            "the engine's limits are set",
            metadata: [
                "memory": "\(resources.memoryBytes >> 20) MiB",
                "cache": "\(resources.blockCacheBytes >> 20) MiB",
                "compactionThreads": "\(resources.compactionThreads)",
                "openTables": "\(resources.openTables)",
            ]
        )
        return resources
    }

    /// Creates the initial meta partition replica if bootstrapping; otherwise requires existing replicas. All other
    /// replicas follow from the meta partition's records.
    ///
    /// A node that lost its disk must not bootstrap on its own: it has forgotten its votes and acknowledged entries.
    private func bootstrap(_ node: Node, _ logger: Logger) async throws {
        // Such a node gets its replicas from the cluster, which also refuses it if it has lost any.
        if configuration.isJoining { return }
        let hasData = try await node.withLoop { loop in
            !loop.store.partitions.isEmpty || !loop.store.recovery.failures.isEmpty
                || loop.topology?.node(loop.node)?.disk != nil
        }
        if hasData { return }
        guard isBootstrapping else {
            throw StartFailure(
                """
                \(configuration.dataDirectory) holds no replica. If this is a new cluster, start all its nodes once \
                with --bootstrap. Otherwise the data was lost: restore the directory exactly as the node left it, \
                never an older copy, or run `galactl node replace \(configuration.nodeID)` and start the new node that it \
                prepares. The others continue as long as they form a majority.
                """,
                code: Node.refusedCode
            )
        }
        let voters = configuration.voters
        guard voters.count <= PlacementRecord.mostReplicas else {
            throw StartFailure(
                "a cluster begins with at most \(PlacementRecord.mostReplicas) nodes: name fewer in cluster.peers, "
                    + "and add the others with galactl node join"
            )
        }
        let refusal: CreationRefusal? = try await node.asking { loop, reply in
            loop.create(StoreLoop.metaPartition, initial: Raft.Configuration(voters: voters), reply: reply)
        }
        // A node that starts after the others may have created the replica from their records.
        if let refusal, refusal != .exists { throw StartFailure("the meta partition cannot be created: \(refusal)") }
        logger.notice("a new cluster begins", metadata: ["nodes": "\(voters.map(\.rawValue))"])
    }
}

extension Configuration {
    /// All nodes, ascending.
    fileprivate var voters: [NodeID] { ([nodeID] + peers.keys).sorted().map { NodeID($0) } }

    private func membership(tick: Duration) -> MembershipOptions {
        var options = MembershipOptions(cluster: ClusterID(clusterNumber))
        options.location = NodeLocation(address: ownAddress?.description ?? "", http: "\(httpListen)", zone: zone ?? "")
        for (id, address) in peers { options.addresses[NodeID(id)] = address.description }
        options.deadTicks = Int(Duration.seconds(deadSeconds) / tick)
        return options
    }

    fileprivate var node: NodeConfiguration {
        get throws {
            let security: TransportSecurity
            if let identity {
                security = .mutualTLS(
                    NodeCertificateFiles(
                        certificate: identity.certificate.chain,
                        key: identity.certificate.key,
                        authority: identity.authority
                    )
                )
            } else {
                security = .plaintextForTests
            }
            var configuration = NodeConfiguration(
                node: NodeID(nodeID),
                cluster: ClusterID(clusterNumber),
                directory: dataDirectory,
                listen: NodeAddress(host: nodeListen.host, port: nodeListen.port),
                peers: Dictionary(
                    uniqueKeysWithValues: peers.map {
                        (NodeID($0), NodeAddress(host: $1.host, port: $1.port))
                    }
                ),
                security: security
            )
            configuration.loop.placement = PlacementOptions()
            configuration.loop.placement?.partitions = partitions
            configuration.loop.placement?.maxPartitions = maxPartitions
            configuration.loop.placement?.splitBytes = splitBytes
            configuration.loop.placement?.splitRequestsPerSecond = splitRequestsPerSecond
            configuration.loop.placement?.mergeTicks = Int(Duration.seconds(mergeSeconds) / configuration.loop.tick)
            configuration.loop.store.snapshotBytesPerTick = Int(
                Double(placementBytesPerSecond) * (configuration.loop.tick / .seconds(1))
            )
            configuration.loop.store.maxOutgoingSnapshots = 2
            configuration.loop.store.maxIncomingSnapshots = 2
            // Longer than the intervals at which nodes poll the store, so that those partitions do not flap.
            configuration.loop.store.raft.quiesceTicks = Int(Duration.seconds(2) / configuration.loop.tick)
            configuration.loop.store.raft.idleHeartbeatTicks = 2 * configuration.loop.store.raft.heartbeatTicks
            configuration.loop.store.raft.sendsReadRoundsToQuorum = true
            configuration.loop.membership = membership(tick: configuration.loop.tick)
            configuration.loop.transactions.collection.retention = .seconds(retentionSeconds)
            configuration.loop.transactions.maxClockStep = .seconds(maxClockStepSeconds)
            return configuration
        }
    }
}

extension NodeStartFailure {
    fileprivate var isDiskFull: Bool {
        guard case .store(let error) = self else { return false }
        switch error {
        case .disk(.noSpace), .log(.noSpace), .log(.disk(.noSpace)), .engine(.noSpace): return true
        case .store(.log(.noSpace)), .store(.log(.disk(.noSpace))), .store(.engine(.noSpace)): return true
        default: return false
        }
    }
}

/// On graceful shutdown, fails readiness and transfers leaderships while the node still serves.
private struct DrainService: Service {
    let control: NodeControl
    let stopper: NodeStopper

    func run() async throws {
        try await gracefulShutdown()
        await control.retreat()
        Task { await stopper.stopOnceMajorityIsGone() }
    }
}

/// Runs a cleanup on shutdown, whether graceful or caused by another service's failure or timeout.
struct CleanupService: Service {
    let end: @Sendable () async -> Void

    func run() async throws {
        try? await gracefulShutdown()
        // An unstructured task, so that cancellation cannot interrupt the cleanup.
        await Task { await end() }.value
    }
}
