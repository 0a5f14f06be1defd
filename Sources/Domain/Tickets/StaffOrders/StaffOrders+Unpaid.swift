import DomainAccounts
package import DomainCore
import DomainEvents
import KVStore

/// Billing details, and the reminders of orders that have tickets but are not paid in full.
extension StaffOrders {
    private static let maxChangesByBuyer: UInt64 = 5

    /// Sets the recipient of a sale's invoice, for its holder or an organizer. A sale gets its invoice at once, and a
    /// hold when it is paid. An invoice with other details is cancelled and replaced. A buyer who repeats the call
    /// changes nothing. An organizer who repeats it puts the organization's current details on the invoice.
    ///
    /// - Throws: ``DomainError`` `not-found`, `invalid`, `not-paid` or `limit-reached`.
    package func setBilling(_ details: BillingDetails, of id: ReservationID, by user: UserID) async throws {
        var errors = ValidationErrorCollector()
        details.validate(&errors)
        try errors.finish()
        _ = try await services.database.transact { txn in
            let old = try await reservations.find(id, for: user, in: txn).record
            guard old.price.amount > 0, old.isHeld || old.status == .paid else {
                throw DomainError(.conflict, "not-paid", "Only valid tickets with a price can have an invoice.")
            }
            let isByBuyer = old.holder == user
            // Staff may submit the same details again, to put the organization's current details on the invoice.
            if old.billing?.agrees(with: details) == true {
                return isByBuyer ? () : try await issueInvoice(of: old, in: txn)
            }
            var sale = old
            let changes = (old.billing?.changesByBuyer ?? 0) + (isByBuyer && old.isSold ? 1 : 0)
            guard changes <= Self.maxChangesByBuyer else {
                throw DomainError(.conflict, "limit-reached", "The invoice was changed too often. Ask the organizer.")
            }
            if try await txn.isErased(old.holder) { throw DomainError.notFound }
            sale.billing = details
            sale.billing?.changesByBuyer = changes
            try await txn.save(sale, replacing: old)
            guard sale.isSold else { return }
            try RelistTickets(naming: sale.holder).schedule(at: Home(of: sale.holder), due: services.now, in: txn)
            try await issueInvoice(of: sale, in: txn)
            try txn.schedule(OrderMail(.invoice, sale, by: user), at: services.now)
            guard !isByBuyer, let event = try await txn.event(sale.event) else { return }
            try await log(.invoiceChanged, sale, amount: sale.price, of: event, by: user, in: txn)
        }
    }

    /// Emails the request to pay for an unpaid order again, if the buyer has an email address. Restricted to the
    /// event's organizers. An order that only holds its places has no tickets, and is refused with `already-paid`.
    ///
    /// - Parameter payBy: A new due date, or nil to keep the present one. Staff are notified again when it passes.
    /// - Returns: The outcome. Refusals: `already-paid`, and `event-closed` if the event is cancelled.
    /// - Throws: ``DomainError`` `not-found` or `invalid`.
    package func remind(
        _ id: ReservationID,
        payBy: Instant?,
        once key: RequestKey,
        answer: (VisibleReservation) -> RecordedResponse
    ) async throws -> IdempotentResult {
        try await Requests(services).run(key, .init(.reservationChange, id)) { txn in
            let old = try await reservations.find(id, for: key.caller, in: txn).record
            let event = try await sellingEvent(old.event, for: key.caller, in: txn)
            guard old.isUnpaid else {
                throw DomainError(.conflict, "already-paid", "Nothing is due for these tickets.")
            }
            var order = old
            if let payBy = try await Self.checked(payBy, at: txn.now()) {
                order.staffOrder?.payBy = payBy
                order.staffOrder?.isReportedOverdue = false
                try await txn.save(order, replacing: old)
            }
            try txn.schedule(OrderMail(.request, order, by: key.caller), at: services.now)
            try await log(.paymentReminded, order, amount: order.due, of: event, by: key.caller, in: txn)
            return answer(VisibleReservation(order))
        }
    }

    func issueInvoice(of sale: Reservation, in txn: Transaction) async throws {
        guard sale.billing != nil, sale.isPricedSale else { return }
        for observer in observers { try await observer.billingChanged(of: sale, services, in: txn) }
    }
}

extension ActivityAction {
    fileprivate static let invoiceChanged = ActivityAction("ticket-invoice-changed", "changed an invoice for tickets")
    fileprivate static let paymentReminded = ActivityAction("payment-reminded", "asked for a payment for tickets")
}
