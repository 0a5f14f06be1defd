import DomainSimulation
import Simulation
import SimulationTestSupport
import Testing

/// The first seeds of `galasim run --workload people`.
@Suite struct PeopleSimulationTests {
    private let runner = SeedRunner("people", services: { PeopleWorkload(seed: $0) })

    @Test func noMoneyIsPaidOutTwiceWithoutAWarning() {
        let required: Set = [
            "payouts without a warning", "payouts rejected", "write-offs", "audits at the limit", "claims",
            "chargebacks of strangers", "moderation steps", "cancellations after an approval",
            "disputes after an approval",
        ]
        runner.run(seeds: 1...30, atLeast: 6, seconds: 5, covering: required)
    }
}
