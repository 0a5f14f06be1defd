package import DomainAccounts
package import DomainCore
import DomainDonations
package import DomainEvents
package import DomainNotifications
package import DomainPayments
package import KVStore

/// Sells places at events, issues tickets for them, and admits their holders at the door.
///
/// - A *place* is the admission of one person. ``PlacePools`` explains how places are counted.
/// - A ``TicketType`` sets a price, a quantity and ``TicketTerms``. A type that admits several guests is a *table*, and
///   its buyer is the table's *host*. A ``PromoCode`` lowers the price.
/// - A ``Reservation`` holds places for a user, and records the sale once they are paid. It then has one ``Ticket`` per
///   place. A ``CheckIn`` records one scan of a ticket.
/// - A ``StaffOrder`` is the part of a reservation that staff made for a guest. Money that the organization receives
///   directly is an ``OfflineSale``, and is not in the ledger. A ``Sale`` is a reservation with all of its money.
/// - The ``Waitlist`` queues users for places that become available again.
/// - The ``GuestList`` shows staff who attends, and ``Seating`` gives the guests tables and paddles. A *guest user*, in
///   contrast to a guest at the event, stands for an email address without an account. An event's *organizers* are the
///   managers and owners of its organization, and its *door staff* are the other members.
///
/// A sale takes these steps:
///
///     ticket type ── reserve ──▶ hold ── pay ──▶ tickets ── scan ──▶ check-in
///                                 ▲
///     waitlist ────── offer ──────┘
///
/// No place is sold twice, and no ticket admits twice. Every reservation checks the version of the event's
/// ``TicketSales`` record at commit, so it never gets a stale price for a ticket type.
///
/// One transaction holds places. Another posts the money and writes the tickets, and a refund ends tickets in the
/// transaction that takes the money back from the event. Jobs do the rest: they expire holds (``HoldExpiry``), serve
/// the waitlist (``PlacesReturned``), refund a cancelled event (``SaleCancelled``), update the search index
/// (``TicketListing``), and send notifications, receipts and webhooks (such as ``TicketsBought``).
///
/// Records are stored with their event or with their user (see ``TicketKeys``). The *home* of an event or user is the
/// shard of keys that holds its records and jobs.
///
/// A table is issued as ordinary tickets, and a seat is a field of its ticket, so doors, transfers, refunds and erasure
/// need no second guest list.
package enum TicketsCapability: NotificationProvider, PaymentPurposeProvider {
    package static func register(in registry: inout ServiceRegistry) {
        let observers = registry.capabilities.compactMap { $0 as? any SaleObserver.Type }
        let tickets = Tickets(
            registry.services,
            registry[TicketSettings.self],
            organizers: registry[(any Organizers).self],
            signer: registry[(any TicketSigner).self],
            secrets: registry[(any SecretMaker).self],
            payments: registry[Payments.self],
            refunds: registry[Refunds.self],
            notifications: registry[NotificationSettings.self],
            observers: observers
        )
        registry.add(tickets, jobHandlers: tickets.handlers)
        let gifts = AddedGifts(
            registry.services,
            donations: registry[Donations.self],
            notifications: registry[NotificationSettings.self]
        )
        registry.add(gifts, jobHandlers: gifts.handlers)
        let notifier = Notifier(settings: registry[NotificationSettings.self])
        let orders = StaffOrders(
            reservations: tickets.reservations,
            observers: observers,
            hasMail: notifier.settings.hasMail
        )
        registry.add(
            orders,
            jobHandlers: [OrderMail.handler(notifier, tickets.reservations.context), OrderOverdue.handler]
        )
        registry.add(Seating(context: tickets.reservations.context))
        registry.add(EventCopies(context: tickets.reservations.context, events: registry[Events.self]))
    }

    package static func paymentPurpose(in registry: ServiceRegistry) -> any PaymentPurpose {
        ReservationPurpose(registry.services)
    }

    package static func verificationRules() -> [any VerificationRule] {
        [
            TicketSums(), TicketCountRule(), TicketListingRule(), UnconfirmedPlaceSums(), TwoPartRule(),
            OfflineSaleSumRule(), DinnerRule(), OrderBalanceRule(),
        ]
    }

    package static let requestSubjects = [
        RequestSubjectRule(.reservation, named: "reservation", record: ReservationHolder.self) { id, _ in
            TicketKeys.holder(of: id)
        },
        RequestSubjectRule(.reservationChange, named: "reservation", record: ReservationHolder.self) { id, _ in
            TicketKeys.holder(of: id)
        },
        RequestSubjectRule(.ticketChange, named: "ticket", record: TicketIndexEntry.self) { id, _ in
            TicketKeys.event(of: id)
        },
        RequestSubjectRule(.waitlistEntry, named: "waitlist entry", record: WaitlistEntry.self) {
            (id: WaitlistEntryID, caller) in TicketKeys.waitlist(of: caller).appendingNewestFirst(id)
        },
    ]

    package static let templates = [
        Notices.tickets, Notices.ticketTransferred, Notices.ticketsRefunded, Notices.ticketsCancelled,
        Notices.ticketEnded, Notices.ticketCancelled, Notices.placesOffered, Notices.ticketReceived, Notices.eventMoved,
        Notices.cancelledBeforePurchase, Notices.waitlistClosed, Notices.ticketPassedOn, Notices.ticketSent,
        Notices.guestReplaced,
        Notices.addedGiftFailed, Notices.paymentRequested, Notices.ticketInvoice, Notices.orderPaid,
        Notices.orderOverdue,
    ]

    package static func mailContent(for mail: MailContext) async throws -> MailContent? {
        try await TicketMail.content(for: mail)
    }
}

extension TicketsCapability: EventObserver {
    package static func eventChanged(
        _ event: Event,
        previousStatus: Event.Status,
        at now: Instant,
        in txn: Transaction
    ) async throws(TransactionError) {
        try await txn.changeTicketSales(of: event, at: now)
    }

    package static func eventMoved(
        _ event: Event,
        from previous: EventDetails,
        at now: Instant,
        in txn: Transaction
    ) async throws(TransactionError) {
        guard try await txn.get(TicketKeys.sales(of: event.id).bytes) != nil else { return }
        try await txn.moveTicketDates(with: event, from: previous, at: now)
        try await EventMoved.announce(event.id, at: now, in: txn)
        try RelistTickets(of: event.id).schedule(at: Home(of: event.id), due: now, in: txn)
    }

    package static func businessError(for error: TransactionError) -> DomainError? {
        error.isCapacityBelowSold ? .capacityBelowSold : nil
    }
}

extension TicketsCapability: ProfileObserver {
    package static func profileChanged(from old: User, to new: User, in txn: Transaction) async throws {
        guard new.profile != old.profile else { return }
        try await RelistTickets(naming: new.id).schedule(at: Home(of: new.id), due: txn.now(), in: txn)
    }
}

extension RequestSubject.Kind {
    package static let reservation = RequestSubject.Kind(20)
    static let reservationChange = RequestSubject.Kind(21, isPreexisting: true)
    static let ticketChange = RequestSubject.Kind(22, isPreexisting: true)
    static let waitlistEntry = RequestSubject.Kind(23)
}
