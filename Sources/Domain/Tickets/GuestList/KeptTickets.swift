import DomainCore
import KVStore

/// Maintains the tickets of guests without an email address, which ``UserID/keeper(of:)`` holds for the organization.
enum KeptTickets {
    private static let ticketsPerCommit = 40

    /// Removes the names that the owner of a personal event has entered, when the owner is erased.
    static func eraseNames(of event: EventID, _ database: Database) async throws {
        let keeper = UserID.keeper(of: event)
        let snapshot = try await database.snapshot()
        for stored in try await snapshot.allRecords(Reservation.self, under: Reservation.keys(of: keeper)) {
            _ = try await database.transact { txn in
                guard let old = try await txn.reservation(stored.record.id, of: keeper) else { return }
                var sale = old
                sale.erasePersonalData()
                if sale != old { try await txn.save(sale, replacing: old) }
            }
        }
        let tickets = try await snapshot.tickets(of: keeper, for: event)
        try await change(tickets, in: database) { ticket in
            if ticket.isKeptByOrganization { ticket.erasePersonalData() }
        }
        if !tickets.isEmpty { try await ListingWriter(database).refresh(tickets.map(TicketIndexEntry.init)) }
    }

    /// Changes tickets in several commits, and leaves their codes and paddles as they are.
    static func change(_ tickets: [Ticket], in database: Database, _ body: (inout Ticket) -> Void) async throws {
        for start in stride(from: 0, to: tickets.count, by: ticketsPerCommit) {
            _ = try await database.transact { txn in
                for listed in tickets[start...].prefix(ticketsPerCommit) {
                    guard let old = try await txn.storedTicket(listed.id, of: listed.event)?.record else { continue }
                    var ticket = old
                    body(&ticket)
                    if ticket == old { continue }
                    try await txn.save(ticket, replacing: old)
                    try await txn.scheduleListing(ofChanged: ticket, at: txn.now())
                }
            }
        }
    }
}
