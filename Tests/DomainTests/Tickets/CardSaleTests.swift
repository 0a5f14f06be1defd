import Domain
import KVStore
import ModelStore
import PaymentSandbox
import TestAssertions
import Testing

@testable import DomainCore
@testable import DomainHarness
@testable import DomainTickets

/// Ticket sales by card, under every gateway behavior and delay.
@Suite struct CardSaleTests {
    private let platform = TicketFixture(ModelBackend(), TicketSettings(holdSeconds: 10, paymentSeconds: 5))
    private let buyer = TicketFixture.buyer

    /// One place at 100, and a reservation of it.
    private func sale() async throws -> (event: EventID, type: TicketTypeID, held: IdempotentResult) {
        let event = try await platform.event(capacity: 1)
        let type = try await platform.type(of: event, price: 100)
        return (event, type, try await platform.reserve([(type, 1)], at: event, key: "r"))
    }

    private func shown(
        _ reserved: IdempotentResult,
        to user: UserID = TicketFixture.buyer
    ) async throws -> VisibleReservation {
        try await platform.tickets.reservations.reservation(ReservationID(reserved.ids[0]), for: user)
    }

    @Test(arguments: [
        ("tok_ok", 200, Reservation.Status.paid), ("tok_late", 202, .paid), ("tok_timeout", 202, .paid),
        ("tok_twice", 202, .paid), ("tok_early", 200, .paid), ("tok_reordered", 200, .paid),
        ("tok_late_declined", 202, .held),
    ])
    func everyCardReachesAFinalStatusWithoutPolling(card: String, first: Int, end: Reservation.Status) async throws {
        let (event, _, held) = try await sale()
        let paid = try await platform.pay(held, from: card, key: "p")
        expectEqual(paid.status, first)
        expectEqual(paid.codes.count, first == 200 ? 1 : 0)
        try await expectEqual(platform.breaches().filter { !$0.hasPrefix("the gateway") }, [])
        try await platform.runJobsAndCallbacks(for: 6)
        let seen = try await shown(held)
        expectEqual(seen.status, end)
        expectEqual(seen.tickets?.count, end == .paid ? 1 : 0)
        expectEqual(seen.payment?.status, end == .paid ? .succeeded : .declined)
        let again = try await platform.pay(held, from: card, key: "p")
        expect(again.isReplay)
        expectEqual(again.conclusion, paid.conclusion)
        expectEqual(platform.charged(), end == .paid ? 99 : 0)
        // Only an unpaid hold expires.
        try await platform.runJobsAndCallbacks(for: 8)
        try await expectEqual(platform.status(of: held), end == .paid ? .paid : .expired)
        try await expectEqual(platform.tickets.types.availability(of: event).capacity.held, 0)
        try await expectEqual(platform.breaches(), [])
    }

    /// The idempotency key identifies the attempt, not the reservation.
    @Test func afterADeclinedCardThePlacesCanStillBePaid() async throws {
        let (_, _, held) = try await sale()
        try await expectEqual(platform.pay(held, from: "tok_declined", key: "a").refusal, "payment-declined")
        try await expectEqual(platform.status(of: held), .held)
        expect(try await platform.pay(held, from: "tok_declined", key: "a").isReplay)
        try await expectEqual(platform.pay(held, from: "tok_ok", key: "b").status, 200)
        try await expectEqual(platform.pay(held, from: "tok_ok", key: "c").refusal, "already-paid")
        expectEqual(platform.charged(), 99)
        try await expectEqual(platform.breaches(), [])
    }

    @Test func afterADeclinedCardTheWalletCanPay() async throws {
        let (_, _, held) = try await sale()
        try await platform.fund()
        _ = try await platform.pay(held, from: "tok_declined", key: "a")
        try await expectEqual(platform.pay(held, key: "b").status, 200)
        try await expectNil(shown(held).payment)
        try await expectEqual(refund(held).money?.target, .wallet)
        try await expectEqual(platform.breaches(), [])
    }

    /// A retry with a new key after a timeout must not pay twice.
    @Test func aPaymentInFlightBlocksOtherPaymentsAndKeepsThePlaces() async throws {
        let (event, type, held) = try await sale()
        try await expectEqual(platform.pay(held, from: "tok_action", key: "a").status, 202)
        expect(try await shown(held).payment?.nextAction != nil)
        let seen = try await shown(held, to: TicketFixture.organizer).payment
        expectEqual(seen?.status, .processing)
        expectNil(seen?.nextAction)
        try await platform.fund()
        try await expectEqual(platform.pay(held, key: "b").refusal, "payment-in-progress")
        try await expectEqual(platform.pay(held, from: "tok_ok", key: "c").refusal, "payment-in-progress")
        await expectThrows(DomainError.self) {
            try await platform.tickets.reservations.release(ReservationID(held.ids[0]), by: buyer)
        }
        try await platform.runJobsAndCallbacks(for: 12)
        try await expectEqual(platform.status(of: held), .processing)
        try await expectEqual(platform.reserve([(type, 1)], at: event, by: UserID(8), key: "x").refusal, "sold-out")
        // The payer did not confirm in time: the places are free, and the card is not charged.
        try await platform.runJobsAndCallbacks(for: 5)
        try await expectEqual(platform.status(of: held), .expired)
        try await expectEqual(platform.reserve([(type, 1)], at: event, by: UserID(8), key: "y").status, 201)
        try await expectEqual(shown(held).payment?.status, .declined)
        expectEqual(platform.charged(), 0)
        try await expectEqual(platform.breaches(), [])
    }

    /// The hold expires while the card is charged.
    @Test(arguments: [false, true], ["tok_late", "tok_refund_fails"])
    func aLatePaymentRetakesThePlacesOrIsRefunded(isSoldToOthers: Bool, card: String) async throws {
        let (event, type, held) = try await sale()
        // The gateway's response is lost, and no retry gets through before the hold expires.
        platform.behaviors.set([.healthy, .responseLost])
        try await expectEqual(platform.pay(held, from: card, key: "p").status, 202)
        platform.behaviors.set(Array(repeating: .requestLost, count: 1_000))
        platform.model.advance(by: .seconds(16))
        try await platform.runJobs()
        try await expectEqual(platform.status(of: held), .expired)
        try await expectEqual(platform.breaches().filter { !$0.hasPrefix("the gateway") }, [])
        if isSoldToOthers {
            try await expectEqual(platform.reserve([(type, 1)], at: event, by: UserID(8), key: "x").status, 201)
        }
        platform.behaviors.set([])
        try await platform.runJobsAndCallbacks(for: 8)
        let seen = try await shown(held)
        expectEqual(seen.status, isSoldToOthers ? .expired : .paid)
        expectEqual(seen.payment?.status, .succeeded)
        expectEqual(seen.payment?.refunded, isSoldToOthers ? 100 : 0)
        try await expectEqual(platform.available(), isSoldToOthers && card == "tok_refund_fails" ? 100 : 0)
        try await expectEqual(platform.breaches(), [])
    }

    /// The event is cancelled with payments in flight.
    @Test func aCancelledEventRefundsEveryPayment() async throws {
        let event = try await platform.event(capacity: 12)
        let type = try await platform.type(of: event, price: 100)
        let free = try await platform.type(of: event)
        let cards = ["tok_ok", "tok_late", "tok_timeout", "tok_refund_late", "tok_refund_fails", "tok_action"]
        var held: [(UserID, IdempotentResult)] = []
        for (number, card) in cards.enumerated() {
            let user = UserID(UInt64(10 + number))
            let reserved = try await platform.reserve([(type, 1), (free, 1)], at: event, by: user, key: "r")
            _ = try await platform.pay(reserved, from: card, by: user, key: "p")
            held.append((user, reserved))
        }
        try await platform.bring(event, to: .cancelled)
        try await platform.runJobsAndCallbacks(for: 20)
        for (user, reserved) in held {
            let seen = try await shown(reserved, to: user)
            expect(seen.status == .refunded || seen.status == .cancelled)
            expect(seen.payment?.status == .declined || seen.payment?.refunded == 100)
        }
        let report = try await Verification(platform.services.database).run()
        expect(report.holds)
        expectEqual(report.counts.holds, 0)
        let places = try await platform.tickets.types.availability(of: event).capacity
        expectEqual(places.sold, 0)
        expectEqual(places.held, 0)
        expectEqual(places.available, 12)
        try await expectEqual(platform.available(UserID(14)), 100)
        try await expectEqual(platform.breaches(), [])
    }

    // MARK: Refunds

    private func refund(
        _ bought: IdempotentResult,
        _ draft: RefundDraft = RefundDraft(),
        by user: UserID = TicketFixture.organizer,
        key: String = "back"
    ) async throws -> TicketRefund {
        let id = ReservationID(bought.ids[0])
        let key = TestDomain.key(key, user, route: "POST /v1/reservations/\(id)/refunds")
        var found: TicketRefund?
        let concluded = try await platform.tickets.reservations.refund(id, draft, once: key) { refund in
            found = refund
            return RecordedResponse(status: 201, content: [])
        }
        return try require(found, "\(concluded.conclusion)")
    }

    @Test func refundsGoToTheOriginalCard() async throws {
        let event = try await platform.event(capacity: 3)
        let type = try await platform.type(of: event, price: 100)
        let bought = try await platform.reserve([(type, 3)], at: event, key: "r")
        _ = try await platform.pay(bought, from: "tok_ok", key: "p")
        let ticket = try await shown(bought).reservation.tickets[0]
        let one = try await refund(bought, RefundDraft(tickets: [ticket]), key: "a")
        expectEqual(one.money?.target, .card)
        expectEqual(one.money?.status, .succeeded)
        expectEqual(one.part.tickets, [ticket])
        let part = try await refund(bought, RefundDraft(amount: 50), key: "b")
        expectEqual(part.money?.target, .card)
        expectEqual(part.part.tickets, [])
        // Only the payer may redirect a refund to the wallet.
        await expectThrows(DomainError.self) { try await refund(bought, RefundDraft(isForWallet: true), key: "c") }
        let rest = try await refund(bought, key: "d")
        expectEqual(rest.part.amount, 150)
        expectEqual(rest.part.tickets.count, 2)
        try await expectEqual(platform.status(of: bought), .refunded)
        try await expectEqual(platform.available(), 0)
        expectEqual(platform.charged(), -3)
        try await expectEqual(platform.tickets.types.availability(of: event).capacity.available, 3)
        let funds = try await platform.refunds.balance(of: event, for: TicketFixture.organizer, isPrivileged: false)
        expectEqual(funds.sales.received, 300)
        expectEqual(funds.sales.refunded, 300)
        expectEqual(funds.openRefunds, 0)
        try await expectEqual(platform.breaches(), [])
    }

    @Test func buyersMayChooseARefundToTheWallet() async throws {
        let event = try await platform.event(capacity: 3)
        let type = try await platform.type(of: event, price: 100) { $0.refundableUntil = .latest }
        let bought = try await platform.reserve([(type, 1)], at: event, key: "r")
        _ = try await platform.pay(bought, from: "tok_ok", key: "p")
        let back = try await refund(bought, RefundDraft(isForWallet: true), by: buyer)
        expectEqual(back.money?.target, .wallet)
        try await expectEqual(platform.available(), 100)
        try await expectEqual(platform.breaches(), [])
    }

    @Test func aRefundWithALostResponseHappensOnce() async throws {
        let (_, _, bought) = try await sale()
        _ = try await platform.pay(bought, from: "tok_refund_late", key: "p")
        platform.behaviors.set([.responseLost])
        let first = try await refund(bought)
        expectEqual(first.money?.status, .processing)
        expectEqual(first.part.tickets.count, 1)
        try await expectEqual(platform.status(of: bought), .refunded)
        try await platform.runJobsAndCallbacks(for: 10)
        expectEqual(platform.charged(), -1)
        try await expectEqual(platform.breaches(), [])
    }

    /// A node crashes during a refund.
    @Test(arguments: 1...30)
    func aRetryReturnsTheOriginalRefund(calls: Int) async throws {
        let (_, _, bought) = try await sale()
        _ = try await platform.pay(bought, from: "tok_ok", key: "p")
        let model = platform.model
        let doomed = PaymentNode(
            CrashingBackend(model, SeededScheduler(seed: 1, tasks: 1), 0, calls: calls),
            platform.services.ids,
            gateway: SandboxClient(platform.world, now: { Int64(model.estimatedNow.milliseconds) }),
            sleep: { _ in }
        )
        let key = TestDomain.key("back", TicketFixture.organizer)
        var told: [UInt64] = []
        for reservations in [doomed.tickets.reservations, platform.tickets.reservations] {
            let draft = RefundDraft(amount: 10)
            let answer = try? await reservations.refund(ReservationID(bought.ids[0]), draft, once: key) { refund in
                let ids = [refund.part.id.description, refund.money?.id.description ?? ""]
                return RecordedResponse(status: 201, content: Array(ids.joined(separator: " ").utf8))
            }
            told = answer?.ids ?? []
        }
        expectEqual(told.count, 2)
        expectEqual(told.first, told.last)
        expectEqual(platform.charged(), 99 - 10)
        try await expectEqual(platform.breaches(), [])
    }

    // MARK: Disputes

    /// A chargeback must neither cancel a paid ticket nor leave an unpaid one valid.
    @Test(arguments: ["tok_dispute_won", "tok_dispute_lost"])
    func ticketsOfADisputedPaymentAreNotAdmitted(card: String) async throws {
        let event = try await platform.event(capacity: 2)
        let type = try await platform.type(of: event, price: 100)
        let bought = try await platform.reserve([(type, 2)], at: event, key: "r")
        let paid = try await platform.pay(bought, from: card, key: "p")
        try await expectEqual(platform.scan(paid.codes[0], nonce: "a").verdict, .valid)
        try await platform.runJobsAndCallbacks(for: 3)
        try await expectEqual(shown(bought).tickets?.map(\.ticket.status), [.suspended, .suspended])
        try await expectEqual(platform.scan(paid.codes[1], nonce: "b").verdict, .cancelled(.disputed))
        try await expectEqual(platform.tickets.types.availability(of: event).capacity.sold, 2)
        let key = TestDomain.key("back", TicketFixture.organizer)
        let id = ReservationID(bought.ids[0])
        let refused = try await platform.tickets.reservations.refund(id, RefundDraft(), once: key) { _ in
            RecordedResponse(status: 201, content: [])
        }
        expectEqual(refused.refusal, "disputed")
        try await expectEqual(platform.breaches(), [])
        try await platform.runJobsAndCallbacks(for: 3)
        let isWon = card == "tok_dispute_won"
        try await expectEqual(
            shown(bought).tickets?.map(\.ticket.status),
            isWon ? [.used, .valid] : [.cancelled, .cancelled]
        )
        try await expectEqual(platform.scan(paid.codes[1], nonce: "c").verdict, isWon ? .valid : .cancelled(.disputed))
        // The place of a guest who has checked in is not released.
        let places = try await platform.tickets.types.availability(of: event).capacity
        expectEqual(places.sold, isWon ? 2 : 1)
        expectEqual(places.available, isWon ? 0 : 1)
        try await expectEqual(platform.status(of: bought), isWon ? .paid : .refunded)
        try await expectEqual(platform.breaches(), [])
    }

    @Test(arguments: ["tok_dispute_won", "tok_dispute_lost"])
    func anEventIsCancelledWhileAPaymentIsDisputed(card: String) async throws {
        let (event, _, bought) = try await sale()
        _ = try await platform.pay(bought, from: card, key: "p")
        try await platform.runJobsAndCallbacks(for: 3)
        try await platform.bring(event, to: .cancelled)
        try await platform.runJobsAndCallbacks(for: 8)
        let seen = try await shown(bought)
        expectEqual(seen.status, .refunded)
        // The money of a won dispute belongs to the payer, and is refunded to their card.
        expectEqual(seen.payment?.refunded, card == "tok_dispute_won" ? 100 : 0)
        try await expectEqual(platform.tickets.types.availability(of: event).capacity.sold, 0)
        try await expectEqual(platform.breaches(), [])
    }
}
