import DomainCore
import DomainDonations
import DomainEvents
package import DomainPayments
package import KVStore

extension Reservation {
    /// Returns the memo that the gateway stores with a payment, as ``CardOrder/details``. It has the places and their
    /// prices, without names or answers. The memo of a part payment has no prices, but the amount that was due.
    func memoDetails(including donation: Donation?) -> [UInt8] {
        let priced = isWhollyUnpaid ? atFullPrice.items : items
        var plain = Reservation(id: id, of: holder, to: event, priced, currency, made: made, expires: expires)
        if isUnpaid, !isWhollyUnpaid {
            plain.staffOrder = StaffOrder(name: nil)
            plain.staffOrder?.price = due.amount
        }
        plain.promoCode = promoCode
        plain.setIncludedGift(donation)
        return plain.encoded
    }

    /// Sets the gift that is paid together with the places. A gift that is a second payment is dropped: if that gift
    /// was charged, it is rebuilt from its own charge.
    fileprivate mutating func setIncludedGift(_ donation: Donation?) {
        addedGift = donation?.total.amount
        addedDonation = donation?.id
        includesGift = donation != nil
    }

    /// Whether a decoded memo is within the limits of a reservation.
    fileprivate var isPlausible: Bool {
        (1...ReservationDraft.itemsLimit).contains(items.count) && placesByType.count == items.count
            && places <= ReservationDraft.placesLimit && price.amount > 0
            && (1...Money.greatestAmount).contains(includedGift ?? 1)
    }

    /// The amount that was charged, according to a decoded memo.
    fileprivate var chargeInMemo: Money { staffOrder == nil ? charge : price }
}

/// Rebuilds a purchase that the gateway has charged but the store has lost. The purchase is treated like one whose
/// payment arrives after its hold has ended, so settlement takes the places again. The tickets get new ids, and are
/// emailed again.
extension ReservationPurpose: RebuildablePurpose {
    package func rebuild(_ lost: LostCharge, _ snapshot: Snapshot) async throws -> RebuiltPurchase {
        let sold = try lost.details(Reservation.self)
        guard sold.isPlausible, sold.chargeInMemo == lost.money else { throw RebuildObstacle.damagedMemo }
        let key = TicketKeys.reservation(sold.id, of: lost.payer)
        let stored = try await snapshot.record(Reservation.self, at: key)
        let base = try await payable(sold, stored?.record, of: lost.payer, snapshot)
        let donation = try await includedDonation(in: sold, of: base, snapshot)
        let sale = TransferID(try await services.ids.mint(at: [Home(of: sold.event)])[0])
        let giftPart = donation.map { GiftPart($0.id, amount: $0.total.amount) }
        return RebuiltPurchase(.init(.reservation, sold.id), giftPart: giftPart) { payment, txn in
            txn.check(key.bytes, stored.map { .hasVersion($0.version) } ?? .isAbsent)
            if base.acceptsCard { return try await base.beginPaymentOfUnpaid(payment, as: sale, in: txn) }
            var reservation = base
            if base.status == .held {
                try reservation.take(.beginPayment)
                reservation.paymentEnds = try await txn.now().advanced(by: .seconds(60))
            }
            reservation.payment = payment.id
            reservation.sale = sale
            reservation.setIncludedGift(donation)
            if let donation { try Donations(services).hold(donation, paidBy: payment, in: txn) }
            try await txn.save(reservation, replacing: stored?.record)
            try base.holdTransfer(sale, of: base.total, paidBy: payment, in: txn)
        }
    }

    /// Returns the reservation that the lost charge pays for: a held one, an expired one whose places are still free,
    /// or an unpaid staff order.
    private func payable(
        _ sold: Reservation,
        _ stored: Reservation?,
        of holder: UserID,
        _ snapshot: Snapshot
    ) async throws -> Reservation {
        guard let offer = try await Offers.read(sold.event, snapshot), offer.sales.currency == sold.currency,
            sold.items.allSatisfy({ offer.type($0.type) != nil })
        else { throw sold.obstacle("the event or a ticket type is missing") }
        guard offer.sales.status != .cancelled else { throw sold.obstacle("the event is cancelled") }
        let reservation: Reservation
        if let stored { reservation = stored } else { reservation = try await sold.expired(for: holder, snapshot) }
        if reservation.acceptsCard, reservation.atFullPrice.items == sold.atFullPrice.items,
            sold.chargeInMemo.amount <= reservation.due.amount
        {
            try reservation.requireNoPendingPayment()
            return reservation
        }
        // This check must precede the comparison of the items, because an order that staff have recorded as paid
        // offline has other prices.
        if reservation.isSold { throw sold.obstacle("they were paid for again") }
        guard sold.staffOrder == nil else { throw sold.obstacle("the order's earlier payments are missing") }
        guard reservation.items == sold.items, reservation.event == sold.event else {
            throw RebuildObstacle.damagedMemo
        }
        guard reservation.sale == nil else {
            throw DomainError(
                .conflict,
                "payment-in-progress",
                "An earlier payment for its tickets is not settled yet."
            )
        }
        if reservation.status == .held { return reservation }
        guard reservation.status == .expired else { throw sold.obstacle("their hold was released") }
        guard try await reservation.renewedClaims(in: snapshot) != nil else {
            throw sold.obstacle("the places are no longer available")
        }
        return reservation
    }

    private func includedDonation(
        in sold: Reservation,
        of base: Reservation,
        _ snapshot: Snapshot
    ) async throws -> Donation? {
        guard let amount = sold.includedGift else { return nil }
        guard try await snapshot.isOpenCause(base.event, in: base.currency) else {
            throw sold.obstacle("the event no longer accepts the gift that came with them")
        }
        var ids = try await services.ids.mint(at: [Home(of: base.holder), Home(of: base.event)])
        if let old = sold.addedDonation, try await snapshot.get(DonationKeys.donor(of: old).bytes) == nil {
            ids[0] = old.rawValue
        }
        return Donation(ids, base.gift(of: amount))
    }
}

extension Reservation {
    fileprivate func obstacle(_ reason: String) -> RebuildObstacle {
        RebuildObstacle("It paid for tickets to event \(event), but \(reason).", event: event)
    }

    /// Returns the reservation that a memo describes, as if its hold had expired. The discount stays even if the store
    /// has lost the promo code.
    fileprivate func expired(for holder: UserID, _ snapshot: Snapshot) async throws -> Reservation {
        var reservation = Reservation(id: id, of: holder, to: event, items, currency, made: made, expires: expires)
        if let promoCode, try await snapshot.promoCode(promoCode, of: event) != nil {
            reservation.promoCode = promoCode
        }
        try reservation.take(.expire)
        return reservation
    }
}
