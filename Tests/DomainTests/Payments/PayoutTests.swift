import Domain
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import DomainCore
@testable import DomainPayments

/// Payouts from events to bank accounts.
@Suite struct PayoutTests {
    private let platform = TestDomain()
    private var payouts: Payouts { Payouts(platform.services, organizers: TestDomain.OneOrganizer()) }
    private static let admin = UserID(1)

    private func cause(with amount: Int64) async throws -> EventID {
        let cause = try await platform.cause()
        try await platform.take(amount, key: "t")
        try await platform.give([(cause, amount)], key: "g")
        return cause
    }

    private func ask(
        _ amount: Int64,
        of event: EventID,
        _ purse: Fund = .gifts,
        key: String
    ) async throws -> IdempotentResult {
        let order = PayoutOrder(from: purse, of: event, amount, to: "DE00 1234", by: TestDomain.organizer)
        return try await payouts.request(order, once: TestDomain.key(key, TestDomain.organizer)) { payout in
            RecordedResponse(status: 201, content: Array(payout.id.description.utf8))
        }
    }

    private func decide(_ id: UInt64, _ step: Payout.Step, by user: UserID = admin) async throws -> Payout.Status {
        let isPrivileged = user == Self.admin
        return try await payouts.decide(PayoutID(id), .init(step, by: user, isPrivileged: isPrivileged)).status
    }

    @Test func aPayoutIsHeldOnRequestAndPostedWhenPaid() async throws {
        let cause = try await cause(with: 1_000)
        let asked = try await ask(700, of: cause, key: "a")
        expectEqual(asked.status, 201)
        expect(try await ask(700, of: cause, key: "a").isReplay)
        try await expectEqual(ask(301, of: cause, key: "b").refusal, "insufficient-funds")
        try await expectEqual(platform.causes.totals(of: cause).raised.amount, 1_000)
        try await expectEqual(platform.breaches(), [])
        await expectThrows(DomainError.self) { try await decide(asked.ids[0], .pay) }
        try await expectEqual(decide(asked.ids[0], .approve), .approved)
        try await expectEqual(decide(asked.ids[0], .approve), .approved)
        try await expectEqual(decide(asked.ids[0], .pay), .paid)
        try await expectEqual(decide(asked.ids[0], .pay), .paid)
        await expectThrows(DomainError.self) { try await decide(asked.ids[0], .fail) }
        // A payout does not reduce the amount raised.
        try await expectEqual(platform.causes.totals(of: cause).raised.amount, 1_000)
        try await expectEqual(platform.breaches(), [])
    }

    @Test(arguments: [Payout.Step.reject, .cancel, .fail])
    func anUnpaidPayoutReleasesItsHold(step: Payout.Step) async throws {
        let cause = try await cause(with: 1_000)
        let id = try await ask(1_000, of: cause, key: "a").ids[0]
        if step == .fail { _ = try await decide(id, .approve) }
        let end = try await decide(id, step, by: step == .cancel ? TestDomain.organizer : Self.admin)
        expect(end.isUndone)
        try await expectEqual(ask(1_000, of: cause, key: "b").status, 201)
        try await expectEqual(platform.breaches(), [])
    }

    @Test func requestersCannotDecideTheirOwnPayouts() async throws {
        let cause = try await cause(with: 10)
        let id = try await ask(10, of: cause, key: "a").ids[0]
        for step in [Payout.Step.approve, .reject] {
            let own = Payouts.Decision(step, by: TestDomain.organizer, isPrivileged: true)
            await expectThrows(DomainError.forbidden) { try await payouts.decide(PayoutID(id), own) }
        }
        await expectThrows(DomainError.notFound) { try await decide(id, .cancel, by: UserID(8)) }
    }

    @Test func requestersRecordTheirOwnPayoutsButOverrideNoRisk() async throws {
        let cause = try await cause(with: 20)
        let first = PayoutID(try await ask(10, of: cause, key: "a").ids[0])
        let second = PayoutID(try await ask(10, of: cause, key: "b").ids[0])
        for id in [first, second] { _ = try await decide(id.rawValue, .approve) }
        var payment = Payouts.Decision(.pay, by: TestDomain.organizer, isPrivileged: true)
        try await expectEqual(payouts.decide(first, payment).status, .paid)

        _ = try await platform.events.setHidden(true, cause, Actor(user: Self.admin, roles: .admin))
        payment.overrides = true
        await expectThrows(DomainError.ownOverride) { [payment] in try await payouts.decide(second, payment) }
        payment.user = Self.admin
        try await expectEqual(payouts.decide(second, payment).status, .paid)
    }

    @Test func salesArePaidOutOnlyAfterTheEvent() async throws {
        let cause = try await cause(with: 10)
        try await expectEqual(ask(1, of: cause, .sales, key: "a").refusal, "event-not-over")
        try await platform.bring(cause, to: .closed)
        try await expectEqual(ask(1, of: cause, .sales, key: "b").refusal, "insufficient-funds")
        try await platform.bring(cause, to: .cancelled)
        try await expectEqual(ask(1, of: cause, .sales, key: "c").refusal, "event-cancelled")
        try await expectEqual(ask(1, of: cause, key: "d").status, 201)
    }

    /// Both compete for the same money, and the later one is refused.
    @Test func oneOfARefundAndAPayoutGetsTheMoney() async throws {
        let cards = CardFixture(platform)
        let cause = try await platform.cause()
        let given = try await cards.give([(cause, 1_000)], key: "g")
        async let refund = cards.refund(given.ids[0], key: "r")
        async let payout = ask(1_000, of: cause, key: "p")
        let outcomes = [try await refund.refusal, try await payout.refusal]
        expectEqual(outcomes.filter { $0 == nil }.count, 1)
        expectContains(outcomes, "insufficient-funds")
        try await expectEqual(cards.breaches(), [])
    }
}
