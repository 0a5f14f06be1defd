import DomainCore
import DomainDonors
import DomainTickets
import KVStore

/// Moves a payment between orders, or between an order and a gift. A payment's id is tied to its gift or order, so the
/// old payment is removed and a new one replaces it in the same deposit.
extension OfflinePayments {
    /// Removes `old`, records `payment` for the correction's order or else as a gift, and returns the new payment.
    func replace(
        _ old: RecordedPayment,
        with payment: OfflinePayment,
        _ correction: PaymentChange.Correction,
        by user: UserID,
        in txn: Transaction
    ) async throws -> RecordedPayment {
        guard !old.payment.isVoid, !payment.isVoid, payment.refunds.isEmpty else {
            throw PaymentChange.conflict(
                "Only a received payment without refunds can move to or from an order. "
                    + "Take back its bounce and refunds, move it, and record them again."
            )
        }
        var removed = old.payment
        removed.status = .removed
        removed.refunds = []
        try await save(removed, PaymentChange.Correction(), replacing: old, by: user, in: txn)
        let id: UInt64
        if let order = correction.order {
            id = try await pay(order, of: old.organization, with: payment, correction, by: user, in: txn)
        } else {
            id = try await give(payment, inPlaceOf: old, correction, by: user, in: txn)
        }
        if let deposit = try await txn.deposit(holding: OfflineGiftID(old.id), of: old.organization) {
            var new = deposit
            new.items.removeAll { $0.gift.rawValue == old.id }
            new.add(Deposit.Undeposited(id: OfflineGiftID(id), payment: payment, isSale: correction.order != nil))
            try await Bookkeeper(of: old.organization, in: txn).save(new, replacing: deposit)
        }
        return try await RecordedPayment(id, of: old.organization, in: txn)
    }

    private func pay(
        _ id: ReservationID,
        of organization: OrganizationID,
        with payment: OfflinePayment,
        _ correction: PaymentChange.Correction,
        by user: UserID,
        in txn: Transaction
    ) async throws -> UInt64 {
        guard let order = try await orders.order(id, of: organization, in: txn), order.outstanding > 0,
            order.currency == payment.money.currency
        else {
            let rule = "must be an unpaid order of the organization in \(payment.money.currency.code)"
            throw DomainError.invalid("/reservationId", "unknown-order", rule)
        }
        var entry = OfflineSale.Entry(
            amount: payment.money.amount,
            method: try payment.methodForOrder(),
            date: payment.date,
            reference: payment.reference
        )
        entry.postmarkedOn = payment.postmarkedOn
        entry.isFinal = correction.isFinal ?? false
        return try await orders.addPayment(entry, to: order, newID: services.ids.mint(), by: user, in: txn).id.rawValue
    }

    private func give(
        _ payment: OfflinePayment,
        inPlaceOf old: RecordedPayment,
        _ correction: PaymentChange.Correction,
        by user: UserID,
        in txn: Transaction
    ) async throws -> UInt64 {
        var donor = (old.order?.company ?? old.order?.statedName).map { ContactDetails(name: $0) }
        donor?.isCompany = old.order?.company != nil
        var entry = OfflineGiftEntry(
            amount: payment.money.amount,
            date: payment.date,
            method: payment.method,
            donor: correction.donor == nil ? donor : nil,
            reference: payment.reference
        )
        entry.terms.postmarkedOn = payment.postmarkedOn
        let event = correction.event ?? old.event
        var draft = OfflineGifts.Draft(event: event, entry: entry, contact: correction.donor, sendsReceipt: false)
        // The guest's name must stay in a record that their erasure finds.
        if let order = old.order, order.company == nil, !order.isKeptByStaff { draft.giver = order.holder }
        draft.isDeposited = old.deposit != nil
        let gift = try await gifts.record(draft, as: services.ids.mint(), for: old.organization, by: user, in: txn)
        guard gift.money == payment.money else {
            let rule = "must be a cause in the payment's currency, \(payment.money.currency.code)"
            throw DomainError.invalid("/eventId", "currency-mismatch", rule)
        }
        return gift.id.rawValue
    }
}

extension PaymentChange.Correction {
    func needsReplacement(of old: RecordedPayment) -> Bool {
        order.map { $0 != old.order?.id } ?? (event != nil && old.gift == nil)
    }

    func changesPurpose(of old: RecordedPayment) -> Bool {
        if needsReplacement(of: old) || donor != nil && donor != old.gift?.contact { return true }
        return old.gift == nil ? isFinal == !old.isFinal : event != nil && event != old.event
    }
}

extension OfflinePayment {
    func methodForOrder() throws -> OfflineSale.Method {
        if let found = OfflineSale.Method(rawValue: method.rawValue) { return found }
        throw DomainError.invalid("/method", "unsupported", "must be cheque, transfer or cash for tickets")
    }
}
