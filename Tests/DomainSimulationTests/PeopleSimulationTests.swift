import DomainSimulation
import Simulation
import Testing

/// The first seeds of `galasim run --workload people`.
@Suite struct PeopleSimulationTests {
    @Test func noMoneyIsPaidOutTwiceWithoutAWarning() {
        var reached: Set<String> = []
        for seed in 1...6 as ClosedRange<UInt64> {
            let run = SimulationRun(seed: seed, faultSeconds: 5) { PeopleWorkload(seed: $0) }
            #expect(run.violation == nil, "again: galasim run --workload people --seconds 5 --seed \(seed)")
            reached.formUnion(run.coverage.figures.map(\.name))
        }
        let expected: Set = [
            "payouts without a warning", "payouts rejected", "write-offs", "audits at the limit", "claims",
            "chargebacks of strangers", "moderation steps",
        ]
        #expect(expected.subtracting(reached) == [])
    }
}
