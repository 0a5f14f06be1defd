import DomainSimulation
import Simulation
import SimulationTestSupport
import Testing

/// `galasim run --workload backup` runs more seeds.
@Suite("Backup and restore in simulated clusters")
struct BackupSimulationTests {
    @Test("The safe point does not pass a slow scan", arguments: [1, 2, 3] as [UInt64])
    func slowScan(seed: UInt64) {
        let run = SeedRunner("backup", simulate: BackupSimulation.runBackup).run(seed, seconds: 6)
        #expect(run.coverage.figures.contains { $0.name == "backups" })
        #expect(run.coverage.figures.contains { $0.name == "checkpoints compared" && $0.count > 0 })
        #expect(run.coverage.transactions.contains { $0.name == "pieces collected" && $0.count > 0 })
    }

    @Test("An id given after the backup is not given again", arguments: [4, 5, 6] as [UInt64])
    func laterIDs(seed: UInt64) {
        let run = SeedRunner("backup", simulate: BackupSimulation.run).run(seed, seconds: 6)
        #expect(run.coverage.figures.contains { $0.name == "restored keys" && $0.count > 0 })
    }
}
