import Domain
import DomainHarness
import KVStore
import ModelStore
import PaymentSandbox
import TestAssertions
import Testing

@testable import DomainCore
@testable import DomainLedger
@testable import DomainPayments

extension CardFixture {
    fileprivate var reconciliation: Reconciliation {
        Reconciliation(services, payments: payments, refunds: refunds, disputes: disputes)
    }

    fileprivate var now: Int64 { Int64(model.estimatedNow.milliseconds) }

    fileprivate var lastIntent: String { world.charges(at: now).last?.id ?? "" }

    fileprivate func balance(
        _ account: LedgerAccount.Platform,
        _ currency: Currency = TestDomain.usd
    ) async throws -> Int64 {
        let all = try await LedgerBooks(services).balances().balances
        return all.first { $0.account == account && $0.money.currency == currency }?.money.amount ?? 0
    }

    /// Reconciles twice, and checks that the second run books nothing and that the books hold.
    @discardableResult
    fileprivate func reconcile() async throws -> ReconciliationReport {
        let first = try await reconciliation.run()
        let balances = try await LedgerBooks(services).balances().balances
        let second = try await reconciliation.run()
        try await expectEqual(LedgerBooks(services).balances().balances, balances)
        expectEqual(second.differences.map(\.id), first.differences.map(\.id))
        expectEqual(second.totals, first.totals)
        expect(first.comparedAt != nil)
        try await expectEqual(money.breaches(), [])
        return second
    }
}

/// No callback is delivered unless a test says so.
@Suite struct GatewayReconciliationTests {
    let platform = CardFixture()
    let usd = TestDomain.usd
    var world: SandboxWorld { platform.world }

    /// Makes a card gift, and returns its event and its id.
    @discardableResult
    private func gift(
        _ amount: Int64 = 10_000,
        from source: String = "tok_ok"
    ) async throws -> (event: EventID, id: UInt64) {
        let event = try await platform.money.cause()
        return (
            event, try require(try await platform.give([(event, amount)], from: source, key: "\(event)").ids.first)
        )
    }

    /// Makes the charge of a payment from frozen rows as level 2 did, without a ledger id. Returns its intent.
    @discardableResult
    private func repeatCharge(of id: PaymentID?, at gateway: SandboxClient) async throws -> String {
        let payment = try require(try await platform.payments.find(require(id)))
        let charge = CardCharge(payment: payment.id, money: payment.money, source: payment.source)
        let attempts = try await platform.services.ids.mint(2)
        let intent = try await gateway.createIntent(charge, attempt: attempts[0], timeout: .seconds(1)).get().id
        try require(intent == payment.intent)
        _ = try await gateway.confirmIntent(
            intent,
            returnURL: nil,
            isUnattended: false,
            attempt: attempts[1],
            timeout: .seconds(1)
        ).get()
        return intent
    }

    @Test func aDashboardRefundLeavesNothingToPayOut() async throws {
        let event = try await gift().event
        world.refundInDashboard(platform.lastIntent, at: platform.now)
        try await expectEqual(platform.reconcile().differences, [])
        try await expectEqual(platform.raised(by: event), 0)
        try await expectEqual(platform.breaches(), [])
    }

    @Test func aChargeWhoseResponseAndCallbackWereLostIsSettled() async throws {
        let (event, id) = try await gift(from: "tok_timeout")
        try await expectEqual(platform.raised(by: event), 0)
        try await expectEqual(platform.reconcile().differences, [])
        try await expectEqual(platform.status(of: id), .succeeded)
        try await expectEqual(platform.breaches(), [])
    }

    @Test func disputesFeesAndPayoutsToTheBankAreBooked() async throws {
        let event = try await gift().event
        try await gift(5_000)
        let dispute = try require(world.dispute(world.charges()[0].id, at: platform.now))
        world.lose(dispute: dispute, returning: 3_000, at: platform.now)
        world.perform(.chargeFee(currency: "USD", amount: 70), at: platform.now)
        world.payOut(usd, amount: 2_000, at: platform.now)
        let failed = try require(world.payOut(usd, amount: 500, at: platform.now))
        world.perform(.failPayout(failed), at: platform.now)
        let report = try await platform.reconcile()
        expectEqual(report.differences, [])
        expectEqual(report.totals.foreignCount, 0)
        try await expectEqual(platform.raised(by: event), 3_000)
        try await expectEqual(platform.balance(.bank), -2_000)
        try await expectEqual(platform.breaches(), [])
    }

    @Test func aSecondGalaOnTheSameAccountIsIgnored() async throws {
        let event = try await gift().event
        let own = try require(try await platform.payments.history(of: TestDomain.donor, PageRequest()).items.first)
            .record
        let money = Money(20_000, usd)
        // Another ledger that happens to use the same payment id, an earlier release, and a shop.
        let intents = [
            world.chargeForeign(money, payment: own.id, ledger: "another", at: platform.now),
            world.chargeForeign(money, payment: PaymentID(987_654), at: platform.now),
            world.chargeForeign(money, at: platform.now),
        ]
        for intent in intents { world.refundInDashboard(intent, amount: 1_000, at: platform.now) }
        world.dispute(intents[0], at: platform.now)
        try await platform.callBack()
        let report = try await platform.reconcile()
        expectEqual(report.differences, [])
        expectEqual(report.totals.foreignCount, 7)
        try await expectEqual(platform.raised(by: event), 10_000)
        try await expectEqual(platform.balance(.suspense), 0)
        try await expectEqual(platform.balance(.gatewayClearing), -9_900)
    }

    @Test(arguments: [true, false])
    func ourUnmatchedChargeWaitsInSuspenseUntilItIsRefunded(hasCallback: Bool) async throws {
        try await gift()
        let ledger = try await platform.payments.ledger.id()
        let intent = world.chargeForeign(
            Money(20_000, usd),
            payment: PaymentID(987_654),
            ledger: ledger,
            at: platform.now
        )
        if hasCallback { try await platform.callBack() }
        let difference = try require(try await platform.reconcile().differences.first)
        expectEqual(difference.id, intent)
        expectEqual(difference.kind, .unmatched)
        expectEqual(difference.money, Money(20_000, usd))
        try await expectEqual(platform.balance(.suspense), 20_000)
        try await platform.callBack()
        try await expectEqual(platform.breaches(), [])
        world.refundInDashboard(intent, at: platform.now)
        try await expectEqual(platform.reconcile().differences, [])
        try await expectEqual(platform.balance(.suspense), 0)
        try await expectEqual(platform.breaches(), [])
    }

    @Test func anAcceptedChargeStaysInSuspense() async throws {
        try await gift()
        let ledger = try await platform.payments.ledger.id()
        let intent = world.chargeForeign(Money(700, usd), payment: PaymentID(987_654), ledger: ledger, at: platform.now)
        try await expectEqual(platform.reconcile().differences.count, 1)
        for _ in 0..<2 { try await platform.reconciliation.accept(difference: intent) }
        try await expectEqual(platform.reconcile().differences, [])
        try await expectEqual(platform.balance(.suspense), 700)
    }

    @Test func anotherAccountsBalanceIsADifferenceUntilItIsAccepted() async throws {
        try await gift()
        let other = CardFixture(platform.money, world: SandboxWorld(name: "y"))
        let difference = try require(try await other.reconcile().differences.first)
        expectEqual(difference.kind, .balance)
        expectEqual(difference.money, Money(-9_900, usd))
        for _ in 0..<2 { try await other.reconciliation.accept(difference: difference.id) }
        try await expectEqual(other.reconcile().differences, [])
        try await expectEqual(other.balance(.suspense), -9_900)
    }

    @Test func theFirstRunOnEarlierDataBooksNothingTwice() async throws {
        let start = platform.now
        let gateway = SandboxClient(world, now: { start })
        try await FrozenRows("card-gifts-before-reconciliation").migrate(in: platform.model, platform.services)
        let gifts = try await platform.donations.history(of: TestDomain.donor, PageRequest()).items.map(\.record)
        let refunded = try require(gifts.last)
        let disputed = try require(gifts.first)
        // The gateway has seen a gift, its refund, a gift whose dispute is won, and a charge without a payment.
        let intent = try await repeatCharge(of: refunded.payment, at: gateway)
        let refund = try require(
            try await platform.services.database.snapshot().refunds(to: TestDomain.donor).collect().first
        ).record
        let order = CardRefund(refund: refund.id, intent: intent, money: refund.money)
        _ = try await gateway.createRefund(order, isRepeated: false, timeout: .seconds(1)).get()
        try await repeatCharge(of: disputed.payment, at: gateway)
        let stray = world.chargeForeign(Money(5_000, usd), payment: PaymentID(987_654), at: start)
        let before = try await LedgerBooks(platform.services).balances().balances
        let report = try await platform.reconcile()
        expectEqual(report.differences.map(\.id), [stray])
        expectEqual(report.totals.foreignCount, 0)
        try await expectEqual(LedgerBooks(platform.services).balances().balances, before)
        try await expectEqual(
            [platform.raised(by: refunded.legs[0].event), platform.raised(by: disputed.legs[0].event)],
            [6_000, 10_000]
        )
    }

    @Test func aConvertedPaymentKeepsItsCurrencyAndItsFeeIsInTheAccounts() async throws {
        let eur = try require(Currency("EUR"))
        world.convert(usd, to: eur, rate: 0.5)
        let event = try await gift().event
        world.refundInDashboard(platform.lastIntent, amount: 2_000, at: platform.now)
        world.payOut(eur, amount: 1_000, at: platform.now)
        let report = try await platform.reconcile()
        expectEqual(report.differences, [])
        expectEqual(report.balances.map(\.converted), [4_000, -8_000])
        try await expectEqual(platform.raised(by: event), 8_000)
        try await expectEqual([platform.balance(.gatewayFees, eur), platform.balance(.gatewayFees)], [-50, 0])
    }

    @Test func aPendingRefundWaitsWithoutBeingADifference() async throws {
        try await platform.refund(gift(from: "tok_refund_late").id, key: "r")
        let pending = try await platform.reconcile()
        expectEqual(pending.differences, [])
        expectEqual(pending.totals.waitingCount, 1)
        platform.model.advance(by: .seconds(3))
        let decided = try await platform.reconcile()
        expectEqual(decided.differences, [])
        expectEqual(decided.totals.waitingCount, 0)
        try await expectEqual(platform.breaches(), [])
    }

    @Test func aTransactionThatCannotBeBookedHoldsUpNoOther() async throws {
        try await gift(from: "tok_timeout")
        world.payOut(usd, amount: 1_000, at: platform.now)
        // The lists, the balance and the payout are answered, but no request about the charge.
        platform.behaviors.set([.healthy, .requestLost, .requestLost, .healthy, .healthy])
        let report = try await platform.reconciliation.run()
        expectEqual(report.differences.map(\.kind), [.unbooked])
        try await expectEqual(platform.balance(.bank), -1_000)
        platform.behaviors.set([])
        try await expectEqual(platform.reconcile().differences, [])
        try await expectEqual(platform.breaches(), [])
    }

    @Test func aRefusedKeyIsReportedUntilARunSucceeds() async throws {
        try await gift()
        world.expireKey()
        await expectThrows(GatewayUnavailable.self) { try await platform.reconciliation.run() }
        expect(try await platform.reconciliation.report().failure != nil)
        world.renewKey()
        try await expectNil(platform.reconcile().failure)
    }

    @Test func aRunThatFailsOnStoredDataIsReportedToo() async throws {
        try await gift()
        let database = platform.services.database
        let key = ReconciliationKeys.progress.bytes
        _ = try await database.transact { $0.put([0xFF], at: key) }
        await expectThrows(TransactionError.self) { try await platform.reconciliation.run() }
        _ = try await database.transact { $0.delete(key) }
        expect(try await platform.reconciliation.report().failure != nil)
    }

    @Test func anAccountsHistoryDoesNotFixTheModeOfAnEmptyLedger() async throws {
        world.chargeForeign(Money(5_000, usd), at: platform.now)
        world.payOut(usd, at: platform.now)
        try await expectEqual(platform.reconciliation.run().totals.count, 0)
        try await expectNil(platform.payments.ledger.storedMode())
    }

    @Test func theLedgerBeginsWithItsFirstPayment() async throws {
        world.chargeForeign(Money(5_000, usd), at: platform.now)
        world.perform(.chargeFee(currency: "USD", amount: 70), at: platform.now)
        world.payOut(usd, amount: 3_000, at: platform.now)
        try await gift()
        world.payOut(usd, amount: 1_000, at: platform.now)
        let report = try await platform.reconcile()
        expectEqual(report.differences, [])
        expectEqual(report.totals.foreignCount, 3)
        try await expectEqual([platform.balance(.bank), platform.balance(.gatewayFees)], [-1_000, -100])
    }

    @Test func oneNodeRunsInEachIntervalUnlessACallbackAsksForMore() async throws {
        try await gift()
        let other = CardFixture(platform.money, world: world)
        expect(try await platform.reconciliation.runIfDue() != nil)
        try await expectNil(other.reconciliation.runIfDue())
        try await platform.reconciliation.runSoon()
        expect(try await other.reconciliation.runIfDue() != nil)
        platform.model.advance(by: Reconciliation.interval)
        expect(try await platform.reconciliation.runIfDue() != nil)
    }

    @Test func anIdleRunMakesOneRequest() async throws {
        let reconciliation = platform.reconciliation
        func requests(after pause: Duration = Reconciliation.interval) async throws -> Int {
            platform.model.advance(by: pause)
            platform.behaviors.set(Array(repeating: .healthy, count: 10))
            expect(try await reconciliation.runIfDue() != nil)
            return 10 - platform.behaviors.remaining
        }
        try await gift()
        try await expectEqual(
            [requests(), requests(), requests(), requests(after: .seconds(6 * 3_600))],
            [3, 1, 1, 3]
        )
        try await gift()
        try await expectEqual([requests(), requests()], [3, 1])
    }

    @Test func topUpsContributionsAndAdjustmentsAreBooked() async throws {
        try await gift()
        world.perform(.topUp(currency: "USD", amount: 5_000))
        world.perform(.contribute(currency: "USD", amount: 30))
        world.perform(.adjust(currency: "USD", amount: -7))
        let report = try await platform.reconcile()
        expectEmpty(report.differences)
        expectEqual(report.totals.foreignCount, 0)
        try await expectEqual(platform.balance(.gatewayClearing), -world.balance(usd))
        try await expectEqual(platform.balance(.bank), 5_000)
        try await expectEqual(platform.balance(.gatewayFees), -130)
        try await expectEqual(platform.balance(.suspense), -7)
        await expectEqual(platform.payments.incidents.open().map(\.subject), ["adjustment"])
    }

    @Test func aMinimumBalanceIsNoIncidentAndNoDifference() async throws {
        world.perform(.set(.minimumBalance(2_000)))
        for _ in 0..<2 {
            try await gift()
            world.perform(.payOutAutomatically(currency: "USD", isReconciled: true), at: platform.now)
            try await expectEqual(platform.reconcile().differences, [])
            try await expectEqual(platform.balance(.gatewayClearing), -2_000)
            expectEqual(world.balance(usd), 2_000)
        }
        expect(await platform.payments.incidents.open().isEmpty)
    }

    @Test func reservesAndAdvancesAreNoIncidentAndNoDifference() async throws {
        world.perform(.set(.delays(.init(pending: 86_400_000))))
        try await gift()
        expectNil(world.payOut(usd, at: platform.now))
        world.perform(.reserve(currency: "USD", amount: 900))
        world.perform(.payOutInstantly(currency: "USD"))
        try await expectEqual(platform.reconcile().differences, [])
        try await expectEqual(platform.balance(.bank), -9_000)
        expect(await platform.payments.incidents.open().isEmpty)
    }

    @Test(arguments: [true, false]) func aDifferenceLeadsToATransactionThatWasListedLate(isScheduled: Bool) async throws
    {
        try await gift()
        world.perform(.set(.delays(.init(listing: 3_600_000))))
        world.perform(.chargeFee(currency: "USD", amount: 70), at: platform.now)
        world.perform(.set(.delays(.init())))
        for _ in 0..<20 { world.perform(.chargeFee(currency: "USD", amount: 1), at: platform.now) }
        platform.model.advance(by: .seconds(1_800))
        try await expectEqual(platform.reconciliation.run().differences.map(\.money), [Money(-70, usd)])
        platform.model.advance(by: .seconds(isScheduled ? 3_600 : 30 * 86_400))
        let report = try await isScheduled ? platform.reconciliation.runIfDue() : platform.reconciliation.run()
        expectEqual(report?.differences, [])
        try await expectEqual(platform.balance(.gatewayFees), -190)
    }

    @Test func aFailedPayoutIsAnIncidentUnlessItPrecedesTheLedger() async throws {
        world.chargeForeign(Money(5_000, usd), at: platform.now)
        world.perform(.failPayout(try require(world.payOut(usd, at: platform.now))))
        try await gift()
        let payout = try require(world.payOut(usd, at: platform.now))
        try await platform.reconcile()
        world.perform(.failPayout(payout))
        try await platform.reconcile()
        let incidents = await platform.payments.incidents.open()
        expectEqual(incidents.map(\.subject), [payout])
        expectAll(incidents) { $0.name == "payout-failed" && $0.detail.contains("has been closed") }
    }

    @Test func aSecondLiveSiteOnTheAccountIsAnIncident() async throws {
        world.mode = .live
        let live = CardFixture(platform.money, world: world)
        world.chargeForeign(Money(5_000, usd), payment: PaymentID(7), ledger: "former", at: live.now)
        try await live.take(3_000, key: "card")
        world.chargeForeign(Money(5_000, usd), at: live.now)
        try await live.reconcile()
        expect(await live.payments.incidents.open().isEmpty)
        world.chargeForeign(Money(5_000, usd), payment: PaymentID(7), ledger: "another", at: live.now)
        try await live.reconcile()
        await expectEqual(live.payments.incidents.open().map(\.name), ["gateway-shared"])
    }

    @Test func overlappingRunsOnAFailingStoreBookEachTransactionOnce() async throws {
        let event = try await gift(100_000).event
        for _ in 0..<40 {
            world.payOut(usd, amount: 100, at: platform.now)
            world.perform(.chargeFee(currency: "USD", amount: 10), at: platform.now)
            world.chargeForeign(Money(1_000, usd), at: platform.now)
        }
        for _ in 0..<3 { world.refundInDashboard(world.charges()[0].id, amount: 1_000, at: platform.now) }
        platform.model.failures = .each(perMille: 30)
        await withTaskGroup { group in
            for _ in 0..<3 { group.addTask { for _ in 0..<3 { _ = try? await platform.reconciliation.run() } } }
        }
        platform.model.failures = .none
        let report = try await platform.reconcile()
        expectEqual(report.differences, [])
        expectEqual(report.totals.count, 124)
        expectEqual(report.totals.foreignCount, 40)
        try await expectEqual([platform.balance(.bank), platform.balance(.gatewayFees)], [-4_000, -1_400])
        try await expectEqual(platform.raised(by: event), 97_000)
    }

    @Test func verificationFindsAMissingEntry() async throws {
        try await gift()
        world.payOut(usd, at: platform.now)
        try await platform.reconcile()
        let page = try await require(platform.payments.gateway).balanceTransactions(
            after: nil,
            timeout: .seconds(1)
        )
        let id = try require(try page.get().transactions.last).id
        _ = try await platform.services.database.transact { $0.delete(ReconciliationKeys.entry(id)) }
        try await expectEqual(platform.money.breaches().count { $0.hasPrefix("reconciliation") }, 2)
    }

    @Test func builtInTopUpsOfATestLedgerAreNoDifference() async throws {
        try await gift()
        try await platform.money.take(1_000_000, key: "t")
        let report = try await platform.reconcile()
        expectEqual(report.differences, [])
        expectEqual(report.balances.map(\.builtIn), [1_000_000])
        try await expectEqual(platform.payments.ledger.unreviewedTestMoney(), [])
    }

    @Test(arguments: EarlierTestMoney.Decision.allCases)
    func earlierBuiltInTopUpsAreListedUntilAnAdminDecides(decision: EarlierTestMoney.Decision) async throws {
        world.mode = .live
        let live = CardFixture(platform.money, world: world)
        let gateway = SandboxClient(world, now: { [start = live.now] in start })
        try await FrozenRows("built-in-top-ups").migrate(in: live.model, live.services)
        try await repeatCharge(of: live.lastPayment().id, at: gateway)
        try await expectEqual(live.reconcile().differences, [])
        let ledger = live.payments.ledger
        try await expectEqual(ledger.unreviewedTestMoney(), [Money(5_000, usd)])
        var users: [UInt64] = []
        var after: [UInt8]? = nil
        repeat {
            let page = try await BuiltInTopUps(live.services).list(PageRequest(limit: 2, after: after))
            users += page.items.map(\.user.rawValue)
            after = page.next
        } while after != nil
        expectEqual(users.sorted(), [1, 2, 3, 4, 5])

        for _ in 0..<2 { _ = try await ledger.review(decision, by: UserID(1)) }
        await expectThrows(DomainError.self) {
            try await ledger.review(decision == .accept ? .writeOff : .accept, by: UserID(1))
        }
        try await expectEqual(ledger.unreviewedTestMoney(), [])
        try await expectEqual(live.balance(decision == .accept ? .bank : .disputeLoss), -5_000)
        try await expectEqual(live.balance(.gatewayClearing), -world.balance(usd, at: live.now))
        try await expectEqual(live.reconcile().differences, [])
    }
}
