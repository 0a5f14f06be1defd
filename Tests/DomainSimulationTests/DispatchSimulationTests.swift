import DomainSimulation
import Simulation
import SimulationTestSupport
import TestAssertions
import Testing

/// The first seeds of `galasim run --workload dispatch`.
@Suite struct DispatchSimulationTests {
    private let runner = SeedRunner("dispatch", services: { DispatchWorkload(seed: $0) })

    @Test func everyAuditPasses() {
        runner.run(seeds: 1...20, atLeast: 3, covering: ["orders", "orders by hand", "orders for callers", "pauses"])
    }

    @Test func isDeterministic() {
        let run = runner.expectDeterminism(4)
        expect(run.coverage.figures.contains { $0.name == "orders" && $0.count > 0 })
    }
}
