import Raft
import TestAssertions
import Testing

@testable import KVStore
@testable import Simulation

/// Idle partitions stop their ticks and heartbeats, and still fail over in time.
@Suite struct QuiescenceTests {
    enum Fault: CaseIterable {
        case crash, silence, stalledDisk
    }

    /// An idle cluster with the timing of `gala`, and the node that leads its first partition.
    private func idleCluster(seed: UInt64, quiesceTicks: Int?) throws -> (ScriptedCluster, leader: UInt64) {
        let cluster = ScriptedCluster(nodes: 3, seed: seed) {
            $0.clients = 0
            $0.loop.store.raft.quiesceTicks = quiesceTicks
            if quiesceTicks != nil { $0.loop.store.raft.idleHeartbeatTicks = 10 }
            $0.loop.transactions.collection = GarbageCollectionOptions()
        }
        cluster.run(seconds: 4 + Double(seed) * 0.03)
        if quiesceTicks != nil { cluster.run { isAsleep(cluster) } }
        return (cluster, try require(cluster.world.leader(of: cluster.partition)).0.node.rawValue)
    }

    private func isAsleep(_ cluster: ScriptedCluster) -> Bool {
        cluster.world.machines.allSatisfy { $0.process?.loop?.store.awake.ids == [StoreLoop.metaPartition] }
    }

    private func failover(after fault: Fault, seed: UInt64, quiesceTicks: Int?) throws -> Duration {
        let (cluster, old) = try idleCluster(seed: seed, quiesceTicks: quiesceTicks)
        let others = cluster.world.machines.filter { $0.id != NodeID(old) }
        switch fault {
        case .crash:
            cluster.kill(old)
            for other in others { cluster.world.breakConnection(of: other, to: NodeID(old)) }
        case .silence: cluster.isolate(old)
        case .stalledDisk:
            cluster[old].diskSlowness = 1_000_000
            cluster.run {
                cluster[old].process?.loop?.store.phase != .idle && cluster[old].process?.loop?.state == .busy
            }
        }
        let began = cluster.world.scheduler.now
        cluster.run { others.contains { $0.process?.loop?.store.leader(of: cluster.partition) == $0.id } }
        return cluster.world.scheduler.now - began
    }

    @Test(arguments: Fault.allCases)
    func aQuiescedPartitionFailsOverAsFastAsOneThatIsAwake(after fault: Fault) throws {
        let seeds: ClosedRange<UInt64> = 1...6
        let awake = try seeds.map { try failover(after: fault, seed: $0, quiesceTicks: nil) }
        let asleep = try seeds.map { try failover(after: fault, seed: $0, quiesceTicks: 200) }
        // The means of random timeouts differ a little.
        let allowance = Duration.milliseconds(fault == .stalledDisk ? 250 : 50)
        let usual = awake.reduce(.zero, +) / seeds.count
        let quiesced = asleep.reduce(.zero, +) / seeds.count
        expectComparison(quiesced, <=, usual + allowance, "\(asleep) against \(awake)")
    }

    @Test(arguments: 200...204)
    func aLeaderCanBeDrainedHoweverSoonAfterAQuorumCheckItsGroupHasQuiesced(quiesceTicks: Int) throws {
        let (cluster, leader) = try idleCluster(seed: 1, quiesceTicks: quiesceTicks)
        let status = try require(try cluster.loop(leader).store.status(of: cluster.partition))
        expectEqual(status.followers.map(\.isActive), [true, true])
        try cluster.loop(leader).isDraining = true
        cluster.run { cluster.world.leader(of: cluster.partition).map { $0.0.node != NodeID(leader) } ?? false }
    }

    @Test func theSurvivorOfAQuiescedClusterRecovers() throws {
        let (cluster, leader) = try idleCluster(seed: 2, quiesceTicks: 200)
        let lost = [1, 2, 3].filter { $0 != leader }
        cluster.loseForGood(lost)
        try cluster.recoverFully(lost, at: leader)
        cluster.finish()
    }

    @Test func anIdleLoopWakesForFewerThanHalfOfItsTicksAndLosesNone() throws {
        func count(quiesceTicks: Int?) throws -> (ticks: Int, timers: Int) {
            let (cluster, leader) = try idleCluster(seed: 1, quiesceTicks: quiesceTicks)
            let loop = try cluster.loop(leader)
            let ticks = loop.ticks
            let timers = loop.tickTimer.number
            cluster.run(seconds: 10)
            return (loop.ticks - ticks, loop.tickTimer.number - timers)
        }
        let usual = try count(quiesceTicks: nil)
        let idle = try count(quiesceTicks: 200)
        expectEqual(usual.timers, usual.ticks)
        expectComparison(idle.timers, <, idle.ticks / 2)
        // Each simulated timer is a little late or early.
        expectComparison(abs(idle.ticks - usual.ticks), <=, usual.ticks / 10)
    }

    @Test func aWriteEndsTheBatchingOfTicks() throws {
        let (cluster, leader) = try idleCluster(seed: 1, quiesceTicks: 200)
        let loop = try cluster.loop(leader)
        cluster.run { loop.tickTimer.owedTicks == 5 }
        try require(try cluster.write(1, at: leader))
        cluster.run(seconds: 0.02)
        let timers = loop.tickTimer.number
        cluster.run(seconds: 0.05)
        expectComparison(loop.tickTimer.number - timers, >=, 4)
    }

    @Test(arguments: 1...4 as ClosedRange<UInt64>)
    func anIdleNodeNoticesASilentPeerAtTheTickAtWhichABusyOneDoes(seed: UInt64) throws {
        let (cluster, _) = try idleCluster(seed: seed, quiesceTicks: 200)
        let meta = try require(cluster.world.leader(of: StoreLoop.metaPartition)).0.node.rawValue
        let loop = try cluster.loop(meta)
        let peer = meta % 3 + 1
        cluster.isolate(peer)
        var ticksBefore = 0
        cluster.run {
            if loop.store.silentNodes.isEmpty { ticksBefore = loop.ticks }
            return !loop.store.silentNodes.isEmpty
        }
        expectEqual(loop.ticks, ticksBefore + 1)
    }

    @Test func aClusterWhosePlacementHasSettledSplitsMergesAndGrows() throws {
        let (cluster, _) = try idleCluster(seed: 1, quiesceTicks: 200)
        let changes: [() throws -> Void] = [
            { try cluster.split() }, { try cluster.merge(ScriptedCluster.parent) }, { cluster.join(1) },
        ]
        for change in changes {
            cluster.run { cluster.world.machines.allSatisfy { $0.process?.loop?.isPlacementSettled == true } }
            try change()
            cluster.settle()
        }
        expectEqual(cluster.state(of: 4), .up)
        cluster.finish()
    }
}
