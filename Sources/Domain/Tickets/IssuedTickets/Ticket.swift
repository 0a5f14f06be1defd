public import DomainCore

/// The admission of one person to an event. A ``Reservation`` issues one ticket per place when it is paid.
///
/// A ticket involves up to three people. The *buyer* made the reservation and receives any refund. The *holder* sees
/// the ticket's code and may transfer it. The *guest* is the person who attends, and is named in ``attendee``.
///
///     valid ── scan ──▶ used ── staff undo the admission ──▶ valid
///     valid, used ◀── dispute of the whole remaining price ──▶ suspended
///     valid, used, suspended ──▶ refunded, cancelled
///
/// A ticket has *ended* when it is `refunded` or `cancelled`. Both states are final, and the ticket is then listed in a
/// refund of its reservation. Ending a ticket frees its place, unless the ticket was used. Tickets are never deleted.
///
/// A ticket admits once. The transaction that records a scan checks the ticket's version, so only one of several
/// concurrent scans succeeds (see ``Doors``). A transfer, a replacement of the guest or a change of the guest's address
/// increments ``revision``, which makes all earlier codes invalid (see ``TicketCode``).
///
/// Cancelling an event sets the status of its ``TicketSales`` record. Scans and readers treat the tickets as
/// cancelled from then on, and the job ``ReservationCancelled`` updates each stored ticket later.
public struct Ticket: Record, Hashable {
    public let id: TicketID
    public let event: EventID
    public let type: TicketTypeID
    /// The reservation through which the ticket was bought.
    public let reservation: ReservationID
    /// The original buyer, to whom refunds are paid.
    public let buyer: UserID
    /// The current holder.
    public internal(set) var holder: UserID
    /// The price paid, after any discount. For a place at a table, its share of the table's price. It is 0 if the order
    /// is unpaid or was paid offline.
    public internal(set) var price: Money
    public internal(set) var status: Status
    /// The revision of the current code. Codes with earlier revisions are rejected.
    public internal(set) var revision: UInt16
    /// The time and gate of admission, or nil if unused.
    public internal(set) var use: Use?
    /// See ``TicketType/termsRevision``.
    let termsRevision: UInt64
    /// The time of sale, if ``TicketCounts`` includes the ticket.
    var countedAt: Instant?
    /// The name and the answers that the holder gave.
    package internal(set) var attendee: TicketAttendee?
    /// Whether the ticket is in the index of ``ShortTicketCode``.
    var hasShortCode = false
    /// Whether the ticket was passed on to its holder by their email address.
    var isPassedByMail = false
    /// The time at which the holder accepted a ticket that they did not buy. Accepting lets the organization see the
    /// holder's details, and is not needed for admission.
    var acceptedAt: Instant?
    /// The id of the first of the tickets that were sold together as one table, or nil for a single place.
    package let group: TicketID?
    /// The table at which the guest is seated.
    package internal(set) var tableNumber: Int64?
    /// The number of people who had the place before its current guest. Correcting a guest's details does not change
    /// it, unless a host changes the address of a guest who has a ``promiser``.
    package internal(set) var guestNumber: UInt64 = 0
    /// The staff's note about the guest. See ``noteAboutHolder``.
    package internal(set) var note: String?
    /// Whether the buyer was known to be the guest when staff wrote ``note``. It is stored because a buyer can put
    /// their own name on a companion's ticket afterwards.
    var isNoteAboutBuyer = false
    /// What the table's host entered about the guest, while that guest holds the ticket.
    package internal(set) var hostEntry: HostEntry?
    /// Whether the buyer, who holds the ticket, is also its guest, or nil if nobody has stated that.
    var isBuyersOwn: Bool?
    /// The number of the guest's own or shared ``Paddle``, ``noPaddle`` if they have none, or nil if the guest uses
    /// their party's paddle.
    var paddle: Int64?
    /// The guest's ``Promiser``. It is set once the guest has made a promise at a paddle raise, or has agreed to be
    /// named.
    var promiser: PromiserID?
    public var unknownFields = UnknownFields()

    public enum Status: UInt64, Hashable, Sendable, CaseIterable {
        /// The ticket admits its holder.
        case valid = 1
        /// The ticket has been scanned for admission.
        case used = 2
        /// The ticket was returned or ended by an organizer, with or without a refund.
        case refunded = 3
        /// The event was cancelled, or the payment was charged back.
        case cancelled = 4
        /// A dispute is open, and leaves nothing of the price.
        case suspended = 5

        /// The name used in the API.
        public var name: String { "\(self)" }
    }

    /// The scan that admitted the holder.
    public struct Use: Record, Hashable {
        /// The name of the gate.
        public let gate: String
        public let at: Instant
        public var unknownFields = UnknownFields()

        init(gate: String, at time: Instant) {
            self.gate = gate
            at = time
        }

        public init(from reader: inout RecordReader) throws(RecordError) {
            gate = try reader.text(1)
            at = try reader.instant(2)
        }

        public func write(to writer: inout RecordWriter) {
            writer.text(1, gate)
            writer.instant(2, at)
        }
    }

    init(id: TicketID, of reservation: Reservation, _ item: Reservation.Item, price: Int64, group: TicketID?) {
        self.id = id
        event = reservation.event
        type = item.type
        self.reservation = reservation.id
        buyer = reservation.holder
        holder = reservation.holder
        self.price = Money(price, reservation.currency)
        self.group = group
        status = .valid
        revision = 1
        termsRevision = item.termsRevision
    }

    /// Whether the ticket is a place at a table that its buyer, the host, has not handed out yet. The host may name its
    /// guest and pass it on, whatever the terms of its type.
    package var isWithHost: Bool { group != nil && holder == buyer }

    /// Whether the ticket occupies a place. A used ticket keeps its place even if it is refunded.
    var takesPlace: Bool {
        switch status {
        case .valid, .used, .suspended: true
        case .refunded, .cancelled: use != nil
        }
    }

    public init(from reader: inout RecordReader) throws(RecordError) {
        id = try reader.id(1)
        event = try reader.id(2)
        type = try reader.id(3)
        reservation = try reader.id(4)
        buyer = try reader.id(5)
        holder = try reader.id(6)
        price = try reader.money(7)
        status = try reader.choice(8)
        guard let revision = UInt16(exactly: try reader.number(9)) else {
            throw RecordError("field 9 is not a revision")
        }
        self.revision = revision
        use = try reader.record(ifPresent: 10)
        termsRevision = try reader.number(ifPresent: 11) ?? 0
        countedAt = try reader.instant(ifPresent: 12)
        attendee = try reader.record(ifPresent: 13)
        hasShortCode = try reader.flag(ifPresent: 14) ?? false
        isPassedByMail = try reader.flag(ifPresent: 15) ?? false
        acceptedAt = try reader.instant(ifPresent: 16)
        group = try reader.id(ifPresent: 17)
        tableNumber = try reader.signed(ifPresent: 18)
        guestNumber = try reader.number(ifPresent: 19) ?? 0
        note = try reader.text(ifPresent: 20)
        hostEntry = try reader.record(ifPresent: 21)
        isBuyersOwn = try reader.flag(ifPresent: 22)
        paddle = try reader.signed(ifPresent: 23)
        promiser = try reader.id(ifPresent: 24)
        isNoteAboutBuyer = try reader.flag(ifPresent: 25) ?? false
    }

    public func write(to writer: inout RecordWriter) {
        writer.id(1, id)
        writer.id(2, event)
        writer.id(3, type)
        writer.id(4, reservation)
        writer.id(5, buyer)
        writer.id(6, holder)
        writer.money(7, price)
        writer.choice(8, status)
        writer.number(9, UInt64(revision))
        writer.record(10, use)
        writer.number(11, termsRevision == 0 ? nil : termsRevision)
        writer.instant(12, countedAt)
        writer.record(13, attendee)
        writer.flag(14, hasShortCode ? true : nil)
        writer.flag(15, isPassedByMail ? true : nil)
        writer.instant(16, acceptedAt)
        writer.id(17, group)
        writer.signed(18, tableNumber)
        writer.number(19, guestNumber == 0 ? nil : guestNumber)
        writer.text(20, note)
        writer.record(21, hostEntry)
        writer.flag(22, isBuyersOwn)
        writer.signed(23, paddle)
        writer.id(24, promiser)
        writer.flag(25, isNoteAboutBuyer && note != nil ? true : nil)
    }
}
