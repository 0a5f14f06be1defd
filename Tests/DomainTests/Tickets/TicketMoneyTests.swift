import Domain
import DomainHarness
import KVStore
import ModelStore
import PaymentSandbox
import TestAssertions
import Testing

@testable import DomainCore
@testable import DomainPayments
@testable import DomainTickets

/// Ticket money between the buyer's rights, chargebacks and payouts.
@Suite struct TicketMoneyTests {
    private let platform = TicketFixture()
    private let buyer = TicketFixture.buyer

    private struct Sale {
        let event: EventID
        let type: TicketTypeID
        let bought: IdempotentResult
    }

    /// Two tickets at 100 each, paid by card.
    private func sale(isRefundable: Bool = true) async throws -> Sale {
        let event = try await platform.event()
        let until = try await now().advanced(by: .seconds(3_600))
        let type = try await platform.type(of: event, price: 100) { $0.refundableUntil = isRefundable ? until : nil }
        return Sale(event: event, type: type, bought: try await buy(type, at: event, key: "first"))
    }

    private func now() async throws -> Instant { try await platform.services.database.snapshot().timestamp.instant }

    private func buy(_ type: TicketTypeID, at event: EventID, key: String) async throws -> IdempotentResult {
        try await platform.pay(platform.reserve([(type, 2)], at: event, key: key), from: "tok_ok", key: key)
    }

    private func refund(
        _ bought: IdempotentResult,
        _ draft: RefundDraft = RefundDraft(),
        by user: UserID = TicketFixture.buyer
    ) async throws -> IdempotentResult {
        let id = ReservationID(bought.ids[0])
        return try await platform.tickets.reservations.refund(id, draft, once: TestDomain.key("\(id)", user)) { _ in
            RecordedResponse(status: 201, content: [])
        }
    }

    private func setEnd(of event: EventID, inSeconds seconds: Int) async throws {
        let end = try await now().advanced(by: .seconds(seconds))
        let version = try await platform.events.event(event).version
        _ = try await platform.events.change(event, seen: version, by: TicketFixture.organizer) { event in
            var details = event.details
            details.ends = end
            return details
        }
    }

    private func outlook(of event: EventID) async throws -> Payouts.Outlook {
        try await platform.payouts.outlook(of: event)
    }

    // MARK: Chargebacks and dashboard refunds

    @Test(arguments: [0, 150] as [Int64])
    func aChargebackFollowsARefundIntoTheWallet(spent: Int64) async throws {
        let sale = try await sale()
        try await expectEqual(refund(sale.bought, RefundDraft(isForWallet: true)).status, 201)
        if spent > 0 {
            let other = try await platform.event()
            try await expectEqual(platform.buy([(platform.type(of: other, price: spent), 1)], at: other).status, 200)
        }
        let dispute = try await platform.chargeBack()
        try await expectEqual(
            [platform.wallet(), platform.funds(of: sale.event), platform.balance(of: .disputeLoss)],
            [
                -spent, 0, 0,
            ]
        )
        try await expectEqual(platform.breaches(), [])
        platform.world.win(dispute: dispute)
        try await platform.hear(dispute)
        try await expectEqual(platform.wallet(), 200 - spent)
        try await expectEqual(platform.breaches(), [])
    }

    @Test func aDashboardRefundFollowsARefundIntoTheWallet() async throws {
        let sale = try await sale()
        _ = try await refund(sale.bought, RefundDraft(isForWallet: true))
        try await platform.hear(platform.refundInDashboard())
        try await expectEqual([platform.wallet(), platform.funds(of: sale.event)], [0, 0])
        try await expectEqual(platform.breaches(), [])
    }

    @Test func ticketsEndWhenTheDashboardHasRefundedAllOfThem() async throws {
        let sale = try await sale()
        try await platform.hear(platform.refundInDashboard(50))
        try await expectEqual(platform.scan(sale.bought.codes[0], nonce: "a").verdict, .valid)
        try await platform.hear(platform.refundInDashboard())
        try await expectEqual(platform.scan(sale.bought.codes[1], nonce: "b").verdict, .cancelled(.refunded))
        try await expectEqual(platform.funds(of: sale.event), 0)
        try await expectEqual(platform.breaches(), [])
    }

    @Test func aPartialReturnRestoresTheTickets() async throws {
        let sale = try await sale()
        let dispute = try await platform.chargeBack()
        try await expectEqual(platform.scan(sale.bought.codes[0], nonce: "a").verdict, .cancelled(.disputed))
        platform.world.lose(dispute: dispute, returning: 30)
        try await platform.hear(dispute)
        try await expectEqual(platform.scan(sale.bought.codes[0], nonce: "b").verdict, .valid)
        try await expectEqual(platform.funds(of: sale.event), 30)
        try await expectEqual(platform.breaches(), [])
    }

    @Test(arguments: [true, false])
    func ticketsEndWhenARefundAndALostDisputeHaveLeftNothing(isRefundReportedFirst: Bool) async throws {
        let sale = try await sale()
        let refund = try await platform.refundInDashboard(50)
        let dispute = try await platform.dispute(150)
        platform.world.lose(dispute: dispute)
        let reports = isRefundReportedFirst ? [refund, dispute] : [dispute, refund]
        try await platform.hear(reports[0])
        try await expectEqual(platform.status(of: sale.bought), .paid)
        try await platform.hear(reports[1])
        try await expectEqual(platform.status(of: sale.bought), .refunded)
        try await expectEqual(platform.breaches(), [])
    }

    @Test func ticketsThatAPartialDisputeSuspendedBelowLevel8AreValidAfterItsLoss() async throws {
        let sale = try await sale()
        let dispute = try await platform.chargeBack(50)
        try await suspendTickets(of: sale)
        try await expectEqual(platform.scan(sale.bought.codes[0], nonce: "a").verdict, .cancelled(.disputed))
        platform.world.lose(dispute: dispute)
        try await platform.hear(dispute)
        try await expectEqual(platform.scan(sale.bought.codes[0], nonce: "b").verdict, .valid)
        try await expectEqual(platform.status(of: sale.bought), .paid)
        try await expectEqual(platform.breaches(), [])
    }

    /// Stores the tickets as a dispute of any amount left them below level 8.
    private func suspendTickets(of sale: Sale) async throws {
        let tickets = try await platform.services.database.snapshot().allTickets(of: sale.event).collect()
        _ = try await platform.services.database.transact { txn in
            for old in tickets.map(\.record) {
                var ticket = old
                ticket.status = .suspended
                try await txn.save(ticket, replacing: old)
            }
        }
    }

    // MARK: Cancelling

    @Test(arguments: [false, true])
    func cancellingRepaysTheBuyersAndVoidsOnlyARequestedPayout(isApproved: Bool) async throws {
        let sale = try await sale(isRefundable: false)
        try await platform.bring(sale.event, to: .closed)
        let requested = try await platform.requestPayout(200, of: sale.event, .sales, key: "p")
        if isApproved { try await platform.decide(requested, .approve) }
        try await expectEqual(outlook(of: sale.event).debtIfCancelled, isApproved ? 200 : 0)
        try await platform.bring(sale.event, to: .cancelled)
        if !isApproved { try await expectEqual(platform.decide(requested, .approve), "event-cancelled") }
        try await platform.runJobsAndCallbacks(for: 8)
        try await expectEqual(platform.payout(requested).isVoided, !isApproved)
        await expectEqual(Incidents(platform.services).open().map(\.name), isApproved ? ["payout-uncovered"] : [])
        try await expectEqual(platform.decide(requested, .pay), isApproved ? "paid" : "illegal-transition")
        try await expectEqual(platform.gatewayRefunds().map(\.money?.amount), [200])
        try await expectEqual(platform.listedDebts(), isApproved ? [.event(sale.event): 200] : [:])
        try await expectEqual(platform.breaches(), [])
    }

    @Test func cancellingAfterAPayoutRepaysTheBuyersAndLeavesTheAnnouncedDebt() async throws {
        let sale = try await sale(isRefundable: false)
        try await platform.bring(sale.event, to: .closed)
        try await platform.payOut(150, of: sale.event, .sales)
        try await expectEqual(outlook(of: sale.event).debtIfCancelled, 150)
        try await platform.bring(sale.event, to: .cancelled)
        try await platform.runJobsAndCallbacks(for: 8)
        try await expectEqual(platform.gatewayRefunds().map(\.money?.amount), [200])
        try await expectEqual(platform.status(of: sale.bought), .refunded)
        try await expectEqual(platform.listedDebts(), [.event(sale.event): 150])
        try await expectEqual(platform.breaches(), [])
    }

    @Test(arguments: [true, false], [true, false])
    func cancellingRefundsTheRestAfterALostDispute(isLostFirst: Bool, wasSuspended: Bool) async throws {
        let sale = try await sale()
        let dispute = try await platform.chargeBack(50)
        if wasSuspended { try await suspendTickets(of: sale) }
        if !isLostFirst { try await platform.bring(sale.event, to: .cancelled) }
        try await platform.runJobs()
        platform.world.lose(dispute: dispute)
        try await platform.hear(dispute)
        if isLostFirst { try await platform.bring(sale.event, to: .cancelled) }
        try await platform.runJobs()
        try await expectEqual([platform.wallet(), platform.funds(of: sale.event)], [150, 0])
        try await expectEqual(platform.breaches(), [])
    }

    /// Below level 8, a lost dispute of any amount ended all tickets.
    @Test func cancellingRefundsTheRestOfASaleWhoseDisputeWasLostBelowLevel8() async throws {
        let sale = try await sale()
        let dispute = try await platform.chargeBack(50)
        platform.world.lose(dispute: dispute)
        try await platform.hear(dispute)
        let snapshot = try await platform.services.database.snapshot()
        let key = TicketKeys.reservation(ReservationID(sale.bought.ids[0]), of: buyer)
        let stored = try require(try await snapshot.record(Reservation.self, at: key))
        let tickets = try await snapshot.allTickets(of: sale.event).collect()
        let id = RefundID(try await platform.services.ids.mint(at: [Home(of: sale.event)])[0])
        _ = try await platform.services.database.transact { txn in
            _ = try await RefundPlan(takenBackFrom: stored, ending: tickets).write(as: id, at: txn.now(), in: txn)
        }
        try await expectEqual(platform.status(of: sale.bought), .refunded)
        try await platform.bring(sale.event, to: .cancelled)
        try await platform.runJobs()
        try await expectEqual([platform.wallet(), platform.funds(of: sale.event)], [150, 0])
        try await expectEqual(platform.breaches(), [])
    }

    @Test func cancellingRefundsAReturnThatIsReportedAfterALaterDispute() async throws {
        let sale = try await sale()
        let first = try await platform.chargeBack(70)
        try await platform.bring(sale.event, to: .cancelled)
        platform.world.win(dispute: first)
        let second = try await platform.chargeBack(100)
        platform.world.lose(dispute: second)
        try await platform.hear(second)
        try await expectEqual(platform.wallet(), 0)
        try await platform.hear(first)
        try await expectEqual([platform.wallet(), platform.funds(of: sale.event)], [100, 0])
        try await expectEqual(platform.breaches(), [])
    }

    @Test func cancellingDoesNotDeductAChargebackThatARefundHasPaidFor() async throws {
        let sale = try await sale()
        let dispute = try await platform.dispute(40)
        _ = try await refund(sale.bought, RefundDraft(amount: 100), by: TicketFixture.organizer)
        try await platform.hear(dispute)
        platform.world.lose(dispute: dispute)
        try await platform.hear(dispute)
        try await platform.bring(sale.event, to: .cancelled)
        try await platform.runJobsAndCallbacks(for: 2)
        try await expectEqual([platform.wallet(), platform.funds(of: sale.event)], [160, 0])
        try await expectEqual(platform.breaches(), [])
    }

    @Test func giftsCoverTheSalesThatACancelledEventOwes() async throws {
        let sale = try await sale(isRefundable: false)
        try await platform.fund(buyer, 500)
        let gift = Gift(donor: buyer, allocations: [.init(event: sale.event, amount: 500)], currency: TestDomain.usd)
        _ = try await Donations(platform.services).give(gift, once: TestDomain.key("g")) { _ in
            RecordedResponse(status: 201, content: [])
        }
        try await platform.bring(sale.event, to: .closed)
        try await platform.payOut(200, of: sale.event, .sales)
        let requested = try await platform.requestPayout(500, of: sale.event, key: "p")
        try await platform.bring(sale.event, to: .cancelled)
        // The refunds have not begun yet.
        try await expectEqual(platform.decide(requested, .approve), "payout-uncovered")
        try await platform.runJobs()
        expect(try await platform.payout(requested).isVoided)
        try await expectEqual(outlook(of: sale.event).payableGifts, 300)
        try await expectEqual(platform.balance(of: sale.event).debt, 0)
    }

    // MARK: Terms

    @Test func soldTicketsKeepTheirTerms() async throws {
        let sale = try await sale()
        try await platform.change(sale.type, of: sale.event) {
            $0.refundableUntil = nil
            $0.isTransferable = false
        }
        let later = try await buy(sale.type, at: sale.event, key: "later")
        let type = try await platform.tickets.types.type(sale.type, of: sale.event).record
        let tickets = try await platform.tickets.holders.list(of: buyer, PageRequest()).items
        expectEqual(tickets.map { type.terms(of: $0.ticket).isTransferable }, [false, false, true, true])
        try await expectEqual(refund(later).refusal, "not-refundable")
        try await expectEqual(refund(sale.bought).status, 201)
        try await expectEqual(platform.breaches(), [])
    }

    @Test func aHoldKeepsItsTermsThroughManyChanges() async throws {
        let sale = try await sale()
        let held = try await platform.reserve([(sale.type, 1)], at: sale.event, key: "held")
        for step in 1...60 {
            let until = try await now().advanced(by: .seconds(100 - step))
            try await platform.change(sale.type, of: sale.event) { $0.refundableUntil = until }
        }
        let bought = try await platform.pay(held, from: "tok_ok", key: "held")
        platform.model.advance(by: .seconds(200))
        try await expectEqual(refund(bought).status, 201)
    }

    @Test func thePriceOfRefundableTicketsCannotBePaidOut() async throws {
        let sale = try await sale()
        try await platform.change(sale.type, of: sale.event) { $0.refundableUntil = nil }
        _ = try await buy(sale.type, at: sale.event, key: "later")
        _ = try await platform.scan(sale.bought.codes[0], nonce: "a")
        try await setEnd(of: sale.event, inSeconds: 0)
        try await expectEqual(outlook(of: sale.event).refundableSales, 100)
        try await expectEqual(
            platform.requestPayout(301, of: sale.event, .sales, key: "p").refusal,
            "insufficient-funds"
        )
        try await platform.payOut(300, of: sale.event, .sales)
        platform.model.advance(by: .seconds(3_600))
        try await expectEqual(platform.requestPayout(100, of: sale.event, .sales, key: "q").status, 201)
        try await expectEqual(platform.breaches(), [])
    }

    @Test func movingTheEndBackAndForthReleasesNothing() async throws {
        let sale = try await sale(isRefundable: false)
        try await setEnd(of: sale.event, inSeconds: 0)
        let requested = try await platform.requestPayout(200, of: sale.event, .sales, key: "p")
        try await setEnd(of: sale.event, inSeconds: 600)
        try await expectEqual(platform.decide(requested, .approve), "event-not-over")
        platform.model.advance(by: .seconds(600))
        try await expectEqual(platform.decide(requested, .approve), "approved")
    }

    @Test func aLongerDeadlineUncoversAPayoutAndTheBuyerIsRefundedOnceItIsRejected() async throws {
        let sale = try await sale(isRefundable: false)
        try await platform.bring(sale.event, to: .closed)
        let requested = try await platform.requestPayout(200, of: sale.event, .sales, key: "p")
        let until = try await now().advanced(by: .seconds(600))
        try await platform.change(sale.type, of: sale.event) { $0.refundableUntil = until }
        try await expectEqual(platform.decide(requested, .approve), "payout-uncovered")
        try await expectEqual(refund(sale.bought, by: TicketFixture.organizer).refusal, "insufficient-funds")
        try await expectEqual(platform.decide(requested, .reject), "rejected")
        try await expectEqual(refund(sale.bought).status, 201)
        try await platform.runJobs()
        try await expectEqual(platform.funds(of: sale.event), 0)
        try await expectEqual(platform.breaches(), [])
    }

    @Test(arguments: [1, 60])
    func aDeadlineExtendedAfterThePayoutCannotOverdrawTheEvent(changes: Int) async throws {
        let sale = try await sale(isRefundable: false)
        try await platform.bring(sale.event, to: .closed)
        try await platform.payOut(200, of: sale.event, .sales)
        for step in 1...changes {
            let until = try await now().advanced(by: .seconds(600 + step))
            try await platform.change(sale.type, of: sale.event) { $0.refundableUntil = until }
        }
        try await expectEqual(refund(sale.bought, RefundDraft(isForWallet: true)).refusal, "insufficient-funds")
        try await expectEqual([platform.wallet(), platform.funds(of: sale.event)], [0, 0])
    }

    @Test func thePriceOfATransferredTicketStaysReserved() async throws {
        let sale = try await sale()
        let old = try require(try await platform.tickets.holders.list(of: buyer, PageRequest()).items.first).ticket
        var ticket = old
        ticket.holder = TicketFixture.organizer
        _ = try await platform.services.database.transact { [ticket] txn in
            try await txn.save(ticket, replacing: old)
        }
        try await expectEqual(outlook(of: sale.event).refundableSales, 200)
    }

    @Test func aChargebackOfARefundInTheWalletFlagsTheEventsPaidSince() async throws {
        let sale = try await sale()
        _ = try await refund(sale.bought, RefundDraft(isForWallet: true))
        let other = try await platform.event()
        try await expectEqual(platform.buy([(platform.type(of: other, price: 150), 1)], at: other).status, 200)
        try await platform.bring(other, to: .closed)
        let dispute = try await platform.chargeBack()
        let requested = try await platform.requestPayout(150, of: other, .sales, key: "p")
        try await expectEqual(platform.decide(requested, .approve), "override-needed")
        platform.world.win(dispute: dispute)
        try await platform.hear(dispute)
        try await expectEqual(platform.decide(requested, .approve), "approved")
    }
}
