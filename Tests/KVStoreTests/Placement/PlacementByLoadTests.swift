import Raft
import TestAssertions
import Testing

@testable import KVStore
@testable import KVStoreHarness

@Suite struct PlacementByLoadTests {
    /// Lets three nodes transfer leaderships until none wants to, and returns the leaders.
    private func balanced(_ first: [UInt64], rates: [Int]) -> [UInt64] {
        let nodes = (1...3).map { NodeID($0) }
        var leaders = first
        for _ in 0..<100 {
            let partitions = leaders.indices.map { index in
                LeaderBalance.View.Partition(
                    id: PartitionID(UInt64(index)),
                    leader: NodeID(leaders[index]),
                    successors: nodes.filter { $0.rawValue != leaders[index] },
                    load: PartitionLoad(rate: rates[index], isBusy: rates[index] >= 100)
                )
            }
            let members = nodes.map { LeaderBalance.View.Member(id: $0, mayLead: true) }
            let transfers = nodes.flatMap { node in
                var balance = LeaderBalance(calmTicks: 0)
                return balance.decide(.init(node: node, members: members, partitions: partitions), at: 0)
            }
            if transfers.isEmpty { return leaders }
            for transfer in transfers { leaders[Int(transfer.partition.rawValue)] = transfer.target.rawValue }
        }
        Issue.record("leaderships keep moving from \(first) with \(rates)")
        return leaders
    }

    @Test func busyLeadershipsAreSpreadAndIdleOnesEvenOutTheCounts() {
        let first: [UInt64] = [1, 1, 1, 2, 2, 2, 3, 3, 3]
        let leaders = balanced(first, rates: [900, 800, 700, 0, 0, 0, 0, 0, 0])
        expectEqual(leaders.prefix(3).sorted(), [1, 2, 3])
        expectEqual(leaders.sorted(), first)
    }

    @Test func aSmallGainMovesNoLeadership() {
        let first: [UInt64] = [1, 1, 2, 2, 3, 3]
        expectEqual(balanced(first, rates: [1_000, 100, 900, 0, 900, 0]), first)
    }

    @Test func countsDoNotUndoMovesForLoad() {
        let first: [UInt64] = [1, 2, 2, 2, 3, 3, 3]
        expectEqual(balanced(first, rates: [5_000, 200, 200, 200, 200, 200, 200]), first)
        var random = SeededGenerator(seed: 1)
        for _ in 0..<200 {
            let rates = (0..<12).map { _ in Bool.random(using: &random) ? 0 : Int.random(in: 50...3_000, using: &random)
            }
            _ = balanced(rates.map { _ in .random(in: 1...3, using: &random) }, rates: rates)
        }
    }

    @Test func busyReplicasAreSpreadWithinTheirZones() throws {
        var cluster = PlannedCluster(sizes: Array(repeating: 100 << 20, count: 24), zones: 3)
        try cluster.join(3, zones: 3)
        cluster.settle()
        let busy = cluster.dataGroups.filter { $0.member(on: NodeID(1)) != nil }.prefix(4).map(\.partition)
        for partition in busy { cluster.requests[partition] = PartitionLoad(rate: 1_000) }
        cluster.settle()
        expectEqual(cluster.copiedBytes, 0, "the load has not lasted yet")
        for partition in busy { cluster.requests[partition]?.isBusy = true }
        cluster.settle()
        for node in cluster.topology.nodes {
            expectEqual(busy.count { cluster.topology.group($0)?.member(on: node.id) != nil }, 2)
        }
        expectEqual(cluster.imbalance, 0)
        expectAll(cluster.dataGroups) { Set($0.members.map { $0.id.node.rawValue % 3 }).count == 3 }
    }

    @Test func sizesDoNotUndoMovesForLoad() throws {
        var cluster = PlannedCluster(sizes: Array(repeating: 100 << 20, count: 4))
        try cluster.join(3)
        for (group, rate) in zip(cluster.dataGroups, [5_000, 200, 200, 200]) {
            cluster.requests[group.partition] = PartitionLoad(rate: rate, isBusy: true)
        }
        cluster.settle()
        let nodes = cluster.dataGroups.map { Set($0.members.map(\.id.node)) }
        expectAll(nodes.dropFirst()) { $0.isDisjoint(with: nodes[0]) }
    }

    @Test func aBurstIsNeitherBusyNorIdle() {
        let partition = PartitionID(2)
        var loads = PartitionLoads()
        for (tick, rate) in [0, 0, 50_000, 0, 0, 0, 500, 500, 500].enumerated() {
            let report = Leadership(partition: partition, term: .zero, applied: .zero, requestsPerSecond: rate)
            loads.observe([report], PlacementOptions(), at: tick)
            expectEqual(loads.load(of: partition, busySince: tick - 2).isBusy, tick == 8)
            expectEqual(loads.isIdle(partition, since: tick - 1), tick == 1)
        }
    }
}
