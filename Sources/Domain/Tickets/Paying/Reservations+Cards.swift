public import DomainCore
import DomainDonations
import DomainEvents
import DomainLedger
import DomainNotifications
package import DomainPayments
import KVStore

/// Card payments for reservations. While the gateway's decision is unknown, the hold is extended by
/// ``TicketSettings/paymentSeconds``. After that the places are released and the payment is abandoned. If its money
/// still arrives, it buys the places if they are free, and is otherwise refunded.
///
/// The extension is limited because undecided payments could otherwise block a sale.
extension Reservations {
    /// Pays for held places by card.
    ///
    /// - Parameters:
    ///   - source: The gateway's token for the card.
    ///   - returnURL: The URL to which the holder returns after confirming the payment with their bank.
    ///   - answer: Builds the response for a payment that has succeeded or is still processing.
    /// - Returns: The outcome. Refusals: `payment-declined`, which leaves the places held until their original expiry;
    ///   `too-many-unsettled`; and those of ``pay(_:fromWallet:once:answer:)``.
    /// - Throws: The same errors as ``pay(_:fromWallet:once:answer:)``.
    public func pay(
        _ id: ReservationID,
        fromCard source: String,
        returnURL: String? = nil,
        once key: RequestKey,
        answer: (VisibleReservation) -> RecordedResponse
    ) async throws -> IdempotentResult {
        try await pay(id, by: .token(source, returnURL: returnURL), once: key, answer: answer)
    }

    /// Pays for held places with a card's token or on the gateway's hosted page. That page is closed when the extended
    /// hold ends. The method also pays what is due for a staff order that already has its tickets (see
    /// ``Reservation/acceptsCard``). Free places are issued without a charge.
    package func pay(
        _ id: ReservationID,
        by source: CardSource,
        as guest: GuestMark? = nil,
        once key: RequestKey,
        answer: (VisibleReservation) -> RecordedResponse
    ) async throws -> IdempotentResult {
        let user = key.caller
        let reservationKey = TicketKeys.reservation(id, of: user)
        guard let found = try await services.database.snapshot().record(Reservation.self, at: reservationKey)?.record
        else {
            throw DomainError.notFound
        }
        guard found.acceptsCard || found.total.amount > 0 else {
            return try await pay(id, fromWallet: true, as: guest, once: key, answer: answer)
        }
        var faults = ValidationErrorCollector()
        try context.payments.check(
            found.amountToCharge,
            by: source,
            source: "/source/type",
            amount: "/source/type",
            currency: "/source/type",
            &faults
        )
        try faults.finish()
        let sale = TransferID(try await services.ids.mint(at: [Home(of: found.event)])[0])
        var offer = try await offer(of: found)
        var order = CardOrder(
            payer: user,
            money: found.amountToCharge,
            source: source,
            item: try await context.payments.text(for: user, by: source) { try await item(of: found, $0) },
            for: .init(.reservation, id)
        )
        order.guest = guest
        if !found.acceptsCard {
            order.deadline = found.expires.advanced(by: .seconds(context.settings.paymentSeconds))
        }
        order.keepsCard = found.addedGift != nil && !found.includesGift
        let donation = try await includedDonation(of: found)
        order.giftPart = donation.map { GiftPart($0.id, amount: $0.total.amount) }
        order.details = found.memoDetails(including: donation)
        return try await context.payments.take(order, once: key) { payment, txn in
            guard let held = try await txn.record(Reservation.self, at: reservationKey)?.record else {
                throw DomainError.notFound
            }
            if !held.acceptsCard { try held.requireHold(at: try await txn.now()) }
            try await offer.requirePayable(in: txn)
            // The gift or the amount due has changed since the card order was prepared. Nothing is recorded, so a retry
            // charges the new amount.
            guard held.amountToCharge == found.amountToCharge else { throw TransactionError.overloaded }
            if held.acceptsCard { return try await held.beginPaymentOfUnpaid(payment, as: sale, in: txn) }
            try held.requireAnswers(for: offer.sales)
            try await hold(held, with: donation, paidBy: payment, as: sale, in: txn)
        } explaining: { reason, refused in
            if refused == TicketKeys.sales(of: found.event).bytes {
                offer = try await self.offer(of: found, insteadOf: offer.version)
                return nil
            }
            guard reason == .boundReached else { return nil }
            return DomainError(.conflict, "balance-limit", "The amount exceeds the gateway account's limit.")
        } answer: { payment, txn in
            guard let paid = try await txn.record(Reservation.self, at: reservationKey)?.record else {
                throw TransactionError.unreadable("a reservation was paid and has no record")
            }
            var tickets: [VisibleTicket] = []
            for ticket in paid.tickets {
                let key = TicketKeys.ticket(ticket, of: paid.event)
                guard let ticket = try await txn.record(Ticket.self, at: key)?.record else {
                    throw TransactionError.unreadable("ticket \(ticket) was sold and has no record")
                }
                tickets.append(context.shown(ticket, to: user, offer.sales))
            }
            return answer(
                VisibleReservation(reservation: paid, status: paid.status, tickets: tickets, payment: payment)
            )
        }
    }

    private func item(of reservation: Reservation, _ snapshot: Snapshot) async throws -> CheckoutItem {
        let event = try await snapshot.event(reservation.event)
        let tickets = CheckoutItem.tickets(reservation.places, for: event?.details.name ?? "")
        guard let amount = reservation.addedGift else { return tickets }
        let gift = Money(amount, reservation.currency)
        if reservation.includesGift { return tickets.including(gift: gift) }
        return tickets.followed(byGift: gift, total: reservation.total(withGift: amount))
    }

    /// Closes the gateway's hosted page for a reservation that is about to be released or paid offline. No other
    /// payment is cancelled: a charge that the holder has requested runs to its end.
    ///
    /// Organizers can also close the page of a staff order, because its hold lasts too long to wait for its end.
    func closeCheckout(of id: ReservationID, by user: UserID) async throws {
        let found = try await find(id, for: user, in: services.database.snapshot()).record
        let pending = found.status == .processing ? found.payment : found.staffOrder?.pendingPayment
        guard pending != nil, found.holder == user || found.staffOrder != nil,
            let payment = try await context.payments.stored(pending, of: found.holder), payment.checkout != nil
        else { return }
        _ = try await context.payments.cancel(payment.id, by: found.holder)
    }

    /// Extends the hold on the places and holds the transfer while the payment is processing.
    private func hold(
        _ held: Reservation,
        with donation: Donation?,
        paidBy payment: Payment,
        as sale: TransferID,
        in txn: Transaction
    ) async throws {
        var reservation = held
        try reservation.take(.beginPayment)
        reservation.payment = payment.id
        reservation.sale = sale
        reservation.paymentEnds = held.expires.advanced(by: .seconds(context.settings.paymentSeconds))
        if let donation { try await include(donation, in: &reservation, paidBy: payment, in: txn) }
        try await txn.save(reservation, replacing: held)
        try held.holdTransfer(sale, of: held.total, paidBy: payment, in: txn)
    }
}

extension Reservation {
    /// Holds the money for the places in the ledger until a card payment is decided.
    func holdTransfer(_ sale: TransferID, of money: Money, paidBy payment: Payment, in txn: Transaction) throws {
        var transfer = Transfer(
            id: sale,
            from: .platform(.gatewayClearing, Home(namedBy: sale)),
            to: .eventSales(event),
            money,
            .ticketSale,
            reference: id.rawValue
        )
        transfer.giver = holder
        try Ledger.hold(transfer, since: payment.begun, in: txn)
    }
}
