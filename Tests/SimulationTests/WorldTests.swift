import Simulation
import SimulationTestSupport
import TestAssertions
import TestTier
import Testing

/// Clusters of simulated machines under faults. `galasim run` runs more seeds.
@Suite struct WorldTests {
    private let runner = SeedRunner("store", services: nil)

    /// In the first two, a flush that began on a slow disk delays the creation or removal of a replica. In the next
    /// two, tiny batches or replica comparisons keep garbage collection busy. In the last, splits copy in tiny pages.
    @Test(arguments: [3023, 2768, 4325, 593, 8333] as [UInt64])
    func convergenceAllowsForBackgroundWork(seed: UInt64) { runner.run(seed) }

    @Test func eachSeedHasItsOwnRepeatableTrace() {
        let seeds: ClosedRange<UInt64> = 1001...TestTier.choose(short: 1003, long: 1050)
        let hashes = seeds.map { runner.expectDeterminism($0, seconds: 3).traceHash }
        expectEqual(Set(hashes).count, seeds.count)
    }

    @Test func underEveryKindOfFaultNoAcknowledgedResultIsLostOrContradictedAndClientsMakeProgress() {
        let coverage = runner.run(seeds: 1...TestTier.choose(short: 44, long: 60))
        for kind in coverage.kinds where kind.name != "phase" {
            expectComparison(kind.count, >, 0, "\(kind.name) never happened")
        }
        // Only a namespace has a revision, so `NamespaceSimulationTests` requires these.
        let ofRevisions = [
            "reads without a timestamp", "reads with a timestamp", "declined reads", "waits for a revision",
        ]
        for count in coverage.transactions where !ofRevisions.contains(count.name) {
            expectComparison(count.count, >, 0, "\(count.name): none")
        }
        expectComparison(coverage.answered, >, 20_000)
        expectComparison(coverage.unknown, >, 100)
        expectComparison(coverage.refused, >, 10)
    }
}
