import DomainSimulation
import Simulation
import SimulationTestSupport
import TestTier
import Testing

/// `galasim run --workload payments` runs more seeds.
@Suite struct PaymentSimulationTests {
    /// `galasim` gives this workload the odd seeds.
    private let runner = SeedRunner("payments", services: { PaymentWorkload(seed: $0) })

    @Test func theGatewayAndTheAccountsAgreeDespiteCrashes() {
        let required: Set = [
            "gifts", "top-ups", "refunds", "refusals", "verifications", "callbacks", "recurring gifts",
            "changes of address", "mails to changed addresses", "shares ended from a former address",
            "erasures of corrected donors",
            "changes of recurring gifts", "gifts in slices", "repairs of recurring gifts", "replaced cards",
            "deleted customers", "closed causes", "reopened causes", "changes by staff", "disputed recurring gifts",
            "stopped recurring gifts", "shares stopped by staff", "shares that staff left too small",
        ]
        // The seeds with the rarest events come first.
        let seeds = [405, 417] + stride(from: 401 as UInt64, to: 800, by: 2)
        runner.run(seeds: seeds, atLeast: TestTier.choose(short: 6, long: 30), seconds: 6, covering: required)
    }

    @Test(arguments: 101...TestTier.choose(short: 101, long: 102) as ClosedRange<UInt64>)
    func isDeterministic(seed: UInt64) { runner.expectDeterminism(seed) }

    @Test func aRushSharesCommitsAndYields() {
        let seeds = stride(from: 7 as UInt64, to: 400, by: 8)
        let required: Set = ["shared commits of fees", "pauses of background work"]
        runner.run(seeds: seeds, atLeast: TestTier.choose(short: 1, long: 20), covering: required)
    }
}
