import Raft
import TestAssertions
import Testing

@testable import KVStore
@testable import Simulation

@Suite struct BusyLeaderTests {
    @Test func busyPartitionsOfOneLeaderAreSpreadOnce() throws {
        let cluster = ScriptedCluster(nodes: 3) { options in
            options.clients = 0
            options.loop.placement?.partitions = 8
            options.loop.placement?.busyRequestsPerSecond = 20
            options.loop.placement?.busyLeaderTicks = 200
        }
        cluster.run(seconds: 8)
        let loop = try cluster.loop(1)
        let busy = loop.routing.descriptors.filter { loop.leader(of: $0.id) == loop.node }.suffix(2)
        try requireComparison(busy.count, ==, 2)
        let keys = busy.map { $0.range.lower + [1, 1, 1] }
        try cluster.load(keys, seconds: 14)
        expectEqual(Set(busy.map { loop.leader(of: $0.id) }).count, 2)
        let terms = loop.store.partitions.map(loop.store.term)
        try cluster.load(keys, seconds: 8)
        expectEqual(loop.store.partitions.map(loop.store.term), terms)
        expectEqual(loop.leaderships.values.sorted(), [3, 3, 3])
    }
}
