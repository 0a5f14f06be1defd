import DomainAccounts
public import DomainCore
import DomainEvents
import KVStore

/// Complimentary tickets, which an organizer gives to a user with an account. No money enters the ledger. Tickets for
/// an email address, and tickets that are paid offline, are made by ``StaffOrders``.
extension Reservations {
    /// Issues complimentary tickets immediately, using blocked places (those withheld from sale) first.
    ///
    /// The sale period and the per-user limit do not apply. The tickets admit their holder at once. Another user's
    /// acceptance only lets the organization see that user's details. The email counts against the caller's quota.
    ///
    /// - Parameters:
    ///   - receiver: The recipient of the tickets, or nil for the caller.
    ///   - answer: Builds the response.
    /// - Returns: The outcome. Refusals: `sold-out`, or `event-closed` if the event was cancelled.
    /// - Throws: ``DomainError``: `forbidden` if the caller is not an organizer, `invalid`, or the error for an event
    ///   that an admin has hidden; or ``TransactionError``.
    public func giveAway(
        _ draft: ReservationDraft,
        to receiver: UserID?,
        once key: RequestKey,
        answer: (VisibleReservation) -> RecordedResponse
    ) async throws -> IdempotentResult {
        try draft.validate(context.settings)
        let holder = receiver ?? key.caller
        let id = ReservationID(try await services.ids.mint(at: [Home(of: holder)])[0])
        let tickets = try await mintTickets(for: draft)
        return try await Requests(services).run(key, .init(.reservation, id)) { txn in
            guard let event = try await txn.event(draft.event) else {
                throw DomainError.invalid("/eventId", "unknown-event", "must be an event that exists")
            }
            guard try await context.organizers.mayOrganize(key.caller, event, in: txn) else {
                throw DomainError.forbidden
            }
            if let receiver, try await !txn.userExists(receiver) {
                throw DomainError.invalid("/userId", "unknown-user", "must be a user that exists")
            }
            if event.isHiddenByAdmin { throw DomainError.hiddenEvent }
            guard event.status != .cancelled else { throw DomainError.salesClosed(event.status) }
            let now = try await txn.now()
            let items = try await take(draft, in: txn).map { $0.discounted(by: $0.price) }
            var reservation = Reservation(
                id: id,
                of: holder,
                to: event.id,
                items,
                event.currency,
                made: now,
                expires: now
            )
            reservation.isComplimentary = true
            var made = reservation.makeTickets(tickets)
            if holder == key.caller {
                for index in made.indices { made[index].acceptedAt = now }
            }
            try reservation.take(.pay)
            try await write(reservation, in: txn)
            try await reservation.sell(made, services, issuer: key.caller, in: txn)
            let sales = try await txn.ticketSales(of: event.id)
            let shown = made.map { context.shown($0, to: key.caller, sales) }
            return answer(VisibleReservation(reservation: reservation, status: .paid, tickets: shown))
        } explaining: { _, refusedKey in
            Self.refusal(at: refusedKey)
        }
    }

    /// Mints a ticket id for each place of a draft. There are enough ids for any draft that ``take(_:in:)`` accepts.
    func mintTickets(for draft: ReservationDraft) async throws -> [TicketID] {
        let offer = try await Offers.read(draft.event, services.database.snapshot())
        let places = draft.items.reduce(0) { $0 + $1.quantity * (offer?.type($1.type)?.details.admits ?? 1) }
        let homes = Array(repeating: Home(of: draft.event), count: Int(min(places, ReservationDraft.placesLimit)))
        return try await services.ids.mint(at: homes).sorted().map { TicketID($0) }
    }

    /// Takes the places for a draft: blocked ones first, then those on sale.
    func take(_ draft: ReservationDraft, in txn: Transaction) async throws -> [Reservation.Item] {
        var items: [Reservation.Item] = []
        var free: Int64 = 0
        var isChanged = false
        for (position, item) in draft.items.enumerated() {
            let key = TicketKeys.type(item.type, of: draft.event)
            guard var type = try await txn.record(TicketType.self, at: key)?.record else {
                let pointer = "/items/\(position)/ticketTypeId"
                throw DomainError.invalid(pointer, "unknown-ticket-type", "must be a ticket type of the event")
            }
            let blocked = min(type.details.blocked, item.quantity)
            if blocked > 0 {
                type.details.blocked -= blocked
                type.usedBlocked += blocked
                txn.put(type, at: key)
            }
            let others = (item.quantity - blocked) * type.details.admits
            isChanged = isChanged || blocked > 0
            free += others
            try txn.add(-others, to: TicketKeys.places(.free, of: draft.event, item.type).bytes, floor: 0)
            items.append(.init(item.quantity, of: type))
        }
        try items.requirePlacesLimit()
        try txn.add(-free, to: TicketKeys.places(.free, of: draft.event).bytes, floor: 0)
        // Rewrite the sales record to invalidate cached offers.
        if isChanged { txn.put(try await txn.ticketSales(of: draft.event), at: TicketKeys.sales(of: draft.event)) }
        return items
    }
}
