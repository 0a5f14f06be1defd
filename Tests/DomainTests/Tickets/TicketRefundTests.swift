import Domain
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import DomainCore
@testable import DomainTickets

/// A refund returns money and places together, exactly once.
@Suite struct TicketRefundTests {
    private let platform = TicketFixture()
    private let buyer = TicketFixture.buyer
    private let organizer = TicketFixture.organizer

    private func refund(
        _ bought: IdempotentResult,
        _ draft: RefundDraft = RefundDraft(),
        by user: UserID,
        key: String
    ) async throws -> IdempotentResult {
        let id = ReservationID(bought.ids[0])
        let key = TestDomain.key(key, user, route: "POST /v1/reservations/\(id)/refunds")
        return try await platform.tickets.reservations.refund(id, draft, once: key) { refund in
            RecordedResponse(status: 201, content: Array("\(refund.part.amount) \(refund.part.tickets.count)".utf8))
        }
    }

    /// Three tickets at 100 each, refundable for a day.
    private func sale() async throws -> (
        event: EventID, type: TicketTypeID, bought: IdempotentResult, tickets: [TicketID]
    ) {
        let event = try await platform.event(capacity: 5)
        let until = try await platform.services.database.snapshot().timestamp.instant.advanced(by: .seconds(86_400))
        let type = try await platform.type(of: event, price: 100) { $0.refundableUntil = until }
        try await platform.fund(buyer, 1_000)
        let bought = try await platform.buy([(type, 3)], at: event)
        let shown = try await platform.tickets.reservations.reservation(ReservationID(bought.ids[0]), for: buyer)
        return (event, type, bought, shown.reservation.tickets)
    }

    @Test func returnedTicketsAreRefundedAndOnSaleAgain() async throws {
        let (event, _, bought, tickets) = try await sale()
        let one = RefundDraft(tickets: [tickets[0]])
        try await expectEqual(refund(bought, one, by: buyer, key: "a").ids, [100, 1])
        expect(try await refund(bought, one, by: buyer, key: "a").isReplay)
        try await expectEqual(refund(bought, one, by: buyer, key: "b").refusal, "not-refundable")
        try await expectEqual(platform.available(), 800)
        try await expectEqual(platform.scan(bought.codes[0], nonce: "a").verdict, .cancelled(.refunded))
        try await expectEqual(platform.scan(bought.codes[1], nonce: "b").verdict, .valid)
        try await expectEqual(platform.tickets.types.availability(of: event).capacity.available, 3)
        try await expectEqual(platform.breaches(), [])
        // Only the organizer can refund a used ticket, and its place is not released.
        try await expectEqual(refund(bought, by: buyer, key: "c").refusal, "not-refundable")
        try await expectEqual(refund(bought, by: organizer, key: "d").ids, [200, 2])
        try await expectEqual(platform.available(), 1_000)
        try await expectEqual(platform.tickets.types.availability(of: event).capacity.available, 4)
        try await expectEqual(platform.status(of: bought), .refunded)
        try await expectEqual(platform.breaches(), [])
        try await platform.runJobs()
    }

    @Test func oneConcurrentRefundSucceeds() async throws {
        let (_, _, bought, _) = try await sale()
        let outcomes = try await withThrowingTaskGroup(of: String.self) { group in
            for number in 0..<20 {
                group.addTask { try await refund(bought, by: buyer, key: "\(number)").refusal ?? "refunded" }
            }
            return try await group.reduce(into: [String: Int]()) { $0[$1, default: 0] += 1 }
        }
        expectEqual(outcomes, ["refunded": 1, "not-refundable": 19])
        try await expectEqual(platform.available(), 1_000)
        try await expectEqual(platform.breaches(), [])
    }

    @Test func aRaceOfRefundAndScanHasOneWinner() async throws {
        let (_, _, bought, tickets) = try await sale()
        for (number, code) in bought.codes.enumerated() {
            let draft = RefundDraft(tickets: [tickets[number]])
            async let refunded = refund(bought, draft, by: buyer, key: "\(number)").refusal == nil
            async let scanned = platform.scan(code, nonce: "a").verdict == .valid
            let isRefunded = try await refunded
            let isIn = try await scanned
            expectComparison(isRefunded, !=, isIn)
        }
        try await expectEqual(platform.breaches(), [])
    }

    @Test func organizersRefundAmountsWithoutCancellingTickets() async throws {
        let (_, _, bought, _) = try await sale()
        try await expectEqual(refund(bought, RefundDraft(amount: 50), by: organizer, key: "a").ids, [50, 0])
        try await expectEqual(
            refund(bought, RefundDraft(amount: 251), by: organizer, key: "b").refusal,
            "refund-too-large"
        )
        await expectThrows(DomainError.forbidden) {
            try await refund(bought, RefundDraft(amount: 1), by: buyer, key: "c")
        }
        await expectThrows(DomainError.notFound) { try await refund(bought, by: UserID(8), key: "d") }
        try await expectEqual(platform.scan(bought.codes[0], nonce: "a").verdict, .valid)
        try await expectEqual(refund(bought, by: organizer, key: "e").ids, [250, 3])
        try await expectEqual(platform.available(), 1_000)
        try await expectEqual(platform.breaches(), [])
    }

    @Test func buyersCanRefundOnlyUntilTheDeadline() async throws {
        let (event, type, bought, _) = try await sale()
        platform.model.advance(by: .seconds(86_400))
        try await expectEqual(refund(bought, by: buyer, key: "a").refusal, "not-refundable")
        try await platform.change(type, of: event) { $0.refundableUntil = .latest }
        try await expectEqual(refund(bought, by: buyer, key: "b").status, 201)
    }

    // MARK: Cancelled events

    /// More reservations than a job handles in one commit.
    @Test func cancellingAnEventRefundsEveryBuyerOnce() async throws {
        let event = try await platform.event()
        let paid = try await platform.type(of: event, price: 10)
        let free = try await platform.type(of: event)
        for number in 1...130 as ClosedRange<UInt64> {
            let user = UserID(1_000 + number)
            try await platform.fund(user, 25)
            if number % 5 == 0 {
                _ = try await platform.reserve([(paid, 1)], at: event, by: user, key: "held")
            } else {
                _ = try await platform.buy([(paid, 2), (free, 1)], at: event, by: user)
            }
        }
        try await platform.bring(event, to: .cancelled)
        try await expectEqual(platform.reserve([(free, 1)], at: event, key: "late").refusal, "event-closed")
        try await platform.runJobs()
        for number in 1...130 as ClosedRange<UInt64> {
            let user = UserID(1_000 + number)
            try await expectEqual(platform.available(user), 25)
            let own = try await platform.tickets.reservations.list(of: user, PageRequest()).items
            expectEqual(own.map(\.status), [number % 5 == 0 ? .cancelled : .refunded])
        }
        let places = try await platform.tickets.types.availability(of: event).capacity
        expectEqual(places.held, 0)
        expectEqual(places.sold, 0)
        try await expectEqual(platform.breaches(), [])
    }

    /// Two jobs then end the hold. Both are in the holder's home, and share a commit if they are due together.
    @Test func aHoldIsReleasedOnceIfCancellationAndExpiryCoincide() async throws {
        let event = try await platform.event(capacity: 100)
        let type = try await platform.type(of: event, price: 10)
        for number in 1...50 as ClosedRange<UInt64> {
            let user = UserID(1_000 + number)
            _ = try await platform.reserve([(type, 1)], at: event, by: user, key: "held") { $0.holdSeconds = 60 }
        }
        try await platform.bring(event, to: .cancelled)
        platform.model.advance(by: .seconds(61))
        try await platform.runJobs()
        let places = try await platform.tickets.types.availability(of: event).capacity
        expectEqual(places.held, 0)
        expectEqual(places.available, 100)
        try await expectEqual(platform.breaches(), [])
    }

    @Test func theLimitOnPartialRefundsAllowsAFinalRefund() async throws {
        let (event, _, bought, _) = try await sale()
        let part = RefundDraft(amount: 1)
        for number in 0..<200 {
            try await expectEqual(refund(bought, part, by: organizer, key: "\(number)").status, 201)
        }
        try await expectEqual(refund(bought, part, by: organizer, key: "more").refusal, "not-refundable")
        try await platform.bring(event, to: .cancelled)
        try await platform.runJobs()
        try await expectEqual(platform.available(), 1_000)
        try await expectEqual(platform.status(of: bought), .refunded)
        try await expectEqual(platform.breaches(), [])
    }

    @Test func theLimitOnPartialRefundsHoldsAfterAllTicketsHaveEnded() async throws {
        let (_, _, bought, tickets) = try await sale()
        _ = try await refund(bought, RefundDraft(tickets: tickets, amount: 0), by: organizer, key: "end")
        let part = RefundDraft(amount: 1)
        for number in 1..<200 {
            try await expectEqual(refund(bought, part, by: organizer, key: "\(number)").status, 201)
        }
        try await expectEqual(refund(bought, part, by: organizer, key: "more").refusal, "not-refundable")
        try await expectEqual(refund(bought, RefundDraft(amount: 101), by: organizer, key: "rest").status, 201)
    }

    @Test func aRefundRepaysItsOwnTicketBeforeOneThatEndedWithoutMoney() async throws {
        let event = try await platform.event(capacity: 5)
        let dinner = try await platform.type(of: event, price: 100) { $0.valueReceived = 80 }
        let concert = try await platform.type(of: event, price: 100) { $0.valueReceived = 10 }
        try await platform.fund(buyer, 200)
        let bought = try await platform.buy([(dinner, 1), (concert, 1)], at: event)
        let id = ReservationID(bought.ids[0])
        let held = try await platform.tickets.reservations.reservation(id, for: buyer).reservation
        _ = try await refund(bought, RefundDraft(tickets: [held.tickets[0]], amount: 0), by: organizer, key: "a")
        _ = try await refund(bought, RefundDraft(tickets: [held.tickets[1]]), by: organizer, key: "b")
        let ended = try await platform.tickets.reservations.reservation(id, for: buyer).reservation
        let snapshot = try await platform.services.database.snapshot()
        let sales = try await snapshot.sales([ended], of: platform.events.event(event).record)
        expectEqual(sales[0].valuedPlaces.filter { $0.count > 0 }.map(\.type), [held.items[0].type])
    }

    @Test func onlyAnOrganizerEndsATicketIfAnAdvanceMayHaveRepaidAKeptPrice() async throws {
        let event = try await platform.event(capacity: 5)
        let concert = try await platform.type(of: event, price: 25)
        let dinner = try await platform.type(of: event, price: 100) { $0.refundableUntil = .latest }
        try await platform.fund(buyer, 125)
        let bought = try await platform.buy([(concert, 1), (dinner, 1)], at: event)
        let id = ReservationID(bought.ids[0])
        let held = try await platform.tickets.reservations.reservation(id, for: buyer).reservation
        _ = try await refund(bought, RefundDraft(tickets: [held.tickets[0]], amount: 0), by: organizer, key: "a")
        _ = try await refund(bought, RefundDraft(amount: 100), by: organizer, key: "b")

        let second = RefundDraft(tickets: [held.tickets[1]])
        try await expectEqual(refund(bought, second, by: buyer, key: "c").refusal, "not-refundable")
        try await expectEqual(refund(bought, second, by: organizer, key: "d").status, 201)

        // The remaining money has bought the ticket whose price was kept.
        let ended = try await platform.tickets.reservations.reservation(id, for: buyer).reservation
        let snapshot = try await platform.services.database.snapshot()
        let sales = try await snapshot.sales([ended], of: platform.events.event(event).record)
        expectEqual(sales[0].valuedPlaces.filter { $0.count > 0 }.map(\.type), [concert])
    }

    // MARK: Promo codes

    private func promo(
        _ event: EventID,
        _ discount: PromoCode.Discount,
        budget: Int64? = nil,
        tickets: Int64? = nil
    ) async throws {
        let code = PromoCode("Summer", for: event, discount: discount, budget: budget, ticketLimit: tickets)
        let made = try await platform.tickets.promoCodes.make(code, by: organizer, once: nil) { _ in
            RecordedResponse(status: 201, content: [])
        }
        expectEqual(made.status, 201)
    }

    @Test func aPromoCodeIsLimitedByItsBudget() async throws {
        let event = try await platform.event()
        let type = try await platform.type(of: event, price: 333)
        try await platform.fund(buyer, 10_000)
        try await promo(event, .percent(10), budget: 100)
        func reserve(_ count: Int64, _ key: String) async throws -> IdempotentResult {
            try await platform.reserve([(type, count)], at: event, key: key) { $0.promoCode = "SUMMER" }
        }
        let first = try await reserve(2, "a")
        try await expectEqual(platform.pay(first, key: "a").status, 200)
        try await expectEqual(platform.available(), 10_000 - 600)
        try await expectEqual(reserve(2, "b").refusal, "promo-exhausted")
        try await expectEqual(reserve(1, "c").status, 201)
        try await expectEqual(reserve(1, "d").refusal, "promo-exhausted")
        // An expired hold returns its share of the budget.
        try await platform.runJobsNowAndAfter(.seconds(700))
        try await expectEqual(reserve(1, "e").status, 201)
        let used = try await platform.tickets.promoCodes.list(of: event, for: organizer, PageRequest()).items[0]
        expectEqual(used.discount, 99)
        expectEqual(used.tickets, 3)
        try await expectEqual(platform.breaches(), [])
    }

    @Test func anInvalidCodeIsReportedAsUnknown() async throws {
        let event = try await platform.event()
        let type = try await platform.type(of: event, price: 333)
        try await promo(event, .amount(1_000), tickets: 2)
        for code in ["winter", "summer "] {
            let error = await expectThrows(DomainError.self) {
                try await platform.reserve([(type, 1)], at: event, key: "a") { $0.promoCode = code }
            }
            expectEqual(error?.faults.first?.code, "unknown-promo-code")
        }
        // A discount is at most the price: the places are free, and sold at once.
        let free = try await platform.reserve([(type, 2)], at: event, key: "a") { $0.promoCode = "summer" }
        expectEqual(free.codes.count, 2)
        try await expectEqual(platform.breaches(), [])
    }
}
