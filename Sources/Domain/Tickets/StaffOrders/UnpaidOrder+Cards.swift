package import DomainCore
import DomainEvents
import DomainLedger
import DomainPayments
import KVStore

extension FeatureLevel {
    /// The level from which a card can pay a part of an order's price. See ``Reservation/cardParts``.
    fileprivate static let cardParts: FeatureLevel = 9
}

/// Card payments for unpaid orders.
///
/// An *unpaid* order is a staff order whose tickets were issued and of whose price something is due. A card pays all
/// that is due. The order keeps its tickets whatever the gateway decides, so a pending payment is noted only in the
/// ``StaffOrder``. If nothing else has happened to the order, success turns it into an ordinary card sale. Otherwise the
/// payment becomes one of its ``cardParts``, and an amount can become due again, as when an earlier cheque bounces.
extension Reservation {
    /// Whether the order is unpaid, and its guest has an email address through which they can pay.
    package var acceptsCard: Bool { isUnpaid && holder.isGuest }

    package var hasPendingPayment: Bool { staffOrder?.pendingPayment != nil }

    /// The amount that a card payment charges now.
    package var amountToCharge: Money { acceptsCard ? due : charge }

    /// Whether the order has no payment and no cancelled ticket, so that a card pays its items' full price.
    var isWhollyUnpaid: Bool { isUnpaid && paidOffline == nil && cardParts.isEmpty && refunds.isEmpty }

    /// The order as an ordinary sale: at the full price of its items, and not as complimentary.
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
        guard isPaidWholly(by: payment) || txn.level >= .cardParts else { throw DomainError.upgradeNotFinished }
        var order = self
        order.staffOrder?.pendingPayment = payment.id
        order.staffOrder?.pendingSale = sale
        try await txn.save(order, replacing: self)
        try holdTransfer(sale, of: payment.money, paidBy: payment, in: txn)
    }

    /// Concludes the pending payment.
    ///
    /// - Parameter state: The posted state if the payment has succeeded, or else `voided`.
    /// - Returns: Whether the money has paid for the order. The result is false if the payment failed, if the event was
    ///   cancelled meanwhile, or if less than the payment is due by now.
    func endPaymentOfUnpaid(
        _ payment: Payment,
        _ state: Ledger.Resolution,
        at now: Instant,
        in txn: Transaction
    ) async throws -> Bool {
        guard let sale = staffOrder?.pendingSale else { return false }
        var isPaid = try await txn.ticketSales(of: event).status != .cancelled && payment.money.amount <= due.amount
        if case .voided = state { isPaid = false }
        try await Ledger.resolve(sale, to: isPaid ? state : .voided, in: txn)
        var order = self
        order.staffOrder?.pendingPayment = nil
        order.staffOrder?.pendingSale = nil
        if isPaid, isPaidWholly(by: payment) {
            order = try await order.asOrdinarySale(paidBy: payment, as: sale, at: now, in: txn)
        } else if isPaid {
            order.staffOrder?.cardParts.append(
                OnlinePayment(
                    transfer: sale,
                    payment: payment.id,
                    amount: payment.money.amount,
                    gatewayMethod: payment.gatewayMethod,
                    charged: payment.chargeTime(unlessNear: now) ?? now
                )
            )
        }
        try await txn.save(order, replacing: self)
        if isPaid { try await order.followChange(since: self, by: holder, at: now, in: txn) }
        return isPaid
    }

    private func isPaidWholly(by payment: Payment) -> Bool { isWhollyUnpaid && payment.money.amount == listPrice }

    /// Returns the order as an ordinary card sale, and gives its tickets their prices.
    private func asOrdinarySale(
        paidBy payment: Payment,
        as sale: TransferID,
        at now: Instant,
        in txn: Transaction
    ) async throws -> Reservation {
        var order = atFullPrice
        order.sale = sale
        order.payment = payment.id
        order.gatewayMethod = payment.gatewayMethod
        order.charged = payment.chargeTime(unlessNear: now)
        for (id, price) in zip(tickets, order.items.flatMap(\.pricesOfPlaces)) {
            guard let old = try await txn.storedTicket(id, of: event)?.record else { continue }
            var ticket = old
            ticket.price = Money(price, currency)
            try await txn.save(ticket, replacing: old)
        }
        return order
    }
}
