public import DomainAccounts
public import DomainCore
import DomainEvents
import KVStore

/// Lists and transfers users' tickets.
///
/// A transfer takes effect at once, without the receiver's consent. To read or transfer a ticket of an account's guest
/// user, pass that guest user as the caller.
public struct TicketHolders: Sendable {
    let context: TicketContext
    private let requests: Requests

    private var services: Services { context.services }

    init(_ context: TicketContext) {
        self.context = context
        requests = Requests(context.services)
    }

    // MARK: Reading

    /// Returns a user's tickets with their codes, newest first. They include the tickets of a guest user whose address
    /// the user has confirmed.
    public func list(of user: UserID, _ page: PageRequest) async throws -> Page<VisibleTicket> {
        let snapshot = try await services.database.snapshot()
        let listed: Page<Stored<TicketIndexEntry>> = try await snapshot.records(
            ofUserAndGuest: user,
            under: { TicketKeys.tickets(of: $0) },
            page
        )
        let ids = listed.items.map { ($0.record.ticket, $0.record.event) }
        return Page(
            items: try await context.tickets(ids, for: nil, snapshot),
            places: listed.places,
            next: listed.next
        )
    }

    /// Returns a ticket to its holder with the code, or to an organizer of the event without it. Organizers do get the
    /// code of a ticket that their organization keeps.
    ///
    /// - Throws: ``DomainError`` `not-found`, also for another user's ticket; or ``TransactionError``.
    public func ticket(_ id: TicketID, for user: UserID) async throws -> VisibleTicket {
        let snapshot = try await services.database.snapshot()
        let ticket = try await snapshot.ticket(id).record
        if ticket.holder != user {
            _ = try await context.event(ticket.event, organizedBy: user, or: .notFound, in: snapshot)
        }
        return try await context.tickets([(id, ticket.event)], for: user, snapshot)[0]
    }

    // MARK: Transferring

    /// Transfers a ticket to another user. The ticket gets a new code, and the old one is rejected from then on. The
    /// guest's name and answers are removed, and any refund still goes to the buyer.
    ///
    /// - Parameter answer: Builds the response. The ticket is passed without its code.
    /// - Returns: The outcome. Refusals: `not-transferable`.
    /// - Throws: ``DomainError``: `not-found`, also for another user's ticket, or `unknown-user`; or
    ///   ``TransactionError``.
    public func give(
        _ id: TicketID,
        to username: Username,
        once key: RequestKey,
        answer: (VisibleTicket) -> RecordedResponse
    ) async throws -> IdempotentResult {
        try await give(id, toUser: username, once: key) { ticket, _ in answer(ticket) }
    }

    /// Transfers a ticket to another user, like ``give(_:to:once:answer:)``. It also reports to `answer` whether the
    /// caller has acted for the organization.
    package func give(
        _ id: TicketID,
        toUser username: Username,
        once key: RequestKey,
        answer: (VisibleTicket, _ isByOrganizer: Bool) -> RecordedResponse
    ) async throws -> IdempotentResult {
        let user = key.caller
        return try await requests.run(key, .init(.ticketChange, id)) { txn in
            let stored = try await txn.ticket(id)
            try await requireHolder(user, of: stored.record, in: txn)
            guard let receiver = try await txn.userID(named: username) else {
                throw DomainError(.absent, "unknown-user", "There is no such user.")
            }
            let ticket = try await give(stored.record, to: receiver, by: user, in: txn)
            return answer(try await txn.givenAway(ticket), stored.record.isKeptByOrganization)
        }
    }

    /// Transfers a ticket, and notifies both parties.
    func give(_ old: Ticket, to receiver: UserID, by giver: UserID, in txn: Transaction) async throws -> Ticket {
        let ticket = try await txn.handOver(old, as: transferred(old, to: receiver, in: txn), at: services.now)
        try announceTransfer(of: ticket, by: giver, in: txn)
        return ticket
    }

    /// Notifies the giver and the ticket's new holder.
    func announceTransfer(of ticket: Ticket, by giver: UserID, in txn: Transaction) throws {
        for isForReceiver in [false, true] {
            let job = TicketTransferred(ticket, by: giver, isForReceiver: isForReceiver)
            try txn.schedule(job, at: Home(of: isForReceiver ? ticket.holder : giver), due: services.now)
        }
    }

    /// Transfers a ticket to the guest user of an email address. The result does not reveal whether the address is
    /// known.
    ///
    /// - Parameter name: The new name on the ticket.
    /// - Returns: The outcome. Refusals: `not-transferable`.
    /// - Throws: ``DomainError``: `not-found`, `invalid`; or ``TransactionError``.
    package func give(
        _ id: TicketID,
        toAddress address: String,
        name: String?,
        once key: RequestKey,
        answer: (VisibleTicket, _ isByOrganizer: Bool) -> RecordedResponse
    ) async throws -> IdempotentResult {
        try validate(address, name)
        let user = key.caller
        return try await requests.run(key, .init(.ticketChange, id)) { txn in
            let stored = try await txn.ticket(id)
            try await requireHolder(user, of: stored.record, in: txn)
            let receiver = try await txn.guestUser(for: address, context.secrets).id
            var ticket = try await transferred(stored.record, to: receiver, in: txn)
            let response = answer(try await txn.givenAway(ticket), stored.record.isKeptByOrganization)
            ticket.attendee = name.map { TicketAttendee(name: $0) }
            ticket.isPassedByMail = true
            // Keep the answers that a table's host has given for the guest whom they name.
            if stored.record.isWithHost, name != nil, stored.record.attendee?.name == name {
                ticket.attendee = stored.record.attendee
            }
            if stored.record.isWithHost { ticket.hostEntry = HostEntry(ticket.attendee ?? .init(), email: address) }
            try await txn.handOver(stored.record, as: ticket, at: services.now)
            try TicketNews(.received, of: ticket, for: receiver, giver: user).schedule(at: services.now, in: txn)
            try TicketNews(.passedOn, of: ticket, for: user, giver: user).schedule(at: services.now, in: txn)
            return response
        }
    }

    @inline(never)
    private func validate(_ address: String, _ name: String?) throws(DomainError) {
        var faults = ValidationErrorCollector()
        if let rule = Profile.violatedRule(ofNewAddress: address) { faults.add("/email", "no-address", rule) }
        if let name { faults.check("/name", name, characters: 1...TicketAttendee.nameLimit) }
        try faults.finish()
    }

    /// Throws `not-found` unless the user holds the ticket. Organizers count as the holder of a ticket that their
    /// organization keeps for a guest without an email address.
    private func requireHolder(_ user: UserID, of ticket: Ticket, in txn: Transaction) async throws {
        if ticket.holder == user { return }
        guard ticket.isKeptByOrganization else { throw DomainError.notFound }
        _ = try await context.event(ticket.event, organizedBy: user, or: .notFound, in: txn)
    }

    /// Returns the ticket as the receiver gets it, without saving it. Throws `not-transferable` if it cannot be
    /// transferred.
    private func transferred(_ old: Ticket, to receiver: UserID, in txn: Transaction) async throws -> Ticket {
        let type = TicketKeys.type(old.type, of: old.event)
        let sales = TicketKeys.sales(of: old.event)
        guard let type = try await txn.record(TicketType.self, at: type)?.record,
            let sales = try await txn.record(TicketSales.self, at: sales)?.record
        else { throw TransactionError.unreadable("ticket \(old.id) has no type") }
        guard receiver != old.holder else { throw DomainError.notTransferable("You already hold this ticket.") }
        guard type.terms(of: old).isTransferable || old.isWithHost || old.isKeptByOrganization else {
            throw DomainError.notTransferable("Tickets \(type.details.name) are not transferable.")
        }
        guard old.status == .valid, sales.status != .cancelled else {
            throw DomainError.notTransferable("Only a valid ticket can be transferred.")
        }
        guard old.revision < .max else { throw DomainError.notTransferable("The ticket was transferred too often.") }
        return old.vacated(for: receiver)
    }
}

extension DomainError {
    fileprivate static func notTransferable(_ reason: String) -> DomainError {
        DomainError(.conflict, "not-transferable", reason)
    }
}
