import Raft
import TestAssertions
import Testing

@testable import KVStore
@testable import Simulation

/// Nodes that have found damaged tables drain, and ask to give up their data.
@Suite struct RetirementTests {
    private let cluster = ScriptedCluster(nodes: 3)

    /// Returns the nodes that may discard their data, after all have asked at the same instant.
    private func retire(_ nodes: [UInt64]) throws -> [UInt64] {
        for node in nodes { try cluster.loop(node).isDraining = true }
        cluster.run(seconds: 2)
        var replies: [(node: UInt64, isRetired: Bool)] = []
        for node in nodes { try cluster.loop(node).retireReplicas { replies.append((node, $0)) } }
        cluster.run { replies.count == nodes.count }
        return replies.filter(\.isRetired).map(\.node)
    }

    private func discardData(of node: UInt64) {
        cluster.kill(node)
        cluster.lose(node, .lostData) { $0.engineDisk = MemoryDisk() }
        cluster.start(node)
        cluster.settle()
    }

    @Test func twoNodesAreRebuiltInTurn() throws {
        expect(try cluster.write(8, at: 1))
        let retired = try retire([1, 2])
        try requireComparison(retired.count, ==, 1)
        let second: UInt64 = retired == [1] ? 2 : 1
        var isRetiredEarly: Bool?
        try cluster.loop(second).retireReplicas { isRetiredEarly = $0 }
        cluster.run { isRetiredEarly != nil }
        expectEqual(isRetiredEarly, false)

        discardData(of: retired[0])
        try expectEqual(retire([second]), [second])
        discardData(of: second)
        cluster.finish()
        for node in 1...3 as ClosedRange<UInt64> { try expectEqual(cluster.value(at: node), 8) }
    }

    @Test func aNodeWaitsWhileAnotherIsDown() throws {
        cluster.kill(3)
        try expectEqual(retire([1]), [])
        cluster.start(3)
        try expectEqual(retire([1]), [1])
    }

    @Test func noNodeIsRebuiltFromADamagedLeader() throws {
        try expectEqual(retire([1, 2, 3]), [])
    }
}
