import DomainAccounts
public import DomainCore
public import DomainDonations
public import DomainEvents
import DomainLedger
public import DomainNotifications
import DomainPayments
public import DomainTickets
package import KVStore

/// Collects the content of printable receipts and tickets from the capabilities that own it.
///
/// This module stores nothing, runs no job and draws no page. Each method reads records and returns plain values:
///
/// - ``Receipt`` is one donation, with the names at its settlement and its current refunds. It is not the numbered
///   document of the same name that an organization's register stores (see ``Receipts``).
/// - ``Year`` is one user's donations to all organizations in a calendar year.
/// - ``Admission`` is one ticket with its code.
///
/// A user may print the donations that they may view, and the tickets that they hold. Organizers can view their event's
/// tickets, but can print only those that their organization keeps for guests without an email address.
public struct DocumentContents: Sendable {
    let services: Services
    private let donations: Donations
    private let holders: TicketHolders

    public init(_ services: Services, donations: Donations, tickets: TicketHolders) {
        self.services = services
        self.donations = donations
        holders = tickets
    }

    // MARK: Receipts

    /// The content of a donation receipt.
    public struct Receipt: Sendable {
        /// One cause's share of a donation.
        public struct Share: Hashable, Sendable {
            /// The part of the donation that went to the cause.
            public let leg: Donation.Leg
            /// The cause's name.
            public let cause: String
            /// The name of the cause's organization, or nil for a personal cause.
            public let organization: String?
        }

        public let donation: Donation
        /// The time of the donation.
        public let made: Instant
        /// The donor's name, or nil for an operator account.
        public let donor: String?
        /// The donor's language or, once the donor is erased, the reader's.
        public let language: Language
        /// The amount returned to the donor through refunds and chargebacks, in minor units. It includes returns in
        /// progress.
        public let returned: Int64
        /// The amount for each cause.
        public let shares: [Share]
    }

    /// Returns the content of a donation's receipt, with the names at its settlement and its current refunds.
    ///
    /// Once the donor is erased, the organizers of the donation's events may read it too, unless it is anonymous.
    ///
    /// - Parameter isPrivileged: Whether the user is an admin, who may view others' donations except anonymous ones.
    /// - Throws: ``DomainError`` (`not-found`, also for another user's donation, or `not-paid` if the donation is
    ///   processing or declined), or ``TransactionError``.
    public func receipt(of id: DonationID, for user: UserID, isPrivileged: Bool) async throws -> Receipt {
        let erased = try await donationOfErasedDonor(id, for: user, isPrivileged: isPrivileged)
        let stored =
            if let erased { erased } else { try await donations.donation(id, for: user, isPrivileged: isPrivileged) }
        let donation = stored.record
        guard donation.status == .succeeded else {
            let reason = donation.status == .declined ? "The payment was declined." : "The payment is still pending."
            throw DomainError(.conflict, "not-paid", "\(reason) Only settled donations have a receipt.")
        }
        let snapshot = try await services.database.snapshot()
        let disputed = try await snapshot.returns(of: donation).chargedBack
        let issued = try await snapshot.receipts(of: [donation])[0]
        return Receipt(
            donation: donation,
            made: stored.paidAt,
            donor: issued.donor,
            language: try await snapshot.reader(erased == nil ? donation.donor : user).language,
            returned: min(donation.total.amount, donation.refunded + disputed),
            shares: Receipt.Share.all(of: donation, issued)
        )
    }

    /// Returns the receipt of the donation that a transfer belongs to. Organizers know a donation only by its
    /// transfer's id. The same users may read it as in ``receipt(of:for:isPrivileged:)``.
    package func receipt(ofTransfer id: TransferID, for user: UserID, isPrivileged: Bool) async throws -> Receipt {
        guard let transfer = try await services.database.snapshot().transfer(id)?.record, transfer.kind == .donation,
            !transfer.isAnonymous || transfer.payer == user
        else { throw DomainError.notFound }
        return try await receipt(of: DonationID(transfer.reference), for: user, isPrivileged: isPrivileged)
    }

    /// Returns a donation if its donor is erased, and nil for any other id.
    ///
    /// - Throws: `not-found` if the user may not read its receipt.
    private func donationOfErasedDonor(
        _ id: DonationID,
        for user: UserID,
        isPrivileged: Bool
    ) async throws -> Stored<Donation>? {
        let snapshot = try await services.database.snapshot()
        guard let stored = try await snapshot.donation(id), try await snapshot.isErased(stored.record.donor) else {
            return nil
        }
        guard !stored.record.isAnonymous else { throw DomainError.notFound }
        if isPrivileged { return stored }
        guard stored.record.status == .succeeded else { throw DomainError.notFound }
        let organizations = Organizations(services)
        for event in try await snapshot.requiredEvents(stored.record.legs.map(\.event))
        where try await organizations.mayOrganize(user, event, in: snapshot) {
            return stored
        }
        throw DomainError.notFound
    }

    // MARK: Tickets

    /// The content of a printed ticket.
    public struct Admission: Sendable {
        public let ticket: Ticket
        /// The admission code that is scanned at the door.
        public let code: String
        /// The time of the ticket's last change.
        public let changed: Instant
        /// The event that the ticket admits to.
        public let event: Event
        /// The name of the event's organization, or nil for a personal event.
        public let organization: String?
        /// The name of the ticket type.
        public let type: String
        /// The name on the ticket or else the holder's, or nil if there is none.
        public let holder: String?
        /// The language of the user who prints the ticket.
        public let language: Language
        package let letterhead: Letterhead
        /// The ticket's own price, or its share of an order that is unpaid or was paid offline.
        package let price: Money
    }

    /// Returns the content of a ticket for its holder or, if the organization keeps the ticket, for an organizer.
    ///
    /// - Throws: ``DomainError`` `not-found`, also for another user's ticket, or ``TransactionError``.
    public func ticket(_ id: TicketID, for user: UserID) async throws -> Admission {
        let ticketView = try await holders.ticket(id, for: user)
        // Only a user who may print the ticket gets its code. The ticket's status does not matter.
        guard let code = ticketView.code else { throw DomainError.notFound }
        let ticket = ticketView.ticket
        let snapshot = try await services.database.snapshot()
        guard let stored = try await snapshot.storedTicket(id, of: ticket.event),
            let type = try await snapshot.ticketType(ticket.type, of: ticket.event)
        else { throw TransactionError.unreadable("ticket \(id) has no type") }
        let events = try await snapshot.requiredEvents([ticket.event])
        let names = try await snapshot.organizationNames(of: events)
        var (holder, language) = try await snapshot.reader(user)
        if ticket.isKeptByOrganization {
            holder = try await snapshot.names(on: [ticket])[0].attendee
        } else {
            let sale = try await snapshot.reservation(ticket.reservation, of: user)
            // Below feature level 5, an organizer holds the staff order of a guest without an email address.
            if user.isGuest || sale?.isKeptByStaff == true { holder = sale?.statedName }
        }
        let order =
            ticket.price.amount == 0 ? try await snapshot.reservation(ticket.reservation, of: ticket.buyer) : nil
        return Admission(
            ticket: ticket,
            code: code,
            changed: stored.version.instant,
            event: events[0],
            organization: events[0].organization.flatMap { names[$0] },
            type: type.details.name,
            holder: ticket.attendee?.name ?? holder,
            language: language,
            letterhead: try await snapshot.letterhead(of: snapshot.identity(of: events[0].organizationID)),
            price: Money(order?.pricesOfTickets[id] ?? ticket.price.amount, ticket.price.currency)
        )
    }
}

extension DocumentContents.Receipt.Share {
    static func all(of donation: Donation, _ issued: IssuedReceipt) -> [Self] {
        zip(donation.legs, issued.shares).map { Self(leg: $0, cause: $1.cause, organization: $1.organization) }
    }
}

extension Snapshot {

    func organizationNames(of events: [Event]) async throws -> [OrganizationID: String] {
        let ids = Set(events.compactMap(\.namedOrganization)).sorted { $0.rawValue < $1.rawValue }
        let found = try await organizations(ids).compactMap(\.self)
        return Dictionary(uniqueKeysWithValues: found.map { ($0.id, $0.name) })
    }

    /// Returns the name and language of a document's recipient. The name is nil if the user has no record, and the
    /// language defaults to English.
    package func reader(_ user: UserID) async throws -> (name: String?, language: Language) {
        (try await self.user(user)?.profile.name, try await noticePreferences(of: user)?.language ?? .english)
    }
}
