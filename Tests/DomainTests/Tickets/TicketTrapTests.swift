import Domain
import KVStore
import ModelStore
import PaymentSandbox
import TestAssertions
import Testing

@testable import DomainAccounts
@testable import DomainCore
@testable import DomainHarness
@testable import DomainTickets

/// Known pitfalls of ticket shops, and their tests. ``PaymentTrapTests`` has the same table for gifts and top-ups.
///
/// | trap | test |
/// | --- | --- |
/// | retry with a new key after a timeout | `CardSaleTests.aPaymentInFlightBlocksOtherPaymentsAndKeepsThePlaces` |
/// | key bound to the reservation, not the attempt | `CardSaleTests.afterADeclinedCardThePlacesCanStillBePaid` |
/// | ids minted inside a handler break replay, check-then-record race | ``fiftyCopiesOfAPaymentAreOneCharge()`` |
/// | callback before the response, twice, or in the wrong order | `CardSaleTests.everyCardReachesAFinalStatusWithoutPolling` |
/// | lock skipped "for speed" oversells | `TicketSaleTests.twoHundredBuyersGetFiftyPlacesAndNoMore` |
/// | hold expires during capture | `CardSaleTests.aLatePaymentRetakesThePlacesOrIsRefunded` |
/// | promo budget race | ``concurrentReservationsRespectThePromoBudget()``, ``aLatePaymentCannotUseAnExhaustedPromoCode()`` |
/// | refund of a duplicate payment kills a valid ticket | ``aDuplicatePaymentIsRefundedAndTheTicketStaysValid()`` |
/// | second partial refund refused | `CardSaleTests.refundsGoToTheOriginalCard` |
/// | concurrent refunds exceed the capture | ``concurrentRefundsNeverExceedThePayment()`` |
/// | event cancelled with payments in flight | `CardSaleTests.aCancelledEventRefundsEveryPayment` |
/// | two thank-yous for one purchase | ``aBuyerIsNotifiedOnce()`` |
/// | timer fires after the state moved on | ``aStaleHoldTimerHasNoEffect()`` |
/// | compensation itself fails | `CardSaleTests.aLatePaymentRetakesThePlacesOrIsRefunded` |
/// | currency mismatch | API: `aTicketTypeUpdateRequiresTheCurrentVersion` |
/// | totals drifting from lists | `TicketVerificationTests`; every test here compares them |
@Suite struct TicketTrapTests {
    private let platform = TicketFixture(ModelBackend(), TicketSettings(holdSeconds: 10, paymentSeconds: 5))
    private let buyer = TicketFixture.buyer

    @Test func fiftyCopiesOfAPaymentAreOneCharge() async throws {
        let event = try await platform.event(capacity: 2)
        let type = try await platform.type(of: event, price: 100)
        let held = try await platform.reserve([(type, 2)], at: event, key: "r")
        let concluded = try await withThrowingTaskGroup(of: IdempotentResult.self) { group in
            for _ in 0..<50 { group.addTask { try await platform.pay(held, from: "tok_ok", key: "p") } }
            return try await group.reduce(into: [IdempotentResult]()) { $0.append($1) }
        }
        expectEqual(Set(concluded.map(\.conclusion)).count, 1)
        // A copy that finds another's confirmation in flight records 202 as the response of all.
        expect(concluded[0].status == 202 || concluded[0].codes.count == 2)
        try await platform.runJobsAndCallbacks(for: 4)
        try await expectEqual(platform.status(of: held), .paid)
        try await expectEqual(platform.tickets.holders.list(of: buyer, PageRequest()).items.count, 2)
        expectEqual(platform.charged(), 198)
        try await expectEqual(platform.breaches(), [])
    }

    @Test func concurrentReservationsRespectThePromoBudget() async throws {
        let event = try await platform.event()
        let type = try await platform.type(of: event, price: 100)
        try await promo(event, budget: 100)
        let outcomes = try await withThrowingTaskGroup(of: String.self) { group in
            for user in 1...30 as ClosedRange<UInt64> {
                group.addTask {
                    let reserved = try await platform.reserve([(type, 1)], at: event, by: UserID(user), key: "r") {
                        $0.promoCode = "half"
                    }
                    return reserved.refusal ?? "reserved"
                }
            }
            return try await group.reduce(into: [String: Int]()) { $0[$1, default: 0] += 1 }
        }
        expectEqual(outcomes, ["reserved": 2, "promo-exhausted": 28])
        try await expectEqual(platform.breaches(), [])
    }

    private func promo(_ event: EventID, budget: Int64) async throws {
        let code = PromoCode("Half", for: event, discount: .percent(50), budget: budget, ticketLimit: nil)
        _ = try await platform.tickets.promoCodes.make(code, by: TicketFixture.organizer, once: nil) { _ in
            RecordedResponse(status: 201, content: [])
        }
    }

    /// Pays by card, and lets the hold expire before the gateway responds.
    private func payTooLate(_ held: IdempotentResult) async throws {
        platform.behaviors.set([.healthy, .responseLost])
        try await expectEqual(platform.pay(held, from: "tok_ok", key: "late").status, 202)
        platform.behaviors.set(Array(repeating: .requestLost, count: 1_000))
        platform.model.advance(by: .seconds(16))
        try await platform.runJobs()
        try await expectEqual(platform.status(of: held), .expired)
        platform.behaviors.set([])
    }

    @Test func aLatePaymentCannotUseAnExhaustedPromoCode() async throws {
        let event = try await platform.event()
        let type = try await platform.type(of: event, price: 100)
        try await promo(event, budget: 50)
        let held = try await platform.reserve([(type, 1)], at: event, key: "r") { $0.promoCode = "half" }
        try await payTooLate(held)
        let other = try await platform.reserve([(type, 1)], at: event, by: UserID(8), key: "r") {
            $0.promoCode = "half"
        }
        expectEqual(other.status, 201)
        try await platform.runJobsAndCallbacks(for: 8)
        try await expectEqual(platform.status(of: held), .expired)
        expectEqual(platform.charged(), 0)
        try await expectEqual(platform.breaches(), [])
    }

    /// A buyer believes that the first payment was lost, and pays for the last place again.
    @Test func aDuplicatePaymentIsRefundedAndTheTicketStaysValid() async throws {
        let event = try await platform.event(capacity: 1)
        let type = try await platform.type(of: event, price: 100)
        let first = try await platform.reserve([(type, 1)], at: event, key: "a")
        try await payTooLate(first)
        let second = try await platform.reserve([(type, 1)], at: event, key: "b")
        let paid = try await platform.pay(second, from: "tok_ok", key: "p")
        expectEqual(paid.status, 200)
        try await platform.runJobsAndCallbacks(for: 8)
        try await expectEqual(platform.status(of: first), .expired)
        try await expectEqual(platform.status(of: second), .paid)
        try await expectEqual(platform.scan(paid.codes[0], nonce: "a").verdict, .valid)
        expectEqual(platform.charged(), 98)
        try await expectEqual(platform.breaches(), [])
    }

    @Test func concurrentRefundsNeverExceedThePayment() async throws {
        let event = try await platform.event(capacity: 4)
        let type = try await platform.type(of: event, price: 250)
        let held = try await platform.reserve([(type, 4)], at: event, key: "r")
        try await expectEqual(platform.pay(held, from: "tok_ok", key: "p").status, 200)
        let id = ReservationID(held.ids[0])
        let refunded = try await withThrowingTaskGroup(of: Int64.self) { group in
            for number in 0..<10 {
                group.addTask {
                    let key = TestDomain.key("\(number)", TicketFixture.organizer)
                    let reservations = platform.tickets.reservations
                    // A refund that keeps losing conflicts is rejected as overloaded, and retried.
                    for _ in 0..<20 {
                        do {
                            let back = try await reservations.refund(id, RefundDraft(amount: 300), once: key) { _ in
                                RecordedResponse(status: 201, content: [])
                            }
                            return back.refusal == nil ? 300 : 0
                        } catch TransactionError.overloaded {}
                    }
                    return 0
                }
            }
            return try await group.reduce(0, +)
        }
        expectEqual(refunded, 900)
        expectEqual(platform.charged(), 1_000 - 10 - 900)
        try await expectEqual(platform.breaches(), [])
    }

    @Test func aBuyerIsNotifiedOnce() async throws {
        let accounts = Accounts(platform.services, secrets: SeededSecrets())
        let name = try require(Username("ada"))
        let profile = Profile(name: "Ada", email: "ada@example.org")
        let ada = try await accounts.signUp(.init(username: name, passwordHash: "", profile: profile)).record.id
        let event = try await platform.event(capacity: 2)
        let type = try await platform.type(of: event, price: 100)
        let held = try await platform.reserve([(type, 1)], at: event, by: ada, key: "r")
        try await expectEqual(platform.pay(held, from: "tok_twice", by: ada, key: "p").status, 202)
        try await platform.runJobsAndCallbacks(for: 8)
        func kinds() async throws -> [String] {
            let all = try await platform.notifications.inbox.list(of: ada, PageRequest()).items.map(\.kind)
            return all.filter { $0.hasPrefix("tickets") || $0 == "refund" }
        }
        try await expectEqual(kinds(), ["tickets"])
        _ = try await platform.tickets.reservations.refund(
            ReservationID(held.ids[0]),
            RefundDraft(),
            once: TestDomain.key("back", TicketFixture.organizer)
        ) { _ in RecordedResponse(status: 201, content: []) }
        try await platform.runJobsAndCallbacks(for: 8)
        try await expectEqual(kinds(), ["tickets-refunded", "tickets"])
    }

    /// The hold's first timer is due while a payment is under way, and again after it was declined.
    @Test func aStaleHoldTimerHasNoEffect() async throws {
        let event = try await platform.event(capacity: 1)
        let type = try await platform.type(of: event, price: 100)
        let held = try await platform.reserve([(type, 1)], at: event, key: "r") { $0.holdSeconds = 4 }
        _ = try await platform.pay(held, from: "tok_late_declined", key: "a")
        try await platform.runJobsAndCallbacks(for: 3)
        try await expectEqual(platform.status(of: held), .held)
        try await expectEqual(platform.pay(held, from: "tok_late", key: "b").status, 202)
        try await platform.runJobsAndCallbacks(for: 5)
        try await expectEqual(platform.status(of: held), .paid)
        try await platform.runJobsAndCallbacks(for: 10)
        try await expectEqual(platform.status(of: held), .paid)
        try await expectEqual(platform.breaches(), [])
    }
}
