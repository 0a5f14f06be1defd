import Domain
import DomainHarness
import KVStore
import ModelStore
import PaymentSandbox
import TestAssertions
import Testing

@testable import DomainCore
@testable import DomainPayments
@testable import DomainRecurringGifts

/// Recurring gifts in a cluster that has gone back to an earlier state.
@Suite struct LostRenewalTests {
    private static let day = PaymentFixture.day
    private let old: PaymentFixture
    private let event: EventID
    private let gift: RecurringGiftID

    init() async throws {
        old = try await PaymentFixture.make()
        event = try await old.event()
        gift = try await old.giveWeekly(1_000, to: event)
        try await old.runJobs(after: .seconds(1))
    }

    private var notices: Int {
        let subject = "Subject: Please check your recurring"
        return old.outside.mails.count { String(decoding: $0.message, as: UTF8.self).contains(subject) }
    }

    @Test func aBootedImageDoesNotChargeADateAgain() async throws {
        try await old.runJobs(after: .seconds(7 * Self.day - 60))
        let image = try await old.backUp()
        try await old.runJobs(after: .seconds(120))
        let new = old.boot(image)
        try await new.runJobs(after: .seconds(20))
        expectEqual(new.charges, [1_000, 1_000])
        try await expectEqual(new.donations().map(\.id), old.donations().map(\.id))
        try await expectEqual(new.reconcile(), [])
        try await expectEqual(new.reconciliation.report().gap?.rebuiltPayments, 1)
        try await new.runJobs(after: .days(7))
        expectEqual(new.charges, [1_000, 1_000, 1_000])
        try await expectEqual(new.raised(by: event), 3_000)
    }

    @Test func anImageWithAnUnsentRenewalAdoptsItsCharge() async throws {
        old.behaviors.set([.healthy, .requestLost])
        try await old.runJobs(after: .days(7))
        try await requireComparison(old.donations().last?.status, ==, .processing)
        let image = try await old.backUp()
        try await old.runJobs(after: .seconds(30))
        try requireComparison(old.charges, ==, [1_000, 1_000])
        let new = old.boot(image)
        try await new.runJobs(after: .seconds(30))
        expectEqual(new.charges, [1_000, 1_000])
        try await expectEqual(new.donations().map(\.status), [.succeeded, .succeeded])
        try await expectEqual(new.reconcile(), [])
    }

    @Test func aDateThatFellDueDuringTheOutageIsCharged() async throws {
        try await old.runJobs(after: .seconds(7 * Self.day - 300))
        let new = try await old.restore(old.backUp(), after: 600)
        try await new.runJobs(after: .seconds(10))
        expectEqual(new.charges, [1_000])
        try await new.releaseEffects()
        expectEqual(new.charges, [1_000, 1_000])
        expectEqual(notices, 0)
        try await expectEqual(new.reconcile(), [])
    }

    /// Charges the gift's card as level 3 did: the intent names a payment and the ledger, but no date.
    private func renewWithoutMemo() async throws {
        let card = try require(try await old.gifts.gift(gift, for: TestDomain.donor).record.card)
        let gateway = try require(old.payments.gateway)
        let ids = try await old.services.ids.mint(3)
        var charge = CardCharge(payment: PaymentID(ids[0]), money: Money(1_000, TestDomain.usd), source: card.method)
        charge.keptCard = card
        charge.ledger = try await old.payments.ledger.id()
        let intent = try await gateway.createIntent(charge, attempt: ids[1], timeout: .seconds(1)).get()
        _ = try await gateway.confirmIntent(
            intent.id,
            returnURL: nil,
            isUnattended: true,
            attempt: ids[2],
            timeout: .seconds(1)
        ).get()
    }

    @Test func aChargeOfAnEarlierReleaseCountsAsTheRenewal() async throws {
        try await old.runJobs(after: .seconds(7 * Self.day - 60))
        let image = try await old.backUp()
        old.model.advance(by: .seconds(120))
        try await renewWithoutMemo()
        try require(old.world.charges().last?.metadata["gala_memo_0"] == nil)
        let new = old.boot(image)
        try await new.runJobs(after: .seconds(20))
        expectEqual(new.charges, [1_000, 1_000])
        try await expectEqual(new.reconcile().map(\.kind), [.unmatched])
        try await new.runJobs(after: .days(7))
        expectEqual(new.charges, [1_000, 1_000, 1_000])
    }

    @Test func noCardIsChargedWhileTheGatewayDoesNotList() async throws {
        old.behaviors.set([.requestLost])
        try await old.runJobs(after: .days(7))
        try await expectEqual(old.donations().count, 1)
        try await old.runJobs(after: .seconds(60))
        expectEqual(old.charges, [1_000, 1_000])
    }

    @Test func afterALongGapDonorsAreToldBeforeTheNextCharge() async throws {
        let backup = try await old.backUp()
        try await old.change(gift, .init(isActive: false))
        let new = try await old.restore(backup, after: Self.day)
        try await new.releaseEffects()
        try await new.runJobs(after: .days(6))
        expectEqual(notices, 1)
        expectEqual(new.charges, [1_000])
        try await new.runJobs(after: .days(3))
        expectEqual(new.charges, [1_000, 1_000])
        try await new.runJobs(after: .days(4))
        expectEqual(notices, 1)
        expectEqual(new.charges, [1_000, 1_000, 1_000])
        try await expectEqual(new.reconcile(), [])
    }

    @Test func aWalletWaitsForReconciliationIfItsDateFellIntoAShortGap() async throws {
        let cause = try await old.event()
        try await old.topUp(1_400)
        let draft = RecurringGiftDraft(old.gift(700, to: cause), .weekly)
        _ = try await old.gifts.make(draft, once: old.key(TestDomain.donor)) { PaymentFixture.answer($0.id) }
        try await old.runJobs(after: .seconds(7 * Self.day - 60))
        let new = try await old.restore(old.backUp(), after: 120)
        try await new.releaseEffects()
        try await new.runJobs(after: .days(1))
        expectEqual(notices, 1)
        try await expectEqual(new.raised(by: cause), 700)
        try await new.runJobs(after: .days(3))
        try await expectEqual(new.raised(by: cause), 1_400)
    }

    @Test func aLostChargeBringsBackItsDateAndItsLowerAmount() async throws {
        let backup = try await old.backUp()
        var change = RecurringGifts.Change(next: old.services.now.advanced(by: .seconds(60)))
        change.amount = 505
        try await old.change(gift, change)
        try await old.runJobs(after: .seconds(120))
        let new = try await old.restore(backup)
        try await expectEqual(new.reconcile(), [])
        let lost = try await old.gifts.gift(gift, for: TestDomain.donor).record
        let rebuilt = try await new.gifts.gift(gift, for: TestDomain.donor).record
        expectEqual(rebuilt.next, lost.next)
        expectEqual(rebuilt.gift.total.amount, 505)
    }

    @Test func aLostRepairBringsBackItsCardAndIsNotDueAgain() async throws {
        let card = try require(try await old.gifts.gift(gift, for: TestDomain.donor).record.card)
        old.world.perform(.deleteCustomer(card.customer), at: old.now)
        try await old.runJobs(after: .days(7))
        let backup = try await old.backUp()
        _ = try await old.gifts.repair(gift, returnURL: "https://gala.example.org/", once: old.key()) {
            PaymentFixture.answer($0.id)
        }
        try await old.payOnPages()
        let new = try await old.restore(backup)
        try await expectEqual(new.reconcile(), [])
        try await new.releaseEffects()
        try await new.runJobs(after: .days(2))
        expectEqual(new.charges, [1_000, 1_000])
        try await new.runJobs(after: .days(5))
        expectEqual(new.charges, [1_000, 1_000, 1_000])
    }

    @Test func aLostRepairIsFoundBeforeItsDateIsPaidAgain() async throws {
        let card = RecurringGiftDraft.Card(source: SandboxCard.customerFails.rawValue)
        let draft = RecurringGiftDraft(old.gift(700, to: event), .weekly, from: card)
        let made = try await old.gifts.make(draft, once: old.key()) { PaymentFixture.answer($0.id) }
        let failing = RecurringGiftID(made.ids[0])
        func repair(in platform: PaymentFixture) async throws {
            _ = try await platform.gifts.repair(failing, returnURL: "https://gala.example.org/", once: platform.key()) {
                PaymentFixture.answer($0.id)
            }
            try await platform.payOnPages()
        }
        try await old.runJobs(after: .days(7))
        try await old.runJobs(after: .seconds(60))
        let image = try await old.backUp()
        try await repair(in: old)
        try requireComparison(old.charges.sorted(), ==, [700, 700, 1_000, 1_000])
        let new = old.boot(image)
        try await repair(in: new)
        try await new.runJobs(after: .days(2))
        expectEqual(new.charges.sorted(), [700, 700, 1_000, 1_000])
        try await new.runJobs(after: .days(5))
        expectEqual(new.charges.count { $0 == 700 }, 3)
    }

    /// The lost repair has created a new customer, of whom the image knows nothing.
    @Test(arguments: [true, false])
    func aLostRepairIsFoundAlthoughItsCustomerIsUnknown(hasFailedInImage: Bool) async throws {
        let url = "https://gala.example.org/"
        func repair(in platform: PaymentFixture) async throws -> IdempotentResult {
            try await platform.gifts.repair(gift, returnURL: url, once: platform.key()) { PaymentFixture.answer($0.id) }
        }
        let card = try require(try await old.gifts.gift(gift, for: TestDomain.donor).record.card)
        old.world.perform(.deleteCustomer(card.customer), at: old.now)
        var image = try await old.backUp()
        try await old.runJobs(after: .days(7))
        try await old.runJobs(after: .seconds(60))
        if hasFailedInImage { image = try await old.backUp() }
        _ = try await repair(in: old)
        try await old.payOnPages()
        try requireComparison(old.charges, ==, [1_000, 1_000])

        let new = old.boot(image)
        if hasFailedInImage {
            try await expectEqual(repair(in: new).refusal, "nothing-due")
        } else {
            _ = try await new.gifts.changeCard(gift, returnURL: url, by: TestDomain.donor, once: nil) {
                PaymentFixture.answer($0.id)
            }
            let page = try require(try await new.gifts.gift(gift, for: TestDomain.donor).record.cardChange?.url)
            try require(new.world.pay(session: page, with: .ok, at: new.now))
            _ = try await new.gifts.gift(gift, for: TestDomain.donor)
        }
        try await new.runJobs(after: .days(2), steps: 2)
        expectEqual(new.charges, [1_000, 1_000])
        try await new.runJobs(after: .days(5))
        expectEqual(new.charges, [1_000, 1_000, 1_000])
        try await expectEqual(new.reconcile(), [])
    }

    @Test func aGiftThatBeganInTheGapGoesOn() async throws {
        let backup = try await old.backUp()
        try await old.giveWeekly(700, to: event)
        let new = try await old.restore(backup)
        try await expectEqual(new.reconcile(), [])
        try await new.releaseEffects()
        try await new.runJobs(after: .days(7))
        expectEqual(new.charges.sorted(), [700, 700, 1_000, 1_000])
        try await expectEqual(new.reconcile(), [])
    }
}
