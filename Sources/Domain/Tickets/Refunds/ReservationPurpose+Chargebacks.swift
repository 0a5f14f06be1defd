import DomainCore
import DomainEvents
package import DomainPayments
package import KVStore

/// Applies chargebacks to a reservation's tickets. The state of the tickets follows from all chargebacks of the
/// payment, so the order in which the gateway reports them does not matter.
///
///     some of the price is left                    valid; after a loss, the organizers decide which tickets end
///     nothing is left, and a dispute is open       suspended
///     nothing is left, and the bank has decided    cancelled
///
/// The money of an order that is paid in parts also changes when a part arrives, bounces or is returned. Such a change
/// begins or ends a suspension, but cancels no ticket: staff can correct it, and the buyer can still pay what is due.
///
/// A sale that was disputed below level 8 has all its tickets suspended, whatever the amount. The table applies to it
/// from the next change of its chargebacks.
extension ReservationPurpose: OwingPurpose {
    package func chargebackReduced(_ payment: Payment) async throws -> @Sendable (Transaction) async throws -> Void {
        try await followChargebacks(of: payment, after: nil)
    }

    /// Returns the writes that update the tickets. They must run after the dispute's own writes, in the same
    /// transaction.
    ///
    /// - Parameter update: What that transaction does to a dispute, or nil if it only changes amounts.
    func followChargebacks(of payment: Payment, after update: DisputeUpdate?) async throws -> JobChanges {
        let known = try await Self.reservation(of: payment, in: services.database.snapshot()).record
        guard known.onlinePayment(payment.id) != nil else { return { _ in } }
        let id = RefundID(try await services.ids.mint(at: [Home(of: known.event)])[0])
        let now = services.now
        return { txn in
            let stored = try await Self.reservation(of: payment, in: txn)
            let reservation = stored.record
            let balance = try await txn.saleBalance(of: reservation)
            let isOpen = balance.chargeback.isOpen
            let tickets = try await txn.remainingTickets(of: reservation)
            let wereSuspended = tickets.contains { $0.record.status == .suspended }
            if balance.isChargedBack, !isOpen, !tickets.isEmpty {
                _ = try await RefundPlan(takenBackFrom: stored, ending: tickets).write(as: id, at: now, in: txn)
            } else {
                for ticket in tickets { try await ticket.record.setSuspended(balance.isChargedBack, in: txn) }
                var changed = reservation
                changed.limitKnownChargebacks(to: balance.chargeback.amount)
                if changed != reservation { try await txn.save(changed, replacing: reservation) }
                try reservation.scheduleReceipt(at: now, in: txn)
                let isDecided = update == .lost || !isOpen && wereSuspended
                if isDecided, balance.chargeback.amount > 0, !balance.isChargedBack {
                    try await txn.reportAdvance(balance.advance, of: reservation, revision: id, at: now)
                }
            }
            if update != .begun { try await reservation.resumeCancellation(at: now, in: txn) }
        }
    }
}

extension Transaction {
    /// Returns the tickets that have not ended, including suspended ones.
    fileprivate func remainingTickets(of reservation: Reservation) async throws(TransactionError) -> [Stored<Ticket>] {
        let ended = Set(reservation.refunds.flatMap(\.tickets))
        let keys = reservation.tickets.filter { !ended.contains($0) }.map {
            TicketKeys.ticket($0, of: reservation.event)
        }
        expect(keys)
        var tickets: [Stored<Ticket>] = []
        for key in keys {
            guard let ticket = try await record(Ticket.self, at: key) else {
                throw .unreadable("reservation \(reservation.id) lists a ticket that does not exist")
            }
            tickets.append(ticket)
        }
        return tickets
    }
}

extension Reservation {
    /// Suspends the tickets of an order that is paid in parts if an open dispute leaves none of its money, and ends
    /// their suspension otherwise.
    func updateSuspension(in txn: Transaction) async throws(TransactionError) {
        guard status == .paid, !cardParts.isEmpty else { return }
        let balance = try await txn.saleBalance(of: self)
        guard balance.chargeback.isOpen else { return }
        for ticket in try await txn.remainingTickets(of: self) {
            try await ticket.record.setSuspended(balance.isChargedBack, in: txn)
        }
    }

    /// If the event was cancelled, schedules the refund of the money that is left, as after a dispute.
    fileprivate func resumeCancellation(at now: Instant, in txn: Transaction) async throws(TransactionError) {
        guard try await txn.ticketSales(of: event).status == .cancelled else { return }
        let job = ReservationCancelled(ReservationHolder(self), at: event)
        // The same job may be waiting already.
        txn.cancel(job, at: Home(of: holder), due: now)
        try txn.schedule(job, at: Home(of: holder), due: now)
    }
}

extension Ticket {
    /// Suspends the ticket or ends its suspension. The ticket must have been read in `txn`.
    fileprivate func setSuspended(_ isSuspended: Bool, in txn: Transaction) async throws(TransactionError) {
        guard isSuspended != (status == .suspended) else { return }
        var ticket = self
        ticket.status = isSuspended ? .suspended : use == nil ? .valid : .used
        try await txn.save(ticket, replacing: self)
    }
}
