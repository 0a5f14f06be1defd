import Domain
import DomainHarness
import KVStore
import ModelStore
import PaymentSandbox
import TestAssertions
import Testing

@testable import DomainCore
@testable import DomainPayments

/// Refunds to cards and wallets.
@Suite struct RefundTests {
    private let platform = CardFixture()

    private func gift(_ amount: Int64 = 1_000, from source: String = "tok_ok") async throws -> (EventID, UInt64) {
        let cause = try await platform.money.cause()
        return (cause, try await platform.give([(cause, amount)], from: source, key: "g").ids[0])
    }

    private func balance(of event: EventID) async throws -> Refunds.Balance {
        try await platform.refunds.balance(of: event, for: TestDomain.organizer, isPrivileged: false)
    }

    @Test func aCardDonationIsRefundedToTheCard() async throws {
        let (cause, donation) = try await gift()
        let refunded = try await platform.refund(donation, key: "r")
        expectEqual(refunded.status, 201)
        expect(try await platform.refund(donation, key: "r").isReplay)
        try await expectEqual(platform.raised(by: cause), 0)
        let funds = try await balance(of: cause)
        expectEqual(funds.gifts.received, 1_000)
        expectEqual(funds.gifts.refunded, 1_000)
        expectEqual(funds.gifts.available, 0)
        expectEqual(funds.openRefunds, 0)
        try await expectEqual(platform.money.available(), 0)
        // The gift stays counted.
        try await expectEqual(platform.money.causes.totals(of: cause).count, 1)
        try await expectEqual(platform.breaches(), [])
    }

    @Test func aWalletDonationIsRefundedToTheWallet() async throws {
        let a = try await platform.money.cause()
        let b = try await platform.money.cause()
        try await platform.take(1_000, key: "t")
        let given = try await platform.money.give([(a, 600), (b, 400)], key: "g")
        let refunded = try await platform.refund(given.ids[0], [(b, 150)], key: "r")
        expectEqual(refunded.status, 201)
        try await expectEqual(platform.money.available(), 150)
        try await expectEqual(platform.raised(by: a), 600)
        try await expectEqual(platform.raised(by: b), 250)
        let history = try await platform.donations.history(of: TestDomain.donor, PageRequest()).items
        expectEqual(history.first?.record.refunded, 150)
        try await expectEqual(platform.breaches(), [])
    }

    @Test(arguments: [true, false])
    func aGiftToAHundredCausesIsRefundedAtOnce(isByCard: Bool) async throws {
        var parts: [(EventID, Int64)] = []
        for _ in 0..<Gift.allocationsLimit { parts.append((try await platform.money.cause(), 10)) }
        let given: IdempotentResult
        if isByCard {
            given = try await platform.give(parts, key: "g")
        } else {
            try await platform.take(1_000, key: "t")
            given = try await platform.money.give(parts, key: "g")
        }
        let refunded = try await platform.refund(given.ids[0], key: "r")
        expectEqual(refunded.status, 201)
        for (cause, _) in parts { try await expectEqual(platform.raised(by: cause), 0) }
        let available = try await platform.money.available()
        expectEqual(available, isByCard ? 0 : 1_000)
        try await expectEqual(platform.breaches(), [])
    }

    /// Organizers see refunds of anonymous donations, so the id must not leak part of the donor's hash.
    @Test func aRefundIDRevealsNothingAboutTheDonor() async throws {
        let (cause, donation) = try await gift()
        let refunded = try await platform.refund(donation, key: "r")
        expectEqual(Home(namedBy: RefundID(refunded.ids[0])), Home(of: cause))
    }

    /// There are more new refunds than fit on the page.
    @Test func refundsDoNotHideOlderDonations() async throws {
        let (cause, donation) = try await gift()
        for number in 0..<5 { try await platform.refund(donation, [(cause, 10)], key: "\(number)") }
        let page = try await platform.money.causes.history(of: cause, PageRequest(limit: 2)).page
        expectEqual(page.items.map(\.entry.money.amount), [1_000])
        expectNil(page.next)
    }

    @Test func partialRefundsSucceedUpToTheTotal() async throws {
        let (cause, donation) = try await gift()
        try await expectEqual(platform.refund(donation, [(cause, 300)], key: "1").status, 201)
        try await expectEqual(platform.refund(donation, [(cause, 300)], key: "2").status, 201)
        try await expectEqual(platform.refund(donation, [(cause, 401)], key: "3").refusal, "refund-too-large")
        try await expectEqual(platform.refund(donation, key: "4").status, 201)
        try await expectEqual(platform.refund(donation, key: "5").refusal, "refund-too-large")
        try await expectEqual(balance(of: cause).gifts.refunded, 1_000)
        try await expectEqual(platform.breaches(), [])
    }

    @Test func concurrentRefundsNeverExceedThePayment() async throws {
        let (cause, donation) = try await gift()
        let outcomes = try await withThrowingTaskGroup(of: String.self) { group in
            for number in 0..<10 {
                group.addTask {
                    try await platform.refund(donation, [(cause, 300)], key: "\(number)").refusal ?? "refunded"
                }
            }
            return try await group.reduce(into: [String: Int]()) { $0[$1, default: 0] += 1 }
        }
        expectEqual(outcomes["refunded"], 3)
        expectEqual(outcomes["refund-too-large"], 7)
        try await expectEqual(platform.breaches(), [])
    }

    @Test func aRefundStaysOpenUntilTheGatewayDecides() async throws {
        let (cause, donation) = try await gift(from: "tok_refund_late")
        try await expectEqual(platform.refund(donation, key: "r").status, 202)
        try await expectEqual(balance(of: cause).openRefunds, 1)
        try await expectEqual(platform.raised(by: cause), 0)
        try await platform.runJobsEachSecond(for: 20)
        try await expectEqual(balance(of: cause).openRefunds, 0)
        try await expectEqual(platform.breaches(), [])
    }

    /// The compensation itself fails, after the gateway has accepted it.
    @Test func aFailedCardRefundCreditsTheWallet() async throws {
        let (_, donation) = try await gift(from: "tok_refund_fails")
        let refunded = try await platform.refund(donation, key: "r")
        expectEqual(refunded.status, 201)
        platform.model.advance(by: .seconds(3))
        try await platform.callBack()
        try await platform.callBack()
        try await expectEqual(platform.money.available(), 1_000)
        let id = RefundID(refunded.ids[0])
        let seen = try await platform.refunds.refund(id, for: TestDomain.donor, isPrivileged: false)
        expectEqual(seen.refund.target, .wallet)
        expectEqual(seen.refund.status, .succeeded)
        try await expectEqual(platform.breaches(), [])
    }

    @Test(arguments: [SandboxClient.Behavior.requestLost, .responseLost])
    func aLostResponseDoesNotRefundTwice(behavior: SandboxClient.Behavior) async throws {
        let (_, donation) = try await gift()
        platform.behaviors.set([behavior, behavior])
        try await expectEqual(platform.refund(donation, key: "r").status, 202)
        try await platform.runJobsEachSecond(for: 30)
        let now = Int64(platform.model.estimatedNow.milliseconds)
        // The gateway keeps its fee.
        expectEqual(platform.world.with { $0.balance(at: now) }.map(\.amount), [-10])
        try await expectEqual(platform.breaches(), [])
    }

    @Test func onlyOrganizersOfAllEventsRefund() async throws {
        let own = try await platform.money.cause()
        let other = try await platform.money.cause(by: UserID(8))
        let given = try await platform.give([(own, 300), (other, 200)], key: "g")
        let donation = given.ids[0]
        await expectThrows(DomainError.forbidden) { try await platform.refund(donation, key: "a") }
        await expectThrows(DomainError.forbidden) {
            try await platform.refund(donation, by: TestDomain.donor, key: "a")
        }
        await expectThrows(DomainError.notFound) { try await platform.refund(donation, by: UserID(9), key: "a") }
        try await expectEqual(platform.refund(donation, [(own, 300)], key: "b").status, 201)
        let one = try await platform.refunds.refund(
            TransferID(given.ids[2]),
            amount: 50,
            reason: nil,
            by: UserID(8),
            isPrivileged: false,
            once: TestDomain.key("c", UserID(8))
        ) { RecordedResponse(status: 201, content: Array($0.id.description.utf8)) }
        expectEqual(one.status, 201)
        let id = RefundID(one.ids[0])
        await expectThrows(DomainError.notFound) {
            try await platform.refunds.refund(id, for: TestDomain.organizer, isPrivileged: false)
        }
        try await expectEqual(platform.refunds.refund(id, for: UserID(8), isPrivileged: false).money.amount, 50)
        try await expectEqual(platform.breaches(), [])
    }

    @Test func anUnpaidDonationCannotBeRefunded() async throws {
        let (cause, donation) = try await gift(from: "tok_late")
        try await expectEqual(platform.refund(donation, key: "r").refusal, "not-paid")
        expect(try await platform.refund(donation, key: "r").isReplay)
        try await platform.runJobsEachSecond(for: 8)
        try await expectEqual(platform.raised(by: cause), 1_000)
        await expectThrows(DomainError.self) { try await platform.refund(donation, [(cause, 0)], key: "s") }
        await expectThrows(DomainError.self) { try await platform.refund(donation, [(EventID(4), 5)], key: "s") }
        await expectThrows(DomainError.self) { try await platform.refund(donation, [], key: "s") }
        try await expectEqual(platform.breaches(), [])
    }

    @Test func anOrderThatNamesAnEventTwiceIsRejected() async throws {
        let (cause, donation) = try await gift()
        let share = RefundOrder.Share(cause, .gifts, amount: 100)
        let order = RefundOrder(
            to: TestDomain.donor,
            of: .init(.donation, DonationID(donation)),
            paidBy: nil,
            TestDomain.usd,
            [share, share]
        )
        let changes = try await platform.refunds.give(order) { _, _ in }
        await expectThrows(DomainError.invalid("/shares", "duplicate", "must name each event once")) {
            _ = try await platform.services.database.transact(changes)
        }
        try await expectEqual(balance(of: cause).gifts.refunded, 0)
    }
}
