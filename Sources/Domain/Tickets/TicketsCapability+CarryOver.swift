package import DomainCore

/// Decides what is kept when a rehearsal goes live. Ticket types, questions, promo codes and tables are kept. All sales
/// are dropped, so the counters of free places start again from the configured sizes.
extension TicketsCapability: CarryOverProvider {
    package static var carriedTables: [CarriedTable] {
        let sales = CarriedTable("ticket-sales") { row, live in
            var sales: TicketSales = try row.record()
            // Replace the signing key. With the old key, an offline scanner would admit the rehearsal's tickets.
            (sales.secret, sales.publicKey) = live.newSigningKey()
            sales.hasWaitlist = false
            sales.moveAnnouncedAt = nil
            sales.isMoveWithheld = false
            live.put(sales, from: row)
            live.add(sales.capacity ?? TicketSales.unlimited, to: TicketKeys.places(.free, of: sales.event), from: row)
        }
        let types = CarriedTable("ticket-types") { row, live in
            var type: TicketType = try row.record()
            type.earlierTerms = []
            live.put(type, from: row)
            let size = type.details.sizeInPlaces
            let blocked = type.details.blockedPlaces
            live.add(size - blocked, to: TicketKeys.places(.free, of: type.event, type.id), from: row)
            live.add(-blocked, to: TicketKeys.places(.free, of: type.event), from: row)
            if type.usedBlocked > 0 { live.afterAllRows { [type] in $0.blockUsedPlaces(of: type, from: row) } }
        }
        return [sales, types] + CarriedTable.unchanged("promo-codes", "seating-plans")
    }

    package static let tablesToSetUpAgain = ["paddles": "paddle numbers"]

    package static let droppedTables = [
        "ticket-places", "reservations", "places-of-users", "tickets", "ticket-scans", "promo-code-uses",
        "waitlist-entries", "ticket-counts", "offline-sales", "ticket-listings", "pending-ticket-listings",
        "pending-ticket-listing-counts", "unconfirmed-places", "promisers", "offline-sale-sums",
    ]
}

extension CarriedRows {
    /// Blocks the places again that staff issued from the block during the rehearsal. It blocks only as many as still
    /// fit, because the type or the event may have become smaller since.
    fileprivate mutating func blockUsedPlaces(of rehearsed: TicketType, from row: ScannedEntry) {
        var type = rehearsed
        let ofEvent = TicketKeys.places(.free, of: type.event)
        let ofType = TicketKeys.places(.free, of: type.event, type.id)
        let count = min(type.usedBlocked, min(sum(at: ofEvent), sum(at: ofType)) / type.details.admits)
        type.details.blocked += count
        type.usedBlocked = 0
        put(type, from: row)
        for counter in [ofEvent, ofType] { add(-count * type.details.admits, to: counter, from: row) }
    }
}
