import Raft

/// A node's cache of the placement records and of its peers' states, and what it must refresh.
struct Placement {
    /// The records last read from the meta partition, ordered by partition.
    private(set) var records: [PlacementRecord] = []
    /// The error from decoding a record, for example one written by a later version.
    private(set) var decodingError: String?
    /// The revision of the cluster record when they were read. Every split and merge raises it.
    var revision: UInt64 = 0
    /// Whether the initial records are being written.
    var isWriting = false
    /// The tick at which placement last had, or may have had, something to do.
    var changedTick = 0
    /// Partitions with a descriptor proposal in flight.
    var described = SortedIDs()
    /// The reasons that expected replicas could not be created. Never iterated.
    private var refusals: [PartitionID: CreationRefusal] = [:]
    private var wanted: [Wanted] = []
    /// Each peer's last reported state, and the tick at which it arrived. Never iterated.
    private var states: [NodeID: (state: NodeState, tick: Int)] = [:]
    /// Each peer's last reported usage, which outlives a missed poll. Never iterated.
    private(set) var lastUsages: [NodeID: NodeUsage] = [:]
    private var lastPollTick: Int?
    private var balance: LeaderBalance
    private let freshTicks: Int

    init(_ options: PlacementOptions?) {
        let options = options ?? PlacementOptions()
        balance = LeaderBalance(calmTicks: options.calmTicks)
        freshTicks = options.freshTicks
    }

    private struct Wanted {
        let partition: PartitionID
        let epoch: UInt64
        let lastTick: Int
    }

    /// Replaces the cached records.
    mutating func read(_ found: [PlacementRecord], decodingError: String?) {
        records = found
        self.decodingError = decodingError
    }

    /// Notes that a newer epoch of a partition exists, so that the records are reread until `lastTick`.
    mutating func want(_ partition: PartitionID, epoch: UInt64, until lastTick: Int) {
        wanted.removeAll { $0.partition == partition && $0.epoch <= epoch }
        if !wanted.contains(where: { $0.partition == partition }) {
            wanted.append(Wanted(partition: partition, epoch: epoch, lastTick: lastTick))
        }
    }

    /// Whether the records must be reread.
    mutating func mustRead(_ routing: RoutingTable, at tick: Int) -> Bool {
        wanted.removeAll { wanted in
            wanted.lastTick <= tick || (routing.epoch(of: wanted.partition) ?? 0) >= wanted.epoch
        }
        return !wanted.isEmpty || records.isEmpty || decodingError != nil || !routing.isComplete
    }

    // MARK: Other nodes

    /// Whether the peers' states are due to be polled. If so, the caller must poll them now.
    mutating func isStatePollDue(_ options: PlacementOptions, at tick: Int) -> Bool {
        if let lastPollTick, tick - lastPollTick < options.stateTicks { return false }
        lastPollTick = tick
        return true
    }

    /// Records a peer's state, or clears it if `state` is nil.
    mutating func note(_ state: NodeState?, of node: NodeID, at tick: Int) {
        states[node] = state.map { ($0, tick) }
        if let state { lastUsages[node] = state.usage }
    }

    func state(of node: NodeID, at tick: Int) -> NodeState? {
        states[node].flatMap { tick - $0.tick <= freshTicks ? $0.state : nil }
    }

    /// Returns the leadership transfers to start now.
    mutating func decideBalance(_ view: LeaderBalance.View, at tick: Int) -> [LeaderBalance.Transfer] {
        balance.decide(view, at: tick)
    }

    // MARK: Replicas

    /// Returns up to `limit` partitions of which this node should have a replica but does not.
    func missing(at node: NodeID, _ limit: Int, has: (PartitionID) -> Bool) -> [PlacementRecord] {
        let missing = records.filter { record in
            record.replicas.contains(node) && refusals[record.descriptor.id] == nil && !has(record.descriptor.id)
        }
        return Array(missing.prefix(limit))
    }

    /// Records that a replica was not created. Only a full disk is transient and retried.
    mutating func refused(_ partition: PartitionID, _ refusal: CreationRefusal) {
        if refusal != .diskFull { refusals[partition] = refusal }
    }
}

extension RoutingTable {
    /// A locally led partition.
    struct LedPartition {
        let id: PartitionID
        /// The descriptor that the partition has applied.
        let described: PartitionDescriptor?
    }

    /// Returns the descriptors to propose, for partitions that have applied none or an older one.
    func descriptionsDue(_ led: [LedPartition]) -> [PartitionDescriptor] {
        led.compactMap { partition in
            guard let known = descriptor(ofPartition: partition.id) else { return nil }
            return known.epoch > partition.described?.epoch ?? 0 ? known : nil
        }
    }
}

/// Hooks for reading and proposing partition descriptors.
struct PartitionDescribing {
    /// Returns the descriptor that the local replica has applied.
    let described: (PartitionID) -> PartitionDescriptor?
    /// Proposes a descriptor to a locally led partition, and calls the closure once regardless of the outcome.
    let describe: (PartitionDescriptor, @escaping () -> Void) -> Void
}
