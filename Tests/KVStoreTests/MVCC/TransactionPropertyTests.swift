import KVStore
import Raft
import TestAssertions
import TestTier
import Testing

@testable import KVStoreHarness

/// Transactions: any interleaving.
@Suite struct TransactionPropertyTests {
    @Test(arguments: 0..<TestTier.choose(short: 20, long: 60))
    func everyVersionReflectsTheCommitsAtOrBelowItAndTheHistoryIsSerializable(seed: UInt64) throws {
        var world = try TransactionWorld(seed: seed)
        for _ in 0..<400 { try world.act() }
        try world.finish()
        expectComparison(world.model.all.count, >, 10)
        try world.follow()
        try replay(&world)
    }

    /// Replicas of one log have the same data despite different batches, crashes and engines.
    private func replay(_ world: inout TransactionWorld) throws {
        for side in world.sides {
            let expected = try side.machine.checksum()
            for kind in [EngineKind.memory, .rocks] {
                let fixture = try EngineFixture(kind)
                var machine = try open(fixture.engine)
                while machine.state.position.index < LogIndex(UInt64(side.log.count)) {
                    let start = Int(machine.state.position.index.rawValue)
                    _ = try machine.apply(Array(side.log[start..<min(side.log.count, start + world.pick(1..<40))]))
                    guard kind == .memory, world.chance(10) else { continue }
                    if world.chance(60) { try fixture.engine.flush() }
                    try fixture.crash()
                    machine = try open(fixture.engine)
                }
                try expectEqual(machine.checksum(), expected)
                let copy = try open(EngineFixture(.memory).engine)
                try copy.install(try transfer(from: machine, to: copy))
                try expectEqual(copy.checksum(), expected)
            }
        }
    }
}
