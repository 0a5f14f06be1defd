import Domain
import DomainHarness
import KVStore
import ModelStore
import PaymentSandbox
import TestAssertions
import Testing

@testable import DomainCore
@testable import DomainPayments
@testable import DomainRecurringGifts

/// A weekly gift by card of $11 to a fund and $6 to another organization's appeal, and the states that earlier releases
/// left it in.
@Suite struct SkippedShareTests {
    private static let otherOrganizer = UserID(77)
    private let platform: PaymentFixture
    private let fund: EventID
    private let appeal: EventID
    private let id: RecurringGiftID

    init() async throws {
        platform = try await PaymentFixture.make()
        fund = try await platform.event()
        appeal = try await platform.event(of: Self.otherOrganizer)
        var gift = platform.gift(1_100, to: fund)
        gift.allocations.append(.init(event: appeal, amount: 600))
        let draft = RecurringGiftDraft(gift, .weekly, from: .init(source: "tok_ok"))
        let made = try await platform.gifts.make(draft, once: platform.key()) { PaymentFixture.answer($0.id) }
        id = RecurringGiftID(made.ids[0])
    }

    private func passWeeks(_ count: Int) async throws {
        try await platform.runJobs(after: .days(7 * count), steps: count)
        try await platform.runJobs(after: .seconds(60))
    }

    private func hideAppeal(_ isHidden: Bool) async throws {
        _ = try await platform.node.events.setHidden(isHidden, appeal, Actor(user: UserID(1), roles: .admin))
    }

    private func closeAppeal() async throws {
        _ = try await platform.node.events.bring(appeal, to: .closed, by: Self.otherOrganizer, once: nil) {
            PaymentFixture.answer($0.id)
        }
    }

    private func notices() async throws -> [String] {
        let inbox = platform.node.registry[Notifications.self].inbox
        let all = try await inbox.list(of: TestDomain.donor, PageRequest()).items
        return all.reversed().map(\.kind).filter { $0.hasPrefix("recurring-gift") }
    }

    /// The status and the reason that staff see for the fund's share.
    private func state() async throws -> String {
        let state = try require(try await platform.services.database.snapshot().recurringGifts(to: [fund]).first).state
        return "\(state.status.name) \(state.reason?.name ?? "-")"
    }

    private func rewrite(_ change: (inout RecurringGift, Transaction) throws -> Void) async throws {
        _ = try await platform.services.database.transact { txn in
            let old = try require(try await txn.recurringGift(id, of: TestDomain.donor)).record
            var gift = old
            try change(&gift, txn)
            try await txn.save(gift, replacing: old)
        }
    }

    @Test(
        arguments: [(50, [1_100, 1_100], "active -"), (1_200, [], "lapsed below-minimum")] as [(Int64, [Int64], String)]
    )
    func aHiddenShareIsSkippedAndReturns(minimum: Int64, charges: [Int64], mark: String) async throws {
        platform.world.limits = AmountLimits(minimum: minimum)
        try await hideAppeal(true)
        try await passWeeks(2)
        try await expectEqual(state(), mark)
        try await hideAppeal(false)
        try await expectEqual(state(), "active -")
        try await passWeeks(1)
        expectEqual(platform.charges, [1_700] + charges + [1_700])
        try await expectEqual(platform.raised(by: appeal), 1_200)
        try await expectEqual(notices(), ["recurring-gift-reduced"])
    }

    @Test func aRestThatIsTooSmallForGoodPausesUntilTheDonorRaisesIt() async throws {
        platform.world.limits = AmountLimits(minimum: 1_200)
        try await closeAppeal()
        try await passWeeks(1)
        try await expectEqual(state(), "lapsed below-minimum")
        try await expectEqual(notices(), ["recurring-gift-stopped"])
        var change = RecurringGifts.Change(isActive: true)
        change.allocations = [.init(event: fund, amount: 1_300), .init(event: appeal, amount: 600)]
        try await platform.change(id, change)
        try await passWeeks(1)
        expectEqual(platform.charges, [1_700, 1_300])
    }

    @Test func anAmountThatTheGatewayRefusesForAnotherReasonIsRetried() async throws {
        platform.world.limits = AmountLimits(maximum: 1_000)
        try await passWeeks(1)
        try await expectEqual(state(), "retrying not-paid")
    }

    // MARK: Changes by the other organization

    private func change(_ change: RecurringGifts.Change, by staff: UserID = otherOrganizer) async throws {
        _ = try await platform.services.database.transact { txn in
            try await platform.gifts.change(id, of: TestDomain.donor, for: .personal(staff), change, by: staff, in: txn)
        }
    }

    @Test(arguments: [(8, "lapsed event-closed"), (9, "lapsed below-minimum")] as [(FeatureLevel, String)])
    func endingOneShareLeavesASmallRestToTheDonor(level: FeatureLevel, mark: String) async throws {
        platform.model.level = level
        platform.world.limits = AmountLimits(minimum: 1_200)
        _ = try await platform.services.database.transact { txn in
            try await platform.gifts.end(id, of: TestDomain.donor, for: .personal(Self.otherOrganizer), in: txn)
        }
        try await expectEqual(state(), mark)
        try await passWeeks(2)
        try await expectEqual(notices().sorted(), ["recurring-gift-ended", "recurring-gift-stopped"])
        var raise = RecurringGifts.Change(isActive: true)
        await expectThrows(DomainError.noOpenShare) { try await platform.change(id, raise) }
        raise.amount = 1_300
        try await platform.change(id, raise)
        try await passWeeks(1)
        expectEqual(platform.charges, [1_700, 1_300])
    }

    @Test func aNewCardDoesNotResumeARestThatIsTooSmall() async throws {
        platform.world.limits = AmountLimits(minimum: 1_200)
        let now = platform.services.now
        try await rewrite { gift, txn in try gift.stop(.cardUnusable, at: now, in: txn) }
        _ = try await platform.services.database.transact { txn in
            try await platform.gifts.end(id, of: TestDomain.donor, for: .personal(Self.otherOrganizer), in: txn)
        }
        _ = try await platform.services.database.transact { txn in
            var gift = try require(try await txn.recurringGift(id, of: TestDomain.donor)).record
            try await gift.replaceCard(with: KeptCard(method: "pm_2", customer: "cus_2"), 1, at: now, in: txn)
            expectEqual(gift.status, .paused)
        }
    }

    @Test func pausingOneShareMarksASmallRestAtOnce() async throws {
        platform.world.limits = AmountLimits(minimum: 1_200)
        try await change(.init(isActive: false))
        try await expectEqual(state(), "lapsed below-minimum")
        var lower = RecurringGifts.Change()
        lower.amount = 500
        try await change(lower)
        try await expectEqual(state(), "lapsed below-minimum")
        try await passWeeks(1)
        try await expectEqual(notices().count { $0 == "recurring-gift-reduced" }, 1)

        // Neither share is enough alone, so the first to resume must not be refused.
        try await change(.init(isActive: false), by: TestDomain.organizer)
        try await change(.init(isActive: true), by: TestDomain.organizer)
        try await expectEqual(state(), "lapsed below-minimum")
        try await change(.init(isActive: true))
        try await expectEqual(state(), "active -")
        try await passWeeks(1)
        expectEqual(platform.charges, [1_700, 1_600])
    }

    // MARK: Earlier releases

    @Test func aGiftThatWasPausedAsAWholeWaitsForItsDonor() async throws {
        try await rewrite { gift, txn in
            try gift.pause(.donor, at: platform.services.now, in: txn)
            gift.pauseReason = .eventClosed
        }
        try await closeAppeal()
        try await passWeeks(1)
        try await expectEqual(state(), "lapsed event-closed")
        try await expectEqual(notices(), [])
        try await platform.change(id, .init(isActive: true))
        try await passWeeks(1)
        expectEqual(platform.charges, [1_700, 1_100])
    }

    @Test func aGiftThatStayedActiveDuringADisputeIsNotCharged() async throws {
        let dispute = try require(platform.world.dispute(platform.lastCharge(), at: platform.now))
        try await platform.disputes.heard(ofDispute: dispute)
        try await rewrite { gift, txn in try gift.resume(at: platform.services.now, in: txn) }
        try await passWeeks(1)
        expectEqual(platform.charges, [1_700])
        try await expectEqual(state(), "lapsed disputed")
    }

    @Test func theStopCauseOfAReplacedCardIsReadAsNone() throws {
        try expectNil(RecurringGift.StopCause(stored: 2))
    }

    @Test func aDateWithASkippedShareWaitsForTheEndOfAnUpgrade() async throws {
        platform.model.level = 8
        try await closeAppeal()
        try await passWeeks(1)
        expectEqual(platform.charges, [1_700])
        try await expectEqual(notices(), [])
        platform.model.level = 9
        try await platform.runJobs(after: .hours(2), steps: 2)
        expectEqual(platform.charges, [1_700, 1_100])
        try await expectEqual(notices(), ["recurring-gift-reduced"])
    }
}
