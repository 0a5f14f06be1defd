import Domain
import DomainHarness
import KVStore
import ModelStore
import PaymentSandbox
import TestAssertions
import Testing

@testable import DomainCore
@testable import DomainPayments

/// When a confirmation is sent, and when a payment may be called declined.
@Suite struct ConfirmationTests {
    private let platform = CardFixture()
    private static let refusedKey = SandboxClient.Behavior.refusing(GatewayError(.keyRefused, "Expired API Key"))

    private func payment() async throws -> Payment {
        try require(try await platform.payments.history(of: TestDomain.donor, PageRequest()).items.first).record
    }

    @Test func aConfirmationIsNotRepeatedWhileItMayBeInFlight() async throws {
        let cause = try await platform.money.cause()
        platform.behaviors.set([.healthy, .requestLost])
        let given = try await platform.give([(cause, 500)], key: "g")
        let intent = try require(try await payment().intent)
        for _ in 0..<3 {
            try await platform.payments.heard(ofIntent: intent, payment: nil)
            try await expectEqual(platform.status(of: given.ids[0]), .processing)
            try await platform.runJobsEachSecond(for: 6)
        }
        expectEmpty(platform.world.charges())
        try await platform.runJobsEachSecond(for: 10)
        try await expectEqual(payment().status, .succeeded)
        try await expectEqual(payment().confirmation?.number, 2)
    }

    /// The first request is lost before or after the intent is stored.
    @Test(arguments: [0, 1])
    func nothingIsChargedAfterThirtyMinutes(answered: Int) async throws {
        let cause = try await platform.money.cause()
        platform.behaviors.set(Array(repeating: .healthy, count: answered) + [.requestLost])
        try await expectEqual(platform.give([(cause, 500)], key: "g").status, 202)
        platform.model.advance(by: .seconds(30 * 60))
        try await platform.runJobsEachSecond(for: 2)
        try await expectEqual(payment().cause, .timedOut)
        expectEmpty(platform.world.charges())
        try await expectEqual(platform.breaches(), [])
    }

    @Test func aChargeWhoseResponseWasLostStaysProcessingWhileTheKeyIsRefused() async throws {
        let cause = try await platform.money.cause()
        platform.behaviors.set([.healthy, .responseLost])
        try await platform.give([(cause, 500)], key: "g")
        platform.world.expireKey()
        platform.model.advance(by: .seconds(3_600))
        try await platform.runJobsEachSecond(for: 2)
        try await expectEqual(payment().status, .processing)
        platform.world.renewKey()
        try await platform.runJobsEachSecond(for: 40)
        try await expectEqual(platform.raised(by: cause), 500)
    }

    @Test func aKeyThatIsRefusedAtTheOnlyConfirmationEndsThePayment() async throws {
        let cause = try await platform.money.cause()
        platform.behaviors.set([.healthy, Self.refusedKey])
        await expectThrows(GatewayUnavailable.self) { try await platform.give([(cause, 500)], key: "g") }
        try await platform.runJobsEachSecond(for: 30)
        try await expectEqual(payment().cause, .unavailable)
        expectEmpty(platform.world.charges())
    }

    @Test func aKeyThatIsRefusedAtALaterConfirmationDoesNot() async throws {
        let cause = try await platform.money.cause()
        platform.behaviors.set([.healthy, .requestLost, .healthy, Self.refusedKey])
        try await platform.give([(cause, 500)], key: "g")
        platform.model.advance(by: .seconds(21))
        try await expectEqual(platform.payments.refresh(payment()).status, .processing)
        try await expectEqual(payment().confirmation?.number, 2)
    }

    /// The limit applies in the account's currency, so only the gateway knows it exactly.
    @Test func anAmountThatTheGatewayRefusesIsNoDecline() async throws {
        let cause = try await platform.money.cause()
        platform.behaviors.set([.refusing(GatewayError(.amountTooSmall, "Amount must convert to at least 50 cents."))])
        let error = await expectThrows(DomainError.self) { try await platform.give([(cause, 55)], key: "g") }
        expectEqual(error?.faults.map(\.code), ["unsupported-amount"])
        try await expectEqual(platform.breaches(), [])
    }

    @Test func aSessionWhoseResponseWasLostIsNeverShown() async throws {
        platform.behaviors.set([.responseLost])
        let source = CardSource.checkout(returnURL: "https://example.org")
        _ = try await platform.topUps.take(Money(500, TestDomain.usd), by: source, once: TestDomain.key("t")) { _ in
            RecordedResponse(status: 202, content: [])
        }
        let stale = try await payment()
        expectNil(stale.nextAction)
        try await platform.runJobsEachSecond(for: 6)
        // A node whose claim has expired creates a third, which is ignored too.
        let checkout = try require(stale.checkout)
        let late = await platform.payments.requestSession(
            for: stale,
            checkout,
            statementName: nil,
            timeout: .seconds(3)
        )
        let shown = try await platform.payments.settle(stale, late) { payment, _ in payment }.value
        let sessions = platform.world.sessions().map(\.id)
        try requireComparison(sessions.count, ==, 3)
        expectEqual(shown.checkout?.session, sessions[1])
        expectEqual(shown.nextAction?.hasSuffix(sessions[1]), true)
    }

    @Test func clientsCannotSpendTheJobsBudgetForPolls() async {
        let monitor = platform.payments.monitor
        let now = platform.services.now
        var admitted = 0
        for _ in 0..<500 { if await monitor.admitPoll(by: .client, at: now) { admitted += 1 } }
        for _ in 0..<500 {
            if await monitor.admitPoll(by: .client, at: now.advanced(by: .seconds(1))) { admitted += 1 }
        }
        expectEqual(admitted, 110)
        expect(await monitor.admitPoll(by: .job, at: now))
    }
}
