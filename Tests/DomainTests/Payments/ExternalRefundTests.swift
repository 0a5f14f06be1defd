import Domain
import DomainHarness
import KVStore
import ModelStore
import PaymentSandbox
import TestAssertions
import Testing

@testable import DomainCore
@testable import DomainPayments

/// Refunds made in the gateway's dashboard, and refunds that overlap with them or with a chargeback.
@Suite struct ExternalRefundTests {
    private let platform = CardFixture()

    private func gift(from source: String = "tok_ok") async throws -> (cause: EventID, donation: UInt64) {
        let cause = try await platform.money.cause()
        return (cause, try await platform.give([(cause, 10_000)], from: source, key: "g").ids[0])
    }

    private func refundedToCard() async throws -> Int64 {
        try await platform.gatewayRefunds().filter { $0.status == .succeeded }.reduce(0) {
            $0 + ($1.money?.amount ?? 0)
        }
    }

    private func expectSettled(_ cause: EventID, at funds: Int64, wallet: Int64 = 0) async throws {
        try await expectEqual(platform.funds(of: cause), funds)
        try await expectEqual(platform.wallet(), wallet)
        try await expectEqual(platform.balance(of: .suspense), 0)
        try await expectEqual(platform.breaches(), [])
    }

    @Test func aDashboardRefundLeavesNothingToPayOut() async throws {
        let (cause, _) = try await gift()
        let id = try await platform.refundInDashboard()
        let found = try require(try await platform.gatewayRefunds().first)
        expect(try await !platform.refunds.isBooked(found, of: platform.lastPayment()))
        try await platform.hear(id)
        expect(try await platform.refunds.isBooked(found, of: platform.lastPayment()))
        try await expectEqual(platform.requestPayout(1, of: cause, key: "p").refusal, "insufficient-funds")
        try await expectEqual(platform.raised(by: cause), 0)
        try await expectSettled(cause, at: 0)
    }

    @Test func aDashboardRefundIsSplitByLargestRemainder() async throws {
        let a = try await platform.money.cause()
        let b = try await platform.money.cause()
        let given = try await platform.give([(a, 667), (b, 333)], key: "g")
        try await platform.hear(platform.refundInDashboard(100))
        let donation = try await platform.donations.donation(
            DonationID(given.ids[0]),
            for: TestDomain.donor,
            isPrivileged: false
        )
        expectEqual(donation.record.legs.map(\.refunded), [67, 33])
        try await expectSettled(a, at: 600)
    }

    @Test func concurrentCallbacksBookARefundOnce() async throws {
        let (cause, _) = try await gift()
        let id = try await platform.refundInDashboard(3_000)
        try await withThrowingDiscardingTaskGroup { group in
            for _ in 0..<4 { group.addTask { try await platform.refunds.heard(ofRefund: id) } }
        }
        try await expectSettled(cause, at: 7_000)
    }

    @Test func aRefundAfterAnUnnoticedDashboardRefundMovesNothingTwice() async throws {
        let (cause, donation) = try await gift()
        let id = try await platform.refundInDashboard()
        try await platform.refund(donation, key: "r")
        try await platform.runJobs()
        try await expectEqual(platform.wallet(), 0)
        try await platform.hear(id)
        try await expectEqual(platform.balance(of: cause).gifts.refunded, 10_000)
        try await expectEqual(refundedToCard(), 10_000)
        try await expectSettled(cause, at: 0)
    }

    @Test func theRestOfARefusedRefundIsResentAfterADashboardRefund() async throws {
        let (cause, donation) = try await gift()
        let id = try await platform.refundInDashboard(3_000)
        try await platform.refund(donation, key: "r")
        try await platform.hear(id)
        try await platform.runJobsEachSecond(for: 2)
        try await expectEqual(refundedToCard(), 10_000)
        try await expectSettled(cause, at: 0)
    }

    @Test(arguments: [true, false])
    func aPendingRefundThatADisputeOvertakesIsChargedBackOnly(isDisputeHeardFirst: Bool) async throws {
        let (cause, donation) = try await gift(from: "tok_refund_late")
        try await expectEqual(platform.refund(donation, key: "r").status, 202)
        let dispute = try await platform.dispute(10_000)
        let refund = try require(try await platform.gatewayRefunds().first?.id)
        for id in isDisputeHeardFirst ? [dispute, refund] : [refund, dispute] {
            try await platform.hear(id)
            try await expectComparison(platform.wallet(), <=, 0)
        }
        platform.world.lose(dispute: dispute)
        try await platform.hear(dispute)
        try await expectSettled(cause, at: 0)
    }

    @Test func anOvertakenRefundReachesTheCardOnceTheDisputeIsWon() async throws {
        let (cause, donation) = try await gift()
        let dispute = try await platform.dispute()
        try await platform.refund(donation, key: "r")
        try await platform.hear(dispute)
        try await expectEqual(refundedToCard(), 0)
        platform.world.win(dispute: dispute)
        try await platform.hear(dispute)
        try await platform.runJobsEachSecond(for: 2)
        try await expectEqual(refundedToCard(), 10_000)
        try await expectSettled(cause, at: 0)
    }

    @Test func theRestOfARefusedRefundGoesToTheWalletAfterALostDispute() async throws {
        let (cause, donation) = try await gift()
        let dispute = try await platform.dispute(4_000)
        try await platform.refund(donation, key: "r")
        try await platform.hear(dispute)
        try await expectEqual(platform.wallet(), 0)
        platform.world.lose(dispute: dispute)
        try await platform.hear(dispute)
        try await expectSettled(cause, at: 0, wallet: 6_000)
    }

    @Test func aDashboardRefundThatFailsGoesToTheWalletOnce() async throws {
        let (cause, _) = try await gift()
        let id = try await platform.refundInDashboard()
        try await platform.hear(id)
        platform.world.perform(.failRefund(id))
        try await platform.hear(id)
        try await expectSettled(cause, at: 0, wallet: 10_000)
        // Staff try again in the dashboard, and this time the card takes it.
        try await platform.hear(platform.refundInDashboard())
        try await expectSettled(cause, at: 0)
    }

    @Test func aDashboardRefundOfMoneyThatWasPaidOutIsADebt() async throws {
        let (cause, _) = try await gift()
        try await platform.payOut(8_000, of: cause)
        try await platform.hear(platform.refundInDashboard())
        try await expectEqual(platform.listedDebts(), [.event(cause): 8_000])
        try await expectSettled(cause, at: -8_000)
    }

    @Test func aDashboardRefundOfATopUpComesOutOfTheWallet() async throws {
        let cause = try await platform.money.cause()
        try await platform.take(1_000, key: "t")
        try await platform.money.give([(cause, 300)], key: "g")
        try await platform.hear(platform.refundInDashboard())
        try await expectEqual(
            platform.decide(platform.requestPayout(300, of: cause, key: "p"), .approve),
            "override-needed"
        )
        try await expectSettled(cause, at: 0, wallet: -300)
    }

    @Test(arguments: [true, false])
    func aDashboardRefundAndADisputeAddUpInEitherOrder(isDisputeHeardFirst: Bool) async throws {
        let (cause, _) = try await gift()
        let refund = try await platform.refundInDashboard(3_000)
        let dispute = try await platform.dispute(10_000)
        for id in isDisputeHeardFirst ? [dispute, refund] : [refund, dispute] { try await platform.hear(id) }
        try await expectSettled(cause, at: 0, wallet: -3_000)
    }

    @Test func aRefusedKeyDelaysARefundInsteadOfRedirectingIt() async throws {
        let (cause, donation) = try await gift()
        platform.world.expireKey()
        try await expectEqual(platform.refund(donation, key: "r").status, 202)
        try await platform.runJobsEachSecond(for: 10)
        platform.world.renewKey()
        try await platform.runJobsEachSecond(for: 30)
        try await expectEqual(refundedToCard(), 10_000)
        try await expectSettled(cause, at: 0)
    }

    @Test(arguments: [true, false])
    func repeatingAFailedPartialRefundPaysOnce(isFailureHeardFirst: Bool) async throws {
        let (cause, _) = try await gift()
        let failed = try await platform.refundInDashboard(3_000)
        try await platform.hear(failed)
        platform.world.perform(.failRefund(failed))
        let again = try await platform.refundInDashboard(3_000)
        for id in isFailureHeardFirst ? [failed, again] : [again, failed] { try await platform.hear(id) }
        try await expectSettled(cause, at: 7_000)
        // The credit is used up, so a further refund is the event's.
        try await platform.hear(platform.refundInDashboard(1_000))
        try await expectSettled(cause, at: 6_000)
    }

    @Test func aRefundThatIsFirstSeenAsCancelledBooksNothing() async throws {
        let (cause, _) = try await gift()
        let id = try await platform.refundInDashboard(3_000)
        let stale = try require(try await platform.gatewayRefunds().first)
        platform.world.perform(.failRefund(id))
        var found = try require(try await platform.gatewayRefunds().first)
        found.isCanceled = true
        for report in [found, stale] { try await platform.refunds.book(report, of: platform.lastPayment()) }
        expect(try await platform.refunds.isBooked(found, of: platform.lastPayment()))
        try await expectSettled(cause, at: 10_000)
    }
}
