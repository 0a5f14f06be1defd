public import DomainCore
import DomainEvents
import KVStore

/// Queues users for a ticket type that has too few free places, and lets them leave the queue.
///
/// A ``WaitlistEntry`` is one user's request for a quantity of one ticket type. A user, or one visit of a guest, can
/// have one waiting entry per type. Each event has one queue of ``QueuedEntry`` rows for all its types, in order of
/// joining. An *offer* is an ordinary held ``Reservation`` that Gala makes for the user, usually with a longer hold.
///
///     waiting ── places are available ──▶ offered ── user pays ──▶ accepted
///        │                                 │
///        └── user leaves, sale ends ──▶ ended ◀── user leaves, offer expires
///
/// The transaction that adds the first entry sets ``TicketSales/hasWaitlist``. From then on, places that are released
/// or added are counted as `returned` instead of `free`, so that new buyers cannot take them ahead of the queue. The
/// transaction that releases or adds places also schedules the job ``PlacesReturned``.
///
/// That job goes through the queue in order. An entry gets its whole quantity or nothing, and an entry that does not
/// fit keeps its position while later, smaller entries are served. One transaction writes an offer, takes its places
/// and removes the entry from the queue, so an entry gets at most one offer. The job ends an entry without an offer if
/// its sale has ended, or if its user would exceed the limit per user. It puts the places that no entry can use on
/// sale, and closes the waitlist when the queue is empty.
public struct Waitlist: Sendable {
    private let context: TicketContext
    private let requests: Requests

    private var services: Services { context.services }

    init(_ context: TicketContext) {
        self.context = context
        requests = Requests(context.services)
    }

    /// A waitlist entry with its current status.
    public struct Shown: Hashable, Sendable {
        public let entry: WaitlistEntry
        public let status: WaitlistEntry.Status
    }

    // MARK: Joining and leaving

    /// Joins the waitlist for a ticket type.
    ///
    /// - Parameter answer: Builds the response.
    /// - Returns: The outcome. Refusals: `available` if enough places are free, `already-waiting`, `event-closed`,
    ///   `not-on-sale` if the sale has ended, or `limit-reached` if the quantity alone is too large. The places that
    ///   the user already has are counted only when the offer is made.
    /// - Throws: ``DomainError``: `not-found` or `invalid`; or ``TransactionError``.
    public func join(
        _ event: EventID,
        for type: TicketTypeID,
        quantity: Int64,
        once key: RequestKey?,
        by user: UserID,
        answer: (Shown) -> RecordedResponse
    ) async throws -> IdempotentResult {
        try await join(event, for: type, quantity: quantity, once: key, by: user, as: nil, answer: answer)
    }

    /// Joins the waitlist for a ticket type, with an account or as a guest.
    ///
    /// - Parameter guest: The caller's visit, if they are a guest. The entry and its offer belong to that visit.
    package func join(
        _ event: EventID,
        for type: TicketTypeID,
        quantity: Int64,
        once key: RequestKey?,
        by user: UserID,
        as guest: GuestMark?,
        answer: (Shown) -> RecordedResponse
    ) async throws -> IdempotentResult {
        let id = WaitlistEntryID(try await services.ids.mint(at: [Home(of: user)])[0])
        let marker = TicketKeys.waiting(user, as: guest, for: type)
        let client = guest?.isConfirmed == false ? ClientShare.requestingClient(at: event) : nil
        return try await requests.run(key, .init(.waitlistEntry, id)) { txn in
            guard try await txn.event(event) != nil else { throw DomainError.notFound }
            let salesKey = TicketKeys.sales(of: event)
            guard var sales = try await txn.record(TicketSales.self, at: salesKey)?.record,
                let found = try await txn.record(TicketType.self, at: TicketKeys.type(type, of: event))?.record
            else {
                throw DomainError.invalid("/ticketTypeId", "unknown-ticket-type", "must be a ticket type of the event")
            }
            let now = try await txn.now()
            try Self.check(found, sales, quantity, at: now)
            let ofEvent = try await txn.counter(TicketKeys.places(.free, of: event).bytes)
            let ofType = try await txn.counter(TicketKeys.places(.free, of: event, type).bytes)
            guard min(ofEvent, ofType) < quantity * found.details.admits else {
                throw DomainError(.conflict, "available", "Enough places are available. Reserve them instead.")
            }
            var entry = WaitlistEntry(id: id, user, found, quantity: quantity, made: now)
            entry.guest = guest
            entry.client = client
            try await txn.insert(entry)
            if !sales.hasWaitlist {
                sales.hasWaitlist = true
                txn.put(sales, at: salesKey)
            }
            return answer(Shown(entry: entry, status: .waiting))
        } explaining: { _, refused in
            guard refused == marker.bytes else { return nil }
            return DomainError(.conflict, "already-waiting", "You are already on the waitlist for this type.")
        }
    }

    private static func check(
        _ type: TicketType,
        _ sales: TicketSales,
        _ quantity: Int64,
        at now: Instant
    ) throws(DomainError) {
        if sales.isHidden { throw .notFound }
        guard sales.status == .open else { throw .salesClosed(sales.status) }
        if let ends = type.details.saleEnds ?? sales.ends, ends <= now {
            throw DomainError(.conflict, "not-on-sale", "Tickets \(type.details.name) are not sold any more.")
        }
        guard quantity <= type.details.placesPerUser else { throw .limitReached }
        guard quantity * type.details.admits <= ReservationDraft.placesLimit else { throw .limitReached }
    }

    /// Leaves the waitlist. Any offered places go to the next entry. The call is idempotent.
    ///
    /// - Throws: ``DomainError``: `not-found`, also for another user's entry, or `payment-in-progress` while the offer
    ///   is being paid; or ``TransactionError``.
    public func leave(_ id: WaitlistEntryID, by user: UserID) async throws {
        _ = try await services.database.transact { txn in
            guard let entry = try await txn.waitlistEntry(id, of: user) else { throw DomainError.notFound }
            if entry.hasEnded { return }
            guard let offered = entry.reservation else {
                try await txn.dequeue(entry)
                // The queue may now be empty, in which case the job closes the waitlist.
                let job = PlacesReturned(entry.event, cause: id.rawValue)
                return try txn.schedule(job, at: Home(of: entry.event), due: services.now)
            }
            let reservationKey = TicketKeys.reservation(offered, of: user)
            guard let held = try await txn.record(Reservation.self, at: reservationKey)?.record else { return }
            switch held.status {
            case .held: try await held.endHold(.release, at: services.now, in: txn)
            // This throws `payment-in-progress`.
            case .processing: try held.requireHold(at: held.made)
            case .paid, .expired, .released, .cancelled, .refunded: break
            }
        }
    }

    // MARK: Reading

    /// Returns a user's entries, newest first.
    public func list(of user: UserID, _ page: PageRequest) async throws -> Page<Shown> {
        let snapshot = try await services.database.snapshot()
        let found: Page<Stored<WaitlistEntry>> = try await snapshot.records(under: TicketKeys.waitlist(of: user), page)
        let offered = found.items.compactMap(\.record.reservation).map { TicketKeys.reservation($0, of: user) }
        let reservations: [Stored<Reservation>] = try await snapshot.records(at: offered)
        let now = snapshot.timestamp.instant
        let statuses = Dictionary(uniqueKeysWithValues: reservations.map { ($0.record.id, $0.record.status(at: now)) })
        let items = found.items.map(\.record).map { entry in
            Shown(entry: entry, status: entry.status(entry.reservation.flatMap { statuses[$0] }))
        }
        return Page(items: items, places: found.places, next: found.next)
    }

    /// Returns an event's waiting entries in order of joining. Restricted to its organizers.
    ///
    /// - Throws: ``DomainError`` `not-found`, also if the user is not an organizer; or ``TransactionError``.
    public func queue(of event: EventID, for user: UserID, _ page: PageRequest) async throws -> Page<Shown> {
        let snapshot = try await services.database.snapshot()
        _ = try await context.event(event, organizedBy: user, or: .notFound, in: snapshot)
        return try await snapshot.page(WaitlistEntry.queue, under: TicketKeys.queue(of: event), page)
            .map { Shown(entry: $0.record, status: .waiting) }
    }
}

extension Transaction {
    /// Removes a waiting entry from its event's queue, with or without an offer.
    func dequeue(_ waiting: WaitlistEntry, offering reservation: ReservationID? = nil) async throws(TransactionError) {
        var entry = waiting
        entry.reservation = reservation
        entry.hasEnded = reservation == nil
        entry.guest = waiting.guest.map { GuestMark(visit: $0.visit) }
        entry.client = nil
        try await save(entry, replacing: waiting)
    }
}
