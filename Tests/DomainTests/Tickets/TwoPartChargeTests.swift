import Domain
import DomainHarness
import KVStore
import ModelStore
import PaymentSandbox
import TestAssertions
import Testing

@testable import DomainPayments

/// A ticket for 15,000 with a gift of 5,000. Pairs of amounts are those of the sales and of the gifts.
@Suite struct TwoPartChargeTests {
    private let platform: PaymentFixture
    private let event: EventID
    private let id: ReservationID
    private let buyer = TestDomain.donor

    private var reservations: Reservations { platform.node.tickets.reservations }

    init() async throws {
        platform = PaymentFixture.withFees()
        event = try await platform.event()
        let tickets = platform.node.tickets
        func details(_ event: Event) -> TicketTypeDetails { TicketTypeDetails(name: "Seat", price: 15_000) }
        let type = try await tickets.types.make(of: event, by: TestDomain.organizer, once: nil, details) {
            PaymentFixture.answer($0.id)
        }
        let draft = ReservationDraft(event: event, items: [.init(type: TicketTypeID(type.ids[0]), quantity: 1)])
        let held = try await tickets.reservations.reserve(draft, once: platform.key()) {
            PaymentFixture.answer($0.reservation.id)
        }
        id = ReservationID(held.ids[0])
        try await setGift(5_000)
    }

    private func setGift(_ amount: Int64?) async throws {
        try await platform.node.registry[AddedGifts.self].set(amount, inSamePayment: true, for: id, by: buyer)
    }

    /// - Parameter card: Nil for the wallet.
    @discardableResult
    private func pay(_ card: String? = "tok_ok") async throws -> IdempotentResult {
        let key = try await platform.key()
        let answer = PaymentFixture.answer(id)
        guard let card else { return try await reservations.pay(id, fromWallet: true, once: key) { _ in answer } }
        return try await reservations.pay(id, fromCard: card, once: key) { _ in answer }
    }

    private func both(_ figure: (Refunds.Funds) -> Int64) async throws -> [Int64] {
        try await platform.runJobs()
        let balance = try await platform.balance(of: event)
        return [balance.sales, balance.gifts].map(figure)
    }

    private func reservation() async throws -> Reservation {
        try await reservations.reservation(id, for: buyer).reservation
    }

    private func gift() async throws -> Donation {
        try require(try await platform.node.donations.history(of: buyer, PageRequest()).items.first).record
    }

    @Test func oneChargePaysBothAndEachIsRefundedAlone() async throws {
        try await pay()
        try await expectEqual(both(\.received), [15_000, 5_000])
        expectEqual(platform.world.charges().map(\.amount), [20_000])
        try await expectEqual(both(\.fees), [150, 50])
        try await expectEqual(
            platform.refund(gift().id, .init(event: event, amount: 5_001)).refusal,
            "refund-too-large"
        )
        try await expectEqual(platform.refund(gift().id).status, 201)
        try await expectEqual(reservation().status, .paid)
        _ = try await reservations.refund(id, RefundDraft(), once: platform.key(TestDomain.organizer)) { _ in
            PaymentFixture.answer(id)
        }
        try await expectEqual(both(\.refunded), [15_000, 5_000])
        try await expectEqual(platform.breaches(), [])
    }

    @Test func aWalletPaysBothOrNeither() async throws {
        try await platform.topUp(19_999)
        try await expectEqual(pay(nil).refusal, "insufficient-funds")
        try await platform.topUp(1)
        try await pay(nil)
        try await expectEqual(platform.wallet(), 0)
        try await expectEqual(both(\.received), [15_000, 5_000])
        try await expectEqual(platform.breaches(), [])
    }

    @Test func afterADeclineTheGiftCanBeChanged() async throws {
        try await expectEqual(pay("tok_declined").refusal, "payment-declined")
        try await expectEqual(gift().status, .declined)
        try await expectNil(reservation().addedDonation)
        try await setGift(1)
        try await pay()
        try await expectEqual(both(\.received), [15_000, 1])
        try await expectEqual(platform.breaches(), [])
    }

    @Test func aClosedCauseRefusesThePaymentUntilTheGiftIsRemoved() async throws {
        try await platform.bring(event, to: .closed)
        try await expectEqual(pay().refusal, "event-closed")
        try await setGift(nil)
        try await pay()
        expectEqual(platform.world.charges().map(\.amount), [15_000])
    }

    @Test func theSumHasALimit() async throws {
        await expectEqual(expectThrows(DomainError.self) { try await setGift(Money.greatestAmount) }?.kind, .invalid)
    }

    @Test func aPaymentThatComesTooLateIsRefundedInFull() async throws {
        platform.behaviors.set([.healthy, .responseLost])
        try await pay()
        try await platform.bring(event, to: .cancelled)
        try await platform.runJobs(after: .seconds(60))
        try await expectEqual(gift().status, .declined)
        expectEqual(platform.world.charges().map(\.refunded), [20_000])
        try await expectEqual(both { $0.received + $0.fees }, [0, 0])
        try await expectEqual(platform.breaches(), [])
    }

    @Test func aDashboardRefundIsDividedAndFailsAsAWhole() async throws {
        try await pay()
        let refund = try await platform.refundInDashboard(4_000)
        try await platform.hear(refund)
        try await expectEqual(both(\.refunded), [3_000, 1_000])
        platform.world.perform(.failRefund(refund))
        try await platform.hear(refund)
        try await expectEqual(platform.wallet(), 4_000)
        try await platform.hear(platform.refundInDashboard())
        try await expectEqual(both(\.refunded), [15_000, 5_000])
        try await expectEqual(platform.wallet(), 0)
        try await expectEqual(reservation().status, .refunded)
        try await expectEqual(platform.breaches(), [])
    }

    @Test(arguments: [true, false])
    func aReturnThatEqualsOnlyOnePartIsBookedThere(isDispute: Bool) async throws {
        let cases: [(gift: Int64, returned: Int64, booked: [Int64], status: Reservation.Status)] = [
            (5_000, 15_000, [15_000, 0], .refunded), (5_000, 5_000, [0, 5_000], .paid),
            (15_000, 15_000, [7_500, 7_500], .paid),
        ]
        for (gift, returned, booked, status) in cases {
            let sale = try await Self()
            let platform = sale.platform
            try await sale.setGift(gift)
            try await sale.pay()
            let id = try await isDispute ? platform.dispute(returned) : platform.refundInDashboard(returned)
            if isDispute { platform.world.lose(dispute: id) }
            try await platform.hear(id)
            try await expectEqual(sale.both { $0.refunded + $0.disputed }, booked)
            try await expectEqual(sale.reservation().status, status)
            try await expectEqual(platform.breaches(), [])
        }
    }

    @Test func aDisputeAndItsFeeAreDividedEvenIfOneFundIsEmpty() async throws {
        try await pay()
        try await platform.payOut(4_950, of: event)
        let dispute = try await platform.chargeBack(8_000)
        try await expectEqual(both(\.disputed), [6_000, 2_000])
        let snapshot = try await platform.services.database.snapshot()
        let gift = try await gift()
        let part = try await snapshot.money(of: [gift])[gift.legs[0].transfer]
        expectEqual(part?.chargedBack, 2_000)
        expectEqual(part?.fee, 425)
        try await expectEqual(snapshot.returns(of: reservation()).chargedBack, 6_000)
        try await expectEqual(snapshot.returns(of: gift).chargedBack, 2_000)
        expectEqual(gift.disputed, 2_000)
        let node = platform.node
        let documents = DocumentContents(platform.services, donations: node.donations, tickets: node.tickets.holders)
        try await expectEqual(documents.receipt(of: gift.id, for: buyer, isPrivileged: false).returned, 2_000)
        try await expectEqual(documents.year(nil, of: buyer).gifts.map { $0.lines.map(\.returned) }, [[2_000]])
        platform.world.win(dispute: dispute)
        try await platform.hear(dispute)
        try await expectEqual(both { $0.disputed + $0.fees }, [150, 50])
        try await expectEqual(platform.breaches(), [])
    }

    /// Both divisions end in a tie, which the tickets win.
    @Test func roundingTakesNothingFromThePayerIfARefundIsReportedAfterADispute() async throws {
        try await pay()
        let refund = try await platform.refundInDashboard(2)
        try await platform.chargeBack(19_998)
        try await platform.hear(refund)
        try await expectEqual(both { $0.refunded + $0.disputed }, [15_000, 5_000])
        try await expectEqual(platform.wallet(), 0)
        try await expectEqual(platform.breaches(), [])
    }

    @Test func aCancellationRefundsWhatIsLeftOfTheTicketsAndKeepsTheGift() async throws {
        try await pay()
        let dispute = try await platform.chargeBack(8_000)
        platform.world.lose(dispute: dispute)
        try await platform.hear(dispute)
        try await platform.bring(event, to: .cancelled)
        try await expectEqual(both(\.refunded), [9_000, 0])
        try await expectEqual(platform.payable(of: event), 3_000 - 1_700)
        try await expectEqual(platform.breaches(), [])
    }

    @Test func verifyFindsARefundThatNeitherPartRecords() async throws {
        try await pay()
        let old = try await platform.lastPayment()
        var payment = old
        payment.refunded = 1
        _ = try await platform.services.database.transact { try await $0.save(payment, replacing: old) }
        expect(try await platform.breaches().contains { $0.contains("the gift in payment") })
    }
}
