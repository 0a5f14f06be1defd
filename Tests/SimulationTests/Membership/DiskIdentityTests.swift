import Raft
import TestAssertions
import Testing

@testable import KVStore
@testable import Simulation

/// A node number belongs to one disk, which only moves forward.
@Suite struct DiskIdentityTests {
    private let cluster = ScriptedCluster(nodes: 3)

    /// Leaves an acknowledged entry on nodes 1 and 2 alone, and all nodes down.
    private func writeWithoutNode3() throws {
        cluster.kill(3)
        expect(try cluster.write(7, at: 1))
        cluster.kill(1)
        cluster.kill(2)
    }

    private func expectRefusalOfNode2(_ reason: NodeRefusal) throws {
        cluster.start(2)
        cluster.start(3)
        cluster.run(seconds: 3)
        expectEqual(cluster[2].refusal, reason)
        expectNil(cluster.world.leader(of: cluster.partition))
        cluster.start(1)
        cluster.run(seconds: 2)
        expectEqual(cluster.order(.replace(NodeID(2), ticket: 1)), .success(NodeID(4)))
        cluster.finish()
        for node: UInt64 in [1, 3, 4] { try expectEqual(cluster.value(at: node), 7) }
    }

    @Test func aWipedNodeDoesNotElectANodeThatLacksACommittedEntry() throws {
        try writeWithoutNode3()
        cluster.lose(2, .wiped) { $0.wipe() }
        try expectRefusalOfNode2(.otherDisk)
    }

    @Test func aNodeFromAnOlderCopyDoesNotElectANodeThatLacksACommittedEntry() throws {
        try cluster.copy(2)
        cluster.start(2)
        cluster.run(seconds: 2)
        try writeWithoutNode3()
        cluster.lose(2, .olderCopy) { $0.restore($0.copy) }
        try expectRefusalOfNode2(.olderCopy)
    }

    @Test func aCopyThatWasTakenWhileTheNodeRanIsRecognizedByItsBatchNumber() throws {
        cluster[2].takeCopy(at: try require(try cluster.loop(2).watermark))
        expect(try cluster.write(6, at: 1))
        cluster.run(seconds: 2)
        try writeWithoutNode3()
        cluster.lose(2, .olderCopy) { $0.restore($0.copy) }
        try expectRefusalOfNode2(.olderCopy)
    }

    @Test func aCopyThatHasOutrunTheOriginalIsRefusedByTheFirstPeerThatKnewTheOriginal() throws {
        try cluster.copy(2)
        cluster.kill(3)
        cluster.start(2)
        expect(try cluster.write(7, at: 1))
        cluster.run(seconds: 1)
        let original = try require(try cluster.loop(2).watermark)
        cluster.kill(1)
        cluster.kill(2)
        cluster.lose(2, .olderCopy) { $0.restore($0.copy) }
        // The clients' history is lost from here on: node 3 cannot know that it elects a copy.
        cluster.world.checksums = [:]
        cluster.start(2)
        cluster.start(3)
        cluster.run { cluster[2].process?.loop?.watermark?.batch ?? 0 > original.batch + 20 }
        cluster[1].losses.append(.olderCopy)
        cluster[1].mayContradict = true
        cluster.world.network.cut(NodeID(3), NodeID(1))
        cluster.start(1)
        cluster.run { cluster[2].refusal != nil }
        expectEqual(cluster[2].refusal, .olderCopy)
    }

    @Test func aNodeWhoseAcknowledgedEntriesAreContradictedStops() throws {
        let (process, status) = try require(cluster.world.leader(of: cluster.partition))
        let follower: UInt64 = process.node == NodeID(1) ? 2 : 1
        cluster[follower].losses.append(.olderCopy)
        cluster[follower].mayContradict = true
        let heartbeat = Message.heartbeat(Heartbeat(commit: status.last.index + 1000, readRound: .none))
        let envelope = Envelope(
            partition: cluster.partition,
            from: process.node,
            to: NodeID(follower),
            term: status.term,
            message: heartbeat
        )
        try cluster.loop(follower).receive([.raft(envelope)])
        cluster.run(seconds: 0.5)
        expectEqual(cluster[follower].refusal, .contradiction(cluster.partition))
    }

    @Test func aNodeDoesNotStartOnAnotherNodesDirectory() throws {
        try cluster.copy(3)
        cluster.kill(2)
        cluster.lose(2, .foreignDisk) { $0.restore(cluster[3].copy) }
        cluster.start(2)
        expectEqual(cluster[2].refusal, .otherNode(NodeID(3)))
    }

    @Test func theDirectoryOfAnotherClustersNodeIsRefusedAndStopsNoneOfTheNodesThatItObjectsTo() throws {
        let other = ScriptedCluster(nodes: 3, seed: 2)
        try other.copy(2)
        cluster.kill(2)
        cluster.lose(2, .wiped) { $0.restore(other[2].copy) }
        cluster.start(2)
        cluster.run(seconds: 2)
        expectEqual(cluster.world.allMachines.map(\.refusal), [nil, .otherDisk, nil])
        expect(try cluster.write(7, at: 1))
    }

    @Test(arguments: [true, false])
    func aFullSetOfCopiesFromDifferentTimesStartsOnlyIfItIsDeclaredACopy(isDeclared: Bool) throws {
        cluster[1].takeCopy(at: try require(try cluster.loop(1).watermark))
        expect(try cluster.write(7, at: 2))
        cluster.run(seconds: 2)
        for node: UInt64 in [2, 3] { try cluster.copy(node) }
        cluster.kill(1)
        for node: UInt64 in [1, 2, 3] {
            cluster.lose(node, .olderCopy) { $0.restore($0.copy) }
            cluster[node].startsAsCopy = isDeclared
            cluster.start(node)
        }
        cluster.run(seconds: 3)
        expectEqual(cluster.world.allMachines.map(\.refusal), [isDeclared ? nil : .olderCopy, nil, nil])
        expect(try cluster.write(8, at: 2))
    }
}
