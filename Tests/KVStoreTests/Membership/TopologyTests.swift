import Raft
import TestAssertions
import Testing

@testable import KVStore
@testable import KVStoreHarness

/// The plan for replicas and votes, with leaders that follow it at once.
@Suite struct TopologyTests {
    private var topology: Topology
    private var health: [NodeID: NodeHealth] = [:]

    private var usage = ClusterUsage()

    init() {
        let founders = (1...3).map { (id: NodeID($0), address: "host-\($0):1") }
        let partitions = (1...6).map { PartitionID($0) }
        topology = Topology(
            founders: founders,
            partitions: partitions,
            cluster: ClusterRecord(revision: 1, level: .oldest)
        )
        for partition in partitions { usage.partitionBytes[partition] = 0 }
        for (id, _) in founders { health[id] = NodeHealth(isAvailable: true, disk: id.rawValue) }
    }

    private mutating func join(zone: String = "") throws {
        let ticket = UInt64(topology.nodes.count + 1)
        let id = try topology.apply(
            .join(NodeLocation(address: "host-\(ticket):1", zone: zone), ticket: ticket),
            heard: []
        )
        health[id] = NodeHealth(isAvailable: true, disk: id.rawValue)
    }

    private mutating func settle() {
        for _ in 0..<100 {
            let before = topology
            topology = topology.planned(health, usage)
            for group in topology.groups.indices {
                topology.groups[group].members.removeAll { $0.goal == .absent }
                for (index, member) in topology.groups[group].members.enumerated() {
                    topology.groups[group].members[index].role = member.goal
                }
            }
            if topology == before { return }
        }
        Issue.record("the plan does not converge")
    }

    private var voters: [[UInt64]] { topology.groups.map { $0.wantedVoters.map(\.node.rawValue).sorted() } }

    @Test(arguments: 1...4) mutating func replicasAreSpreadEvenly(added: Int) throws {
        for _ in 0..<added { try join() }
        settle()
        expectAll(voters) { $0.count == 3 }
        expectEqual(topology.groups.map(\.members.count), [3 + added, 3, 3, 3, 3, 3])
        let counts = topology.nodes.map { node in voters.dropFirst().joined().count { $0 == node.id.rawValue } }
        try expectComparison(require(counts.max()) - require(counts.min()), <=, 1)
    }

    @Test mutating func noZoneHasAMajority() throws {
        for id: UInt64 in 1...3 { health[NodeID(id)]?.location.zone = "a" }
        try join(zone: "b")
        try join(zone: "c")
        settle()
        expectAll(voters) { $0.suffix(2) == [4, 5] }
    }

    @Test mutating func aLeavingNodeKeepsItsVotesUntilAnotherCanTakeThem() throws {
        try join()
        health[NodeID(4)]?.isAvailable = false
        settle()
        _ = try topology.apply(.decommission(NodeID(3)), heard: [])
        settle()
        expectAll(voters) { $0 == [1, 2, 3] }
        health[NodeID(4)]?.isAvailable = true
        settle()
        expectAll(voters) { $0 == [1, 2, 4] }
        expectEqual(topology.node(NodeID(3))?.state, .gone)
    }

    @Test mutating func theMetaReplicaLeavesLast() throws {
        try join()
        settle()
        topology.groups[0].members = topology.groups[0].members.map { member in
            let role: GroupRecord.Role = member.id == NodeID(3) ? .learner : .voter
            return GroupRecord.Member(id: member.id, goal: role, role: role)
        }
        for id: UInt64 in [1, 2, 4] { health[NodeID(id)]?.isAvailable = false }
        _ = try topology.apply(.decommission(NodeID(3)), heard: [])
        settle()
        expectContains(voters.joined(), 3)
        expectEqual(topology.groups[0].member(on: NodeID(3))?.goal, .learner)
    }

    @Test mutating func aMajorityIsNeverGivenUp() throws {
        for id: UInt64 in 1...3 {
            health[NodeID(id)]?.damaged = [ReplicaName(partition: PartitionID(2), id: NodeID(id))]
        }
        topology = topology.planned(health)
        expectEqual(voters[1], [2, 3])
        expectThrows(OrderFailure.refused("Partition 2 would lose its majority without node 2.")) {
            var copy = topology
            _ = try copy.apply(.replace(NodeID(2), ticket: 9), heard: [])
        }
    }

    @Test mutating func aClusterHasAtMost64Nodes() throws {
        for _ in 0..<61 { try join() }
        var copy = self
        expectThrows(OrderFailure.refused("A cluster has at most 64 nodes. Decommission one first.")) {
            try copy.join()
        }
    }

    @Test func nodesOnDifferentMachinesMayShareAListenAddress() {
        let first = NodeLocation(address: "a:7101", http: "0.0.0.0:7001")
        expectNil(NodeLocation(address: "b:7101", http: "0.0.0.0:7001").sharedAddress(with: first))
        expectEqual(NodeLocation(address: "a:7102", http: "0.0.0.0:7001").sharedAddress(with: first), "0.0.0.0:7001")
    }
}
