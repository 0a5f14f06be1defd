import DomainAccounts
package import DomainCore
package import DomainEvents
package import DomainNotifications
import KVStore

/// A ticket with what the event's team may know about its holder.
package struct GuestListEntry: Hashable, Sendable {
    /// The ticket. It includes the guest's answers only for organizers.
    package fileprivate(set) var ticket: Ticket
    package let typeName: String
    /// The name on the ticket, or else the holder's name if the holder has bought or accepted the ticket. By default, a
    /// table's buyer is named only on the first place of their sale.
    package let name: String?
    package let buyerName: String?
    package let company: String?
    /// The place's share of its order's price, whether that is paid online or offline.
    package let price: Money
    package let isUnpaid: Bool
    /// Whether ``email`` is the guest's own, and not that of the buyer or host who holds the ticket for them.
    package let hasOwnAddress: Bool
    /// The holder's email address. Only organizers get it, and not for an account that is only invited.
    package fileprivate(set) var email: String?
    /// The delivery status of the last email with the ticket, if the ticket was sent to its guest. Only organizers get
    /// it.
    package fileprivate(set) var mail: MailFate?
    /// The number of the guest's own or shared paddle, or else of their party's paddle.
    package fileprivate(set) var paddle: Int64?

    /// The name, or an English placeholder.
    package var label: String { name ?? buyerName.map { "Guest of \($0)" } ?? "No name" }

    package var guestName: GuestName? { ticket.attendee?.guestName ?? name.map(GuestName.init) }
}

/// A place at a table, with only what its host has entered.
package struct HostedGuest: Hashable, Sendable {
    package let ticket: TicketID
    package let type: TicketTypeID
    package let guestNumber: UInt64
    /// The details that the host has entered, or nil if somebody else has put the guest in the place.
    package let entry: HostEntry?
    /// Whether the host still holds the place's ticket.
    package let isWithHost: Bool
    package let isChangeable: Bool

    fileprivate init(_ place: Ticket) {
        ticket = place.id
        type = place.type
        guestNumber = place.guestNumber
        entry = place.isWithHost ? HostEntry(place.attendee ?? TicketAttendee(), email: nil) : place.hostEntry
        isWithHost = place.isWithHost
        isChangeable = place.status == .valid
    }
}

/// Narrows a guest list.
package struct GuestFilter: Hashable, Sendable {
    package enum Arrival: String, Hashable, Sendable, CaseIterable {
        case expected
        case arrived
    }

    /// Selects the valid tickets (`expected`) or the used ones (`arrived`). Nil selects all tickets, even ended ones.
    package var arrival: Arrival?
    /// The number of the table to show, or `.some(nil)` to show the guests without a seat.
    package var table: Int64??

    package init(arrival: Arrival? = nil, table: Int64?? = nil) {
        self.arrival = arrival
        self.table = table
    }

    func admits(_ ticket: Ticket) -> Bool {
        if let arrival, ticket.status != (arrival == .arrived ? .used : .valid) { return false }
        return table.map { $0 == ticket.tableNumber && ticket.canBeSeated } ?? true
    }
}

/// Lists and searches an event's tickets with the names of their guests, oldest ticket first.
package struct GuestList: Sendable {

    let context: TicketContext

    /// Returns the entries that match a search, for organizers and door staff.
    ///
    /// - Parameter search: Words of a name, a company, a ticket type or, for organizers, an address; or the number of a
    ///   ticket, an order or a paddle.
    /// - Throws: ``DomainError`` `not-found`, also if the user is not staff; or ``TransactionError``.
    package func entries(
        of id: EventID,
        matching search: String = "",
        _ filter: GuestFilter = GuestFilter(),
        for user: UserID,
        _ page: PageRequest
    ) async throws -> Page<GuestListEntry> {
        let reader = try await self.reader(of: id, for: user)
        if let found = try await Self.tickets(numbered: search, of: id, reader.snapshot) {
            let numbered = found.filter(filter.admits).sorted { $0.id < $1.id }.map {
                (TicketKeys.tickets(of: id).place(of: TicketKeys.ticket($0.id, of: id).bytes), $0)
            }
            let rest = numbered.filter { page.after?.lexicographicallyPrecedes($0.0) ?? true }
            let shown = rest.prefix(page.limit)
            let next = rest.count > shown.count ? shown.last?.0 : nil
            return Page(items: try await reader.entries(shown.map(\.1)), places: shown.map(\.0), next: next)
        }
        let words = TextSearch(search)
        if words.matchesNothing { return Page(items: [], places: [], next: nil) }
        if words.isEmpty {
            if filter == GuestFilter() { return try await reader.entries(reader.snapshot.tickets(of: id, page)) }
            let all = ListCursor(pageSize: 500) { try await reader.snapshot.tickets(of: id, $0) }
            return try await reader.entries(all.page(page) { filter.admits($0.record) })
        }
        let index = try await TicketSearch(
            words,
            at: id,
            types: reader.offer?.types ?? [],
            fields: reader.isOrganizer ? [.names, .address] : [.names],
            in: reader.snapshot
        )
        let pageSize = index == nil ? 500 : max(page.limit, PageRequest.usualLimit)
        let candidates = ListCursor(pageSize: pageSize) { request in
            guard let index else { return try await reader.entries(reader.snapshot.tickets(of: id, request)) }
            return try await reader.entries(index.candidates(request))
        }
        return try await candidates.page(page) { filter.admits($0.ticket) && $0.matches(words) }
    }

    /// Returns the tickets that match a typed number, which can be that of a paddle, a ticket or an order. Returns nil
    /// if no ticket matches.
    private static func tickets(
        numbered text: String,
        of event: EventID,
        _ snapshot: Snapshot
    ) async throws -> [Ticket]? {
        if let number = Int64(text.searchable), Paddle.numbers.contains(number) {
            let found = try await snapshot.tickets(withPaddle: number, at: event)
            if !found.isEmpty { return found }
        }
        guard let number = TicketID(typed: text) else { return nil }
        if let found = try await snapshot.storedTicket(number, of: event) { return [found.record] }
        let order = ReservationID(number.rawValue)
        guard let holder = try await snapshot.record(ReservationHolder.self, at: TicketKeys.holder(of: order))?.record,
            let sale = try await snapshot.reservation(order, of: holder.user), sale.event == event
        else { return nil }
        return try await snapshot.records(at: sale.tickets.map { TicketKeys.ticket($0, of: event) }).map(\.record)
    }

    /// Returns the entry of one ticket, or nil if the event has no such ticket.
    package func entry(_ id: TicketID, of event: EventID, for user: UserID) async throws -> GuestListEntry? {
        try await entries([id], of: event, for: user).first
    }

    /// Returns the entries of the given tickets, in order. Tickets of other events are left out.
    package func entries(_ ids: [TicketID], of event: EventID, for user: UserID) async throws -> [GuestListEntry] {
        let reader = try await self.reader(of: event, for: user)
        let found: [Ticket?] = try await reader.snapshot.optionalRecords(
            at: ids.map { TicketKeys.ticket($0, of: event) }
        )
        return try await reader.entries(found.compactMap(\.self))
    }

    /// Returns the places at the tables that a user has bought, in the order of the sale.
    ///
    /// - Throws: ``DomainError`` `not-found`, also if the reservation is another user's.
    package func hosted(_ id: ReservationID, by user: UserID) async throws -> [HostedGuest] {
        let snapshot = try await context.services.database.snapshot()
        guard let sale = try await snapshot.reservation(id, of: user), !sale.isKeptByStaff else {
            throw DomainError.notFound
        }
        let tickets: [Stored<Ticket>] = try await snapshot.records(
            at: sale.tickets.map { TicketKeys.ticket($0, of: sale.event) }
        )
        return tickets.map(\.record).filter { $0.group != nil && $0.isLive }.map(HostedGuest.init)
    }

    /// Returns whether a member of the event's staff is also one of its organizers.
    package func isOrganizer(_ user: UserID, of event: Event) async throws -> Bool {
        try await context.organizers.mayOrganize(user, event, in: context.services.database.snapshot())
    }

    /// Returns the numbers of an event's tables. It checks no permission.
    package func tableNumbers(of event: EventID) async throws -> [Int64] {
        try await SeatingPlan.read(of: event, context.services.database.snapshot()).tables.map(\.number)
    }

    /// Checks that a user may export an event's list, and records the export in the organization's activity log.
    ///
    /// - Returns: The event's time zone; its questions, followed by the removed ones; and whether it has tables or
    ///   paddles.
    package func beginExport(
        of id: EventID,
        by user: UserID
    ) async throws -> (zone: String?, [TicketQuestion], hasSeating: Bool) {
        let snapshot = try await context.services.database.snapshot()
        let event = try await context.event(id, organizedBy: user, or: .notFound, in: snapshot)
        let sales = try await snapshot.record(TicketSales.self, at: TicketKeys.sales(of: id))?.record
        try await context.services.recordSensitive(.guestsExported, by: user, for: event.organizationID, event: id)
        let asked = sales?.questions ?? TicketQuestions()
        let removed = asked.archived.map { TicketQuestion(id: $0.id, $0.label + " (removed)") }
        let hasPaddles = try await snapshot.hasRows(under: Table.paddles.rows(ownedBy: id))
        let hasTables = try await !SeatingPlan.read(of: id, snapshot).tables.isEmpty
        return (event.details.timeZone, asked.questions + removed, hasTables || hasPaddles)
    }

    func reader(of id: EventID, for user: UserID) async throws -> Reader {
        let snapshot = try await context.services.database.snapshot()
        guard let event = try await snapshot.event(id),
            try await context.isStaff(user, event, in: snapshot)
        else { throw DomainError.notFound }
        return Reader(
            snapshot: snapshot,
            offer: try await Offers.read(id, snapshot),
            isOrganizer: try await context.organizers.mayOrganize(user, event, in: snapshot)
        )
    }

    struct Reader {
        let snapshot: Snapshot
        let offer: Offer?
        let isOrganizer: Bool

        func entries(_ tickets: [Ticket]) async throws -> [GuestListEntry] {
            var paddles = try await snapshot.paddles(on: tickets)[...]
            let sales = try await snapshot.sales(of: tickets)
            let prices = sales.mapValues(\.pricesOfTickets)
            let mails = try await mails(of: tickets)
            return zip(tickets, try await snapshot.names(on: tickets, soldBy: sales)).map { ticket, names in
                var found = entry(
                    ticket,
                    names,
                    sales[ticket.reservation],
                    price: prices[ticket.reservation]?[ticket.id]
                )
                found.mail = mails[ticket.id]
                found.paddle = paddles.removeFirst()
                return found
            }
        }

        func entries(_ page: Page<Stored<Ticket>>) async throws -> Page<GuestListEntry> {
            Page(items: try await entries(page.items.map(\.record)), places: page.places, next: page.next)
        }

        private func mails(of tickets: [Ticket]) async throws -> [TicketID: MailFate] {
            let sent = isOrganizer ? tickets.filter(\.isPassedByMail) : []
            if sent.isEmpty { return [:] }
            let statuses = try await snapshot.mailStatuses(sent.map { MailTracking($0.id, part: $0.holder.rawValue) })
            return Dictionary(zip(sent.map(\.id), statuses)) { first, _ in first }.compactMapValues { $0?.fate }
        }

        private func entry(
            _ ticket: Ticket,
            _ names: TicketNames,
            _ sale: Reservation?,
            price: Int64?
        ) -> GuestListEntry {
            var entry = GuestListEntry(
                ticket: ticket,
                typeName: offer?.type(ticket.type)?.details.name ?? "",
                name: names.attendee,
                buyerName: names.buyer,
                company: names.company,
                price: Money(price ?? ticket.price.amount, ticket.price.currency),
                isUnpaid: sale?.isUnpaid ?? false,
                hasOwnAddress: sale.flatMap(ticket.guestUser) != nil
            )
            if offer?.sales.status == .cancelled, ticket.status != .refunded { entry.ticket.status = .cancelled }
            if !isOrganizer { entry.ticket.attendee?.answers = [] }
            entry.ticket.hostEntry = nil
            if isOrganizer { entry.email = names.address }
            return entry
        }
    }
}

extension TicketID {
    /// Parses a ticket's number as it is printed, in groups of digits.
    package init?(typed text: String) { self.init(String(text.searchable.filter { !$0.isWhitespace })) }
}

extension ActivityAction {
    static let ticketQuestionsChanged = ActivityAction("ticket-questions-changed", "changed the questions for guests")
    static let ticketTypeCreated = ActivityAction("ticket-type-created", "added a ticket type")
    static let ticketTypeChanged = ActivityAction("ticket-type-changed", "changed a ticket type")
    static let promoCodeCreated = ActivityAction("promo-code-created", "added a promo code")
}
