import DomainSimulation
import Simulation
import SimulationTestSupport
import TestTier
import Testing

/// `galasim run --workload tickets` runs more seeds.
@Suite struct TicketSimulationTests {
    private let runner = SeedRunner("tickets", services: { TicketWorkload(seed: $0) })

    @Test func noPlaceIsSoldTwiceAndEveryPaymentHasItsTicketDespiteCrashes() {
        // Some of these are rare: one run in twenty has an offer.
        let required: Set = [
            "reservations", "sales", "sales by card", "payment-declined", "payments under way", "refunds", "sold-out",
            "hold-expired", "entries of the waitlist", "offers", "scans: valid", "scans: redeemed", "scans: refunded",
            "verifications", "events cancelled", "callbacks", "tickets", "holds paid and released at once",
            "unpaid orders", "part payments", "cheques bounced", "card payments for unpaid orders", "orders cancelled",
            "cards after a part payment", "cards after a bounce", "refunds to several cards",
        ]
        runner.run(seeds: 21...200, atLeast: TestTier.choose(short: 6, long: 30), covering: required)
    }

    @Test func aReadInFlightDuringGarbageCollectionIsNotReportedAsLeaked() { runner.run(594) }

    @Test(arguments: 101...TestTier.choose(short: 101, long: 102) as ClosedRange<UInt64>)
    func isDeterministic(seed: UInt64) { runner.expectDeterminism(seed) }
}
