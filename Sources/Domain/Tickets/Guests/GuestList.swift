internal import DomainAccounts
package import DomainCore
internal import DomainEvents
internal import KVStore

/// A ticket with what the event's team may know about its holder.
package struct GuestListEntry: Hashable, Sendable {
    /// With its answers only for organizers.
    package fileprivate(set) var ticket: Ticket
    package let typeName: String
    /// The name on the ticket, or else ``buyerName`` if the buyer still holds it.
    package let name: String?
    package let buyerName: String?
    /// The holder's address. Only for organizers.
    package fileprivate(set) var email: String?
}

/// The tickets of an event with their names, oldest first.
///
/// An organizer can give a ticket to any user without asking. A holder's account is therefore shown only if they bought
/// the ticket, and their address also if the ticket was passed on to that address.
package struct GuestList: Sendable {
    /// The most tickets that one request searches.
    private static let searchLimit = 10_000

    let context: TicketContext

    /// Returns the entries that match a search, for organizers and door staff.
    ///
    /// A page ends early, with a cursor, once ``searchLimit`` tickets have been searched.
    ///
    /// - Parameter search: Words of a name, a ticket type or, for organizers, an address; or a ticket's number.
    /// - Throws: ``DomainError`` `not-found`, also if the user is not staff; or ``TransactionError``.
    package func entries(
        of id: EventID,
        matching search: String = "",
        for user: UserID,
        _ page: PageRequest
    ) async throws -> Page<GuestListEntry> {
        let reader = try await self.reader(of: id, for: user)
        if let number = TicketID(typed: search),
            let found = try await reader.snapshot.record(Ticket.self, at: TicketKeys.ticket(number, of: id))
        {
            let place = TicketKeys.tickets(of: id).place(of: TicketKeys.ticket(number, of: id).bytes)
            return Page(items: try await reader.entries([found.record]), places: [place], next: nil)
        }
        let words = TextSearch(search)
        let batch = words.isEmpty ? page.limit : 500
        var (items, places, after): ([GuestListEntry], [[UInt8]], [UInt8]?) = ([], [], page.after)
        for _ in 0..<(words.isEmpty ? 1 : Self.searchLimit / batch) {
            let found: Page<Stored<Ticket>> = try await reader.snapshot.records(
                under: TicketKeys.tickets(of: id),
                PageRequest(limit: batch, after: after)
            )
            for (entry, place) in zip(try await reader.entries(found.items.map(\.record)), found.places)
            where words.isEmpty || words.matches([entry.name, entry.buyerName, entry.email, entry.typeName]) {
                if items.count == page.limit { return Page(items: items, places: places, next: places.last) }
                items.append(entry)
                places.append(place)
            }
            after = found.next
            if after == nil { break }
        }
        return Page(items: items, places: places, next: after)
    }

    /// Returns the entry of one ticket, or nil if the event has no such ticket.
    package func entry(_ id: TicketID, of event: EventID, for user: UserID) async throws -> GuestListEntry? {
        let reader = try await self.reader(of: event, for: user)
        let found = try await reader.snapshot.record(Ticket.self, at: TicketKeys.ticket(id, of: event))
        return try await reader.entries(found.map { [$0.record] } ?? []).first
    }

    /// Checks that a user may export an event's list, and records the export in the organization's activity log.
    ///
    /// - Returns: The event's time zone and questions.
    package func beginExport(of id: EventID, by user: UserID) async throws -> (zone: String?, [TicketQuestion]) {
        let snapshot = try await context.services.database.snapshot()
        let event = try await context.event(id, organizedBy: user, or: .notFound, in: snapshot)
        let sales = try await snapshot.record(TicketSales.self, at: TicketKeys.sales(of: id))?.record
        try await context.services.recordActivity(.guestsExported, by: user, for: event.organizationID, event: id)
        return (event.details.timeZone, sales?.questions?.questions ?? [])
    }

    private func reader(of id: EventID, for user: UserID) async throws -> Reader {
        let snapshot = try await context.services.database.snapshot()
        guard let event = try await snapshot.record(Event.self, at: EventKeys.event(id))?.record,
            try await context.isStaff(user, event, in: snapshot)
        else { throw DomainError.notFound }
        return Reader(
            snapshot: snapshot,
            offer: try await Offers.read(id, snapshot),
            isOrganizer: try await context.organizers.mayOrganize(user, event, in: snapshot)
        )
    }

    private struct Reader {
        let snapshot: Snapshot
        let offer: Offer?
        let isOrganizer: Bool

        func entries(_ tickets: [Ticket]) async throws -> [GuestListEntry] {
            if tickets.isEmpty { return [] }
            var seen: Set<ReservationID> = []
            let keys = tickets.filter { seen.insert($0.reservation).inserted }
                .map { TicketKeys.reservation($0.reservation, of: $0.buyer) }
            var stored: [Stored<Reservation>] = []
            for case (let key, let entry?) in zip(keys, try await snapshot.entries(at: keys)) {
                stored.append(try Stored(entry, at: key.bytes))
            }
            let reservations = Dictionary(uniqueKeysWithValues: stored.map { ($0.record.id, $0.record) })
            let ids = Set(tickets.flatMap { [$0.buyer, $0.holder] }).sorted()
            var profiles: [UserID: Profile] = [:]
            for (id, entry) in zip(ids, try await snapshot.entries(at: ids.map { .user($0) })) {
                profiles[id] = try entry.map { try Stored<User>($0, at: DomainKey.user(id).bytes).record.profile }
            }
            return tickets.map { entry($0, reservations[$0.reservation], profiles) }
        }

        private func entry(_ ticket: Ticket, _ sale: Reservation?, _ profiles: [UserID: Profile]) -> GuestListEntry {
            let isBought = sale?.isComplimentary == false
            let buyerName = ticket.buyer.isGuest ? sale?.guest?.name : isBought ? profiles[ticket.buyer]?.name : nil
            let isWithBuyer = isBought && ticket.holder == ticket.buyer
            var entry = GuestListEntry(
                ticket: ticket,
                typeName: offer?.type(ticket.type)?.details.name ?? "",
                name: ticket.attendee?.name ?? (isWithBuyer ? buyerName : nil),
                buyerName: buyerName
            )
            if offer?.sales.status == .cancelled, ticket.status != .refunded { entry.ticket.status = .cancelled }
            if !isOrganizer { entry.ticket.attendee?.answers = [] }
            if isOrganizer, isWithBuyer || ticket.isPassedByMail { entry.email = profiles[ticket.holder]?.email }
            return entry
        }
    }
}

extension TicketID {
    /// Parses a ticket's number as it is printed, in groups of digits.
    package init?(typed text: String) { self.init(String(text.searchable.filter { !$0.isWhitespace })) }
}

extension ActivityAction {
    static let guestsExported = ActivityAction("guests-exported", "exported the guest list")
    static let ticketQuestionsChanged = ActivityAction("ticket-questions-changed", "changed the questions for guests")
    static let ticketTypeCreated = ActivityAction("ticket-type-created", "added a ticket type")
    static let ticketTypeChanged = ActivityAction("ticket-type-changed", "changed a ticket type")
    static let promoCodeCreated = ActivityAction("promo-code-created", "added a promo code")
}
