import Domain
import DomainHarness
import KVStore
import ModelStore
import PaymentSandbox
import TestAssertions
import Testing

@testable import DomainCore
@testable import DomainDispatch

/// Unless a test says otherwise, a bill is 1,500 plus 150 tax, with a commission of 225.
@Suite struct OrderMoneyTests {
    private static let paid: [Int64] = [1_275, 150, 225, 0]
    private static let empty: [Int64] = [0, 0, 0, 0]

    // MARK: Arithmetic

    @Test func theLargestBillFitsIntoOneTransfer() {
        let fee = BillPrices.fees.upperBound
        let prices = BillPrices(
            currency: TestDomain.usd,
            baseFee: fee,
            minuteFee: fee,
            cancelFee: fee,
            surcharge: fee,
            taxBasisPoints: 10_000,
            commissionBasisPoints: 9_999,
            minimumMinutes: 0,
            maximumMinutes: 1_440
        )
        var bill = prices.bill(minutes: .max)
        bill.tip = fee
        expectEqual(bill.total, 2_885 * fee)
        expectComparison(bill.total, <=, Money.greatestAmount)
        expectEqual(bill.commission, 1_442 * fee / 10_000 * 9_999)
        let part = bill.portion(bill.total - 1)
        expectEqual(part.total, bill.total - 1)
        expect((bill - part).isConsistent)
    }

    // MARK: Paying

    @Test func aCardIsNotChargedForABillThatWasJustLowered() async throws {
        try await BillingFixture.run { world in
            let order = try await world.unpaid()
            let maker = world.maker
            world.ids.beforeNextHomedID {
                try await maker.take(.correct(.init(price: 1_000, reason: "Slow")), on: order.id, by: maker.manager)
            }
            try await expectEqual(
                world.refusal { try await maker.pay(order, BillingFixture.card(.ok)) },
                "bill-changed"
            )
            try await expectEqual(world.books(), Self.empty)
            try await maker.pay(order, BillingFixture.card(.ok))
            try await expectEqual(world.books(), [850, 100, 150, 0])
        }
    }

    @Test func aDeclineLeavesTheOrderToBePaidAnew() async throws {
        try await BillingFixture.run { world in
            let order = try await world.unpaid()
            let maker = world.maker
            try await expectEqual(world.refusal { try await maker.pay(order, .wallet) }, "insufficient-funds")
            try await expectEqual(
                world.refusal { try await maker.pay(order, BillingFixture.card(.declined), tip: 99) },
                "payment-declined"
            )
            try await expectEqual(maker.pay(order, BillingFixture.card(.lateDeclined), tip: 99).status, .processing)
            try await expectEqual(world.refusal { try await maker.confirmCash(order.id) }, "payment-in-progress")
            try await expectEqual(world.refusal { try await maker.pay(order, .wallet) }, "payment-in-progress")
            try await world.runJobs(after: .seconds(10))
            let declined = try await maker.read(order.id)
            expectEqual(declined.status, .unpaid)
            expectEqual(declined.bill.tip, 0)
            expectEqual(declined.billing.payment?.status, .declined)
            try await expectEqual(world.books(), Self.empty)
            try await expectEqual(maker.confirmCash(order.id).status, .closed)
            try await expectEqual(
                world.refusal { try await maker.pay(order, BillingFixture.card(.ok)) },
                "already-paid"
            )
            try await expectEqual(world.books(), [-375, 150, 225, 0])
        }
    }

    @Test func aLostGatewayResponseChargesOnce() async throws {
        try await BillingFixture.run { world in
            let order = try await world.unpaid()
            try await expectEqual(world.maker.pay(order, BillingFixture.card(.timeout)).status, .processing)
            try await world.runJobs(after: .seconds(10))
            try await expectEqual(world.maker.read(order.id).status, .closed)
            expectEqual(world.sandbox.charges(at: world.now).map(\.amount), [1_650])
            try await expectEqual(world.books(), Self.paid)
        }
    }

    @Test(arguments: 1...4 as ClosedRange<Int>)
    func aPaymentWithUnknownCommitsIsBookedOnce(variant: Int) async throws {
        try await BillingFixture.run { world in
            try await world.topUp(5_000)
            let order = try await world.unpaid()
            let key = world.maker.key(world.rita)
            let source = variant.isMultiple(of: 2) ? OrderPaymentSource.wallet : BillingFixture.card(.ok)
            var odds = FailureOdds()
            odds.unknownWithEffect = 100 * variant
            odds.unknownWithoutEffect = 200
            odds.unknownWithLateEffect = 200
            world.model.failures = odds
            for _ in 0..<6 {
                _ = try? await world.registry[OrderPayments.self].pay(
                    order.id,
                    with: source,
                    tip: 0,
                    by: OrderMaker.actor(world.rita),
                    once: key
                ) { _ in
                    RecordedResponse(status: 200, content: [])
                }
            }
            world.model.failures = .none
            world.model.settle()
            try await world.runJobs(after: .seconds(30))
            try await expectEqual(world.books(), Self.paid)
            try await expectEqual(world.wallet(), source == .wallet ? 3_350 : 5_000)
            try await expectEqual(world.invoices().count, 1)
        }
    }

    @Test func announcedCashExcludesOtherPaymentsForAWhile() async throws {
        try await BillingFixture.run { world in
            let order = try await world.unpaid()
            let maker = world.maker
            try await maker.pay(order, .cash, tip: 50)
            try await expectEqual(
                world.refusal { try await maker.pay(order, BillingFixture.card(.ok)) },
                "payment-in-progress"
            )
            try await world.runJobs(after: .seconds(86_400))
            try await expectEqual(maker.pay(order, BillingFixture.card(.ok)).bill.total, 1_650)
            try await expectEqual(world.refusal { try await maker.confirmCash(order.id) }, "already-paid")
        }
    }

    @Test func aManagerCannotConfirmTheirOwnCashAndACardPageSettlesNoDebt() async throws {
        try await BillingFixture.run { world in
            let maker = world.maker
            let mia = world.manager
            let service = try await maker.service { $0.paymentSeconds = 0 }
            let order = try await maker.finished(service, for: mia)
            try await expectEqual(world.refusal { try await maker.confirmCash(order.id, by: mia) }, "forbidden")
            try await expectEqual(
                maker.pay(order, .card(.checkout(returnURL: "https://example.org"))).status,
                .processing
            )
            try await expectEqual(world.refusal { try await maker.arrived(service, for: mia) }, "unpaid-order")
        }
    }

    @Test func ofConcurrentPaymentsOneSucceeds() async throws {
        try await BillingFixture.run { world in
            try await world.topUp(5_000)
            let order = try await world.unpaid()
            let maker = world.maker
            async let card = world.refusal { try await maker.pay(order, BillingFixture.card(.ok)) }
            async let wallet = world.refusal { try await maker.pay(order, .wallet) }
            async let cash = world.refusal { try await maker.confirmCash(order.id) }
            let refusals = try await [card, wallet, cash].compactMap(\.self)
            expectEqual(refusals.count, 2)
            expect(Set(refusals).isSubset(of: ["already-paid", "payment-in-progress"]))
            try await expectEqual(world.invoices().count, 1)
        }
    }

    // MARK: Invoices

    @Test func concurrentClosesLeaveNoGaps() async throws {
        try await BillingFixture.run { world in
            let maker = world.maker
            let service = try await maker.service { $0.paymentSeconds = 0 }
            var orders: [Order] = []
            for number in 0..<12 {
                let requester = try await world.registry.signUp("user\(number)")
                orders.append(try await maker.finished(service, for: requester, minutes: 1))
                try await world.runJobs(after: .seconds(1))
            }
            world.model.failures.conflict = 200
            try await withThrowingDiscardingTaskGroup { group in
                for (number, order) in orders.enumerated() {
                    group.addTask {
                        // The wallets are empty, so these commits are refused after they have drawn a number.
                        let refusal = try? await world.refusal { try await maker.pay(order, .wallet) }
                        expect(refusal == nil || refusal == "insufficient-funds")
                        while try await maker.read(order.id).status == .unpaid {
                            _ = try? await maker.confirmCash(order.id)
                        }
                        if number.isMultiple(of: 3) { while (try? await maker.refund(order.id, 1)) == nil {} }
                    }
                }
            }
            world.model.failures = .none
            let invoices = try await world.invoices()
            expectEqual(invoices.map(\.number.sequence), Array(1...16))
            expectEqual(invoices.map(\.issuedAt), invoices.map(\.issuedAt).sorted())
        }
    }

    @Test func numbersBeginAnewEachYear() async throws {
        // 2026-12-31 23:45 UTC.
        try await BillingFixture.run(start: 1_798_760_700_000) { world in
            for _ in 0..<2 { try await world.maker.confirmCash(world.unpaid().id) }
            try await world.maker.refund(require(try await world.invoices().first).order)
            let invoices = try await world.invoices()
            expectEqual(invoices.map { "\($0.number)" }, ["2026-000001", "2027-000001", "2027-000002"])
            expectEqual(invoices.map(\.kindName), ["invoice", "invoice", "credit-note"])
        }
    }

    // MARK: Promo codes

    @Test func aBudgetKeepsOnlyWhatBillsUse() async throws {
        try await BillingFixture.run { world in
            func budget() async throws -> [Int64] {
                let promo = try await world.services.database.snapshot().record(
                    DispatchPromo.self,
                    at: BillingKeys.promo("HALF")
                )
                return promo.map { [$0.record.reserved, $0.record.used] } ?? []
            }
            try await world.promo("Half", .percent(50), max: 1_000, budget: 1_749)
            let waived = try await world.unpaid(promo: "half")
            try await expectEqual(budget(), [750, 0])
            try await world.maker.take(.waive(reason: "Gift"), on: waived.id, by: world.manager)
            try await expectEqual(budget(), [0, 0])
            try await world.maker.confirmCash(world.unpaid(promo: "HALF").id)
            try await expectEqual(budget(), [0, 750])
            try await expectEqual(world.books(), [450, 75, 225, -750])
            try await expectEqual(world.refusal { try await world.unpaid(promo: "half") }, "promo-exhausted")
            try await expectEqual(world.refusal { try await world.unpaid(promo: "whole") }, "unknown-promo-code")
            try await expectEqual(world.invoices().count, 1)
        }
    }

    @Test func aTotalOfZeroClosesAtOnce() async throws {
        try await BillingFixture.run { world in
            try await world.promo("FREE", .amount(9_000), max: 9_000, budget: 9_000)
            let order = try await world.unpaid(promo: "free")
            expectEqual(order.status, .closed)
            expect(order.releasedAt != nil)
            try await expectEqual(world.invoices().map(\.paidBy), [.nothing])
            try await expectEqual(world.books(), [1_275, 0, 225, -1_500])
            try await expectEqual(world.refusal { try await world.maker.refund(order.id) }, "refund-too-large")
        }
    }

    // MARK: Refunds and chargebacks

    @Test func aRefundThatTheCardRefusesGoesToTheWallet() async throws {
        try await BillingFixture.run { world in
            let unpaid = try await world.unpaid()
            try await expectEqual(world.refusal { try await world.maker.refund(unpaid.id) }, "not-paid")
            let order = try await world.maker.pay(unpaid, BillingFixture.card(.refundFails))
            try await expectEqual(world.refusal { try await world.maker.refund(order.id, 1_651) }, "refund-too-large")
            try await expectEqual(world.maker.refund(order.id).refund.target, .card)
            try await world.runJobs(after: .seconds(10))
            _ = try await world.registry[Reconciliation.self].run()
            try await expectEqual(world.wallet(), 1_650)
            try await expectEqual(world.books(), Self.empty)
        }
    }

    @Test func aLateRefundHoldsItsMoneyUntilTheGatewayDecides() async throws {
        try await BillingFixture.run { world in
            let order = try await world.maker.pay(world.unpaid(), BillingFixture.card(.refundLate))
            try await expectEqual(world.maker.refund(order.id).refund.status, .processing)
            try await expectEqual(world.books(), Self.empty)
            try await expectEqual(world.breaches(), [])
            try await world.runJobs(after: .seconds(10))
            let listed = try await world.registry[OrderRefunds.self].list(
                of: order.id,
                for: OrderMaker.actor(world.rita)
            )
            expectEqual(listed.items.map(\.refund.status), [.succeeded])
        }
    }

    @Test func reconciliationBooksADashboardRefundWithItsCreditNote() async throws {
        try await BillingFixture.run { world in
            let order = try await world.maker.pay(world.unpaid(), BillingFixture.card(.ok))
            world.sandbox.refundInDashboard(try await world.intent(of: order), amount: 550, at: world.now)
            for _ in 0..<2 { expect(try await world.registry[Reconciliation.self].run().differences.isEmpty) }
            try await expectEqual(world.books(), [850, 100, 150, 0])
            try await expectEqual(world.invoices().map(\.bill.total), [1_650, 550])
        }
    }

    @Test func aChargebackThatIsBookedBeforeAnEarlierRefundPassesToTheRequester() async throws {
        try await BillingFixture.run { world in
            let order = try await world.maker.pay(world.unpaid(), BillingFixture.card(.ok))
            let intent = try await world.intent(of: order)
            let refund = try require(world.sandbox.refundInDashboard(intent, amount: 551, at: world.now))
            let dispute = try await world.chargeBack(order, 1_650)
            try await world.registry[Refunds.self].heard(ofRefund: refund)
            try await world.runJobs()
            try await expectEqual(world.books(), Self.empty)
            try await expectEqual(world.wallet(), -551)
            try await world.decide(dispute, isWon: true)
            try await expectEqual(world.wallet(), 0)
            try await expectEqual(world.books().reduce(0, +), 1_099)
        }
    }

    @Test(arguments: [false, true])
    func aChargebackVoidsThePayoutThatItUncovers(isWon: Bool) async throws {
        try await BillingFixture.run { world in
            let maker = world.maker
            let actor = OrderMaker.actor(world.associate)
            let order = try await maker.pay(world.unpaid(), BillingFixture.card(.ok))
            let payout: Payout = try await maker.result {
                try await world.registry[AssociateMoney.self].requestPayout(
                    Money(1_275, TestDomain.usd),
                    bankAccount: "DE02",
                    by: actor,
                    once: maker.key(actor.user),
                    answer: $0
                )
            }
            let dispute = try await world.chargeBack(order)
            expect(
                try await world.registry[Payouts.self].payout(payout.id, for: actor.user, isPrivileged: false).isVoided
            )
            try await expectEqual(world.books(), Self.empty)
            try await expectEqual(world.refusal { try await maker.refund(order.id) }, "disputed")
            try await world.decide(dispute, isWon: isWon)
            try await expectEqual(world.books(), isWon ? Self.paid : Self.empty)
            try await expectEqual(world.refusal { try await maker.refund(order.id) }, isWon ? nil : "disputed")
        }
    }

    @Test func aWonDisputeReversesTheWriteOffOfItsDebt() async throws {
        try await BillingFixture.run { world in
            let order = try await world.maker.pay(world.unpaid(), BillingFixture.card(.ok))
            try await world.maker.confirmCash(world.unpaid().id)
            let dispute = try await world.chargeBack(order)
            let writeOff = DebtSettlement.Order(.writeOff, currency: TestDomain.usd, reason: "Lost", by: UserID(1))
            let settled: DebtSettlement = try await world.maker.result {
                try await Debts(world.services).settle(.associate(world.associate), writeOff, once: nil, answer: $0)
            }
            expectEqual(settled.money.amount, 375)
            try await world.decide(dispute, isWon: true)
            try await expectEqual(world.earnings(), 900)
            try await expectEqual(world.balance(.disputeLoss), 0)
        }
    }

    @Test(arguments: [("İZMİR", "izmir"), ("φιλος", "ΦΙΛΟΣ"), ("straße", "STRASSE")])
    func aPromoCodeMatchesHoweverItIsTyped(stored: String, typed: String) async throws {
        try await BillingFixture.run { world in
            let promo = try await world.promo(stored, .amount(100), max: 100, budget: 500)
            try await expectEqual(world.unpaid(promo: typed).billing.promo, promo.terms)
            let refusal = try await world.refusal { try await world.promo(typed, .amount(1), max: 1, budget: 1) }
            expectEqual(refusal, "promo-code-taken")
        }
    }

    @Test func theChargebackOfATopUpFlagsTheAssociateWhomItPaid() async throws {
        try await BillingFixture.run { world in
            let maker = world.maker
            let actor = OrderMaker.actor(world.associate)
            try await world.topUp(1_650)
            try await maker.pay(world.unpaid(), .wallet)
            let payout: Payout = try await maker.result {
                try await world.registry[AssociateMoney.self].requestPayout(
                    Money(1_275, TestDomain.usd),
                    bankAccount: "DE02",
                    by: actor,
                    once: maker.key(actor.user),
                    answer: $0
                )
            }
            let intent = try require(world.sandbox.charges(at: world.now).first).id
            let dispute = try require(world.sandbox.dispute(intent, at: world.now))
            try await world.registry[Disputes.self].heard(ofDispute: dispute)
            let payouts = world.registry[Payouts.self]
            var approval = Payouts.Decision(.approve, by: UserID(1), isPrivileged: true)
            expect(try await payouts.review(payout).needsOverride)
            try await expectEqual(world.refusal { try await payouts.decide(payout.id, approval) }, "override-needed")
            approval.overrides = true
            try await expectEqual(payouts.decide(payout.id, approval).status, .approved)
            try await expectEqual(
                payouts.decide(payout.id, .init(.pay, by: UserID(1), isPrivileged: true)).status,
                .paid
            )
        }
    }

    // MARK: Verification

    @Test func verificationFindsDamage() async throws {
        let world = try await BillingFixture(start: 1_780_000_000_000)
        try await world.promo("TEN", .percent(10), max: 500, budget: 5_000)
        for _ in 0..<2 { try await world.maker.confirmCash(world.unpaid(promo: "ten").id) }
        let invoice = try require(try await world.invoices().first)
        func rules(with record: (any Record)?, at key: DomainKey) async throws -> Set<String> {
            let original = try await world.services.database.snapshot().get(key.bytes)?.content
            world.model.damage(key.bytes, record.map { .bytes($0.encoded) })
            defer { world.model.damage(key.bytes, original) }
            return Set(try await Verification(world.services.database).run().breaches.map(\.rule))
        }
        try await expectEqual(rules(with: nil, at: invoice.key), ["index", "invoice"])
        let skipped = InvoiceNumber(year: invoice.number.year, sequence: 3)
        try await expectEqual(
            rules(with: skipped, at: BillingKeys.sequence(of: invoice.seller, year: skipped.year)),
            [
                "invoice"
            ]
        )
        var order = try await world.maker.read(invoice.order)
        try await expectEqual(
            rules(with: nil, at: BillingKeys.use(of: "TEN", by: order.request.rawValue)),
            ["promo-budget"]
        )
        order.billing.bill.commission += 1
        try await expectEqual(rules(with: order, at: OrderKeys.order(order.id)), ["bill", "invoice"])
        try await expectEqual(world.breaches(), [])
    }
}
