import Simulation
import SimulationTestSupport
import TestAssertions
import Testing

/// Seeds of `galasim run --workload repartitioning --seconds 5`.
@Suite struct InterruptedChangeTests {
    /// In the first, a snapshot of the ledger waits across the abandonment; in the second, a follower of changes does.
    @Test(arguments: [34, 35] as [UInt64])
    func aReadDuringAnAbandonedSplitSeesWholeTransactions(seed: UInt64) {
        let run = SeedRunner("repartitioning", simulate: SimulationRun.repartitioning).run(seed, seconds: 5)
        expect(run.coverage.figures.contains { $0.name == "partitions: applied split to be abandoned" })
    }
}
