import DomainSimulation
import Simulation
import SimulationTestSupport
import TestAssertions
import TestTier
import Testing

/// `galasim run --workload donations` runs more seeds.
@Suite struct DonationSimulationTests {
    private let runner = SeedRunner("donations", services: { DonationWorkload(seed: $0) })

    @Test func theStoreMatchesTheAcknowledgedRequestsDespiteCrashes() {
        let required: Set = [
            "donations", "top-ups", "refusals", "verifications", "looks at wallets", "ids", "commits delayed",
            "commits refused", "outcomes lost", "gifts in slices",
        ]
        let minimum = TestTier.choose(short: 6, long: 30)
        let coverage = runner.run(seeds: 1...30, atLeast: minimum, seconds: 6, covering: required)
        expectComparison(coverage.unknown, >, 0)
    }

    @Test func theTimeoutOfASlowOpeningStartsAfterTheFaults() { runner.run(1456) }

    @Test(arguments: 101...TestTier.choose(short: 101, long: 104) as ClosedRange<UInt64>)
    func isDeterministic(seed: UInt64) { runner.expectDeterminism(seed) }
}
