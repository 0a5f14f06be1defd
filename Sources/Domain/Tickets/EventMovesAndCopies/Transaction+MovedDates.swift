import DomainCore
import DomainEvents
import KVStore

extension Transaction {
    /// Moves the dates of an event's ticket types and promo codes with the event, by the rules of ``DateMove``.
    ///
    /// Buyers keep their rights: sold tickets never get an earlier deadline for returns than they were sold with, and
    /// holds, offers and orders keep their time to pay.
    func moveTicketDates(with event: Event, from old: EventDetails, at now: Instant) async throws(TransactionError) {
        let new = event.details
        guard old.starts != new.starts || old.ends != new.ends,
            let offer = try await Offers.read(event.id, self)
        else { return }
        for stored in offer.types {
            var type = stored
            type.move(from: old, to: new, at: now)
            guard type != stored else { continue }
            type.keepTerms(of: stored.details, after: .move)
            put(type, at: TicketKeys.type(type.id, of: event.id))
        }
        // Rewrite the sales record, because nodes cache the ticket types by its version.
        put(offer.sales, at: TicketKeys.sales(of: event.id))
        if offer.sales.hasWaitlist, !new.isOver(at: now) {
            // Run the waitlist's job, because places may be kept for a sale that now begins earlier. The job is skipped
            // for an event that is over: it would end the waitlist before the organizer can correct a mistyped year.
            let job = PlacesReturned(event.id, cause: event.id.rawValue)
            cancel(job, at: Home(of: event.id), due: now)
            try schedule(job, at: Home(of: event.id), due: now)
        }
        let codes: ListCursor<Stored<PromoCode>, TransactionError> = all(under: TicketKeys.promoCodes(of: event.id))
        for code in try await codes.collect().compactMap({ $0.record.moved(from: old, to: new, at: now) }) {
            put(code, at: code.key)
        }
    }
}

extension TicketType {
    /// Moves the type's dates with its event. A type without dates stays as it is.
    mutating func move(from old: EventDetails, to new: EventDetails, at now: Instant) {
        let current = DateMove.Dates(
            starts: details.saleStarts,
            ends: details.saleEnds,
            refundableUntil: details.refundableUntil
        )
        guard current != DateMove.Dates() else { return }
        let move = lastMove?.resumed(with: current, of: old, at: now) ?? DateMove(of: current, from: old, at: now)
        let moved = move.dates(for: new)
        details.saleStarts = moved.starts
        details.saleEnds = moved.ends
        details.refundableUntil = moved.refundableUntil
        lastMove = move
    }
}

extension PromoCode {
    /// Returns the code with its dates moved, or nil if it has no date that follows the event.
    func moved(from old: EventDetails, to new: EventDetails, at now: Instant) -> PromoCode? {
        let current = DateMove.Dates(starts: starts, ends: ends)
        let resumed = lastMove?.resumed(with: current, of: old, at: now)
        // An organizer may have ended a code on purpose, so only the correction of a move revives an ended code.
        let hasComingDate = (ends ?? starts).map { now < $0 } ?? false
        guard resumed != nil || hasComingDate else { return nil }
        let move = resumed ?? DateMove(of: current, from: old, at: now)
        let moved = move.dates(for: new)
        var code = self
        code.starts = moved.starts
        code.ends = moved.ends
        code.lastMove = move
        return code
    }
}
