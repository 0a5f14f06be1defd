import KVStore
import Raft
import TestAssertions
import TestTier
import Testing

@testable import KVStoreHarness

/// Under any faults, three stores keep acknowledged results and converge.
@Suite struct StoreWorldTests {
    @Test(arguments: 4..<TestTier.choose(short: 8, long: 25))
    func responsesStayValidUnderMessageLossPartitionsCrashesAndPowerLoss(block: UInt64) throws {
        for seed in block * 10..<(block + 1) * 10 { _ = try Self.run(seed) }
    }

    private static func run(_ seed: UInt64) throws -> World {
        let world = try World(seed: seed)
        do {
            try world.run(steps: 6000)
            try world.recover()
        } catch {
            Issue.record("seed \(seed): \(error)")
        }
        return world
    }

    @Test func theFirstRunsAreValidTooAndCoverTheExpectedEvents() throws {
        var totals = World.Totals()
        for seed: UInt64 in 0..<40 { totals.add(try Self.run(seed)) }
        expectComparison(totals.crashes, >, 60)
        expectComparison(totals.decided, >, 1000)
        expectComparison(totals.unknown, >, 10)
        expectComparison(totals.values, >, 1000)
        expectComparison(totals.chunks, >, 100)
        expectComparison(totals.installs, >, 5)
        expectComparison(totals.bundles, >, 1000)
    }
}
