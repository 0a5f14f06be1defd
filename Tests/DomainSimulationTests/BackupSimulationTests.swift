import DomainSimulation
import Simulation
import SimulationTestSupport
import TestAssertions
import Testing

/// `galasim run --workload backup` runs more seeds.
@Suite struct BackupSimulationTests {
    @Test(arguments: [1, 2, 3] as [UInt64])
    func theSafePointDoesNotPassASlowScan(seed: UInt64) {
        let run = SeedRunner("backup", simulate: BackupSimulation.runBackup).run(seed, seconds: 6)
        expect(run.coverage.figures.contains { $0.name == "backups" })
        expect(run.coverage.figures.contains { $0.name == "checkpoints compared" && $0.count > 0 })
        expect(run.coverage.transactions.contains { $0.name == "pieces collected" && $0.count > 0 })
    }

    @Test(arguments: [4, 5, 6] as [UInt64])
    func anIdGivenAfterTheBackupIsNotGivenAgain(seed: UInt64) {
        let run = SeedRunner("backup", simulate: BackupSimulation.run).run(seed, seconds: 6)
        expect(run.coverage.figures.contains { $0.name == "restored keys" && $0.count > 0 })
    }
}
