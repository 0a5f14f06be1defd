package import DomainAccounts
package import DomainCore
package import KVStore

package struct PromiserID: Identifier {
    package let rawValue: UInt64

    package init(_ rawValue: UInt64) { self.rawValue = rawValue }

    /// Creates the id of a buyer, which is the id of their reservation.
    package init(buyerOf party: ReservationID) { rawValue = party.rawValue }
}

/// The person behind a paddle, to whom the promises of a paddle raise belong. The promises outlast the person's ticket.
///
/// A guest's record is stored with their first promise or consent. A buyer needs no stored record, because it can be
/// derived from the reservation.
package struct Promiser: Record, Hashable {
    package let id: PromiserID
    package let event: EventID
    /// The reservation through which the person's place was bought.
    package let party: ReservationID
    package let buyer: UserID
    /// The person's ticket, or nil once the person has left the place or is erased.
    var ticket: TicketID?
    /// The user who gets the links and receipts, or nil for a person without an email address.
    package internal(set) var user: UserID?
    /// Whether the organization may know that user's name and address.
    var consent = Consent.accepted
    /// A copy of the name on the ticket, which is used once somebody else has the place.
    package internal(set) var name: String?
    /// The number of the paddle that the person held last.
    package internal(set) var paddle: Int64?
    package var unknownFields = UnknownFields()

    package var isBuyer: Bool { id == PromiserID(buyerOf: party) }

    /// Whether the person is the buyer, and still has the address with which the sale was made.
    package var hasBuyersAddress: Bool { isBuyer && user == buyer }

    /// Whether staff may correct the address. They may correct any address that somebody has typed, but not the address
    /// of a buyer's account.
    package var isAddressChangeable: Bool { !hasBuyersAddress || buyer.isGuest }

    /// The object to which a guest link must give access in order to show the person's promises.
    package var guestObject: GuestObject { GuestObject(hasBuyersAddress ? .reservation : .promiser, id.rawValue) }

    /// The sale or the ticket whose guest links also give access to the promises.
    package var place: GuestObject? {
        hasBuyersAddress ? guestObject : ticket.map { GuestObject(.ticket, $0.rawValue) }
    }

    /// Creates the promiser of a sale's buyer or, if `id` is given, of another guest of that sale.
    package init(_ id: PromiserID? = nil, of sale: Reservation) {
        self.id = id ?? PromiserID(buyerOf: sale.id)
        event = sale.event
        party = sale.id
        buyer = sale.holder
        user = id == nil && !sale.isKeptByStaff ? sale.holder : nil
        consent = sale.namedHolder.consent
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        id = try reader.id(1)
        event = try reader.id(2)
        party = try reader.id(3)
        buyer = try reader.id(4)
        ticket = try reader.id(ifPresent: 5)
        user = try reader.id(ifPresent: 6)
        consent = try reader.flag(7) ? .accepted : .invited
        name = try reader.text(ifPresent: 8)
        paddle = try reader.signed(ifPresent: 9)
    }

    package func write(to writer: inout RecordWriter) {
        writer.id(1, id)
        writer.id(2, event)
        writer.id(3, party)
        writer.id(4, buyer)
        writer.id(5, ticket)
        writer.id(6, user)
        writer.flag(7, consent == .accepted)
        writer.text(8, name)
        writer.signed(9, paddle)
    }
}

extension Promiser: TableRecord {
    package static let table = RecordTable<Self>(
        TableDeclaration(
            .promisers,
            "promisers",
            key: "event │ promiser",
            value: .record(Self.self),
            personalData: .erased("the name is removed")
        ),
        indexes: [ofUser],
        key: { key($0.id, at: $0.event) }
    )

    /// The index by user. Each entry is a copy of the promiser without the name.
    private static let ofUser = TableIndex<Self>(
        .promisersOfUsers,
        "promisers-of-users",
        key: "user │ promiser",
        value: .record(Self.self),
        entries: { promiser in
            var copy = promiser
            copy.name = nil
            return promiser.user.map { [IndexEntry(keys(of: $0).appending(promiser.id), copy)] } ?? []
        },
        record: { row in
            let copy: Promiser = try row.record()
            return key(copy.id, at: copy.event)
        }
    )

    static func key(_ id: PromiserID, at event: EventID) -> DomainKey {
        Table.promisers.rows(ownedBy: event).appending(id)
    }

    @Sendable package static func keys(of user: UserID) -> DomainKey { Table.promisersOfUsers.rows(of: user) }

    /// Removes the name from the promiser of one entry of ``keys(of:)``. It also unlinks the ticket, so that the name
    /// is no longer taken from there.
    @Sendable static func erase(_ entry: Stored<Promiser>, _ context: inout ErasureContext) async throws {
        let key = key(entry.record.id, at: entry.record.event)
        if let stored = try await context.snapshot.record(Self.self, at: key) { eraseName(in: stored, &context) }
    }

    /// Removes the names of a personal event's promisers who have no address, when the event's owner is erased. Such
    /// guests belong to the organization, and a personal organization is erased with its user.
    @Sendable static func eraseUnreachable(at event: EventID, _ context: inout ErasureContext) async throws {
        let all = try await context.snapshot.allRecords(Self.self, under: Table.promisers.rows(ownedBy: event))
        for stored in all where stored.record.user == nil { eraseName(in: stored, &context) }
    }

    private static func eraseName(in stored: Stored<Promiser>, _ context: inout ErasureContext) {
        var erased = stored.record
        erased.name = nil
        erased.ticket = nil
        if erased != stored.record { context.replace(stored, with: erased) }
    }
}

extension RecordView {
    func storedPromiser(_ id: PromiserID, at event: EventID) async throws(TransactionError) -> Promiser? {
        try await record(Promiser.self, at: Promiser.key(id, at: event))?.record
    }

    /// Returns a stored promiser without their name, or nil unless the promiser is this user.
    package func promiser(_ id: PromiserID, of user: UserID) async throws(TransactionError) -> Promiser? {
        try await record(Promiser.self, at: Promiser.keys(of: user).appending(id))?.record
    }

    /// Returns the buyer of a sale, whose address staff may have corrected.
    package func promiser(buying sale: Reservation) async throws(TransactionError) -> Promiser {
        try await storedPromiser(PromiserID(buyerOf: sale.id), at: sale.event) ?? Promiser(of: sale)
    }

    /// Returns a stored promiser, or derives the buyer's from their reservation.
    ///
    /// - Throws: ``DomainError`` `not-found`.
    package func promiser(_ id: PromiserID, at event: EventID) async throws -> Promiser {
        if let stored = try await storedPromiser(id, at: event) { return stored }
        return Promiser(of: try await sale(ReservationID(id.rawValue), of: event))
    }

    /// Returns the guest of a place as the ticket describes them now.
    ///
    /// - Parameter newID: The id to use if the guest is neither stored nor the buyer.
    package func promiser(on ticket: Ticket, newID: PromiserID) async throws -> Promiser {
        let sale = try await sale(ticket.reservation, of: ticket.event)
        let isBuyer = ticket.guestUser(soldBy: sale) == sale.holder || ticket.isOfBuyerWithoutAddress(sale)
        let id = ticket.promiser ?? (isBuyer ? PromiserID(buyerOf: sale.id) : newID)
        let stored = try await storedPromiser(id, at: ticket.event)
        var found = stored ?? Promiser(isBuyer ? nil : id, of: sale)
        if stored == nil, !isBuyer || sale.isKeptByStaff { found.follow(holderOf: ticket, soldBy: sale) }
        if ticket.acceptedAt != nil, found.user == ticket.holder { found.consent = .accepted }
        found.paddle = try await paddle(on: ticket) ?? found.paddle
        if let user = found.user, try await isErased(user) { return found }
        found.ticket = ticket.id
        found.name = ticket.attendee?.name ?? found.name
        return found
    }
}

extension Ticket {
    /// Returns whether this is the own place of a buyer whom staff added without an email address: the order's first
    /// ticket, whose guest was never replaced.
    func isOfBuyerWithoutAddress(_ sale: Reservation) -> Bool {
        sale.isKeptByStaff && id == sale.tickets.first && guestNumber == 0 && (isWithBuyer(of: sale) || promiser != nil)
    }
}

extension Promiser {
    /// Takes the promiser's user and consent from the ticket's present guest.
    mutating func follow(holderOf ticket: Ticket, soldBy sale: Reservation) {
        user = ticket.guestUser(soldBy: sale)
        consent = ticket.isPassedByMail ? .accepted : ticket.namedHolder(soldBy: sale).consent
    }
}

extension Transaction {
    /// Stores the result of `promiser(on:newID:)`, and links the ticket to that promiser.
    package func keep(_ promiser: Promiser, on ticket: Ticket) async throws {
        try await keep(promiser)
        var linked = ticket
        linked.promiser = promiser.id
        if linked != ticket { try await save(linked, replacing: ticket) }
    }

    /// Sends a promiser's future links and receipts to the guest user of an email address.
    ///
    /// - Returns: Whether the recipient has changed.
    package func setAddress(_ address: String, of promiser: Promiser, _ secrets: any SecretMaker) async throws -> Bool {
        var changed = promiser
        changed.user = try await guestUser(for: address, secrets).id
        changed.consent = .accepted
        try await keep(changed)
        return changed.user != promiser.user
    }

    func keep(_ promiser: Promiser) async throws {
        let old = try await storedPromiser(promiser.id, at: promiser.event)
        if promiser != old { try await save(promiser, replacing: old) }
    }
}
