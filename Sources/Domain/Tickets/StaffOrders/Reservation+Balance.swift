package import DomainCore

/// The balance of an order that is unpaid, or is paid offline or in parts. All amounts are in minor units.
///
/// A refund that lowers the price first covers any excess and what was paid for cancelled places. The balance therefore
/// does not depend on whether staff cancel a place before or after they record its refund. An excess that arrives after
/// the refund does not undo the price reduction.
extension Reservation {
    /// The amount that is still to pay or, for a cancelled order, that was still to pay.
    package var outstanding: Int64 {
        guard isSold, sale == nil, staffOrder?.price != nil else { return 0 }
        return max(0, priceOfRemainingPlaces - paidForRemainingPlaces)
    }

    /// The price minus the cancelled places and the refunds that lower the price, whether the sale is paid online or
    /// offline.
    package var netPrice: Money {
        guard isPricedOffline else { return Money(price.amount - refunded.amount, currency) }
        let reduced = priceOfRemainingPlaces + paidBeyondRemainingPlaces - (staffOrder?.waived ?? 0)
        return Money(max(0, min(priceOfRemainingPlaces, reduced)), currency)
    }

    /// The money that has arrived beyond the whole price, minus the refunds that the buyer must pay again.
    package var overpaid: Int64 { max(0, (staffOrder?.credited ?? 0) - price.amount) }

    var offlinePaymentIDs: [ReservationID] { paidOffline == nil ? [] : [id] + (staffOrder?.laterPayments ?? []) }

    var priceOfRemainingPlaces: Int64 { remainingPart(of: price.amount) }

    /// The lowest price for the whole order at which the remaining places cost what has been paid for them.
    var settlingPrice: Int64 { wholePrice(withRemainingPart: paidForRemainingPlaces) }

    /// Returns the amount by which the price falls when a number of the remaining tickets end.
    func priceOfEnding(_ count: Int) -> Int64 {
        let left = remainingPlaces - Int64(count)
        return count == 0 ? 0 : priceOfRemainingPlaces - Int64(Int128(price.amount) * Int128(left) / Int128(places))
    }

    /// Returns the price that a final payment sets after its amount has changed by `difference`.
    func agreedPrice(_ agreed: Int64, correctedBy difference: Int64) -> Int64 {
        // A price above the sum of all payments was agreed after places were cancelled, so the money is only for the
        // remaining places.
        let paid = (staffOrder?.paidOffline ?? 0) + total.amount
        guard difference != 0, agreed > paid else { return max(1, agreed + difference) }
        return wholePrice(withRemainingPart: remainingPart(of: agreed) + difference)
    }

    /// Notes a refund of one of the ``cardParts``. The refund first returns any overpayment.
    mutating func refundCardPart(_ payment: PaymentID?, by amount: Int64) {
        guard let index = cardParts.firstIndex(where: { $0.payment == payment }) else { return }
        let old = self
        staffOrder?.cardParts[index].refunded += amount
        staffOrder?.cardParts[index].returnedExcess += min(amount, old.overpaid)
        coverExcess(since: old)
    }

    /// Counts the price-lowering refunds that were added since `old` against the order's current excess payment, so
    /// that they first return that excess.
    mutating func coverExcess(since old: Reservation) {
        guard var order = staffOrder else { return }
        let unpaid = price.amount - order.credited
        let refunded = max(0, order.waived - (old.staffOrder?.waived ?? 0))
        order.cancelledUnpaid -= min(refunded, max(0, order.cancelledUnpaid - unpaid))
        // The payment that caused an earlier excess may have been corrected, or may have bounced.
        order.cancelledUnpaid = max(order.cancelledUnpaid, min(0, unpaid))
        staffOrder = order
    }

    private func remainingPart(of whole: Int64) -> Int64 {
        Int64(Int128(whole) * Int128(billedPlaces) / Int128(places))
    }

    private func wholePrice(withRemainingPart part: Int64) -> Int64 {
        max(1, (part * places + billedPlaces - 1) / billedPlaces)
    }

    /// The number of places that the order charges for. For a cancelled order, these are the places that it had last.
    private var billedPlaces: Int64 {
        let endings = refunds.filter { !$0.tickets.isEmpty }.dropLast(status == .refunded ? 1 : 0)
        return max(1, endings.reduce(places) { $0 - Int64($1.tickets.count) })
    }

    private var paidForRemainingPlaces: Int64 {
        guard let order = staffOrder else { return 0 }
        return order.credited - min(order.waived, price.amount - priceOfRemainingPlaces, paidBeyondRemainingPlaces)
    }

    /// The amount that can be refunded without making the remaining places cheaper. A payment that bounces later does
    /// not reduce it.
    private var paidBeyondRemainingPlaces: Int64 {
        guard let order = staffOrder else { return 0 }
        return max(0, price.amount - order.cancelledUnpaid - priceOfRemainingPlaces)
    }
}
