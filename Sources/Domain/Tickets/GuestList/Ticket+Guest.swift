package import DomainCore
import KVStore

extension UserID {
    /// Returns the holder of an event's tickets whose guests have no email address. No such user exists, so nobody can
    /// sign in as this holder and no email is sent to it. The event's organizers act in its place.
    package static func keeper(of event: EventID) -> UserID { UserID(event.rawValue) }
}

/// A ticket's guest is the person who attends. The guest need not be the ticket's buyer or its holder.
///
///     guest has an address ──▶ they hold the ticket
///     guest has none ────────▶ the host holds it, or else the organization
extension Ticket {
    package var isKeptByOrganization: Bool { holder == .keeper(of: event) }

    /// Returns whether the ticket is still with its buyer. The organization stands in for a buyer without an email
    /// address.
    package func isWithBuyer(of sale: Reservation) -> Bool {
        holder == buyer || isKeptByOrganization && sale.isKeptByStaff
    }

    /// Returns the user who is this place's guest, or nil if the guest has no address of their own. That user may have
    /// an account. While the buyer holds the ticket, the buyer is its guest if that was stated, or else if the names
    /// match. Without names to compare, the buyer is the guest of the first ticket.
    package func guestUser(soldBy sale: Reservation) -> UserID? {
        if isKeptByOrganization { return nil }
        guard holder == buyer else { return holder }
        if sale.isKeptByStaff { return nil }
        let isNamedAsBuyer = sale.statedName.flatMap { attendee?.isNamed($0) }
        return isBuyersOwn ?? isNamedAsBuyer ?? (id == sale.tickets.first) ? buyer : nil
    }

    /// Returns whether the buyer's name is shown while the ticket has no name. At a table, that applies by default only
    /// to the first place, which is the host's own.
    func showsBuyersName(_ sale: Reservation) -> Bool { isBuyersOwn ?? (group == nil || id == sale.tickets.first) }

    /// The staff's note, unless it may be about another person than the holder. A buyer holds the tickets of their
    /// companions, and a host can send a guest's ticket to another address of their own.
    var noteAboutHolder: String? {
        let isAboutHolder = holder == buyer ? isNoteAboutBuyer : !isNoteAboutBuyer && hostEntry == nil
        return isAboutHolder ? note : nil
    }

    /// Returns the ticket for another person, with a new code and without anything about its present guest.
    func vacated(for holder: UserID) -> Ticket {
        var ticket = self
        ticket.holder = holder
        ticket.revision += 1
        ticket.guestNumber += 1
        ticket.attendee = nil
        ticket.note = nil
        ticket.hostEntry = nil
        ticket.isBuyersOwn = nil
        ticket.isPassedByMail = false
        ticket.acceptedAt = nil
        return ticket
    }
}

/// What a host entered about a guest who holds their own ticket. The host sees this entry, and not the details that the
/// guest adds.
package struct HostEntry: Record, Hashable {
    package internal(set) var attendee: TicketAttendee
    package internal(set) var email: String?
    package var unknownFields = UnknownFields()

    init(_ attendee: TicketAttendee, email: String?) {
        self.attendee = attendee
        self.email = email
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        attendee = try reader.record(ifPresent: 1) ?? TicketAttendee()
        email = try reader.text(ifPresent: 2)
    }

    package func write(to writer: inout RecordWriter) {
        writer.record(1, attendee)
        writer.text(2, email)
    }
}

extension Transaction {
    /// Saves a ticket whose guest, name or holder has changed. It also updates the guest's paddle and the search index.
    /// Only erasures and ``KeptTickets`` make such a change without it.
    @discardableResult
    func handOver(_ old: Ticket, as new: Ticket, at now: Instant) async throws -> Ticket {
        var ticket = new
        try await Paddles(in: self).handOver(old, as: &ticket)
        try await save(ticket, replacing: old)
        try await scheduleListing(ofChanged: ticket, at: now)
        return ticket
    }
}
