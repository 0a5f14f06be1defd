internal import DomainCore
internal import DomainEvents
internal import KVStore

extension Transaction {
    /// The maximum number of promo codes that move with their event. It bounds the size of the commit.
    private static let maxMovedCodes = 1_000

    /// Moves the dates of an event's ticket types and promo codes with the event, by the rules of ``EventShift``.
    ///
    /// What a buyer was promised stays: sold tickets keep a later deadline for returns, and holds, offers and orders
    /// keep their time to pay.
    func moveTicketDates(with event: Event, from old: EventDetails, at now: Instant) async throws(TransactionError) {
        guard old.starts != event.details.starts || old.ends != event.details.ends,
            let shift = EventShift(from: old, to: event.details), let offer = try await Offers.read(event.id, self)
        else { return }
        for stored in offer.types {
            var type = stored
            type.details.move(by: shift, at: now)
            guard type != stored else { continue }
            if level >= .realMoney { type.keepTerms(of: stored.details) }
            put(type, at: TicketKeys.type(type.id, of: event.id))
        }
        // Nodes cache the types by the version of this record.
        put(offer.sales, at: TicketKeys.sales(of: event.id))
        if offer.sales.hasWaitlist {
            // Places may be kept for a sale that now begins earlier.
            let job = PlacesReturned(event.id, cause: event.id.rawValue)
            cancel(job, at: Home(of: event.id), due: now)
            try schedule(job, at: Home(of: event.id), due: now)
        }
        let codes: ListCursor<Stored<PromoCode>, TransactionError> = all(under: TicketKeys.promoCodes(of: event.id))
        // An organizer may have ended a code by hand, so no move revives one.
        let running = try await codes.collect(limit: Self.maxMovedCodes) { $0.record.hasComingDate(at: now) }
        for var code in running.items.map(\.record) {
            code.move(by: shift, at: now)
            put(code, at: code.key)
        }
    }
}

extension TicketTypeDetails {
    fileprivate mutating func move(by shift: EventShift, at now: Instant) {
        saleEnds = saleEnds.map { shift.deadline($0, at: now) }
        saleStarts = saleStarts.map { min(shift.opening($0, at: now), saleEnds ?? .latest) }
        refundableUntil = refundableUntil.map { shift.deadline($0, at: now) }
    }
}

extension PromoCode {
    fileprivate func hasComingDate(at now: Instant) -> Bool { (ends ?? starts).map { now < $0 } ?? false }

    fileprivate mutating func move(by shift: EventShift, at now: Instant) {
        ends = ends.map { shift.deadline($0, at: now) }
        starts = starts.map { min(shift.opening($0, at: now), ends ?? .latest) }
    }
}
