import Raft
import TestAssertions
import Testing

@testable import KVStore
@testable import Simulation

@Suite struct AutomaticSplitTests {
    private func bounds(_ cluster: ScriptedCluster) throws -> [[UInt8]] {
        try cluster.loop(1).routing.descriptors.map(\.range.lower).filter { $0[0] == KeySpace.domain && $0.count > 1 }
    }

    @Test func largePartitionsAreCutBetweenHomesUpToTheMaximum() throws {
        let cluster = ScriptedCluster(nodes: 3) { options in
            options.loop.placement?.splitBytes = 1_000
            options.loop.placement?.splitTicks = 20
            options.loop.placement?.maxPartitions = 5
        }
        try cluster.put(1, at: (0..<250).map { [KeySpace.domain, $0, 9, 9] })
        cluster.run { cluster.world.systemPartitions.count == 6 && cluster.world.hasSettledPartitions }
        cluster.run(seconds: 2)
        expect(try bounds(cluster).count == 3)
        expect(try bounds(cluster).allSatisfy { $0[1] % 4 == 0 && $0[2] == 0 })
        cluster.finish()
    }

    @Test(arguments: [true, false])
    func aBusyPartitionIsSplitOnlyIfThatDividesItsRequests(areSpread: Bool) throws {
        let cluster = try ScriptedCluster.withKeys { options in
            options.loop.placement?.splitRequestsPerSecond = 100
            options.loop.placement?.splitTicks = 100
        }
        let keys = areSpread ? [ScriptedCluster.leftKey, ScriptedCluster.rightKey] : [ScriptedCluster.leftKey]
        for number in 0..<1_400 {
            try cluster.loop(1).latest(of: keys[number % keys.count], patience: .seconds(5)) { _ in }
            cluster.run(seconds: 0.005)
        }
        expect(try bounds(cluster).count == (areSpread ? 1 : 0))
        cluster.finish()
    }

    @Test func aLargeHomeIsCutBetweenSlices() throws {
        let cluster = ScriptedCluster(nodes: 3) { options in
            options.clients = 0
            options.loop.placement?.splitBytes = 500
            options.loop.placement?.splitTicks = 20
            options.loop.placement?.maxPartitions = 3
        }
        try cluster.put(1, at: (0..<220).map { [KeySpace.domain, 4, $0, 9] })
        cluster.run { cluster.world.systemPartitions.count == 4 && cluster.world.hasSettledPartitions }
        expect(try bounds(cluster) == [[KeySpace.domain, 4, 128]])
    }
}
