import DomainSimulation
import Simulation
import SimulationTestSupport
import TestTier
import Testing

/// The first seeds of `galasim run --workload mixed`.
@Suite struct MixedSimulationTests {
    private let mixed = SeedRunner("mixed", services: { MixedSimulation.workload(seed: $0) })
    private let promises = SeedRunner("promises", services: { MixedSimulation.promises(seed: $0) })

    @Test func everyAuditPasses() {
        mixed.run(seeds: 1...TestTier.choose(short: 3, long: 4), covering: MixedSimulation.starts)
    }

    @Test func promisesAddUpInEverySnapshot() { promises.run(seeds: 1...2, covering: ["BalanceScenario started"]) }

    @Test func isDeterministic() { mixed.expectDeterminism(5) }
}
