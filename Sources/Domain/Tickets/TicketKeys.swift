package import DomainCore

/// The counters of places kept for each ticket type and event.
///
///     size − blocked − returned − free − sold = held
///
/// Held places are derived, so a hold changes only `free` and a sale only `sold`.
enum PlaceCount: UInt8 {
    /// Places that can be reserved. The floor of zero prevents overselling.
    case free = 1
    /// Places taken by tickets. Kept per type only; the event's count is their sum.
    case sold = 2
    /// Places that were released or added while the event has a waitlist. They are set aside for it.
    case returned = 3
}

/// The usage counters of a promo code. They include unpaid holds until those end. A refund does not lower them.
enum PromoCount: UInt8 {
    /// The sum of discounts, in minor units.
    case discount = 1
    /// The number of discounted tickets.
    case tickets = 2
}

/// The key layout of ticketing. To spread the load, records that many users create are stored with the users.
///
///     with the event      sales, types, places, tickets, scans
///     with the user       reservations, the timers of holds, lists of tickets
package enum TicketKeys {
    static func sales(of event: EventID) -> DomainKey {
        DomainKey(.ticketSales, in: Bucket(of: event)).appending(event)
    }

    static func types(of event: EventID) -> DomainKey {
        DomainKey(.ticketTypes, in: Bucket(of: event)).appending(event)
    }

    static func type(_ id: TicketTypeID, of event: EventID) -> DomainKey { types(of: event).appending(id) }

    static func places(of event: EventID) -> DomainKey {
        DomainKey(.ticketPlaces, in: Bucket(of: event)).appending(event)
    }

    /// Returns the key of a ticket type's counter, or of the event's if `type` is nil.
    static func places(_ count: PlaceCount, of event: EventID, _ type: TicketTypeID? = nil) -> DomainKey {
        places(of: event).appending(type?.rawValue ?? 0).appending(byte: count.rawValue)
    }

    static func reservations(of user: UserID) -> DomainKey {
        DomainKey(.reservations, in: Bucket(of: user)).appending(user)
    }

    static func reservation(_ id: ReservationID, of user: UserID) -> DomainKey {
        reservations(of: user).appendingNewestFirst(id)
    }

    static func holder(of id: ReservationID) -> DomainKey {
        DomainKey(.reservationHolders, in: id.bucket).appending(id)
    }

    package static func reservations(of event: EventID) -> DomainKey {
        DomainKey(.reservationsOfEvents, in: Bucket(of: event)).appending(event)
    }

    /// Returns the key of the counter of the places that a user holds or has bought, for the limit per user.
    static func places(of user: UserID, _ type: TicketTypeID) -> DomainKey {
        DomainKey(.placesOfUsers, in: Bucket(of: user)).appending(user).appending(type)
    }

    package static func tickets(of event: EventID) -> DomainKey {
        DomainKey(.tickets, in: Bucket(of: event)).appending(event)
    }

    static func ticket(_ id: TicketID, of event: EventID) -> DomainKey { tickets(of: event).appending(id) }

    static func event(of ticket: TicketID) -> DomainKey {
        DomainKey(.ticketEvents, in: ticket.bucket).appending(ticket)
    }

    static func tickets(of user: UserID) -> DomainKey {
        DomainKey(.ticketsOfUsers, in: Bucket(of: user)).appending(user)
    }

    static func ticket(_ id: TicketID, of user: UserID) -> DomainKey { tickets(of: user).appendingNewestFirst(id) }

    static func scans(of ticket: TicketID, at event: EventID) -> DomainKey {
        DomainKey(.scans, in: Bucket(of: event)).appending(event).appending(ticket)
    }

    static func scan(_ nonce: String, of ticket: TicketID, at event: EventID) -> DomainKey {
        scans(of: ticket, at: event).appending(nonce)
    }

    static func promoCodes(of event: EventID) -> DomainKey {
        DomainKey(.promoCodes, in: Bucket(of: event)).appending(event)
    }

    /// Returns the key of a promo code. `folded` is the code in the spelling of ``PromoCode/keyText(_:)``.
    static func promoCode(_ folded: String, of event: EventID) -> DomainKey { promoCodes(of: event).appending(folded) }

    static func uses(_ count: PromoCount, of folded: String, at event: EventID) -> DomainKey {
        DomainKey(.promoUses, in: Bucket(of: event)).appending(event).appending(folded).appending(byte: count.rawValue)
    }

    package static func waitlist(of user: UserID) -> DomainKey {
        DomainKey(.waitlist, in: Bucket(of: user)).appending(user)
    }

    static func queue(of event: EventID) -> DomainKey {
        DomainKey(.waitlistQueue, in: Bucket(of: event)).appending(event)
    }

    /// Returns the key that lets a user wait only once for a ticket type. Anybody can type a guest's address, so each
    /// of a guest's visits has its own key.
    static func waiting(_ user: UserID, as guest: GuestMark?, for type: TicketTypeID) -> DomainKey {
        let key = DomainKey(.waiting, in: Bucket(of: user)).appending(user).appending(type)
        return guest.map { key.appending($0.visit) } ?? key
    }

    /// Returns the key prefix of all scans of an event, or of the scans that need review.
    package static func checkIns(at event: EventID, isFlagged: Bool = false) -> DomainKey {
        DomainKey(isFlagged ? .flaggedCheckIns : .checkIns, in: Bucket(of: event)).appending(event)
    }
}

/// The index entry from a reservation id to its holder.
struct ReservationHolder: Record, Hashable {
    let reservation: ReservationID
    let user: UserID
    var unknownFields = UnknownFields()

    var reservationKey: DomainKey { TicketKeys.reservation(reservation, of: user) }

    init(_ reservation: Reservation) {
        self.reservation = reservation.id
        user = reservation.holder
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        reservation = try reader.id(1)
        user = try reader.id(2)
    }

    func write(to writer: inout RecordWriter) {
        writer.id(1, reservation)
        writer.id(2, user)
    }
}

/// The index entry from a ticket id to its event.
struct TicketIndexEntry: Record, Hashable {
    let ticket: TicketID
    let event: EventID
    var unknownFields = UnknownFields()

    var ticketKey: DomainKey { TicketKeys.ticket(ticket, of: event) }

    init(_ ticket: Ticket) { self.init(ticket.id, of: ticket.event) }

    init(_ ticket: TicketID, of event: EventID) {
        self.ticket = ticket
        self.event = event
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        ticket = try reader.id(1)
        event = try reader.id(2)
    }

    func write(to writer: inout RecordWriter) {
        writer.id(1, ticket)
        writer.id(2, event)
    }
}
