import Raft
import Testing

@testable import KVStore
@testable import KVStoreHarness

/// Runs the placement code against a model of the nodes: leaders follow the records at once, and each sends one
/// snapshot at a time at the default rate limit.
struct PlannedCluster {
    private(set) var topology: Topology
    var health: [NodeID: NodeHealth] = [:]
    var capacity: [NodeID: Int] = [:]
    var requests: [PartitionID: PartitionLoad] = [:]
    private(set) var sizes: [PartitionID: Int] = [:]
    private(set) var seconds = 0
    private(set) var copiedBytes = 0
    private var received: [ReplicaName: Int] = [:]

    static let bytesPerSecond = 32 << 20

    /// Creates the founders, which take turns in the zones if there are any.
    init(sizes: [Int], zones: Int = 0, founders: UInt64 = 3) {
        let founders = (1...founders).map { (id: NodeID($0), address: "host-\($0):1") }
        let partitions = (0...sizes.count).map { PartitionID(UInt64($0 + 1)) }
        topology = Topology(
            founders: founders,
            partitions: partitions,
            cluster: ClusterRecord(revision: 1, level: .oldest)
        )
        self.sizes = Dictionary(uniqueKeysWithValues: zip(partitions, [0] + sizes))
        for (id, _) in founders {
            let location = NodeLocation(zone: zones > 0 ? "\((Int(id.rawValue) - 1) % zones)" : "")
            health[id] = NodeHealth(isAvailable: true, disk: id.rawValue, location: location)
        }
    }

    @discardableResult
    mutating func order(_ order: MembershipOrder) throws(OrderFailure) -> NodeID {
        try topology.apply(order, heard: health.filter(\.value.isAvailable).map(\.key))
    }

    mutating func join(_ count: Int, zones: Int = 0) throws {
        for _ in 0..<count {
            let number = topology.nodes.count
            let location = NodeLocation(address: "host-\(number + 1):1", zone: zones > 0 ? "\(number % zones)" : "")
            let id = try order(.join(location, ticket: UInt64(number)))
            health[id] = NodeHealth(isAvailable: true, disk: id.rawValue)
        }
    }

    var dataGroups: ArraySlice<GroupRecord> { topology.groups.dropFirst() }

    /// The bytes on each node that has replicas.
    var loads: [NodeID: Int] {
        dataGroups.reduce(into: [:]) { loads, group in
            for member in group.members where member.role != .absent {
                loads[member.id.node, default: 0] += sizes[group.partition] ?? 0
            }
        }
    }

    /// The greatest deviation of a node's bytes from the mean, in percent.
    var imbalance: Double {
        let loads = loads.values.map(Double.init)
        let mean = loads.reduce(0, +) / Double(loads.count)
        return (loads.map { abs($0 - mean) }.max() ?? 0) / mean * 100
    }

    /// Runs until nothing changes, and resets the counters before.
    mutating func settle(stepSeconds: Int = 10, sourceLocation: SourceLocation = #_sourceLocation) {
        seconds = 0
        copiedBytes = 0
        for _ in 0..<20_000 {
            let before = topology
            let copied = copiedBytes
            step(seconds: stepSeconds)
            if topology == before, copiedBytes == copied { return }
        }
        Issue.record("the plan does not converge", sourceLocation: sourceLocation)
    }

    mutating func step(seconds step: Int = 10) {
        let loads = loads
        let free = capacity.reduce(into: [NodeID: Int]()) { $0[$1.key] = $1.value - (loads[$1.key] ?? 0) }
        topology = topology.planned(health, ClusterUsage(partitionBytes: sizes, freeBytes: free, loads: requests))
        seconds += step
        var sent: [NodeID: Int] = [:]
        for (index, group) in topology.groups.enumerated() {
            let voters = group.members.filter { $0.role == .voter && isRunning($0.id) }.map(\.id.node)
            guard voters.count * 2 > group.members.count(where: { $0.role == .voter }) else {
                Issue.record("partition \(group.partition) has lost its majority")
                continue
            }
            let leader = voters[index % voters.count]
            let size = sizes[group.partition] ?? 0
            var members = group.members.filter { $0.goal != .absent }
            for (position, member) in members.enumerated() {
                if member.role == .absent {
                    guard isRunning(member.id) else { continue }
                    let name = ReplicaName(partition: group.partition, id: member.id)
                    let bytes = min(
                        size - received[name, default: 0],
                        step * Self.bytesPerSecond - sent[leader, default: 0]
                    )
                    received[name, default: 0] += bytes
                    sent[leader, default: 0] += bytes
                    copiedBytes += bytes
                    guard received[name] == size else { continue }
                }
                members[position].role = member.goal
            }
            topology.groups[index].members = members
        }
    }

    private func isRunning(_ replica: NodeID) -> Bool {
        health[replica.node].map { $0.isAvailable || $0.isFull } ?? false
    }
}
