import Raft
import TestAssertions
import Testing

@testable import KVStore
@testable import Simulation

/// Requests through nodes that have no replica of the partition, and moves.
@Suite struct RemotePartitionTests {
    /// A cluster of five nodes with three replicas of each partition.
    private func grown(adjust: (inout WorldOptions) -> Void = { _ in }) -> ScriptedCluster {
        let cluster = ScriptedCluster(nodes: 3, adjust: adjust)
        cluster.join(1)
        cluster.join(2)
        cluster.run(seconds: 5)
        cluster.settle()
        return cluster
    }

    private func outsider(_ cluster: ScriptedCluster) throws -> UInt64 {
        let group = try require(try cluster.topology.group(cluster.partition))
        return try require((1...5).first { group.member(on: NodeID($0)) == nil })
    }

    @Test func aNodeWithoutAReplicaCommitsAfterThePartitionHasForgottenItsFirstCommands() throws {
        let cluster = grown { $0.loop.placement?.stateTicks = 190 }
        let node = try outsider(cluster)
        let range = try cluster.loop(1).routing.descriptor(ofPartition: cluster.partition)
        try expectNil(cluster.loop(node).store.replicaID(of: cluster.partition))
        let leader = try require(cluster.world.leader(of: cluster.partition)?.0.loop)
        var applied = 0
        for round in 1...(CommandLimits.rememberedCommands / 100 + 5) {
            for _ in 0..<100 {
                leader.execute(on: cluster.partition, patience: .seconds(5)) {
                    if $0 == .decided(.applied) { applied += 1 }
                } operations: { _ in
                    [.put(key: [0xED], value: [0])]
                }
            }
            cluster.run { applied == round * 100 }
        }
        let key = try require(range).range.lower + [7]
        var result: Result<Timestamp, TransactionError>?
        let loop = try cluster.loop(node)
        let draft = TransactionDraft(start: nil, changes: [.init(key: key, .put([1]))])
        loop.commit(draft, loop.transactionAttempt(age: nil), patience: .seconds(5)) { result = $0 }
        expect(try cluster.write(7, at: node))
        cluster.run { result != nil }
        expectNoThrow { try result?.get() }
    }

    @Test func aNodeWithoutAReplicaLearnsOfANewLeaderWithoutWaitingForAPoll() throws {
        let cluster = grown()
        let node = try outsider(cluster)
        for _ in 0..<3 {
            let old = try require(cluster.world.leader(of: cluster.partition)).0.node.rawValue
            cluster.kill(old)
            cluster.run { cluster.world.leader(of: cluster.partition) != nil }
            cluster.run(seconds: 0.05)
            let leader = cluster.world.leader(of: cluster.partition)?.0.node
            try expectEqual(cluster.loop(node).leader(of: cluster.partition), leader)
            expect(try cluster.write(7, at: node))
            cluster.start(old)
            cluster.run(seconds: 2)
        }
        cluster.finish()
    }

    @Test func aLeadersReplicaMovesByOrderAndItsNodeDestroysIt() throws {
        let cluster = grown()
        expect(try cluster.write(7, at: 1))
        let source = try require(cluster.world.leader(of: cluster.partition)).0.node
        let target = try outsider(cluster)
        let before = try require(try cluster.loop(source.rawValue).store.replicaID(of: cluster.partition))
        expectEqual(cluster.order(.move(cluster.partition, from: source, to: NodeID(target))), .success(NodeID(target)))
        cluster.run { cluster[source.rawValue].process?.loop?.store.replicaID(of: cluster.partition) != before }
        try expectEqual(cluster.value(at: target), 7)
        expect(try cluster.write(8, at: source.rawValue))
        cluster.finish()
    }

    @Test func theReplicasOfTwoNodesThatDieOneAfterTheOtherComeBackElsewhere() throws {
        let cluster = grown { $0.loop.membership?.deadTicks = 200 }
        expect(try cluster.write(7, at: 1))
        for node: UInt64 in [1, 2] {
            cluster.kill(node)
            cluster.run { cluster.voters.allSatisfy { $0.count == 3 && !$0.contains(node) } }
            cluster.run(seconds: 1)
        }
        for node: UInt64 in 3...5 { try expectEqual(cluster.value(at: node), 7) }
        cluster.finish()
    }

    @Test func snapshotsAreSentNoFasterThanTheLimit() throws {
        let rate = 1 << 10
        let bytes = 300 << 10
        let cluster = ScriptedCluster(nodes: 1) {
            $0.loop.store.snapshotBytesPerTick = rate
            $0.loop.store.snapshotChunkBytes = 4 << 10
        }
        var random = SeededGenerator(seed: 1)
        for number in 0..<bytes / 1_000 {
            var isDone = false
            try cluster.loop(1).execute(on: cluster.partition, patience: .seconds(5)) { _ in
                isDone = true
            } operations: { _ in
                let value = (0..<1_000).map { _ in UInt8.random(in: 0...255, using: &random) }
                return [.put(key: Array("large \(number)".utf8)[...], value: value[...])]
            }
            cluster.run { isDone }
        }
        cluster.compactLog(of: 1)
        cluster.join(1)
        cluster.run { cluster[2].process?.loop?.store.receiving.ids.contains(cluster.partition) == true }
        let began = try cluster.loop(1).ticks
        cluster.run { cluster[2].process?.loop?.store.receiving.isEmpty == true }
        try expectComparison(cluster.loop(1).ticks - began, >=, bytes / rate * 9 / 10)
        cluster.settle()
        expectEqual(cluster.state(of: 2), .up)
    }
}
