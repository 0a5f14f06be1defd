import Domain
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import DomainCore
@testable import DomainDonations
@testable import DomainEvents

/// Known pitfalls of payment systems, and their tests.
///
/// | trap | test |
/// | --- | --- |
/// | retry with a new key after a timeout | ``aLostResponseIsReplayed()``: the outcome can be looked up first; API: `anUnknownOutcomeHasALocationToPoll` |
/// | key bound to the order, not the attempt | ``theSameGiftUnderANewKeyIsASecondGift()``; `GatewayTrapTests.aDeclinedTopUpCanBeRetriedWithANewKey` |
/// | ids minted inside a handler break replay | ``aReplayReturnsTheOriginalIDs()`` |
/// | check-then-record race | ``fiftyCopiesOfARequestHaveOneEffectAndOneResponse()``; `GatewayTrapTests.fiftyCopiesOfATopUpAreOneCharge` |
/// | gateway result before the response to the request | `GatewayTrapTests.aSettlementBeforeTheResponseCountsOnce` |
/// | gateway result twice, or in the wrong order | `GatewayTrapTests.theFirstFinalStatusOfATopUpWins` |
/// | callback before the response | `CardTrapTests.aCallbackBeforeTheResponseSettlesOnce` |
/// | callback duplicated, or in the wrong order | `CardTrapTests.duplicateAndReorderedCallbacksSettleOnce` |
/// | an error swallowed with 200 stops the gateway's retries | `CardTrapTests.anUnprocessedCallbackFails`; API: `GatewayCallbackTests` |
/// | second partial refund refused | `RefundTests.partialRefundsSucceedUpToTheTotal` |
/// | concurrent refunds exceed the capture | `RefundTests.concurrentRefundsNeverExceedThePayment` |
/// | timer fires after the state moved on | the same; `ReconciliationTests.aLatePaymentSettlesWithoutPolling` |
/// | clock jump expires every hold | `ReconciliationTests.anUndecidedPaymentNeverTimesOut` |
/// | compensation itself fails | `RefundTests.aFailedCardRefundCreditsTheWallet`; `ReconciliationTests.anotherNodeSettlesATopUpInterruptedBetweenCommits`, `…concurrentNodesSettleEachPaymentOnceDespiteFailures` |
/// | lock skipped "for speed" oversells | ``aHundredConcurrentDebitsNeverOverdraw()``; `GatewayTrapTests.pendingMoneyCannotBeSpent` |
/// | event ended with payments in flight | ``donationsInFlightCommitBeforeTheEventEndsOrNever(end:)``; `CardTrapTests.aPaymentInFlightWhenItsEventEndsStillCounts` |
/// | two thank-yous for one gift | `DonationTests.eachDonationSchedulesOneReceipt`; every `CampaignTests` seed |
/// | totals drifting from lists | ``totalsMatchTheLedgerAtEveryTimestamp()``, ``aThousandConcurrentDonationsAddUpExactly()`` |
/// | zero-decimal currencies | ``currenciesWithoutMinorUnitsAreWholeUnits()`` |
/// | splitting legs loses a cent | ``theLegsOfAGiftAddUpToItsChargeToTheCent()`` |
/// | currency mismatch | ``moneyOfOneCurrencyDoesNotPayInAnother()`` |
/// | a stale leader serves a balance | store: `TransactionLoopTests.aStaleLeaderServesNoBalance`, and `TimestampOracleTests`: balances are read at a timestamp that a quorum round gave |
/// | a late copy of a request counts after all | ``aDelayedAttemptHasNoEffect()``, ``aRefusalIsReplayed()``, ``anUnrecordedRefusalIsReportedAsUnknown()`` |
@Suite struct PaymentTrapTests {
    private let platform = TestDomain()

    @Test func aThousandConcurrentDonationsAddUpExactly() async throws {
        let cause = try await platform.cause()
        try await withThrowingTaskGroup(of: Void.self) { group in
            for user in 1...1_000 as ClosedRange<UInt64> {
                group.addTask {
                    try await platform.take(5, by: UserID(user), key: "a")
                    try await platform.give([(cause, Int64(1 + user % 5))], from: UserID(user), key: "g")
                }
            }
            try await group.waitForAll()
        }
        let totals = try await platform.causes.totals(of: cause)
        expectEqual(totals.raised.amount, 3_000)
        expectEqual(totals.count, 1_000)
        try await expectEqual(platform.breaches(), [])
    }

    @Test func aHundredConcurrentDebitsNeverOverdraw() async throws {
        let cause = try await platform.cause()
        try await platform.take(50, key: "a")
        let outcomes = try await withThrowingTaskGroup(of: String.self) { group in
            for number in 0..<100 {
                group.addTask {
                    let concluded = try await platform.give([(cause, 1)], key: "\(number)")
                    return concluded.refusal ?? "given"
                }
            }
            return try await group.reduce(into: [String: Int]()) { $0[$1, default: 0] += 1 }
        }
        expectEqual(outcomes, ["given": 50, "insufficient-funds": 50])
        try await expectEqual(platform.available(), 0)
        try await expectEqual(platform.breaches(), [])
    }

    /// A request's record and its effect share a commit, so only one concurrent copy takes effect.
    @Test func fiftyCopiesOfARequestHaveOneEffectAndOneResponse() async throws {
        let cause = try await platform.cause()
        try await platform.take(1_000, key: "a")
        let concluded = try await withThrowingTaskGroup(of: IdempotentResult.self) { group in
            for _ in 0..<50 { group.addTask { try await platform.give([(cause, 7)], key: "g") } }
            return try await group.reduce(into: [IdempotentResult]()) { $0.append($1) }
        }
        expectEqual(Set(concluded.map(\.conclusion)).count, 1)
        expectEqual(concluded.filter { !$0.isReplay }.count, 1)
        try await expectEqual(platform.available(), 993)
        try await expectEqual(platform.causes.totals(of: cause).count, 1)
    }

    /// Every copy mints its own ids, but only those of the first are stored.
    @Test func aReplayReturnsTheOriginalIDs() async throws {
        let cause = try await platform.cause()
        try await platform.take(100, key: "a")
        let first = try await platform.give([(cause, 7)], key: "g")
        let second = try await platform.give([(cause, 7)], key: "g")
        expectEqual(first.ids, second.ids)
        expect(!first.ids.isEmpty)
    }

    /// A key identifies the attempt, not its content.
    @Test func theSameGiftUnderANewKeyIsASecondGift() async throws {
        let cause = try await platform.cause()
        try await platform.take(100, key: "a")
        try await platform.give([(cause, 7)], key: "g")
        try await expectEqual(platform.give([(cause, 7)], key: "h").isReplay, false)
        try await expectEqual(platform.available(), 86)
    }

    @Test func aLostResponseIsReplayed() async throws {
        let cause = try await platform.cause()
        try await platform.take(100, key: "a")
        platform.model.failures = FailureOdds(unknownWithEffect: 1_000)
        // The node retries by itself, and finds the record of its first attempt.
        let first = try await platform.give([(cause, 7)], key: "g")
        expectEqual(first.status, 201)
        expect(!first.isReplay)
        platform.model.failures = .none
        let outcome = try await Requests(platform.services).outcome(
            caller: TestDomain.donor,
            route: "POST /v1/donations",
            key: "g"
        )
        expectEqual(outcome, .concluded(first.conclusion))
        let again = try await platform.give([(cause, 7)], key: "g")
        expect(again.isReplay)
        expectEqual(again.conclusion, first.conclusion)
        try await expectEqual(platform.available(), 93)
    }

    /// A delayed attempt arrives after a retry has succeeded.
    @Test func aDelayedAttemptHasNoEffect() async throws {
        let cause = try await platform.cause()
        try await platform.take(100, key: "a")
        platform.model.failures = FailureOdds(unknownWithLateEffect: 1_000)
        await expectThrows(TransactionError.unknown) { try await platform.give([(cause, 7)], key: "g") }
        platform.model.failures = .none
        try await platform.give([(cause, 7)], key: "g")
        platform.model.settle()
        try await expectEqual(platform.available(), 93)
        try await expectEqual(platform.breaches(), [])
    }

    /// The refusal for insufficient funds is replayed even after a top-up.
    @Test func aRefusalIsReplayed() async throws {
        let cause = try await platform.cause()
        let first = try await platform.give([(cause, 7)], key: "g")
        expectEqual(first.refusal, "insufficient-funds")
        expect(!first.isReplay)
        try await platform.take(100, key: "a")
        let again = try await platform.give([(cause, 7)], key: "g")
        expect(again.isReplay)
        expectEqual(again.conclusion, first.conclusion)
        try await expectEqual(platform.available(), 100)
    }

    /// Until the refusal is recorded, a copy in flight might still succeed.
    @Test func anUnrecordedRefusalIsReportedAsUnknown() async throws {
        let cause = try await platform.cause()
        platform.model.failures = FailureOdds(unknownWithoutEffect: 1_000)
        await expectThrows(TransactionError.unknown) { try await platform.give([(cause, 7)], key: "g") }
    }

    @Test(arguments: [Event.Status.closed, .cancelled])
    func donationsInFlightCommitBeforeTheEventEndsOrNever(end: Event.Status) async throws {
        let cause = try await platform.cause()
        try await platform.take(100, key: "a")
        let given = try await withThrowingTaskGroup(of: Bool.self) { group in
            for number in 0..<50 {
                group.addTask { try await platform.give([(cause, 1)], key: "\(number)").status == 201 }
                if number == 25 {
                    group.addTask {
                        try await platform.bring(cause, to: end)
                        return false
                    }
                }
            }
            return try await group.reduce(into: 0) { $0 += $1 ? 1 : 0 }
        }
        let closed = try await platform.events.event(cause).version
        let history = try await platform.causes.history(of: cause, PageRequest()).page.items
        expectEqual(history.count, given)
        expectAll(history) { $0.at < closed }
        try await expectEqual(platform.give([(cause, 7)], key: "late").refusal, "event-closed")
        try await expectEqual(platform.available(), Int64(100 - given))
    }

    @Test func currenciesWithoutMinorUnitsAreWholeUnits() async throws {
        let cause = try await platform.cause(TestDomain.jpy)
        try await platform.take(1_250, TestDomain.jpy, key: "a")
        try await platform.give([(cause, 1_250)], TestDomain.jpy, key: "g")
        let raised = try await platform.causes.totals(of: cause).raised
        expectEqual(raised, Money(1_250, TestDomain.jpy))
        expectEqual(raised.currency.exponent, 0)
    }

    @Test func moneyOfOneCurrencyDoesNotPayInAnother() async throws {
        let cause = try await platform.cause(TestDomain.jpy)
        try await platform.take(1_000, key: "a")
        await expectThrows(DomainError.self) { try await platform.give([(cause, 5)], key: "g") }
        try await expectEqual(platform.give([(cause, 5)], TestDomain.jpy, key: "g").refusal, "insufficient-funds")
    }

    @Test func theLegsOfAGiftAddUpToItsChargeToTheCent() async throws {
        let causes = [try await platform.cause(), try await platform.cause(), try await platform.cause()]
        try await platform.take(10_000, key: "a")
        let concluded = try await platform.give(zip(causes, [3_334, 3_333, 3_333]).map { ($0, $1) }, key: "g")
        let donation = try await platform.donations.donation(
            DonationID(concluded.ids[0]),
            for: TestDomain.donor,
            isPrivileged: false
        ).record
        expectEqual(donation.total.amount, 10_000)
        try await expectEqual(platform.available(), 0)
    }

    /// Totals come from the ledger, so there is no separate list to drift from.
    @Test func totalsMatchTheLedgerAtEveryTimestamp() async throws {
        let cause = try await platform.cause()
        try await platform.take(1_000, key: "a")
        for amount in 1...20 as ClosedRange<Int64> {
            try await platform.give([(cause, amount)], key: "\(amount)")
            let now = try await platform.services.database.snapshot().timestamp
            let totals = try await platform.causes.totals(of: cause, at: now)
            let history = try await platform.causes.history(of: cause, PageRequest(), at: now).page.items
            expectEqual(totals.raised.amount, history.reduce(0) { $0 + $1.entry.money.amount })
            expectEqual(totals.count, Int64(history.count))
        }
    }
}
