import DomainAccounts
public import DomainCore
import DomainEvents
import DomainPayments
import KVStore

extension Reservations {
    /// Returns a reservation with its tickets. Restricted to its holder and the event's organizers. For the holder, the
    /// call asks the gateway about a card payment that is still processing, which may complete the sale.
    ///
    /// - Throws: ``DomainError`` `not-found`, also for another user's reservation; or ``TransactionError``.
    public func reservation(_ id: ReservationID, for user: UserID) async throws -> VisibleReservation {
        var snapshot = try await services.database.snapshot()
        var found = try await find(id, for: user, in: snapshot).record
        var payment: Payment?
        let latest = found.payment ?? found.cardParts.last?.payment
        if let id = found.staffOrder?.pendingPayment ?? latest, found.holder == user {
            payment = try await context.payments.payment(id, for: user)
            if found.sale != nil && !found.isSold || found.hasPendingPayment, payment?.status != .processing {
                // The payment was settled after the snapshot, possibly by the query above.
                snapshot = try await services.database.snapshot()
                found = try await find(found.id, for: user, in: snapshot).record
            }
        } else if let id = latest {
            payment = try await snapshot.payment(id, of: found.holder)?.record.withoutSecrets
        }
        return VisibleReservation(
            reservation: found,
            status: found.status(at: snapshot.timestamp.instant),
            tickets: try await context.tickets(found.tickets.map { ($0, found.event) }, for: user, snapshot),
            payment: payment
        )
    }

    /// Returns a user's reservations, newest first. They include those made as a guest with an address that the user
    /// has confirmed.
    public func list(of user: UserID, _ page: PageRequest) async throws -> Page<VisibleReservation> {
        let snapshot = try await services.database.snapshot()
        let found: Page<Stored<Reservation>> = try await snapshot.records(
            ofUserAndGuest: user,
            under: Reservation.keys(of:),
            page
        )
        return Page(items: found.items.map { $0.listed(snapshot) }, places: found.places, next: found.next)
    }

    /// Returns an event's reservations, newest first.
    ///
    /// - Throws: ``DomainError`` `not-found`, also if the user is not an organizer; or ``TransactionError``.
    public func list(of event: EventID, for user: UserID, _ page: PageRequest) async throws -> Page<VisibleReservation>
    {
        let snapshot = try await services.database.snapshot()
        _ = try await context.event(event, organizedBy: user, or: .notFound, in: snapshot)
        return try await snapshot.page(Reservation.ofEvent, under: TicketKeys.reservations(of: event), page)
            .map { $0.listed(snapshot) }
    }
}

extension Payment {
    /// The payment as visible to organizers, without the confirmation URL and the decline reason.
    fileprivate var withoutSecrets: Payment {
        var payment = self
        payment.nextAction = nil
        payment.reason = nil
        return payment
    }
}

extension Stored where Value == Reservation {
    fileprivate func listed(_ snapshot: Snapshot) -> VisibleReservation {
        VisibleReservation(reservation: record, status: record.status(at: snapshot.timestamp.instant), tickets: nil)
    }
}

extension TicketContext {
    /// Returns tickets as visible to a user. Reads the sales records from the snapshot, because cached offers may be
    /// stale.
    ///
    /// - Parameter user: The viewer, or nil to show each ticket as its holder sees it.
    func tickets(
        _ ids: [(TicketID, EventID)],
        for user: UserID?,
        _ snapshot: Snapshot
    ) async throws(TransactionError) -> [VisibleTicket] {
        let found: [Stored<Ticket>] = try await snapshot.records(at: ids.map { TicketKeys.ticket($0, of: $1) })
        let events = Set(ids.map { $0.1 }).sorted()
        let sales: [Stored<TicketSales>] = try await snapshot.records(at: events.map { TicketKeys.sales(of: $0) })
        let salesOfEvents = Dictionary(uniqueKeysWithValues: zip(events, sales.map(\.record)))
        // Organizers see the tickets that their organization keeps as a holder would.
        var organized: Set<EventID> = []
        for id in Set(found.filter(\.record.isKeptByOrganization).map(\.record.event)).sorted() {
            guard let user, let event = try await snapshot.event(id) else { continue }
            if try await organizers.mayOrganize(user, event, in: snapshot) { organized.insert(id) }
        }
        let visible = found.map(\.record).compactMap { ticket -> VisibleTicket? in
            let viewer = ticket.isKeptByOrganization && organized.contains(ticket.event) ? nil : user
            return salesOfEvents[ticket.event].map { shown(ticket, to: viewer ?? ticket.holder, $0) }
        }
        return try await snapshot.priced(visible)
    }
}
