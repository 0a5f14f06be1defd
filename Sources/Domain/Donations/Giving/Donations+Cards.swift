public import DomainCore
import DomainEvents
import DomainLedger
public import DomainPayments
public import KVStore

/// Card donations. Each cause's share is held until the gateway has taken the money. A donation that began before its
/// event closed still counts, and the payment of a promise can even begin afterwards.
extension Donations {
    /// Donates by card, atomically for all causes.
    ///
    /// - Parameters:
    ///   - source: The gateway's token for the card.
    ///   - returnURL: The URL to which the donor returns after confirming the payment with their bank.
    ///   - answer: Builds the response for a donation that has succeeded or is still processing.
    /// - Returns: The outcome. Refusals: `payment-declined`, `event-closed`, `too-many-unsettled`, `balance-limit`.
    /// - Throws: ``DomainError`` `invalid`, or ``TransactionError``.
    public func give(
        _ gift: Gift,
        from source: String,
        returnURL: String? = nil,
        once key: RequestKey,
        answer: @Sendable (Donation) -> RecordedResponse
    ) async throws -> IdempotentResult {
        try await give(gift, by: .token(source, returnURL: returnURL), once: key, answer: answer)
    }

    /// Donates from a token or on the gateway's hosted page.
    package func give(
        _ gift: Gift,
        by source: CardSource,
        once key: RequestKey,
        answer: @Sendable (Donation) -> RecordedResponse
    ) async throws -> IdempotentResult {
        let order = try await order(gift, by: source)
        let refusal = try await pledgeRefusal(of: gift)
        return try await pay(order, once: key) { _ in
            if let refusal { throw refusal }
        } answer: { donation, _ in
            answer(donation)
        }
    }

    /// Validates a card donation and mints its ids.
    ///
    /// - Parameter title: The donation's title on the gateway's page.
    /// - Throws: ``DomainError`` `invalid` if it cannot be paid by card.
    package func order(_ gift: Gift, by source: CardSource, title: CheckoutItem = .gift) async throws -> CardGift {
        try validate(gift)
        guard let payments else {
            throw DomainError.invalid("/source/type", "unsupported-source", Payments.missingGateway)
        }
        let money = gift.total
        var faults = ValidationErrorCollector()
        if money.amount > Money.greatestAmount {
            faults.add("/allocations", "out-of-range", "must add up to at most \(Money.greatestAmount) minor units")
        } else {
            try payments.check(money, by: source, source: "/source/type", amount: "/allocations", &faults)
        }
        try faults.finish()
        // A closed event cannot be opened in further homes, so the payment of a promise goes to the event's own.
        let donation = try await gift.options.party == nil ? place(gift) : place(gift, in: .none)
        var name: String?
        let item = try await payments.text(for: gift.donor, by: source) { snapshot in
            // An unknown event is refused by the first commit.
            name = try await snapshot.event(gift.allocations[0].event)?.details.name
            return title.to(name ?? "", others: gift.allocations.count - 1)
        }
        var order = CardOrder(
            payer: gift.donor,
            money: money,
            source: source,
            item: item,
            for: .init(.donation, donation.id)
        )
        order.guest = gift.guest
        order.slice = donation.slice
        order.statementName = name
        order.details = donation.memoDetails
        return CardGift(payments: payments, gift: gift, donation: donation, order: order)
    }

    /// Charges the card for a prepared donation.
    ///
    /// - Parameters:
    ///   - more: Additional writes for the first commit.
    ///   - answer: Builds the response for a donation that has succeeded or is still processing.
    package func pay(
        _ given: CardGift,
        once key: RequestKey,
        and more: (Transaction) async throws -> Void = { _ in },
        answer: (Donation, Transaction) async throws -> RecordedResponse
    ) async throws -> IdempotentResult {
        try await given.payments.take(given.order, once: key) { payment, txn in
            try hold(given.donation, paidBy: payment, in: txn)
            try await more(txn)
        } explaining: { reason, refusedKey in
            try await explain(reason, refusedKey, given.gift, given.donation)
        } answer: { payment, txn in
            let key = DonationKeys.donation(DonationID(payment.purpose.id), of: payment.payer)
            guard var donation = try await txn.record(Donation.self, at: key)?.record else {
                throw TransactionError.unreadable("a donation was begun and has no record")
            }
            donation.nextAction = payment.nextAction
            return try await answer(donation, txn)
        }
    }

    /// Writes a processing donation and holds its transfers. For the payment of a promise, the caller must check
    /// `Event.acceptsPromisedGifts` in the same transaction.
    package func hold(_ gift: Donation, paidBy payment: Payment, in txn: Transaction) throws(TransactionError) {
        var donation = gift
        donation.status = .processing
        donation.payment = payment.id
        donation.made = payment.begun
        for leg in donation.legs {
            let account = CauseAccount(leg.event, donation.currency, in: leg.home)
            var share = account.credit(
                leg.amount,
                from: .platform(.gatewayClearing, leg.home ?? Home(namedBy: leg.transfer)),
                as: leg.transfer,
                .donation,
                reference: donation.id.rawValue,
                isAnonymous: donation.isAnonymous
            )
            share.giver = donation.donor
            if donation.options.party == nil { account.checkOpen(in: txn) }
            try Ledger.hold(share, since: payment.begun, in: txn)
        }
        try txn.insert(donation, at: DonationKeys.donation(donation.id, of: donation.donor))
        try txn.insert(DonorOf(donation.donor), at: DonationKeys.donor(of: donation.id))
    }

    /// Returns the donation, refreshed from the current state of its payment. This may query the payment gateway.
    package func look(at known: Stored<Donation>) async throws -> Stored<Donation> {
        guard known.record.status == .processing, let id = known.record.payment, let payments else { return known }
        let payment = try await payments.payment(id, for: known.record.donor)
        var donation = known.record
        var version = known.version
        if payment.status != .processing {
            let key = DonationKeys.donation(donation.id, of: donation.donor)
            let now: Stored<Donation>? = try await services.database.snapshot().record(at: key)
            donation = now?.record ?? donation
            version = now?.version ?? version
        }
        donation.nextAction = payment.nextAction
        return Stored(donation, version: version)
    }
}

/// A validated donation and the card order that will pay for it.
package struct CardGift: Sendable {
    package let payments: Payments
    package let gift: Gift
    package var donation: Donation
    package var order: CardOrder
}

/// Applies the outcome of a payment to its donation. See ``PaymentPurpose``.
public struct DonationPurpose: PaymentPurpose {
    let services: Services
    let observers: [any DonationObserver.Type]

    package init(_ services: Services, capabilities: [any Capability.Type]) {
        self.services = services
        observers = capabilities.compactMap { $0 as? any DonationObserver.Type }
    }

    public var kind: Payment.Purpose.Kind { .donation }

    /// Credits each cause and schedules the donor's receipt.
    public func succeeded(_ payment: Payment) async throws -> @Sendable (Transaction) async throws -> MoneyUse {
        let known = try await services.database.snapshot().record(Donation.self, at: Self.key(of: payment))
        let entries = try await services.mintEntries(known?.record.legs.count ?? 1)
        let now = services.now
        return { txn in
            let donation = try await end(payment, as: .succeeded, in: txn)
            txn.expect(donation.legs.map { LedgerKeys.transfer($0.transfer, in: $0.home) })
            for (leg, entry) in zip(donation.legs, entries) {
                try await Ledger.resolve(
                    leg.transfer,
                    at: leg.home,
                    to: .posted(entry),
                    message: donation.message,
                    in: txn
                )
                try CauseAccount(leg.event, donation.currency, in: leg.home).countDonation(in: txn)
            }
            let settled = DonationSettled(donation.id, by: donation.donor)
            try txn.schedule(settled, at: donation.slice ?? Home(of: donation.donor), due: now)
            return .kept
        }
    }

    /// Voids the pending transfers.
    public func declined(_ payment: Payment) async throws -> @Sendable (Transaction) async throws -> Void {
        { txn in
            let donation = try await end(payment, as: .declined, in: txn)
            for leg in donation.legs { try await Ledger.resolve(leg.transfer, at: leg.home, to: .voided, in: txn) }
        }
    }

    /// Returns each cause's unrefunded share.
    public func recipients(of payment: Payment) async throws -> [RefundOrder.Share] {
        let found = try await services.database.snapshot().record(Donation.self, at: Self.key(of: payment))
        return (found?.record.legs ?? []).map { leg in
            RefundOrder.Share(leg.event, .gifts, amount: leg.amount - leg.refunded, from: leg.home)
        }
    }

    /// Records the chargeback in the donation, and notifies the observers when a dispute opens or is lost.
    public func disputed(
        _ payment: Payment,
        _ news: DisputeUpdate
    ) async throws -> @Sendable (Transaction) async throws -> Void {
        { txn in
            try await recordChargebacks(of: payment, in: txn)
            guard news != .won, let donation = try await txn.record(Donation.self, at: Self.key(of: payment))?.record
            else { return }
            for observer in observers { try await observer.donationChargedBack(donation, at: services.now, in: txn) }
        }
    }

    /// Copies the payment's chargebacks, as this transaction has written them, to the legs.
    func recordChargebacks(of payment: Payment, in txn: Transaction) async throws {
        let chargebacks = try await txn.chargebacks(of: payment)
        try await txn.revise(donationAt: Self.key(of: payment), services) { donation in
            for index in donation.legs.indices {
                let own = chargebacks.filter { $0.event == donation.legs[index].event }
                donation.legs[index].disputed = own.reduce(0) { $0 + $1.amount }
                donation.legs[index].lost = own.reduce(0) { $0 + ($1.isLost ? $1.amount : 0) }
            }
        }
    }

    private func end(
        _ payment: Payment,
        as status: Donation.Status,
        in txn: Transaction
    ) async throws(TransactionError) -> Donation {
        let key = Self.key(of: payment)
        guard var donation = try await txn.record(Donation.self, at: key)?.record else {
            throw .unreadable("a donation was begun and has no record")
        }
        donation.status = status
        if status == .succeeded {
            donation.gatewayMethod = payment.gatewayMethod
            donation.charged = payment.chargeTime(unlessNear: donation.made ?? payment.begun)
        }
        txn.put(donation, at: key)
        for observer in observers { try await observer.donationDecided(donation, at: services.now, in: txn) }
        return donation
    }

    static func key(of payment: Payment) -> DomainKey {
        DonationKeys.donation(DonationID(payment.purpose(of: .gifts).id), of: payment.payer)
    }
}
