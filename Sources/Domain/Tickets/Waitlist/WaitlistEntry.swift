public import DomainCore

/// A user's request for more places of a ticket type than are free.
public struct WaitlistEntry: Record, Hashable {
    /// Ids increase with time and determine the order of the queue.
    public let id: WaitlistEntryID
    public let user: UserID
    public let event: EventID
    public let type: TicketTypeID
    /// The number of places wanted, or of tables if the type admits several guests. No partial offers are made. An
    /// entry that does not fit keeps its position while later, smaller entries are served.
    public let quantity: Int64
    /// The time of joining.
    public let made: Instant
    /// The reservation that holds the offered places, or nil if there has been no offer.
    public internal(set) var reservation: ReservationID?
    /// Whether the entry ended without an offer, for example because the user left or the sale ended.
    public internal(set) var hasEnded = false
    /// The guest's visit and name, if the user is a guest user. Once the entry has left the queue, only the visit is
    /// kept.
    package internal(set) var guest: GuestMark?
    /// A digest of an unconfirmed guest's network, while the entry waits. See ``ClientShare``.
    var client: UInt64?
    public var unknownFields = UnknownFields()

    /// The status of an entry. It is derived from the reservation, so changes to the reservation need not update the
    /// entry.
    public enum Status: String, Hashable, Sendable, CaseIterable {
        /// The entry is in the queue.
        case waiting
        /// Places are held for the user.
        case offered
        /// The user has bought the offered places.
        case accepted
        /// The user left or did not accept the offer, the sale ended, or the offer would exceed the limit per user.
        case ended

        /// The name used in the API.
        public var name: String { rawValue }
    }

    init(id: WaitlistEntryID, _ user: UserID, _ type: TicketType, quantity: Int64, made: Instant) {
        self.id = id
        self.user = user
        event = type.event
        self.type = type.id
        self.quantity = quantity
        self.made = made
    }

    var isWaiting: Bool { reservation == nil && !hasEnded }

    /// Derives the entry's status from its offer.
    ///
    /// - Parameter reservation: The status of the offered reservation, or nil if there has been no offer.
    func status(_ reservation: Reservation.Status?) -> Status {
        switch reservation {
        case nil: hasEnded ? .ended : .waiting
        case .held, .processing: .offered
        case .paid, .refunded: .accepted
        case .expired, .released, .cancelled: .ended
        }
    }

    public init(from reader: inout RecordReader) throws(RecordError) {
        id = try reader.id(1)
        user = try reader.id(2)
        event = try reader.id(3)
        type = try reader.id(4)
        quantity = try reader.signed(5)
        made = try reader.instant(6)
        reservation = try reader.id(ifPresent: 7)
        hasEnded = try reader.flag(ifPresent: 8) ?? false
        guest = try reader.record(ifPresent: 9)
        client = try reader.number(ifPresent: 10)
    }

    public func write(to writer: inout RecordWriter) {
        writer.id(1, id)
        writer.id(2, user)
        writer.id(3, event)
        writer.id(4, type)
        writer.signed(5, quantity)
        writer.instant(6, made)
        writer.id(7, reservation)
        writer.flag(8, hasEnded ? true : nil)
        writer.record(9, guest)
        writer.number(10, client)
    }
}

/// A waiting entry, as stored in its event's queue.
struct QueuedEntry: Record, Hashable {
    let entry: WaitlistEntryID
    let user: UserID
    let type: TicketTypeID
    let quantity: Int64
    /// See ``WaitlistEntry/client``.
    let client: UInt64?
    var unknownFields = UnknownFields()

    var entryKey: DomainKey { TicketKeys.waitlist(of: user).appendingNewestFirst(entry) }

    init(_ entry: WaitlistEntry) {
        self.entry = entry.id
        user = entry.user
        type = entry.type
        quantity = entry.quantity
        client = entry.client
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        entry = try reader.id(1)
        user = try reader.id(2)
        type = try reader.id(3)
        quantity = try reader.signed(4)
        client = try reader.number(ifPresent: 5)
    }

    func write(to writer: inout RecordWriter) {
        writer.id(1, entry)
        writer.id(2, user)
        writer.id(3, type)
        writer.signed(4, quantity)
        writer.number(5, client)
    }
}
