public import DomainCore
import DomainPayments
import KVStore

/// Ending unpaid holds.
extension Reservations {
    /// Releases held places. The call is idempotent.
    ///
    /// - Parameter user: The holder, or an organizer of the event.
    /// - Throws: ``DomainError``: `not-found`, `already-paid`, `payment-in-progress`; or ``TransactionError``.
    public func release(_ id: ReservationID, by user: UserID) async throws {
        try await closeCheckout(of: id, by: user)
        _ = try await services.database.transact { txn in
            let held = try await find(id, for: user, in: txn).record
            if [.expired, .released, .cancelled].contains(held.status) { return }
            // The hold is paid or being paid, so this throws `already-paid` or `payment-in-progress`.
            if held.status != .held { try held.requireHold(at: held.made) }
            try await held.endHold(.release, at: services.now, in: txn)
        }
    }

    /// Releases a hold in the transaction that writes the hold that replaces it. The places that both holds need do not
    /// go to the waitlist.
    ///
    /// - Throws: ``DomainError``: `not-found`, `hold-expired`, `already-paid`, `payment-in-progress`; or a store error.
    func release(_ replaced: Reservation, for successor: Reservation, in txn: Transaction) async throws {
        guard let held = try await txn.reservation(replaced.id, of: successor.holder), held.event == successor.event
        else { throw DomainError.notFound }
        try held.requireHold(at: successor.made)
        try await held.endHold(.release, at: services.now, in: txn)
        guard try await txn.ticketSales(of: held.event).hasWaitlist else { return }
        func takeBack(_ places: Int64, of type: TicketTypeID?) throws(TransactionError) {
            try txn.add(-places, to: TicketKeys.places(.returned, of: held.event, type).bytes)
            try txn.add(places, to: TicketKeys.places(.free, of: held.event, type).bytes)
        }
        try takeBack(min(held.places, successor.places), of: nil)
        for item in successor.items {
            if let places = held.placesByType[item.type] { try takeBack(min(places, item.places), of: item.type) }
        }
    }

    /// Returns a reservation if the user is its holder or an organizer of its event.
    func find(_ id: ReservationID, for user: UserID, in view: some RecordView) async throws -> Stored<Reservation> {
        let own = TicketKeys.reservation(id, of: user)
        if let found = try await view.record(Reservation.self, at: own) { return found }
        guard let holder = try await view.record(ReservationHolder.self, at: TicketKeys.holder(of: id))?.record,
            let found = try await view.record(Reservation.self, at: TicketKeys.reservation(id, of: holder.user))
        else { throw DomainError.notFound }
        _ = try await context.event(found.record.event, organizedBy: user, or: .notFound, in: view)
        return found
    }
}

extension Reservation {
    /// Ends a hold and abandons any payment in progress, whose charge is then cancelled if possible.
    func abandon(_ step: Step, at now: Instant, in txn: Transaction) async throws {
        if status == .processing, let payment {
            try await Payments.abandon(payment, of: holder, at: now, in: txn)
        }
        try await endHold(step, at: now, in: txn)
    }

    /// Ends a hold and returns its places to sale or to the waitlist. The reservation must have been read in `txn`.
    func endHold(_ step: Step, at now: Instant, in txn: Transaction) async throws {
        precondition(isHeld, "the reservation must be held")
        var ended = self
        try ended.releaseClient(in: txn)
        try ended.take(step)
        try await txn.save(ended, replacing: self)
        try await txn.releasePlaces(placesByType, of: self, txn.ticketSales(of: event), because: id, at: now)
        for item in items where countsForHolder {
            try txn.add(-item.places, to: TicketKeys.places(of: holder, item.type).bytes)
        }
        guard let promoCode else { return }
        try txn.add(-discount, to: TicketKeys.uses(.discount, of: promoCode, at: event).bytes)
        try txn.add(-discountedPlaces, to: TicketKeys.uses(.tickets, of: promoCode, at: event).bytes)
    }
}
