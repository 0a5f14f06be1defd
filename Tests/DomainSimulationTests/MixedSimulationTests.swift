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

    @Test func promisesAddUpInEverySnapshot() {
        let required: Set = [
            "parts paid by cheque", "parts paid by card", "cards after a bounce", "balanced snapshots",
        ]
        promises.run(seeds: 1...40, atLeast: 2, covering: required)
    }

    @Test func isDeterministic() { mixed.expectDeterminism(5) }
}
