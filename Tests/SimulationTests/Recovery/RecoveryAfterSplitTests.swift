import Raft
import Testing

@testable import KVStore
@testable import Simulation

/// The loss of a majority in a cluster whose partitions change.
@Suite struct RecoveryAfterSplitTests {
    @Test("The survivor goes on with both halves of a split")
    func finishedSplit() throws {
        let cluster = ScriptedCluster.withoutClients(nodes: 3)
        try cluster.put(1, at: [ScriptedCluster.leftKey, ScriptedCluster.rightKey])
        try cluster.split()
        cluster.settle()
        cluster.loseForGood([2, 3])
        #expect(try cluster.recoverFully([2, 3]).partitions.map(\.id) == [1, 2, 3, 4])
        #expect(try cluster.get(ScriptedCluster.rightKey) == .bytes([1]))
        try cluster.put(2, at: [ScriptedCluster.leftKey, ScriptedCluster.rightKey])
    }

    @Test("A recovery is refused during a split")
    func splitUnderWay() throws {
        let cluster = ScriptedCluster.withoutClients(nodes: 3)
        _ = try cluster.order(.split(ScriptedCluster.parent, at: ScriptedCluster.cut)).get()
        cluster.loseForGood([2, 3])
        #expect(try cluster.recover([2, 3]).reason.contains("split or merge was under way"))
    }
}
