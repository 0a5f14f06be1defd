import Domain
import DomainHarness
import KVStore
import ModelStore
import PaymentSandbox
import TestAssertions
import Testing

@testable import DomainCore
@testable import DomainEvents
@testable import DomainLedger
@testable import DomainPayments

/// Chargebacks by the amounts that moved, and the debts that they leave.
@Suite struct DebtTests {
    private let platform = CardFixture()
    private let donor = Debtor.user(TestDomain.donor)

    // MARK: Amounts

    @Test func aPartlyReturnedDisputeLeavesTheEventWithNothing() async throws {
        let cause = try await platform.money.cause()
        let given = try await platform.give([(cause, 10_000)], key: "g")
        try await platform.refund(given.ids[0], [(cause, 3_000)], key: "r")
        let dispute = try await platform.chargeBack(10_000)
        try await expectEqual(platform.listedDebts(), [donor: 3_000])
        platform.world.lose(dispute: dispute, returning: 3_000)
        try await platform.hear(dispute)
        try await expectEqual(platform.funds(of: cause), 0)
        try await expectEqual(platform.listedDebts(), [:])
        try await expectEqual(platform.lastPayment().disputed, 7_000)
        try await expectEqual(platform.breaches(), [])
    }

    @Test func aReturnedPartIsSplitOverTheEvents() async throws {
        let a = try await platform.money.cause()
        let b = try await platform.money.cause()
        try await platform.give([(a, 667), (b, 333)], key: "g")
        let dispute = try await platform.dispute()
        platform.world.lose(dispute: dispute, returning: 100)
        try await platform.hear(dispute)
        try await expectEqual([platform.funds(of: a), platform.funds(of: b)], [67, 33])
        try await expectEqual(platform.breaches(), [])
    }

    @Test func aConvertedDisputeIsBookedInThePaymentsCurrency() async throws {
        let euro = try require(Currency("EUR"))
        platform.world.convert(euro, to: TestDomain.usd, rate: 1.17)
        let key = TestDomain.key("t", route: "POST /v1/wallet/top-ups")
        _ = try await platform.topUps.take(Money(10_000, euro), from: "tok_ok", once: key) { _ in
            RecordedResponse(status: 201, content: [])
        }
        let dispute = try await platform.chargeBack()
        platform.world.lose(dispute: dispute)
        try await platform.hear(dispute)
        try await expectEqual(platform.lastPayment().disputed, 10_000)
        try await expectEqual(platform.wallet(euro), 0)
        try await expectEqual(platform.balance(of: .disputeLoss, euro), 0)
        try await expectEqual(platform.balance(of: .gatewayFees, euro), 0)
        try await expectComparison(platform.balance(of: .gatewayFees), <, 0)
        try await expectEqual(platform.money.breaches(), [])
    }

    /// Replaces the store with one in which level 2 has booked the same dispute, but with other amounts.
    private func loadEarlierBooking(_ name: String) async throws {
        try await FrozenRows(name).migrate(in: platform.model, platform.services)
    }

    @Test func aPartialReturnThatAnEarlierReleaseBookedInFullIsCorrectedOnce() async throws {
        let cause = try await platform.money.cause()
        let given = try await platform.give([(cause, 10_000)], key: "g")
        try await platform.refund(given.ids[0], [(cause, 3_000)], key: "r")
        let dispute = try await platform.dispute(10_000)
        platform.world.lose(dispute: dispute, returning: 3_000)
        try await loadEarlierBooking("dispute-returned-in-full")
        try await expectEqual(platform.funds(of: cause), 7_000)
        try await expectComparison(platform.money.breaches(), !=, [])
        try await platform.hear(dispute)
        try await expectEqual(
            [platform.funds(of: cause), platform.wallet(), platform.balance(of: .disputeLoss)],
            [0, 0, 0]
        )
        try await expectEqual(platform.breaches(), [])
    }

    @Test(arguments: [10_000, 11_700] as [Int64])
    func aChargebackOfAnEarlierReleaseIsNotBookedAgain(booked: Int64) async throws {
        let cause = try await platform.money.cause()
        try await platform.give([(cause, 10_000)], key: "g")
        let dispute = try await platform.dispute()
        platform.world.lose(dispute: dispute)
        try await loadEarlierBooking("chargeback-of-\(booked)")
        try await platform.hear(dispute)
        try await expectEqual(
            [platform.funds(of: cause), platform.wallet(), platform.balance(of: .disputeLoss)],
            [0, 0, 0]
        )
        try await expectEqual(platform.breaches(), [])
    }

    @Test func anOutdatedReadOfADisputeUndoesNothing() async throws {
        let cause = try await platform.money.cause()
        try await platform.give([(cause, 1_000)], key: "g")
        let id = try await platform.chargeBack()
        let open = try await require(platform.payments.gateway).fetchDispute(id, timeout: .seconds(1)).get()
        platform.world.win(dispute: id)
        try await platform.hear(id)
        try await platform.disputes.book(open, of: platform.lastPayment())
        try await expectEqual(platform.funds(of: cause), 1_000)
        try await expectEqual(platform.breaches(), [])
    }

    // MARK: Debts of users

    /// Tops up 1,000.00, gives a part of it, and has the top-up charged back.
    private func indebtedDonor(spent: Int64) async throws -> (cause: EventID, dispute: String) {
        let cause = try await platform.money.cause()
        try await platform.take(100_000, key: "t")
        try await platform.money.give([(cause, spent)], key: "g")
        return (cause, try await platform.chargeBack())
    }

    @Test func aChargedBackTopUpEmptiesTheWalletAndTheRestIsADebt() async throws {
        let (cause, _) = try await indebtedDonor(spent: 1)
        try await expectEqual(platform.money.available(), 0)
        try await expectEqual(platform.listedDebts(), [donor: 1])
        try await expectEqual(platform.money.give([(cause, 1)], key: "h").refusal, "insufficient-funds")
        try await expectEqual(platform.breaches(), [])
        try await platform.take(50, key: "u")
        try await expectEqual(platform.money.available(), 49)
        try await expectEqual(platform.listedDebts(), [:])
        try await expectEqual(platform.breaches(), [])
    }

    @Test func aWriteOffClearsADebtOnce() async throws {
        _ = try await indebtedDonor(spent: 400)
        try await expectEqual(platform.settle(donor, amount: 401, key: "a").refusal, "no-debt")
        try await expectEqual(platform.settle(donor, .repayment, amount: 100, key: "b").ids, [100])
        try await expectEqual(platform.settle(donor, key: "c").ids, [300])
        expect(try await platform.settle(donor, key: "c").isReplay)
        try await expectEqual(platform.settle(donor, key: "d").refusal, "no-debt")
        try await expectEqual(
            [platform.wallet(), platform.balance(of: .disputeLoss), platform.balance(of: .bank)],
            [
                0, -300, -100,
            ]
        )
        try await expectEqual(platform.breaches(), [])
    }

    @Test func aWonDisputeCancelsTheDebtAndThenItsWriteOff() async throws {
        let (_, dispute) = try await indebtedDonor(spent: 400)
        try await platform.settle(donor, amount: 300, key: "a")
        platform.world.win(dispute: dispute)
        try await platform.hear(dispute)
        try await expectEqual([platform.wallet(), platform.balance(of: .disputeLoss)], [99_600, 0])
        try await expectEqual(
            platform.debts.settlements(PageRequest()).items.map(\.kind),
            [.writeOffReversal, .writeOff]
        )
        try await expectEqual(platform.breaches(), [])
    }

    @Test func aWonDisputeLeavesEarlierWriteOffsAlone() async throws {
        _ = try await indebtedDonor(spent: 400)
        try await platform.settle(donor, key: "a")
        platform.model.advance(by: .seconds(1))
        try await platform.take(1_000, key: "u")
        let dispute = try await platform.chargeBack()
        platform.world.win(dispute: dispute)
        try await platform.hear(dispute)
        try await expectEqual([platform.wallet(), platform.balance(of: .disputeLoss)], [1_000, -400])
    }

    // MARK: Debts of events

    /// An event that was paid 1,000 of a gift which is now charged back.
    private func indebtedCause() async throws -> (cause: EventID, dispute: String) {
        let cause = try await platform.money.cause()
        try await platform.give([(cause, 1_000)], key: "g")
        try await platform.payOut(1_000, of: cause)
        return (cause, try await platform.chargeBack())
    }

    @Test func laterGiftsRepayAnEventsDebtFirst() async throws {
        let (cause, _) = try await indebtedCause()
        try await expectEqual(platform.balance(of: cause).debt, 1_000)
        try await platform.money.take(5_000, key: "t")
        let given = try await platform.money.give([(cause, 600)], key: "a")
        try await expectEqual(platform.requestPayout(1, of: cause, key: "p").refusal, "insufficient-funds")
        try await expectEqual(platform.refund(given.ids[0], key: "r").refusal, "insufficient-funds")
        try await platform.money.give([(cause, 600)], key: "b")
        try await expectEqual(platform.requestPayout(201, of: cause, key: "q").refusal, "insufficient-funds")
        try await expectEqual(platform.requestPayout(200, of: cause, key: "s").status, 201)
        try await expectEqual(platform.raised(by: cause), 1_200)
        try await expectEqual(platform.breaches(), [])
    }

    /// Gifts from wallets arrive in other homes than the debt, where a floor of zero would let all of them leave.
    @Test func twoWithdrawalsCannotBothTakeWhatCoversADebt() async throws {
        let (cause, _) = try await indebtedCause()
        let home = Home((Home(of: cause).number + 1) % UInt8(Home.count))
        try await platform.services.database.open([EventHome(event: cause, home: home)])
        let ids = try await platform.services.ids.mint(1)
        _ = try await platform.services.database.transact { txn in
            let account = CauseAccount(cause, TestDomain.usd, in: home)
            try Ledger.post(
                account.credit(1_500, from: .platform(.bank, home), as: TransferID(ids[0]), .unmatched, reference: 0),
                in: txn
            )
        }
        func plan() async throws -> Withdrawal {
            try require(try await Withdrawal([.init(cause, .gifts, amount: 400)], TestDomain.usd, platform.services))
        }
        func commit(_ withdrawal: Withdrawal) async throws {
            _ = try await platform.services.database.transact { txn in
                let transfers = try withdrawal.transfers(of: 0, .payout, reference: 0, in: txn) { _ in
                    .platform(.bank, home)
                }
                for transfer in transfers { try Ledger.post(transfer, in: txn) }
            }
        }
        let first = try await plan()
        let second = try await plan()
        try await commit(first)
        await expectThrows(TransactionError.self) { try await commit(second) }
        try await expectEqual(platform.funds(of: cause), 100)
    }

    @Test func aWriteOffIsNotCountedAsRaised() async throws {
        let (cause, dispute) = try await indebtedCause()
        try await platform.settle(.event(cause), key: "a")
        try await expectEqual([platform.funds(of: cause), platform.raised(by: cause)], [0, 0])
        try await expectEqual(platform.balance(of: cause).gifts.received, 1_000)
        try await expectEqual(platform.breaches(), [])
        platform.world.win(dispute: dispute)
        try await platform.hear(dispute)
        try await expectEqual(
            [platform.funds(of: cause), platform.raised(by: cause), platform.balance(of: .disputeLoss)],
            [
                0, 1_000, 0,
            ]
        )
        try await expectEqual(platform.breaches(), [])
    }

    @Test func verificationFindsAnUnlistedDebtAndAMiscountedOverlap() async throws {
        _ = try await indebtedDonor(spent: 1)
        var payment = try await platform.lastPayment()
        payment.repayment.withheld = 5
        _ = try await platform.services.database.transact { txn in
            txn.delete(DebtKeys.debtor(DebtAccount(donor, TestDomain.usd)))
            txn.put(payment.encoded, at: PaymentKeys.payment(payment.id, of: payment.payer).bytes)
        }
        try await expectEqual(platform.money.breaches().map { $0.prefix { $0 != ":" } }.sorted(), ["debt", "refund"])
    }

    // MARK: Payouts

    @Test func aRequestedPayoutIsRefusedAndVoidedOnceItsGiftIsChargedBack() async throws {
        let cause = try await platform.money.cause()
        try await platform.give([(cause, 500)], key: "a")
        try await platform.give([(cause, 1_000)], key: "b")
        let older = try await platform.requestPayout(500, of: cause, key: "o")
        let newer = try await platform.requestPayout(1_000, of: cause, key: "n")
        try await platform.disputes.heard(ofDispute: platform.dispute())
        try await expectEqual(platform.decide(newer, .approve), "payout-uncovered")
        try await expectEqual(
            platform.payouts.review(platform.payout(newer)).warnings.map(\.code),
            ["payout-uncovered"]
        )
        try await platform.runJobs()
        expect(try await platform.payout(newer).isVoided)
        try await expectEqual(platform.decide(newer, .approve), "illegal-transition")
        try await expectEqual(platform.decide(older, .approve), "approved")
        try await expectEqual(platform.listedDebts(), [:])
        try await expectEqual(platform.breaches(), [])
    }

    @Test(arguments: [Payout.Step.pay, .fail])
    func onlyAnAdminEndsAnApprovedPayoutAfterAChargeback(step: Payout.Step) async throws {
        let cause = try await platform.money.cause()
        try await platform.give([(cause, 38_000)], key: "a")
        try await platform.give([(cause, 2_000)], key: "b")
        let requested = try await platform.requestPayout(40_000, of: cause, key: "p")
        try await platform.decide(requested, .approve)
        try await platform.chargeBack()
        let payout = try await platform.payout(requested)
        func isAnnounced() async -> Bool {
            await Incidents(platform.services).open().contains { $0.name == "payout-uncovered" }
        }
        expectEqual(payout.status, .approved)
        expect(await isAnnounced())
        try await expectEqual(platform.payouts.review(payout).warnings.map(\.code), ["payout-uncovered"])
        try await expectEqual(platform.settle(.event(cause), key: "w").refusal, "payouts-open")
        let own = Payouts.Decision(.pay, by: TestDomain.organizer, isPrivileged: true)
        let refusal = await expectThrows(DomainError.self) { try await platform.payouts.decide(payout.id, own) }
        expectEqual(refusal?.code, "payout-uncovered")

        try await expectEqual(platform.decide(requested, step), step == .pay ? "paid" : "failed")
        try await expectEqual(platform.funds(of: cause), step == .pay ? -2_000 : 38_000)
        try await expectEqual(platform.listedDebts(), step == .pay ? [.event(cause): 2_000] : [:])
        expect(await !isAnnounced())
        try await expectEqual(platform.breaches(), [])
    }

    @Test func flagsReachBeyondTheNewestPageOfAWalletsHistory() async throws {
        let old = try await platform.money.cause()
        let recent = try await platform.money.cause()
        try await platform.take(1_000, key: "t")
        try await platform.money.give([(old, 100)], key: "old")
        for number in 0..<200 { try await platform.money.give([(recent, 1)], key: "\(number)") }
        try await platform.disputes.heard(ofDispute: platform.dispute())
        try await expectEqual(
            platform.decide(platform.requestPayout(1, of: recent, key: "p"), .approve),
            "override-needed"
        )
        try await platform.runJobs()
        try await expectEqual(
            platform.decide(platform.requestPayout(1, of: old, key: "q"), .approve),
            "override-needed"
        )
    }

    @Test func aChargedBackTopUpFlagsTheEventsPaidSince() async throws {
        let before = try await platform.money.cause()
        let after = try await platform.money.cause()
        try await platform.take(100, key: "s")
        try await platform.money.give([(before, 100)], key: "a")
        try await platform.take(1_000, key: "t")
        try await platform.money.give([(after, 300)], key: "b")
        let first = try await platform.requestPayout(100, of: after, key: "p")
        let second = try await platform.requestPayout(100, of: after, key: "q")
        try await platform.decide(first, .approve)
        let dispute = try await platform.chargeBack()
        try await platform.payOut(100, of: before)
        try await expectEqual(platform.decide(first, .pay), "override-needed")
        try await expectEqual(platform.decide(second, .approve), "override-needed")
        try await expectEqual(platform.decide(second, .approve, overrides: true), "approved")
        try await expectEqual(platform.decide(second, .pay), "paid")
        try await expectEqual(platform.payout(second).overrider, CardFixture.admin)
        platform.world.win(dispute: dispute)
        try await platform.hear(dispute)
        try await expectEqual(platform.decide(first, .pay), "paid")
        try await expectEqual(platform.breaches(), [])
    }
}
