import Domain
import DomainHarness
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import DomainCore
@testable import DomainPayments

/// A refund of 1,000 that the card of a user with an account could not take. Their wallet also has a top-up of 500.
@Suite struct OwedRefundTests {
    private let platform = CardFixture()

    private func failRefund() async throws -> (cause: EventID, refund: RefundID) {
        let cause = try await platform.money.cause()
        try await platform.take(500, key: "t")
        let donation = try await platform.give([(cause, 1_000)], from: "tok_refund_fails", key: "g").ids[0]
        let refund = RefundID(try await platform.refund(donation, key: "r").ids[0])
        platform.model.advance(by: .seconds(3))
        try await platform.callBack()
        try await platform.runJobs()
        return (cause, refund)
    }

    private func finishBackfills() async throws {
        try await Backfills(platform.services.database, capabilities: Capabilities.all).complete()
    }

    private func owed() async throws -> [Int64] {
        try await RefundLiabilities(platform.services).all(PageRequest()).items.map(\.money.amount)
    }

    private func disputed() async throws -> [Int64] {
        try await RefundLiabilities(platform.services).all(PageRequest()).items.map(\.disputed.amount)
    }

    private func repay(_ amount: Int64) async throws -> String? {
        let key = TestDomain.key("\(try await platform.services.ids.mint(1)[0])", CardFixture.admin)
        let money = Money(amount, TestDomain.usd)
        return try await RefundLiabilities(platform.services)
            .repay(TestDomain.donor, money, by: CardFixture.admin, once: key) { _ in
                RecordedResponse(status: 201, content: [])
            }
            .refusal
    }

    @Test(arguments: [true, false])
    func anAdminPaysTheRefundButNotTheTopUp(isFromEarlierRelease: Bool) async throws {
        if !isFromEarlierRelease { try await finishBackfills() }
        let id = try await failRefund().refund
        if isFromEarlierRelease { try await finishBackfills() }
        let refund = try await platform.refunds.refund(id, for: TestDomain.donor, isPrivileged: false).refund
        try await expectEqual(owed(), [1_000])
        try await expectEqual([repay(1_001), repay(400), repay(601)], ["nothing-owed", nil, "nothing-owed"])
        expect(try await platform.services.database.snapshot().isOwed(refund))
        try await expectEqual([repay(600), repay(1)], [nil, "nothing-owed"])
        expect(try await !platform.services.database.snapshot().isOwed(refund))
        try await expectEqual(owed(), [])
        try await expectEqual(platform.wallet(), 500)
        try await expectEqual(Verification(platform.services.database).run().breaches, [])
    }

    @Test func spentMoneyIsNoLongerOwedButASentTransferIsStillRecorded() async throws {
        try await finishBackfills()
        let cause = try await failRefund().cause
        try await platform.money.give([(cause, 1_200)], key: "spent")
        try await platform.take(100, key: "later")
        try await expectEqual(owed(), [300])
        try await expectNil(repay(1_000))
        try await expectEqual(platform.listedDebts(), [.user(TestDomain.donor): 600])
        try await expectEqual(Verification(platform.services.database).run().breaches, [])
    }

    @Test func aTransferThatAChargebackHasOvertakenIsNotOwedAgain() async throws {
        try await finishBackfills()
        _ = try await failRefund()
        let dispute = try await platform.chargeBack()
        try await expectEqual([owed(), disputed()], [[0], [1_000]])
        try await expectNil(repay(1_000))
        try await expectEqual(disputed(), [])
        platform.world.win(dispute: dispute)
        try await platform.hear(dispute)
        try await expectEqual(owed(), [])
        try await expectEqual(platform.wallet(), 500)
    }

    @Test func aTopUpsRefundThatADisputeHasOvertakenIsNotOwed() async throws {
        try await finishBackfills()
        try await platform.take(500, key: "kept")
        try await platform.take(1_000, from: "tok_refund_late", key: "disputed")
        let refund = try await platform.refundInDashboard()
        try await platform.hear(refund)
        try await platform.chargeBack()
        try await platform.hear(refund)
        try await expectEqual(platform.wallet(), 500)
        try await expectEqual(owed(), [])
        try await expectEqual(repay(500), "nothing-owed")
    }

    @Test func recordingTheUndisputedPartLeavesTheRestToRecord() async throws {
        try await finishBackfills()
        _ = try await failRefund()
        try await platform.chargeBack(700)
        try await expectNil(repay(300))
        try await expectEqual([owed(), disputed()], [[0], [700]])
        try await expectEqual([repay(701), repay(700)], ["nothing-owed", nil])
        try await expectEqual(owed(), [])
    }

    /// Both top-ups are spent, so the chargeback of the second takes 600 of the owed money.
    @Test(arguments: [(400, [600]), (1_000, [])] as [(Int64, [Int64])])
    func moneyThatATopUpsChargebackHasTakenIsOwedAgainAfterAWin(paid: Int64, owedAfterWin: [Int64]) async throws {
        try await finishBackfills()
        let cause = try await failRefund().cause
        try await platform.take(600, key: "disputed")
        try await platform.money.give([(cause, 1_100)], key: "spent")
        let dispute = try await platform.chargeBack()
        try await expectEqual([owed(), disputed()], [[400], [600]])
        try await expectNil(repay(paid))
        try await platform.take(700, key: "later")
        platform.world.win(dispute: dispute)
        try await platform.hear(dispute)
        try await expectEqual(owed(), owedAfterWin)
    }

    @Test func aChargebackTakesTheOwedMoneyUntilTheDisputeIsWon() async throws {
        try await finishBackfills()
        _ = try await failRefund()
        let dispute = try await platform.chargeBack(700)
        try await expectEqual(owed(), [300])
        try await expectEqual(disputed(), [700])
        try await expectNil(repay(300))
        platform.world.win(dispute: dispute)
        try await platform.hear(dispute)
        try await expectEqual(owed(), [700])
    }
}
