import DomainCore
import DomainEvents
import DomainLedger
import DomainPayments
import KVStore

/// Card payments for unpaid orders.
///
/// An *unpaid* order is a staff order whose tickets were issued and whose price is still due. The order keeps its
/// tickets whatever the gateway decides. A pending payment is therefore noted only in the ``StaffOrder``. Success turns
/// the order into an ordinary card sale.
extension Reservation {
    /// Whether the order is unpaid and can still be paid by card. A card pays the whole price or nothing, so the order
    /// must have no offline payment and no cancelled ticket. Its guest must have an email address.
    package var acceptsCard: Bool { isUnpaid && paidOffline == nil && refunds.isEmpty && holder.isGuest }

    package var hasPendingPayment: Bool { staffOrder?.pendingPayment != nil }

    /// The order as a card payment charges it: at the full price of its items, and not as complimentary.
    var atFullPrice: Reservation {
        var order = self
        order.items = items.map { $0.discounted(by: 0) }
        order.isComplimentary = false
        return order
    }

    func requireNoPendingPayment() throws(DomainError) {
        if hasPendingPayment { throw .paymentInProgress }
    }

    func beginPaymentOfUnpaid(_ payment: Payment, as sale: TransferID, in txn: Transaction) async throws {
        try requireNoPendingPayment()
        var order = self
        order.staffOrder?.pendingPayment = payment.id
        order.staffOrder?.pendingSale = sale
        try await txn.save(order, replacing: self)
        try atFullPrice.holdTransfer(sale, of: payment, in: txn)
    }

    /// Concludes the pending payment.
    ///
    /// - Parameter state: The posted state if the payment has succeeded, or else `voided`.
    /// - Returns: Whether the money has paid for the order. The result is false if the payment failed or if the event
    ///   or any of the order's tickets was cancelled meanwhile.
    func endPaymentOfUnpaid(
        _ payment: Payment,
        _ state: Ledger.Resolution,
        at now: Instant,
        in txn: Transaction
    ) async throws -> Bool {
        guard let sale = staffOrder?.pendingSale else { return false }
        var isPaid = try await txn.ticketSales(of: event).status != .cancelled && acceptsCard
        if case .voided = state { isPaid = false }
        try await Ledger.resolve(sale, to: isPaid ? state : .voided, in: txn)
        var order = isPaid ? atFullPrice : self
        order.staffOrder?.pendingPayment = nil
        order.staffOrder?.pendingSale = nil
        if isPaid {
            order.sale = sale
            order.payment = payment.id
            order.gatewayMethod = payment.gatewayMethod
            order.charged = payment.chargeTime(unlessNear: now)
        }
        try await txn.save(order, replacing: self)
        guard isPaid else { return false }
        for (id, price) in zip(tickets, order.items.flatMap(\.pricesOfPlaces)) {
            guard let old = try await txn.storedTicket(id, of: event)?.record else { continue }
            var ticket = old
            ticket.price = Money(price, currency)
            try await txn.save(ticket, replacing: old)
        }
        try order.announcePayment(by: holder, at: now, in: txn)
        return true
    }

    /// Schedules the receipt and the email for an order that is no longer unpaid.
    func announcePayment(by user: UserID, at now: Instant, in txn: Transaction) throws(TransactionError) {
        try scheduleReceipt(at: now, in: txn)
        try txn.schedule(OrderMail(.paid, self, by: user), at: now)
    }
}
