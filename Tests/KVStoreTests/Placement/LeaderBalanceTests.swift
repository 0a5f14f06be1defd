import Raft
import TestAssertions
import TestTier
import Testing

@testable import KVStore
@testable import KVStoreHarness

/// Leaderships are spread over the nodes.
@Suite struct LeaderBalanceTests {
    private typealias View = LeaderBalance.View

    /// The transfers chosen once the view has been stable for a while.
    private func settled(_ view: View) -> [LeaderBalance.Transfer] {
        var balance = LeaderBalance(calmTicks: 10)
        for tick in 1..<10 {
            let early = balance.decide(view, at: tick)
            expectEmpty(early)
        }
        return balance.decide(view, at: 11)
    }

    private func leads(_ counts: Int...) -> [UInt64?] {
        counts.enumerated().flatMap { place, count in [UInt64?](repeating: UInt64(place + 1), count: count) }
    }

    @Test func theBusiestNodeTransfersHalfTheDifferenceToTheLeastBusy() {
        let transfers = settled(View(node: 1, leads(6, 4, 1), up: [1, 2, 3]))
        expectEqual(transfers.map(\.target), [NodeID(3), NodeID(3)])
        expectEqual(transfers.map(\.partition), [PartitionID(6), PartitionID(5)], "the meta partition moves last")
        expectEmpty(settled(View(node: 2, leads(6, 4, 1), up: [1, 2, 3])))
        expectEmpty(settled(View(node: 2, leads(5, 5, 1), up: [1, 2, 3])), "one gives at a time")
        expectEqual(settled(View(node: 1, leads(100, 0, 0), up: [1, 2, 3])).count, 6)
        expectEqual(settled(View(node: 1, leads(17, 0, 0), up: [1, 2, 3])).count, 4)
    }

    @Test func theDomainsPartitionsAreSpreadThoughTheTotalsAreEven() {
        let first = settled(View(node: 3, [2, 2, 1, 3, 3], up: [1, 2, 3], domainFrom: 2))
        expectEqual(first, [LeaderBalance.Transfer(partition: PartitionID(5), target: NodeID(2))])
        let second = settled(View(node: 2, [2, 2, 1, 3, 2], up: [1, 2, 3], domainFrom: 2))
        expectEqual(second, [LeaderBalance.Transfer(partition: PartitionID(2), target: NodeID(1))])
    }

    @Test func aDifferenceOfOneIsBalanced() {
        expectEmpty(settled(View(node: 1, leads(6, 6, 5), up: [1, 2, 3])))
        expectEmpty(settled(View(node: 1, leads(2, 1, 1), up: [1, 2, 3])))
    }

    @Test func ineligibleOrLaggingNodesGetNoLeadership() {
        expectEmpty(settled(View(node: 1, leads(6, 6, 0), up: [1, 2])))
        expectEqual(settled(View(node: 1, leads(8, 4, 0), up: [1, 2])).map(\.target), [NodeID(2), NodeID(2)])
        let transfers = settled(View(node: 1, leads(8, 4, 0), up: [1, 2, 3], lagging: [3]))
        expectEqual(transfers.map(\.target), [NodeID(2), NodeID(2)])
    }

    @Test func noTransferStartsWhileAChangeIsInProgress() {
        expectEmpty(settled(View(node: 1, leads(8, 0, 0) + [nil], up: [1, 2, 3])))
        expectEmpty(settled(View(node: 1, leads(8, 0, 1), up: [1, 2])), "node 3 is about to hand over")
    }

    @Test func failedTransfersBackOffAndTryOtherCandidates() {
        var balance = LeaderBalance(calmTicks: 10)
        let view = View(node: 1, leads(4, 2), up: [1, 2], of: 2)
        var tries: [(tick: Int, partition: PartitionID)] = []
        for tick in 0..<400 {
            for transfer in balance.decide(view, at: tick) { tries.append((tick, transfer.partition)) }
        }
        expectEqual(tries.map(\.tick), [10, 30, 70, 150, 310])
        expectEqual(tries.prefix(4).map(\.partition.rawValue), [4, 3, 2, 1])
    }

    @Test(arguments: 0..<TestTier.choose(short: 4, long: 40))
    func anyClusterConvergesToAStableDifferenceOfAtMostOneBetweenNodes(seed: UInt64) {
        var cluster = BalancingCluster(seed: seed)
        let nodes = cluster.nodes
        let domainFrom = Int.random(in: 0...cluster.leaders.count, using: &cluster.random)
        func live(_ ticks: Int) { cluster.run(ticks: ticks, domainFrom: domainFrom) }
        func expectRest(_ when: String) {
            expectComparison(cluster.spread(), <=, 1, "seed \(seed) \(when)")
            expectComparison(cluster.spread(from: domainFrom), <=, 1, "seed \(seed) \(when)")
            let transfers = cluster.transfers
            live(2_000)
            expectComparison(cluster.spread(), <=, 1)
            expectEqual(cluster.transfers, transfers, "seed \(seed) \(when): it does not stay")
        }
        live(4_000)
        expectRest("at first")
        guard nodes > 1 else { return }
        let lost = UInt64.random(in: 1...UInt64(nodes), using: &cluster.random)
        cluster.lose(lost)
        live(4_000)
        expectRest("without node \(lost)")
        cluster.up = (cluster.up + [lost]).sorted()
        live(4_000)
        expectRest("with node \(lost) again")
    }
}
