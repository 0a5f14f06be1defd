import Domain
import DomainHarness
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import DomainAccounts
@testable import DomainCore
@testable import DomainLedger
@testable import DomainPayments

@Suite struct PayoutRiskTests {
    private let platform = TicketFixture()
    private let buyer = TicketFixture.buyer
    private let friend = UserID(8)
    private let owner = UserID(20)

    private func key() async throws -> String { "\(try await platform.services.ids.mint(1)[0])" }

    private func join(_ user: UserID, _ id: UInt64, as role: OrganizationRole, isAsked: Bool = true) async throws {
        var member = Membership(organization: OrganizationID(id), user: user, role: role, since: platform.services.now)
        member.addedBy = isAsked ? nil : friend
        _ = try await platform.services.database.transact { [member] in try await $0.save(member, replacing: nil) }
    }

    /// The organizations share a manager, which does not relate them.
    private func event(of organization: UInt64) async throws -> EventID {
        try await join(TicketFixture.organizer, organization, as: .manager)
        let account = SavedBankAccount("DE02 1203", savedAt: platform.services.now)
        let key = SavedBankAccount.key(OrganizationID(organization))
        _ = try await platform.services.database.transact { $0.put(account, at: key) }
        return try await platform.event(organization: OrganizationID(organization))
    }

    @discardableResult
    private func give(_ amount: Int64, to event: EventID, by user: UserID) async throws -> DonationID {
        let gift = Gift(donor: user, allocations: [.init(event: event, amount: amount)], currency: TestDomain.usd)
        let result = try await Donations(platform.services).give(gift, once: TestDomain.key(key(), user)) {
            RecordedResponse(status: 201, content: Array($0.id.description.utf8))
        }
        return DonationID(try require(result.ids.first))
    }

    private func refund(_ donation: DonationID) async throws {
        let user = TicketFixture.organizer
        let key = TestDomain.key(try await key(), user)
        let result = try await platform.refunds.refund(
            donation,
            nil,
            reason: nil,
            by: user,
            isPrivileged: false,
            once: key
        ) {
            _ in RecordedResponse(status: 201, content: [])
        }
        try requireComparison(result.status, ==, 201)
    }

    /// Sells the buyer a ticket for 1,000, and closes the event.
    private func sell(_ event: EventID, card: String? = nil) async throws {
        let type = try await platform.type(of: event, price: 1_000)
        let key = try await key()
        let held = try await platform.reserve([(type, 1)], at: event, key: key)
        let paid =
            if let card { try await platform.pay(held, from: card, key: key) } else {
                try await platform.pay(held, key: key)
            }
        try requireComparison(paid.status, ==, 200)
        try await platform.bring(event, to: .closed)
    }

    /// Leaves the event with a debt of 1,000, which the buyer's wallet holds.
    @discardableResult
    private func overdraw(_ event: EventID, card: String? = nil) async throws -> EventID {
        if card == nil { try await platform.fund(buyer, 1_000, key: key()) }
        try await sell(event, card: card)
        try await platform.payOut(1_000, of: event, .sales)
        try await platform.bring(event, to: .cancelled)
        try await platform.runJobsAndCallbacks(for: card == nil ? 1 : 20)
        return event
    }

    private func funded(_ event: EventID) async throws -> EventID {
        try await platform.fund(friend, 100, key: key())
        try await give(100, to: event, by: friend)
        return event
    }

    private func reasons(_ event: EventID, _ fund: Fund = .gifts) async throws -> [String] {
        let payout = try await platform.payout(platform.requestPayout(1, of: event, fund, key: key()))
        return try await platform.payouts.review(payout).warnings.map { $0.reason ?? $0.code }
    }

    // MARK: Uncovered refunds

    @Test func oneTopUpIsPaidOutOnlyOnceWithoutAnOverride() async throws {
        try await overdraw(platform.event())
        let second = try await platform.event()
        try await sell(second)
        try await expectEqual(reasons(second, .sales), ["uncovered-refund", "event-debt"])
        let requested = try await platform.requestPayout(999, of: second, .sales, key: "p")
        try await expectEqual(platform.decide(requested, .approve), "override-needed")
        try await expectEqual(platform.decide(requested, .approve, overrides: true), "approved")
        try await expectEqual(platform.payout(requested).acceptedRisks.count, 2)
        try await expectEqual(platform.decide(requested, .pay), "paid")
        try await expectEqual(platform.decide(requested, .pay, overrides: true), "paid")
        try await expectEqual(platform.breaches(), [])
    }

    @Test func warningsNameTheIndebtedEvent() async throws {
        let debtor = try await overdraw(platform.event())
        let second = try await platform.event()
        try await sell(second)
        let payout = try await platform.payout(platform.requestPayout(1, of: second, .sales, key: "p"))
        let name = try await platform.services.database.snapshot().requiredEvent(debtor).details.name
        let warnings = try await platform.payouts.review(payout).warnings
        expectEqual(warnings.map { $0.detail.contains("“\(name)”") }, [true, true])
    }

    @Test func theFlagFollowsRefundsThroughOtherAccountsAndCycles() async throws {
        try await overdraw(event(of: 101))
        var holder = buyer
        for (organization, next) in [(102, friend), (103, UserID(9)), (104, buyer)] as [(UInt64, UserID)] {
            // The next account's own gift is paid out, and then refunded with the flagged money.
            let relay = try await event(of: organization)
            try await platform.fund(next, 1_000, key: key())
            let own = try await give(1_000, to: relay, by: next)
            try await platform.payOut(1_000, of: relay)
            try await refund(give(1_000, to: relay, by: holder))
            try await give(1_000, to: relay, by: holder)
            try await refund(own)
            holder = next
        }
        let last = try await event(of: 105)
        try await give(1_000, to: last, by: holder)
        try await expectEqual(reasons(last), ["uncovered-refund"])
    }

    @Test func theFlagReachesAnAssociateAndFollowsTheirRefund() async throws {
        try await overdraw(event(of: 101))
        let ids = try await platform.services.ids.mint(2)
        let earnings = LedgerAccount.associate(owner)
        let price = Money(1_000, TestDomain.usd)
        let half = Money(500, TestDomain.usd)
        for transfer in [
            Transfer(id: TransferID(ids[0]), from: .wallet(buyer), to: earnings, price, .ticketSale, reference: ids[0]),
            Transfer(id: TransferID(ids[1]), from: earnings, to: .wallet(friend), half, .refund, reference: ids[1]),
        ] {
            _ = try await platform.services.database.transact { try Ledger.post(transfer.labelled(.order), in: $0) }
        }
        let requested = try await platform.payouts.requestEarnings(half, to: "A", once: TestDomain.key("p", owner)) {
            RecordedResponse(status: 201, content: Array($0.id.description.utf8))
        }
        try await expectEqual(platform.decide(requested, .approve), "override-needed")
        let last = try await event(of: 102)
        try await give(500, to: last, by: friend)
        try await expectEqual(reasons(last), ["uncovered-refund"])
    }

    @Test func aWalletFlagsOnlyWhatItPaysUntilTheRefundIsSpent() async throws {
        let before = try await event(of: 102)
        let first = try await event(of: 103)
        let second = try await event(of: 104)
        let after = try await event(of: 105)
        try await platform.fund(buyer, 500)
        try await give(100, to: before, by: buyer)
        try await overdraw(event(of: 101))
        try await give(800, to: first, by: buyer)
        // More than one page of the wallet's history.
        for _ in 0..<200 { try await give(1, to: second, by: buyer) }
        try await give(400, to: after, by: buyer)
        for flagged in [first, second] { try await expectEqual(reasons(flagged), ["uncovered-refund"]) }
        for other in [before, after] { try await expectEqual(reasons(other), []) }
    }

    @Test func aRefundThatTheEventCoveredFlagsNothing() async throws {
        let origin = try await event(of: 101)
        let other = try await event(of: 102)
        try await platform.fund(friend, 100)
        try await refund(give(100, to: origin, by: friend))
        try await overdraw(origin)
        try await give(100, to: other, by: friend)
        try await expectEqual(reasons(other), [])
    }

    @Test func aRefundThatTheCardCouldNotTakeIsFlagged() async throws {
        try await overdraw(event(of: 101), card: "tok_refund_fails")
        let other = try await event(of: 102)
        try await give(1_000, to: other, by: buyer)
        try await expectEqual(reasons(other), ["uncovered-refund"])
    }

    @Test(arguments: [DebtSettlement.Kind.repayment, .writeOff])
    func aRepaymentEndsTheFlagButAWriteOffDoesNot(kind: DebtSettlement.Kind) async throws {
        let origin = try await overdraw(event(of: 101))
        let other = try await event(of: 101)
        try await give(1_000, to: other, by: buyer)
        try await platform.settle(.event(origin), kind, key: "s")
        try await expectEqual(reasons(other), kind == .repayment ? [] : ["uncovered-refund"])
    }

    @Test func anOverrideDoesNotCoverALaterFlaggedPayment() async throws {
        try await overdraw(event(of: 101))
        let other = try await event(of: 102)
        try await give(500, to: other, by: buyer)
        let requested = try await platform.requestPayout(500, of: other, key: "p")
        try await expectEqual(platform.decide(requested, .approve, overrides: true), "approved")
        try await give(500, to: other, by: buyer)
        try await expectEqual(platform.decide(requested, .pay), "override-needed")
    }

    @Test func aTraceThatReachesItsLimitNeedsAnOverride() async throws {
        try await overdraw(event(of: 101))
        let payout = try await platform.payout(platform.requestPayout(1, of: funded(event(of: 102)), key: "p"))
        let snapshot = try await platform.services.database.snapshot()
        for pages in [1, 2] {
            let assessor = try await PayoutAssessor(
                snapshot,
                organizers: platform.refunds.organizers,
                maxTracedPages: pages
            )
            try await expectEqual(assessor.risks(of: payout).map(\.reason), pages == 1 ? [.traceIncomplete] : [])
        }
    }

    @Test func aTraceThatReachesItsLimitFlagsAllTheMoneyOfAnEventWithAPayout() async throws {
        let other = try await funded(event(of: 102))
        try await platform.payOut(1, of: other)
        try await overdraw(event(of: 101))
        let snapshot = try await platform.services.database.snapshot()
        try await expectEqual(snapshot.flaggedMoney(of: other, maxTracedPages: 1), .max)
        try await expectEqual(snapshot.flaggedMoney(of: other, maxTracedPages: 2), 0)
    }

    @Test func theFlagOfAChargebackFollowsRefundsUntilTheDisputeIsWon() async throws {
        let sold = try await event(of: 101)
        let relay = try await event(of: 102)
        let last = try await event(of: 103)
        try await sell(sold, card: "tok_refund_fails")
        try await platform.bring(sold, to: .cancelled)
        try await platform.runJobsAndCallbacks(for: 20)
        try await platform.fund(friend, 1_000, key: key())
        let own = try await give(1_000, to: relay, by: friend)
        try await platform.payOut(1_000, of: relay)
        try await give(1_000, to: relay, by: buyer)
        try await refund(own)
        try await give(1_000, to: last, by: friend)
        try await expectEqual(reasons(last), [])
        let dispute = try await platform.chargeBack(1_000)
        try await expectEqual(reasons(last), ["reversed-payment"])
        platform.world.win(dispute: dispute)
        try await platform.hear(dispute)
        try await expectEqual(reasons(last), [])
    }

    // MARK: The organizer's position

    @Test(arguments: [true, false], [true, false])
    func anOwnerLinksTwoOrganizationsOnlyAfterAcceptingBoth(first: Bool, second: Bool) async throws {
        try await overdraw(event(of: 101))
        try await join(owner, 101, as: .owner, isAsked: first)
        try await join(owner, 102, as: .owner, isAsked: second)
        try await expectEqual(reasons(funded(event(of: 101))), ["event-debt"])
        try await expectEqual(reasons(funded(event(of: 102))), first && second ? ["event-debt"] : [])
    }

    @Test func theDebtOfAPersonalEventCountsWhereItsUserIsAnOwner() async throws {
        try await overdraw(platform.event())
        let cause = try await funded(event(of: 101))
        try await expectEqual(reasons(cause), [])
        try await join(TicketFixture.organizer, 101, as: .owner)
        try await expectEqual(reasons(cause), ["event-debt"])
    }

    @Test func theDebtOfAnOwnersWalletCounts() async throws {
        let sold = try await event(of: 101)
        try await sell(sold, card: "tok_ok")
        try await platform.bring(sold, to: .cancelled)
        try await platform.runJobsAndCallbacks(for: 8)
        try await platform.chargeBack(1_000)
        try await join(buyer, 102, as: .owner)
        try await expectEqual(reasons(funded(event(of: 102))), ["owner-debt"])
    }

    @Test(arguments: [true, false], [true, false])
    func aDateCountsAfterAnEditIfTicketsWereSoldForIt(isSoldFirst: Bool, isRemoved: Bool) async throws {
        let event = try await platform.event()
        let now = platform.services.now
        func end(at date: Instant?) async throws {
            let version = try await platform.events.event(event).version
            _ = try await platform.events.change(event, seen: version, by: TicketFixture.organizer) { event in
                var details = event.details
                details.ends = date
                return details
            }
        }
        try await end(at: now.advanced(by: .seconds(600)))
        if isSoldFirst { try await sell(event, card: "tok_ok") }
        try await end(at: isRemoved ? nil : now.advanced(by: .seconds(60)))
        if !isSoldFirst { try await sell(event, card: "tok_ok") }
        platform.model.advance(by: .seconds(61))
        try await expectEqual(reasons(event, .sales), isSoldFirst ? ["closed-early"] : [])
        platform.model.advance(by: .seconds(540))
        try await expectEqual(reasons(event, .sales), [])
    }

    @Test func salesOfAnEventClosedBeforeItsDateNeedAnOverrideUntilThatDate() async throws {
        let event = try await funded(platform.event())
        let version = try await platform.events.event(event).version
        let start = platform.services.now.advanced(by: .seconds(600))
        _ = try await platform.events.change(event, seen: version, by: TicketFixture.organizer) { event in
            var details = event.details
            details.starts = start
            return details
        }
        try await sell(event, card: "tok_ok")
        try await expectEqual(reasons(event, .sales), ["closed-early"])
        try await expectEqual(reasons(event, .gifts), [])
        platform.model.advance(by: .seconds(601))
        try await expectEqual(reasons(event, .sales), [])
    }
}
