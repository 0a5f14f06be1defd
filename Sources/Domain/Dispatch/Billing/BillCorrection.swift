internal import DomainAccounts
internal import DomainCore

/// A manager's change to an unpaid bill. It can only lower it, so that nobody owes more than they have seen.
///
/// Its values are absolute, so repeating it changes nothing.
package struct BillCorrection: Hashable, Sendable {
    /// The minutes to bill.
    package let minutes: Int?
    /// The price before discount and tax, in minor units.
    package let price: Int64?
    package let reason: String

    package init(minutes: Int? = nil, price: Int64? = nil, reason: String) {
        self.minutes = minutes
        self.price = price
        self.reason = reason
    }

    @inline(never) fileprivate func applied(to order: Order) throws(DomainError) -> Order {
        if minutes == nil, price == nil { throw .invalid("/price", "missing", "is required without minutes") }
        var corrected = order
        if let minutes {
            guard let billed = order.minutes else {
                throw .invalid("/minutes", "invalid", "must be left out for a cancellation fee")
            }
            let least = order.terms.rules.minimumMinutes
            guard minutes >= least, minutes <= billed else {
                throw .invalid("/minutes", "out-of-range", "must be from \(least) to \(billed)")
            }
            corrected.minutes = minutes
        }
        let limit = corrected.computedBill.gross
        if let price, !(0...limit).contains(price) {
            throw .invalid("/price", "out-of-range", "must be from 0 to \(limit) minor units")
        }
        (corrected.billing.correctedPrice, corrected.billing.correctionReason) = (price ?? limit, reason)
        return corrected
    }
}

extension OrderEditor {
    /// Lowers the bill of an unpaid order, and closes the order if that leaves nothing to pay.
    mutating func correct(_ correction: BillCorrection, by manager: UserID) async throws {
        let corrected = try correction.applied(to: order)
        guard corrected.computedBill != order.bill || corrected.minutes != order.minutes else { return }
        try await recordActivity(.orderCorrected, amount: order.bill.total - corrected.computedBill.total, by: manager)
        order = corrected
        try take(.corrected, by: manager)
        try await settleEnd()
    }
}

extension Order {
    /// The bill that follows from the record of an order that has ended.
    var computedBill: OrderBill {
        let (prices, promo) = (terms.prices, isFeeDue ? nil : billing.promo)
        let work = minutes.map { prices.bill(minutes: $0, promo: promo) }
        var result = isFeeDue ? prices.feeBill : work ?? OrderBill(prices.currency)
        if let price = billing.correctedPrice { result = prices.lowering(result, to: price, promo: promo) }
        result.tip = bill.tip
        return result
    }
}
