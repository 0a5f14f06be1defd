import Domain
import DomainHarness
import KVStore
import ModelStore
import PaymentSandbox
import Testing

@testable import DomainCore
@testable import DomainEvents
@testable import DomainPayments

/// Ways in which payments from cards have gone wrong elsewhere. The table in ``PaymentTrapTests`` lists all traps.
@Suite struct CardTrapTests {
    private let platform = CardPlatform()

    /// The callback overtakes the answer to the request that has caused it.
    @Test func aCallbackBeforeTheAnswerSettlesOnce() async throws {
        let cause = try await platform.money.cause()
        #expect(try await platform.give([(cause, 500)], from: "tok_early", key: "g").status == 201)
        try await platform.callBack()
        #expect(try await platform.raised(by: cause) == 500)
        #expect(try await platform.breaches() == [])
    }

    /// Callbacks come twice, and in the wrong order: each only says where to look.
    @Test(arguments: ["tok_twice", "tok_reordered", "tok_late", "tok_timeout"])
    func callbacksComeTwiceAndInAnyOrder(source: String) async throws {
        let cause = try await platform.money.cause()
        let given = try await platform.give([(cause, 500)], from: source, key: "g")
        platform.model.advance(by: .seconds(3))
        let now = Int64(platform.model.estimatedNow.milliseconds)
        let events = platform.world.with { $0.dueEvents(at: now) }
        #expect(!events.isEmpty)
        for event in events.reversed() + events {
            guard case .intent(let intent) = event.object else { continue }
            try await platform.payments.heard(ofIntent: intent.id, payment: nil)
        }
        #expect(try await platform.status(of: given.ids[0]) == .succeeded)
        #expect(try await platform.raised(by: cause) == 500)
        #expect(try await platform.breaches() == [])
    }

    /// An error that is answered with 200 would stop the gateway's retries: where nobody can tell, the callback fails.
    @Test func aCallbackThatCannotBeDealtWithFails() async throws {
        let cause = try await platform.money.cause()
        try await platform.give([(cause, 500)], from: "tok_timeout", key: "g")
        let intent = "pi_x1"
        platform.behaviors.set([.requestLost])
        await #expect(throws: GatewayUnavailable.self) {
            try await platform.payments.heard(ofIntent: intent, payment: nil)
        }
        platform.model.failures = FailureOdds(noLeader: 1_000)
        await #expect(throws: TransactionError.self) {
            try await platform.payments.heard(ofIntent: intent, payment: nil)
        }
        platform.model.failures = .none
        try await platform.payments.heard(ofIntent: intent, payment: nil)
        #expect(try await platform.raised(by: cause) == 500)
    }

    /// A node knows a payment from before another one charged the card. It is told that the card was used, which says nothing about
    /// the other charge.
    @Test func aNodeThatComesTooLateEndsNoPayment() async throws {
        let cause = try await platform.money.cause()
        platform.behaviors.set([.requestLost])
        let given = try await platform.give([(cause, 500)], from: "tok_late", key: "g")
        let known = try #require(try await platform.payments.history(of: TestPlatform.donor, PageRequest()).items.first)
        #expect(known.record.intent == nil)
        #expect(try await platform.payments.refresh(known.record).status == .processing)
        #expect(try await platform.payments.refresh(known.record).status == .processing)
        try await platform.pass(8)
        #expect(try await platform.status(of: given.ids[0]) == .succeeded)
        #expect(try await platform.raised(by: cause) == 500)
        #expect(try await platform.breaches() == [])
    }

    /// A payment is begun before its event is closed, and succeeds afterwards: it still counts.
    @Test(arguments: [Event.Status.closed, .cancelled])
    func aPaymentInFlightWhenItsEventEndsStillCounts(end: Event.Status) async throws {
        let cause = try await platform.money.cause()
        let given = try await platform.give([(cause, 500)], from: "tok_late", key: "g")
        try await platform.money.bring(cause, to: end)
        #expect(try await platform.give([(cause, 500)], key: "h").refusal == "event-closed")
        try await platform.pass(8)
        #expect(try await platform.status(of: given.ids[0]) == .succeeded)
        #expect(try await platform.raised(by: cause) == 500)
        // Its organizer can give the money back.
        #expect(try await platform.refund(given.ids[0], key: "r").status == 201)
        #expect(try await platform.breaches() == [])
    }

    /// No time-out ends a payment of which nobody can tell.
    @Test func aPaymentOfWhichNobodyCanTellStaysOpen() async throws {
        let cause = try await platform.money.cause()
        platform.behaviors.set([.healthy, .responseLost])
        let given = try await platform.give([(cause, 500)], key: "g")
        #expect(given.status == 202)
        platform.model.advance(by: .seconds(40 * 86_400))
        platform.behaviors.set([.requestLost, .requestLost])
        #expect(try await platform.status(of: given.ids[0]) == .processing)
        try await platform.pass(20)
        #expect(try await platform.status(of: given.ids[0]) == .succeeded)
        #expect(try await platform.breaches() == [])
    }

    /// Money for this cluster of which the store knows nothing, as after a restored backup, is booked once.
    @Test func moneyThatBelongsToNoPaymentIsBookedOnce() async throws {
        let now = Int64(platform.model.estimatedNow.milliseconds)
        let ledger = try #require(try await platform.payments.ledger.id())
        let made = platform.world.with { book in
            let metadata = ["payment": "4711", "ledger": ledger]
            let source = SandboxCommand.create(amount: 700, currency: "USD", source: "tok_ok", metadata: metadata)
            guard case .intent(let intent) = book.perform(source, at: now) else { return "" }
            _ = book.perform(.confirm(intent: intent.id, returnURL: nil), at: now)
            return intent.id
        }
        for _ in 0..<3 { try await platform.payments.heard(ofIntent: made, payment: PaymentID(4_711)) }
        #expect(try await platform.breaches() == [])
    }

    /// The money comes when nobody wants it any more: all of it goes back to the card.
    @Test(arguments: ["tok_late", "tok_refund_fails"])
    func moneyThatComesTooLateGoesBack(source: String) async throws {
        let platform = CardPlatform(more: [ExpiredPurpose()])
        let id = TransferID(64)
        let order = CardOrder(
            payer: TestPlatform.donor,
            money: Money(500, TestPlatform.usd),
            source: source,
            for: .init(.order, id)
        )
        let concluded = try await platform.payments.take(order, once: TestPlatform.key("o")) { _, _ in
        } explaining: { _, _ in
            nil
        } answer: { payment, _ in
            RecordedResponse(status: 200, content: Array(payment.id.description.utf8))
        }
        try await platform.pass(12)
        try await platform.callBack()
        let payment = PaymentID(concluded.ids[0])
        #expect(try await platform.payments.payment(payment, for: TestPlatform.donor).refunded == 500)
        #expect(try await platform.money.available() == (source == "tok_late" ? 0 : 500))
        // The made-up purpose has no order, which verification must notice.
        let breaches = try await platform.breaches().map { "\($0)" }
        #expect(breaches.count == 1 && breaches[0].contains("the order of payment \(payment)"), "\(breaches)")
    }

    /// A purpose that never has any use for the money.
    private struct ExpiredPurpose: PaymentPurpose {
        let kind = Payment.Purpose.Kind.order

        func succeeded(_ payment: Payment) async throws -> @Sendable (Transaction) async throws -> MoneyUse {
            { _ in .tooLate }
        }

        func declined(_ payment: Payment) async throws -> @Sendable (Transaction) async throws -> Void { { _ in } }
    }
}
