import DomainSimulation
import Simulation
import SimulationTestSupport
import TestAssertions
import TestTier
import Testing

/// The first seeds of `galasim run --workload indexes`.
@Suite struct IndexSimulationTests {
    private let runner = SeedRunner("indexes", services: { IndexWorkload(seed: $0) })

    /// In the last two, all nodes race for batches that span 14 partitions.
    @Test(arguments: TestTier.choose(short: [1, 2], long: [1, 2, 3, 4]) + [214, 497] as [UInt64])
    func aBackfillDuringAnUpgradeIsExact(seed: UInt64) {
        let run = runner.run(seed)
        expect(run.coverage.figures.contains { $0.name.hasPrefix("writes while") })
    }
}
