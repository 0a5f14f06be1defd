import Domain
import DomainHarness
import KVStore
import ModelStore
import PaymentSandbox
import TestAssertions
import Testing

@testable import DomainPayments

/// Payments that the payer's bank takes back.
@Suite struct DisputeTests {
    private let platform = CardFixture()

    /// Delivers all callbacks, each twice and in the wrong order.
    private func callBack() async throws {
        let now = Int64(platform.model.estimatedNow.milliseconds)
        for event in platform.world.with({ $0.dueEvents(at: now) }).reversed() {
            guard case .dispute(let dispute) = event.object else { continue }
            for _ in 0..<2 { try await platform.disputes.heard(ofDispute: dispute.id) }
        }
    }

    @Test(arguments: [("tok_dispute_won", 1_000), ("tok_dispute_lost", 0)])
    func aDisputeDebitsEachEventsShareUntilItIsWon(source: String, raised: Int64) async throws {
        let a = try await platform.money.cause()
        let b = try await platform.money.cause()
        let given = try await platform.give([(a, 667), (b, 333)], from: source, key: "g")
        platform.model.advance(by: .seconds(3))
        try await callBack()
        try await expectEqual(platform.raised(by: a), 0)
        try await expectEqual(platform.raised(by: b), 0)
        try await expectEqual(platform.refund(given.ids[0], key: "r").refusal, "disputed")
        let funds = try await platform.refunds.balance(of: a, for: TestDomain.organizer, isPrivileged: false).gifts
        expectEqual(funds.received, 667)
        expectEqual(funds.disputed, 667)
        try await expectEqual(platform.breaches(), [])
        platform.model.advance(by: .seconds(3))
        try await callBack()
        try await expectEqual(platform.raised(by: a) + platform.raised(by: b), raised)
        try await expectEqual(platform.breaches(), [])
    }

    @Test func aDisputedTopUpDebitsTheWallet() async throws {
        try await platform.take(1_000, from: "tok_dispute_lost", key: "t")
        platform.model.advance(by: .seconds(3))
        try await callBack()
        try await expectEqual(platform.money.available(), 0)
        try await expectEqual(platform.breaches(), [])
    }

    /// A disputed payment is partly refunded before the dispute's callback arrives. The gateway refuses that refund, so
    /// its money goes towards the chargeback.
    @Test func aDisputeDebitsAtMostTheRestOfTheDonation() async throws {
        let cause = try await platform.money.cause()
        try await platform.give([(cause, 1_000)], key: "a")
        let given = try await platform.give([(cause, 1_000)], from: "tok_dispute_lost", key: "b")
        platform.model.advance(by: .seconds(3))
        try await expectEqual(platform.refund(given.ids[0], [(cause, 400)], key: "r").status, 201)
        try await expectEqual(platform.money.available(), 0)
        try await callBack()
        try await expectEqual(platform.money.available(), 0)
        try await expectEqual(platform.raised(by: cause), 1_000)
        let funds = try await platform.refunds.balance(of: cause, for: TestDomain.organizer, isPrivileged: false)
            .gifts
        expectEqual(funds.refunded, 400)
        expectEqual(funds.disputed, 600)
        try await expectEqual(platform.breaches(), [])
    }

    /// Rounding must not lose a cent.
    @Test func partsAddUpToTheWhole() {
        expectEqual(LargestRemainder.divide(100, by: [1, 1, 1]), [34, 33, 33])
        expectEqual(LargestRemainder.divide(10, by: [0, 5, 1]), [0, 8, 2])
        for amount in 0...50 as ClosedRange<Int64> {
            for weights in [[3, 5, 7], [1, 1], [9, 0, 2, 2]] as [[Int64]] {
                let parts = LargestRemainder.divide(amount, by: weights)
                expectEqual(parts.reduce(0, +), amount)
                expectAll(parts) { $0 >= 0 }
            }
        }
    }

    @Test func aLossIsLearnedWithoutItsCallback() async throws {
        try await platform.give([(platform.money.cause(), 1_000)], key: "g")
        let id = try await platform.chargeBack()
        func isLost(after seconds: Int) async throws -> Bool? {
            platform.model.advance(by: .seconds(seconds))
            try await platform.runJobs()
            return try await platform.services.database.snapshot().dispute(id, of: platform.lastPayment())?.isLost
        }
        for _ in 0..<12 { try await expectEqual(isLost(after: 86_401), false) }
        platform.world.lose(dispute: id)
        try await expectEqual(isLost(after: 86_401), true)
        try await expectEqual(platform.breaches(), [])
    }

    @Test func aNodeOfTheOtherModeActsOnNoResponseOfItsGateway() async throws {
        let cause = try await platform.money.cause()
        let given = try await platform.give([(cause, 1_000)], key: "g")
        let refund = try await platform.refundInDashboard(100)
        let dispute = try await platform.dispute(200)
        let intent = try require(try await platform.lastPayment().intent)
        let live = CardFixture(platform.money, live: platform.world).payments
        let refunds = Refunds(live.services, payments: live, organizers: TestDomain.OneOrganizer())
        await expectThrows(GatewayUnavailable.self) { try await live.heard(ofIntent: intent, payment: nil) }
        await expectThrows(GatewayUnavailable.self) { try await refunds.heard(ofRefund: refund) }
        await expectThrows(GatewayUnavailable.self) {
            try await Disputes(live.services, payments: live).heard(ofDispute: dispute)
        }
        let reason = "The ledger is in test mode, and this node's gateway is not."
        let report = try await live.advanceCharge(of: platform.lastPayment(), timeout: .seconds(1))
        expectEqual(report.state, .unknown(reason: reason))
        try await expectEqual(platform.funds(of: cause), 1_000)

        platform.world.expireKey()
        let id = try await platform.refund(given.ids[0], key: "r").ids[0]
        let begun = try require(try await refunds.find(RefundID(id), in: live.services.database.snapshot()))
        await expectEqual(refunds.submit(begun, isRepeated: true, timeout: .seconds(1)), .pending(reason))
    }
}
