import Raft
import TestAssertions
import Testing

@testable import KVStore
@testable import Simulation

/// Requests from a node whose routing table is from before a split. The parent still has the child's rows, so only its
/// checks of ownership keep it from serving them.
@Suite struct OwnershipTests {
    private let parent = ScriptedCluster.parent
    private let right = ScriptedCluster.rightKey
    private let refusal = PartitionResponse.outcome(.wrongPartition(epoch: 2))

    /// Returns a cluster in which the parent has the value 1, and the child has replaced it with 2.
    private func afterSplit() throws -> ScriptedCluster {
        let cluster = try ScriptedCluster.withKeys { $0.loop.placement?.calmTicks = 100_000 }
        try cluster.splitKeepingRows()
        try cluster.put(2, at: [right])
        expectEqual(cluster.stored(right, in: parent, at: 1), .bytes([1]))
        return cluster
    }

    @Test func theParentDoesNotReadKeysThatItHasGivenUp() throws {
        let cluster = try afterSplit()
        let now = try cluster.timestamp()
        let range = KeySpace.domainKeys
        let requests: [PartitionRequest] = [
            .read(keys: [right], at: nil, attempt: nil),
            .read(keys: [ScriptedCluster.leftKey, right], at: now, attempt: nil),
            .scan(range, at: now, limit: ScanLimit()),
            .changes(ChangesRequest(range: range, after: .zero, through: now, limit: ScanLimit())),
        ]
        for request in requests { try expectEqual(cluster.send(request, to: parent), refusal, "\(request)") }
        cluster.releaseRows()
        cluster.finish()
    }

    @Test(arguments: [1, 2] as [UInt64])
    func theParentDoesNotWriteKeysThatItHasGivenUp(epoch: UInt64) throws {
        let cluster = try afterSplit()
        let counter = right + [0]
        let request = try cluster.addition(to: counter, in: parent, epoch: epoch)
        try expectEqual(cluster.send(.commitOnce(request), to: parent), refusal)
        try expectNil(cluster.get(counter))
        cluster.releaseRows()
        cluster.finish()
    }
}
