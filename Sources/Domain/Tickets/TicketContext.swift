import DomainAccounts
package import DomainCore
import DomainEvents
public import DomainPayments
import KVStore

/// The durations for which places are held.
public struct TicketSettings: Hashable, Sendable {
    /// The default and maximum duration of a hold that a buyer makes, in seconds. The default for a guest's free places
    /// can be longer, and waitlist offers and staff orders have their own durations.
    public var holdSeconds: Int {
        get { hold.wrappedValue }
        set { hold.wrappedValue = newValue }
    }
    /// The extension of a hold while its card payment is processing, in seconds from the hold's original end.
    public var paymentSeconds: Int {
        get { payment.wrappedValue }
        set { payment.wrappedValue = newValue }
    }
    /// The maximum duration of a hold offered to a waitlisted user, in seconds.
    public var offerSeconds: Int {
        get { offer.wrappedValue }
        set { offer.wrappedValue = newValue }
    }
    package var hold: Adjustable<Int>
    package var payment: Adjustable<Int>
    package var offer: Adjustable<Int>

    public init(holdSeconds: Int = 600, paymentSeconds: Int = 900, offerSeconds: Int = 86_400) {
        hold = Adjustable(wrappedValue: holdSeconds)
        payment = Adjustable(wrappedValue: paymentSeconds)
        offer = Adjustable(wrappedValue: offerSeconds)
    }
}

/// The dependencies shared by the ticket services.
final class TicketContext: Sendable {
    let services: Services
    let organizers: any Organizers
    let signer: any TicketSigner
    let secrets: any SecretMaker
    let settings: TicketSettings
    let offers: Offers
    let recentHolds = RecentHolds()
    let payments: Payments
    let refunds: Refunds

    init(
        services: Services,
        organizers: any Organizers,
        signer: any TicketSigner,
        secrets: any SecretMaker,
        settings: TicketSettings,
        offers: Offers,
        payments: Payments,
        refunds: Refunds
    ) {
        self.services = services
        self.organizers = organizers
        self.signer = signer
        self.secrets = secrets
        self.settings = settings
        self.offers = offers
        self.payments = payments
        self.refunds = refunds
    }

    /// Returns this node's estimate of cluster time, for timers and sale periods, which tolerate an error of about a
    /// second. Only a node that has just started queries the store.
    func now() async throws(TransactionError) -> Instant {
        let estimate = services.now
        if estimate.milliseconds > 0 { return estimate }
        return try await services.database.snapshot().timestamp.instant
    }

    /// Returns a ticket as visible to a user. Only its holder sees the code. A buyer who has passed the ticket on does
    /// not see its attendee.
    func shown(_ ticket: Ticket, to user: UserID, _ sales: TicketSales) -> VisibleTicket {
        let code = ticket.holder == user ? TicketCode(ticket) : nil
        var ticket = ticket
        if ticket.buyer == user, ticket.holder != user { ticket.attendee = nil }
        // The stored status changes only later, when a job refunds the ticket of the cancelled event.
        if sales.status == .cancelled, ticket.status != .refunded { ticket.status = .cancelled }
        return VisibleTicket(
            ticket: ticket,
            code: code.map { $0.text(signature: signer.sign($0.bytes, with: sales.secret)) }
        )
    }

    /// Returns an event if the user organizes it, as a manager or an owner of its organization.
    ///
    /// - Throws: `not-found` if the event does not exist or the request has another organization's API key, or
    ///   `refusal` if the user is not an organizer.
    func event(
        _ id: EventID,
        organizedBy user: UserID,
        or refusal: DomainError,
        in view: some RecordView
    ) async throws -> Event {
        guard let event = try await view.event(id), ActingKey.reaches(event.organizationID) else {
            throw DomainError.notFound
        }
        guard try await organizers.mayOrganize(user, event, in: view) else { throw refusal }
        return event
    }
}

/// A ticket as visible to one user.
public struct VisibleTicket: Hashable, Sendable {
    public let ticket: Ticket
    /// The signed code, or nil if the user is not the holder. Organizers count as the holder of a ticket that their
    /// organization keeps.
    public let code: String?
    /// The ticket's part of its sale's price. The record of a ticket that is priced offline lacks it.
    package private(set) var price: Money

    init(ticket: Ticket, code: String?) {
        self.ticket = ticket
        self.code = code
        price = ticket.price
    }

    /// Returns the ticket with its part of the price of `sale`.
    fileprivate func priced(by sale: Reservation) -> VisibleTicket {
        var priced = self
        if sale.isPricedOffline { priced.price = sale.share(of: sale.price, for: ticket.id) }
        return priced
    }
}

extension Snapshot {
    /// Returns tickets with their ``VisibleTicket/price``. It reads the sales of those without a price of their own.
    func priced(_ tickets: [VisibleTicket]) async throws(TransactionError) -> [VisibleTicket] {
        let unpriced = tickets.map(\.ticket).filter { $0.price.amount == 0 }
        guard !unpriced.isEmpty else { return tickets }
        let sales = Dictionary(uniqueKeysWithValues: try await reservations(of: unpriced).map { ($0.id, $0) })
        return tickets.map { shown in sales[shown.ticket.reservation].map(shown.priced) ?? shown }
    }
}

extension Transaction {
    /// Returns a ticket that its caller has given away, with its ``VisibleTicket/price`` and without its code.
    func givenAway(_ ticket: Ticket) async throws(TransactionError) -> VisibleTicket {
        let shown = VisibleTicket(ticket: ticket, code: nil)
        guard ticket.price.amount == 0 else { return shown }
        return try await reservation(ticket.reservation, of: ticket.buyer).map(shown.priced) ?? shown
    }
}

/// A reservation as visible to one user.
public struct VisibleReservation: Hashable, Sendable {
    public let reservation: Reservation
    /// The status at the time of the read.
    public let status: Reservation.Status
    /// The tickets, or nil in lists.
    public let tickets: [VisibleTicket]?
    /// The card payment, redacted for organizers. Nil if there is none, and in lists.
    public var payment: Payment?

    /// The ``tickets`` with their parts of the price.
    package var pricedTickets: [VisibleTicket]? { tickets?.map { $0.priced(by: reservation) } }
}

extension VisibleReservation {
    /// Creates a view of a reservation with its stored status and without tickets.
    public init(_ reservation: Reservation) {
        self.init(reservation: reservation, status: reservation.status, tickets: nil)
    }
}
