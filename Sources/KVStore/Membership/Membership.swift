package import Raft

/// Lets a loop check its peers' disks, and follow the cluster's records of nodes and replicas. Requires placement.
package struct MembershipOptions: Hashable, Sendable {
    package var cluster: ClusterID
    /// This node's location, as far as its settings name it.
    package var location = NodeLocation()
    /// The configured addresses of the peers. They enter the records of the nodes that a cluster begins with.
    package var addresses: [NodeID: String] = [:]
    /// Whether all nodes start from copies, which may have been taken at different times.
    package var isCopy = false
    /// The silence after which a node's votes go to other nodes, in ticks.
    package var deadTicks = 30_000
    /// The interval between comparisons of a partition's replicas, in ticks.
    package var comparisonTicks = 8_640_000
    /// How much a comparison reads in each tick.
    package var comparisonBytesPerTick = 128 << 10
    /// A leader begins no daily comparison while those of its other partitions cover this much. Each scan keeps the
    /// engine's files from being deleted, also while it waits for its turn.
    var concurrentComparisonBytes = 256 << 20

    package init(cluster: ClusterID) { self.cluster = cluster }
}

/// An event that the owner of a loop must act on.
package enum MembershipEvent: Hashable, Sendable {
    /// The peers or their addresses may have changed.
    case topologyChanged
    /// All connections to a peer must be closed.
    case disconnect(NodeID)
    /// A peer's connection was refused.
    case peerRefused(NodeID, NodeRefusal)
    /// The node's replica of a partition differs from the majority's, and will be replaced.
    case outvoted(PartitionID)
    /// The loop has stopped, because this node must not take part in the cluster.
    case refused(NodeRefusal)
}

/// A loop's state of membership. Its dictionaries are never iterated.
final class Membership {
    let options: MembershipOptions
    var file: MemberFile
    /// The last state that is durable; nil while the log's level allows no file.
    private(set) var stored: MemberFile?
    /// Whether more than a watermark has changed since the last write began.
    var mustWrite = false
    var hasNewWatermarks = false

    /// The nodes that are gone, also before there is a topology.
    var gone: [NodeID] = []
    /// The peers whose disks are not durably recorded yet. Their messages are dropped.
    var unrecorded: [NodeID] = []
    /// The peers that refuse this node, although it refuses them too.
    var disputing: [NodeID] = []
    /// The incarnation of each peer that was last admitted.
    var admitted: [NodeID: UInt64] = [:]
    /// Why a peer was last refused, unless it has been admitted since.
    var refusals: [NodeID: NodeRefusal] = [:]
    /// The revision of each peer's topology.
    var revisions: [NodeID: UInt64] = [:]
    /// The tick at which each silent peer was first found so.
    var silentSince: [NodeID: Int] = [:]

    /// The revision of the meta replica's records when they were last read.
    var readRevision: UInt64 = 0
    var decodingError: String?
    /// The last settled configuration of each locally led partition.
    var settled: [PartitionID: Configuration] = [:]
    /// The term of each local leadership during which the topology was confirmed to be current.
    var confirmedTerms: [PartitionID: Term] = [:]
    /// The input of the last plan that changed nothing.
    var idlePlan: (revision: UInt64, health: [NodeID: NodeHealth])?
    var isConfirming = false
    var isWriting = false

    var comparisons: [PartitionID: ReplicaComparison] = [:]
    /// When this node last started a comparison, and its applied index at that time.
    var orderedComparisons: [PartitionID: (after: LogIndex?, tick: Int)] = [:]
    /// This node's replicas that a comparison has found to be wrong.
    var outvoted: [ReplicaName] = []

    var topology: Topology? { file.topology }

    private init(_ options: MembershipOptions, _ file: MemberFile, stored: MemberFile?) {
        self.options = options
        self.file = file
        self.stored = stored
    }

    /// Reads the node's files and records the beginning of a run.
    ///
    /// - Returns: The state, and the reason why the node must not run, if there is one.
    static func open(
        _ options: MembershipOptions,
        node: NodeID,
        run: UInt64,
        storage: OpenedStorage
    ) throws(DiskError) -> (Membership, NodeRefusal?) {
        let log = storage.log
        let start = Watermark(run: run, batch: log.syncedBatch)
        let found = try MemberFile.read(from: storage.directory)
        let history = DiskHistory(disk: log.identity, start: start)
        var file = found ?? MemberFile(node: node, cluster: options.cluster, history: history)
        guard file.node == node else { return (Membership(options, file, stored: found), .otherNode(file.node)) }
        guard file.history.disk == log.identity else { return (Membership(options, file, stored: found), .otherDisk) }
        let isCopy = options.isCopy || file.cluster != options.cluster
        if isCopy { for index in file.peers.indices { file.peers[index].memory.watermark = nil } }
        file.cluster = options.cluster
        let mayMissReplicas = storage.found?.mayMissGroups ?? false
        if mayMissReplicas {
            file.doubted = (file.topology?.groups ?? []).map {
                ReplicaName(partition: $0.partition, id: NodeID(node: node, generation: $0.generation))
            }
        }
        guard log.level >= Topology.level else { return (Membership(options, file, stored: nil), nil) }
        var begun = file
        if found != nil { begun.history.begin(start) }
        do throws(DiskError) {
            try begun.write(to: storage.directory)
            return (Membership(options, begun, stored: begun), nil)
        } catch {
            guard case .noSpace = error, !mayMissReplicas else { throw error }
        }
        // A node with a full disk must still start. It continues its last run, since peers may only learn of stored ones.
        file.history.synced = start.batch
        let membership = Membership(options, file, stored: found)
        membership.mustWrite = true
        return (membership, nil)
    }

    func memory(of peer: NodeID) -> PeerMemory {
        var memory = file[peer] ?? PeerMemory()
        memory.isGone = gone.contains(peer)
        memory.disk = topology?.node(peer)?.disk ?? memory.disk
        return memory
    }

    // MARK: Writing

    /// A write of the files, which runs on the log's worker.
    struct Write {
        let file: MemberFile
        let isWhole: Bool

        func perform(in directory: any DiskDirectory) throws(DiskError) {
            if isWhole { try file.write(to: directory) } else { try file.writeWatermarks(to: directory) }
        }
    }

    func takeWrite(logLevel: FeatureLevel) -> Write? {
        guard logLevel >= Topology.level else { return nil }
        let isWhole = mustWrite || stored == nil
        guard isWhole || hasNewWatermarks else { return nil }
        mustWrite = false
        hasNewWatermarks = false
        return Write(file: file, isWhole: isWhole)
    }

    func finish(_ write: Write, isDone: Bool) {
        guard write.isWhole else { return }
        guard isDone else {
            mustWrite = true
            return
        }
        stored = write.file
        unrecorded.removeAll { write.file[$0]?.disk == file[$0]?.disk }
    }
}
