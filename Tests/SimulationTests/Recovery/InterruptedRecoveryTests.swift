import Raft
import TestAssertions
import Testing

@testable import KVStore
@testable import Simulation

/// A recovery continues when it is repeated, whatever happened to the survivors meanwhile.
@Suite struct InterruptedRecoveryTests {
    @Test(arguments: 1...6 as ClosedRange<UInt64>)
    func oneOfThreeSurvivesALossAtARandomTimeAndCrashesDuringTheRecovery(seed: UInt64) throws {
        try RandomRecovery(founders: 3, seed: seed).run()
    }

    @Test(arguments: 1...6 as ClosedRange<UInt64>)
    func twoOfFiveSurviveALossAtARandomTimeCrashAndBothConductTheRecovery(seed: UInt64) throws {
        try RandomRecovery(founders: 5, seed: seed).run()
    }

    @Test func theBestSurvivorIsLostTooAfterItHasTakenOver() throws {
        let cluster = ScriptedCluster.withoutClients(nodes: 5)
        try cluster.commit(1, at: 1)
        cluster.run(seconds: 0.5)
        cluster.loseForGood([3, 4, 5])
        let report = try cluster.recover([3, 4, 5]).get()
        let best = report.partitions[0].node
        let other = 3 - best
        cluster.orderRecovery(of: [3, 4, 5], code: report.code, at: other) { _ in }
        cluster.run { cluster[best].process?.loop?.store.status(of: StoreLoop.metaPartition)?.last.term.era == 1 }
        cluster.loseForGood([best])
        expect(try cluster.recover([3, 4, 5], code: report.code, at: other).reason.contains("does not respond"))
        expect(try cluster.recover([best], at: other).reason.contains("An unfinished recovery"))
        try cluster.recoverFully([best, 3, 4, 5], at: other)
        try expectEqual(cluster.readPair(at: other), [1, 1])
        cluster.finish()
    }
}

/// Loses a majority amid transactions, broken links and changes of nodes. Then it repeats the order at random
/// survivors, which lose power at random times, over a network that loses, doubles and delays messages.
private final class RandomRecovery {
    private let cluster: ScriptedCluster
    private var chance: Chance
    private var lost: [UInt64]
    private var newestCommit = Timestamp.zero
    private var world: World { cluster.world }
    private var running: [UInt64] { world.machines.filter { $0.process?.loop?.topology != nil }.map(\.id.rawValue) }

    init(founders: Int, seed: UInt64) {
        cluster = .withoutClients(nodes: founders, seed: seed)
        chance = Chance(seed: seed)
        lost = Array(1...UInt64(founders))
        for _ in 0..<founders / 2 { lost.remove(at: chance.below(lost.count)) }
    }

    func run() throws {
        try cluster.commit(0, at: 1)
        cluster.run(seconds: 0.5)
        workUntilLoss()
        let committed = committedEntries()
        let code = try require(report()).code
        crashWhileConfirming(code)
        try require(try confirm(code), "\(world.statusReport)")
        let survivor = try require(running.first)
        for (partition, entry) in committed {
            cluster.run { world.leader(of: partition) != nil }
            let log = try require(world.leader(of: partition)?.0.loop?.store.replicas[partition]?.core.termHistory)
            expect(entry.index < log.base.index || log.term(at: entry.index) == entry.term)
        }
        expect(try cluster.readPair(at: survivor).allSatisfy { $0 != nil })
        try expectComparison(cluster.commit(255, at: survivor), >, newestCommit)
        cluster.finish()
        expectAll(lost) { cluster.state(of: $0) == .gone }
    }

    private func workUntilLoss() {
        for _ in 0..<chance.below(4) { world.network.cut(NodeID(chance.pick(lost)), NodeID(chance.pick(running))) }
        if chance.percent(60) { world.join() }
        for round in 1...chance.from(1...40) {
            cluster.beginCommit(UInt8(round), at: chance.pick(running)) { [weak self] timestamp in
                if let self, let timestamp { newestCommit = max(newestCommit, timestamp) }
            }
            cluster.run(seconds: Double(chance.from(1...40)) / 1000)
        }
        cluster.loseForGood(lost)
        world.network.healAll()
    }

    /// The last entry that each surviving replica knows to be committed and has on disk.
    private func committedEntries() -> [(PartitionID, LogPosition)] {
        world.machines.compactMap { $0.process?.loop?.store }.flatMap { store in
            store.partitions.compactMap { partition in
                guard let core = store.replicas[partition]?.core, core.isDurable else { return nil }
                return (partition, core.committedPosition)
            }
        }
    }

    /// A node that has just joined may take seconds to start.
    private func report() -> RecoveryReport? {
        (0..<5).lazy.compactMap { _ in try? self.cluster.recover(self.lost, at: self.running[0]).get() }.first
    }

    private func crashWhileConfirming(_ code: String) {
        world.network.conditions = SimulatedNetwork.Conditions(
            lossPercent: chance.pick([0, 5]),
            duplicatePercent: 5,
            reorderPercent: 20,
            latePercent: 10
        )
        for _ in 0..<chance.from(2...6) {
            for node in running where chance.percent(70) {
                cluster.orderRecovery(of: lost, code: code, at: node) { _ in }
            }
            // Most steps take a few milliseconds, so the crash comes soon after one has had an effect.
            let before = progress
            world.scheduler.run(until: world.scheduler.now + .seconds(4)) { progress != before }
            world.scheduler.run(until: world.scheduler.now + chance.microseconds(0...chance.pick([500, 300_000]))) {
                false
            }
            let victim = cluster[chance.pick(running)]
            world.end(victim, power: world.anyPower())
            cluster.run(seconds: 0.1)
            world.start(victim)
        }
        world.network.conditions = SimulatedNetwork.Conditions()
    }

    /// Changes whenever a step takes effect on a node.
    private var progress: [UInt64] {
        world.machines.compactMap { $0.process?.loop }.flatMap { loop in
            let status = loop.store.status(of: cluster.partition)
            return [loop.isRecovering ? 1 : 0, loop.revision, status?.term.era ?? 0, status?.last.term.era ?? 0]
        }
    }

    /// Like an operator, repeats the command, and gets a new report if a crash has outdated the code.
    private func confirm(_ first: String) throws -> Bool {
        var code = first
        for _ in 0..<5 {
            let result = try cluster.recover(lost, code: code, at: chance.pick(running))
            if (try? result.get())?.state == .done { return true }
            if result.reason.contains("code"), let report = report() { code = report.code }
        }
        return false
    }
}
