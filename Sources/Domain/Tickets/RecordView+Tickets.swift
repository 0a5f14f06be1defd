package import DomainCore
package import KVStore

/// Readers of ticketing records for other capabilities. They check no permission.
extension RecordView {
    package func reservation(_ id: ReservationID, of user: UserID) async throws(TransactionError) -> Reservation? {
        try await record(at: TicketKeys.reservation(id, of: user))?.record
    }

    /// Returns a reservation by its id alone, which takes an extra read to look up the holder.
    package func findReservation(_ id: ReservationID) async throws(TransactionError) -> Reservation? {
        guard let holder = try await record(ReservationHolder.self, at: TicketKeys.holder(of: id)) else { return nil }
        return try await reservation(id, of: holder.record.user)
    }

    package func waitlistEntry(_ id: WaitlistEntryID, of user: UserID) async throws(TransactionError) -> WaitlistEntry?
    {
        try await record(at: TicketKeys.waitlist(of: user).appendingNewestFirst(id))?.record
    }

    package func storedTicket(_ id: TicketID, of event: EventID) async throws(TransactionError) -> Stored<Ticket>? {
        try await record(at: TicketKeys.ticket(id, of: event))
    }

    package func ticketType(_ id: TicketTypeID, of event: EventID) async throws(TransactionError) -> TicketType? {
        try await record(at: TicketKeys.type(id, of: event))?.record
    }

    package func hasTicketTypes(of event: EventID) async throws(TransactionError) -> Bool {
        try await record(TicketSales.self, at: TicketKeys.sales(of: event))?.record.typeCount ?? 0 > 0
    }

    /// Returns one page of an event's tickets, oldest first.
    package func tickets(of event: EventID, _ page: PageRequest) async throws(TransactionError) -> Page<Stored<Ticket>>
    {
        try await records(under: TicketKeys.tickets(of: event), page)
    }

    /// Returns all tickets of an event, oldest first.
    package func allTickets(of event: EventID) -> ListCursor<Stored<Ticket>, TransactionError> {
        all(under: TicketKeys.tickets(of: event))
    }
}

extension Snapshot {
    /// Adds the event's ``TicketSales`` record, which shows whether it has ticket types, to the snapshot's next round
    /// trip.
    package func expectTicketSales(of event: EventID) { expect([TicketKeys.sales(of: event)]) }

    /// Returns the distinct reservations of a page of tickets. Throws if one is missing.
    package func reservations(of tickets: [Ticket]) async throws(TransactionError) -> [Reservation] {
        var seen: Set<ReservationID> = []
        let keys = tickets.filter { seen.insert($0.reservation).inserted }
            .map { TicketKeys.reservation($0.reservation, of: $0.buyer) }
        return try await records(at: keys).map(\.record)
    }

    /// Returns ticket types in the order of `ids`. Throws if one is missing.
    package func ticketTypes(_ ids: [TicketTypeID], of event: EventID) async throws(TransactionError) -> [TicketType] {
        try await records(at: ids.map { TicketKeys.type($0, of: event) }).map(\.record)
    }
}
