internal import DomainAccounts
internal import DomainCore
internal import KVStore

/// What an event's team may know about the people behind a ticket.
///
/// An organizer can give a ticket to any user without asking. A holder's account is therefore shown only if they bought
/// the ticket, and their address also if the ticket was passed on to that address.
struct TicketNames: Hashable, Sendable {
    /// The name on the ticket, or else ``buyer`` if the buyer still holds it.
    let attendee: String?
    let buyer: String?
    /// The holder's address. Only for organizers.
    let address: String?
}

extension Snapshot {
    /// Returns the names for a page of tickets, in the same order.
    func names(on tickets: [Ticket]) async throws(TransactionError) -> [TicketNames] {
        let sales = Dictionary(uniqueKeysWithValues: try await reservations(of: tickets).map { ($0.id, $0) })
        let users = try await users(Set(tickets.flatMap { [$0.buyer, $0.holder] }).sorted()).compactMap(\.self)
        let profiles = Dictionary(uniqueKeysWithValues: users.map { ($0.id, $0.profile) })
        return tickets.map { ticket in
            let sale = sales[ticket.reservation]
            let isBought = sale?.isComplimentary == false
            let buyer = ticket.buyer.isGuest ? sale?.guest?.name : isBought ? profiles[ticket.buyer]?.name : nil
            let isWithBuyer = isBought && ticket.holder == ticket.buyer
            return TicketNames(
                attendee: ticket.attendee?.name ?? (isWithBuyer ? buyer : nil),
                buyer: buyer,
                address: isWithBuyer || ticket.isPassedByMail ? profiles[ticket.holder]?.email : nil
            )
        }
    }
}
