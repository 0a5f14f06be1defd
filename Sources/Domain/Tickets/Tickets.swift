public import DomainAccounts
public import DomainCore
import DomainEvents
public import DomainNotifications
public import DomainPayments
import KVStore

/// The ticketing services that the API calls, and the handlers for their jobs. See ``TicketsCapability`` for an
/// overview.
public struct Tickets: Sendable {
    public let types: TicketTypes
    public let reservations: Reservations
    public let promoCodes: PromoCodes
    public let waitlist: Waitlist
    public let holders: TicketHolders
    public let doors: Doors
    package let attendees: TicketAttendees
    package let guests: GuestList
    /// The handlers for the jobs of these services. ``TicketsCapability`` registers further ones.
    public let handlers: [JobHandler]

    /// Creates the services.
    ///
    /// - Parameters:
    ///   - organizers: Decides which users may act for an organization.
    ///   - signer: Signs and verifies ticket codes.
    ///   - secrets: Generates the events' signing keys.
    ///   - payments: Charges cards. Its purposes must include a ``ReservationPurpose``.
    ///   - refunds: Issues refunds.
    ///   - notifications: The settings for notifying users.
    public init(
        _ services: Services,
        _ settings: TicketSettings = TicketSettings(),
        organizers: any Organizers,
        signer: any TicketSigner,
        secrets: any SecretMaker,
        payments: Payments,
        refunds: Refunds,
        notifications: NotificationSettings
    ) {
        self.init(
            services,
            settings,
            organizers: organizers,
            signer: signer,
            secrets: secrets,
            payments: payments,
            refunds: refunds,
            notifications: notifications,
            observers: []
        )
    }

    init(
        _ services: Services,
        _ settings: TicketSettings,
        organizers: any Organizers,
        signer: any TicketSigner,
        secrets: any SecretMaker,
        payments: Payments,
        refunds: Refunds,
        notifications: NotificationSettings,
        observers: [any SaleObserver.Type]
    ) {
        let context = TicketContext(
            services: services,
            organizers: organizers,
            signer: signer,
            secrets: secrets,
            settings: settings,
            offers: Offers(services.database),
            payments: payments,
            refunds: refunds
        )
        types = TicketTypes(context)
        reservations = Reservations(context)
        promoCodes = PromoCodes(context)
        waitlist = Waitlist(context)
        holders = TicketHolders(context)
        doors = Doors(context)
        attendees = TicketAttendees(context: context)
        guests = GuestList(context: context)
        let notifier = Notifier(settings: notifications)
        handlers = [
            HoldExpiry.handler(), TicketsBought.handler(notifier, observers), SaleChanged.handler(observers),
            TicketTransferred.handler(notifier),
            TicketCheckedIn.handler(), SaleCancelled.handler(), ReservationCancelled.handler(context),
            TicketsRefunded.handler(notifier), PlacesReturned.handler(reservations), PlacesOffered.handler(notifier),
            TicketNews.handler(notifier), EventMoved.handler(), ListPendingTickets.handler(), RelistTickets.handler(),
        ]
    }
}
