public import DomainCore

/// A recorded ticket scan and its result.
public struct CheckIn: Record, Hashable {
    public let id: CheckInID
    public let event: EventID
    public let ticket: TicketID
    public let type: TicketTypeID
    /// The name of the gate.
    public let gate: String
    /// The scanner's idempotency key for this scan.
    public let nonce: String
    /// The staff member that scanned the ticket.
    public let user: UserID
    public let result: Result
    /// The time at which the server received the scan.
    public let at: Instant
    /// The scanner's time for an offline scan uploaded later, otherwise nil. It does not affect the result.
    public let scannedAt: Instant?
    /// The time at which staff undid this admission and made the ticket valid again.
    package internal(set) var undoneAt: Instant?
    package internal(set) var undoneBy: UserID?
    public var unknownFields = UnknownFields()

    /// The result of scanning an existing ticket.
    public enum Result: Hashable, Sendable {
        /// The holder may enter.
        case valid
        /// The ticket was already used, at the given gate and time.
        case alreadyRedeemed(Ticket.Use)
        /// The code is no longer valid.
        case cancelled(Reason)
    }

    /// The reason why a code is no longer valid.
    public enum Reason: UInt64, Hashable, Sendable, CaseIterable {
        /// The ticket has a new code, because it was transferred, or its guest was replaced or got another address.
        case transferred = 1
        /// The ticket was returned or ended by an organizer, with or without a refund.
        case refunded = 2
        /// The event was cancelled.
        case eventCancelled = 3
        /// A chargeback has suspended or ended the ticket. A suspension ends if the dispute is won.
        case disputed = 4

        /// The name used in the API.
        public var name: String { self == .eventCancelled ? "event-cancelled" : "\(self)" }
    }

    /// Whether the scan needs review: it was made offline, and its code turned out to be used or no longer valid.
    public var isFlagged: Bool { scannedAt != nil && result != .valid }

    init(id: CheckInID, _ scan: Scan, of ticket: Ticket, by user: UserID, _ result: Result, at time: Instant) {
        self.id = id
        event = ticket.event
        self.ticket = ticket.id
        type = ticket.type
        gate = scan.gate
        nonce = scan.nonce
        self.user = user
        self.result = result
        at = time
        scannedAt = scan.scannedAt
    }

    public init(from reader: inout RecordReader) throws(RecordError) {
        id = try reader.id(1)
        ticket = try reader.id(2)
        type = try reader.id(3)
        gate = try reader.text(4)
        nonce = try reader.text(5)
        user = try reader.id(6)
        let use = try reader.record(ifPresent: 7, as: Ticket.Use.self)
        let reason = try reader.choice(ifPresent: 8, as: Reason.self)
        if let use { result = .alreadyRedeemed(use) } else { result = reason.map { .cancelled($0) } ?? .valid }
        at = try reader.instant(9)
        scannedAt = try reader.instant(ifPresent: 10)
        event = try reader.id(11)
        undoneAt = try reader.instant(ifPresent: 12)
        undoneBy = try reader.id(ifPresent: 13)
    }

    public func write(to writer: inout RecordWriter) {
        writer.id(1, id)
        writer.id(2, ticket)
        writer.id(3, type)
        writer.text(4, gate)
        writer.text(5, nonce)
        writer.id(6, user)
        switch result {
        case .valid: break
        case .alreadyRedeemed(let use): writer.record(7, use)
        case .cancelled(let reason): writer.choice(8, reason)
        }
        writer.instant(9, at)
        writer.instant(10, scannedAt)
        writer.id(11, event)
        writer.instant(12, undoneAt)
        writer.id(13, undoneBy)
    }
}

/// The index entry that lists a scan in time order.
struct CheckInIndexEntry: Record {
    let ticket: TicketID
    let nonce: String
    var unknownFields = UnknownFields()

    init(_ checkIn: CheckIn) {
        ticket = checkIn.ticket
        nonce = checkIn.nonce
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        ticket = try reader.id(1)
        nonce = try reader.text(2)
    }

    func write(to writer: inout RecordWriter) {
        writer.id(1, ticket)
        writer.text(2, nonce)
    }
}

/// A scan submitted by a scanner.
public struct Scan: Hashable, Sendable {
    /// The scanned ticket code, or the short code on the ticket if ``event`` is set.
    public var code: String
    /// The name of the gate.
    public var gate: String
    /// The scanner's idempotency key: another scan of the ticket with the same nonce returns the same result, even if
    /// staff have undone the admission since.
    public var nonce: String
    /// The event that the gate admits to, or nil for any.
    public var event: EventID?
    /// The scanner's time, for scans made offline.
    public var scannedAt: Instant?

    public init(code: String, gate: String, nonce: String, event: EventID? = nil, scannedAt: Instant? = nil) {
        self.code = code
        self.gate = gate
        self.nonce = nonce
        self.event = event
        self.scannedAt = scannedAt
    }
}

/// The outcome of a scan.
public enum ScanResult: Hashable, Sendable {
    /// The code is malformed or has an invalid signature, or its ticket does not exist. A short code from a user who is
    /// not staff also has this result.
    case unknown
    /// The ticket is for another event, or the user is not staff at its event.
    case wrongEvent
    /// The ticket exists and the user may scan it. Whether the holder may enter is in ``CheckIn/result``.
    case known(CheckIn)
}
