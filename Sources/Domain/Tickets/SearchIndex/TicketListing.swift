import DomainCore
import DomainEvents
import KVStore

/// A copy of the names and dates by which a ticket is searched and sorted. The copy is needed because an index is
/// computed from one record, while these values are spread over the ticket, its reservation, its event and two users.
///
///     sale, transfer, new name ──▶ PendingListing ──▶ ListPendingTickets ──┐
///     profile or event changed ──▶ RelistTickets ──────────────────────────┼──▶ ListingWriter ──▶ listing, indexes
///     erasure, migration ──────────────────────────────────────────────────┘
///
/// Jobs write the listings, because the index entries for a sale of a hundred tickets would not fit in the sale's
/// transaction. Readers add the pending tickets to the tickets that an index returns, and take everything that they
/// show from the original records.
struct TicketListing: Record, Hashable {
    let date: TicketDate
    let type: TicketTypeID
    let holder: UserID
    let names: TicketNames
    /// False in a listing from below ``FeatureLevel/wholeDomainWords``, which has entries for all parts of the domain.
    let hasWholeDomainWords: Bool
    var unknownFields = UnknownFields()

    init(_ ticket: Ticket, _ names: TicketNames, _ event: Event, level: FeatureLevel) {
        date = TicketDate(ticket.id, event)
        type = ticket.type
        holder = ticket.holder
        self.names = names
        hasWholeDomainWords = level >= .wholeDomainWords
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        date = try reader.record(1)
        type = try reader.id(2)
        holder = try reader.id(3)
        names = TicketNames(
            attendee: try reader.text(ifPresent: 4),
            buyer: try reader.text(ifPresent: 5),
            address: try reader.text(ifPresent: 6),
            company: try reader.text(ifPresent: 7)
        )
        hasWholeDomainWords = try reader.flag(ifPresent: 8) ?? false
    }

    func write(to writer: inout RecordWriter) {
        writer.record(1, date)
        writer.id(2, type)
        writer.id(3, holder)
        writer.text(4, names.attendee)
        writer.text(5, names.buyer)
        writer.text(6, names.address)
        writer.text(7, names.company)
        writer.flag(8, hasWholeDomainWords ? true : nil)
    }
}

/// A ticket with the dates of its event. A missing date is ``Instant/latest``.
struct TicketDate: Record, Hashable {
    let ticket: TicketID
    let event: EventID
    let starts: Instant
    let overAt: Instant
    var unknownFields = UnknownFields()

    init(_ ticket: TicketID, _ event: Event) {
        self.ticket = ticket
        self.event = event.id
        starts = event.details.starts ?? .latest
        overAt = event.details.overAt ?? .latest
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        ticket = try reader.id(1)
        event = try reader.id(2)
        starts = try reader.instant(3)
        overAt = try reader.instant(4)
    }

    func write(to writer: inout RecordWriter) {
        writer.id(1, ticket)
        writer.id(2, event)
        writer.instant(3, starts)
        writer.instant(4, overAt)
    }

    /// The sort key of a user's tickets.
    var order: [UInt64] { [starts.milliseconds, event.rawValue, ticket.rawValue] }
}
