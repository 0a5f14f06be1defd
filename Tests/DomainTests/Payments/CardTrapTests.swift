import Domain
import DomainHarness
import KVStore
import ModelStore
import PaymentSandbox
import TestAssertions
import Testing

@testable import DomainCore
@testable import DomainEvents
@testable import DomainPayments

/// Known pitfalls of card payments. ``PaymentTrapTests`` lists them all.
@Suite struct CardTrapTests {
    private let platform = CardFixture()

    /// The callback overtakes the response to the request that caused it.
    @Test func aCallbackBeforeTheResponseSettlesOnce() async throws {
        let cause = try await platform.money.cause()
        try await expectEqual(platform.give([(cause, 500)], from: "tok_early", key: "g").status, 201)
        try await platform.callBack()
        try await expectEqual(platform.raised(by: cause), 500)
        try await expectEqual(platform.breaches(), [])
    }

    /// A callback only identifies the object to fetch.
    @Test(arguments: ["tok_twice", "tok_reordered", "tok_late", "tok_timeout"])
    func duplicateAndReorderedCallbacksSettleOnce(source: String) async throws {
        let cause = try await platform.money.cause()
        let given = try await platform.give([(cause, 500)], from: source, key: "g")
        platform.model.advance(by: .seconds(3))
        let now = Int64(platform.model.estimatedNow.milliseconds)
        let events = platform.world.with { $0.dueEvents(at: now) }
        expect(!events.isEmpty)
        for event in events.reversed() + events {
            guard case .intent(let intent) = event.object else { continue }
            try await platform.payments.heard(ofIntent: intent.id, payment: nil)
        }
        try await expectEqual(platform.status(of: given.ids[0]), .succeeded)
        try await expectEqual(platform.raised(by: cause), 500)
        try await expectEqual(platform.breaches(), [])
    }

    /// A 200 would stop the gateway's retries, so the callback must fail while the outcome is unknown.
    @Test func anUnprocessedCallbackFails() async throws {
        let cause = try await platform.money.cause()
        try await platform.give([(cause, 500)], from: "tok_timeout", key: "g")
        let intent = "pi_x1"
        platform.behaviors.set([.requestLost])
        await expectThrows(GatewayUnavailable.self) {
            try await platform.payments.heard(ofIntent: intent, payment: nil)
        }
        platform.model.failures = FailureOdds(noLeader: 1_000)
        await expectThrows(TransactionError.self) {
            try await platform.payments.heard(ofIntent: intent, payment: nil)
        }
        platform.model.failures = .none
        try await platform.payments.heard(ofIntent: intent, payment: nil)
        try await expectEqual(platform.raised(by: cause), 500)
    }

    /// One node read the payment before another charged the card. The gateway reports the card as used, which implies
    /// nothing about that charge's outcome.
    @Test func aNodeWithAStaleRecordDoesNotDeclineThePayment() async throws {
        let cause = try await platform.money.cause()
        platform.behaviors.set([.requestLost])
        let given = try await platform.give([(cause, 500)], from: "tok_late", key: "g")
        let known = try require(try await platform.payments.history(of: TestDomain.donor, PageRequest()).items.first)
        expectNil(known.record.intent)
        try await expectEqual(platform.payments.refresh(known.record).status, .processing)
        try await expectEqual(platform.payments.refresh(known.record).status, .processing)
        try await platform.runJobsEachSecond(for: 8)
        try await expectEqual(platform.status(of: given.ids[0]), .succeeded)
        try await expectEqual(platform.raised(by: cause), 500)
        try await expectEqual(platform.breaches(), [])
    }

    /// A payment is begun before its event is closed, and succeeds afterwards: it still counts.
    @Test(arguments: [Event.Status.closed, .cancelled])
    func aPaymentInFlightWhenItsEventEndsStillCounts(end: Event.Status) async throws {
        let cause = try await platform.money.cause()
        let given = try await platform.give([(cause, 500)], from: "tok_late", key: "g")
        try await platform.money.bring(cause, to: end)
        try await expectEqual(platform.give([(cause, 500)], key: "h").refusal, "event-closed")
        try await platform.runJobsEachSecond(for: 8)
        try await expectEqual(platform.status(of: given.ids[0]), .succeeded)
        try await expectEqual(platform.raised(by: cause), 500)
        // The organizer can still refund it.
        try await expectEqual(platform.refund(given.ids[0], key: "r").status, 201)
        try await expectEqual(platform.breaches(), [])
    }

    @Test func aPaymentWithAnUnknownOutcomeNeverTimesOut() async throws {
        let cause = try await platform.money.cause()
        platform.behaviors.set([.healthy, .responseLost])
        let given = try await platform.give([(cause, 500)], key: "g")
        expectEqual(given.status, 202)
        platform.model.advance(by: .seconds(40 * 86_400))
        platform.behaviors.set([.requestLost, .requestLost])
        try await expectEqual(platform.status(of: given.ids[0]), .processing)
        try await platform.runJobsEachSecond(for: 20)
        try await expectEqual(platform.status(of: given.ids[0]), .succeeded)
        try await expectEqual(platform.breaches(), [])
    }

    /// A charge of this cluster has no record in the store, as after a restore.
    @Test func anUnmatchedChargeIsBookedOnce() async throws {
        let now = Int64(platform.model.estimatedNow.milliseconds)
        let ledger = try await platform.payments.ledger.id()
        let made = platform.world.with { book in
            let metadata = ["payment": "4711", "ledger": ledger]
            let source = SandboxCommand.create(amount: 700, currency: "USD", source: "tok_ok", metadata: metadata)
            guard case .intent(let intent) = book.perform(source, at: now) else { return "" }
            _ = book.perform(.confirm(intent: intent.id, returnURL: nil), at: now)
            return intent.id
        }
        for _ in 0..<3 { try await platform.payments.heard(ofIntent: made, payment: PaymentID(4_711)) }
        try await expectEqual(platform.breaches(), [])
    }

    /// The payment succeeds after its purpose has expired.
    @Test(arguments: ["tok_late", "tok_refund_fails"])
    func aLatePaymentIsRefundedInFull(source: String) async throws {
        let platform = CardFixture(more: [ExpiredPurpose()])
        let id = TransferID(64)
        let order = CardOrder(
            payer: TestDomain.donor,
            money: Money(500, TestDomain.usd),
            source: source,
            for: .init(.order, id)
        )
        let concluded = try await platform.payments.take(order, once: TestDomain.key("o")) { _, _ in
        } explaining: { _, _ in
            nil
        } answer: { payment, _ in
            RecordedResponse(status: 200, content: Array(payment.id.description.utf8))
        }
        try await platform.runJobsEachSecond(for: 12)
        try await platform.callBack()
        let payment = PaymentID(concluded.ids[0])
        try await expectEqual(platform.payments.payment(payment, for: TestDomain.donor).refunded, 500)
        try await expectEqual(platform.money.available(), source == "tok_late" ? 0 : 500)
        // The made-up purpose has no order, which verification must notice.
        let breaches = try await platform.breaches().map { "\($0)" }
        try requireComparison(breaches.count, ==, 1, "\(breaches)")
        expectContains(breaches[0], "the order of payment \(payment)", "\(breaches)")
    }

    /// Rejects every payment as too late.
    private struct ExpiredPurpose: PaymentPurpose {
        let kind = Payment.Purpose.Kind.order

        func succeeded(_ payment: Payment) async throws -> @Sendable (Transaction) async throws -> MoneyUse {
            { _ in .tooLate }
        }

        func declined(_ payment: Payment) async throws -> @Sendable (Transaction) async throws -> Void { { _ in } }
    }
}
