import DomainSimulation
import Simulation
import Testing

/// The first seeds of `galasim run --workload people`.
@Suite struct PeopleSimulationTests {
    @Test(arguments: 1...3 as ClosedRange<UInt64>) func noMoneyIsPaidOutTwiceWithoutAWarning(seed: UInt64) {
        let run = SimulationRun(seed: seed, faultSeconds: 5) { PeopleWorkload(seed: $0) }
        #expect(run.violation == nil, "again: galasim run --workload people --seconds 5 --seed \(seed)")
        #expect(run.coverage.figures.contains { $0.name == "payouts without a warning" })
    }
}
