import Raft
import TestAssertions
import Testing

@testable import KVStore
@testable import Simulation

/// A replica that cannot run is replaced by a new generation, without an operator.
@Suite struct RepairTests {
    private let cluster = ScriptedCluster(nodes: 3)

    private func segments(of machine: SimulatedMachine) -> [String] {
        machine.disk.fileNames("log").filter { $0.hasSuffix(".segment") }
    }

    private func expectRepairOfNode3() throws {
        cluster.start(3)
        expect(try cluster.loop(3).store.recovery.failures.contains { $0.partition == cluster.partition })
        expect(try cluster.write(8, at: 1))
        cluster.finish()
        let store = try cluster.loop(3).store
        expectEmpty(store.recovery.failures)
        expectEqual(store.replicaID(of: cluster.partition), NodeID(node: NodeID(3), generation: 1))
        try expectEqual(cluster.value(at: 3), 8)
        try expectEqual(cluster.topology.nodes.count, 3)
    }

    @Test func aHoleInTheLog() throws {
        let needle = Array("a needle in the log".utf8)
        var isWritten = false
        try cluster.loop(1).execute(on: cluster.partition, patience: .seconds(5)) { _ in
            isWritten = true
        } operations: { _ in
            [.put(key: [0xED], value: needle[...])]
        }
        let disk = cluster[3].disk
        func find() -> (name: String, offset: Int)? {
            guard let name = segments(of: cluster[3]).last, let bytes = disk.contents("log", name) else { return nil }
            return bytes.firstRange(of: needle).map { (name, $0.lowerBound) }
        }
        cluster.run { isWritten }
        cluster.run(seconds: 0.02)
        cluster.kill(3)
        let found = try require(find())
        cluster.lose(3, .flippedByte) { $0.disk.corrupt("log", found.name, at: found.offset, mask: 1) }
        try expectRepairOfNode3()
    }

    @Test func aLogWhoseOldEndIsUnknown() throws {
        cluster.kill(3)
        let name = try require(segments(of: cluster[3]).last)
        cluster.lose(3, .lostFile) { $0.disk.delete("log", name) }
        try expectRepairOfNode3()
    }

    @Test func dataThatIsGoneWhileTheLogIsWhole() throws {
        cluster.compactLog(of: 3)
        cluster.kill(3)
        cluster.lose(3, .lostData) { $0.engineDisk = MemoryDisk() }
        try expectRepairOfNode3()
    }

    @Test func aDamagedReplicaIsKeptWhileItsGroupHasNoMajorityWithoutIt() throws {
        cluster.compactLog(of: 3)
        cluster.kill(2)
        cluster.kill(3)
        cluster.lose(3, .lostData) { $0.engineDisk = MemoryDisk() }
        cluster.start(3)
        cluster.run(seconds: 5)
        try expectEqual(cluster.loop(3).store.replicaID(of: cluster.partition), NodeID(3))
        expectNil(cluster.world.leader(of: cluster.partition))
        cluster.finish()
    }

    @Test func aLostMemberFileCostsNothing() throws {
        cluster.kill(3)
        cluster.lose(3, .lostFile) { $0.disk.delete("log", "members") }
        cluster.finish()
        expectNil(cluster[3].refusal)
        try expectEqual(cluster.loop(3).store.replicaID(of: cluster.partition), NodeID(3))
    }
}
