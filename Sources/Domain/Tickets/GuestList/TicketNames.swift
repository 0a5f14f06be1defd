import DomainAccounts
import DomainCore
package import KVStore

/// What an event's team may know about the people behind a ticket.
package struct TicketNames: Hashable, Sendable {
    /// The name on the ticket, or else the holder's name if the holder has bought or accepted the ticket. The name of a
    /// table's buyer stands only on the first place of their sale, unless ``Ticket/isBuyersOwn`` says otherwise.
    package let attendee: String?
    package let buyer: String?
    /// The holder's email address, or nil if the holder has none or is an account that is only invited. Callers may
    /// show it only to organizers.
    package let address: String?
    package let company: String?
}

extension Snapshot {
    /// Returns the names for a page of tickets, in the same order.
    package func names(on tickets: [Ticket]) async throws(TransactionError) -> [TicketNames] {
        try await names(on: tickets, soldBy: sales(of: tickets))
    }

    func sales(of tickets: [Ticket]) async throws(TransactionError) -> [ReservationID: Reservation] {
        Dictionary(uniqueKeysWithValues: try await reservations(of: tickets).map { ($0.id, $0) })
    }

    func names(
        on tickets: [Ticket],
        soldBy sales: [ReservationID: Reservation]
    ) async throws(TransactionError) -> [TicketNames] {
        let named = tickets.flatMap { ticket in
            let sale = sales[ticket.reservation]
            // The guest user of a ticket that was passed on by email has only the address that the giver entered, so no
            // consent is needed to show it.
            let holder = ticket.isPassedByMail ? NamedUser(ticket.holder, .accepted) : ticket.namedHolder(soldBy: sale)
            return [sale?.namedHolder ?? NamedUser(ticket.buyer, .invited), holder]
        }
        var people = try await disclose(named)[...]
        return tickets.map { ticket in
            let buyer = people.removeFirst()
            let holder = people.removeFirst()
            // All guest users have the same placeholder name. A guest's real name is stored with their purchase.
            let sale = sales[ticket.reservation]
            let buyerName = sale?.statedName ?? (buyer.id.isGuest ? nil : buyer.name)
            let isWithBuyer = sale.map(ticket.isWithBuyer) ?? false
            let isKeptByStaff = sale?.isKeptByStaff == true && isWithBuyer
            var holderName = holder.id.isGuest || isKeptByStaff ? (isWithBuyer ? buyerName : nil) : holder.name
            if let sale, isWithBuyer, !ticket.showsBuyersName(sale) { holderName = nil }
            return TicketNames(
                attendee: ticket.attendee?.name ?? holderName,
                buyer: buyerName,
                address: isKeptByStaff ? nil : holder.email,
                company: sale?.company
            )
        }
    }
}
