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
        try expectEqual(bounds(cluster).count, 3)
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
        try expectEqual(bounds(cluster).count, areSpread ? 1 : 0)
        cluster.finish()
    }

    @Test(arguments: [true, false])
    func onlyALoadInKeyOrderIsCutAtItsEnd(isAscending: Bool) throws {
        let cluster = ScriptedCluster(nodes: 3) { options in
            options.clients = 0
            options.loop.placement?.splitBytes = 7 << 20
            options.loop.log.segmentBytes = 1 << 20
            options.loop.log.batchBytes = 256 << 10
        }
        let value = [UInt8](repeating: 1, count: 64 << 10)
        for number in UInt8(0)..<88 {
            let key = [KeySpace.operators, isAscending ? number : 100 - number]
            let draft = TransactionDraft(changes: [.init(key: key, .put(value))])
            let loop = try cluster.loop(1)
            loop.commit(draft, loop.transactionAttempt(age: nil), patience: .seconds(5)) { _ in }
            cluster.run(seconds: 0.03)
        }
        cluster.run(seconds: 2)
        let starts = try cluster.loop(1).routing.descriptors.map(\.range.lower)
        let cuts = starts.filter { $0.count == 2 && $0[0] == KeySpace.operators }
        expectEqual(cuts.count, isAscending ? 1 : 0)
        expectAll(cuts) { $0[1] >= 69 }
    }

    @Test func aLargeNamespaceGetsItsOwnPartitionAndKeepsIt() throws {
        let cluster = ScriptedCluster(nodes: 3) { options in
            options.clients = 0
            options.loop.placement?.largeNamespaceBytes = 4_000
            options.loop.placement?.splitTicks = 20
            options.loop.placement?.mergeTicks = 100
        }
        func start(_ id: UInt8) -> [UInt8] { [KeySpace.namespaces, 0, 0, 0, 0, 0, 0, 1, id] }
        try cluster.put(1, at: [4, 6, 9].map { start($0) + [1, 0] })
        try cluster.put(1, at: (0..<250).map { start(5) + [1, $0] })
        cluster.run(seconds: 5)
        let partitions = try cluster.loop(1).routing.descriptors
        expectEqual(partitions.map(\.range.lower).filter(NamespaceCut.isBoundary), [start(5), start(6)])
        cluster.run(seconds: 10)
        try expectEqual(cluster.loop(1).routing.descriptors, partitions)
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
        try expectEqual(bounds(cluster), [[KeySpace.domain, 4, 128]])
    }
}
