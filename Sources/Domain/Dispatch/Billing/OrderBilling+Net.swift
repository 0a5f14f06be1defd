/// How much of a paid order's money has gone back to the requester.
package enum OrderSettlement: String, Hashable, Sendable, CaseIterable {
    case paid
    case partlyRefunded = "partly-refunded"
    case refunded
    /// The payment is charged back in full or in part, with or without refunds. A won dispute ends this state.
    case chargedBack = "charged-back"

    /// The name used in the API.
    package var name: String { rawValue }
}

extension OrderBilling {
    /// The invoice less its credit notes and chargebacks, or nil without an invoice.
    ///
    /// It is the sum of the order's labelled transfers, including those of pending refunds: ``OrderBooking`` posts each
    /// change of it in the same commit, and ``OrderMoneyRule`` compares the two.
    package var net: OrderBill? { invoice == nil ? nil : bill - credited - chargedBack }

    /// Nil without an invoice.
    package var settlement: OrderSettlement? {
        guard invoice != nil else { return nil }
        if disputed > 0 { return .chargedBack }
        if refunded == 0 { return .paid }
        return refunded < bill.total ? .partlyRefunded : .refunded
    }
}
