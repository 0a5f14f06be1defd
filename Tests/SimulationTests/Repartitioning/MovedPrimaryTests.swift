import Raft
import TestAssertions
import Testing

@testable import KVStore
@testable import Simulation

/// A primary that does not prepare holds no locks, so it can split or merge while its transaction is under way.
@Suite struct MovedPrimaryTests {
    private let parent = ScriptedCluster.parent
    private let primary = ScriptedCluster.rightKey + [0]
    private let other = ScriptedCluster.operatorKey

    /// Prepares the other part of a transaction, and returns its primary commit.
    private func prepared(in cluster: ScriptedCluster) throws -> OneRoundRequest {
        var request = try cluster.addition(to: primary, in: parent, epoch: 1)
        request.participants = [other]
        try cluster.prepare([other], of: TransactionAttempt(id: request.id, age: request.age), primary: primary)
        return request
    }

    @Test(arguments: [false, true])
    func aCommitThatArrivesAfterThePrimaryHasMovedHasNoEffect(merges: Bool) throws {
        let cluster = try ScriptedCluster.withKeys()
        let request = try prepared(in: cluster)
        if merges { try cluster.merge(cluster.partition) } else { try cluster.split() }
        expect(try cluster.send(.commitOnce(request), to: parent).isWrongPartition)
        _ = try cluster.send(.resolve(request.id, anchor: other, .rolledBack), to: cluster.partition)
        try expectNil(cluster.get(primary))
        try expectNil(cluster.get(other))
        cluster.finish()
    }

    @Test(arguments: [false, true])
    func aParticipantFindsTheRecordAfterThePrimaryHasMoved(merges: Bool) throws {
        let cluster = try ScriptedCluster.withKeys()
        _ = try cluster.send(.commitOnce(prepared(in: cluster)), to: parent)
        if merges { try cluster.merge(cluster.partition) } else { try cluster.split() }
        cluster.run { cluster.stored(other, in: cluster.partition, at: 1) == .bytes([2]) }
        try expectEqual(cluster.get(primary), .counter(5))
        cluster.finish()
    }
}
