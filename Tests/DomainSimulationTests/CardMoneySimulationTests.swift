import DomainSimulation
import Simulation
import SimulationTestSupport
import TestTier
import Testing

/// The even seeds of `galasim run --workload payments`.
@Suite struct CardMoneySimulationTests {
    private let runner = SeedRunner("payments", services: { CardMoneyWorkload(seed: $0) })

    @Test func theLedgerAgreesWithTheGatewayAndNobodyIsRepaidTwice() {
        let required: Set = [
            "checkout payments", "abandoned sessions", "dashboard refunds", "partial disputes", "partial returns",
            "converted transactions", "expired keys", "times that callbacks were lost", "foreign charges",
            "reconciliations", "payouts paid", "events cancelled", "write-offs", "debts", "withheld refunds",
            "reclaimed refunds", "two-part charges with deducted fees", "two-part charges with one dispute",
            "two-part charges with one dashboard refund", "converted fees", "returned fees", "paused accounts",
            "restricted keys", "unfunded refunds", "funds added", "stored server errors",
            "requests for a recurring gift", "turns taken", "turns given up", "gifts in slices",
            "payouts paid into a debt", "payouts paid after a cancellation",
            "approved payouts that a dispute has uncovered",
        ]
        // The seeds with the rarest events come first.
        let seeds = [202, 204, 220, 258, 270, 276] + stride(from: 202 as UInt64, through: 400, by: 2)
        runner.run(seeds: seeds, atLeast: TestTier.choose(short: 4, long: 30), seconds: 8, covering: required)
    }

    /// A second dispute is booked before the return of the first.
    @Test(arguments: [98, 154] as [UInt64])
    func disputesOfOnePaymentAreBookedOutOfOrder(seed: UInt64) { runner.run(seed) }

    @Test func isDeterministic() { runner.expectDeterminism(102) }
}
