import DomainSimulation
import Simulation
import Testing

/// The first seeds of `galasim run --workload indexes`.
@Suite struct IndexSimulationTests {
    /// In the last two, all nodes race for batches that span 14 partitions.
    @Test(arguments: [1, 2, 3, 4, 214, 497] as [UInt64]) func aBackfillDuringAnUpgradeIsExact(seed: UInt64) {
        let run = SimulationRun(seed: seed, faultSeconds: 10) { IndexWorkload(seed: $0) }
        #expect(run.violation == nil, "again: galasim run --workload indexes --seed \(seed)")
        #expect(run.coverage.figures.contains { $0.name.hasPrefix("writes while") })
    }
}
